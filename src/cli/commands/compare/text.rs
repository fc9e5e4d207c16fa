//! The differences of two runs as text.

use std::io::{self, Write};

use super::sides::{ComparedRun, Differences, LETTERS, letter};
use compare::statistics::Unit;
use compare::{AnswerDifference, Cause, Divergence, NodeDivergence, Side};
use export::contrast::brief;
use kernel::time::Duration;
use operations::verdicts;
use pattern::labels::Labels;
use run::assessment::Assessment;
use scenario::Difference;

/// The most changes in the first sentence.
const CHANGES_MAX: usize = 3;
/// The largest number of operations that are listed.
const ANSWERS_MAX: usize = 10;

/// Writes all differences.
pub fn write(sides: [&ComparedRun; 2], diff: &Differences, out: &mut dyn Write) -> io::Result<()> {
    for (letter, side) in LETTERS.iter().zip(sides) {
        writeln!(out, "{letter}  {}, which ends at {}", side.name, side.until)?;
    }
    let labels =
        &[0, 1].map(|side| Labels::given(&diff.names[side], &sides[side].scenario.given_names));
    if diff.runs.first.is_some() {
        writeln!(out, "\nChange in B: {}", brief(&diff.changes, CHANGES_MAX))?;
        writeln!(out, "Effect up to {}: {}", diff.until, diff.effects.join("; "))?;
    }
    settings(diff, out)?;
    actions(diff, labels, out)?;
    let Differences { runs, until, .. } = diff;
    let Some(first) = &runs.first else {
        writeln!(out, "\nThe runs are the same up to {until}")?;
        return metrics(diff, out);
    };
    writeln!(out, "\nFirst difference at {}", first.at)?;
    divergence(first, labels, out)?;
    for (index, it) in runs.nodes.iter().enumerate() {
        diverged(it, &runs.nodes[..index], labels, out)?;
        if it.chain.is_empty() && !diff.settings.is_empty() {
            writeln!(out, "  because  of different settings")?;
        }
    }
    if runs.nodes.is_empty() {
        writeln!(out, "\nNo node differs")?;
    }
    end(diff, labels, out)?;
    metrics(diff, out)
}

/// The name that either side gives to a node.
fn label<'a>(labels: &'a [Labels; 2], node: &'a str) -> &'a str {
    labels.iter().map(|it| it.of_name(node)).find(|it| *it != node).unwrap_or(node)
}

/// The differences that exist before the runs begin.
fn settings(diff: &Differences, out: &mut dyn Write) -> io::Result<()> {
    if !diff.settings.is_empty() {
        writeln!(out, "\nDifferent settings")?;
    }
    for Difference { what, sides: [a, b] } in &diff.settings {
        if what != "design" {
            writeln!(out, "  {what}: A {a}, B {b}")?;
            continue;
        }
        let [a, b] = [a, b].map(|it| it.split("; ").map(str::trim).collect::<Vec<_>>());
        let is_reordered = a.iter().all(|it| b.contains(it)) && b.iter().all(|it| a.contains(it));
        if is_reordered {
            writeln!(out, "  design: the same statements, in another order or number")?;
        }
        for (letter, own, other) in [("A", &a, &b), ("B", &b, &a)] {
            for statement in own.iter().filter(|it| !other.contains(it)) {
                writeln!(out, "  design, only {letter}: {statement}")?;
            }
        }
    }
    Ok(())
}

/// The actions that only one side has.
fn actions(diff: &Differences, labels: &[Labels; 2], out: &mut dyn Write) -> io::Result<()> {
    for side in Side::BOTH {
        let mut own = diff.runs.actions.iter().filter(|(of, ..)| *of == side).peekable();
        if own.peek().is_some() {
            writeln!(out, "\nOnly in {}", letter(side))?;
        }
        for (_, at, text) in own {
            writeln!(out, "  at {at} {}", labels[side.index()].substitute(text))?;
        }
    }
    Ok(())
}

