//! Reads numbers and their units: counts, shares, times, rates and delays.

use kernel::action::Ppm;
use kernel::dist::Latency;
use kernel::time::Duration;

use super::scan::{Cursor, Read};
use super::tree::Position;
use crate::quantity::{Delay, LONGEST_SPAN, Multiplier, Rate, Size, Span};

/// Numbers are read in billionths.
const ONE: u128 = 1_000_000_000;

/// The shortest time of a setting.
pub const SHORTEST_SPAN: Duration = Duration::micros(100);

/// The units of time, with their microseconds.
const UNITS: [(&[&str], u64); 6] = [
    (&["us", "µs", "μs", "microsecond", "microseconds"], 1),
    (&["ms", "msec", "millis", "millisecond", "milliseconds"], 1_000),
    (&["s", "sec", "secs", "second", "seconds"], 1_000_000),
    (&["m", "min", "mins", "minute", "minutes"], 60_000_000),
    (&["h", "hr", "hrs", "hour", "hours"], 3_600_000_000),
    (&["d", "day", "days"], 86_400_000_000),
];

/// What stands between the ends of a range.
pub const RANGE: [&str; 4] = ["..", "-", "–", "…"];

/// Reads a text that is one value. The error is a sentence.
pub fn whole<T>(text: &str, read: fn(&mut Cursor) -> Read<T>) -> Result<T, String> {
    let mut cursor = Cursor::new(text, Position::default());
    read(&mut cursor).and_then(|it| cursor.end().map(|()| it)).map_err(|it| it.message.to_string())
}

/// Takes `100_000` or `0.25`, in billionths. What is too large saturates.
fn number(cursor: &mut Cursor) -> Option<u128> {
    let digits = |text: &str| {
        let length = text.bytes().take_while(|b| b.is_ascii_digit() || *b == b'_').count();
        text.starts_with(|c: char| c.is_ascii_digit()).then_some(length)
    };
    let rest = cursor.rest();
    let whole = digits(rest)?;
    let fraction = rest[whole..].strip_prefix('.').and_then(digits).map_or(0, |it| it + 1);
    let decimals = rest[whole..whole + fraction].bytes().filter(u8::is_ascii_digit).count();
    let scale = 10u128.pow(9usize.checked_sub(decimals)? as u32);
    let digits = cursor.advance(whole + fraction).bytes().filter(u8::is_ascii_digit);
    let append = |sum: u128, digit| sum.saturating_mul(10).saturating_add(u128::from(digit - b'0'));
    Some(digits.fold(0, append).saturating_mul(scale))
}

/// The digits and points that are next, without the points of a range.
fn numeral<'a>(cursor: &Cursor<'a>) -> &'a str {
    let rest = cursor.rest().split("..").next().unwrap_or_default();
    rest.split(|c: char| !c.is_ascii_digit() && c != '.').next().unwrap_or_default()
}

/// Whether the points of a numeral stand where much of Europe separates thousands, as in `1.000` or `12.500.000`.
fn has_thousands(numeral: &str) -> bool {
    let Some((first, others)) = numeral.split_once('.') else { return false };
    (1..=3).contains(&first.len())
        && !first.starts_with('0')
        && others.split('.').all(|group| group.len() == 3)
}

/// Rejects a number such as the one in `1.500ms`, which may have decimals or thousands. It begins at `start`, and its unit
/// ends at `end`. The printer writes no decimals that end with 0, so saved work and links always pass.
fn unambiguous(start: Cursor, end: &Cursor) -> Read<()> {
    let numeral = numeral(&start);
    if !has_thousands(numeral) || !numeral.ends_with('0') {
        return Ok(());
    }
    let written = start.rest()[..start.rest().len() - end.rest().len()].trim_end();
    let unit = written.get(numeral.len()..).unwrap_or_default();
    let decimal = numeral.trim_end_matches('0').trim_end_matches('.');
    let thousands = numeral.replace('.', "");
    Err(start
        .error(format!("“{written}” is ambiguous: write {thousands}{unit} or {decimal}{unit}")))
}

/// Takes `1.000` as a thousand, in billionths. That is what it means where there can be no decimals.
fn thousands(cursor: &mut Cursor) -> Option<u128> {
    cursor.attempt(|ahead| {
        let numeral = ahead.advance(numeral(ahead).len());
        let has_factor = ahead.touches() && ahead.is_at(&['k', 'K', 'M']);
        if !has_thousands(numeral) || has_factor {
            return None;
        }
        numeral.replace('.', "").parse::<u128>().ok()?.checked_mul(ONE)
    })
}

/// Takes a number that may end with `k` or `M`, in billionths.
fn amount(cursor: &mut Cursor) -> Option<u128> {
    let number = number(cursor)?;
    let factor = match cursor.touches() {
        true if cursor.eat_any(&["k", "K"]) => 1_000,
        true if cursor.eat("M") => 1_000_000,
        _ => 1,
    };
    Some(number.saturating_mul(factor))
}

