//! The repairs of a design as JSON, an object a line.

use std::io::{self, Write};

use export::json::{self, Object};
use review::fix::{Figures, Report};

/// Prints the violation, the repairs, the changes that did not help, and the totals.
pub fn print(report: &Report, out: &mut dyn Write) -> io::Result<()> {
    if let Some(broken) = &report.broken {
        row(out, "violation", |row| {
            row.text("name", &broken.name)?;
            row.number("at", broken.at.0)?;
            row.text("why", &broken.reason)?;
            row.truth("as_written", broken.is_as_written)?;
            row.text("scenario", &broken.scenario.to_text())?;
            row.array("not_checked", &report.unjudged, |out, it| json::text(out, it))?;
            figures(row, report.faulty.as_ref(), &report.calm)
        })?;
    }
    for (rank, repair) in (1_u64..).zip(&report.repairs) {
        row(out, "repair", |row| {
            row.number("rank", rank)?;
            row.array("tactics", &repair.tactics, |out, it| json::text(out, it))?;
            row.array("edits", &repair.edits, |out, edit| {
                json::object(out, |it| {
                    it.text("subject", edit.subject.trim_end_matches(':'))?;
                    it.text("key", &edit.key)?;
                    it.text("value", &edit.value)?;
                    it.text("text", &edit.text)
                })
            })?;
            row.number("runs", repair.runs)?;
            row.number("undecided", repair.undecided)?;
            row.maybe_text("warning", repair.warning().as_deref())?;
            row.text("scenario", &repair.scenario.to_text())?;
            figures(row, repair.faulty.as_ref(), &repair.calm)
        })?;
    }
    for attempt in &report.unhelpful {
        row(out, "attempt", |row| {
            row.array("changes", &attempt.lines, |out, it| json::text(out, it))?;
            row.text("why", &attempt.reason)
        })?;
    }
    row(out, "summary", |row| {
        row.number("repairs", report.repairs.len() as u64)?;
        row.number("changes", report.changes)?;
        row.number("runs", report.runs)?;
        row.number("records", report.records)
    })
}

fn row(
    out: &mut dyn Write,
    kind: &str,
    fields: impl FnOnce(&mut Object) -> io::Result<()>,
) -> io::Result<()> {
    json::object(out, |row| row.text("type", kind).and_then(|()| fields(row)))?;
    writeln!(out)
}

fn figures(row: &mut Object, faulty: Option<&Figures>, calm: &Figures) -> io::Result<()> {
    for (name, figures) in [("with_faults", faulty), ("without_faults", Some(calm))] {
        let Some(figures) = figures else {
            row.maybe_text(name, None)?;
            continue;
        };
        row.object(name, |it| {
            it.array("loads", &figures.loads, |out, load| {
                json::object(out, |it| {
                    it.text("name", &load.name)?;
                    it.number("requests", load.requests)?;
                    it.number("ended", load.ended)?;
                    it.number("succeeded", load.succeeded)?;
                    it.maybe_number("p99", load.p99)
                })
            })?;
            it.number("replicas", figures.replicas)?;
            it.number("dead_letters", figures.dead_letters)
        })?;
    }
    Ok(())
}
