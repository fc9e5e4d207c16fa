//! A histogram of latencies, with its percentiles.

use kernel::order::by_key;
use kernel::time::Duration;

use super::Chip;

/// The number of bins.
pub const BINS: usize = 24;

/// How many requests took how long.
#[derive(Clone, Debug, PartialEq)]
pub struct Histogram {
    /// The width of a bin. The first begins at zero.
    pub width: Duration,
    /// The classes of requests, such as errors, each with its count in every bin. They are stacked.
    pub classes: Vec<(Chip, [u32; BINS])>,
    /// The names and values of some percentiles; none without requests.
    pub percentiles: Vec<(&'static str, Duration)>,
}

impl Histogram {
    /// The histogram of latencies that each come with the index of their class.
    pub fn of(classes: Vec<Chip>, mut requests: Vec<(Duration, u8)>) -> Histogram {
        by_key(&mut requests, |it| it.0.0);
        let longest = requests.last().map_or(0, |it| it.0.0);
        let mut widths = (3..18).flat_map(|power| [1, 2, 5].map(|it| it * 10u64.pow(power)));
        let width = widths.find(|it| longest / it < BINS as u64).unwrap_or(longest);
        let mut classes: Vec<_> = classes.into_iter().map(|it| (it, [0; BINS])).collect();
        for (latency, class) in &requests {
            if let Some((_, bins)) = classes.get_mut(usize::from(*class)) {
                bins[(latency.0 / width) as usize] += 1;
            }
        }
        let nearest_rank = |(name, percent): (_, usize)| {
            Some((name, requests[(requests.len() * percent).div_ceil(100).checked_sub(1)?].0))
        };
        let percentiles = [("p50", 50), ("p99", 99)].into_iter().filter_map(nearest_rank).collect();
        Histogram { width: Duration(width), classes, percentiles }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::figure::{Fill, Hue};

    fn of(millis: impl Iterator<Item = u64>) -> Histogram {
        let requests = millis.map(|it| (Duration::millis(it), 0)).collect();
        Histogram::of(vec![Chip::new("", Hue::Good, Fill::Solid)], requests)
    }

    #[test]
    fn every_request_is_in_a_bin_of_a_round_width_and_percentiles_are_by_nearest_rank() {
        let histogram = of((1..=200).rev());
        let [p50, p99] = [100, 198].map(Duration::millis);
        assert_eq!(histogram.percentiles, [("p50", p50), ("p99", p99)]);
        assert_eq!(histogram.width, Duration::millis(10));
        assert_eq!(histogram.classes[0].1.iter().sum::<u32>(), 200);
        assert_eq!(of(240..241).width, Duration::millis(20));
        assert!(of(0..0).percentiles.is_empty());
    }
}
