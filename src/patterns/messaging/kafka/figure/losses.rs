//! Why a leader lacks an acknowledged record: it never had a copy, or it has dropped its copy.

use super::*;
use pattern::handler::Event;
use std::ops::Range;

/// A record at the moment when its acknowledgement reached the producer.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Acknowledged {
    pub(super) offset: u32,
    pub(super) record: Value,
    /// The brokers that had it.
    pub(super) holders: NodeSet,
}

/// How the logs of the brokers have shrunk.
#[derive(Clone, Default)]
pub(super) struct Losses {
    /// The end of each log at the broker's last event, and how much of it was flushed.
    ends: VecMap<NodeId, Ends>,
    /// The offsets that each broker has last dropped by itself, and why.
    dropped: VecMap<NodeId, (Range<u32>, Loss)>,
}

#[derive(Clone, Copy)]
struct Ends {
    log: u32,
    flushed: u32,
}

#[derive(Clone, Copy)]
enum Loss {
    Disk,
    PageCache,
    /// It has truncated its log to its high-water mark.
    Truncated,
}

impl Losses {
    /// If a broker's log has shrunk in this step, notes which offsets it has dropped, and why.
    pub(super) fn observe(&mut self, params: &Kafka, cluster: &Cluster, step: &Step<Kafka>) {
        // Only the logs of brokers have records, so only they can shrink.
        let replica = replica(cluster, step.node);
        let end = replica.end();
        let before = self.ends.insert(step.node, Ends { log: end, flushed: replica.flushed });
        let Some(before) = before.filter(|before| before.log > end) else { return };

        let is_boot = matches!(step.event, Some(Event::Boot));
        let loss = if cluster.node(step.node).is_none() {
            Loss::Disk
        } else if is_boot && end == before.flushed && params.flush > Duration::ZERO {
            Loss::PageCache
        } else if !params.epoch_truncation {
            Loss::Truncated
        } else {
            // It has followed a leader, whose loss is the cause.
            return;
        };
        self.dropped.insert(step.node, (end..before.log, loss));
    }

    pub(super) fn cause(
        &self,
        params: &Kafka,
        leader: NodeId,
        lost: Acknowledged,
    ) -> Option<String> {
        let Acknowledged { offset, record, holders } = lost;
        let name = params.name(leader);
        if !holders.contains(leader) {
            let copies = format!("{} of {} copies", holders.len(), params.brokers);
            let is_all = params.acks_of(Topic::Input) == Acks::All;
            let acks = if is_all { "" } else { " (acks=1)" };
            let how = if is_all && !params.clean_election {
                "from outside the ISR"
            } else {
                "without it"
            };
            return Some(format!(
                "{record} was acknowledged with {copies}{acks}, and {name} was elected {how}"
            ));
        }

        let (_, loss) =
            self.dropped.get(&leader).filter(|(offsets, _)| offsets.contains(&offset))?;
        Some(match loss {
            Loss::Disk => format!("{name} lost its disk, and was elected with an empty log"),
            Loss::PageCache => format!("{name} lost power before it had flushed {record} to disk"),
            Loss::Truncated => format!(
                "{name} truncated {record} at its own stale high-water mark, and was then elected"
            ),
        })
    }
}
