//! Figures as sentences have them.

use kernel::dist::Latency;
use kernel::time::{Duration, Time};
use language::quantity::Delay;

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

/// So many tenths: `1.7`, `12`.
pub fn tenths(tenths: u64) -> String {
    match tenths {
        _ if tenths >= 100 || tenths.is_multiple_of(10) => ((tenths + 5) / 10).to_string(),
        _ => format!("{}.{}", tenths / 10, tenths % 10),
    }
}

/// So many in a time, in tenths a second.
pub fn per_second(count: u32, span: Duration) -> u64 {
    u64::from(count) * 10_000_000 / span.0.max(1)
}

/// The same in words: `80/s`.
pub fn rate(count: u32, span: Duration) -> String {
    format!("{}/s", tenths(per_second(count, span)))
}

/// A share in percent.
pub fn percent(part: impl Into<u64>, whole: impl Into<u64>) -> u64 {
    part.into() * 100 / whole.into().max(1)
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
