//! The quantities of designs: random durations, rates, distributions of keys, and how they are written.

use std::fmt;
use std::str::FromStr;

use kernel::action::Ppm;
use kernel::dist::Latency;
use kernel::rng::Rng;
use kernel::time::Duration;

use crate::text::units::{self, SHORTEST_SPAN};

/// The longest time of a setting, and the longest that is drawn.
pub const LONGEST_SPAN: Duration = Duration::secs(24 * 3_600);

/// A duration as designs write it: whole hours as `1h`, and whole minutes from two on as `5min`.
#[derive(Clone, Copy, Debug)]
pub struct Span(pub Duration);

impl fmt::Display for Span {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.0.0 / 60_000_000, self.0.0 % 60_000_000) {
            (minutes @ 60.., 0) if minutes % 60 == 0 => write!(f, "{}h", minutes / 60),
            (minutes @ 2.., 0) => write!(f, "{minutes}min"),
            _ => write!(f, "{}", self.0),
        }
    }
}

/// A range of durations. A unit that both ends have is written once: `2..5ms`.
#[derive(Clone, Copy, Debug)]
pub struct Spans(pub Duration, pub Duration);

impl fmt::Display for Spans {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [low, high] = [self.0, self.1].map(|it| Span(it).to_string());
        let unit = high.trim_start_matches(|c: char| !c.is_alphabetic());
        let number = low.strip_suffix(unit).filter(|it| !it.ends_with(char::is_alphabetic));
        if low != high {
            write!(f, "{}..", number.unwrap_or(&low))?;
        }
        f.write_str(&high)
    }
}

/// A random duration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Delay {
    /// Distributed like the latency of a link: `5ms`, `2..5ms`, or `5ms~` for a long tail above a median.
    Latency(Latency),
    /// Exponentially distributed around a mean: `exp(5ms)`.
    Exponential(Duration),
    /// A mixture of two exponential distributions, with a mean and a squared coefficient of variation:
    /// `exp(5ms,4)`. Both have the same share of the mean.
    Mixed(Duration, u16),
    /// Log-normal with this median and this 99th percentile: `p50=10ms p99=80ms`.
    Percentiles(Duration, Duration),
}

impl Delay {
    /// No time at all.
    pub const NONE: Delay = Delay::Latency(Latency::Fixed(Duration::ZERO));
    /// The longest time that can be written in one.
    pub const LONGEST: Duration = Duration::secs(3_600);

    /// The time that a timetable allows for it: few draws are longer.
    pub fn allowance(self) -> Duration {
        match self {
            Delay::Latency(Latency::Fixed(most) | Latency::Uniform(_, most))
            | Delay::Percentiles(_, most) => most,
            Delay::Latency(Latency::LongTail(typical))
            | Delay::Exponential(typical)
            | Delay::Mixed(typical, _) => typical * 4,
        }
    }

    /// Draws a duration.
    pub fn draw(self, rng: &mut Rng) -> Duration {
        match self {
            Delay::Latency(latency) => rng.latency(latency),
            Delay::Exponential(mean) => Duration(rng.exponential(mean.0)),
            Delay::Mixed(mean, variation) => {
                let variation = u64::from(variation);
                let spread = 1_000_000_000_000 * (variation - 1) / (variation + 1);
                let often = (1_000_000 + spread.isqrt()) / 2;
                let share = if rng.chance(Ppm(often as u32)) { often } else { 1_000_000 - often };
                Duration(rng.exponential(mean.0 * 500_000 / share))
            }
            Delay::Percentiles(median, high) => {
                let spread = log2(high.0) - log2(median.0);
                let drawn = times_exp2(median.0, (spread * normal(rng.bits())) >> 14);
                Duration(drawn).min(LONGEST_SPAN)
            }
        }
    }
}

/// Quantiles of the normal distribution, scaled so that its 99th percentile is 2¹⁴. From the median on, each
/// four entries halve the probability of the tail in equal steps, down to 2⁻²¹.
const NORMAL: [u16; 81] = [
    0, 1108, 2244, 3442, 4750, 5468, 6248, 7113, 8102, 8662, 9282, 9985, 10805, 11276, 11803,
    12407, 13119, 13532, 13997, 14533, 15169, 15540, 15961, 16447, 17026, 17366, 17751, 18199,
    18734, 19049, 19407, 19823, 20323, 20617, 20952, 21343, 21813, 22091, 22407, 22776, 23221,
    23484, 23785, 24135, 24559, 24809, 25096, 25431, 25835, 26075, 26349, 26670, 27058, 27288,
    27551, 27860, 28233, 28454, 28708, 29005, 29365, 29579, 29824, 30111, 30460, 30666, 30903,
    31181, 31519, 31719, 31949, 32219, 32546, 32741, 32964, 33226, 33545, 33734, 33951, 34207,
    34517,
];

