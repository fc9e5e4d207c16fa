//! Fits one of the distributions of the design language to measured latencies.

use kernel::action::Ppm;
use kernel::dist::{LONG_TAIL, Latency};
use kernel::order::{QuantileMethod::Nearest, by_key, quantile};
use kernel::prose;
use kernel::quantity::LONGEST_LATENCY;
use kernel::time::Duration;
use language::quantity::Delay;

/// The quantiles of the exponential distribution at 1/16 … 15/16, in thousandths of its mean.
const EXPONENTIAL: [u64; 15] =
    [65, 134, 208, 288, 375, 470, 575, 693, 827, 981, 1_163, 1_386, 1_674, 2_079, 2_773];

/// The number of samples needed to tell distributions apart.
pub const MIN_SHAPE: usize = 8;

/// A duration with two significant digits; a trace supports no more precision.
pub fn rounded(time: u64) -> Duration {
    Duration(prose::rounded(time.min(LONGEST_LATENCY.0), 2))
}

/// The median of some numbers; 0 if there are none.
pub fn median(mut numbers: Vec<u64>) -> u64 {
    by_key(&mut numbers, |it| *it);
    quantile(&numbers, 500).unwrap_or(0)
}

/// A share, in whole percents if it is more than one, and never nothing.
pub fn share(part: usize, whole: usize) -> Ppm {
    let share = part as u64 * 1_000_000 / whole.max(1) as u64;
    let unit = if share >= 10_000 { 10_000 } else { 100 };
    Ppm(((share + unit / 2) / unit * unit).clamp(100, 1_000_000) as u32)
}

/// The distribution whose quantiles are closest to those of the samples: constant, uniform,
/// long-tailed or exponential.
pub fn fit(mut times: Vec<u64>) -> Delay {
    by_key(&mut times, |time| *time);
    let at = |thousandths| Nearest.of(&times, thousandths).unwrap_or(0);
    let median = at(500);
    let found: Vec<u64> = (1..16).map(|nth| at(nth * 1_000 / 16)).collect();
    let (low, high) = (found[0], found[14]);
    // A spread within 20% of the median, or too few samples, gives a constant.
    if times.len() < MIN_SHAPE || (high - low) * 5 <= median {
        return Delay::Latency(Latency::Fixed(rounded(median)));
    }
    // The mean of the exponential distribution with this median; that of the samples follows their outliers.
    let mean = median * 1_000 / EXPONENTIAL[7];
    // The compared quantiles cover 14/16 of a uniform distribution; its bounds lie one sixteenth
    // beyond them.
    let beyond = (high - low) / 14;
    let (first, last) = (low.saturating_sub(beyond), high + beyond);
    let distance = |expected: &dyn Fn(usize) -> u64| -> u64 {
        found.iter().enumerate().map(|(nth, time)| time.abs_diff(expected(nth))).sum()
    };
    let uniform = distance(&|nth| first + (last - first) * (nth as u64 + 1) / 16);
    let tailed = distance(&|nth| median * LONG_TAIL[nth + 1] / 1_000);
    let exponential = distance(&|nth| mean * EXPONENTIAL[nth] / 1_000);
    if exponential <= uniform && exponential <= tailed {
        Delay::Exponential(rounded(mean))
    } else if tailed <= uniform {
        Delay::Latency(Latency::LongTail(rounded(median)))
    } else {
        Delay::Latency(Latency::Uniform(rounded(first), rounded(last)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kernel::ids::Seed;
    use kernel::rng::{Purpose, Rng};

    #[test]
    fn each_distribution_is_recognised_by_its_own_times() {
        let mut rng = Rng::stream(Seed(5), Purpose::Faults);
        for text in ["5ms", "2..9ms", "80ms~", "exp(12ms)"] {
            let delay: Delay = text.parse().expect("a delay");
            let found = fit((0..4_000).map(|_| delay.draw(&mut rng).0).collect());
            assert_eq!(std::mem::discriminant(&found), std::mem::discriminant(&delay), "{found}");
            let mut total =
                |delay: &Delay| (0..40_000).map(|_| delay.draw(&mut rng).0).sum::<u64>();
            let [given, fitted] = [&delay, &found].map(&mut total);
            assert!(given.abs_diff(fitted) * 10 <= given, "{text} is found as {found}");
        }
    }
}
