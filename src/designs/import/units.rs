//! Reads the numbers, durations and schedules of manifests and Compose files.

use kernel::action::Ppm;
use kernel::time::Duration;
use language::quantity::Delay;

use crate::value::Value;

/// A whole number, limited to what a design can have.
pub fn count(value: &Value) -> Option<u16> {
    let number: u64 = value.text().trim().parse().ok()?;
    Some(number.min(language::limits::COUNT.into()) as u16)
}

/// A [`count`] above zero.
pub fn positive(value: &Value) -> Option<u16> {
    count(value).filter(|number| *number > 0)
}

/// A number of seconds, up to the longest delay.
pub fn seconds(value: &Value) -> Option<Duration> {
    count(value).map(|it| Duration::secs(it.into()).min(Delay::LONGEST))
}

/// A duration as Go writes it, such as `0.5s` or `1m30s`, from 1 ms to the longest delay. Zero switches things off.
pub fn duration(value: &Value) -> Option<Duration> {
    let (mut rest, mut total) = (value.text().trim(), 0_u64);
    while !rest.is_empty() {
        let (number, tail) = rest.split_at(rest.find(char::is_alphabetic)?);
        let end = tail.find(|c: char| !c.is_alphabetic()).unwrap_or(tail.len());
        let unit: u64 = match &tail[..end] {
            "us" | "µs" => 1,
            "ms" => 1_000,
            "s" => 1_000_000,
            "m" => 60_000_000,
            "h" => 3_600_000_000,
            _ => return None,
        };
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        let millionths: String = fraction.chars().chain(std::iter::repeat('0')).take(6).collect();
        let (whole, millionths): (u64, u64) =
            (format!("0{whole}").parse().ok()?, millionths.parse().ok()?);
        total = total.saturating_add(whole.saturating_mul(unit));
        total = total.saturating_add(millionths * unit / 1_000_000);
        rest = &tail[end..];
    }
    (total > 0).then(|| Duration(total.clamp(1_000, Delay::LONGEST.0)))
}

/// Whether a duration is stated, and zero.
pub fn is_zero(value: &Value) -> bool {
    value.text().starts_with('0') && value.text().chars().all(|c| "0.hmsu".contains(c))
}

/// A number of percent up to 100, as a design writes it, with at most two decimals.
pub fn percentage(value: &Value) -> Option<String> {
    let (whole, fraction) = value.text().split_once('.').unwrap_or((value.text(), ""));
    let hundredths: String = fraction.chars().chain(['0', '0']).take(2).collect();
    let share =
        u32::from(whole.parse::<u8>().ok()?) * 100 + u32::from(hundredths.parse::<u8>().ok()?);
    (share <= 10_000).then(|| Ppm(share * 100).to_string())
}

/// The mean time between the runs of a cron schedule. One that skips days counts as daily.
pub fn period(schedule: &str) -> Option<Duration> {
    const DAY: u64 = 24 * 3_600;
    let fields: Vec<&str> = schedule.split_whitespace().filter(|it| !it.contains("TZ=")).collect();
    let runs = match fields[..] {
        ["@every", time] => return duration(&Value::Scalar(time.into())),
        ["@hourly"] => 24,
        [name] if name.starts_with('@') => 1,
        [minutes, hours, _, _, _] => values(minutes, 60)? * values(hours, 24)?,
        _ => return None,
    };
    DAY.checked_div(runs).map(Duration::secs)
}

/// How many of the values below `end` a field of a schedule has.
fn values(field: &str, end: u8) -> Option<u64> {
    let mut set = 0_u64;
    for item in field.split(',') {
        let (range, step) = item.split_once('/').unwrap_or((item, "1"));
        let (low, high): (u8, u8) = match range.split_once('-') {
            _ if matches!(range, "*" | "?") => (0, end - 1),
            Some((low, high)) => (low.parse().ok()?, high.parse().ok()?),
            None if item.contains('/') => (range.parse().ok()?, end - 1),
            None => (range.parse().ok()?, range.parse().ok()?),
        };
        let step = step.parse().ok().filter(|it| *it > 0)?;
        (low..=high.min(end - 1)).step_by(step).for_each(|it| set |= 1 << it);
    }
    Some(set.count_ones().into())
}
