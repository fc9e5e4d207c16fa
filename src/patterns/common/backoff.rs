//! Back-off: how long to wait before a failed call is tried again, by several strategies.
//!
//! After M. Brooker, *Exponential Backoff And Jitter*, AWS Architecture Blog 2015. Retries are
//! counted from 1. Random numbers come from the caller.

use kernel::rng::Rng;
use kernel::time::Duration;
use pattern::macros::choices;

choices! {
    /// What a client does about a transient failure.
    pub enum Strategy {
        /// Gives up.
        None = "none";
        /// Retries immediately.
        Immediate = "immediate";
        /// Waits for the base each time.
        Fixed = "fixed";
        /// Waits twice as long each time, up to the cap.
        Exponential = "exponential";
        /// Waits for a random time of up to what [`Strategy::Exponential`] would wait.
        Full = "full";
        /// Waits for half of that, plus a random time of up to the other half.
        Equal = "equal";
        /// Waits for a random time between the base and three times the previous wait, up to the cap.
        Decorrelated = "decorrelated";
        /// Waits as [`Strategy::Exponential`] does, and the caller adds a random time of its own.
        Additive = "additive";
    }
}

impl Strategy {
    /// The corresponding strategy without random waits.
    pub fn without_jitter(self) -> Strategy {
        match self {
            Strategy::Full | Strategy::Equal | Strategy::Decorrelated | Strategy::Additive => {
                Strategy::Exponential
            }
            Strategy::None | Strategy::Immediate | Strategy::Fixed | Strategy::Exponential => self,
        }
    }
}

/// A strategy with its parameters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Backoff {
    /// The strategy.
    pub strategy: Strategy,
    /// The shortest step.
    pub base: Duration,
    /// The longest wait.
    pub cap: Duration,
}

impl Backoff {
    /// The maximum wait without a cap: eleven days, so that sums do not overflow.
    pub const UNCAPPED: Duration = Duration::secs(1_000_000);

    /// The base doubled `retry` times, or the cap if that is less.
    pub fn exponential(&self, retry: u16) -> Duration {
        let doubled = self.base.0.saturating_mul(1 << retry.min(40));
        Duration(doubled.min(self.cap.0))
    }

    /// The range from which the wait before a retry is drawn. `previous` is the wait before the
    /// last retry, or the base before the first. Both ends are the same if the strategy is not
    /// random. What is drawn beyond the cap is reduced to it.
    pub fn range(&self, retry: u16, previous: Duration) -> (Duration, Duration) {
        let exponential = self.exponential(retry);
        match self.strategy {
            Strategy::None | Strategy::Immediate => (Duration::ZERO, Duration::ZERO),
            Strategy::Fixed => (self.base, self.base),
            Strategy::Exponential | Strategy::Additive => (exponential, exponential),
            Strategy::Full => (Duration::ZERO, exponential),
            Strategy::Equal => (Duration(exponential.0 / 2), exponential),
            Strategy::Decorrelated => (self.base, Duration(previous.0.saturating_mul(3))),
        }
    }

    /// The wait before a retry. It draws exactly one random number with every strategy, so that
    /// changing the strategy does not change other random decisions of a client.
    pub fn wait(&self, retry: u16, previous: Duration, rng: &mut Rng) -> Duration {
        let (shortest, longest) = self.range(retry, previous);
        let drawn = rng.between(shortest, longest);
        if self.strategy == Strategy::Decorrelated { drawn.min(self.cap) } else { drawn }
    }

    /// The longest wait that can come before a retry.
    pub fn longest(&self, retry: u16) -> Duration {
        match self.strategy {
            Strategy::Decorrelated => self.cap,
            _ => self.range(retry, self.base).1,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kernel::ids::{NodeId, Seed};
    use kernel::rng::Purpose;

    fn of(strategy: Strategy) -> Backoff {
        Backoff { strategy, base: Duration::secs(1), cap: Duration::secs(30) }
    }

    #[test]
    fn exponential_waits_double_up_to_the_cap() {
        let waits: Vec<u64> =
            (1..=7).map(|n| of(Strategy::Exponential).exponential(n).0 / 1_000_000).collect();
        assert_eq!(waits, [2, 4, 8, 16, 30, 30, 30]);
        assert_eq!(of(Strategy::Full).exponential(u16::MAX), Duration::secs(30));
    }

    #[test]
    fn the_ranges_are_those_of_the_article() {
        let range = |strategy, retry, previous| {
            let (low, high) = of(strategy).range(retry, Duration::secs(previous));
            (low.0 / 1_000_000, high.0 / 1_000_000)
        };
        assert_eq!(range(Strategy::Full, 3, 4), (0, 8));
        assert_eq!(range(Strategy::Equal, 3, 4), (4, 8));
        assert_eq!(range(Strategy::Decorrelated, 1, 1), (1, 3));
        assert_eq!(range(Strategy::Decorrelated, 4, 20), (1, 60));
        assert_eq!(range(Strategy::Fixed, 9, 1), (1, 1));
    }

    /// `min(cap, random_between(base, previous * 3))`: of a range that goes to twice the cap, half of
    /// the waits are the cap itself.
    #[test]
    fn a_decorrelated_wait_is_drawn_first_and_capped_then() {
        let mut rng = Rng::stream(Seed(1), Purpose::Node(NodeId(0)));
        let backoff = of(Strategy::Decorrelated);
        let waits = (0..10_000).map(|_| backoff.wait(4, Duration::secs(20), &mut rng));
        let capped = waits.filter(|wait| *wait == backoff.cap).count();
        assert!((4_800..5_400).contains(&capped), "{capped}");
    }

    #[test]
    fn waits_reach_both_ends_of_their_range_and_their_mean_is_its_middle() {
        let mut rng = Rng::stream(Seed(1), Purpose::Node(NodeId(0)));
        let backoff = of(Strategy::Full);
        let waits: Vec<u64> =
            (0..10_000).map(|_| backoff.wait(2, backoff.base, &mut rng).0 / 1_000).collect();
        let mean = waits.iter().sum::<u64>() / 10_000;
        assert!(waits.iter().all(|wait| *wait <= 4_000));
        assert!(waits.iter().any(|wait| *wait < 10) && waits.iter().any(|wait| *wait > 3_990));
        // Its standard error is 4 s / √12 / 100, so 12 ms; four of them.
        assert!((1_953..=2_047).contains(&mean), "{mean}");
    }
}
