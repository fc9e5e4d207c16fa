//! The generic cell rate algorithm, whose state is a single time: the theoretical arrival time, at
//! which the next request would come at the exact rate. A request that comes too long before it is
//! rejected. The decisions are those of a token bucket.
//!
//! After ITU-T I.371 (ATM traffic control), with the answers of redis-cell: how many more requests
//! would pass, when to try again, and when the limiter will be completely reset. Time is an
//! argument.

use super::rate::Rate;
use kernel::time::{Duration, Time};

/// The theoretical arrival time in the units of [`Rate`].
#[derive(Clone, Debug, Default, Hash)]
pub struct Gcra {
    tat: i64,
}

/// The configuration.
#[derive(Clone, Copy, Debug)]
pub struct Quota {
    /// The rate.
    pub rate: Rate,
    /// How many may come at once.
    pub limit: u32,
    /// Whether unused time is forgotten, so that it cannot be saved up.
    pub capped: bool,
}

/// The decision about a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Answer {
    /// Whether it was turned away.
    pub limited: bool,
    /// How many more would pass now.
    pub remaining: u32,
    /// When the limiter will be completely reset.
    pub reset_after: Duration,
    /// When the request would pass; `None` if it has passed, or never will.
    pub retry_after: Option<Duration>,
}

impl Gcra {
    /// Admits or rejects a request of this weight.
    pub fn take(&mut self, quota: &Quota, weight: u32, now: Time) -> Answer {
        let rate = &quota.rate;
        let at = rate.units_in(Duration(now.0));
        let increment = rate.units(weight);
        let tolerance = rate.units(quota.limit);
        // The request moves the theoretical arrival time ahead, and passes if that stays within the tolerance.
        let from = if quota.capped { self.tat.max(at) } else { self.tat };
        let next = from + increment;
        let early = next - tolerance - at;
        let limited = early > 0;
        if !limited {
            self.tat = next;
        }
        let ahead = (self.tat - at).max(0);
        let never = increment > tolerance;
        Answer {
            limited,
            remaining: ((tolerance - ahead).max(0) / rate.units(1).max(1)) as u32,
            reset_after: rate.time_for(ahead),
            retry_after: (limited && !never).then(|| rate.time_for(early)),
        }
    }

    /// How far the theoretical arrival time is ahead, in thousandths of a request.
    pub fn thousandths(&self, quota: &Quota, now: Time) -> u64 {
        let ahead = (self.tat - quota.rate.units_in(Duration(now.0))).max(0) as u64;
        ahead.saturating_mul(1_000) / quota.rate.units(1).max(1) as u64
    }
}

#[cfg(test)]
mod tests {
    use super::super::token_bucket::{Bucket, TokenBucket};
    use super::*;
    use kernel::ids::{NodeId, Seed};
    use kernel::rng::{Purpose, Rng};

    #[test]
    fn it_decides_as_a_token_bucket_does() {
        let rate = Rate { count: 7, per: Duration::secs(1) };
        let quota = Quota { rate, limit: 5, capped: true };
        let bucket = Bucket { rate, burst: 5, capped: true };
        let mut rng = Rng::stream(Seed(1), Purpose::Node(NodeId(0)));
        let (mut gcra, mut tokens) = (Gcra::default(), TokenBucket::full(&bucket, Time::ZERO));
        let (mut now, mut admitted) = (Time::ZERO, 0);
        for _ in 0..10_000 {
            now += rng.between(Duration::ZERO, Duration::millis(200));
            let passed = !gcra.take(&quota, 1, now).limited;
            assert_eq!(passed, tokens.take(&bucket, 1, now), "at {now}");
            admitted += u32::from(passed);
        }
        assert!((6_000..8_000).contains(&admitted), "{admitted}");
    }
}
