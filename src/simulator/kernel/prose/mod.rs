//! Lists, counts, durations, rates and shares as sentences have them.
//!
//! These forms are for readers. They are rounded, but never so that something reads as nothing, or a part as the
//! whole. Text that is parsed again uses the exact syntax of [`crate::time`] and [`crate::quantity`] instead, and the
//! notes of handlers spell out their own wording, because digests hash them.

use crate::ids::Names;
use crate::time::{Duration, Time};

#[cfg(test)]
mod tests;

/// `a`, `a and b`, `a, b and c`.
pub fn list(items: &[impl AsRef<str>]) -> String {
    list_at_most(items, usize::MAX)
}

/// A [`list`] of at most this many terms, the last of which counts the rest: `a, b and 3 more`.
pub fn list_at_most(items: &[impl AsRef<str>], terms: usize) -> String {
    series(&mut items.iter().map(AsRef::as_ref), terms, " and ", "")
}

/// `a`, `a or b`, `a, b or c`; with more than this many terms, `a, b or one of 3 more`.
pub fn either(items: &[impl AsRef<str>], terms: usize) -> String {
    series(&mut items.iter().map(AsRef::as_ref), terms, " or ", "one of ")
}

fn series(
    items: &mut dyn ExactSizeIterator<Item = &str>,
    terms: usize,
    conjunction: &str,
    before_rest: &str,
) -> String {
    let named = if items.len() > terms { terms.max(2) - 1 } else { items.len() };
    let rest = items.len() - named;

    let mut text = String::new();
    for (index, item) in items.take(named).enumerate() {
        if index > 0 {
            text += if index + 1 == named && rest == 0 { conjunction } else { ", " };
        }
        text += item;
    }
    if rest > 0 {
        text += &format!("{conjunction}{before_rest}{} more", number(rest));
    }
    text
}

/// Adds a full stop, unless the text ends a sentence already.
pub fn with_full_stop(text: &str) -> String {
    format!("{text}{}", if text.ends_with(['.', '?', '!']) { "" } else { "." })
}

/// Capitalises a text that begins with an ASCII letter.
pub fn capital(words: &str) -> String {
    let mut text = String::from(words);
    if let Some(initial) = text.get_mut(..1) {
        initial.make_ascii_uppercase();
    }
    text
}

/// Capitalises a clause, unless it begins with a node, a block or a value, such as `n0` or `x=1`.
pub fn sentence_case(clause: &str, names: &Names) -> String {
    let first_word = clause.split([' ', ',', ':', '’', '\'']).next().unwrap_or_default();
    let is_word = first_word.chars().all(|c| c.is_lowercase() || c == '-')
        && (first_word.len() > 1 || first_word == "a");
    // The name of a block begins those of its nodes, but so does the article with a node `a0`.
    let is_block = first_word != "a" && names.find(&format!("{first_word}0")).is_some();
    if is_word && !is_block && names.find(first_word).is_none() {
        capital(clause)
    } else {
        clause.into()
    }
}

/// A whole number with its thousands grouped: `12,345`.
pub fn number(value: impl Count) -> String {
    fn grouped(value: u64) -> String {
        match value {
            0..1_000 => value.to_string(),
            _ => format!("{},{:03}", grouped(value / 1_000), value % 1_000),
        }
    }
    grouped(value.get())
}

/// The unsigned integers, in which things are counted.
pub trait Count: Copy {
    /// The same number in the widest type.
    fn get(self) -> u64;
}

macro_rules! impl_count {
    ($($integer:ty),*) => {$(
        impl Count for $integer {
            fn get(self) -> u64 {
                self as u64
            }
        }
    )*};
}

impl_count!(u8, u16, u32, u64, usize);

/// A number with its noun: `1 worker`, `2,000 retries`.
pub fn count(value: impl Count, singular: &str) -> String {
    number(value) + " " + &noun(value, singular)
}

/// A regular noun as it stands after this number.
pub fn noun(value: impl Count, singular: &str) -> String {
    if value.get() == 1 { singular.into() } else { plural(singular) }
}

/// The plural of a regular noun: `keys`, `entries`, `crashes`.
pub fn plural(singular: &str) -> String {
    let (stem, ending) = match singular.as_bytes() {
        [.., b'a' | b'e' | b'o' | b'u', b'y'] => (singular, "s"),
        [.., b'y'] => (&singular[..singular.len() - 1], "ies"),
        [.., b's' | b'x'] | [.., b'c' | b's', b'h'] => (singular, "es"),
        _ => (singular, "s"),
    };
    String::from(stem) + ending
}

