//! The records of the metadata log, and the state that they add up to: which brokers are fenced, and which one leads
//! the partition. No record names that leader: every node derives the same one by replaying the log.

use super::*;

/// A record, with the epoch of the leader that appended it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Entry {
    pub epoch: Epoch,
    pub record: Record,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Record {
    /// The first record of each leader of the controllers. Committing it commits all earlier ones.
    LeaderChange,
    /// A broker has started with this incarnation number, and is fenced until it has caught up.
    Register(NodeId, u32),
    /// A broker has stopped fetching, and must not serve.
    Fence(NodeId),
    /// A broker has fetched the record that fenced it, and may serve.
    Unfence(NodeId),
}

#[derive(Clone, Debug, Default)]
pub struct Metadata {
    brokers: VecMap<NodeId, Registration>,
    /// The broker that leads the partition.
    pub leader: Option<NodeId>,
    /// The leader epoch of the partition: how often `leader` has changed.
    pub epoch: Epoch,
    /// The in-sync replicas of the partition. The next leader is one of them.
    pub isr: NodeSet,
}

#[derive(Clone, Copy, Debug, Default)]
pub struct Registration {
    /// The broker's incarnation number.
    pub start: u32,
    /// While the broker is fenced: the offset of the record that fenced it.
    pub fenced: Option<Offset>,
}

impl Metadata {
    /// Replays a log from its start.
    pub fn of<'a>(log: impl IntoIterator<Item = &'a Entry>) -> Metadata {
        let mut metadata = Metadata::default();
        for (offset, entry) in (0..).zip(log) {
            let (broker, fenced) = match entry.record {
                Record::LeaderChange => continue,
                Record::Register(broker, _) | Record::Fence(broker) => (broker, Some(offset)),
                Record::Unfence(broker) => (broker, None),
            };
            let registration = metadata.brokers.get_or_insert_with(broker, Registration::default);
            registration.fenced = fenced;
            if let Record::Register(_, incarnation) = entry.record {
                registration.start = incarnation;
            }
            metadata.elect_partition_leader();
        }
        metadata
    }

    /// Keeps the leader unless it is fenced, and otherwise picks the first in-sync replica that is not.
    fn elect_partition_leader(&mut self) {
        let registered: NodeSet = self.brokers.iter().map(|(id, _)| *id).collect();
        let unfenced = registered.without(self.fenced().collect());

        // The ISR is only empty before the first election.
        let eligible = if self.isr.is_empty() { unfenced } else { self.isr.and(unfenced) };
        let incumbent = self.leader.filter(|leader| eligible.contains(*leader));
        let leader = incumbent.or(eligible.iter().next());

        // Without a leader the ISR is kept: only those brokers have all the data, so the partition waits for one.
        if leader.is_some() {
            self.isr = unfenced;
        }
        if leader != self.leader {
            self.epoch += 1;
            self.leader = leader;
        }
    }

    pub fn broker(&self, id: NodeId) -> Option<&Registration> {
        self.brokers.get(&id)
    }

    pub fn fenced(&self) -> impl Iterator<Item = NodeId> {
        self.brokers.iter().filter(|(_, broker)| broker.fenced.is_some()).map(|(id, _)| *id)
    }
}
