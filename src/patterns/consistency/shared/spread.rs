//! For checks: which replicas lack which writes.
//!
//! It is the checks' own record, so a write stays outstanding even if every disk that had it is lost, and its
//! replica gives the same [`OperationId`] to another one.

use super::gossip::{Operation, OperationId};
use kernel::ids::NodeId;
use kernel::order::remove;
use kernel::vec_map::VecMap;

/// A write: the replica that accepted it, and its position among that replica's writes, from 1.
pub(crate) type WriteId = (NodeId, u32);

/// All writes of a run, and the replicas that lack them.
#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct Spread {
    /// The numbers that each replica has given to its writes, by position. They differ from it only after a wipe.
    numbers: VecMap<NodeId, Vec<u32>>,
    /// The positions of the writes that a replica lacks, by that replica and their origin.
    lacking: VecMap<(NodeId, NodeId), Vec<u32>>,
    /// How many operations of each replica's log were observed.
    observed: VecMap<NodeId, usize>,
}

impl Spread {
    /// One of this many replicas has accepted a write.
    pub(crate) fn write(&mut self, id: OperationId, replicas: u16) -> WriteId {
        let numbers = self.numbers.get_or_insert_with(id.node, Vec::new);
        numbers.push(id.number);
        let position = numbers.len() as u32;
        for other in (0..replicas).map(NodeId).filter(|other| *other != id.node) {
            self.lacking.get_or_insert_with((other, id.node), Vec::new).push(position);
        }
        (id.node, position)
    }

    /// An operation has reached a replica. Returns its write, unless the replica had that before.
    pub(crate) fn deliver(&mut self, replica: NodeId, id: OperationId) -> Option<WriteId> {
        let numbers = self.numbers.get(&id.node)?;
        let lacking = self.lacking.get_mut(&(replica, id.node))?;
        let number_at = |position: u32| numbers[position as usize - 1];
        let index = lacking.iter().position(|position| number_at(*position) == id.number)?;
        Some((id.node, remove(lacking, index)))
    }

    /// A replica has lost all writes with its disk.
    pub(crate) fn wipe(&mut self, replica: NodeId) {
        for (origin, numbers) in self.numbers.iter() {
            self.lacking.insert((replica, *origin), (1..=numbers.len() as u32).collect());
        }
    }

    /// Observes the log of one of this many replicas after an event, and returns the writes that are new to it.
    /// `received` says whether that event was a message; in any other, new operations are new writes.
    pub(crate) fn observe_log<'a, T>(
        &mut self,
        (replica, replicas): (NodeId, u16),
        log: &'a [Operation<T>],
        received: bool,
    ) -> Vec<(WriteId, &'a Operation<T>)> {
        let before = self.observed.insert(replica, log.len()).unwrap_or_default();
        let Some(new) = log.get(before..) else {
            // The log has shrunk, so the replica has lost its disk.
            self.wipe(replica);
            return Vec::new();
        };
        let write = |operation: &'a Operation<T>| {
            let id = operation.id;
            let is_written_here = id.node == replica && !received;
            let write =
                if is_written_here { self.write(id, replicas) } else { self.deliver(replica, id)? };
            Some((write, operation))
        };
        new.iter().filter_map(write).collect()
    }

    /// Whether a replica lacks a write.
    pub(crate) fn lacks(&self, replica: NodeId, (origin, position): WriteId) -> bool {
        self.lacking
            .get(&(replica, origin))
            .is_some_and(|sorted| sorted.binary_search(&position).is_ok())
    }

    /// Each replica with the oldest and the newest write that it lacks of each origin.
    pub(crate) fn ends_of_gaps(&self) -> impl Iterator<Item = (NodeId, WriteId)> {
        self.lacking.iter().flat_map(|((replica, origin), positions)| {
            let ends = positions.first().into_iter().chain(positions.last());
            ends.map(|position| (*replica, (*origin, *position)))
        })
    }

    /// Each replica with each write that it lacks.
    pub(crate) fn outstanding(&self) -> impl Iterator<Item = (NodeId, WriteId)> {
        self.lacking.iter().flat_map(|((replica, origin), positions)| {
            positions.iter().map(|position| (*replica, (*origin, *position)))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_write_whose_number_is_reused_stays_outstanding() {
        let (n0, n1) = (NodeId(0), NodeId(1));
        let (mut spread, first) = (Spread::default(), OperationId { node: n0, number: 1 });
        assert_eq!(spread.write(first, 2), (n0, 1));
        assert_eq!(spread.deliver(n1, first), Some((n0, 1)));
        assert_eq!(spread.deliver(n1, first), None);
        assert_eq!(spread.outstanding().count(), 0);

        spread.wipe(n0);
        assert_eq!(spread.write(first, 2), (n0, 2));
        assert!(spread.outstanding().eq([(n0, (n0, 1)), (n1, (n0, 2))]));
        assert!(spread.lacks(n1, (n0, 2)) && !spread.lacks(n1, (n0, 1)));
    }
}
