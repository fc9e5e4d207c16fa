//! Random numbers: a separate stream for each purpose, from a fixed version of a generator, and
//! functions that draw integers.
//!
//! Streams are independent, so that drawing from one never changes another. One more message on a
//! link leaves the latencies of all other links and all election timeouts unchanged.

use rand::rngs::Xoshiro256PlusPlus;
use rand::{Rng as _, SeedableRng};

use crate::action::Ppm;
use crate::dist::{LONG_TAIL, Latency};
use crate::ids::{NodeId, Seed};
use crate::time::{Duration, Time};

/// A stream of random numbers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rng {
    generator: Xoshiro256PlusPlus,
    /// How many more numbers may be drawn: see [`Rng::limit_draws`].
    draws_left: u64,
}

/// The purpose of a stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// The handlers of a node.
    Node(NodeId),
    /// The latencies, losses and duplicates of a directed link.
    Link(NodeId, NodeId),
    /// The schedule of faults of a search.
    Faults,
    /// The times of a swizzle, which is identified by its time and its first node.
    Swizzle(Time, NodeId),
}

impl Rng {
    /// The stream for a purpose.
    pub fn stream(seed: Seed, purpose: Purpose) -> Rng {
        let key = match purpose {
            Purpose::Node(node) => 1 << 32 | u64::from(node.0),
            Purpose::Link(from, to) => 2 << 32 | u64::from(from.0) << 16 | u64::from(to.0),
            Purpose::Faults => 3 << 32,
            Purpose::Swizzle(at, node) => mix(4 << 32 | u64::from(node.0)) ^ at.0,
        };
        let generator = Xoshiro256PlusPlus::seed_from_u64(mix(seed.0 ^ mix(key)));
        Rng { generator, draws_left: u64::MAX }
    }

    /// Allows so many numbers from now on. Drawing more panics, which ends a loop that draws forever.
    #[inline]
    pub fn limit_draws(&mut self, draws: u64) {
        self.draws_left = draws;
    }

    /// A random 64-bit number.
    pub fn bits(&mut self) -> u64 {
        assert!(self.draws_left > 0, "endless loop: too many random numbers in one event");
        self.draws_left -= 1;
        self.generator.next_u64()
    }

    /// The next four of them. The state of the generator is read and written once.
    #[inline]
    pub(crate) fn four(&mut self) -> [u64; 4] {
        let generator = &mut self.generator;
        [generator.next_u64(), generator.next_u64(), generator.next_u64(), generator.next_u64()]
    }

    /// A random number below `n`. All are equally likely to within one part in 2³² for `n` below
    /// 2³²; 0 if `n` is 0. Always draws exactly one value.
    pub fn below(&mut self, n: u64) -> u64 {
        scale(self.bits(), n)
    }

    /// A random duration between `low` and `high`, both included.
    pub fn between(&mut self, low: Duration, high: Duration) -> Duration {
        low + Duration(self.below(high.0.saturating_sub(low.0) + 1))
    }

    /// True with the given probability. Always draws exactly one value.
    pub fn chance(&mut self, share: Ppm) -> bool {
        Rng::chance_of(self.bits(), share)
    }

    /// The same for a drawn value, of which only the upper half counts.
    #[inline]
    pub fn chance_of(bits: u64, share: Ppm) -> bool {
        share.0 > 0 && scale(bits, 1_000_000) < u64::from(share.0)
    }

    /// A random latency. Always draws exactly one value.
    pub fn latency(&mut self, latency: Latency) -> Duration {
        Rng::latency_of(self.bits(), latency)
    }

    /// A random number with an exponential distribution, such as the time until the next of many
    /// independent events. `mean` is less than 2⁵⁰. Always draws exactly one value.
    ///
    /// It is −mean · ln(u) for a number u between 0 and 1. The logarithm is computed in integers, because
    /// those of the platforms' floats differ.
    pub fn exponential(&mut self, mean: u64) -> u64 {
        /// ln 2 · 2³⁴.
        const LN_2: u128 = 11_908_177_886;
        /// The factors of x, x², … in a polynomial that is log₂(1 + x) to within 3 millionths, for x
        /// from 0 to 1. They are multiplied by 2³⁰, and their sum is exactly that.
        const LOG: [i64; 6] =
            [1_548_920_838, -771_102_585, 491_289_654, -298_398_484, 130_779_416, -27_747_015];
        let bits = self.bits() | 1;
        let zeros = bits.leading_zeros();
        let after_first_one = ((bits << zeros << 1) >> 34) as i64;
        let fraction =
            LOG.iter().rev().fold(0, |sum, factor| ((sum + factor) * after_first_one) >> 30);
        let halvings = (u64::from(zeros + 1) << 30).saturating_sub(fraction as u64);
        ((u128::from(mean) * u128::from(halvings) * LN_2) >> 64) as u64
    }

