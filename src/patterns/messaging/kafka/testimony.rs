//! For the observer: the log of the partition's leader, and what consumers have made of it.

use super::log::{Replica, Topic, Value};
use super::{Acks, Current, Kafka, Message, Pipeline, THE_CONTROLLER};
use kernel::history::Key;
use pattern::clients::{self, Evidence, Item, Rule, Testimony};
use pattern::view::collect;

/// The input topic in the history, and the effect of processing one of its records.
pub(super) const RECORDS: Key = Key(b't');
/// The offset of each such effect.
pub(super) const OFFSETS: Key = Key(b'o');
/// The backlog of the consumer group.
pub(super) const UNCONSUMED: &str = "unconsumed record";
/// The backlog of the reader.
pub(super) const UNREAD: &str = "unread result";

pub(super) fn give(rules: &Kafka, evidence: &Evidence<Current>, testimony: &mut Testimony) {
    let weak_acks = match rules.acks {
        Acks::Nobody => Some("acks=0"),
        Acks::Leader => Some("acks=1"),
        Acks::All => None,
    };
    testimony.is_fire_and_forget = rules.acks == Acks::Nobody;
    testimony.consumed_queue = Some(RECORDS);
    if let Some(clause) = obstacle(rules, evidence) {
        clients::obstacle(testimony, clause);
    }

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
    let stored = if replica.is_some() { Some(log.clone()) } else { remains(rules, evidence) };
    let held = stored.map(|stored| collect(stored.into_iter().chain(in_flight)));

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

/// Why no broker can acknowledge a record now.
fn obstacle(rules: &Kafka, evidence: &Evidence<Current>) -> Option<&'static str> {
    let cluster = evidence.cluster;
    let partition = |id| cluster.disk(id).metadata.of(Topic::Input);
    let leads = |id| cluster.node(id).is_some() && partition(id).leader == Some(id);
    if !rules.broker_ids().any(leads) {
        return Some("the partition has no running leader");
    }

    // Only a controller that has lost its disk has an empty ISR.
    let is_short = (1..rules.min_isr).contains(&partition(THE_CONTROLLER).isr.len());
    (is_short && rules.acks_of(Topic::Input) == Acks::All).then_some("too few replicas are in sync")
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

/// The records on all disks, if they prove a loss. They cannot prove the opposite, which depends on the next leader.
fn remains(rules: &Kafka, evidence: &Evidence<Current>) -> Option<Vec<Item>> {
    let gone = (RECORDS, evidence.audit.gone.0?);
    let entries =
        rules.broker_ids().flat_map(|id| &evidence.cluster.disk(id).replica(Topic::Input).log);
    Some(collect(entries.map(|entry| item(entry.record.value))))
        .filter(|stored| !stored.contains(&gone))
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
