//! The latest results of calls: how many failed, and how many were slow.
//!
//! After resilience4j's count-based and time-based sliding windows.

use kernel::action::Ppm;
use kernel::time::{Duration, Time};

/// How a call to the dependency went.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Outcome {
    /// It was answered in good time.
    Success,
    /// It was answered, but took longer than calls should.
    Slow,
    /// It was answered with an error, or too late.
    Failure,
}

/// The last results.
#[derive(Clone, Debug, Hash)]
pub struct Window {
    /// A ring buffer, whose newest result is before `next`.
    results: Vec<Outcome>,
    next: usize,
    size: usize,
    /// How many results there are of each outcome.
    counts: [u16; 3],
}

impl Window {
    /// An empty window for this many results.
    pub fn new(size: u16) -> Window {
        Window { results: Vec::new(), next: 0, size: usize::from(size.max(1)), counts: [0; 3] }
    }

    /// Takes in a result, and forgets the oldest if there is no room.
    pub fn record(&mut self, outcome: Outcome) {
        if self.results.len() < self.size {
            self.results.push(outcome);
        } else {
            let oldest = std::mem::replace(&mut self.results[self.next], outcome);
            self.counts[oldest as usize] -= 1;
        }
        self.counts[outcome as usize] += 1;
        self.next = if self.next + 1 < self.size { self.next + 1 } else { 0 };
    }

    /// Forgets everything.
    pub fn clear(&mut self) {
        self.results.clear();
        (self.next, self.counts) = (0, [0; 3]);
    }

    /// How many results there are.
    pub fn len(&self) -> usize {
        self.results.len()
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.results.is_empty()
    }

    /// How many results have this outcome.
    pub fn count(&self, outcome: Outcome) -> usize {
        self.counts[outcome as usize].into()
    }

    /// The share of results with this outcome; `None` if there are fewer than `least`.
    pub fn share(&self, outcome: Outcome, least: u16) -> Option<Ppm> {
        let all = self.results.len() as u64;
        if all == 0 || all < u64::from(least) {
            return None;
        }
        let such = u64::from(self.counts[outcome as usize]);
        Some(Ppm((such * u64::from(Ppm::ONE.0) / all) as u32))
    }
}

/// The results of the latest period, in ten buckets that expire one at a time.
#[derive(Clone, Debug, Default, Hash)]
pub struct TimeWindow {
    /// The number of each bucket that is not empty, and its results by outcome; the oldest first.
    buckets: Vec<(u64, [u32; 3])>,
}

impl TimeWindow {
    const BUCKETS: u64 = 10;

    /// Takes in a result, and forgets those from before the period.
    pub fn record(&mut self, outcome: Outcome, now: Time, period: Duration) {
        let bucket = now.0 / period.0.div_ceil(TimeWindow::BUCKETS);
        self.buckets.retain(|(number, _)| number + TimeWindow::BUCKETS > bucket);
        if self.buckets.last().is_none_or(|(number, _)| *number != bucket) {
            self.buckets.push((bucket, [0; 3]));
        }
        let last = self.buckets.len() - 1;
        self.buckets[last].1[outcome as usize] += 1;
    }

    /// How many results had this outcome when the last one came.
    pub fn count(&self, outcome: Outcome) -> usize {
        self.buckets.iter().map(|(_, counts)| counts[outcome as usize] as usize).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_expire_with_their_bucket() {
        let (mut window, period) = (TimeWindow::default(), Duration::secs(10));
        for (millis, failures) in [(500, 1), (1_000, 2), (9_999, 3), (10_000, 3), (30_000, 1)] {
            window.record(Outcome::Failure, Time(millis * 1_000), period);
            assert_eq!(window.count(Outcome::Failure), failures, "{millis}");
        }
    }

    #[test]
    fn the_oldest_result_gives_way_to_the_newest() {
        let mut window = Window::new(3);
        assert_eq!(window.share(Outcome::Failure, 1), None);
        for outcome in [Outcome::Failure, Outcome::Success, Outcome::Slow] {
            window.record(outcome);
        }
        assert_eq!(window.share(Outcome::Failure, 3), Some(Ppm(333_333)));
        assert_eq!(window.share(Outcome::Failure, 4), None);
        window.record(Outcome::Slow);
        assert_eq!(window.share(Outcome::Failure, 1), Some(Ppm(0)));
        assert_eq!(window.share(Outcome::Slow, 1), Some(Ppm(666_666)));
    }
}
