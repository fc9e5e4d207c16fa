//! Pending means in flight: work that is lost is a violation, and work behind a lasting fault is blocked.

use kernel::time::{Duration, Time};
use run::assessment::{Assessment, PropertyResult};
use run::assessment::{label, loss};
use run::condition::Condition;
use run::watch::{Watch, WatchResult};

use crate::common;

const DEPOSED: &str =
    "kafka acks=1\nrequire weak-acks-lose\nat 2s partition p0 b0 | c0 b1 b2 k0 k1 g0";

fn at(seconds: u64) -> Time {
    Time::ZERO + Duration::secs(seconds)
}

fn run_to(seconds: u64, lines: &str) -> Box<dyn run::Sim> {
    let text = format!("faultline 3\npattern {lines}\nuntil 60s\n");
    common::run_to(&common::scenario(&text), at(seconds))
}

fn assess(property: &str, seconds: u64, lines: &str) -> Assessment {
    common::assessment(run_to(seconds, lines).as_ref(), property)
}

#[test]
fn a_loss_is_a_violation_whose_time_stays() {
    let early = assess("weak-acks-lose", 4, DEPOSED);
    assert_eq!(early.result, PropertyResult::Violated);
    assert_eq!(
        early.broken_at(),
        assess("weak-acks-lose", 20, &format!("{DEPOSED}\nat 9s heal")).broken_at()
    );
}

#[test]
fn a_run_can_stop_at_a_loss() {
    let result = assess("weak-acks-lose", 4, DEPOSED);
    let loss = loss(&result.property).expect("a loss");
    for known in [0, 10] {
        let mut sim = run_to(known, DEPOSED);
        sim.seek(Time::ZERO).expect("the start");
        let found = Watch::from_start(Condition::Breaks(None), at(10)).find(sim.as_mut());
        assert_eq!(found, Ok(WatchResult::Met(loss.record, loss.at)));
    }
}

#[test]
fn only_what_nothing_can_bring_back_is_lost() {
    let kafka = |acks| {
        format!(
            "kafka acks={acks} session=60s every=0ms\nnetwork latency=10ms\nat 1s input p0 send"
        )
    };
    let delivery = |mode| {
        format!("delivery mode={mode} every=0ms\nnetwork latency=10ms\nat 1s input p0 publish")
    };
    for (property, start, fatal, harmless) in [
        ("weak-acks-lose", kafka("0"), "1.001s crash b0", "1.001s pause b0"),
        ("weak-acks-lose", kafka("0"), "1.001s cut p0>b0", "1.001s clog b0"),
        ("weak-acks-lose", kafka("1"), "1.5s wipe b0 b1 b2", "1.5s crash b0 b1 b2"),
        ("at-most-once-loses", delivery("at-most-once"), "1.06s crash k0 k1", "1.06s pause k0 k1"),
        ("at-most-once-loses", delivery("at-most-once"), "1.5s wipe d0", "1.095s crash k0 k1"),
        ("durable", kafka("all"), "1.5s wipe b0 b1 b2", "1.5s wipe b0 b1"),
        (
            "never-lost",
            delivery("at-least-once"),
            "1.5s wipe p0\nat 1.6s restart p0\nat 1.7s input p0 publish",
            "1.5s wipe p0",
        ),
        ("never-lost", delivery("at-least-once"), "1.5s wipe d0", "1.06s crash k0 k1"),
    ] {
        let after = |fault, seconds| assess(property, seconds, &format!("{start}\nat {fault}"));
        assert!(loss(&after(fatal, 2).property).is_some(), "{property}: {fatal}");
        assert!(!after(harmless, 10).result.is_broken(), "{property}: {harmless}");
    }
}

#[test]
fn an_acknowledgement_for_a_producer_that_has_restarted_promises_nothing() {
    let deposed = "kafka acks=1 timeout=60s every=0ms\nat 1s pause b0\nat 1.1s input p0 send";
    let result = |between| {
        assess("weak-acks-lose", 4, &format!("{deposed}{between}\nat 3s resume b0")).result
    };
    assert!(result("").is_broken());
    assert!(!result("\nat 2s crash p0\nat 2.1s restart p0").is_broken());
}

#[test]
fn work_behind_a_fault_is_blocked_from_when_it_began() {
    let lines = "kafka every=0ms\nat 1s crash b0 b1 b2\nat 2s input p0 send
at 10s input p0 send\nat 11s crash k0\nat 20s restart b0 b1 b2";
    for (seconds, word, since) in [
        (2, "pending", None),
        (9, "blocked", Some(at(2))),
        (11, "blocked", Some(at(2))),
        (20, "pending", None),
        (30, "holds", None),
    ] {
        let result = assess("acknowledged", seconds, lines);
        assert_eq!((label(&result), result.blocked_since), (word, since), "at {seconds}s");
    }
}

#[test]
fn slow_work_beside_a_fault_is_not_blocked() {
    let lines = "delivery mode=at-most-once processing=5s every=0ms\nat 1s input p0 publish\nat 2s crash p0";
    assert_eq!(label(&assess("at-most-once-loses", 5, lines)), "pending");
}

#[test]
fn a_backlog_grows_only_if_consumers_fall_behind() {
    for (lines, grows) in [
        ("delivery processing=400ms every=50ms", true),
        ("delivery every=100ms", false),
        ("kafka\nat 1s crash k0 k1", true),
        ("kafka\nat 1s crash k0", false),
        ("kafka acks=1\nat 1s crash b1 b2", true),
        ("kafka pipeline=exactly-once\nat 1s crash d0", true),
        ("kafka pipeline=exactly-once", false),
        ("kafka consumers=0", false),
    ] {
        let testimony = run_to(30, lines).testimony();
        let backlogs = pattern::ledger::of(&testimony).backlogs();
        assert_eq!(backlogs.iter().any(|backlog| backlog.is_growing(at(30))), grows, "{lines}");
    }
}

#[test]
fn queued_requests_wait_unless_they_need_no_response() {
    for (pattern, input, succeeded) in [
        ("kafka acks=0 every=0ms\nat 1s crash b0 b1 b2", "p0 send", 2),
        ("kafka every=0ms\nat 1s crash b0 b1 b2", "p0 send", 0),
        ("delivery every=0ms\nat 1s crash b0", "p0 publish", 0),
        ("idempotency servers=1 request_every=0ms\nat 1s crash a0", "c0 pay 7", 0),
    ] {
        let lines = format!("{pattern}\nat 2s input {input}\nat 3s input {input}");
        let outcomes = pattern::ledger::of(&run_to(5, &lines).testimony()).outcomes();
        assert_eq!(
            (outcomes.succeeded, outcomes.waiting()),
            (succeeded, 2 - succeeded),
            "{pattern}"
        );
    }
}
