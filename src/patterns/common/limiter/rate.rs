//! A rate as two whole numbers: a count per span of time.
//!
//! Fractions of a token are counted in units, so that nothing is rounded: a token has as many units
//! as `per` has microseconds, and each microsecond adds `count` units.

use kernel::time::Duration;

/// A count per span of time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Rate {
    /// How many.
    pub count: u32,
    /// In which time; more than none.
    pub per: Duration,
}

impl Rate {
    /// The units of this many tokens.
    pub fn units(&self, tokens: u32) -> i64 {
        i64::from(tokens) * self.per.0 as i64
    }

    /// The units that come in a time.
    pub fn units_in(&self, time: Duration) -> i64 {
        // Eleven days fill every bucket, so longer times need not be exact.
        i64::from(self.count) * time.0.min(1_000_000_000_000) as i64
    }

    /// How long it takes for this many units to come, rounded up.
    pub fn time_for(&self, units: i64) -> Duration {
        Duration((units.max(0) as u64).div_ceil(u64::from(self.count.max(1))))
    }
}
