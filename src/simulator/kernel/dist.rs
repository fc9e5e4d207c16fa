//! Distributions of message latencies, in whole microseconds.

use crate::time::Duration;

/// A distribution of latencies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Latency {
    /// A constant latency.
    Fixed(Duration),
    /// Evenly distributed between two values, both included.
    Uniform(Duration, Duration),
    /// Mostly near the median, and sometimes far above it: see [`LONG_TAIL`].
    LongTail(Duration),
}

/// The quantiles of [`Latency::LongTail`] at 0, 1/16, …, 16/16, in thousandths of the median, with
/// linear interpolation. The body is log-normal (sigma 0.35), and the last sixteenth reaches four
/// times the median, like round trips in data centres.
pub const LONG_TAIL: [u64; 17] = [
    500, 585, 669, 733, 790, 843, 895, 946, 1_000, 1_057, 1_118, 1_187, 1_266, 1_364, 1_496, 1_711,
    4_000,
];
