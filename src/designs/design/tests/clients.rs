//! The policies that real clients differ in: cancellation, classes of failures, health checks, ejection and breakers.

use super::outcome::{Outcome, run, start, within};

/// A hundred requests a second to three replicas.
fn web(policy: &str, actions: &str) -> Outcome {
    start(&format!(
        "load users every 10ms
           do web.show
         service web replicas=3 restart=1h
           on show: work 1ms
         edge users -> web {policy}
         {actions}
         until 60s"
    ))
}

fn failures(outcome: &Outcome) -> u64 {
    outcome.failures("users")
}

/// Three requests meet one worker. The first ends in time, the second runs at the deadline, and the third still waits.
#[test]
fn a_deadline_stops_running_work_only_if_it_is_cancellable() {
    for (settings, done) in [("", 2), ("cancellable", 1), ("async", 2), ("async cancellable", 1)] {
        let outcome = run(&format!(
            "load users once at 1s
               do api.get & api.get & api.get
             service api workers=1 {settings}
               on get: work 100ms; fact done
             edge users -> api deadline=150ms
             until 3s"
        ));
        assert_eq!(outcome.fact("api", "done"), done, "{settings}");
    }
}

#[test]
fn a_failure_is_retried_only_if_its_class_is_named() {
    for (steps, class) in
        [("fail", "error"), ("wait 2s", "timeout"), ("crash", "reset"), ("bank.pay", "error")]
    {
        for named in ["refused", "reset", "timeout", "overload", "error"] {
            let outcome = run(&format!(
                "load users once at 1s
                   do api.get
                 service api
                   on get: {steps}
                   on other: bank.pay
                 external bank latency=1s
                 edge api -> bank timeout=10ms
                 edge users -> api timeout=1s retries=1 backoff=none retry-on={named}
                 until 4s"
            ));
            let attempts = outcome.metrics("users -> api").attempts();
            assert_eq!(attempts, 1 + u64::from(named == class), "{steps}, {named}");
        }
    }
}

#[test]
fn a_retry_goes_where_the_edge_says() {
    for (target, with_one_bad, attempts_with_all_bad) in
        [("other", 0, 6), ("same", 30, 6), ("untried", 0, 3)]
    {
        let policy = format!("retries=5 backoff=none retry-to={target}");
        assert_eq!(
            failures(web(&policy, "at 0s input web1 errors 100%").until(909)),
            with_one_bad,
            "{target}"
        );

        let mut outcome = web(&policy, "at 0s input web errors 100%");
        assert_eq!(outcome.until(19).errors("users"), [("error", 1)], "{target}");
        assert_eq!(outcome.metrics("users -> web").attempts(), attempts_with_all_bad, "{target}");
    }
}

/// The first check that a replica misses is the one at 2 s.
#[test]
fn thresholds_and_timeouts_decide_when_a_replica_is_out() {
    for (policy, out_at) in [
        ("", 3_000),
        ("fall=3", 5_000),
        ("fall=3 check-timeout=100ms", 4_100),
        ("fall=3 check-from=end", 7_000),
    ] {
        let mut outcome = web(&format!("check=1s {policy}"), "at 1.5s crash web1");
        assert_eq!(unhealthy(outcome.until(out_at - 10)), 0, "{policy}");
        assert_eq!(unhealthy(outcome.until(out_at + 10)), 1, "{policy}");
    }

    let mut outcome =
        web("check=1s rise=3", "at 0.5s input web1 errors 100%\nat 1.5s input web1 reset");
    assert_eq!([3_990, 4_010].map(|time| unhealthy(outcome.until(time))), [1, 0]);
}

fn unhealthy(outcome: &Outcome) -> u64 {
    let field = outcome.field("users", "unhealthy replicas").unwrap_or_default();
    field.strip_prefix("web: ").map_or(0, |count| count.parse().expect("it is a number"))
}

#[test]
fn ejection_has_limits() {
    for (policy, ejected) in [
        ("", 3),
        ("eject-max=10%", 1),
        ("eject-max=50%", 2),
        ("eject-max=10% eject-max-strict", 0),
        ("eject-max=50% eject-max-strict", 1),
        ("eject-max-strict", 3),
        ("eject-min-replicas=4", 0),
        ("eject-on=refused,timeout", 0),
    ] {
        let mut outcome = web(&format!("eject=2 {policy}"), "at 0s input web errors 100%");
        assert_eq!(unhealthy(outcome.until(1_000)), ejected, "{policy}");
    }
}

/// Each return of the bad replica costs one request: each second, or at about 0, 1, 3, 6 and 9 s.
#[test]
fn repeated_ejections_can_grow() {
    for (policy, failed) in [("", 10), ("eject-for-max=3s", 5)] {
        let mut outcome =
            web(&format!("eject=1 eject-for=1s {policy}"), "at 0s input web1 errors 100%");
        assert_eq!(failures(outcome.until(9_900)), failed, "{policy}");
    }
}

#[test]
fn a_trial_risks_one_call() {
    let policy = "timeout=300ms eject=1 eject-for=2s";
    let actions = "at 0s crash web1\nat 4s restart web1";
    within("without", web(policy, actions).between(2_000, 4_000, failures), 10..=11);

    let mut outcome = web(&format!("{policy} eject-trial"), actions);
    assert_eq!(outcome.between(2_000, 4_000, failures), 1);
    assert_eq!(unhealthy(outcome.until(5_500)), 0);
}

#[test]
fn in_a_panic_all_replicas_are_called() {
    let actions = "at 0s input web1 errors 100%\nat 2s input web2 errors 100%";
    let mut outcome = web("check=100ms panic=50%", actions);
    assert_eq!(outcome.between(1_005, 1_905, failures), 0);
    assert_eq!(outcome.between(3_005, 3_905, failures), 60);
}

/// After the outage, a fifth of the calls fail. Fifty good probes in a row are out of reach then.
#[test]
fn a_breaker_can_judge_its_probes_by_rate() {
    let actions = "at 0s input web errors 100%\nat 3s input web errors 20%";
    let held_back = |outcome: &Outcome| outcome.count("users", "circuit open");
    for (rule, expected) in [("rate", 0..=0), ("all", 400..=500)] {
        let mut outcome =
            web(&format!("breaker=50%/50/1s breaker-probes=50 half-open={rule}"), actions);
        within(rule, outcome.between(1_500, 3_000, held_back), 95..=150);
        within(rule, outcome.between(5_000, 10_000, held_back), expected);
    }
}

/// A third of the calls are slow.
#[test]
fn slow_calls_open_a_breaker_at_their_own_rate() {
    for (policy, opens) in
        [("", false), ("slow-call=20ms", false), ("slow-call=20ms slow-rate=25%", true)]
    {
        let mut outcome =
            web(&format!("breaker=10%/20/1s {policy}"), "at 0s input web1 latency 25ms");
        assert_eq!(failures(outcome.until(1_000)) > 0, opens, "{policy}");
    }
}

/// The caller tries to connect at about 0, 1, 2.6, 5.2 and 9.3 s.
#[test]
fn lasting_connections_skip_a_dead_replica() {
    assert_eq!(failures(web("no-discovery", "at 0s kill web1").until(3_005)), 100);

    let mut outcome = web("no-discovery reconnect=1..60s", "at 0s kill web1");
    assert_eq!(failures(outcome.until(10_000)), 0);
    assert_eq!(outcome.count("web", "connection refused"), 5);
}
