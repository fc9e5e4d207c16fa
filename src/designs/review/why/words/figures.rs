//! Figures as sentences have them.

use kernel::dist::Latency;
use kernel::time::{Duration, Time};
use language::quantity::Delay;

use crate::why::evidence::{Tally, Window};

/// A duration with two or three digits: `80 ms`, `1.25 s`.
pub fn duration(Duration(micros): Duration) -> String {
    let unit =
        10_u64.pow(micros.max(1).ilog10().saturating_sub(if micros < 999_500 { 1 } else { 2 }));
    let unit = if (100_000..999_500).contains(&micros) { 1_000 } else { unit };
    match (micros + unit / 2) / unit * unit {
        micros @ 0..1_000_000 => {
            format!("{} ms", Time(micros * 1_000).to_string().trim_end_matches('s'))
        }
        micros => format!("{} s", Time(micros).to_string().trim_end_matches('s')),
    }
}

/// A time in seconds, to a hundredth: `4.15 s`.
pub fn time(Time(micros): Time) -> String {
    let hundredths = micros.saturating_add(5_000) / 10_000;
    format!("{}.{:02} s", hundredths / 100, hundredths % 100)
}

/// A delay: like a duration if it is fixed, and otherwise as a design writes it.
pub(super) fn delay(delay: Delay) -> String {
    match delay {
        Delay::Latency(Latency::Fixed(fixed)) => duration(fixed),
        _ => delay.to_string(),
    }
}

/// A number with its noun: `1 worker`, `16 workers`.
pub fn count(number: impl TryInto<u64>, noun: &str) -> String {
    match number.try_into().unwrap_or(0) {
        1 => format!("1 {noun}"),
        number => format!("{number} {noun}s"),
    }
}

/// `once`, `twice`, `3 times`.
pub fn times(number: usize) -> String {
    match number {
        1 => "once".into(),
        2 => "twice".into(),
        number => format!("{number} times"),
    }
}

/// The rate of a tally: `1.7/s`, `80/s`.
pub(super) fn rate(tally: Tally) -> String {
    match tally.tenths_per_second() {
        tenths if tenths >= 100 || tenths.is_multiple_of(10) => format!("{}/s", (tenths + 5) / 10),
        tenths => format!("{}.{}/s", tenths / 10, tenths % 10),
    }
}

/// `from 2.00 s to 4.50 s`.
pub(super) fn during(window: Window) -> String {
    format!("from {} to {}", time(window.from), time(window.to))
}

/// `a`, `a and b`, `a, b and c`; of a long list only the first ones.
pub fn list(items: &[&str]) -> String {
    match items {
        [] => String::new(),
        [only] => (*only).into(),
        [a, b, rest @ ..] if rest.len() > 2 => format!("{a}, {b} and {} more", rest.len()),
        [most @ .., last] => format!("{} and {last}", most.join(", ")),
    }
}