/// Where a node first differs and what caused it, unless this was printed before.
fn diverged(
    diverged: &NodeDivergence,
    earlier: &[NodeDivergence],
    labels: &[Labels; 2],
    out: &mut dyn Write,
) -> io::Result<()> {
    writeln!(
        out,
        "\n{}: first difference at {}",
        label(labels, &diverged.node),
        diverged.divergence.at
    )?;
    divergence(&diverged.divergence, labels, out)?;
    for (index, Cause { side, line }) in diverged.chain.iter().enumerate() {
        let because = if index == 0 { "because" } else { "" };
        writeln!(out, "  {because:<7}  {}  {}", letter(*side), labels[side.index()].line(line))?;
        let begins =
            |it: &&NodeDivergence| it.divergence.lines[side.index()].as_ref() == Some(line);
        if let Some(node) = earlier.iter().find(begins) {
            writeln!(out, "           and so on, as for {}", label(labels, &node.node))?;
            break;
        }
    }
    Ok(())
}

/// The state of each side at the difference.
fn divergence(
    divergence: &Divergence,
    labels: &[Labels; 2],
    out: &mut dyn Write,
) -> io::Result<()> {
    for ((letter, line), labels) in LETTERS.iter().zip(&divergence.lines).zip(labels) {
        match line {
            Some(line) => writeln!(out, "           {letter}  {}", labels.line(line))?,
            None => writeln!(out, "           {letter}     (nothing)")?,
        }
    }
    Ok(())
}

/// The statuses of properties, and the responses to clients.
fn end(diff: &Differences, labels: &[Labels; 2], out: &mut dyn Write) -> io::Result<()> {
    let Differences { properties, answers, until, .. } = diff;
    if properties.is_empty() && answers.is_empty() {
        return writeln!(
            out,
            "\nAt {until} all properties have the same status, and all clients the same responses"
        );
    }
    writeln!(out, "\nAt {until}")?;
    properties.iter().try_for_each(|it| status(it, labels, out))?;
    for AnswerDifference { client, number, sides } in answers.iter().take(ANSWERS_MAX) {
        let client = label(labels, client);
        let [a, b] = sides.each_ref().map(|side| side.as_deref().unwrap_or("no request"));
        writeln!(out, "  {client}, operation {number}\n    A  {a}\n    B  {b}")?;
    }
    match answers.len().saturating_sub(ANSWERS_MAX) {
        0 => {}
        1 => writeln!(out, "  and one more operation")?,
        more => writeln!(out, "  and {more} more operations")?,
    }
    Ok(())
}

/// The statistics of both runs, if there are any.
fn metrics(diff: &Differences, out: &mut dyn Write) -> io::Result<()> {
    let metrics = &diff.metrics;
    if metrics.is_empty() {
        return Ok(());
    }
    let width = metrics.iter().map(|it| it.name.title.chars().count()).max().unwrap_or(0);
    writeln!(out, "\nStatistics up to {}\n  {:width$} {:>12} {:>12}", diff.until, "", "A", "B")?;
    for it in metrics {
        let [a, b] =
            it.sides.map(|value| value.map_or("-".into(), |value| format_value(value, it.unit)));
        writeln!(out, "  {:width$} {a:>12} {b:>12}", it.name.title)?;
    }
    Ok(())
}

fn format_value(value: u64, unit: Unit) -> String {
    match unit {
        Unit::Time => Duration(value).to_string(),
        _ => format!("{value} {}", unit.word()).trim().into(),
    }
}

/// The status of a property on both sides.
fn status(
    sides: &[Option<Assessment>; 2],
    labels: &[Labels; 2],
    out: &mut dyn Write,
) -> io::Result<()> {
    let id = sides.iter().flatten().next().map_or("", |it| it.property.id);
    writeln!(out, "  {id}")?;
    for ((letter, property), labels) in LETTERS.iter().zip(sides).zip(labels) {
        let status = property.as_ref().map(|it| labels.substitute(&verdicts::result(it)));
        writeln!(out, "    {letter}  {}", status.as_deref().unwrap_or("no such property"))?;
    }
    Ok(())
}
