//! Formats numbers and times for labels. The length of a text changes as little as possible.
//!
//! For the exact formats in scenarios see [`kernel::time`].

pub mod decimal;
pub mod markdown;
pub(crate) mod wrap;

use decimal::decimal;
use kernel::ids::{Names, NodeId};
use kernel::prose;
pub use kernel::prose::{capital, clock};
use kernel::time::Duration;

/// A span with about three digits: `850 µs`, `8.2 ms`, `150 ms`, `1.32 s`.
pub fn span(span: Duration) -> String {
    match span.0 {
        us @ 0..1_000 => format!("{us} µs"),
        us @ 1_000..10_000 => format!("{} ms", short(us as f64 / 1e3, 1)),
        us @ 10_000..1_000_000 => format!("{} ms", us / 1_000),
        us => format!("{} s", short(us as f64 / 1e6, 2)),
    }
}

/// Whether a text contains the name of a node.
pub fn mentions(text: &str, name: &str) -> bool {
    text.split(name).skip(1).any(|after| !after.starts_with(char::is_alphanumeric))
}

/// Settings in one line of at most so many characters. Those that have no room are counted.
pub fn fitting(settings: &[String], characters: usize) -> String {
    let line = |shown: usize| match (shown, settings.len() - shown) {
        (_, 0) => settings.join(" · "),
        (0, 1) => "1 changed setting".into(),
        (0, hidden) => format!("{hidden} changed settings"),
        (_, hidden) => format!("{} · and {hidden} more", settings[..shown].join(" · ")),
    };
    let mut lines = (0..=settings.len()).rev().map(line);
    lines.find(|line| line.chars().count() <= characters).unwrap_or_default()
}

/// A playback speed: `0.1×`, `100×`.
pub fn speed(times: f64) -> String {
    format!("{}×", short(times, 3))
}

/// A number with separators: `12,345`.
pub fn count(n: u64) -> String {
    prose::number(n)
}

/// An identifier as words: `BackingOff` becomes `backing off`.
pub fn words(name: &str) -> String {
    let mut words = String::with_capacity(name.len() + 2);
    let mut before = ' ';
    for c in name.chars() {
        if c.is_ascii_uppercase() && before.is_ascii_lowercase() {
            words.push(' ');
        }
        words.push(c.to_ascii_lowercase());
        before = c;
    }
    words
}

/// Two nodes as a direction: `n0 → n2`.
pub fn way(from: NodeId, to: NodeId, names: &Names) -> String {
    format!("{} → {}", names.of(from), names.of(to))
}

/// A number with at most this many decimals, without trailing zeros.
pub fn short(number: f64, decimals: u32) -> String {
    let text = decimal(number, decimals).to_string();
    if !text.contains('.') {
        return text;
    }
    text.trim_end_matches('0').trim_end_matches('.').to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use kernel::time::Time;

    #[test]
    fn a_list_that_is_too_long_says_how_much_is_left_out() {
        let words = ["without outbox", "consumers=3", "latency=10ms"].map(str::to_string);
        assert_eq!(fitting(&words, 44), "without outbox · consumers=3 · latency=10ms");
        assert_eq!(fitting(&words, 42), "without outbox · consumers=3 · and 1 more");
        assert_eq!(fitting(&words, 30), "without outbox · and 2 more");
        assert_eq!(fitting(&words, 26), "3 changed settings");
        assert_eq!(fitting(&words, 3), "");
        assert_eq!(fitting(&[], 3), "");
    }

    #[test]
    fn the_clock_always_has_three_decimals() {
        assert_eq!(clock(Time(1_320_000)), "1.320 s");
        assert_eq!(clock(Time(0)), "0.000 s");
        assert_eq!(clock(Time(61_000_999)), "61.000 s");
    }

    #[test]
    fn spans_are_short() {
        for (us, text) in
            [(0, "0 µs"), (850, "850 µs"), (8_200, "8.2 ms"), (9_000, "9 ms"), (150_400, "150 ms")]
        {
            assert_eq!(span(Duration(us)), text);
        }
        assert_eq!(span(Duration(1_320_000)), "1.32 s");
        assert_eq!(span(Duration(2_000_000)), "2 s");
    }

    #[test]
    fn names_are_read_as_words() {
        let read = ["Follower", "BackingOff", "HalfOpen", "In doubt", "CP"].map(words);
        assert_eq!(read, ["follower", "backing off", "half open", "in doubt", "cp"]);
    }

    #[test]
    fn speeds_and_counts_read_well() {
        assert_eq!([speed(0.1), speed(100.0), speed(0.05)], ["0.1×", "100×", "0.05×"]);
        assert_eq!(
            [count(0), count(999), count(1_000), count(12_345_678)],
            ["0", "999", "1,000", "12,345,678"]
        );
    }
}
