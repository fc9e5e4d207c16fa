//! The metrics of a load, a block or an edge as JSON. Times are in microseconds.

use std::io::{self, Write};

use super::json;
use pattern::statistics::{Level, Statistics, outcomes};

/// Writes the metrics of one part as an object.
pub fn write(out: &mut dyn Write, it: &Statistics) -> io::Result<()> {
    let outcomes = outcomes(it);
    let latency = &outcomes.latency;
    let time = it.time.0;
    json::object(out, |row| {
        row.text("type", "metrics")?;
        row.text("kind", it.kind)?;
        row.text("name", &it.name)?;
        row.number("time", time)?;
        row.number("requests", it.requests)?;
        row.number("successes", it.successes)?;
        row.object("errors", |row| it.errors.iter().try_for_each(|(why, n)| row.number(why, *n)))?;
        row.number("outstanding", it.requests.saturating_sub(outcomes.ended()))?;
        row.number("overdue", outcomes.overdue)?;
        ratio(row, "rate", Some((it.requests.saturating_mul(1_000_000), time)))?;
        ratio(row, "success_rate", Some((it.successes, outcomes.total())))?;
        row.object("latency", |row| {
            row.value("mean", latency.mean().map(|it| it.0))?;
            for (name, thousandths) in [("p50", 500), ("p95", 950), ("p99", 990)] {
                row.value(name, latency.quantile(thousandths).map(|it| it.0))?;
            }
            row.value("max", (latency.count() > 0).then_some(latency.max().0))
        })?;
        row.value("attempts", it.attempts)?;
        ratio(row, "amplification", it.attempts.map(|attempts| (attempts, it.requests)))?;
        ratio(row, "utilisation", it.utilisation)?;
        level(row, "queue", it.queue, time)?;
        level(row, "lag", it.lag, time)?;
        ratio(row, "hit_ratio", it.hits)
    })
}

/// Writes a quotient, rounded down to six decimals; null if there is none.
fn ratio(row: &mut json::Object, name: &str, of: Option<(u64, u64)>) -> io::Result<()> {
    match of.filter(|(_, whole)| *whole > 0) {
        Some((part, whole)) => {
            let millionths = (u128::from(part % whole) * 1_000_000 / u128::from(whole)) as u64;
            write!(row.field(name)?, "{}.{millionths:06}", part / whole)
        }
        None => write!(row.field(name)?, "null"),
    }
}

fn level(row: &mut json::Object, name: &str, level: Option<Level>, time: u64) -> io::Result<()> {
    let Some(Level { integral, max }) = level else { return write!(row.field(name)?, "null") };
    row.object(name, |row| {
        ratio(row, "mean", Some((integral, time)))?;
        row.number("max", max)
    })
}
