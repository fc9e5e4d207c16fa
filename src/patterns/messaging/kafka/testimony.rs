//! For the observer: the log of the partition's leader, and what consumers have made of it.

use super::log::{Replica, Topic, Value};
use super::{Acks, Current, Kafka, Message, Pipeline};
use kernel::history::Key;
use pattern::clients::{Evidence, Item, Rule, Testimony};
use pattern::view::collect;

/// The input topic in the history, and the effect of processing one of its records.
pub(super) const RECORDS: Key = Key(b't');
/// The offset of each such effect.
pub(super) const OFFSETS: Key = Key(b'o');

pub(super) fn give(rules: &Kafka, evidence: &Evidence<Current>, testimony: &mut Testimony) {
    let weak_acks = match rules.acks {
        Acks::Nobody => Some("acks=0"),
        Acks::Leader => Some("acks=1"),
        Acks::All => None,
    };
    testimony.is_fire_and_forget = rules.acks == Acks::Nobody;
    testimony.consumed_queue = Some(RECORDS);

    let replica = leading_replica(evidence);
    let log = collect(
        replica.iter().flat_map(|replica| &replica.log).map(|entry| item(entry.record.value)),
    );
    let committed =
        &log[..log.len().min(replica.map_or(0, |replica| replica.high_water_mark as usize))];
    let in_flight = evidence.in_flight.iter().filter_map(|packet| match packet.released()? {
        Message::Produce(record, _) if record.value.topic() == Topic::Input => {
            Some(item(record.value))
        }
        _ => None,
    });
    let held = replica.map(|_| collect(log.iter().copied().chain(in_flight)));

    testimony
        .count("record", Rule::LostItems(held), &["durable", "weak-acks-lose"])
        .allowed_by(weak_acks);
    testimony
        .count(
            "record",
            Rule::Duplicated(vec![committed.to_vec()]),
            &["no-duplicates", "weak-acks-duplicate"],
        )
        .allowed_by(weak_acks);
    testimony
        .count(
            "record",
            Rule::Reordered(vec![committed.to_vec()]),
            &["ordered", "weak-acks-reorder"],
        )
        .allowed_by(weak_acks);
    if rules.consumers > 0 {
        count_consumption(rules, evidence, committed, testimony);
    }
}

fn count_consumption(
    rules: &Kafka,
    evidence: &Evidence<Current>,
    log: &[Item],
    testimony: &mut Testimony,
) {
    let Evidence { cluster, journal, .. } = evidence;
    let processed = journal.effects(RECORDS);

    let (noun, verb, results) = match rules.pipeline {
        Pipeline::Off => ("record", "processed more than once", processed.clone()),
        _ => {
            let results = &cluster.disk(rules.reader()).read.results;
            ("result", "read more than once", collect(results.iter().copied().map(item)))
        }
    };
    // Exactly-once processing does not remove the duplicates of the input topic.
    let properties =
        &["exactly-once", "at-least-once-repeats", "no-duplicates", "weak-acks-duplicate"];
    testimony
        .count(noun, Rule::Duplicated(vec![results]), properties)
        .verb(verb)
        .allowed_by((!rules.is_exactly_once()).then_some("at-least-once delivery"));

    // After a truncation the group may still go back. It has passed a place only if it processed what is there now.
    let group_offset = cluster.disk(rules.coordinator()).group.committed.end;
    let passed = match (processed.last(), journal.effects(OFFSETS).last()) {
        (Some(record), Some(&(_, offset))) if log.get(offset as usize) == Some(record) => {
            group_offset.min(offset + 1)
        }
        _ => 0,
    };
    let due = log[..passed as usize].to_vec();
    testimony
        .count("record", Rule::Skipped { due, done: processed }, &["consumed"])
        .verb("skipped by consumers");
}

fn item(value: Value) -> Item {
    (RECORDS, value.number())
}

/// The input log of the latest leader, while that runs and leads.
fn leading_replica<'a>(evidence: &'a Evidence<Current>) -> Option<&'a Replica> {
    let (epoch, id) = evidence.audit.leader.leadership?;
    let disk = evidence.cluster.disk(id);
    let partition = disk.metadata.of(Topic::Input);
    let leads = evidence.cluster.node(id).is_some()
        && (partition.epoch, partition.leader) == (epoch, Some(id));
    leads.then(|| disk.replica(Topic::Input))
}
