//! The generic cell rate algorithm, whose state is a single time: the theoretical arrival time, at
//! which the next request would come at the exact rate. A request that comes too long before it is
//! rejected. Its settings and its decisions are those of a token bucket.
//!
//! After ITU-T I.371 (ATM traffic control). Time is an argument.

use super::token_bucket::Bucket;
use kernel::time::{Duration, Time};

/// The theoretical arrival time in the units of [`Rate`](super::rate::Rate).
#[derive(Clone, Debug, Default, Hash)]
pub struct Gcra {
    tat: i64,
}

impl Gcra {
    /// Whether a request of this weight passes.
    pub fn take(&mut self, bucket: &Bucket, weight: u32, now: Time) -> bool {
        let rate = &bucket.rate;
        let at = rate.units_in(Duration(now.0));
        // The request moves the theoretical arrival time ahead, and passes if that stays within the tolerance.
        let from = if bucket.capped { self.tat.max(at) } else { self.tat };
        let next = from + rate.units(weight);
        let passes = next - at <= rate.units(bucket.burst);
        if passes {
            self.tat = next;
        }
        passes
    }

    /// How far the theoretical arrival time is ahead, in thousandths of a request.
    pub fn thousandths(&self, bucket: &Bucket, now: Time) -> u64 {
        let ahead = (self.tat - bucket.rate.units_in(Duration(now.0))).max(0) as u64;
        ahead.saturating_mul(1_000) / bucket.rate.units(1).max(1) as u64
    }
}

#[cfg(test)]
mod tests {
    use super::super::{rate::Rate, token_bucket::TokenBucket};
    use super::*;
    use kernel::ids::{NodeId, Seed};
    use kernel::rng::{Purpose, Rng};

    #[test]
    fn it_decides_as_a_token_bucket_does() {
        let rate = Rate { count: 7, per: Duration::secs(1) };
        let bucket = Bucket { rate, burst: 5, capped: true };
        let mut rng = Rng::stream(Seed(1), Purpose::Node(NodeId(0)));
        let (mut gcra, mut tokens) = (Gcra::default(), TokenBucket::full(&bucket, Time::ZERO));
        let (mut now, mut admitted) = (Time::ZERO, 0);
        for _ in 0..10_000 {
            now += rng.between(Duration::ZERO, Duration::millis(200));
            let passed = gcra.take(&bucket, 1, now);
            assert_eq!(passed, tokens.take(&bucket, 1, now), "at {now}");
            admitted += u32::from(passed);
        }
        assert!((6_000..8_000).contains(&admitted), "{admitted}");
    }
}
