//! The latest results of calls in a ring buffer: how many failed, and how many were slow.
//!
//! After resilience4j's count-based sliding window.

use kernel::action::Ppm;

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
    /// The newest is before `next`.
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

#[cfg(test)]
mod tests {
    use super::*;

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
