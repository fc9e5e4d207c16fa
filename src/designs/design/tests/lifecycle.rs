//! Processes that start and stop: scaling, deploys, and crashes.

use super::outcome::{Outcome, start, within};

/// A hundred requests a second to a service with these settings and steps.
pub fn api(settings: &str, steps: &str, actions: &str) -> Outcome {
    start(&format!(
        "load users every 10ms
           do api.get
         service api {settings}
           on get: {steps}
         {actions}
         until 200s"
    ))
}

/// The workers that run in the millisecond after a time.
pub fn workers(outcome: &mut Outcome, at: u64) -> u64 {
    outcome.between(at, at + 1, |it| it.metrics("api").0.utilisation.unwrap().1) / 1_000
}

/// A replica without a queue takes every third request. New ones get requests after 2 s of start and 1 s of discovery.
#[test]
fn scaling_by_hand_takes_its_time() {
    let actions = "at 2005ms scale api to 3\nat 10005ms scale api to 1";
    let mut outcome =
        api("workers=1 queue=0 max-replicas=4 start=2s drain=2s", "work 25ms", actions);
    let served = [1_900, 6_000, 14_000]
        .map(|from| outcome.between(from, from + 3_000, |it| it.successes("users")));
    assert_eq!(served, [100, 300, 100]);
    assert_eq!(outcome.failures("users"), outcome.count("users", "queue full"));
}

/// Each of three replicas gets a third of the requests for as long as callers take it for ready and it is not.
#[test]
fn a_deploy_fails_requests_unless_replicas_drain_and_are_ready() {
    for (settings, steps, reason, failures) in [
        ("drain=2s", "work 1ms", "", 0..=0),
        ("drain=400ms", "work 1ms", "connection refused", 57..=63),
        ("drain=2s no-readiness", "work 1ms", "connection refused", 197..=203),
        ("drain=2s", "wait 1300ms", "connection reset", 27..=33),
        ("drain=2s batch=3", "work 1ms", "no healthy replica", 500..=500),
    ] {
        let settings =
            format!("replicas=3 workers=200 start=3s discovery=1s rollout=timed {settings}");
        let mut outcome = api(&settings, steps, "at 2005ms deploy api");
        within(&settings, outcome.until(30_000).count("users", reason), failures);
        assert_eq!(outcome.failures("users"), outcome.count("users", reason), "{settings}");
        assert_eq!(workers(&mut outcome, 30_000), 600);
    }
}

/// The process is gone for its back-off, 500 ms of start, and 200 ms until callers know. The back-off is 1, 2 and 3 s.
#[test]
fn a_crashed_process_restarts_with_back_off() {
    let actions = "cron poison every 5005ms\n  do api.get with 1";
    let settings = "restart=1..3s start=500ms discovery=200ms";
    let mut outcome = api(settings, "crash if value = 1", actions);
    let failures = [5_000, 10_000, 15_000]
        .map(|from| outcome.between(from, from + 5_000, |it| it.failures("users")));
    for (found, expected) in failures.into_iter().zip([170, 270, 370]) {
        within("failures", found, expected - 1..=expected + 1);
    }
    assert_eq!(outcome.errors("poison"), [("connection reset", 3)]);
}

#[test]
fn a_crash_step_takes_the_other_requests_with_it() {
    for (step, reset) in [("fail", 0), ("crash", 10)] {
        let actions = "cron poison once at 1005ms\n  do api.get with 1";
        let mut outcome = api("", &format!("{step} if value = 1; wait 100ms"), actions);
        assert_eq!(outcome.until(2_000).count("users", "connection reset"), reset);
    }
}

