//! Verdicts of the patterns of replication and of the Paxos family, at settings and faults that no story has.

use crate::common::{assessment, result, run, seeds, starts};
use crate::random_search;
use kernel::history::{Call, Outcome};
use kernel::record::EventKind;
use run::assessment::PropertyResult::{
    Holds, Limitation, NotApplicable, NotExercised, OutsideFaultModel, Pending, Stuck, Violated,
};

#[test]
fn a_run_ends_although_a_replica_reuses_the_numbers_of_its_titles() {
    let sim = run("pattern eventual write_every=1s
network latency=1..500ms loss=0% duplication=30% order=fifo
seed 1
at 1s heal
at 1118ms wipe n0
at 1168ms restart n0
at 1291ms pause n0
at 1791ms resume n0
at 2901ms partition n2 | n0 n1
at 3008ms wipe n0
at 3009ms restart n0
until 4.5s");
    assert_eq!(assessment(sim.as_ref(), "counts-once").result, Holds);
}

#[test]
fn a_write_that_is_lost_with_a_disk_stays_missing_while_users_go_on_writing() {
    for (pattern, write, id) in [
        ("eventual write_every=200ms", "like", "converges"),
        ("causal comment_every=200ms", "comment", "all-shown"),
        ("crdt data_type=g-counter change_every=200ms", "increment", "nothing-lost"),
    ] {
        let lines = |fault: &str| {
            format!(
                "pattern {pattern}\nat 1s partition n0 | n1 n2\nat 1.1s input n0 {write}\n\
                 at 1.2s {fault} n0\nat 1.3s heal\nat 1.4s restart n0\nuntil 8s"
            )
        };
        assert_eq!(result(&lines("crash"), id), Holds, "{pattern}");
        assert_eq!(result(&lines("wipe"), id), OutsideFaultModel, "{pattern}");
    }
}

#[test]
fn busy_replicas_are_not_stuck_although_they_are_never_equal() {
    for (pattern, id) in [
        ("eventual write_every=10ms", "converges"),
        ("causal comment_every=10ms", "all-shown"),
        ("crdt data_type=rga change_every=20ms", "converges"),
        ("cap clients=4 every=1ms", "converges"),
    ] {
        assert_eq!(result(&format!("pattern {pattern}\nuntil 4s"), id), Holds, "{pattern}");
    }
    let unstamped = "pattern crdt data_type=rga change_every=20ms\nwithout stamps\nuntil 4s";
    assert_eq!(result(unstamped, "converges"), Stuck);
    assert_eq!(result("pattern crdt data_type=rga\nuntil 2s", "nothing-lost"), NotApplicable);
}

/// `c1` reads at `n1`, which the write of `c0` has not reached.
const READ_AT_A_STALE_REPLICA: &str = "network latency=20ms
at 0.05s cut n0-n1
at 0.1s input c0 put x=1
at 0.3s input c1 get x
until 0.45s";

#[test]
fn quorums_run_as_written_and_a_stale_read_names_them() {
    let lines =
        |quorums| format!("pattern quorum {quorums} request_every=0ms\n{READ_AT_A_STALE_REPLICA}");
    let sim = run(&lines("read_quorum=1"));
    let stale = assessment(sim.as_ref(), "reads-see-writes");
    assert_eq!((stale.result, sim.remarks()), (OutsideFaultModel, &[][..]));
    starts(&stale.reason.expect("a reason"), "read_quorum=1 plus write_quorum=2 is not");
    assert_eq!(result(&lines("read_quorum=2"), "reads-see-writes"), Holds);
    assert_eq!(result(&lines("read_quorum=2"), "sloppy-reads-see-writes"), NotApplicable);
}

#[test]
fn quorums_that_shrink_without_the_safeguard_say_so() {
    let sim = run(&format!(
        "pattern quorum request_every=0ms\nwithout overlap\n{READ_AT_A_STALE_REPLICA}"
    ));
    assert_eq!(
        sim.remarks(),
        ["read_quorum=2 runs as read_quorum=1, so that the quorums need not overlap"]
    );
    assert_eq!(assessment(sim.as_ref(), "reads-see-writes").result, Violated);
}

#[test]
fn a_write_that_loses_on_arrival_by_its_timestamp_is_reported() {
    let lines = "pattern quorum request_every=0ms
without version-vectors
at 0.1s clock c0 offset=10s
at 0.2s input c0 put x=1
at 0.5s input c1 put x=2
until 1s";
    assert_eq!(result(lines, "keeps-siblings"), Violated);
}

#[test]
fn an_acknowledged_write_that_is_lost_with_a_disk_is_reported() {
    let quorum = "pattern quorum request_every=0ms\nat 0.1s input c0 put x=1\nat 1s wipe n2\nat 1.1s restart n2\nuntil 5s";
    assert_eq!(result(quorum, "reaches-replicas"), OutsideFaultModel);
    let cap = "pattern cap every=0ms\nat 0.1s input c0 put x=1\nat 1s wipe n0 n1 n2\nat 1.1s restart n0 n1 n2\nuntil 5s";
    assert_eq!(result(cap, "converges"), OutsideFaultModel);
    let sharding = "pattern sharding\nat 1s wipe s0\nat 1.1s restart s0\nuntil 2s";
    assert_eq!(result(sharding, "no-key-lost"), OutsideFaultModel);
}

#[test]
fn a_replica_that_is_ahead_of_the_new_primary_is_reported() {
    let lines = "pattern session request_every=0ms
at 0.1s input c0 append 1 to t
at 0.6s cut p0>r0
at 0.7s input c0 append 2 to t
at 1.2s wipe p0
at 1.3s heal
at 1.3s restart p0
at 1.4s input p0 take over from r0
at 1.6s input c1 append 3 to t
until 2s";
    assert_eq!(result(lines, "consistent-prefix"), OutsideFaultModel);
}

#[test]
fn a_read_that_is_given_up_counts_in_the_latency() {
    let sim = run(
        "pattern session request_every=0ms\nat 0.1s crash p0 r0 r1\nat 0.2s input c0 get t\nuntil 2s",
    );
    let latency = sim.info().metrics.iter().position(|it| it.name == "read latency");
    let is_timeout = |what: &EventKind| matches!(*what, EventKind::Measured { metric, value: 1_000 } if Some(metric.into()) == latency);
    assert!(sim.records().iter().any(|it| is_timeout(&it.what)));
    assert_eq!(assessment(sim.as_ref(), "read-your-writes").result, NotExercised);
}

#[test]
fn a_seat_is_sold_exactly_once_under_any_faults() {
    let mut lines =
        "pattern cap nodes=5 clients=4 timeout=1s every=0ms\nat 0s input c0 put x=0\n".to_string();
    for round in 0..8 {
        for client in 0..4 {
            // Most expect the value of one winner of the round before.
            let (at, value) = (300 + 400 * round, 4 * round + client + 1);
            let expected = if round == 0 { 0 } else { 4 * round - client / 3 };
            let request = match (round % 3, client) {
                (2, 0) => "get x".to_string(),
                (2, 1) => format!("put x={}", 4 * round + 4),
                _ => format!("put x={value} if {expected}"),
            };
            lines += &format!("at {at}ms input c{client} {request}\n");
        }
    }
    let search = random_search(&format!("{lines}until 7s"), 0);
    let (mut sold, mut refused) = (0, 0);
    for seed in 0..seeds(1_200) {
        let trial = search.scenario(seed);
        let sim = run(&trial.to_text());
        assert_ne!(assessment(sim.as_ref(), "linearizable").result, Violated, "{trial}");
        let count = |outcome: Outcome| {
            let swaps =
                sim.history().iter().filter(|it| matches!(it.call, Call::CompareAndSet(..)));
            swaps.filter(|it| it.answer.as_ref().is_some_and(|it| it.1 == outcome)).count() as u64
        };
        (sold, refused) = (sold + count(Outcome::Done(None)), refused + count(Outcome::Refused));
    }
    assert!(sold > seeds(1_200) && refused > seeds(1_200), "{sold} sold, {refused} refused");
}

#[test]
fn progress_is_judged_exactly_while_enough_nodes_work() {
    for (pattern, id, survived, fatal) in [
        ("quorum", "answered", "crash n1", "crash n1 n2"),
        ("paxos", "value-learned", "crash a0 a1", "crash a0 a1 a2"),
        ("multi-paxos", "commands-answered", "crash n0", "crash n0 n1"),
        ("kraft", "partition-led", "crash c0 b0", "crash c0 c1"),
        ("kafka", "acknowledged", "crash b0", "crash b0 b1"),
    ] {
        let after = |fault| result(&format!("pattern {pattern}\nat 0s {fault}\nuntil 20s"), id);
        assert_eq!((after(survived), after(fatal)), (Holds, Pending), "{pattern}");
    }
}

#[test]
fn a_proposer_that_hears_nobody_does_not_stop_the_others() {
    for seed in 0..seeds(100) {
        let lines = format!(
            "pattern paxos proposers=3 acceptors=3\nseed {seed}\nat 0s cut a0>p0 a1>p0 a2>p0 p1>p0 p2>p0\nuntil 8s"
        );
        assert_eq!(result(&lines, "value-learned"), Holds, "{lines}");
    }
}

#[test]
fn a_leader_that_hears_nobody_stops_multi_paxos_but_not_kraft() {
    let sim = run("pattern multi-paxos\nat 1s cut n1>n0 n2>n0\nuntil 8s");
    assert_eq!(assessment(sim.as_ref(), "partial-connectivity").result, Limitation);
    assert_eq!(assessment(sim.as_ref(), "commands-answered").result, Pending);
    for seed in 0..seeds(40) {
        // A session ends only under a leader that stays for 2 s.
        let lines = format!(
            "pattern kraft session_timeout=2s\nnetwork latency=10ms\nseed {seed}\nat 1s cut c1>c0 c2>c0\nat 1s crash b0\nuntil 7s"
        );
        assert_eq!(result(&lines, "partition-led"), Holds, "{lines}");
    }
}
