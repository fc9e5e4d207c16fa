//! The differences of two runs as lines of JSON; `faultline compare --help` documents them.

use std::io::{self, Write};

use super::sides::{ComparedRun, Differences, LETTERS, letter};
use compare::statistics::Statistic;
use compare::{AnswerDifference, Cause, Divergence};
use export::json::{Object, row};
use export::jsonl;
use kernel::narrate::Line;
use scenario::Difference;

/// Writes all differences.
pub fn write(sides: [&ComparedRun; 2], diff: &Differences, out: &mut dyn Write) -> io::Result<()> {
    let Differences { settings, runs, properties, names, answers, metrics, until, .. } = diff;
    for (letter, side) in LETTERS.iter().zip(sides) {
        row(out, "side", |row| {
            row.text("side", letter)?;
            row.text("name", &side.name)?;
            row.number("until", side.until.0)
        })?;
    }
    for Difference { what, sides: [a, b] } in settings {
        row(out, "setting", |row| {
            row.text("what", what)?;
            row.text("a", a)?;
            row.text("b", b)
        })?;
    }
    for (side, at, text) in &runs.actions {
        row(out, "action", |row| {
            row.text("side", letter(*side))?;
            row.number("at", at.0)?;
            row.text("text", text)
        })?;
    }
    if let Some(first) = &runs.first {
        row(out, "parting", |row| divergence(row, first))?;
    }
    for diverged in &runs.nodes {
        row(out, "course", |row| {
            row.text("node", &diverged.node)?;
            divergence(row, &diverged.divergence)?;
            row.objects("chain", &diverged.chain, step)
        })?;
    }
    for sides in properties {
        row(out, "standing", |row| {
            let id = sides.iter().flatten().next().map_or("", |it| it.property.id);
            row.text("id", id)?;
            let sides = [0, 1].map(|side| sides[side].as_ref().map(|it| (it, &names[side])));
            both(row, sides.each_ref().map(Option::as_ref), |row, (it, names)| {
                jsonl::assessment(row, it, names)
            })
        })?;
    }
    for AnswerDifference { client, number, sides: [a, b] } in answers {
        row(out, "answer", |row| {
            row.text("client", client)?;
            row.number("number", *number as u64)?;
            row.value("a", a.as_deref())?;
            row.value("b", b.as_deref())
        })?;
    }
    for Statistic { name, unit, sides: [a, b] } in metrics {
        row(out, "figure", |row| {
            row.text("what", &name.key)?;
            row.text("unit", unit.word())?;
            row.value("a", *a)?;
            row.value("b", *b)
        })?;
    }
    row(out, "end", |row| {
        row.number("at", until.0)?;
        row.value("same", runs.first.is_none())
    })
}

fn divergence(row: &mut Object, divergence: &Divergence) -> io::Result<()> {
    row.number("at", divergence.at.0)?;
    both(row, divergence.lines.each_ref().map(Option::as_ref), line)
}

fn step(row: &mut Object, step: &Cause) -> io::Result<()> {
    row.text("side", letter(step.side))?;
    row.object("line", |row| line(row, &step.line))
}

/// Writes the value of both sides; null where a side has none.
fn both<T>(
    row: &mut Object,
    sides: [Option<&T>; 2],
    body: fn(&mut Object, &T) -> io::Result<()>,
) -> io::Result<()> {
    for (name, side) in ["a", "b"].into_iter().zip(sides) {
        match side {
            Some(it) => row.object(name, |row| body(row, it))?,
            None => row.value(name, None::<&str>)?,
        }
    }
    Ok(())
}

fn line(row: &mut Object, line: &Line) -> io::Result<()> {
    row.number("at", line.at.0)?;
    row.number("record", line.record.0)?;
    row.text("place", &line.place)?;
    row.text("text", &line.text)
}