/// The load keeps 3.5 workers busy, and a replica has 2. At a target of 50 % that needs 3.5 replicas. Waiting needs
/// no CPU.
#[test]
fn an_autoscaler_wants_the_load_divided_by_the_target() {
    for (settings, steps, replicas) in [
        ("autoscale=1..10 at 50%", "work 35ms", 4),
        ("autoscale=1..10 at 30%", "work 35ms", 6),
        ("autoscale=1..3 at 50%", "work 35ms", 3),
        ("autoscale=1..10 at 82%", "work 35ms", 2),
        ("autoscale=1..10 at 50%", "wait 35ms", 1),
        ("autoscale=1..10 at 50% signal=workers", "wait 35ms", 4),
    ] {
        let all = format!("replicas=2 workers=2 period=5s cooldown=10s start=1s {settings}");
        assert_eq!(workers(&mut api(&all, steps, ""), 60_000), 2 * replicas, "{settings} {steps}");
    }
}

/// It scales up at 5.2 s. The load falls at 12 s, and it may scale down when the cooldown is over.
#[test]
fn an_autoscaler_scales_down_after_its_cooldown() {
    for (cooldown, replicas) in [("10s", [4, 1, 1]), ("40s", [4, 4, 1])] {
        let settings = format!(
            "replicas=2 workers=2 autoscale=1..10 at 50% period=5s scaling=direct cooldown={cooldown} start=1s drain=1s"
        );
        let mut outcome = api(&settings, "work 35ms", "at 12s input api latency 1ms");
        assert_eq!([9_000, 40_000, 55_000].map(|at| workers(&mut outcome, at) / 2), replicas);
    }
}

/// Four replicas are needed until 60 s, long after the last change.
#[test]
fn an_autoscaler_keeps_the_highest_recommendation_of_its_window() {
    for (setting, replicas) in [("", [4, 1]), ("scale-down=1", [4, 3]), ("scaling=direct", [1, 1])]
    {
        let settings = format!(
            "replicas=4 workers=2 autoscale=1..10 at 50% period=5s cooldown=30s drain=1s {setting}"
        );
        let mut outcome = api(&settings, "work 35ms", "at 60s input api latency 1ms");
        assert_eq!([89_000, 94_000].map(|at| workers(&mut outcome, at) / 2), replicas, "{setting}");
    }
}

/// One core of work needs 40 replicas that each use half of 5 % of a core.
#[test]
fn an_autoscaler_adds_four_replicas_or_doubles_them() {
    for (setting, replicas) in [
        ("", [5, 10, 20]),
        ("like=kubernetes", [4, 8, 16]),
        ("scale-up=2", [3, 5, 7]),
        ("scaling=direct", [40; 3]),
    ] {
        let settings =
            format!("autoscale=1..40 at 50% cpu-request=5% period=5s start=1s {setting}");
        let mut outcome = api(&settings, "work 10ms", "");
        assert_eq!(
            [9_000, 14_000, 19_000].map(|at| workers(&mut outcome, at) / 16),
            replicas,
            "{setting}"
        );
    }
}

#[test]
fn an_autoscaler_replaces_a_machine_that_is_down() {
    for (settings, replicas) in [("max-replicas=5", 2), ("autoscale=3..5 at 50% period=5s", 3)] {
        let settings = format!("replicas=3 workers=1 {settings}");
        let mut outcome = api(&settings, "work 1ms", "at 7s crash api1");
        assert_eq!(workers(&mut outcome, 30_000), replicas, "{settings}");
    }
}

/// One consumer does 40 events a second of 100, so the lag grows by 60 a second without more.
#[test]
fn an_autoscaler_can_follow_the_lag() {
    for (settings, is_behind) in [("", true), ("autoscale=1..8 at 50 signal=lag period=2s", false)]
    {
        let mut outcome = start(&format!(
            "load users every 10ms
               do publish jobs.run
             broker jobs
             service worker workers=1 start=1s {settings}
               on jobs.run: work 25ms
             promise lag of jobs < 1000
             until 60s"
        ));
        assert_eq!(outcome.until(60_000).promise().is_broken(), is_behind, "{settings}");
    }
}

