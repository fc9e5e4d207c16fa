//! The checks of consumption: the committed offset only advances, and each record has one result, in order.
//! After each event, the [`Audit`] notes the first fault of each kind in [`Results`]. The checks below report them.

use super::*;
use common::checked::Checked;

/// The results that the reader has read or, without a pipeline, the records that consumers have processed.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Results {
    read: Checked,
    /// The offset and the record that each consumer is processing.
    current: VecMap<NodeId, Option<(u32, Value)>>,
    /// The numbers of the records that consumers have processed.
    processed: VecMap<u32, ()>,
    /// The offset of the input topic after the last record that has a result.
    pub(super) next: u32,
    /// The first result whose offset came again, and at which node.
    reread: Option<(Value, NodeId)>,
    /// The numbers of the records that have a result.
    numbers: VecMap<u32, ()>,
    /// The first result whose record came again, from any offset, and at which node.
    repeated: Option<(Value, NodeId)>,
    /// The first result that came too early, and the offset whose result was due.
    early: Option<(Value, u32)>,
}

impl Results {
    /// Notes that a node has the result of the record at this offset.
    fn add(&mut self, id: NodeId, offset: u32, value: Value) {
        if self.numbers.insert(value.number(), ()).is_some() {
            self.repeated.get_or_insert((value, id));
        } else {
            // After a truncation, new records have the offsets of old ones.
            self.next = self.next.min(offset);
        }
        if offset < self.next {
            self.reread.get_or_insert((value, id));
        } else if offset > self.next {
            self.early.get_or_insert((value, self.next));
        }
        self.next = self.next.max(offset + 1);
    }
}

impl Audit {
    pub(super) fn observe_results(&mut self, params: &Kafka, cluster: &Cluster, id: NodeId) {
        let Audit { results, leader: log, .. } = self;
        if id == params.reader() {
            for &result in results.read.new_items(&cluster.disk(id).read.results) {
                let Value::Result(_, offset) = result else { continue };
                results.add(id, offset, result);
            }
        } else if let Some(consumer) = consumer(cluster, id) {
            // When the processing timer expires, the consumer has finished the record that it had before this event.
            let before = results.current.insert(id, consumer.current()).flatten();
            if cluster.expired(Timer::Processing)
                && let Some((offset, record)) = before
            {
                results.processed.insert(record.number(), ());
                if params.pipeline == Pipeline::Off {
                    results.add(id, offset, record);
                }
            }
            // A leader that lacks the consumer's last records sends it back to `end`.
            if let Some((_, &Message::DivergingEpoch(.., end))) = cluster.message() {
                self.rewound = Some(self.rewound.map_or(end, |lowest| lowest.min(end)));
            }
        }

        // Finds the first record in the leader's log that nobody has processed.
        while let Some(Leadership { leader, .. }) = log.leadership
            && let Some(record) = replica(cluster, leader).value(log.processed)
            && results.processed.get(&record.number()).is_some()
        {
            log.processed += 1;
        }
    }
}

/// After a truncation the offset may move back, but it must stay beyond where a leader has sent a consumer.
pub(super) fn offset_advances(
    params: &Kafka,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let highest = audit.offset;
    let offset = cluster.disk(id).group.committed.end;
    if id != params.coordinator() || offset == highest {
        return Ok(());
    } else if offset > highest || audit.rewound.is_some_and(|end| offset > end) {
        audit.offset = offset;
        audit.offset_since = Some(cluster.record);
        return Ok(());
    }
    let name = cluster.name(id);
    let reason = format!("{name} has moved the committed offset from {highest} back to {offset}");
    cluster.violation_since(reason, audit.offset_since)
}

pub(super) fn exactly_once(
    params: &Kafka,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    no_repetition(params, cluster, audit.results.reread)?;
    cluster.violation_if(audit.results.early, |(result, offset)| {
        let name = cluster.name(id);
        format!("{name} has read {result}, but no result of the record at offset {offset}")
    })
}

pub(super) fn never_repeated(
    params: &Kafka,
    audit: &mut Audit,
    cluster: &Cluster,
    _: NodeId,
) -> Verdict {
    no_repetition(params, cluster, audit.results.repeated)
}

fn no_repetition(params: &Kafka, cluster: &Cluster, found: Option<(Value, NodeId)>) -> Verdict {
    let Some((value, id)) = found else { return Ok(()) };
    let name = cluster.name(id);
    cluster.violation(match params.pipeline {
        Pipeline::Off => format!("record {value} is processed a second time, by {name}"),
        _ => format!("{name} has read {value} twice"),
    })
}
