//! The event queue, sorted by time and then by rank.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::ids::NodeId;
use crate::time::Time;

/// The event queue. An entry is one number, which is compared and moved at once: its time, its rank,
/// the kind of its owner in three bits, and the number of that.
#[derive(Clone, Debug)]
pub struct Queue(BinaryHeap<Reverse<u128>>);

/// The rank of an entry among those of the same time: the order in which they were created. Only a run
/// with billions of records needs more than there are, and begins again at zero.
pub type Rank = u32;

/// The rank after which they begin again. It leaves room for the steps until that is noticed.
pub(crate) const LAST_RANK: Rank = Rank::MAX - (1 << 28);

/// An entry of the event queue. It can be outdated when it is reached: its owner stores the rank of
/// the valid entry, which is compared then.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScheduledEvent {
    /// Its time.
    pub at: Time,
    /// Its rank.
    pub rank: Rank,
    /// What the entry belongs to.
    pub owner: Owner,
}

/// The owner of a queue entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Owner {
    /// A message in flight, by its slot.
    Flight(u32),
    /// The next attempt of a lost message, by its slot among the scheduled retransmissions.
    Retransmission(u32),
    /// A timer of a node.
    Timer(NodeId),
    /// The event that a slow node is processing.
    Work(NodeId),
    /// The next step of a node's users.
    Users(NodeId),
    /// A step of a swizzle.
    Swizzle,
}

/// The lowest bit of the kind of an owner.
const KIND: u32 = 29;

impl Queue {
    /// An empty queue.
    pub fn empty() -> Queue {
        Queue(BinaryHeap::new())
    }

    /// Adds an entry.
    #[inline]
    pub fn push(&mut self, at: Time, rank: Rank, owner: Owner) {
        let owner = match owner {
            Owner::Flight(slot) => slot,
            Owner::Retransmission(slot) => 1 << KIND | slot,
            Owner::Timer(node) => 2 << KIND | u32::from(node.0),
            Owner::Work(node) => 3 << KIND | u32::from(node.0),
            Owner::Users(node) => 4 << KIND | u32::from(node.0),
            Owner::Swizzle => 5 << KIND,
        };
        self.0.push(Reverse(u128::from(at.0) << 64 | u128::from(rank) << 32 | u128::from(owner)));
    }

    /// Removes all entries for which the function returns false, and all repetitions.
    pub(crate) fn retain(&mut self, keeps: impl Fn(ScheduledEvent) -> bool) {
        let mut entries = std::mem::take(&mut self.0);
        let mut last = None;
        while let Some(entry) = entries.pop() {
            if last.replace(entry) != Some(entry) && keeps(ScheduledEvent::of(entry.0)) {
                self.0.push(entry);
            }
        }
    }

    /// The number of entries.
    #[inline]
    pub fn count(&self) -> usize {
        self.0.len()
    }

    /// The first entry.
    #[inline]
    pub fn first(&self) -> Option<ScheduledEvent> {
        self.0.peek().map(|first| ScheduledEvent::of(first.0))
    }

    /// Whether there is an entry at this time or before.
    #[inline]
    pub fn is_due(&self, until: Time) -> bool {
        self.first().is_some_and(|event| event.at <= until)
    }

    /// Removes the first entry.
    #[inline]
    pub fn pop(&mut self) -> Option<ScheduledEvent> {
        self.0.pop().map(|first| ScheduledEvent::of(first.0))
    }
}

impl ScheduledEvent {
    /// Reads an entry of the queue.
    #[inline]
    fn of(entry: u128) -> ScheduledEvent {
        let (at, rank, owner) = ((entry >> 64) as u64, (entry >> 32) as u32, entry as u32);
        let node = NodeId(owner as u16);
        let owner = match owner >> KIND {
            0 => Owner::Flight(owner),
            1 => Owner::Retransmission(owner - (1 << KIND)),
            2 => Owner::Timer(node),
            3 => Owner::Work(node),
            4 => Owner::Users(node),
            _ => Owner::Swizzle,
        };
        ScheduledEvent { at: Time(at), rank, owner }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_come_by_time_and_rank_as_they_were_added() {
        let node = NodeId(u16::MAX);
        let (late, soon) = (Time(u64::MAX), Time(7));
        let entries = [
            (soon, 3, Owner::Work(node)),
            (soon, 4, Owner::Users(node)),
            (soon, 5, Owner::Retransmission((1 << KIND) - 1)),
            (soon, Rank::MAX, Owner::Flight((1 << KIND) - 1)),
            (late, 1, Owner::Timer(node)),
            (late, 2, Owner::Swizzle),
        ];
        let mut queue = Queue::empty();
        for (at, rank, owner) in entries.iter().rev() {
            queue.push(*at, *rank, *owner);
        }
        for (at, rank, owner) in entries {
            assert_eq!(queue.pop(), Some(ScheduledEvent { at, rank, owner }));
        }
        assert_eq!(queue.first(), None);
    }
}
