//! Distributes the seeds of a search to its workers, and collects the results.
//!
//! Seeds are handed out in small ranges, so that fast workers get more of them. The result is the
//! violation with the lowest seed, whatever the number of workers and the order of their answers:
//! no worker gets a seed above one that caused a violation, and all seeds below it are tried.

use crate::workers::messages::CounterExample;
use kernel::time::Time;
use std::ops::Range;

/// The usual number of seeds in a range: large enough that distributing them costs little, and small
/// enough that workers finish at nearly the same time.
pub const SLICE: u64 = 32;

/// The seeds of a search: finished, in progress and waiting.
#[derive(Clone, Debug)]
pub struct SeedQueue {
    /// All seeds.
    seeds: Range<u64>,
    /// The number of seeds in a range.
    slice: u64,
    /// The first seed that has not been handed out.
    next: u64,
    /// The remaining seeds of each worker, in the order in which the ranges were handed out.
    given: Vec<(u32, Range<u64>)>,
    tried: u64,
    simulated: Time,
    found: Option<CounterExample>,
}

impl SeedQueue {
    /// Starts with these seeds, which are handed out in ranges of so many.
    pub fn new(seeds: Range<u64>, slice: u64) -> SeedQueue {
        let (next, simulated) = (seeds.start, Time::ZERO);
        SeedQueue { seeds, slice, next, given: Vec::new(), tried: 0, simulated, found: None }
    }

    /// All seeds of the search.
    pub fn seeds(&self) -> Range<u64> {
        self.seeds.clone()
    }

    /// How many seeds have been tried.
    pub fn tried(&self) -> u64 {
        self.tried
    }

    /// The total virtual time of the finished runs.
    pub fn simulated(&self) -> Time {
        self.simulated
    }

    /// The violation with the lowest seed so far.
    pub fn found(&self) -> Option<&CounterExample> {
        self.found.as_ref()
    }

    /// Whether no remaining seed can change the result.
    pub fn is_over(&self) -> bool {
        let end = self.end();
        self.next >= end && self.given.iter().all(|(_, slice)| slice.start >= end)
    }

    /// Hands out the next range of seeds, if there is one.
    pub fn give(&mut self, worker: u32) -> Option<Range<u64>> {
        let end = self.end();
        if self.next >= end {
            return None;
        }
        let slice = self.next..self.next.saturating_add(self.slice).min(end);
        self.next = slice.end;
        self.given.push((worker, slice.clone()));
        Some(slice)
    }

    /// Records that a worker has tried the next seeds of its range. True if the range is finished.
    pub fn take(
        &mut self,
        worker: u32,
        count: u64,
        simulated: Time,
        found: Option<CounterExample>,
    ) -> bool {
        let Some(index) = self.given.iter().position(|(of, _)| *of == worker) else { return true };
        self.tried += count;
        self.simulated = Time(self.simulated.0 + simulated.0);
        let slice = &mut self.given[index].1;
        slice.start += count;
        let done = found.is_some() || slice.is_empty();
        if done {
            self.given.remove(index);
        }
        let lowest = self.end();
        self.found = found.filter(|found| found.seed < lowest).or(self.found.take());
        done
    }

    /// The remaining seeds of a worker's range.
    pub fn held_by(&self, worker: u32) -> Option<Range<u64>> {
        self.given.iter().find(|(of, _)| *of == worker).map(|(_, slice)| slice.clone())
    }

    /// The end of the seeds that have to be tried: the lowest one with a violation, or the end of
    /// all.
    fn end(&self) -> u64 {
        self.found.as_ref().map_or(self.seeds.end, |found| found.seed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Time = Time(1_000_000);

    fn found(seed: u64) -> CounterExample {
        let (property, name, reason, text) = Default::default();
        CounterExample { seed, property, name, at: SECOND, reason, text }
    }

    /// Tries a range of seeds, of which `broken` cause a violation.
    fn work(seed_queue: &mut SeedQueue, worker: u32, slice: Range<u64>, broken: &[u64]) {
        let hit = slice.clone().find(|seed| broken.contains(seed));
        let count = hit.map_or(slice.end, |seed| seed + 1) - slice.start;
        assert!(seed_queue.take(worker, count, SECOND, hit.map(found)));
    }

    #[test]
    fn every_seed_is_tried_once() {
        let mut seed_queue = SeedQueue::new(5..105, SLICE);
        let mut tried = Vec::new();
        for worker in (0..3).cycle() {
            let Some(slice) = seed_queue.give(worker) else { break };
            tried.extend(slice.clone());
            work(&mut seed_queue, worker, slice, &[]);
        }
        assert_eq!(tried, (5..105).collect::<Vec<_>>());
        assert_eq!(
            (seed_queue.tried(), seed_queue.is_over(), seed_queue.found()),
            (100, true, None)
        );
        assert_eq!(seed_queue.simulated(), Time(4_000_000));
    }

    #[test]
    fn the_lowest_seed_is_found_in_any_order_of_answers() {
        let broken = [17, 40, 70, 99];
        for pool in 1..=4_u32 {
            for last_first in [false, true] {
                let mut seed_queue = SeedQueue::new(0..200, SLICE);
                while !seed_queue.is_over() {
                    let given: Vec<_> =
                        (0..pool).filter_map(|it| Some((it, seed_queue.give(it)?))).collect();
                    let order: Vec<_> = match last_first {
                        true => given.into_iter().rev().collect(),
                        false => given,
                    };
                    for (worker, slice) in order {
                        work(&mut seed_queue, worker, slice, &broken);
                    }
                }
                assert_eq!(seed_queue.found().map(|found| found.seed), Some(17), "{pool} workers");
            }
        }
    }

    #[test]
    fn seeds_beyond_a_violation_are_not_awaited() {
        let mut seed_queue = SeedQueue::new(0..1_000, SLICE);
        let (low, high) = (seed_queue.give(0).expect("seeds"), seed_queue.give(1).expect("seeds"));
        work(&mut seed_queue, 1, high.clone(), &[high.start]);
        assert!(!seed_queue.is_over(), "a lower seed may break something");
        assert_eq!(seed_queue.give(1), None, "no higher one matters");
        work(&mut seed_queue, 0, low, &[3]);
        assert!(seed_queue.is_over());
        assert_eq!(seed_queue.found().map(|found| found.seed), Some(3));
    }

    #[test]
    fn a_slice_can_be_answered_in_parts() {
        let mut seed_queue = SeedQueue::new(0..10, SLICE);
        seed_queue.give(7);
        assert!(!seed_queue.take(7, 4, SECOND, None));
        assert_eq!(seed_queue.held_by(7), Some(4..10));
        assert!(seed_queue.take(7, 6, SECOND, None));
        assert!(seed_queue.is_over());
    }
}
