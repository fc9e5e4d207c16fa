//! Random durations and rates, and how they are written.

use std::fmt;
use std::str::FromStr;

use kernel::action::Ppm;
use kernel::dist::Latency;
use kernel::quantity::LONGEST_LATENCY;
use kernel::rng::Rng;
use kernel::time::Duration;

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
}

impl Delay {
    /// No time at all.
    pub const NONE: Delay = Delay::Latency(Latency::Fixed(Duration::ZERO));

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
        }
    }
}

impl fmt::Display for Delay {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Delay::Latency(latency) => write!(f, "{latency}"),
            Delay::Exponential(mean) => write!(f, "exp({mean})"),
            Delay::Mixed(mean, variation) => write!(f, "exp({mean},{variation})"),
        }
    }
}

impl FromStr for Delay {
    type Err = String;
    fn from_str(text: &str) -> Result<Delay, String> {
        let inside = text.strip_prefix("exp(").and_then(|rest| rest.strip_suffix(')'));
        let Some(inside) = inside else { return text.parse().map(Delay::Latency) };
        let (mean, variation) = match inside.split_once(',') {
            None => (inside, None),
            Some((mean, variation)) => {
                let variation = variation.parse().ok().filter(|it| (2..=100).contains(it));
                let wrong = || format!("“{text}” needs a variation from 2 to 100, like exp(5ms,4)");
                (mean, Some(variation.ok_or_else(wrong)?))
            }
        };
        let mean: Duration = mean.parse()?;
        if mean > LONGEST_LATENCY {
            return Err(format!("A mean is at most {LONGEST_LATENCY}"));
        }
        Ok(variation.map_or(Delay::Exponential(mean), |it| Delay::Mixed(mean, it)))
    }
}

/// How often something happens: `80/s`, with up to three decimals. The number is per thousand seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Rate(pub u64);

impl Rate {
    /// The highest rate.
    pub const MAX: Rate = Rate(100_000_000);

    /// The mean time between two events in nanoseconds.
    pub fn interval(self) -> u64 {
        1_000_000_000_000 / self.0.max(1)
    }
}

impl fmt::Display for Rate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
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
        let bad = || format!("“{text}” is not a rate: write it like 80/s");
        let number = text.strip_suffix("/s").ok_or_else(bad)?;
        let (whole, decimals) = number.split_once('.').unwrap_or((number, "0"));
        let digits = |part: &str| !part.is_empty() && part.bytes().all(|b| b.is_ascii_digit());
        if !digits(whole) || !digits(decimals) || whole.len() > 6 || decimals.len() > 3 {
            return Err(bad());
        }
        let rate = Rate(format!("{whole}{decimals:0<3}").parse().map_err(|_| bad())?);
        if rate > Rate::MAX || rate.0 == 0 {
            return Err(format!("A rate is more than 0/s and at most {}, not {text}", Rate::MAX));
        }
        Ok(rate)
    }
}

impl PartialOrd for Rate {
    fn partial_cmp(&self, other: &Rate) -> Option<std::cmp::Ordering> {
        self.0.partial_cmp(&other.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kernel::ids::Seed;
    use kernel::rng::Purpose;

    #[test]
    fn delays_and_rates_are_read_as_they_are_written() {
        for text in ["5ms", "2..5ms", "80ms~", "exp(10ms)", "exp(10ms,4)"] {
            assert_eq!(text.parse::<Delay>().map(|it| it.to_string()).as_deref(), Ok(text));
        }
        for text in ["80/s", "0.5/s", "12.25/s", "100000/s"] {
            assert_eq!(text.parse::<Rate>().map(|it| it.to_string()).as_deref(), Ok(text));
        }
        for text in ["exp(10ms,1)", "exp(10ms", "exp()", "exp(2h)", "exp(90s)"] {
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
}
