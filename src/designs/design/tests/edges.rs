//! The policies of edges, and the faults of blocks and of single operations.

use run::assessment::PropertyResult::{Holds, Violated};

use super::outcome::{binomial, run, start, within};

/// Three retries of a call that fails at once. As in the pattern, the base is doubled before each: 200, 400 and 800 ms.
/// With jitter, the range is four standard errors of the mean of 1,000 calls.
#[test]
fn back_off_spaces_the_retries() {
    for (backoff, least, most) in [
        ("fixed(100ms)", 300.0, 300.0),
        ("exponential(100ms..10s)", 1_400.0, 1_400.0),
        ("exponential(100ms..200ms)", 600.0, 600.0),
        ("equal(100ms..10s)", 1_033.0, 1_067.0),
        ("full(100ms..10s)", 666.0, 734.0),
        // Each wait is between the base and three times the last one, up to the cap: 200, 350 and 575 ms on average.
        ("decorrelated(100ms..10s)", 1_047.0, 1_203.0),
        ("decorrelated(100ms..100ms)", 300.0, 300.0),
        ("none", 0.0, 0.0),
    ] {
        let mut outcome = start(&format!(
            "load users every 1s
               do bank.pay
             external bank errors=100%
             edge users -> bank retries=3 backoff={backoff}
             until 1s"
        ));
        let mean = outcome.until(1_000_900).latency("users");
        assert!((least..=most).contains(&mean), "{backoff}: {mean}");
    }
}

/// Ten failures of the last twenty calls open it at 10.1 s. Then it lets a probe through each second.
#[test]
fn a_breaker_opens_and_closes() {
    for (breaker, step, during) in [
        ("", "fail", 1_000..=1_000),
        ("breaker=50%/20/1s", "fail", 19..=19 + 2 * 9),
        ("breaker=50%/20/1s", "reject", 1_000..=1_000),
    ] {
        let mut outcome = start(&format!(
            "load users every 10ms
               do bank.pay
             service bank
               on pay:
                 if request >= 1000: {step} if request < 2000
             edge users -> bank timeout=1s {breaker}
             until 30s"
        ));
        within(step, outcome.between(10_005, 20_005, |it| it.requests("bank")), during);
        assert_eq!(outcome.between(22_005, 23_005, |it| it.successes("users")), 100);
    }
}

#[test]
fn time_passes_behind_an_open_breaker() {
    for (load, steps, edge) in [
        ("closed 2", "bank.pay", "users -> bank"),
        ("every 1s", "publish jobs.pay", "jobs -> worker"),
    ] {
        let outcome = run(&format!(
            "load users {load}
               do {steps}
             broker jobs
             service worker
               on jobs.pay: fail
             external bank latency=1ms errors=100%
             edge {edge} breaker=50%/2/1s backoff=fixed(0ms)
             until 3s"
        ));
        within(edge, outcome.failures("users") + outcome.failures("worker"), 1_000..=7_000);
    }
}

/// Five calls of 100 ms at once.
#[test]
fn a_caller_limits_its_calls() {
    for (policy, errors, slowest) in [
        ("timeout=1s", vec![], 100.0),
        ("timeout=50ms", vec![("timeout", 5)], 50.0),
        ("bulkhead=2", vec![("bulkhead full", 3)], 100.0),
        ("limit=4/s", vec![("rate limited", 1)], 100.0),
        ("pool=2", vec![], 300.0),
        ("pool=2 pool-timeout=150ms", vec![("pool timeout", 1)], 200.0),
        ("pool=2 deadline=150ms", vec![("deadline exceeded", 3)], 150.0),
    ] {
        let outcome = run(&format!(
            "load users once at 1s
               do:
                 repeat 5: send bank.pay
             external bank latency=100ms
             edge users -> bank {policy}
             until 2s"
        ));
        let found = (outcome.errors("users -> bank"), outcome.metrics("users -> bank").max());
        assert_eq!(found, (errors, slowest), "{policy}");
    }
}

/// The slow dependency would need 100 workers of the 10. Behind a bulkhead it gets 5.
#[test]
fn a_bulkhead_keeps_a_slow_dependency_from_taking_all_workers() {
    for (policy, result) in [("", Violated), ("bulkhead=5", Holds)] {
        let outcome = run(&format!(
            "load buyers every 20ms
               do api.buy
             load browsers every 20ms
               do api.browse
             service api workers=10
               on buy: work 5ms
               on browse: ads.get
             external ads latency=2s
             edge api -> ads timeout=5s {policy}
             promise buyers answered within 10ms for 100%
             until 10s"
        ));
        assert_eq!(outcome.promise(), result, "{policy}");
    }
}

