//! Tests that a single change leaves everything unrelated as it was. It uses the toy pattern with
//! any seed and any single fault, and a variant with one shared random stream, which does not have
//! this property.

use std::collections::BTreeMap;

use proptest::prelude::*;

use super::*;
use kernel::rng::{Purpose, Rng};

/// For each message the time of its sending, and its latency.
type Latencies = BTreeMap<MessageId, (Time, Duration)>;

fn latencies(run: &Run) -> Latencies {
    let records = run.records();
    let arrived = records.iter().filter(|it| matches!(it.what, EventKind::Delivered { .. }));
    let sent = |it: &Record| records[it.cause.index()].at;
    arrived.filter_map(|it| Some((it.message()?, (sent(it), it.at.since(sent(it)))))).collect()
}

/// The messages in both runs whose latencies differ.
fn changed(base: &Latencies, other: &Latencies) -> Vec<MessageId> {
    let differs = |(id, (_, latency)): &(&MessageId, &(Time, Duration))| {
        other.get(id).is_some_and(|(_, now)| now != latency)
    };
    base.iter().filter(differs).map(|(id, _)| *id).collect()
}

/// The lengths of a node's timers for greetings, in order.
fn intervals(run: &Run, node: NodeId) -> Vec<Duration> {
    let at = times(run, node, GREETING_DUE);
    at.windows(2).map(|pair| pair[1].since(pair[0])).collect()
}

fn lossy(seed: u64, actions: Vec<Timed>) -> Setup {
    Setup { actions, ..eventful(seed) }
}

/// A message of a run, selected by a number.
fn some_message(run: &Run, number: usize) -> (MessageId, Time) {
    let sent = run.records().iter().filter(|it| matches!(it.what, EventKind::Sent { .. }));
    let sent: Vec<&Record> = sent.collect();
    let record = sent[number % sent.len()];
    (record.message().expect("a sending"), record.at)
}

proptest! {
    #[test]
    fn one_fault_leaves_unrelated_latencies_and_timers_as_they_were(
        seed: u64,
        number: usize,
        node in 0..4u16,
        at in 0..500_000u64,
        kind in 0..5u8,
    ) {
        let base = run_to(&lossy(seed, Vec::new()), 600);
        let (id, sent) = some_message(&base, number);
        let (hit, at) = (NodeId(node), Time(at));
        let (at, action) = match kind {
            0 => (sent, Action::Drop(id)),
            1 => (sent, Action::Duplicate(id)),
            2 => (at, Action::Crash(vec![hit])),
            3 => (at, Action::Wipe(vec![hit])),
            _ => (at, Action::Cut(vec![Link { from: hit, to: N[usize::from(node + 1) % 4], both: true }])),
        };
        let other = run_to(&lossy(seed, vec![Timed { at, action }]), 600);
        let (before, after) = (latencies(&base), latencies(&other));
        prop_assert_eq!(changed(&before, &after), []);
        for node in N.into_iter().filter(|node| !(2..=3).contains(&kind) || *node != hit) {
            prop_assert_eq!(intervals(&base, node), intervals(&other, node));
        }
    }

    /// Shows that the test above can fail: with one random stream for all latencies, one message
    /// less changes most of the others.
    #[test]
    fn one_shared_stream_would_change_most_latencies(seed: u64) {
        let base = run_to(&lossy(seed, Vec::new()), 600);
        let mutant = |skip: usize| -> Latencies {
            let mut rng = Rng::stream(Seed(seed), Purpose::Faults);
            let mut sent: Vec<(MessageId, Time)> =
                latencies(&base).into_iter().map(|(id, (sent, _))| (id, sent)).collect();
            sent.sort_by_key(|(id, sent)| (*sent, *id));
            let drawn = sent.into_iter().skip(skip).map(|(id, sent)| {
                (id, (sent, rng.latency(Latency::LongTail(Duration::millis(5)))))
            });
            drawn.collect()
        };
        let (before, after) = (mutant(0), mutant(1));
        prop_assert!(changed(&before, &after).len() > before.len() / 2);
    }
}