/// A normally distributed number for random bits, in the scale of [`NORMAL`].
fn normal(bits: u64) -> i64 {
    let halvings = bits.leading_ones().min(19);
    let within = bits << halvings << 1;
    let step = 4 * halvings as usize + (within >> 62) as usize;
    let (low, high) = (i64::from(NORMAL[step]), i64::from(NORMAL[step + 1]));
    let size = low + (((high - low) * (within << 2 >> 48) as i64) >> 16);
    if bits & 1 == 0 { size } else { -size }
}

/// The binary logarithm with 16 binary places, of which each squaring gives one.
fn log2(number: u64) -> i64 {
    let number = number.max(1);
    let mut mantissa = number << number.leading_zeros() >> 33;
    (0..16).fold(number.ilog2().into(), |log, _| {
        mantissa = (mantissa * mantissa) >> 30;
        let carry = mantissa >> 31;
        mantissa >>= carry;
        2 * log + carry as i64
    })
}

/// A number times a power of two whose exponent has 16 binary places.
fn times_exp2(number: u64, exponent: i64) -> u64 {
    /// ln 2 · 2³⁰.
    const LN_2: u64 = 744_261_118;
    // The Taylor series of eˣ for the fraction, with 30 binary places.
    let x = ((exponent & 0xffff) as u64 * LN_2) >> 16;
    let factor = (1..=7).rev().fold(1 << 30, |sum, n| (1 << 30) + ((sum * x) >> 30) / n);
    let whole = (exponent >> 16).clamp(-80, 40);
    let twice = (u128::from(number) * u128::from(factor)) << 11 >> (40 - whole);
    twice.div_ceil(2).try_into().unwrap_or(u64::MAX)
}

impl fmt::Display for Delay {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Delay::Latency(Latency::Fixed(span)) => write!(f, "{}", Span(span)),
            Delay::Latency(Latency::Uniform(low, high)) => write!(f, "{}", Spans(low, high)),
            Delay::Latency(Latency::LongTail(median)) => write!(f, "{}~", Span(median)),
            Delay::Exponential(mean) => write!(f, "exp({})", Span(mean)),
            Delay::Mixed(mean, variation) => write!(f, "exp({},{variation})", Span(mean)),
            Delay::Percentiles(median, high) => {
                write!(f, "p50={} p99={}", Span(median), Span(high))
            }
        }
    }
}

/// A delay for readers who do not know the notation of distributions.
pub fn delay_in_words(delay: Delay) -> String {
    match delay {
        Delay::Latency(Latency::Fixed(_) | Latency::Uniform(..)) => delay.to_string(),
        Delay::Latency(Latency::LongTail(median)) => format!("median {}, long tail", Span(median)),
        Delay::Exponential(mean) => format!("mean {}, exponential", Span(mean)),
        Delay::Mixed(mean, _) => format!("mean {}, hyperexponential", Span(mean)),
        Delay::Percentiles(median, high) => format!("median {}, p99 {}", Span(median), Span(high)),
    }
}

impl FromStr for Delay {
    type Err = String;
    fn from_str(text: &str) -> Result<Delay, String> {
        units::whole(text, units::delay)
    }
}

/// How often something happens: `80/s`, with up to three decimals. The number is per thousand seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Hash)]
pub struct Rate(pub u64);

impl Rate {
    /// The highest rate.
    pub const MAX: Rate = Rate(100_000_000);

    /// The mean time between two events in nanoseconds.
    pub fn interval(self) -> u64 {
        1_000_000_000_000 / self.0.max(1)
    }

    /// The nearest rate to so many thousandths of events in so many seconds.
    pub fn per(thousandths: u64, seconds: u64) -> Rate {
        Rate(thousandths.saturating_add(seconds / 2) / seconds)
    }
}

/// It is written per second, unless it is the rounded value of a whole number per minute.
impl fmt::Display for Rate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let each_minute = (self.0 * 60 + 500) / 1_000;
        if !each_minute.is_multiple_of(3) && Rate::per(each_minute * 1_000, 60) == *self {
            return write!(f, "{each_minute}/min");
        }
        write!(f, "{}", self.0 / 1_000)?;
        if !self.0.is_multiple_of(1_000) {
            write!(f, ".{}", format!("{:03}", self.0 % 1_000).trim_end_matches('0'))?;
        }
        f.write_str("/s")
    }
}

