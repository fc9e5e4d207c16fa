//! What became of the requests, by the time at which they were wanted.

use kernel::time::{Duration, Time};

use super::Outcome;

/// When a run outgrows this many slots, each two are merged.
const SLOTS_MAX: usize = 256;
/// A slot is first 2^13 µs wide, which is less than the shortest trip of the default network.
const FIRST_WIDTH_BITS: u32 = 13;

/// The requests that were wanted within one slot of time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Slot {
    pub served: u32,
    /// Those of the served ones that got a fallback.
    pub degraded: u32,
    pub failed: u32,
    pub waiting: u32,
    /// The sum of the latencies of those that were served.
    pub latency: Duration,
}

/// The slots of a run, all of the same width.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Series {
    slots: Vec<Slot>,
    merges: u32,
}

impl Slot {
    pub fn plus(self, other: Slot) -> Slot {
        Slot {
            served: self.served + other.served,
            degraded: self.degraded + other.degraded,
            failed: self.failed + other.failed,
            waiting: self.waiting + other.waiting,
            latency: self.latency + other.latency,
        }
    }
}

impl Series {
    pub fn width(&self) -> Duration {
        Duration(1 << (FIRST_WIDTH_BITS + self.merges))
    }

    /// The slots that have requests, each after its start.
    pub fn slots(&self) -> impl Iterator<Item = (Time, Slot)> {
        let starts = (0..).map(|index| Time::ZERO + self.width() * index);
        starts.zip(self.slots.iter().copied()).filter(|(_, slot)| *slot != Slot::default())
    }

    pub(super) fn want(&mut self, now: Time) {
        while self.index(now) >= SLOTS_MAX {
            let merged = |pair: &[Slot]| pair.iter().copied().fold(Slot::default(), Slot::plus);
            self.slots = self.slots.chunks(2).map(merged).collect();
            self.merges += 1;
        }
        let index = self.index(now);
        if self.slots.len() <= index {
            self.slots.resize(index + 1, Slot::default());
        }
        self.slots[index].waiting += 1;
    }

    pub(super) fn end(&mut self, wanted: Time, now: Time, outcome: Outcome) {
        let index = self.index(wanted);
        let slot = &mut self.slots[index];
        slot.waiting -= 1;
        if outcome.is_served() {
            slot.served += 1;
            slot.degraded += u32::from(outcome == Outcome::Degraded);
            slot.latency = slot.latency + now.since(wanted);
        } else {
            slot.failed += 1;
        }
    }

    fn index(&self, at: Time) -> usize {
        (at.0 >> (FIRST_WIDTH_BITS + self.merges)) as usize
    }
}
