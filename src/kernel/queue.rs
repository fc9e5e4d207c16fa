//! The event queue, sorted by time and then by rank.
//!
//! Most clusters have a few dozen entries, and most new ones come soon. A short sorted list handles
//! these with fewer instructions than a heap. Only what comes after them is in a heap.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::ids::NodeId;
use crate::time::Time;

#[allow(deprecated)]
pub use crate::compat::Ticket;

/// The event queue. An entry is one number, which is compared and moved at once: its time, its rank,
/// the kind of its owner in two bits, and the number of that.
#[derive(Clone, Debug)]
pub struct Queue {
    /// The next entries, the first one last. It is only empty if the queue is.
    soon: Vec<u128>,
    /// All entries that come after those.
    later: BinaryHeap<Reverse<u128>>,
}

/// The maximum length of the sorted list.
const SOON: usize = 32;

/// The rank of an entry among those of the same time: the order in which they were created. A run has
/// far fewer than 2³², because it has a limited number of records.
pub type Rank = u32;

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
    /// A timer of a node.
    Timer(NodeId),
    /// The event that a slow node is processing.
    Work(NodeId),
    /// A step of a swizzle.
    Swizzle,
}

/// The lowest bit of the kind of an owner.
const KIND: u32 = 30;

impl Queue {
    /// An empty queue.
    pub fn empty() -> Queue {
        Queue { soon: Vec::new(), later: BinaryHeap::new() }
    }

    /// Adds an entry.
    #[inline(always)]
    pub fn push(&mut self, at: Time, rank: Rank, owner: Owner) {
        let owner = match owner {
            Owner::Flight(slot) => slot,
            Owner::Timer(node) => 1 << KIND | u32::from(node.0),
            Owner::Work(node) => 2 << KIND | u32::from(node.0),
            Owner::Swizzle => 3 << KIND,
        };
        let entry = u128::from(at.0) << 64 | u128::from(rank) << 32 | u128::from(owner);
        if self.later.peek().is_some_and(|first| first.0 < entry) {
            return self.defer(entry);
        }
        self.soon.push(entry);
        let mut slots = self.soon.iter_mut().rev();
        let Some(mut place) = slots.next() else { return };
        for next in slots.take_while(|next| **next < entry) {
            *place = *next;
            place = next;
        }
        *place = entry;
        if self.soon.len() > SOON {
            self.spill();
        }
    }

    /// Adds an entry to the heap.
    #[inline(never)]
    fn defer(&mut self, entry: u128) {
        self.later.push(Reverse(entry));
    }

    /// Moves the later half of the list to the heap.
    #[cold]
    fn spill(&mut self) {
        for entry in self.soon.drain(..SOON / 2) {
            self.later.push(Reverse(entry));
        }
    }

    /// Fills half of the empty list from the heap.
    #[inline(never)]
    fn refill(&mut self) {
        while self.soon.len() < SOON / 2
            && let Some(Reverse(entry)) = self.later.pop()
        {
            self.soon.push(entry);
        }
        self.soon.reverse();
    }

    /// The number of entries.
    #[inline]
    pub fn count(&self) -> usize {
        self.soon.len() + self.later.len()
    }

    /// The first entry.
    #[inline]
    pub fn first(&self) -> Option<ScheduledEvent> {
        self.soon.last().copied().map(ScheduledEvent::of)
    }

    /// Whether there is an entry at this time or before.
    #[inline]
    pub fn is_due(&self, until: Time) -> bool {
        self.first().is_some_and(|event| event.at <= until)
    }

    /// Removes the first entry.
    #[inline]
    pub fn pop(&mut self) -> Option<ScheduledEvent> {
        let first = self.soon.pop()?;
        if self.soon.is_empty() {
            self.refill();
        }
        Some(ScheduledEvent::of(first))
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
            1 => Owner::Timer(node),
            2 => Owner::Work(node),
            _ => Owner::Swizzle,
        };
        ScheduledEvent { at: Time(at), rank, owner }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::ids::Seed;
    use crate::rng::{Purpose, Rng};

    #[test]
    fn entries_come_by_time_and_rank_as_they_were_added() {
        let node = NodeId(u16::MAX);
        let (late, soon) = (Time(u64::MAX), Time(7));
        let entries = [
            (soon, 3, Owner::Work(node)),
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

    #[test]
    fn the_order_holds_while_the_queue_grows_and_shrinks() {
        let mut rng = Rng::stream(Seed(1), Purpose::Faults);
        let (mut queue, mut sorted) = (Queue::empty(), BTreeSet::new());
        for rank in 0..20_000 {
            let grows = rank / 500 % 2 == 0;
            if rng.below(10) < if grows { 7 } else { 2 } {
                let at = Time(rng.below(100));
                queue.push(at, rank, Owner::Swizzle);
                sorted.insert((at, rank));
            } else {
                assert_eq!(queue.pop().map(|it| (it.at, it.rank)), sorted.pop_first());
            }
            assert_eq!(queue.count(), sorted.len());
        }
    }
}
