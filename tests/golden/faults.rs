//! The faults of links and of the network, from the text of a scenario to their effect on messages:
//! slow, lossy, duplicating, reordering and ordered links, one-way and partial cuts.

use crate::common;
use kernel::ids::MessageId;
use kernel::record::{EventKind, Loss};
use kernel::time::{Duration, Time};
use run::Sim;
use run::idle::idle;

/// Runs Raft for 3 s in a scenario with these lines.
fn run(lines: &str) -> Box<dyn Sim> {
    let text = format!("faultline 1\npattern raft clients=0\nseed 5\n{lines}\nuntil 3s\n");
    common::run(&text)
}

/// The messages on a link: number, time of sending, and time of arrival.
fn arrivals(sim: &dyn Sim, from: &str, to: &str) -> Vec<(MessageId, Time, Time)> {
    let records = sim.records();
    let id = |name| sim.names().find(name).expect("a node");
    let (from, to) = (id(from), id(to));
    let of = |record: &&kernel::record::Record| {
        let on_link = record.message().is_some_and(|it| (it.from, it.to) == (from, to));
        on_link && matches!(record.what, EventKind::Delivered { .. })
    };
    let arrived = records.iter().filter(of);
    arrived.filter_map(|it| Some((it.message()?, records[it.cause.index()].at, it.at))).collect()
}

fn latencies(sim: &dyn Sim, from: &str, to: &str) -> Vec<Duration> {
    arrivals(sim, from, to).into_iter().map(|(_, sent, at)| at.since(sent)).collect()
}

/// n0 leads from the start, so there are messages on all its links.
const LEADER: &str = "at 0.05s input n0 timeout\n";

#[test]
fn a_slow_link_is_slow_in_the_direction_named() {
    let sim = run(&format!("{LEADER}at 0s link n0>n1 latency=40..50ms"));
    let slow = latencies(sim.as_ref(), "n0", "n1");
    assert!(slow.len() > 10 && slow.iter().all(|it| *it >= Duration::millis(40)));
    for (from, to) in [("n1", "n0"), ("n0", "n2")] {
        let usual = latencies(sim.as_ref(), from, to);
        assert!(usual.len() > 10 && usual.iter().all(|it| *it <= Duration::millis(20)));
    }
}

#[test]
fn a_lossy_link_loses_and_a_doubling_one_doubles() {
    let sim = run(&format!("{LEADER}at 0s link n0-n1 loss=50%\nat 0s link n0>n2 duplication=100%"));
    let lost = |from: &str, to: &str| {
        let (from, to) = (sim.names().find(from), sim.names().find(to));
        let chance = |what| matches!(what, EventKind::Lost { why: Loss::Chance, .. });
        let on = |it: MessageId| (Some(it.from), Some(it.to)) == (from, to);
        let records = sim.records().iter();
        records.filter(|it| chance(it.what) && it.message().is_some_and(on)).count()
    };
    assert!(lost("n0", "n1") > 5 && lost("n1", "n0") > 2);
    assert_eq!((lost("n0", "n2"), lost("n2", "n0")), (0, 0));
    let doubled = arrivals(sim.as_ref(), "n0", "n2");
    let copies = doubled.iter().filter(|(id, ..)| id.copy == 1).count();
    assert!(copies > 10 && copies.abs_diff(doubled.len() - copies) <= 1);
    assert!(arrivals(sim.as_ref(), "n0", "n3").iter().all(|(id, ..)| id.copy == 0));
}

#[test]
fn links_reorder_messages_or_keep_their_order_as_configured() {
    let wide = "network latency=1..120ms";
    let in_order = |lines: &str| {
        let sim = run(&format!("{lines}\n{LEADER}"));
        let numbers: Vec<u32> =
            arrivals(sim.as_ref(), "n0", "n1").iter().map(|(id, ..)| id.nth).collect();
        assert!(numbers.len() > 10);
        numbers.is_sorted()
    };
    assert!(!in_order(wide));
    assert!(in_order(&format!("{wide} order=fifo")));
    assert!(in_order(&format!("{wide}\nat 0s link n0-n1 order=fifo")));
    assert!(!in_order(&format!("{wide} order=fifo\nat 0s link n0>n1 order=any")));
}

