//! Replicated stores and transactions: what counts as a request, and what a wipe loses.

use kernel::time::{Duration, Time};
use observer::{Harm, Service};

use super::report;
use crate::common::{assessment, scenario};
use crate::figures::illustrated;

fn start(lines: &str) -> Box<dyn run::Sim> {
    scenario(&format!("pattern {lines}\nuntil 8s\n")).start().expect("a run")
}

/// How much is lost, unless that is unknown.
fn lost(lines: &str) -> Option<u32> {
    let mut counts = report(8, lines).counts;
    counts.retain(|count| count.harm == Harm::Lost);
    let sum = counts.iter().map(|count| count.count).sum();
    (sum > 0 || counts.iter().all(|count| !count.is_partial)).then_some(sum)
}

#[test]
fn a_later_write_does_not_hide_that_all_copies_were_wiped() {
    for (pattern, first, second, all, some) in [
        ("quorum nodes=3 request_every=0ms", "c0 put x=1", "c0 put x=2", "n0 n1 n2", "n0 n1"),
        (
            "quorum nodes=5 clients=4 request_every=0ms",
            "c3 put x=1",
            "c0 put x=2",
            "n0 n1 n2",
            "n0 n3",
        ),
        ("cap nodes=3 every=0ms", "c0 put x=1", "c0 put x=2", "n0 n1 n2", "n0 n1"),
        ("clocks nodes=3 every=0ms", "n0 write", "n1 write", "n0 n1 n2", "n0 n2"),
        ("write-ahead-log every=0ms", "c0 put x=1", "c0 put x=2", "s0", "c1"),
        ("cache-invalidation every=0ms", "c0 write", "c0 write", "d0", "c1"),
        ("eventual replicas=3 write_every=0ms", "n0 like", "n0 like", "n0 n1 n2", "n0 n1"),
        ("causal replicas=3 comment_every=0ms", "n0 comment", "n0 comment", "n0 n1 n2", "n0 n1"),
        ("crdt replicas=3 change_every=0ms", "n0 add A", "n1 add B", "n0 n1 n2", "n0 n1"),
    ] {
        for (fault, nodes, expected) in [("wipe", all, 1), ("wipe", some, 0), ("crash", all, 0)] {
            let lasting = format!("{pattern}\nat 0.1s input {first}\nat 1s {fault} {nodes}");
            let overwritten = format!("{lasting}\nat 2s restart {nodes}\nat 6s input {second}");
            assert_eq!(lost(&lasting), Some(expected), "{lasting}");
            assert_eq!(lost(&overwritten), Some(expected), "{overwritten}");
        }
    }
}

fn skipped(lines: &str) -> u32 {
    let report = report(8, lines);
    report.harms().filter(|count| count.harm == Harm::Skipped).map(|count| count.count).sum()
}

#[test]
fn a_reply_that_overtakes_its_parent_counts_once() {
    let race = "at 0s link n0>n2 latency=300ms\nat 0s link n0>n3 latency=300ms\n\
                at 0.1s input n0 comment\nat 0.2s input n1 reply";
    let pattern = "causal replicas=4 comment_every=0ms gossip_every=60s";
    assert_eq!(skipped(&format!("{pattern}\n{race}")), 0);
    assert_eq!(skipped(&format!("{pattern}\nwithout dependency-check\n{race}")), 1);
}

#[test]
fn a_write_is_missing_for_good_only_if_nothing_will_deliver_it() {
    for (lines, expected) in [
        ("at 0s cut n0-n1 n0-n2\nat 1s input n0 like", 0),
        ("without anti-entropy\nat 0s cut n0-n1 n0-n2\nat 1s input n0 like", 1),
        ("without anti-entropy\nat 0s link n0>n2 latency=10s\nat 1s input n0 like", 0),
        ("without anti-entropy\nat 7.9s input n0 like", 0),
        ("without anti-entropy\nat 1s input n0 like\nat 1.1s crash n0", 1),
    ] {
        let lines = format!("eventual write_every=0ms publish_delay=200ms\n{lines}");
        assert_eq!(skipped(&lines), expected, "{lines}");
    }
}

#[test]
fn a_loss_that_cannot_be_counted_is_unknown() {
    for (pattern, request, all) in [
        ("quorum nodes=3 request_every=0ms", "put x=1", "n0 n1 n2"),
        ("strong accounts=2 every=0ms", "move 5 a0 a1", "a0 a1"),
    ] {
        let twice = format!("{pattern}\nat 0.1s input c0 {request}\nat 4s input c0 {request}");
        assert_eq!(lost(&format!("{twice}\nat 1s wipe {all}\nat 2s restart {all}")), None);
        assert_eq!(lost(&format!("{twice}\nat 1s crash {all}\nat 2s restart {all}")), Some(0));
    }
}

