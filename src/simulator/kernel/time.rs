//! Virtual time: instants and durations in whole microseconds, and their syntax.
//!
//! Microseconds are always `u64`. In WebAssembly `usize` has only 32 bits, which would overflow
//! after 71 minutes.

use std::fmt;
use std::ops::{Add, AddAssign, Mul, Sub};
use std::str::FromStr;

/// A virtual time: microseconds since the start of the run. Its alignment saves four bytes in each record.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(C, packed(4))]
pub struct Time(pub u64);

/// A duration in microseconds of virtual time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Duration(pub u64);

impl Time {
    /// The start of every run.
    pub const ZERO: Time = Time(0);
    /// Later than any time that a run can reach.
    pub const NEVER: Time = Time(u64::MAX);

    /// Its microseconds.
    pub fn micros(self) -> u64 {
        self.0
    }

    /// The time since `earlier`, or zero if `earlier` is later.
    pub fn since(self, earlier: Time) -> Duration {
        Duration(self.0.saturating_sub(earlier.0))
    }
}

impl Duration {
    /// No time at all.
    pub const ZERO: Duration = Duration(0);

    /// A duration of `n` microseconds.
    pub const fn micros(n: u64) -> Duration {
        Duration(n)
    }

    /// A duration of `n` milliseconds.
    pub const fn millis(n: u64) -> Duration {
        Duration(n * 1_000)
    }

    /// A duration of `n` seconds.
    pub const fn secs(n: u64) -> Duration {
        Duration(n * 1_000_000)
    }
}

impl Add<Duration> for Time {
    type Output = Time;
    fn add(self, span: Duration) -> Time {
        Time(self.0.saturating_add(span.0))
    }
}

impl AddAssign<Duration> for Time {
    fn add_assign(&mut self, span: Duration) {
        *self = *self + span;
    }
}

impl Sub<Duration> for Time {
    type Output = Time;
    fn sub(self, span: Duration) -> Time {
        Time(self.0.saturating_sub(span.0))
    }
}

impl Mul<u64> for Duration {
    type Output = Duration;
    // It is long in WebAssembly, which has no product of 128 bits.
    #[inline(never)]
    fn mul(self, times: u64) -> Duration {
        Duration(self.0.saturating_mul(times))
    }
}

impl Add for Duration {
    type Output = Duration;
    fn add(self, other: Duration) -> Duration {
        Duration(self.0.saturating_add(other.0))
    }
}

/// Formats a time in seconds with as few decimals as are exact: `1.2s`, `0.000001s`, `3s`.
impl fmt::Display for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        decimal(f, self.0, 1_000_000, 6)?;
        f.write_str("s")
    }
}

/// Formats a duration in the largest unit that needs at most three decimals: `150ms`, `1.5s`, `20us`.
impl fmt::Display for Duration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            us if us >= 1_000_000 && us % 1_000 == 0 => {
                decimal(f, us, 1_000_000, 6)?;
                f.write_str("s")
            }
            us if us >= 1_000 => {
                decimal(f, us, 1_000, 3)?;
                f.write_str("ms")
            }
            0 => f.write_str("0ms"),
            us => write!(f, "{us}us"),
        }
    }
}

/// Writes `value / unit` without trailing zeros.
fn decimal(f: &mut fmt::Formatter<'_>, value: u64, unit: u64, digits: usize) -> fmt::Result {
    write!(f, "{}", value / unit)?;
    let rest = value % unit;
    if rest > 0 {
        let padded = format!("{rest:0digits$}");
        write!(f, ".{}", padded.trim_end_matches('0'))?;
    }
    Ok(())
}

/// Parses `1.2s`, `150ms`, `20us`, `2min` or `1h`. Fractions of a microsecond are an error.
impl FromStr for Duration {
    type Err = String;
    fn from_str(text: &str) -> Result<Duration, String> {
        let bad = || format!("“{text}” is not a time: write it like 1.5s, 150ms or 20us");
        let split = text.find(|c: char| !c.is_ascii_digit() && c != '.').ok_or_else(bad)?;
        let (number, unit) = text.split_at(split);
        let micros_per_unit: u64 = match unit {
            "h" => 3_600_000_000,
            "min" => 60_000_000,
            "s" => 1_000_000,
            "ms" => 1_000,
            "us" => 1,
            "m" | "mins" | "minute" | "minutes" if !number.is_empty() => {
                return Err(format!("“{text}” is not a time: write minutes like {number}min"));
            }
            _ => return Err(bad()),
        };
        let (whole, fraction) = number.split_once('.').unwrap_or((number, "0"));
        let whole: u64 = whole.parse().map_err(|_| bad())?;
        if fraction.is_empty() || fraction.len() > 9 {
            return Err(bad());
        }
        let scaled = fraction.parse::<u64>().map_err(|_| bad())? * micros_per_unit;
        let scale = 10u64.pow(fraction.len() as u32);
        if !scaled.is_multiple_of(scale) {
            return Err(format!("“{text}” is finer than a microsecond"));
        }
        whole
            .checked_mul(micros_per_unit)
            .and_then(|us| us.checked_add(scaled / scale))
            .map(Duration)
            .ok_or_else(|| format!("“{text}” is longer than any run"))
    }
}

/// A time is written like the duration since the start.
impl FromStr for Time {
    type Err = String;
    fn from_str(text: &str) -> Result<Time, String> {
        text.parse::<Duration>().map(|span| Time(span.0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spans_print_in_the_unit_that_reads_best_and_read_back() {
        for (us, text) in [
            (0, "0ms"),
            (20, "20us"),
            (1_000, "1ms"),
            (1_250, "1.25ms"),
            (150_000, "150ms"),
            (1_500_000, "1.5s"),
            (1_500_001, "1500.001ms"),
            (60_000_000, "60s"),
        ] {
            assert_eq!(Duration(us).to_string(), text);
            assert_eq!(text.parse(), Ok(Duration(us)));
        }
    }

    #[test]
    fn instants_print_in_seconds_and_read_back() {
        for (us, text) in [(0, "0s"), (800_000, "0.8s"), (1_200_001, "1.200001s")] {
            assert_eq!(Time(us).to_string(), text);
            assert_eq!(text.parse(), Ok(Time(us)));
        }
    }

    #[test]
    fn minutes_and_hours_are_read_and_print_as_seconds() {
        for (text, printed) in
            [("2min", "120s"), ("1.5h", "5400s"), ("0.999999995h", "3599.999982s")]
        {
            assert_eq!(text.parse::<Time>().map(|it| it.to_string()), Ok(printed.into()));
        }
    }

    #[test]
    fn malformed_times_are_refused() {
        for text in ["", "s", "5", "1.s", ".5s", "1.2.3s", "-1s", "1m", "0.0000001s", "1e3s"] {
            assert!(text.parse::<Duration>().is_err(), "{text}");
        }
        assert!("99999999999999999999s".parse::<Duration>().is_err());
        assert!("18446744073709551615s".parse::<Duration>().is_err());
    }
}
