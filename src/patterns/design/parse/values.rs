//! Reads the names and values in the statements of a design.

use std::ops::RangeInclusive;

use crate::blueprint::{AnswerTimes, Arrivals, Keys, Trip};
use crate::delay::Delay;
use crate::language::limits;
use kernel::action::Ppm;
use kernel::quantity::{parse_range, parse_share};
use kernel::time::Duration;
use patterns::common::backoff::{Backoff, Strategy};
use run::syntax::{SyntaxError, Token, Tokens, unknown};

type Read<T> = Result<T, SyntaxError>;

/// The parts of a text between marks, without the spaces around them.
pub fn pieces(whole: Token, mark: char) -> Vec<Token> {
    let mut at = whole.at;
    let piece = |part| {
        let start = at + str::len(part) - part.trim_start().len();
        at += part.len() + mark.len_utf8();
        Token { text: part.trim(), at: start }
    };
    whole.text.split(mark).map(piece).collect()
}

pub fn within(count: usize, what: &str, word: Token) -> Read<()> {
    if count < limits::PARTS {
        return Ok(());
    }
    Err(word.mistake(format!("There are at most {} {what}", limits::PARTS)))
}

/// A name of lower-case letters, digits and hyphens. Nodes have it with a number, so it ends with a
/// letter.
pub fn valid_name(word: Token) -> Read<String> {
    let text = word.text;
    let inner = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    let letter = |c: char| c.is_ascii_lowercase();
    if text.len() <= limits::NAME
        && text.len() >= 2
        && text.chars().all(inner)
        && text.starts_with(letter)
        && text.ends_with(letter)
    {
        return Ok(text.into());
    }
    Err(word.mistake(format!(
        "{} is not a name: it has 2 to {} lower-case letters, with digits and hyphens only inside",
        word.quoted(),
        limits::NAME
    )))
}

/// Reads `1000` or `zipf(1000)`.
pub fn read_keys(word: Token) -> Read<Keys> {
    let inside = word.text.strip_prefix("zipf(").and_then(|rest| rest.strip_suffix(')'));
    let count = read_count(Token { text: inside.unwrap_or(word.text), ..word }, 1..=1_000)?;
    Ok(if inside.is_some() { Keys::Zipf(count) } else { Keys::Uniform(count) })
}

pub fn read_arrivals(words: &mut Tokens) -> Read<Arrivals> {
    let word = words.word("open, every or closed")?;
    match word.text {
        "open" => Ok(Arrivals::Open(words.word("a rate, like 80/s")?.parse()?)),
        "every" => Ok(Arrivals::Every(read_span(words.word("a time, like 10ms")?)?)),
        "closed" => {
            let users = read_count(words.word("a number of users")?, 1..=limits::COUNT)?;
            Ok(Arrivals::Closed(users, Delay::NONE))
        }
        _ => Err(unknown(word, "kind of load", ["open", "every", "closed"])),
    }
}

pub fn read_count(word: Token, bounds: RangeInclusive<u16>) -> Read<u16> {
    let count = word.text.parse().ok().filter(|count| bounds.contains(count));
    let (least, most) = bounds.into_inner();
    count.ok_or_else(|| {
        word.mistake(format!("Expected a number from {least} to {most}, not {}", word.quoted()))
    })
}

/// Reads a span between a tenth of a millisecond and ten minutes.
pub fn read_span(word: Token) -> Read<Duration> {
    let span: Duration = word.parse()?;
    if (Duration::micros(100)..=Duration::secs(600)).contains(&span) {
        return Ok(span);
    }
    Err(word.mistake(format!("{span} is not between 0.1ms and 600s")))
}

/// Reads `30ms`, or `30ms/80ms` with the time that 95 of 100 answers do not exceed.
pub fn read_times(word: Token) -> Read<AnswerTimes> {
    match pieces(word, '/')[..] {
        [median] => Ok(AnswerTimes { median: read_span(median)?, high: None }),
        [median, high] => {
            let times = AnswerTimes { median: read_span(median)?, high: Some(read_span(high)?) };
            let wrong = "The second time is that of slow answers, and cannot be shorter";
            (times.high >= Some(times.median)).then_some(times).ok_or_else(|| high.mistake(wrong))
        }
        _ => Err(word.mistake("Write the median, and what 95 % keep, like 30ms/80ms")),
    }
}

/// Reads the value of a switch, which is on if it has none.
pub fn is_on(value: Token) -> bool {
    !["false", "off", "no", "0"].iter().any(|off| value.text.eq_ignore_ascii_case(off))
}

pub fn read_share(word: Token) -> Read<Ppm> {
    parse_share(word.text).map_err(|message| word.mistake(message))
}

/// Reads one of several words, which stand for the values in the same order.
pub fn read_choice<T: Copy>(word: Token, what: &str, all: &[T], words: &[&str]) -> Read<T> {
    let found = all.iter().zip(words).find(|(_, name)| **name == word.text);
    found.map(|(value, _)| *value).ok_or_else(|| unknown(word, what, words.iter().copied()))
}

/// Reads `full(50ms..1s)`.
pub fn read_backoff(word: Token) -> Read<Backoff> {
    let wrong = || word.mistake(format!("{} is no back-off: write full(50ms..1s)", word.quoted()));
    let (name, range) = word.split('(').ok_or_else(wrong)?;
    let strategy = read_choice(name, "back-off", Strategy::ALL, Strategy::WORDS)?;
    let range = range.text.strip_suffix(')').ok_or_else(wrong)?;
    let (base, cap) = parse_range(range).map_err(|message| word.mistake(message))?;
    Ok(Backoff { strategy, base, cap })
}

/// Reads `50%/20` or `50%/20/5s`.
pub fn read_trip(word: Token) -> Read<Trip> {
    let parts = pieces(word, '/');
    let (failures, calls, reset) = match parts[..] {
        [failures, calls] => (failures, calls, Duration::secs(5)),
        [failures, calls, reset] => (failures, calls, read_span(reset)?),
        _ => return Err(word.mistake(format!("{} is no breaker: write 50%/20/5s", word.quoted()))),
    };
    Ok(Trip { failures: read_share(failures)?, calls: read_count(calls, 1..=1_000)?, reset })
}
