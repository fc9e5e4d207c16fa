//! Reads and writes the values of settings.

use std::fmt;

use common::backoff::{Backoff, Strategy};
use kernel::time::Duration;
use pattern::diagnostic::Located;
use pattern::editor::AnswerTimes;
use pattern::view::join;

use super::scan::{Cursor, Read, canonical};
use super::settings::{Spec, Syntax, Value};
use super::tree::{Name, Position};
use super::units::{self, RANGE, SHORTEST_SPAN, count, integer, rate, share, span};
use crate::limits;
use crate::profiles::{self, Profile};
use crate::quantity::{
    Autoscale, Burst, Keys, LONGEST_SPAN, Pin, Portion, Span, Spans, Target, Trip,
};

/// Reads a text that is one value, and stands at this position.
pub fn parse(syntax: Syntax, text: &str, position: Position) -> Result<Value, Located> {
    let mut cursor = Cursor::new(text, position);
    let value = match syntax {
        Syntax::Flag if cursor.is_empty() => Value::Flag(true),
        _ => read(&mut cursor, syntax, "choice", &[])?,
    };
    cursor.is_empty().then_some(value).ok_or_else(|| cursor.expected("the end of the value"))
}

/// The setting of a table that has this key or alias, in any of their spellings.
pub fn lookup(table: &'static [Spec], key: &str) -> Option<&'static Spec> {
    let key = canonical(key);
    table.iter().find(|it| it.about.key == key || it.aliases.contains(&key.as_str()))
}

/// Reads the value of a key. The keys of the table end a list of names.
pub(super) fn read(
    cursor: &mut Cursor,
    syntax: Syntax,
    key: &str,
    table: &'static [Spec],
) -> Read<Value> {
    Ok(match syntax {
        Syntax::Flag => Value::Flag(flag(cursor).ok_or_else(|| cursor.expected("true or false"))?),
        Syntax::Number(least, most) => Value::Number(integer(cursor, least, most)?),
        Syntax::Span => Value::Span(span(cursor)?),
        Syntax::Spans => Value::Spans(units::range(cursor, (SHORTEST_SPAN, LONGEST_SPAN))?),
        Syntax::Delay => Value::Delay(units::delay(cursor)?),
        Syntax::Share => Value::Share(share(cursor)?),
        Syntax::Rate => Value::Rate(rate(cursor)?),
        Syntax::Choice(words) => Value::Choice(cursor.choice(key, words)?),
        Syntax::Choices(words) => Value::Choices(choices(cursor, key, words, table)?),
        Syntax::Keys => Value::Keys(keys(cursor)?),
        Syntax::Backoff => Value::Backoff(backoff(cursor)?),
        Syntax::Breaker => Value::Breaker(breaker(cursor)?),
        Syntax::Times => Value::Times(times(cursor)?),
        Syntax::Event => Value::Event(cursor.dotted("an event like events.placed")?),
        Syntax::Name => Value::Name(cursor.name("a name")?),
        Syntax::Names => Value::Names(names(cursor, table)?),
        Syntax::Products(keyword) => Value::Products(products(cursor, keyword, table)?),
        Syntax::Label => Value::Label(label(cursor)?),
        Syntax::Autoscale => Value::Autoscale(autoscale(cursor)?),
        Syntax::Portion(least) => Value::Portion(portion(cursor, least)?),
        Syntax::Pins => Value::Pins(pins(cursor)?),
        Syntax::Size => Value::Size(units::size(cursor)?),
        Syntax::RateOver => {
            Value::RateOver((rate(cursor)?, span_after(cursor, "over", "500/s over 60s")?))
        }
        Syntax::Burst => Value::Burst(burst(cursor)?),
    })
}

/// Takes the value of a flag if one is next.
pub(super) fn flag(cursor: &mut Cursor) -> Option<bool> {
    cursor.attempt(|it| match canonical(it.word()).as_str() {
        "true" | "on" | "yes" | "1" => Some(true),
        "false" | "off" | "no" | "0" => Some(false),
        _ => None,
    })
}

/// Checks that a part of a value was found.
pub(super) fn needs(found: bool, cursor: &Cursor, part: &str, example: &str) -> Read<()> {
    found.ok_or_else(|| cursor.expected(&format!("“{part}” as in {example}")))
}

/// Reads a word and a time.
pub(super) fn span_after(cursor: &mut Cursor, word: &str, example: &str) -> Read<Duration> {
    needs(cursor.keyword(word), cursor, word, example)?;
    span(cursor)
}

fn keys(cursor: &mut Cursor) -> Read<Keys> {
    let count = |cursor: &mut Cursor| integer(cursor, 1, limits::KEYS.into()).map(|it| it as u32);
    if !cursor.rest().starts_with(char::is_alphabetic) {
        return count(cursor).map(Keys::Uniform);
    }
    let kind = [Keys::Uniform, Keys::Zipf][cursor.choice("distribution", &["uniform", "zipf"])?];
    needs(cursor.eat("("), cursor, "(", "zipf(1000)")?;
    let keys = kind(count(cursor)?);
    cursor.expect(")").map(|()| keys)
}

/// Reads `full(50ms..1s)`, a strategy alone for that range, or a time alone for a fixed wait.
fn backoff(cursor: &mut Cursor) -> Read<Backoff> {
    if cursor.rest().starts_with(|c: char| c.is_ascii_digit()) {
        let base = units::moment(cursor)?;
        return Ok(Backoff { strategy: Strategy::Fixed, base, cap: base });
    }
    // Additive jitter, the last strategy, needs a spread, which designs do not have.
    let words = &Strategy::WORDS[..Strategy::Additive as usize];
    let strategy = Strategy::ALL[cursor.choice("back-off", words)?];
    let (mut base, mut cap) = (Duration::millis(50), Duration::secs(1));
    if cursor.eat("(") {
        (base, cap) = units::range(cursor, (Duration::ZERO, Backoff::UNCAPPED))?;
        cursor.expect(")")?;
    }
    if !waits(strategy) {
        (base, cap) = (Duration::ZERO, Duration::ZERO);
    }
    Ok(Backoff { strategy, base, cap })
}

fn waits(strategy: Strategy) -> bool {
    !matches!(strategy, Strategy::None | Strategy::Immediate)
}

fn breaker(cursor: &mut Cursor) -> Read<Trip> {
    if !units::is_share(*cursor) {
        return Err(cursor.expected("a breaker like 50%/20/5s"));
    }
    let failures = share(cursor)?;
    let calls = if cursor.eat("/") { count(cursor, 1_000)? } else { 20 };
    let reset = if cursor.eat("/") { span(cursor)? } else { Duration::secs(5) };
    Ok(Trip { failures, calls, reset })
}

fn times(cursor: &mut Cursor) -> Read<AnswerTimes> {
    let median = span(cursor)?;
    let has_high = cursor.eat("/");
    let start = *cursor;
    match has_high.then(|| span(cursor)).transpose()? {
        Some(high) if high < median => {
            Err(start.error("The second time is the p95, and cannot be shorter"))
        }
        high => Ok(AnswerTimes { median, high }),
    }
}

/// Takes a comma that continues a list, rather than separating two settings.
fn list_goes_on(cursor: &mut Cursor, is_key: impl Fn(&str) -> bool) -> bool {
    let goes_on = |next: &mut Cursor| {
        let comma = next.eat(",");
        let (spaced, word) = (!next.touches(), next.word());
        let is_setting = next.is_at(&['=', ':']) || (spaced && is_key(word));
        comma && !word.is_empty() && !is_setting
    };
    cursor.peek(goes_on) && cursor.eat(",")
}

fn choices(
    cursor: &mut Cursor,
    key: &str,
    words: &[&str],
    table: &'static [Spec],
) -> Read<Vec<usize>> {
    let mut chosen = vec![cursor.choice(key, words)?];
    while list_goes_on(cursor, |word| !words.contains(&word) && lookup(table, word).is_some()) {
        chosen.push(cursor.choice(key, words)?);
    }
    Ok((0..words.len()).filter(|index| chosen.contains(index)).collect())
}

fn names(cursor: &mut Cursor, table: &'static [Spec]) -> Read<Vec<Name>> {
    let most = limits::REGIONS * usize::from(limits::ZONES);
    let mut names = vec![cursor.name("a name")?];
    while list_goes_on(cursor, |word| lookup(table, word).is_some()) {
        if names.len() == most {
            return Err(cursor.error(format!("A list has at most {most} names")));
        }
        names.push(cursor.name("a name")?);
    }
    Ok(names)
}

fn products(
    cursor: &mut Cursor,
    keyword: &str,
    table: &'static [Spec],
) -> Read<Vec<&'static Profile>> {
    let product = |name: &Name| {
        profiles::find_for(keyword, &name.text).map_err(|message| name.position.locate(message))
    };
    names(cursor, table)?.iter().map(product).collect()
}

