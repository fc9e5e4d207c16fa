//! Transactions and messaging, beside their stories: lost disks, failing clients, and settings in which
//! nothing gets done.

use crate::common::{result, run};
use kernel::history::Outcome;
use kernel::record::EventKind;
use run::assessment::PropertyResult::{self, Holds, NotApplicable, OutsideFaultModel};

#[test]
fn confirmed_work_that_is_lost_with_a_disk_is_reported() {
    let unconsumed = "delivery every=0ms\nat 0.05s crash k0 k1\nat 0.1s input p0 publish";
    let unprocessed = "outbox request_every=0ms\nat 0.05s crash k0\nat 0.1s input c0 place 7";
    for (lines, node, id) in [
        (unconsumed, "b0", "durable"),
        ("delivery", "d0", "effect-first"),
        ("idempotency", "d0", "receipt-for-charge"),
        ("tcc", "s1", "reported"),
        ("two-phase-commit", "p1", "durable"),
        ("three-phase-commit", "p1", "durable"),
        ("saga-orchestration", "s1", "all-or-nothing"),
        ("saga-choreography", "s1", "all-or-nothing"),
        (unprocessed, "b0", "confirmed-published"),
        ("outbox", "d0", "published-committed"),
        ("event-sourcing", "e0", "durable"),
        ("cqrs queries=0%", "w0", "durable"),
        ("cqrs queries=0%", "r0", "forward"),
    ] {
        let after = |fault| result(&format!("pattern {lines}\nat 3s {fault} {node}\nuntil 3s"), id);
        assert_eq!((after("crash"), after("wipe")), (Holds, OutsideFaultModel), "{lines}, {node}");
    }
}

#[test]
fn work_that_is_lost_with_a_disk_stays_outstanding() {
    for (lines, stopped, wiped, id) in [
        ("delivery every=0ms\nat 0.1s input p0 publish", "k0 k1", "b0", "never-lost"),
        ("outbox request_every=0ms\nat 0.1s input c0 place 7", "r0", "d0", "committed-published"),
        ("cqrs every=0ms\nat 0.1s input c0 deliver 5 of a", "r0", "w0", "converges"),
        ("saga-orchestration request_every=0ms\nat 0.1s input c0 begin", "s2", "o0", "ends"),
        ("saga-choreography every=0ms\nat 0.1s input c0 begin", "s1", "b0", "ends"),
    ] {
        let after = |fault| {
            let faults = format!("at 0.1s crash {stopped}\nat 0.5s {fault} {wiped}");
            let repair = format!("at 0.6s restart {stopped} {wiped}");
            result(&format!("pattern {lines}\n{faults}\n{repair}\nuntil 20s"), id)
        };
        assert_eq!((after("crash"), after("wipe")), (Holds, OutsideFaultModel), "{lines}");
    }
}

#[test]
fn a_backlog_is_pending_until_it_has_drained() {
    for (pattern, node, id) in [
        ("delivery every=100ms", "k0 k1", "never-lost"),
        ("cqrs queries=0% clients=4 every=50ms", "r0", "converges"),
    ] {
        let at = |until| {
            let outage = format!("at 1s crash {node}\nat 21s restart {node}\nuntil {until}");
            result(&format!("pattern {pattern}\n{outage}"), id)
        };
        assert_eq!(at("23s"), PropertyResult::Pending, "{pattern}");
        assert!(!at("60s").is_broken(), "{pattern}");
    }
}

#[test]
fn a_broker_ignores_acknowledgements_of_messages_that_it_has_lost() {
    for (pattern, id) in
        [("delivery", "durable"), ("outbox processing=300ms", "confirmed-published")]
    {
        let lost = |millis: &u32| {
            let faults = format!("at {millis}ms wipe b0\nat {}ms restart b0", millis + 10);
            result(&format!("pattern {pattern}\n{faults}\nuntil 4s"), id) == OutsideFaultModel
        };
        assert!((2_000..2_500).step_by(20).filter(lost).count() > 0, "{pattern}");
    }
}

#[test]
fn the_properties_of_other_delivery_modes_do_not_apply() {
    for (mode, expected) in [
        ("at-most-once", &["effect-first", "never-lost", "at-least-once-repeats"][..]),
        ("at-least-once", &["never-twice", "at-most-once-loses"]),
        ("effectively-once", &["at-least-once-repeats", "at-most-once-loses"]),
    ] {
        let all = run(&format!("pattern delivery mode={mode}\nuntil 2s")).assess();
        let others = all.iter().filter(|it| it.result == NotApplicable).map(|it| it.property.id);
        assert_eq!(others.collect::<Vec<_>>(), expected, "{mode}");
    }
}

#[test]
fn a_trip_is_reported_as_its_services_have_ended_it() {
    for (cut_off, outcome) in [("s0 s1 s2", Outcome::Failed), ("s2", Outcome::Unknown)] {
        let links: Vec<String> = cut_off.split(' ').map(|it| format!("k0-{it}")).collect();
        let sim = run(&format!(
            "pattern tcc coordinators=1 hold=1s every=0ms\nnetwork latency=10ms\n\
             at 0.1s input k0 book\nat 0.122s cut {}\nat 2s heal\nuntil 4s",
            links.join(" ")
        ));
        let ends = sim.history()[0].answer.as_ref().map(|(_, outcome)| outcome);
        assert_eq!(ends, Some(&outcome), "{cut_off}");
    }
}

#[test]
fn a_client_that_restarts_does_not_use_its_numbers_again() {
    for (pattern, id) in
        [("cqrs queries=0%", "durable"), ("idempotency strategy=none", "unkeyed-once")]
    {
        let lines = format!("pattern {pattern}\nat 3s crash c0\nat 3.1s restart c0\nuntil 6s");
        assert_eq!(result(&lines, id), Holds, "{pattern}");
    }
}

#[test]
fn requests_that_all_fail_are_no_progress() {
    for (pattern, short) in [
        ("two-phase-commit", "vote_timeout=10ms"),
        ("three-phase-commit", "timeout=10ms"),
        ("tcc stock=99", "timeout=10ms"),
        ("saga-orchestration", "step_timeout=10ms"),
        ("delivery mode=at-most-once", "timeout=10ms"),
    ] {
        let with = |more| {
            result(
                &format!("pattern {pattern} {more}\nnetwork latency=15ms\nuntil 15s"),
                "progress",
            )
        };
        assert!(!with("").is_broken(), "{pattern}");
        assert_eq!(with(short), OutsideFaultModel, "{pattern}");
    }
}

#[test]
fn a_saga_is_counted_once_although_its_last_event_comes_twice() {
    let sim = run("pattern saga-choreography every=0ms\nnetwork duplication=100%\n\
                   at 0.1s input c0 begin\nuntil 5s");
    let completed = sim.info().metrics.iter().position(|it| it.name == "completed");
    let counts = |what: &EventKind| matches!(what, EventKind::Measured { metric, .. } if Some(usize::from(*metric)) == completed);
    assert_eq!(sim.records().iter().filter(|it| counts(&it.what)).count(), 1);
}

#[test]
fn a_method_that_the_strategy_replaces_is_remarked_on() {
    let remarks =
        |params| run(&format!("pattern idempotency {params}\nuntil 1ms")).remarks().to_vec();
    let expected = "method=put runs as method=post, which strategy=idempotency-key uses";
    assert_eq!(
        remarks("method=put"),
        [expected, "method=put has no effect with strategy=idempotency-key"]
    );
    assert!(
        remarks("strategy=none method=put").is_empty() && remarks("strategy=version").is_empty()
    );
}