/// Takes a unit of time, and returns its microseconds.
fn unit(cursor: &mut Cursor) -> Option<u64> {
    cursor.attempt(|it| {
        let word = it.take(char::is_alphabetic);
        UNITS.iter().find(|unit| unit.0.contains(&word)).map(|unit| unit.1)
    })
}

/// Reads a whole number within bounds.
pub fn integer(cursor: &mut Cursor, least: i64, most: i64) -> Read<i64> {
    let found = cursor.attempt(|it| {
        let negative = !it.eat("+") && it.eat_any(&["-", "−"]);
        let size = thousands(it).or_else(|| amount(it)).filter(|it| it.is_multiple_of(ONE))?;
        let size = i64::try_from(size / ONE).ok()?;
        let goes_on =
            it.touches() && it.rest().starts_with(|c: char| c.is_alphanumeric() || c == '%');
        Some(if negative { -size } else { size })
            .filter(|it| !goes_on && (least..=most).contains(it))
    });
    found.ok_or_else(|| cursor.expected(&format!("a whole number from {least} to {most}")))
}

/// Reads a count of at least 1.
pub fn count(cursor: &mut Cursor, most: u16) -> Read<u16> {
    integer(cursor, 1, most.into()).map(|it| it as u16)
}

/// Whether a share is next.
pub fn is_share(mut cursor: Cursor) -> bool {
    number(&mut cursor).is_some() && cursor.eat("%")
}

/// Reads `0.5%`.
pub fn share(cursor: &mut Cursor) -> Read<Ppm> {
    let start = *cursor;
    let percent = number(cursor).filter(|it| cursor.eat("%") || *it == 0);
    match percent.ok_or_else(|| start.expected("a share like 0.5%"))? {
        it if it > 100 * ONE => Err(start.expected("a share of at most 100%")),
        it if !it.is_multiple_of(100_000) => {
            Err(start.expected("a share with at most four decimals"))
        }
        it => Ok(Ppm((it / 100_000) as u32)),
    }
}

/// Reads `2.5x`.
pub fn multiplier(cursor: &mut Cursor) -> Read<Multiplier> {
    const PERCENT: u128 = 10_000_000;
    let start = *cursor;
    number(cursor)
        .filter(|billionths| billionths % PERCENT == 0 && (cursor.eat("x") || cursor.eat("×")))
        .and_then(|billionths| u32::try_from(billionths / PERCENT).ok().map(Multiplier))
        .filter(|multiplier| (Multiplier(1)..=Multiplier::MAX).contains(multiplier))
        .ok_or_else(|| start.expected("a multiplier from 0.01x to 1000x, in steps of 0.01"))
}

/// Reads `512MB` or `1.5GiB`.
pub fn size(cursor: &mut Cursor) -> Read<Size> {
    const MOST: u128 = 1 << 50;
    let start = *cursor;
    let size = cursor.attempt(|ahead| {
        let number = number(ahead)?;
        let word = ahead.take(char::is_alphabetic);
        let is_word = |name: &&str| name.eq_ignore_ascii_case(word);
        let (_, unit) = Size::UNITS.iter().find(|(names, _)| names.iter().any(is_word))?;
        let bytes = number.saturating_mul(u128::from(*unit)) / ONE;
        (1..=MOST).contains(&bytes).then_some(Size(bytes as u64))
    });
    let size = size.ok_or_else(|| cursor.expected("a size like 512MB or 2GiB"))?;
    unambiguous(start, cursor)?;
    Ok(size)
}

/// Reads a time within bounds. Without a unit it has the `implied` one.
fn time(
    cursor: &mut Cursor,
    (least, most): (Duration, Duration),
    implied: Option<u64>,
) -> Read<Duration> {
    let start = *cursor;
    let time = number(cursor).and_then(|number| {
        let is_zero = number == 0
            && !cursor.rest().starts_with(|c: char| cursor.touches() && c.is_alphabetic());
        let unit = unit(cursor).or(implied).or(is_zero.then_some(1))?;
        Some((number.saturating_mul(unit.into()), unit))
    });
    let (time, unit) = time.ok_or_else(|| start.expected("a time like 800ms, 2s or 5min"))?;
    // Three decimals of a second are milliseconds, and people do write them.
    if unit < Duration::secs(1).0 {
        unambiguous(start, cursor)?;
    }
    if !(u128::from(least.0) * ONE..=u128::from(most.0) * ONE).contains(&time) {
        return Err(start.expected(&format!("a time from {} to {}", Span(least), Span(most))));
    }
    let micros = time.is_multiple_of(ONE).then_some(Duration((time / ONE) as u64));
    micros.ok_or_else(|| start.expected("a time in whole microseconds"))
}

