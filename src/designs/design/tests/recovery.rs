//! The property of recovery.

use run::Sim;
use run::assessment::PropertyResult::{Holds, NotApplicable, Pending, Stuck};

use super::outcome::{Outcome, run};

/// A server at 70 % of its capacity. `rest` goes on after its edge.
fn server(rest: &str) -> Outcome {
    run(&format!(
        "load users open 70/s\n  do server.ask\nservice server workers=1\n  on ask: work 10ms\n\
         edge users -> server timeout=500ms {rest}"
    ))
}

#[test]
fn a_retry_storm_may_begin_after_its_trigger() {
    let burst = "at 4s input users rate 400/s\nat 4400ms input users reset\nuntil 60s";
    assert_eq!(server(&format!("retries=3 backoff=fixed(1ms)\n{burst}")).recovery(), Stuck);
    assert_eq!(server(&format!("\n{burst}")).recovery(), Holds);
}

/// The backlog of eight seconds takes about twenty to drain.
#[test]
fn a_late_recovery_stays_late() {
    let pause = "\nat 4s pause server\nat 12s resume server";
    for (secs, is_over) in [(25, false), (90, true)] {
        let found = server(&format!("{pause}\nuntil {secs}s")).sim.assess().swap_remove(0);
        assert_eq!((found.result, found.property.over), (Stuck, is_over), "{secs}");
    }
    let patient = server(&format!("\npromise recovers within 40s{pause}\nuntil 90s"));
    assert_eq!(patient.recovery(), Holds);
}

/// After its restart, one of four servers is slow for minutes. With 30 % of errors, half of the last 20 requests fail
/// at one moment in twenty, and the property is pending for that moment.
#[test]
fn recovery_is_to_the_success_rate_before_the_fault() {
    for (warmup, errors, result) in [("warmup=600s", 0, Stuck), ("", 0, Holds), ("", 30, Holds)] {
        let mut outcome = run(&format!(
            "load users open 200/s
               do web.show; bank.pay
             service web replicas=4 {warmup}
               on show: work 20ms
             external bank errors={errors}%
             edge users -> web timeout=50ms
             at 5s crash web0
             at 6s restart web0
             until 30s"
        ));
        let found = Vec::from_iter((30..50).map(|secs| outcome.until(secs * 1_000).recovery()));
        let by_chance = found.iter().filter(|it| **it == Pending).count();
        assert!(found.iter().all(|it| [result, Pending].contains(it)), "{warmup} {errors}");
        assert!(by_chance <= if errors > 0 { 4 } else { 0 }, "{warmup} {errors}: {found:?}");
    }
}

#[test]
fn what_failed_during_a_fault_is_not_held_against_recovery() {
    for load in ["every 2s", "open 50/s"] {
        let mut outcome = run(&format!(
            "load users {load}
               do api.get
             service api
               on get: work 5ms
             at 3s crash api
             at 61s restart api
             until 62s"
        ));
        for secs in [62, 73, 85, 100] {
            let result = outcome.until(secs * 1_000).recovery();
            assert!(result <= Pending, "{load} at {secs}: {result:?}");
        }
    }
}

#[test]
fn recovery_is_about_the_failures_of_important_loads() {
    for (load, step, result) in [
        ("load users every 100ms", "fail", Stuck),
        ("load users every 100ms", "reject", Holds),
        ("load users every 100ms priority=low", "fail", NotApplicable),
        ("cron users every 100ms", "fail", NotApplicable),
    ] {
        let outcome = run(&format!("{load}\n  do {step} if request > 20\nuntil 30s"));
        assert_eq!(outcome.recovery(), result, "{load}: {step}");
    }
}

#[test]
fn recovery_is_judged_from_the_end_of_a_deploy() {
    for (step, result) in [("work 5ms", Holds), ("fail if request > 400", Stuck)] {
        let outcome = run(&format!(
            "load users every 100ms
               do api.get
             service api start=30s
               on get: {step}
             at 1s deploy api
             until 60s"
        ));
        assert_eq!(outcome.recovery(), result, "{step}");
    }
}

/// From 20 s on, 40 % of the requests fail.
#[test]
fn a_single_request_can_be_the_fault() {
    for (flag, result) in [(1, Stuck), (0, Holds)] {
        let outcome = run(&format!(
            "load users open 200/s
               do x = read flags[0]; fail if x = 1 and 40%
             cron push once at 20s
               do write flags[0] {flag}
             store flags
             until 60s"
        ));
        assert_eq!(outcome.recovery(), result);
    }
}