impl FromStr for Rate {
    type Err = String;
    fn from_str(text: &str) -> Result<Rate, String> {
        units::whole(text, units::rate)
    }
}

/// A factor on the traffic of a load, in percent. It is written `2.5x`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Multiplier(pub u32);

impl Multiplier {
    /// The traffic as it is declared.
    pub const ONE: Multiplier = Multiplier(100);
    pub const MAX: Multiplier = Multiplier(100_000);

    /// The rate of an open load. Like the two below, it stays within what a design can declare.
    pub fn rate(self, rate: Rate) -> Rate {
        Rate((rate.0 * u64::from(self.0) / 100).clamp(1, Rate::MAX.0))
    }

    /// The time between the requests of a regular load.
    pub fn interval(self, interval: Duration) -> Duration {
        Duration(interval.0 * 100 / u64::from(self.0)).clamp(SHORTEST_SPAN, LONGEST_SPAN)
    }

    /// The users of a closed load, to the nearest one.
    pub fn users(self, users: u16) -> u16 {
        ((u32::from(users) * self.0 + 50) / 100).clamp(1, crate::limits::COUNT.into()) as u16
    }

    /// It without its unit: `2.5`.
    pub fn number(self) -> String {
        let decimals = format!(".{:02}", self.0 % 100);
        format!("{}{}", self.0 / 100, decimals.trim_end_matches('0').trim_end_matches('.'))
    }
}

/// The keys of a load's requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keys {
    /// This many keys, uniformly distributed.
    Uniform(u32),
    /// This many keys with a Zipf distribution: the n-th is 1/n as frequent as the first.
    Zipf(u32),
}

impl Keys {
    /// The number of keys.
    pub fn count(self) -> u32 {
        let (Keys::Uniform(count) | Keys::Zipf(count)) = self;
        count
    }

    /// Draws a key, from 0.
    pub fn draw(self, rng: &mut Rng) -> u32 {
        match self {
            Keys::Uniform(1) => 0,
            Keys::Uniform(keys) => rng.below(keys.into()) as u32,
            // Rejection sampling: each power of two is equally likely, and within it n is accepted in proportion
            // to 1/n.
            Keys::Zipf(keys) => loop {
                let low = 1 << rng.below(u64::from(keys.ilog2()) + 1);
                let nth = low + rng.below(low);
                if nth <= u64::from(keys) && rng.below(nth) < low {
                    return nth as u32 - 1;
                }
            },
        }
    }
}

/// When a circuit breaker opens, and for how long.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Trip {
    /// The share of failures.
    pub failures: Ppm,
    /// The number of calls in its window.
    pub calls: u16,
    /// How long it stays open.
    pub reset: Duration,
}

/// The bounds and the target of an autoscaler.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Autoscale {
    /// The least number of replicas, at least 1.
    pub least: u16,
    /// The most, at least as many.
    pub most: u16,
    /// What it aims at, more than 0.
    pub target: Target,
}

/// What an autoscaler aims at.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    /// A utilisation.
    Share(Ppm),
    /// A queue length or a lag for each replica.
    Count(u32),
}

/// A number of things, or a share of those that there are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Portion {
    /// This many.
    Count(u16),
    /// This share.
    Share(Ppm),
}

impl Portion {
    /// How much it is of a whole, in millionths.
    pub fn millionths_of(self, whole: u16) -> u64 {
        match self {
            Portion::Count(count) => u64::from(count) * u64::from(Ppm::ONE.0),
            Portion::Share(share) => u64::from(whole) * u64::from(share.0),
        }
    }

    /// How many it is of a whole, rounded up.
    pub fn ceil_of(self, whole: u16) -> u16 {
        self.millionths_of(whole).div_ceil(Ppm::ONE.0.into()) as u16
    }

    /// How many it is of a whole, rounded down.
    pub fn floor_of(self, whole: u16) -> u16 {
        (self.millionths_of(whole) / u64::from(Ppm::ONE.0)) as u16
    }
}

/// An amount of memory, in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Size(pub u64);