/// Reads a time from 0.1 ms to 24 h.
pub fn span(cursor: &mut Cursor) -> Read<Duration> {
    time(cursor, (SHORTEST_SPAN, LONGEST_SPAN), None)
}

/// Reads a time from 0 to 24 h.
pub fn moment(cursor: &mut Cursor) -> Read<Duration> {
    time(cursor, (Duration::ZERO, LONGEST_SPAN), None)
}

/// Reads `2..5ms`, `900ms..2s`, or one time for both ends.
pub fn range(cursor: &mut Cursor, bounds: (Duration, Duration)) -> Read<(Duration, Duration)> {
    let start = *cursor;
    let last_unit = cursor.peek(|it| {
        number(it)?;
        unit(it);
        it.eat_any(&RANGE).then(|| number(it).and_then(|_| unit(it)))?
    });
    let low = time(cursor, bounds, last_unit)?;
    let high = if cursor.eat_any(&RANGE) { time(cursor, bounds, None)? } else { low };
    if low > high {
        return Err(start.expected("a range with the shorter time first"));
    }
    Ok((low, high))
}

/// Reads `80/s`, `80rps`, `80 req/s`, `5k/s` or `80/min`.
pub fn rate(cursor: &mut Cursor) -> Read<Rate> {
    let start = *cursor;
    let found = amount(cursor).and_then(|events| {
        let seconds = match cursor.take(char::is_alphabetic) {
            "rps" | "qps" | "tps" | "RPS" | "QPS" | "TPS" => 1,
            "rpm" => 60,
            "per" => unit(cursor)? / 1_000_000,
            "" | "r" | "req" | "reqs" | "request" | "requests" | "ops" | "msg" | "events" => {
                (cursor.eat("/") || cursor.keyword("per")).then(|| unit(cursor))?? / 1_000_000
            }
            _ => return None,
        };
        (seconds > 0).then_some((events, seconds))
    });
    let (events, seconds) = found.ok_or_else(|| start.expected("a rate like 80/s"))?;
    unambiguous(start, cursor)?;
    let thousandths = u64::try_from(events / 1_000_000).unwrap_or(u64::MAX);
    let rate = Rate::per(thousandths, seconds);
    if rate.0 == 0 || rate > Rate::MAX {
        return Err(start.expected(&format!("a rate from {} to {}", Rate(1), Rate::MAX)));
    }
    // Rounding changes 1/min by 2 %, and nothing may change by more.
    if (rate.0 * seconds).abs_diff(thousandths) * 50 > thousandths {
        return Err(start.expected(&format!("a rate in steps of {}", Rate(1))));
    }
    Ok(rate)
}

/// The keys of a delay that is given by its percentiles.
pub const PERCENTILES: [&str; 2] = ["p50", "p99"];

/// Reads `5ms`, `2..5ms`, `80ms~`, `exp(5ms)`, `exp(5ms,4)` or `p50=10ms p99=80ms`.
pub fn delay(cursor: &mut Cursor) -> Read<Delay> {
    let bounds = (Duration::ZERO, Delay::LONGEST);
    if cursor.peek(|it| it.keyword_of(&PERCENTILES)).is_some() {
        return percentiles(cursor);
    }
    if cursor.keyword("exp") {
        cursor.expect("(")?;
        let mean = time(cursor, bounds, None)?;
        let variation = cursor.eat(",").then(|| integer(cursor, 2, 100)).transpose()?;
        cursor.expect(")")?;
        return Ok(variation.map_or(Delay::Exponential(mean), |it| Delay::Mixed(mean, it as u16)));
    }
    let (low, high) = range(cursor, bounds)?;
    Ok(Delay::Latency(match low == high {
        true if cursor.eat("~") => Latency::LongTail(low),
        true => Latency::Fixed(low),
        false => Latency::Uniform(low, high),
    }))
}

fn percentiles(cursor: &mut Cursor) -> Read<Delay> {
    let start = *cursor;
    let mut times = [None; 2];
    for _ in PERCENTILES {
        cursor.eat(",");
        let Some(key) = cursor.keyword_of(&PERCENTILES) else { break };
        cursor.eat_any(&["=", ":"]);
        times[usize::from(key == "p99")] = Some(time(cursor, (Duration(1), Delay::LONGEST), None)?);
    }
    match times {
        [Some(median), Some(high)] if median < high => Ok(Delay::Percentiles(median, high)),
        [Some(median), Some(high)] if median == high => Ok(Delay::Latency(Latency::Fixed(median))),
        [Some(_), Some(_)] => Err(start.error("Write a p99 that is at least as long as the p50")),
        _ => Err(start.error("Write both percentiles next to each other, like p50=10ms p99=80ms")),
    }
}