/// Forty users keep as many requests in the service. With n replicas of one worker, 40 - n wait: 4 at each of 8, and 1
/// at each of 20. The CPU is always busy, and with enough workers nobody waits.
#[test]
fn an_autoscaler_can_follow_the_queue() {
    for (settings, least, most) in [
        ("workers=1 autoscale=1..30 at 4 signal=queue", 8, 9),
        ("workers=1 autoscale=1..30 at 1 signal=queue", 20, 23),
        ("workers=1 autoscale=1..30 at 70%", 30, 30),
        ("workers=40 autoscale=1..30 at 4 signal=queue", 1, 1),
    ] {
        let mut outcome = start(&format!(
            "load users closed 40
               do api.get
             service api replicas=6 period=5s cooldown=5s start=1s drain=1s {settings}
               on get: work 100ms
             edge users -> api balance=least
             until 100s"
        ));
        let each = if settings.contains("workers=40") { 40 } else { 1 };
        for at in [80_000, 90_000] {
            within(settings, workers(&mut outcome, at) / each, least..=most);
        }
    }
}

/// One of three servers restarts, and needs five times as long for its work at first. With its full share of the
/// requests it falls behind. A share that grows with its speed is no problem.
#[test]
fn slow_start_protects_a_server_that_is_not_warm() {
    for (policy, warmup, failures) in [
        ("check=500ms", "warmup=8s", 50..=300),
        ("check=500ms", "", 0..=4),
        ("slow-start=8s", "warmup=8s", 0..=4),
    ] {
        let mut outcome = start(&format!(
            "load users open 60/s
               do web.show
             service web replicas=3 workers=1 {warmup}
               on show: work 20ms
             edge users -> web timeout=400ms {policy}
             at 2s crash web1
             at 5s restart web1
             until 20s"
        ));
        within(policy, outcome.between(5_000, 20_000, |it| it.failures("users")), failures);
    }
}

/// The machine is back at 2 s. Its start-up takes 500 ms. If that fails, it begins again after a back-off of 1 s, then
/// of 2 s, and 100 ms of start. Callers learn of that after 100 ms.
#[test]
fn a_process_is_ready_after_its_startup_operation() {
    for (flag, errors, failures, calls) in
        [("", 0, 0, 0), ("startup", 0, 50, 1), ("startup", 100, 480, 3)]
    {
        let mut outcome = api(
            "start=100ms discovery=100ms",
            &format!(
                "skip\n           on load {flag}: config.get\n         external config latency=500ms"
            ),
            &format!(
                "at 0s input config errors {errors}%\nat 1999ms crash api\nat 1999ms restart api\nat 5s input config reset"
            ),
        );
        within(flag, outcome.until(10_000).failures("users"), failures.max(1) - 1..=failures + 1);
        assert_eq!(outcome.requests("config"), calls, "{flag} {errors}");
    }
}

/// Thirty replicas crash together, and each needs 200 ms of a store with two connections within 1 s to start. In step
/// and at a fixed pace, they keep its queue full of reads that nobody waits for any more.
#[test]
fn a_herd_of_restarts_needs_back_off() {
    for (restart, is_up) in [("restart=200ms", false), ("restart=1..30s restart-jitter", true)] {
        let mut outcome = start(&format!(
            "cron poison once at 1s
               do broadcast api.get
             service api replicas=30 workers=1 start=100ms {restart}
               on get: crash
               on load startup: read policies
             store policies workers=2 read=200ms
             edge api -> policies timeout=1s
             until 120s"
        ));
        let running = workers(&mut outcome, 100_000);
        assert_eq!(running == 30, is_up, "{restart}: {running}");
    }
}

/// Twenty replicas crash at 1 s. With jitter, about half of them are back after half of the back-off.
#[test]
fn jitter_spreads_the_restarts() {
    for (jitter, running) in [("", 0..=0), ("restart-jitter", 3..=17)] {
        let mut outcome = start(&format!(
            "cron poison once at 1s
               do broadcast api.get
             service api replicas=20 workers=1 start=0ms restart=10s {jitter}
               on get: crash
             until 20s"
        ));
        within(jitter, workers(&mut outcome, 6_000), running);
        assert_eq!(workers(&mut outcome, 11_100), 20);
    }
}
