//! Calls under cuts: what is lost is retransmitted 0.2 s, 0.4 s, 0.8 s and so on after it was first sent.

use super::outcome::{Outcome, run, start};

/// One call at 2 s, which takes 100 ms.
fn call(edge: &str, faults: &str) -> Outcome {
    run(&format!(
        "load users once at 2s\n  do api.get\nservice api\n  on get: fact served; work 100ms
edge users -> api {edge}\n{}\nuntil 2000s",
        faults.replace("; ", "\n")
    ))
}

/// The latency of the call in milliseconds, if it succeeded.
fn latency(edge: &str, faults: &str) -> Option<u64> {
    let outcome = call(edge, faults);
    assert_eq!(outcome.successes("users") + outcome.failures("users"), 1, "{edge}, {faults}");
    (outcome.successes("users") == 1).then(|| outcome.metrics("users").max().round() as u64)
}

#[test]
fn a_call_succeeds_at_every_timeout_that_outlasts_its_retransmission() {
    for (heal, expected) in [("2.15s", 300), ("2.3s", 500), ("3s", 1_700), ("12s", 12_900)] {
        let faults = format!("at 1s cut users-api; at {heal} heal");
        for timeout in [150, 299, 301, 499, 501, 1_000, 1_701, 5_000, 5_001, 12_899, 30_000] {
            let latency = latency(&format!("timeout={timeout}ms"), &faults);
            assert_eq!(latency, (timeout > expected).then_some(expected), "{timeout} ms, {faults}");
        }
    }
}

#[test]
fn a_lost_response_is_retransmitted_and_the_operation_runs_once() {
    let faults = "at 2.05s cut users-api; at 2.4s heal";
    assert_eq!(latency("timeout=501ms", faults), Some(500));
    assert_eq!(latency("timeout=499ms", faults), None);
    assert_eq!(call("timeout=501ms", faults).fact("api", "served"), 1);
}

#[test]
fn a_request_is_not_retransmitted_after_its_caller_has_given_up() {
    let served = |edge| call(edge, "at 1s cut users-api; at 3s heal").fact("api", "served");
    assert_eq!(served("timeout=1601ms"), 1);
    assert_eq!(served("timeout=1599ms"), 0);
    assert_eq!(served("timeout=30s deadline=1599ms"), 0);
    // The first attempt has expired, and only the second one arrives.
    assert_eq!(served("timeout=900ms retries=1 backoff=none"), 1);
}

#[test]
fn attempts_are_at_most_two_minutes_apart_and_end_after_a_quarter_of_an_hour() {
    let latency = |heal| latency("timeout=1500s", &format!("at 1s cut users-api; at {heal} heal"));
    assert_eq!(latency("215s"), Some(324_900));
    assert_eq!(latency("806s"), Some(804_900));
    assert_eq!(latency("807s"), None);
}

#[test]
fn a_second_cut_continues_the_back_off() {
    // The link is whole only between the attempts at 3.6 s and 5.2 s.
    let between = "at 1s cut users-api; at 3.7s heal; at 5.1s cut users-api; at 6s heal";
    assert_eq!(latency("timeout=30s", between), Some(6_500));

    // A cut that is over before the attempt does not matter.
    let before = "at 1s cut users-api; at 3.7s heal; at 4s cut users-api; at 5s heal";
    assert_eq!(latency("timeout=30s", before), Some(3_300));

    // The copy that leaves at 3.6 s is lost on its way.
    let in_flight =
        "network latency=50ms; at 1s cut users-api; at 3s heal; at 3.61s cut users-api; at 4s heal";
    assert_eq!(latency("timeout=30s", in_flight), Some(3_400));
    assert_eq!(call("timeout=3s", in_flight).fact("api", "served"), 0);
}

#[test]
fn a_crash_of_either_machine_ends_the_retransmissions() {
    for node in ["users", "api"] {
        // The cut heals at 4 s, and the next attempt would be at 5.2 s.
        for (crash, restart) in [("3s", "3.5s"), ("4.5s", "5s")] {
            let faults = format!(
                "at 1s cut users-api; at 4s heal; at {crash} crash {node}; at {restart} restart {node}"
            );
            let mut outcome = start(&format!(
                "load users once at 2s\n  do api.get\nservice api\n  on get: fact served\n{}\nuntil 20s",
                faults.replace("; ", "\n")
            ));
            assert_eq!(outcome.until(5_400).fact("api", "served"), 0, "{faults}");
        }
    }
}

#[test]
fn a_health_check_is_retransmitted_until_its_own_timeout() {
    let is_ejected = |check_timeout: &str| {
        run(&format!(
            "load users every 100ms\n  do api.get\nservice api\n  on get: skip
edge users -> api timeout=100ms check=1s check-timeout={check_timeout}
at 0.95s cut users-api\nat 1.3s heal\nuntil 1.9s"
        ))
        .field("users", "unhealthy replicas")
        .is_some_and(|replicas| replicas == "api: 1")
    };
    assert_eq!(["350ms", "450ms"].map(is_ejected), [true, false]);
}