    /// The latency for a drawn value.
    pub fn latency_of(bits: u64, latency: Latency) -> Duration {
        match latency {
            Latency::Fixed(span) => span,
            Latency::Uniform(low, high) => {
                low + Duration(scale(bits, high.0.saturating_sub(low.0) + 1))
            }
            Latency::LongTail(median) => {
                let sixteenths = LONG_TAIL.len() as u64 - 1;
                let step = (bits >> 60) as usize;
                let within = (bits >> 28) & 0xffff_ffff;
                debug_assert!(step < sixteenths as usize);
                let (low, high) = (LONG_TAIL[step], LONG_TAIL[step + 1]);
                let thousandths = low * 1_000 + (((high - low) * 1_000 * within) >> 32);
                Duration((median.0.min(1 << 40) * thousandths) / 1_000_000)
            }
        }
    }
}

/// Maps 64 random bits to `0..n` by multiplication.
fn scale(bits: u64, n: u64) -> u64 {
    if n <= u64::from(u32::MAX) {
        ((bits >> 32) * n) >> 32
    } else {
        ((u128::from(bits) * u128::from(n)) >> 64) as u64
    }
}

/// The final step of SplitMix64, which distributes similar keys over all 64 bits.
pub const fn mix(key: u64) -> u64 {
    let z = key.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// If this fails, all published links give other runs: increase [`crate::REVISION`].
    #[test]
    fn streams_are_frozen() {
        let mut node = Rng::stream(Seed(1), Purpose::Node(NodeId(0)));
        let mut link = Rng::stream(Seed(1), Purpose::Link(NodeId(0), NodeId(1)));
        assert_eq!(node.bits(), 10_567_306_872_590_320_672);
        assert_eq!(link.bits(), 11_618_890_216_456_477_243);
    }

    #[test]
    fn numbers_stay_below_their_bound_and_reach_every_value() {
        let mut rng = Rng::stream(Seed(7), Purpose::Faults);
        let mut seen = [0u32; 10];
        for _ in 0..10_000 {
            seen[rng.below(10) as usize] += 1;
        }
        assert!(seen.iter().all(|count| (800..1_200).contains(count)), "{seen:?}");
        assert_eq!(rng.below(0), 0);
        assert!(rng.below(1 << 40) < 1 << 40);
    }

    /// The mean of n values has a standard error of mean/√n; the quantiles are −mean · ln(1 − q).
    #[test]
    fn exponential_numbers_have_their_mean_and_their_quantiles() {
        const MEAN: u64 = 1_000_000;
        let mut rng = Rng::stream(Seed(7), Purpose::Faults);
        let mut drawn: Vec<u64> = (0..100_000).map(|_| rng.exponential(MEAN)).collect();
        let mean = drawn.iter().sum::<u64>() / 100_000;
        assert!((987_000..1_013_000).contains(&mean), "{mean}");
        drawn.sort_unstable();
        let quantiles = [drawn[10_000], drawn[50_000], drawn[99_000]];
        for (value, exact) in quantiles.into_iter().zip([105_361, 693_147, 4_605_170]) {
            assert!(value.abs_diff(exact) * 100 < exact * 4, "{quantiles:?}");
        }
        assert_eq!(rng.exponential(0), 0);
    }

    #[test]
    fn long_tailed_latencies_have_their_median_and_their_bounds() {
        let mut rng = Rng::stream(Seed(7), Purpose::Faults);
        let latency = Latency::LongTail(Duration::millis(10));
        let mut drawn: Vec<Duration> = (0..10_001).map(|_| rng.latency(latency)).collect();
        drawn.sort();
        assert!((9_800..10_200).contains(&drawn[5_000].0), "{}", drawn[5_000]);
        assert!(drawn[0].0 >= 5_000 && drawn[10_000].0 <= 40_000);
        assert!(drawn[10_000].0 > 30_000);
    }
}