fn label(cursor: &mut Cursor) -> Read<String> {
    let start = *cursor;
    let text = match cursor.opening_mark() {
        None => cursor.take(|c| !c.is_whitespace() && !matches!(c, ',' | ';')),
        Some(closing) => {
            // Within curly marks, a second opening one shows that the first was not closed.
            let text = cursor.take(|c| !closing.contains(&c) && (closing == ['"'] || c != '“'));
            if !closing.iter().any(|mark| cursor.eat(&mark.to_string())) {
                return Err(start.error("Close this label with a quotation mark"));
            }
            text.trim_end()
        }
    };
    if !(1..=limits::NAME).contains(&text.chars().count())
        || text.contains(|c: char| c == '"' || c.is_control())
    {
        let most = limits::NAME;
        return Err(start.error(format!(
            "Write a label of 1 to {most} characters, without quotation marks inside"
        )));
    }
    Ok(text.into())
}

fn autoscale(cursor: &mut Cursor) -> Read<Autoscale> {
    const EXAMPLE: &str = "3..12 at 70%";
    let least = count(cursor, limits::NODES as u16)?;
    needs(cursor.eat_any(&RANGE), cursor, "..", EXAMPLE)?;
    let most = integer(cursor, least.into(), limits::NODES as i64)? as u16;
    needs(cursor.keyword("at") || cursor.eat("@"), cursor, "at", EXAMPLE)?;
    let start = *cursor;
    let target = match units::is_share(start) {
        true => Target::Share(share(cursor)?),
        false => Target::Count(integer(cursor, 1, 1_000_000)? as u32),
    };
    if matches!(target, Target::Share(share) if share.0 == 0) {
        return Err(start.expected("a target above 0%"));
    }
    Ok(Autoscale { least, most, target })
}