#[test]
fn wiping_one_replica_after_another_loses_nothing() {
    for pattern in
        ["quorum nodes=3 repair_every=200ms", "cap nodes=3", "clocks nodes=3 clock=truetime"]
    {
        let wipes = (0..3)
            .map(|node| format!("\nat {0}s wipe n{node}\nat {0}.1s restart n{node}", 2 * node + 1));
        assert_eq!(lost(&format!("{pattern}{}", String::from_iter(wipes))), Some(0), "{pattern}");
    }
}

#[test]
fn a_request_counts_once_and_also_while_it_is_queued() {
    for (pattern, client, request) in [
        ("quorum request_every=0ms", "c0", "delete x"),
        ("session request_every=0ms", "c0", "append 1 to t"),
        ("cap every=0ms", "c0", "get x"),
        ("replication every=0ms", "c0", "write"),
        ("write-ahead-log every=0ms", "c0", "put x=1"),
        ("cqrs every=0ms", "c0", "show a"),
        ("event-sourcing every=0ms", "s0", "open a"),
        ("outbox request_every=0ms", "c0", "place 7"),
        ("isolation every=0ms", "c0", "get x, put y=1, commit"),
        ("isolation every=0ms", "c0", "get x"),
        ("two-phase-commit request_every=0ms", "c0", "begin a b"),
        ("saga-orchestration request_every=0ms", "c0", "begin"),
        ("saga-choreography every=0ms", "c0", "begin"),
    ] {
        let lines = format!("{pattern}{}", format!("\nat 1s input {client} {request}").repeat(3));
        let healthy = report(8, &lines).service;
        assert_eq!((healthy.requests, healthy.served()), (3, 3), "{lines}");

        let frame = start(pattern).frame();
        let names = frame.nodes.iter().map(|node| &*node.name);
        let others = Vec::from_iter(names.filter(|name| *name != client)).join(" ");
        let cut_off = report(8, &format!("{lines}\nat 0.5s partition {client} | {others}")).service;
        assert_eq!((cut_off.requests, cut_off.served()), (3, 0), "{lines}");
    }
}

#[test]
fn a_transfer_survives_the_crash_of_its_client_but_not_a_wipe() {
    for (fault, expected) in [("crash", (1, 1, 0)), ("wipe", (1, 0, 1))] {
        let transfer = "strong every=0ms history=balances\nat 1s input c0 move 5 a0 a1";
        let Service { requests, succeeded, failed, .. } =
            report(8, &format!("{transfer}\nat 1.001s {fault} c0\nat 2s restart c0")).service;
        assert_eq!((requests, succeeded, failed), expected);
    }
}

#[test]
fn a_look_overtakes_queued_sagas() {
    for pattern in ["saga-orchestration request_every=0ms", "saga-choreography every=0ms"] {
        let inputs = "at 1s input c0 begin\nat 1s input c0 begin\nat 1.01s input c0 look";
        let Service { requests, succeeded, .. } =
            report(8, &format!("{pattern}\n{inputs}")).service;
        assert_eq!((requests, succeeded), (3, 3), "{pattern}");
    }
}

#[test]
fn a_sentence_does_not_mention_what_is_switched_off() {
    for (pattern, safeguard, actions, words) in [
        ("strong every=0ms", "locks", "at 0.9s crash a1", "keeps its locks"),
        (
            "isolation every=0ms",
            "write-locks",
            "at 0.8s input c0 put x=1\nat 0.9s crash c0",
            "keeps its locks",
        ),
        (
            "two-phase-commit request_every=0ms",
            "abort-on-error",
            "at 0.5s crash p0 p1\nat 0.95s input c0 begin a b",
            "will abort",
        ),
        (
            "three-phase-commit every=0ms",
            "termination",
            "at 0.99s input k0 begin\nat 0.991s crash k0",
            "each process decides",
        ),
        (
            "three-phase-commit every=0ms",
            "pre-commit",
            "at 0.999s input k0 begin",
            "every running process knows",
        ),
    ] {
        for without in [String::new(), format!("without {safeguard}\n")] {
            let scenario = scenario(&format!("pattern {pattern}\n{without}{actions}\nuntil 8s\n"));
            let sim = illustrated(&scenario, Time::ZERO + Duration::secs(1));
            let sentence = sim.figure().expect("a figure").sentence;
            assert_eq!(sentence.contains(words), without.is_empty(), "{without}{sentence}");
        }
    }
}

#[test]
fn a_loss_breaks_its_property_although_the_store_stays_down() {
    for (lines, property, is_broken) in [
        ("write-ahead-log every=0ms\nwithout fsync-before-ack\nat 0.15s crash s0", "durable", true),
        ("write-ahead-log every=0ms\nat 1s crash s0", "durable", false),
        ("quorum nodes=3 request_every=0ms\nat 1s wipe n0 n1 n2", "reaches-replicas", true),
        ("quorum nodes=3 request_every=0ms\nat 1s wipe n0 n1", "reaches-replicas", false),
    ] {
        let mut sim = start(&format!("{lines}\nat 0.1s input c0 put x=1"));
        sim.seek(Time::ZERO + Duration::secs(2)).expect("it is short");
        assert_eq!(assessment(sim.as_ref(), property).result.is_broken(), is_broken, "{lines}");
    }
}
