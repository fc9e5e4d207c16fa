//! The metrics of a design's loads, blocks and edges, as tables and as lines of JSON.

use std::io::{self, Write};

use kernel::prose;
use kernel::time::Duration;
use pattern::statistics::{Level, Statistics, outcomes};

/// The heading of a column, and its cell for a part that has this metric.
type Column = (&'static str, fn(&Statistics) -> Option<String>);

/// The columns between the name and the errors. A table has those for which any of its rows has a value.
const COLUMNS: &[Column] = &[
    ("rate/s", |it| decimal(it.requests.saturating_mul(1_000_000), it.time.0)),
    ("success", |part| percent((part.successes, outcomes(part).total()), 2)),
    ("mean", |part| outcomes(part).latency.mean().map(duration)),
    ("p50", |part| outcomes(part).latency.quantile(500).map(duration)),
    ("p95", |part| outcomes(part).latency.quantile(950).map(duration)),
    ("p99", |part| outcomes(part).latency.quantile(990).map(duration)),
    ("max", |part| {
        let latency = outcomes(part).latency;
        (latency.count() > 0).then(|| duration(latency.max()))
    }),
    ("attempts/call", |it| decimal(it.attempts?, it.requests)),
    ("utilisation", |it| percent(it.utilisation?, 1)),
    ("queue mean", |it| mean(it.queue?, it)),
    ("queue max", |it| Some(it.queue?.max.to_string())),
    ("lag mean", |it| mean(it.lag?, it)),
    ("lag max", |it| Some(it.lag?.max.to_string())),
    ("hit ratio", |it| percent(it.hits?, 1)),
];

/// Adds the metrics of a run to those of other runs of the same scenario.
pub fn merge(sum: &mut Vec<Statistics>, run: Vec<Statistics>) {
    if sum.is_empty() {
        *sum = run;
    } else {
        sum.iter_mut().zip(&run).for_each(|(sum, part)| sum.merge(part));
    }
}

/// Writes a line of JSON for each part.
pub fn write_json(parts: &[Statistics], out: &mut dyn Write) -> io::Result<()> {
    parts.iter().try_for_each(|part| export::metrics::write(out, part).and_then(|()| writeln!(out)))
}

/// Prints the tables of the loads, the blocks and the edges, each with an empty line after it.
pub fn print(parts: &[Statistics], out: &mut dyn Write) -> io::Result<()> {
    let table_of = |part: &Statistics| match part.kind {
        "load" | "cron" => "load",
        "edge" => "edge",
        _ => "block",
    };
    for title in ["load", "block", "edge"] {
        let rows: Vec<&Statistics> = parts.iter().filter(|it| table_of(it) == title).collect();
        if !rows.is_empty() {
            print_table(title, &rows, out)?;
            rows.iter()
                .filter_map(|it| outstanding(it))
                .try_for_each(|it| writeln!(out, "{it}"))?;
            writeln!(out)?;
        }
    }
    Ok(())
}

fn print_table(title: &str, rows: &[&Statistics], out: &mut dyn Write) -> io::Result<()> {
    let mut lines = vec![String::new(); rows.len() + 1];
    let mut add = |heading: &str, cell: &dyn Fn(&Statistics) -> Option<String>, is_text: bool| {
        let cells: Vec<Option<String>> = rows.iter().map(|it| cell(it)).collect();
        let Some(widest) = cells.iter().flatten().map(|it| it.chars().count()).max() else {
            return;
        };
        let width = widest.max(heading.len());
        let cells = cells.iter().map(|it| it.as_deref().unwrap_or("-"));
        for (line, cell) in lines.iter_mut().zip([heading].into_iter().chain(cells)) {
            *line +=
                &if is_text { format!("{cell:<width$}  ") } else { format!("{cell:>width$}  ") };
        }
    };
    add(title, &|it| Some(it.name.clone()), true);
    for (heading, cell) in COLUMNS {
        let heading = match *heading {
            "utilisation" if title == "edge" => "pool utilisation",
            heading => heading,
        };
        add(heading, cell, false);
    }
    add("errors", &errors, true);
    lines.iter().try_for_each(|line| writeln!(out, "{}", line.trim_end()))
}

/// The number of errors for each reason, the most frequent first.
fn errors(part: &Statistics) -> Option<String> {
    let mut errors = part.errors.clone();
    errors.sort_by_key(|(reason, count)| (u64::MAX - count, *reason));
    let each: Vec<String> = errors.iter().map(|(reason, n)| format!("{reason} {n}")).collect();
    (!each.is_empty()).then(|| each.join(", "))
}

/// A sentence if requests are overdue, or more than 1 % have not ended, since no column shows them.
fn outstanding(part: &Statistics) -> Option<String> {
    let outcomes = outcomes(part);
    let left = part.requests.saturating_sub(outcomes.ended());
    let noun = if part.kind == "edge" { "calls" } else { "requests" };
    let (name, count, all) = (&part.name, prose::number(left), prose::number(part.requests));
    let sentence = format!("{name}: {count} of {all} {noun} still outstanding at the end");
    match outcomes.overdue {
        0 => (left * 100 > part.requests).then_some(sentence),
        overdue => Some(format!("{sentence} ({} overdue, counted above)", prose::number(overdue))),
    }
}

fn mean(level: Level, part: &Statistics) -> Option<String> {
    decimal(level.integral, part.time.0)
}

/// A quotient with two decimals below 10, one below 100, and else none.
fn decimal(part: u64, whole: u64) -> Option<String> {
    let value = (whole > 0).then(|| part as f64 / whole as f64)?;
    let decimals = usize::from(value < 9.995) + usize::from(value < 99.95);
    Some(format!("{value:.decimals$}"))
}

/// A share. It is rounded down, so that only the whole is 100 %.
fn percent((part, whole): (u64, u64), decimals: u32) -> Option<String> {
    let unit = 10_u128.pow(decimals);
    let share = (u128::from(part) * 100 * unit).checked_div(whole.into())?;
    Some(format!("{}.{:02$}%", share / unit, share % unit, decimals as usize))
}

fn duration(time: Duration) -> String {
    let (unit, name) = if time.0 < 999_500 { (1_000, "ms") } else { (1_000_000, "s") };
    decimal(time.0, unit).unwrap_or_default() + name
}

#[cfg(test)]
mod tests;
