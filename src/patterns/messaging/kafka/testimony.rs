//! Tells the observer, which counts the harm to clients, how to find records that were lost, duplicated or reordered in
//! the leader's log, and those that consumers have repeated or skipped. Each `count` names a harm, the rule that finds
//! it, and the properties that deny it. `allowed_by` names a setting that accepts the harm.

use super::properties::{believes_it_leads, leadership, partition, replica};
use super::protocol::log::{Replica, Topic, Value};
use super::{Acks, Kafka, Message, Pipeline, THE_CONTROLLER};
use kernel::history::Key;
use pattern::clients::{Evidence, Item, Rule, Testimony};
use pattern::view::collect;

/// The input topic in the history, and the effect of processing one of its records.
pub(super) const RECORDS: Key = Key(b't');
/// The offset of each such effect.
pub(super) const OFFSETS: Key = Key(b'o');
/// The backlog of the consumer group.
pub(super) const UNCONSUMED: &str = "unconsumed record";
/// The backlog of the reader.
pub(super) const UNREAD: &str = "unread result";

pub(super) fn give(params: &Kafka, evidence: &Evidence<Kafka>, testimony: &mut Testimony) {
    let weak_acks = match params.acks {
        Acks::Nobody => Some("acks=0"),
        Acks::Leader => Some("acks=1"),
        Acks::All => None,
    };
    testimony.is_fire_and_forget = params.acks == Acks::Nobody;
    testimony.consumed_queue = Some(RECORDS);
    if let Some(clause) = obstacle(params, evidence) {
        testimony.obstacle = Some(clause);
    }

    let leading = leading_replica(evidence);
    let log = leading.map(|replica| collect(items(replica)));
    let high_water_mark = leading.map_or(0, |replica| replica.high_water_mark as usize);
    let committed = collect(log.iter().flatten().copied().take(high_water_mark));

    // A record that is still on its way is not lost.
    let in_flight = evidence.in_flight.iter().filter_map(|message| match message {
        Message::Produce(record, _) if record.value.topic() == Topic::Input => Some(record.value),
        _ => None,
    });
    // Without a running leader, these can be `None`: the observer then cannot judge losses.
    let stored = log.or_else(|| records_on_disks(params, evidence));
    let surviving = stored.map(|stored| collect(stored.into_iter().chain(in_flight.map(item))));

    for (rule, properties) in [
        (Rule::LostItems(surviving), &["durable", "weak-acks-lose"]),
        (Rule::Duplicated(vec![committed.clone()]), &["no-duplicates", "weak-acks-duplicate"]),
        (Rule::Reordered(vec![committed.clone()]), &["ordered", "weak-acks-reorder"]),
    ] {
        testimony.count("record", rule, properties).allowed_by(weak_acks);
    }
    if params.consumers > 0 {
        count_consumption(params, evidence, &committed, testimony);
    }
}

/// Why no broker can acknowledge a record now.
fn obstacle(params: &Kafka, evidence: &Evidence<Kafka>) -> Option<&'static str> {
    if !params.broker_ids().any(|id| believes_it_leads(evidence.cluster, id)) {
        return Some("the partition has no running leader");
    }

    // Only a controller that has lost its disk has an empty ISR.
    let is_short =
        (1..params.min_isr).contains(&partition(evidence.cluster, THE_CONTROLLER).isr.len());
    (is_short && params.acks_of(Topic::Input) == Acks::All)
        .then_some("too few replicas are in sync")
}

/// Counts the records that were processed twice, and those of the committed `log` that the group has skipped.
fn count_consumption(
    params: &Kafka,
    evidence: &Evidence<Kafka>,
    log: &[Item],
    testimony: &mut Testimony,
) {
    let Evidence { cluster, journal, .. } = evidence;
    let processed = journal.effects(RECORDS);

    let (noun, verb, results) = match params.pipeline {
        Pipeline::Off => ("record", "processed more than once", processed.clone()),
        _ => {
            let results = &cluster.disk(params.reader()).read.results;
            ("result", "read more than once", collect(results.iter().copied().map(item)))
        }
    };
    // Exactly-once processing does not remove the duplicates of the input topic.
    let properties =
        &["exactly-once", "at-least-once-repeats", "no-duplicates", "weak-acks-duplicate"];
    testimony
        .count(noun, Rule::Duplicated(vec![results]), properties)
        .verb(verb)
        .allowed_by((!params.is_exactly_once()).then_some("at-least-once delivery"));

    // After a truncation the group may still go back. It has passed an offset only if it processed what is there now.
    let group_offset = cluster.disk(params.coordinator()).group.committed.end;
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
fn records_on_disks(params: &Kafka, evidence: &Evidence<Kafka>) -> Option<Vec<Item>> {
    let gone = (RECORDS, evidence.audit.gone.0?);
    let stored = collect(params.broker_ids().flat_map(|id| items(replica(evidence.cluster, id))));
    (!stored.contains(&gone)).then_some(stored)
}

fn items(replica: &Replica) -> impl Iterator<Item = Item> {
    replica.log.iter().map(|entry| item(entry.record.value))
}

fn item(value: Value) -> Item {
    (RECORDS, value.number())
}

/// The input log of the latest leader, while that runs and leads.
fn leading_replica<'a>(evidence: &'a Evidence<Kafka>) -> Option<&'a Replica> {
    let latest = evidence.audit.leader.leadership?;
    let cluster = evidence.cluster;
    let is_running = cluster.node(latest.leader).is_some();
    (is_running && leadership(cluster, latest.leader) == Some(latest))
        .then(|| replica(cluster, latest.leader))
}