impl Size {
    /// The units with their bytes, the largest first. The first spelling is the canonical one.
    pub(crate) const UNITS: [(&[&str], u64); 7] = [
        (&["GiB", "Gi"], 1 << 30),
        (&["GB", "G"], 1_000_000_000),
        (&["MiB", "Mi"], 1 << 20),
        (&["MB", "M"], 1_000_000),
        (&["KiB", "Ki"], 1 << 10),
        (&["kB", "k"], 1_000),
        (&["B"], 1),
    ];
}

impl fmt::Display for Size {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        let unit = Size::UNITS.iter().find(|(_, bytes)| self.0.is_multiple_of(*bytes));
        unit.map_or(Ok(()), |(names, bytes)| write!(out, "{}{}", self.0 / bytes, names[0]))
    }
}

/// Bursts of a load: a rate for some time, at the end of each period.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Burst {
    /// The rate during a burst.
    pub rate: Rate,
    /// How long a burst lasts: less than the period.
    pub length: Duration,
    /// The period.
    pub every: Duration,
}

/// The centre of a card in pictures: pixels to the right and down from where the layout puts its first card.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pin {
    pub x: i16,
    pub y: i16,
}

impl Pin {
    /// The largest coordinate, with either sign.
    pub const FARTHEST: i16 = 9_999;
}

impl fmt::Display for Pin {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "{},{}", self.x, self.y)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kernel::ids::Seed;
    use kernel::rng::Purpose;

    #[test]
    fn delays_and_rates_are_read_as_they_are_written() {
        for text in [
            "5ms",
            "2..5ms",
            "80ms~",
            "exp(10ms)",
            "exp(10ms,4)",
            "p50=10ms p99=80ms",
            "2..5min",
            "90s..1h",
        ] {
            assert_eq!(text.parse::<Delay>().map(|it| it.to_string()).as_deref(), Ok(text));
        }
        for text in ["80/s", "0.5/s", "12.25/s", "100000/s", "80/min", "1/min"] {
            assert_eq!(text.parse::<Rate>().map(|it| it.to_string()).as_deref(), Ok(text));
        }
        for text in ["exp(10ms,1)", "exp(10ms", "exp()", "exp(2h)", "p50=10ms", "p50=9ms p99=8ms"] {
            assert!(text.parse::<Delay>().is_err(), "{text}");
        }
        for text in ["80", "/s", "-1/s", "0/s", "1e3/s", "100001/s", "0.0001/s"] {
            assert!(text.parse::<Rate>().is_err(), "{text}");
        }
    }

    /// The squared coefficient of variation is the variance divided by the square of the mean.
    #[test]
    fn a_mixture_has_its_mean_and_its_variation() {
        let mut rng = Rng::stream(Seed(7), Purpose::Faults);
        let drawn: Vec<u64> =
            (0..400_000).map(|_| Delay::Mixed(Duration::millis(10), 4).draw(&mut rng).0).collect();
        let mean = drawn.iter().sum::<u64>() / 400_000;
        let squares = drawn.iter().map(|it| it.abs_diff(mean).pow(2)).sum::<u64>() / 400_000;
        assert!((9_800..10_200).contains(&mean), "{mean}");
        assert!((370..430).contains(&(squares * 100 / (mean * mean))), "{squares}");
    }

    /// The quantiles of a log-normal distribution are p50 · (p99 / p50)^(z / 2.326).
    #[test]
    fn a_delay_has_the_percentiles_that_it_names() {
        let mut rng = Rng::stream(Seed(7), Purpose::Faults);
        let delay = Delay::Percentiles(Duration::millis(10), Duration::millis(80));
        let mut drawn: Vec<u64> = (0..400_000).map(|_| delay.draw(&mut rng).0).collect();
        drawn.sort_unstable();
        // The tolerances are four standard errors, in thousandths.
        for (thousandths, expected, tolerance) in [
            (10, 1_250, 22),
            (500, 10_000, 8),
            (900, 31_441, 10),
            (990, 80_000, 22),
            (999, 158_352, 54),
        ] {
            let found = drawn[400 * thousandths];
            assert!(
                found.abs_diff(expected) * 1_000 < expected * tolerance,
                "{thousandths}: {found}"
            );
        }
    }

    #[test]
    fn the_widest_delay_stays_within_a_day() {
        let mut rng = Rng::stream(Seed(7), Purpose::Faults);
        let delay = Delay::Percentiles(Duration(1), Delay::LONGEST);
        assert_eq!((0..100_000).map(|_| delay.draw(&mut rng)).max(), Some(LONGEST_SPAN));
    }
}