fn portion(cursor: &mut Cursor, least: u16) -> Read<Portion> {
    let start = *cursor;
    if !units::is_share(start) {
        return Ok(Portion::Count(integer(cursor, least.into(), limits::NODES as i64)? as u16));
    }
    match share(cursor)? {
        share if share.0 == 0 && least > 0 => Err(start.expected("a share above 0%")),
        share => Ok(Portion::Share(share)),
    }
}

fn pins(cursor: &mut Cursor) -> Read<Vec<Pin>> {
    let farthest = i64::from(Pin::FARTHEST);
    let mut pins = Vec::new();
    while pins.is_empty() || cursor.eat("/") {
        if pins.len() == limits::REGIONS {
            return Err(cursor.error("A block has at most one position for each region"));
        }

        let x = integer(cursor, -farthest, farthest)? as i16;
        needs(cursor.eat(","), cursor, ",", "480,-120")?;
        let y = integer(cursor, -farthest, farthest)? as i16;
        pins.push(Pin { x, y });
    }
    Ok(pins)
}

fn burst(cursor: &mut Cursor) -> Read<Burst> {
    const EXAMPLE: &str = "500/s for 5s every 30s";
    let (rate, length) = (rate(cursor)?, span_after(cursor, "for", EXAMPLE)?);
    let start = *cursor;
    let every = span_after(cursor, "every", EXAMPLE)?;
    if length >= every {
        return Err(
            start.error(format!("Write a period that is longer than the burst, as in {EXAMPLE}"))
        );
    }
    Ok(Burst { rate, length, every })
}

/// The canonical text of a value. That of a flag is `on`, or empty.
pub fn print(syntax: Syntax, value: &Value) -> String {
    let text = |it: &dyn fmt::Display| it.to_string();
    match value {
        Value::Flag(on) => if *on { "on" } else { "" }.into(),
        Value::Number(number) => text(number),
        Value::Span(span) => text(&Span(*span)),
        Value::Spans((low, high)) => text(&Spans(*low, *high)),
        Value::Delay(delay) => text(delay),
        Value::Share(share) => text(share),
        Value::Rate(rate) => text(rate),
        Value::Choice(index) => {
            let words = if let Syntax::Choice(words) = syntax { words } else { &[] };
            text(words.get(*index).unwrap_or(&""))
        }
        Value::Choices(indexes) => {
            let words = if let Syntax::Choices(words) = syntax { words } else { &[] };
            join(indexes.iter().filter_map(|index| words.get(*index)), ",")
        }
        Value::Keys(Keys::Uniform(count)) => text(count),
        Value::Keys(Keys::Zipf(count)) => format!("zipf({count})"),
        Value::Backoff(it) if !waits(it.strategy) => it.strategy.word().into(),
        Value::Backoff(it) => format!("{}({})", it.strategy.word(), Spans(it.base, it.cap)),
        Value::Breaker(it) => format!("{}/{}/{}", it.failures, it.calls, Span(it.reset)),
        Value::Times(it) => join([it.median].into_iter().chain(it.high).map(Span), "/"),
        Value::Event((broker, event)) => format!("{broker}.{event}"),
        Value::Name(name) => name.text.clone(),
        Value::Names(names) => join(names.iter().map(|it| &it.text), ","),
        Value::Products(products) => join(products.iter().map(|product| product.name), ","),
        Value::Label(label) if label.chars().all(char::is_alphanumeric) => label.clone(),
        Value::Label(label) => format!("\"{label}\""),
        Value::Autoscale(Autoscale { least, most, target }) => match target {
            Target::Share(share) => format!("{least}..{most} at {share}"),
            Target::Count(count) => format!("{least}..{most} at {count}"),
        },
        Value::Portion(Portion::Count(count)) => text(count),
        Value::Portion(Portion::Share(share)) => text(share),
        Value::Pins(pins) => join(pins.iter(), "/"),
        Value::Size(size) => text(size),
        Value::RateOver((rate, span)) => format!("{rate} over {}", Span(*span)),
        Value::Burst(it) => format!("{} for {} every {}", it.rate, Span(it.length), Span(it.every)),
    }
}
