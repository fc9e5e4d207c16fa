//! Majority protocols under lasting faults: when they are stuck, why requests wait, and what their disks prove.

use super::{lost, report};
use crate::common::{assessment, run};
use run::assessment::PropertyResult::{Holds, Limitation, Pending, Stuck};

/// Only n1 still hears the leader, and n1, n2 and n3 are a connected majority.
const BRIDGE: &str = "at 10ms input n0 timeout\nat 1s cut n0-n2 n0-n3 n0-n4 n4-n1 n4-n2 n4-n3";

#[test]
fn a_connected_majority_without_progress_is_stuck() {
    // The log of s1 falls behind, and then the others reach only s1.
    let outdated_hub = "at 0s cut s1-s0 s1-s2 s1-s3 s1-s4\nat 1s heal\nat 1s crash s0\nat 1s cut s2-s3 s2-s4 s3-s4";
    for (pattern, faults, property, expected) in [
        ("raft pre_vote=on", BRIDGE, "leader-elected", Limitation),
        ("raft pre_vote=on", BRIDGE, "commands-answered", Limitation),
        ("raft pre_vote=on check_quorum=on", BRIDGE, "commands-answered", Holds),
        ("raft", "at 1s crash n0 n1 n2", "commands-answered", Pending),
        ("raft", "at 1s partition c0 n0 | n1 n2 n3 n4", "commands-answered", Pending),
        ("multi-paxos", "at 1s cut n1>n0 n2>n0 c0-n2", "commands-answered", Limitation),
        ("multi-paxos servers=5", "at 1s crash n0 n1 n2", "commands-answered", Pending),
        ("split-brain", "at 1s cut n1>n0 n2>n0 n3>n0 n4>n0", "writes-commit", Limitation),
        ("split-brain", "at 1s crash n0 n1 n2", "writes-commit", Pending),
        ("kraft", "at 2s cut r0-b1", "consumer-served", Limitation),
        ("kraft", "at 2s cut r0-b0 r0-b1 r0-b2", "consumer-served", Pending),
        ("etcd-election servers=5", outdated_hub, "leader-found", Limitation),
    ] {
        let lines = format!("pattern {pattern}\n{faults}\nuntil 30s");
        let found = assessment(run(&lines).as_ref(), property);
        assert_eq!((found.result, found.is_stuck()), (expected, expected == Limitation), "{lines}");
    }
}

#[test]
fn a_limitation_needs_a_whole_allowance_and_ends_with_its_fault() {
    for (end, expected) in [("until 3s", Pending), ("at 10s heal\nuntil 15s", Holds)] {
        let sim = run(&format!("pattern raft pre_vote=on\n{BRIDGE}\n{end}"));
        assert_eq!(assessment(sim.as_ref(), "commands-answered").result, expected);
    }
}

#[test]
fn a_required_property_has_no_limitation() {
    let text = format!(
        "faultline 3\npattern raft pre_vote=on\nrequire commands-answered\n{BRIDGE}\nuntil 10s\n"
    );
    let sim = run(&text);
    assert_eq!(assessment(sim.as_ref(), "commands-answered").result, Stuck);
}

#[test]
fn a_missing_majority_is_named_only_if_it_is_missing() {
    for pattern in ["raft nodes=3", "multi-paxos servers=3"] {
        for (fault, obstacle) in [
            ("partition n0 c0 | n1 | n2", Some("no majority is connected")),
            ("crash n0 n1", Some("no majority is running")),
            ("partition n0 c0 | n1 n2", None),
        ] {
            let sim = run(&format!("pattern {pattern} clients=1\nat 2s {fault}\nuntil 10s"));
            let story = observer::Story::tested(&*sim, &sim.assess());
            let said = view::narration::reason(&story, &*sim, None).unwrap_or_default();
            let named = said.strip_prefix("No majority is ");
            assert_eq!(named, obstacle.map(|it| &it["no majority is ".len()..]), "{said}");
        }
    }
}

#[test]
fn disks_decide_what_is_lost_while_nobody_leads() {
    let write = "request_every=0ms\nat 1s input c0 put x=1";
    for pattern in
        ["raft nodes=3", "raft nodes=3 snapshot_every=1 fsync=5ms", "multi-paxos servers=3"]
    {
        for (wiped, expected) in [("c0", Some(0)), ("n0 n1", None), ("n0 n1 n2", Some(1))] {
            let lines = format!("{pattern} {write}\nat 2s crash n0 n1 n2\nat 2s wipe {wiped}");
            assert_eq!(lost(&lines), expected, "{lines}");
        }
    }
    let unsynced = format!("raft nodes=3 {write}\nwithout fsync-before-ack\nat 2s crash n0 n1 n2");
    assert_eq!(lost(&unsynced), Some(1));
}

#[test]
fn a_crash_of_all_servers_loses_nothing_at_any_moment() {
    for pattern in ["raft nodes=3 fsync=5ms snapshot_every=7", "multi-paxos servers=3"] {
        for millis in (1_000..1_100).step_by(7) {
            let lines =
                format!("{pattern} clients=3 request_every=20ms\nat {millis}ms crash n0 n1 n2");
            assert_eq!(lost(&lines), Some(0), "{lines}");
        }
    }
}

#[test]
fn the_wait_of_one_client_counts_while_another_is_served() {
    let lines = "raft clients=2\nat 1s partition c1 | c0 n0 n1 n2 n3 n4\nat 25s heal";
    assert!((23_000_000..25_000_000).contains(&report(30, lines).service.longest_wait));
}

#[test]
fn commands_in_the_queue_of_a_client_are_waiting() {
    for pattern in ["raft nodes=3", "multi-paxos servers=3"] {
        let inputs = "at 2s input c0 put x=1\nat 2s input c0 get x";
        let lines = format!("{pattern} request_every=0ms\nat 1s crash n0 n1\n{inputs}");
        let service = report(5, &lines).service;
        assert_eq!((service.requests, service.waiting), (2, 2), "{pattern}");
    }
}
