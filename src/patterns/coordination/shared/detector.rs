//! Parts of failure detectors, in this order: the computation of φ, a number that grows while a node is silent; a
//! record of when the latest crash was detected; and what the detectors' properties assume of the network.
//!
//! After N. Hayashibara, X. Défago, R. Yared and T. Katayama, *The φ Accrual Failure Detector* (SRDS
//! 2004). φ is the negative decimal logarithm of the probability that a node that runs is silent for so
//! long: at 3, one silence in a thousand is longer.
//!
//! All numbers are whole, so that every machine computes the same ones.

use common::queue::Queue;
use kernel::dist::Latency;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::prelude::{Cluster, Pattern};
use pattern::scope::Network;

/// φ in thousandths.
pub type Phi = u32;

/// The latest intervals between the heartbeats of a node, the newest last.
#[derive(Clone, Debug, Default, Hash)]
pub struct Intervals(Queue<Duration>);

impl Intervals {
    /// Adds an interval, and forgets the oldest ones if there are more than `window`.
    pub fn record(&mut self, interval: Duration, window: u16) {
        self.0.push(interval);
        while self.0.len() > window.into() {
            self.0.pop();
        }
    }

    /// Their mean.
    pub fn mean(&self) -> Duration {
        let sum = self.0.iter().fold(Duration::ZERO, |sum, interval| sum + *interval);
        Duration(sum.0 / self.count())
    }

    /// Their standard deviation.
    pub fn deviation(&self) -> Duration {
        let mean = self.mean().0;
        let squares = self.0.iter().map(|interval| u128::from(interval.0.abs_diff(mean)).pow(2));
        Duration((squares.sum::<u128>() / u128::from(self.count())).isqrt() as u64)
    }

    fn count(&self) -> u64 {
        self.0.len().max(1) as u64
    }
}

/// φ is computed in fixed point, in millionths. This is 1.0.
const ONE: i64 = 1_000_000;

/// 1 / ln 10, which turns a natural logarithm into a decimal one.
const LOG_E: i64 = 434_294;

/// φ if the intervals have a normal distribution. Its cumulative function is replaced by a logistic
/// one, as in Akka.
pub fn normal(silence: Duration, mean: Duration, deviation: Duration) -> Phi {
    let late = silence.0 as i64 - mean.0 as i64;
    // In standard deviations. Far out, φ is large or zero in any case.
    let late = (late.saturating_mul(ONE) / deviation.0.max(1) as i64).clamp(-100 * ONE, 100 * ONE);
    // With y = `late`, the approximation is φ = log₁₀(1 + eˣ), where x = 1.5976 y + 0.070566 y³.
    let cube = late * late / ONE * late / ONE;
    let exponent = (1_597_600 * late + 70_566 * cube) / ONE;
    // ln(1 + eˣ) is max(x, 0) + ln(1 + e⁻|x|).
    let logarithm = exponent.max(0) + remainder(exponent.abs());
    (logarithm * LOG_E / ONE / 1_000) as Phi
}

/// φ if the intervals have an exponential distribution, as in Cassandra: silence / mean / ln 10.
pub fn exponential(silence: Duration, mean: Duration) -> Phi {
    let phi = u128::from(silence.0) * LOG_E as u128 / 1_000 / u128::from(mean.0.max(1));
    Phi::try_from(phi).unwrap_or(Phi::MAX)
}

/// ln(1 + e⁻ˣ) for x = 0, ½, 1, 1½ …
const REMAINDERS: [i64; 16] = [
    693_147, 474_077, 313_262, 201_413, 126_928, 78_890, 48_587, 29_750, 18_150, 11_048, 6_715,
    4_078, 2_476, 1_502, 911, 0,
];

/// ln(1 + e⁻ˣ), interpolated. It is wrong by less than 0.01.
fn remainder(x: i64) -> i64 {
    const SPACING: i64 = ONE / 2;
    let step = x / SPACING;
    let past_step = x % SPACING;
    let at = |step: i64| REMAINDERS.get(step as usize).copied().unwrap_or(0);
    at(step) + (at(step + 1) - at(step)) * past_step / SPACING
}

/// Whether and when the latest crash was detected. The checks keep it, so that a run's summary can state that time.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub(crate) enum LatestCrash {
    #[default]
    None,
    Undetected(NodeId),
    Detected(NodeId, Time),
}

impl LatestCrash {
    /// Follows an event of a node, or its crash. `has_verdict` says whether all that watch a node take it for dead.
    pub(crate) fn observe<P: Pattern>(
        &mut self,
        cluster: &Cluster<P>,
        id: NodeId,
        has_verdict: impl Fn(NodeId) -> bool,
    ) {
        *self = match (*self, cluster.node(id)) {
            // The node has crashed. If it already counts as dead, there is nothing left to detect.
            (_, None) if !has_verdict(id) => LatestCrash::Undetected(id),
            (LatestCrash::Undetected(crashed), Some(_)) if crashed == id => LatestCrash::None,
            (LatestCrash::Undetected(crashed), Some(_)) if has_verdict(crashed) => {
                LatestCrash::Detected(crashed, cluster.now)
            }
            (unchanged, _) => unchanged,
        };
    }

    pub(crate) fn detected(self) -> Option<(NodeId, Time)> {
        match self {
            LatestCrash::Detected(node, at) => Some((node, at)),
            LatestCrash::None | LatestCrash::Undetected(_) => None,
        }
    }
}

/// By how much the latencies of two messages can differ.
pub(crate) fn jitter(network: Network) -> Duration {
    match network.settings().latency {
        Latency::Fixed(_) => Duration::ZERO,
        Latency::Uniform(least, most) => Duration(most.0 - least.0),
        Latency::LongTail(_) => network.delay(),
    }
}

/// Assumes that the network itself loses nothing: no detector is eventually accurate otherwise.
pub(crate) fn lossless(network: Network) -> Result<(), String> {
    match network.settings().loss {
        loss if loss.0 > 0 => Err(format!(
            "the network keeps losing {loss} of all messages, so running nodes keep being missed"
        )),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_interval_gives_way_to_the_newest() {
        let mut intervals = Intervals::default();
        assert_eq!((intervals.mean(), intervals.deviation()), (Duration::ZERO, Duration::ZERO));
        for millis in [100, 110, 90, 140] {
            intervals.record(Duration::millis(millis), 3);
        }
        // The square root of 422.2.
        assert_eq!(
            (intervals.mean(), intervals.deviation()),
            (Duration(113_333), Duration(20_548))
        );
    }

    /// The values are those of the tests of Akka's detector.
    #[test]
    fn phi_grows_faster_and_faster() {
        let phi = |silence| {
            normal(Duration::millis(silence), Duration::millis(1_000), Duration::millis(100))
        };
        let expected = [(500, 0), (1_000, 300), (1_200, 1_600), (1_400, 4_700), (1_600, 10_800)];
        for (silence, thousandths) in expected {
            assert!(phi(silence).abs_diff(thousandths) <= 100, "{silence}: {}", phi(silence));
        }
    }

    #[test]
    fn no_span_is_too_long() {
        let longest = Duration(u64::MAX >> 1);
        for silence in [Duration::ZERO, Duration(1), longest] {
            for mean in [Duration::ZERO, Duration(1), longest] {
                normal(silence, mean, Duration::ZERO);
                exponential(silence, mean);
            }
        }
        assert!(normal(longest, Duration(1), Duration(1)) > 1_000_000);
    }
}