/// The form that agrees with a number, such as `is` or `are`.
pub fn agree<'a>(value: impl Count, singular: &'a str, plural: &'a str) -> &'a str {
    if value.get() == 1 { singular } else { plural }
}

/// `once`, `twice`, `3 times`.
pub fn times(value: impl Count) -> String {
    match value.get() {
        1 => "once".into(),
        2 => "twice".into(),
        _ => count(value, "time"),
    }
}

/// A number rounded to this many significant digits, of which there is at least one.
pub fn rounded(value: u64, digits: u32) -> u64 {
    let unit = 10_u64.pow((value.max(1).ilog10() + 1).saturating_sub(digits.max(1)));
    value.saturating_add(unit / 2) / unit * unit
}

/// A number of thousandths: `1,400`, `2.5`.
pub fn decimal(thousandths: u64) -> String {
    number(thousandths / 1_000) + &fraction(thousandths % 1_000 * 1_000, 0)
}

/// Millionths as a point and decimals. Trailing zeros are written only to fill `decimals`.
fn fraction(millionths: u64, decimals: usize) -> String {
    let mut text = format!(".{millionths:06}");
    while text.len() > decimals + 1 && text.ends_with('0') {
        text.pop();
    }
    if text.len() == 1 { String::new() } else { text }
}

/// A time in seconds with three decimals: `1.320 s`.
pub fn clock(at: Time) -> String {
    format!("{}.{:03} s", at.0 / 1_000_000, at.0 % 1_000_000 / 1_000)
}

/// A duration with two digits, or three from 100 ms on: `80 ms`, `1.25 s`.
pub fn duration(Duration(micros): Duration) -> String {
    exact_duration(Duration(rounded(micros, if micros < 100_000 { 2 } else { 3 })))
}

/// A duration with all its digits, for a bound that rounding would move: `12.5 ms`.
pub fn exact_duration(Duration(micros): Duration) -> String {
    match micros {
        0..1_000_000 => decimal(micros) + " ms",
        _ => seconds(micros, 0),
    }
}

/// Two durations that a sentence contrasts. They get more digits if they would read alike.
pub fn durations(pair: [Duration; 2]) -> [String; 2] {
    let with_digits = |digits| pair.map(|Duration(micros)| Duration(rounded(micros, digits)));
    match pair.map(duration) {
        [first, second] if first == second && pair[0] != pair[1] => {
            let distinct = (3..20).map(with_digits).find(|[first, second]| first != second);
            distinct.unwrap_or(pair).map(exact_duration)
        }
        texts => texts,
    }
}

/// A time of a run, to a hundredth of a second: `4.15 s`. Only the start is `0.00 s`.
pub fn time(at: Time) -> String {
    let [_, text] = distinct_times([Time::ZERO, at]);
    text
}

/// `from 2.00 s to 4.50 s`, with more decimals if the two would read alike.
pub fn interval(from: Time, to: Time) -> String {
    let [from, to] = distinct_times([from, to]);
    format!("from {from} to {to}")
}

fn distinct_times(pair: [Time; 2]) -> [String; 2] {
    let exact = pair.map(Time::micros);
    let to_unit = |unit: u64| exact.map(|micros| micros.saturating_add(unit / 2) / unit * unit);
    let is_faithful = |shown: &[u64; 2]| {
        (shown[0] == shown[1]) == (exact[0] == exact[1]) && (shown[0] == 0) == (exact[0] == 0)
    };
    let shown = [10_000, 1_000, 100, 10].into_iter().map(to_unit).find(is_faithful);
    shown.unwrap_or(exact).map(|micros| seconds(micros, 2))
}

fn seconds(micros: u64, decimals: usize) -> String {
    format!("{}{} s", micros / 1_000_000, fraction(micros % 1_000_000, decimals))
}

/// A rate in thousandths a second: `1,400/s`, `2.5/s`.
pub fn rate(thousandths: u64) -> String {
    decimal(thousandths) + "/s"
}

/// A part of a whole in percent: `50%`. Near both ends it has tenths, which are rounded down: `99.6%`.
pub fn share(part: u64, whole: u64) -> String {
    match part.saturating_mul(1_000) / whole.max(1) {
        0 if part > 0 => "less than 0.1%".into(),
        thousandths @ 50..950 => format!("{}%", (thousandths + 5) / 10),
        thousandths => decimal(thousandths.saturating_mul(100)) + "%",
    }
}

/// The name of an edge, such as `api -> db`, with the arrow that sentences use.
pub fn edge(name: &str) -> String {
    name.replace(" -> ", " → ")
}
