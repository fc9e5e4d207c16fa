//! Without a safeguard, its property is violated on some short path, and the kernel's run of the same
//! steps agrees.

use super::{explore, miniature, steps};
use crate::common::{self, finished, pattern};
use run::exploration::{Bounds, Budget, ErrorTrace, ExplorationEnd};
use run::frame::PropertyStatus;
use scenario::Scenario;

#[test]
fn without_a_safeguard_its_property_is_violated_in_so_many_steps() {
    for (id, safeguard, timers, crashes, length) in [
        ("raft", "majority", None, 0, 6),
        ("raft", "durable-vote", Some(2), 1, 8),
        ("raft", "up-to-date-check", Some(2), 0, 9),
        ("raft", "log-matching", Some(2), 0, 10),
        ("paxos", "majority", None, 0, 5),
        ("paxos", "adoption", Some(2), 0, 14),
        ("delivery", "ack-after-processing", None, 0, 5),
        ("delivery", "dedup", Some(3), 0, 11),
    ] {
        let guard = (pattern(id).safeguards)().into_iter().find(|guard| guard.id == safeguard);
        let breaks = guard.expect("the safeguard is declared").breaks;
        let explored = miniature(id, &[safeguard]);
        let budget = Budget { timers, crashes, ..Budget::default() };
        let answer = explore(&explored, budget, steps(14));
        let ExplorationEnd::Violated(violation) = answer.verdict else {
            panic!("{breaks} holds without {safeguard}: {:?}", answer.progress)
        };
        let ErrorTrace { property, setup, until, why, confirmed } = *violation;
        assert_eq!((property, setup.actions.len()), (breaks, length), "{why}");
        assert!(confirmed, "the kernel does not agree that {why}");
        // The same scenario as text has the same run.
        let written = Scenario { setup, until, ..explored };
        let read = common::scenario(&written.to_text());
        let sim = finished(&read);
        let frame = sim.frame();
        let status = frame.properties.into_iter().find(|it| it.id == breaks);
        match status.map(|it| it.status) {
            Some(PropertyStatus::Violated(breach)) => assert_eq!(breach.why, why),
            other => panic!("{breaks} is {other:?} in the kernel"),
        }
    }
}

/// Every order of three proposals with one crash, where two acceptors are the majority.
#[test]
fn no_path_with_three_proposals_and_one_crash_violates_paxos() {
    let mut scenario = miniature("paxos", &[]);
    scenario.set_param("acceptors", "2").expect("there can be two acceptors");
    let budget = Budget { timers: Some(3), crashes: 1, ..Budget::default() };
    let answer = explore(&scenario, budget, Bounds::default());
    assert_eq!(answer.verdict, ExplorationEnd::Exhausted);
    assert!(answer.progress.distinct > 200_000, "{:?}", answer.progress);
}

/// Every order of events around one message and two consumers, of which one may crash.
#[test]
fn no_path_with_one_crash_loses_or_repeats_a_message() {
    let budget = Budget { timers: Some(3), crashes: 1, ..Budget::default() };
    for mode in ["at-most-once", "at-least-once", "effectively-once"] {
        let mut scenario = miniature("delivery", &[]);
        scenario.set_param("mode", mode).expect("there is such a mode");
        let answer = explore(&scenario, budget, Bounds::default());
        assert_eq!(answer.verdict, ExplorationEnd::Exhausted, "{mode}");
        assert!(answer.progress.distinct > 70_000, "{mode}: {:?}", answer.progress);
    }
}
