//! The trailing windows over which rates, shares and percentiles are taken.
//!
//! A window depends only on the run up to its end, and not on the zoom or on how far the run is computed. So a moment
//! has the same values on a card and in a chart, in the page and in a document.

use std::rc::Rc;

use super::quantity::{Quantity, windows};
use kernel::time::{Duration, Time};
use run::monitor::{Sample, Window};

/// A window is the last second, or as long as it takes to see so many requests, up to the second length.
const FEW_REQUESTS: u64 = 10;
const LENGTH: (Duration, Duration) = (Duration::secs(1), Duration::secs(10));
/// That of a share or a percentile is half as long and has at most so many, so that an outage has sharp edges.
pub(super) const ENOUGH_REQUESTS: u64 = 100;

/// How many requests some parts have had up to a time.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Pace {
    requests: u64,
    pub(crate) until: Time,
}

impl Pace {
    /// That after the first samples of a run.
    pub(crate) fn after(samples: &[Rc<Sample>], parts: &[usize]) -> Pace {
        Pace::default().then(samples, parts)
    }

    /// That after the next ones.
    pub(super) fn then(self, samples: &[Rc<Sample>], parts: &[usize]) -> Pace {
        let added = parts.iter().flat_map(|part| windows(samples, *part));
        Pace {
            requests: self.requests + added.map(|window| u64::from(window.requests)).sum::<u64>(),
            until: samples.last().map_or(self.until, |sample| sample.to),
        }
    }

    /// How long so many requests have taken on average.
    pub(super) fn time_for(self, requests: u64) -> Duration {
        Duration((self.until.0.saturating_mul(requests) / self.requests.max(1)).max(1))
    }

    /// The length of a quantity's window.
    pub(super) fn length(self, quantity: Quantity) -> Duration {
        let length = self.time_for(FEW_REQUESTS).clamp(LENGTH.0, LENGTH.1);
        match quantity {
            Quantity::SuccessRate | Quantity::HitRate | Quantity::Latency => {
                Duration(length.0 / 2).min(self.time_for(ENOUGH_REQUESTS))
            }
            _ => length,
        }
    }

    /// When that window begins.
    pub(crate) fn start(self, quantity: Quantity) -> Time {
        self.until - self.length(quantity)
    }
}

/// What some parts did together in the samples that end after `from`, and not after `to`.
pub(crate) fn sum(samples: &[Rc<Sample>], parts: &[usize], from: Time, to: Time) -> Window {
    let mut sum = Window::default();
    parts.iter().for_each(|part| sum.merge(&Window::of(samples, *part, from, to)));
    sum
}
