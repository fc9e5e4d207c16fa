//! Processes that die on a machine that stays up: by `kill`, for lack of memory, and by a liveness probe.

use run::assessment::PropertyResult;

use super::outcome::{run, start, within};

/// Ten requests are open at the kill, and a hundred come while the process is dead. None waits for a timeout.
#[test]
fn every_kind_of_block_resets_and_refuses_until_it_is_started() {
    for (step, block) in [
        ("part.get", "service part start=0ms discovery=5s\n  on get: work 100ms"),
        ("part.get", "external part latency=100ms"),
        ("write part[request]", "store part write=100ms"),
        ("read part", "cache part latency=100ms"),
        ("publish part.job", "broker part latency=100ms"),
    ] {
        let outcome = run(&format!(
            "load users every 10ms\n  do {step}\n{block}\nat 1005ms kill part\nat 2005ms start part\nuntil 4s"
        ));
        let expected = [("connection refused", 100), ("connection reset", 10)];
        assert_eq!(outcome.errors("users"), expected, "{block}");
        assert_eq!(outcome.errors("part"), expected, "{block}");
        assert_eq!(outcome.metrics("users").max(), 100.0, "{block}");
    }
}

#[test]
fn a_store_keeps_its_rows_and_a_cache_loses_its_entries() {
    for (kind, successes) in [("store", 1), ("cache", 0)] {
        let outcome = run(&format!(
            "load writer once at 1s
               do write part[0] 7
             load reader once at 4s
               do x = read part[0]; fail if x != 7
             {kind} part
             at 2s kill part
             at 3s start part
             until 5s"
        ));
        assert_eq!(outcome.successes("reader"), successes, "{kind}");
    }
}

/// The holder ends 100 ms after the writer has come. Without a closed connection, the store finds that out by its
/// inquiry at 2 s, or by the transaction's timeout at 6 s.
#[test]
fn the_locks_of_a_dead_process_are_released() {
    for (setting, steps, action, wait) in [
        ("", "wait 9s", "at 1.2s kill job", 100),
        ("silent-exit", "wait 9s", "at 1.2s kill job", 100),
        ("", "wait 200ms; crash", "", 100),
        ("silent-exit", "wait 200ms; crash", "", 900),
        ("", "wait 9s", "at 1.2s crash job", 4_900),
    ] {
        let outcome = run(&format!(
            "load trigger once at 1s
               do job.run
             service job {setting}
               on run:
                 transaction: lock db[0]; {steps}
             load writer once at 1.1s
               do write db[0]
             store db transaction-timeout=5s
             {action}
             until 8s"
        ));
        within(
            format!("{setting} {steps} {action}"),
            outcome.latency("writer") as u64,
            wait..=wait + 10,
        );
    }
}

/// The back-offs are 1 s and 2 s, or with a fast restart none and 1 s.
#[test]
fn only_a_supervised_process_comes_back_by_itself() {
    for (settings, failures) in [("", 900), ("supervised", 300), ("supervised fast-restart", 100)] {
        let outcome = run(&format!(
            "load users every 10ms
               do api.get
             service api start=0ms discovery=0ms {settings}
               on get: skip
             at 1005ms kill api
             at 4005ms kill api
             until 10005ms"
        ));
        assert_eq!(outcome.failures("users"), failures, "{settings}");
    }
}

#[test]
fn recovery_is_pending_until_a_killed_process_has_started() {
    let mut outcome = start(
        "load users every 100ms
           do api.get
         service api start=10s
           on get: skip
         promise recovers within 5s
         at 1s kill api
         at 20s start api
         until 50s",
    );
    assert_eq!(outcome.until(19_000).recovery(), PropertyResult::Pending);
    assert_eq!(outcome.until(50_000).recovery(), PropertyResult::Holds);
}

/// Fifty requests fit. The 51st ends the process after half a second, and the next one after a back-off of 1 s, since
/// the machine is still slow. A bounded queue prevents that.
#[test]
fn a_backlog_exhausts_the_memory() {
    for (step, kind, rest) in [
        ("read part", "store", ""),
        ("part.get", "service", "start=0ms discovery=0ms\n  on get: work 1ms"),
    ] {
        for (queue, resets) in [(1_000, 102), (40, 0)] {
            let outcome = run(&format!(
                "load users every 10ms\n  do {step}
{kind} part workers=10 queue={queue} memory=0.1GB request-memory=2MB {rest}
at 1005ms input part latency 9s\nuntil 4s"
            ));
            assert_eq!(outcome.count("users", "connection reset"), resets, "{kind} {queue}");
        }
    }
}

/// A burst leaves a queue of almost 3 s, which the replicas work off if they are left alone.
#[test]
fn a_strict_liveness_probe_turns_an_overload_into_an_outage() {
    for (setting, is_restarted) in
        [("", true), ("probe-timeout=10s", false), ("probe-failures=20", false)]
    {
        let outcome = run(&format!(
            "load users open 40/s
               do ingress.proxy
             service ingress replicas=3 workers=2
               on proxy: work 100ms
               on healthz liveness probe-period=1s {setting}: work 1ms
             at 5s input users rate 100/s
             at 9s input users reset
             until 30s"
        ));
        assert_eq!(outcome.count("users", "connection reset") > 0, is_restarted, "{setting}");
    }
}

/// The start takes 5 s, and the third probe comes 2 s after the first.
#[test]
fn early_liveness_probes_never_let_a_process_start() {
    for (setting, successes) in [("", 1), ("probe-delay=4s", 1), ("probe-delay=2s", 0)] {
        let outcome = run(&format!(
            "load users once at 60s
               do api.get
             service api supervised
               on get liveness probe-period=1s {setting}: skip
             at 1s kill api
             until 61s"
        ));
        assert_eq!(outcome.successes("users"), successes, "{setting}");
    }
}