#[test]
fn cuts_can_be_one_way_or_partial() {
    let sim = run(&format!(
        "{LEADER}at 0.5s cut n0>n1 n0-n2\nat 2s heal n0-n2\nat 2.1s input n0 timeout"
    ));
    let delivered = |from, to, since: f64, until: f64| {
        let within = Time((since * 1e6) as u64)..Time((until * 1e6) as u64);
        let sent = arrivals(sim.as_ref(), from, to).into_iter();
        sent.filter(|(_, sent, _)| within.contains(sent)).count()
    };
    assert!(delivered("n0", "n1", 0.1, 0.5) > 0 && delivered("n0", "n2", 0.1, 0.5) > 0);
    assert_eq!(delivered("n0", "n1", 0.5, 3.0), 0);
    assert!(delivered("n1", "n0", 0.5, 3.0) > 0, "one way only");
    assert_eq!(delivered("n0", "n2", 0.5, 1.9) + delivered("n2", "n0", 0.5, 1.9), 0);
    assert!(delivered("n0", "n2", 2.0, 3.0) + delivered("n2", "n0", 2.0, 3.0) > 0, "healed alone");
    assert!(delivered("n0", "n3", 0.5, 1.9) > 0, "the others reach everybody");
}

#[test]
fn who_is_in_no_group_of_a_partition_reaches_both_sides() {
    let sim = run(&format!("{LEADER}at 0.5s partition n0 n1 | n2 n3"));
    let since = |from, to| {
        let sent = arrivals(sim.as_ref(), from, to).into_iter();
        sent.filter(|(_, sent, _)| *sent > Time(500_000)).count()
    };
    assert_eq!(since("n0", "n2") + since("n3", "n1"), 0);
    assert!(since("n0", "n4") > 0 && since("n4", "n2") + since("n2", "n4") > 0);
}

#[test]
fn a_link_can_heal_alone_while_the_network_is_partitioned() {
    let partitioned = format!("{LEADER}at 1s partition n0 | n1 n2 n3 n4\n");
    let late = |lines: &str, to| {
        let sim = run(&format!("{partitioned}{lines}"));
        let late = |it: &&(MessageId, Time, Time)| it.1 > Time(2_000_000);
        arrivals(sim.as_ref(), "n0", to).iter().filter(late).count()
    };
    assert_eq!((late("", "n1"), late("at 2s heal n0-n1", "n2")), (0, 0));
    assert!(late("at 2s heal n0-n1", "n1") > 5);
    assert!(late("at 2s heal n0>n1", "n1") > 5 && late("at 2s heal n1>n0", "n1") == 0);
}

#[test]
fn each_kind_of_action_tells_why_it_has_no_effect() {
    for (lines, why) in [
        ("at 1s restart n0", "n0 is not down"),
        ("at 1s resume n0 n1", "n0 is not paused, n1 is not paused"),
        ("at 1s resume n0..n4", "n0 is not paused, n1 is not paused, n2 is not paused, and 2 more"),
        ("at 1s crash n0\nat 2s pause n0", "n0 is not running"),
        ("at 1s crash n0\nat 2s input n0 timeout", "n0 is down and receives nothing"),
        ("at 1s slow n0 by 0ms", "n0 is not slow"),
        ("at 1s clock n0 offset=0ms", "the clock of n0 already has these settings"),
        ("at 1s crash n0\nat 2s fire n0 election-timeout", "n0 has no such timer set"),
        ("at 1s drop n0>n1#99", "n0 has no such message in flight"),
        ("at 1s heal", "nothing is cut, partitioned or held"),
        ("at 1s heal n0-n1", "n0-n1 is not cut"),
        ("at 1s cut n0-n1\nat 2s cut n0>n1", "n0>n1 is already cut"),
        ("at 1s partition n0 | n1\nat 2s partition n0 | n1", "the same partition already exists"),
        ("at 1s link n0>n1 loss=0%", "n0>n1 already has these settings"),
        ("at 1s unclog n0", "n0 has no messages held"),
        ("at 4s crash n0", "the run ends at 3s"),
    ] {
        let sim = run(lines);
        let idle = idle(sim.as_ref(), Time(3_000_000));
        let told: Vec<&str> = idle.iter().map(|it| it.why.as_str()).collect();
        assert_eq!(told, [why], "{lines}");
    }
}