/// The work is three steps of 100 ms in the second service.
#[test]
fn a_deadline_is_passed_on_and_cancels_the_work() {
    for (policy, error, latency, steps) in [
        ("timeout=150ms", "timeout", 150.0, 3),
        ("deadline=150ms", "deadline exceeded", 150.0, 1),
        ("timeout=50ms retries=3 backoff=fixed(10ms)", "timeout", 230.0, 12),
        ("timeout=50ms retries=3 backoff=fixed(10ms) deadline=90ms", "deadline exceeded", 90.0, 0),
    ] {
        let outcome = run(&format!(
            "load users once at 1s
               do web.get
             service web
               on get: api.get
             service api cancellable
               on get:
                 repeat 3: work 100ms; fact step
             edge users -> web {policy}
             until 3s"
        ));
        let found =
            (outcome.errors("users"), outcome.latency("users"), outcome.fact("api", "step"));
        assert_eq!(found, (vec![(error, 1)], latency, steps), "{policy}");
    }
}

#[test]
fn a_fallback_skips_a_failed_call() {
    for (policy, errors, got) in
        [("", 0, 8), ("", 100, 0), ("fallback", 0, 8), ("fallback", 100, 1)]
    {
        let outcome = run(&format!(
            "load users once at 1s
               do x = ads.get; fact got x + 1
             service ads errors={errors}%
               on get: return 7
             edge users -> ads timeout=1s {policy}
             until 2s"
        ));
        assert_eq!(outcome.fact("users", "got"), got, "{policy} {errors}");
    }
}

#[test]
fn an_error_comes_before_or_after_the_effect() {
    for (service, operation, action, has_effect) in [
        ("errors=30%", "", "", true),
        ("errors=30% fails=before", "", "", false),
        ("", "errors=30%", "", true),
        ("", "errors=30% fails=before", "", false),
        ("", "", "at 0s input pay errors 30%", true),
        ("fails=before", "", "at 0s input pay errors 30%", false),
        ("", "", "at 0s input pay errors 30% before", false),
        ("fails=before", "", "at 0s input pay errors 30% after on charge", true),
    ] {
        let outcome = run(&format!(
            "load users every 1ms
               do pay.charge
             service pay {service}
               on charge {operation}: fact charged
             {action}
             until 2000.5ms"
        ));
        binomial(action, outcome.count("users", "error"), 2_000, 0.3);
        let effects = if has_effect { 2_000 } else { outcome.successes("users") };
        assert_eq!(outcome.fact("pay", "charged") as u64, effects, "{service}{operation}{action}");
    }
}

/// Two operations get 100 requests each in the second that is measured. A limit has used up its burst by then.
#[test]
fn a_fault_can_concern_one_operation() {
    for (settings, action, searched, bought, latencies) in [
        ("", "", 100, 100, [5.0, 5.0]),
        ("latency=20ms", "", 100, 100, [25.0, 5.0]),
        ("limit=20/s", "", 20, 100, [5.0, 5.0]),
        ("latency=30ms concurrency=1", "", 25, 100, [35.0, 5.0]),
        ("", "at 0s input api latency 40ms on search", 100, 100, [40.0, 5.0]),
        ("", "at 0s input api latency 40ms", 100, 100, [40.0, 40.0]),
        ("", "at 0s input api errors 100% on search", 0, 100, [5.0, 5.0]),
        ("", "at 0s input api limit 20/s on search", 20, 100, [5.0, 5.0]),
        ("", "at 0s input api errors 100%\nat 1s input api reset", 100, 100, [5.0, 5.0]),
        (
            "",
            "at 0s input api errors 100%\nat 1s crash api\nat 2s restart api",
            100,
            100,
            [5.0, 5.0],
        ),
    ] {
        let design = format!(
            "load searchers every 10ms
               do api.search
             load buyers every 10ms
               do api.buy
             service api
               on search {settings}: work 5ms
               on buy: work 5ms
             {action}
             until 5s"
        );
        for ((load, served), latency) in
            [("searchers", searched), ("buyers", bought)].into_iter().zip(latencies)
        {
            let mut outcome = start(&design);
            let found = outcome.between(3_008, 4_008, |it| it.successes(load));
            assert_eq!((found, outcome.metrics(load).max()), (served, latency), "{load}\n{design}");
        }
    }
}

#[test]
fn the_reads_and_the_writes_of_a_store_have_their_own_faults() {
    for (operation, latency) in [("on read", 105.0), ("on write", 101.0), ("", 200.0)] {
        let outcome = run(&format!(
            "load users once at 1s
               do read rows; write rows
             store rows
             at 0s input rows latency 100ms {operation}
             until 2s"
        ));
        assert_eq!(outcome.latency("users"), latency, "{operation}");
    }
}

/// Each attempt takes 1.5 s, and may take 1 s. With an idempotency key, the second waits for the first.
#[test]
fn a_late_response_ends_a_call_unless_it_is_dropped() {
    for (policy, successes, latency) in
        [("late=accept", 1, 1_500.0), ("", 0, 2_000.0), ("idempotent", 1, 1_500.0)]
    {
        let outcome = run(&format!(
            "load users once at 1s
               do api.get
             service api
               on get: work 1500ms
             edge users -> api timeout=1s retries=1 backoff=none {policy}
             until 5s"
        ));
        assert_eq!((outcome.successes("users"), outcome.latency("users")), (successes, latency));
    }
}
