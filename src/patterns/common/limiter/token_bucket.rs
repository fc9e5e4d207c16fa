//! Token bucket: tokens are added at a steady rate up to the size of the bucket, and each admitted
//! request takes one. After a pause a whole bucket may be used at once; in the long run the rate
//! holds.
//!
//! As in Go's `x/time/rate`, a clock that is set back adds nothing. Time is an argument.

use super::rate::Rate;
use kernel::time::Time;

/// A bucket.
#[derive(Clone, Debug, Hash)]
pub struct TokenBucket {
    /// In units: see [`Rate`].
    level: i64,
    last: Time,
}

/// The configuration.
#[derive(Clone, Copy, Debug)]
pub struct Bucket {
    /// How fast tokens come.
    pub rate: Rate,
    /// The size of the bucket.
    pub burst: u32,
    /// Whether the size limits the number of tokens.
    pub capped: bool,
}

impl TokenBucket {
    /// A full bucket.
    pub fn full(bucket: &Bucket, now: Time) -> TokenBucket {
        TokenBucket { level: bucket.rate.units(bucket.burst), last: now }
    }

    /// Takes this many tokens, if they are there.
    pub fn take(&mut self, bucket: &Bucket, tokens: u32, now: Time) -> bool {
        self.fill(bucket, now);
        let wanted = bucket.rate.units(tokens);
        let enough = self.level >= wanted;
        if enough {
            self.level -= wanted;
            // From now on time counts by the clock as it is, set back or not.
            self.last = now;
        }
        enough
    }

    /// How many whole tokens there are.
    pub fn tokens(&mut self, bucket: &Bucket, now: Time) -> u32 {
        self.fill(bucket, now);
        (self.level / bucket.rate.units(1)) as u32
    }

    /// The level after the last use, in thousandths of a token.
    pub fn thousandths(&self, bucket: &Bucket) -> u64 {
        (self.level as u64).saturating_mul(1_000) / bucket.rate.units(1).max(1) as u64
    }

    /// Brings it up to date. A clock that was set back changes nothing, so that the time it shows
    /// twice does not bring tokens twice.
    fn fill(&mut self, bucket: &Bucket, now: Time) {
        if now < self.last {
            return;
        }
        let filled = self.level + bucket.rate.units_in(now.since(self.last));
        let most = if bucket.capped { bucket.rate.units(bucket.burst) } else { i64::MAX };
        self.level = filled.min(most);
        self.last = now;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kernel::time::Duration;

    #[test]
    fn a_clock_that_is_set_back_brings_no_token() {
        let rate = Rate { count: 1, per: Duration::secs(1) };
        let bucket = Bucket { rate, burst: 1, capped: true };
        let taken = |times: [u64; 3]| {
            let mut tokens = TokenBucket::full(&bucket, Time::ZERO);
            times.map(|ms| tokens.take(&bucket, 1, Time(ms * 1_000)))
        };
        assert_eq!(taken([1_000, 500, 1_500]), [true, false, false]);
        assert_eq!(taken([1_000, 500, 2_000]), [true, false, true]);
    }
}
