//! JSON Lines: the complete run for other programs, with one object per line.
//!
//! `docs/trace.schema.json` is the published schema. Times are in virtual microseconds.

use std::io::{self, Write};
use std::sync::Arc;

use super::rows::{IdleRow, PropertyRow, StateRow};
use super::{Excerpt, json, metrics};
use kernel::ids::{Names, RecordId};
use kernel::narrate::Line;
use kernel::record::{EventKind, Record};
use run::Sim;
use run::assessment::Assessment;
use run::syntax;
use scenario::{Scenario, drain};
use serde::Serialize;

/// Writes the scenario, the records, the final status of each property, and the end.
pub fn write(excerpt: &mut Excerpt, out: &mut dyn Write) -> io::Result<()> {
    scenario(out, excerpt.scenario, &excerpt.sim.names().0)?;
    excerpt.for_each_line(|sim, it, line| record(out, sim, it, line))?;
    for it in drain::results(excerpt.scenario, excerpt.sim) {
        json::row(out, "property", |row| assessment(row, &it, excerpt.sim.names()))?;
    }
    end(out, excerpt)
}

/// The name of a kind of record.
pub fn kind(what: &EventKind) -> &'static str {
    match what {
        EventKind::Booted => "booted",
        EventKind::Crashed => "crashed",
        EventKind::Paused => "paused",
        EventKind::Resumed => "resumed",
        EventKind::Sent { .. } => "sent",
        EventKind::Delivered { .. } => "delivered",
        EventKind::Lost { .. } => "lost",
        EventKind::Expired { .. } => "expired",
        EventKind::Moved { .. } => "moved",
        EventKind::Noted(_) => "noted",
        EventKind::Invoked(_) => "invoked",
        EventKind::Completed(_) => "completed",
        EventKind::Acted(_) => "acted",
        EventKind::Violated(_) => "violated",
        EventKind::Slowed(_) => "slowed",
        EventKind::Wiped => "wiped",
        EventKind::Clogged => "clogged",
        EventKind::Unclogged => "unclogged",
        EventKind::Measured { .. } => "measured",
        EventKind::Opened(_) => "opened",
        EventKind::Closed(_) => "closed",
    }
}

/// A line that has the same fields in every output.
#[derive(Serialize)]
#[serde(tag = "type", rename_all = "lowercase")]
enum Row<'a> {
    Scenario {
        title: &'a str,
        pattern: &'a str,
        nodes: Vec<&'a str>,
        text: String,
    },
    Record {
        id: u32,
        at: u64,
        kind: &'a str,
        node: &'a str,
        cause: Option<u32>,
        message: Option<String>,
        place: &'a str,
        text: &'a str,
    },
}

fn scenario(out: &mut dyn Write, scenario: &Scenario, nodes: &[Arc<str>]) -> io::Result<()> {
    let row = Row::Scenario {
        title: &scenario.title,
        pattern: scenario.pattern.info.id,
        nodes: nodes.iter().map(|name| &**name).collect(),
        text: scenario.to_shared_text(),
    };
    json::value(out, &row)?;
    writeln!(out)
}

fn record(out: &mut dyn Write, sim: &dyn Sim, record: &Record, line: &Line) -> io::Result<()> {
    let names = sim.names();
    let row = Row::Record {
        id: line.record.0,
        at: record.at.0,
        kind: kind(&record.what),
        node: names.of(record.node),
        cause: (record.cause != RecordId::NONE).then_some(record.cause.0),
        message: record.message().map(|id| syntax::write_message(id, names)),
        place: &line.place,
        text: &line.text,
    };
    json::value(out, &row)?;
    writeln!(out)
}

/// Writes the fields for a property and its result.
pub fn assessment(row: &mut json::Object, it: &Assessment, names: &Names) -> io::Result<()> {
    let property = PropertyRow::of(&it.property);
    row.text("id", property.id)?;
    row.text("name", property.name)?;
    row.text("source", property.source)?;
    row.text("standing", property.standing)?;
    row.value("why", property.why.as_deref())?;
    row.value("at", property.at)?;
    row.value("record", property.record)?;
    row.array("blame", property.blame, |out, id| write!(out, "{id}"))?;

    row.text("result", it.result.name())?;
    row.value("reason", it.reason.as_deref())?;
    let nodes = it.violation.as_ref().map(|it| it.nodes.as_slice()).unwrap_or_default();
    row.array("nodes", nodes, |out, id| json::value(out, names.of(*id)))?;
    row.value("weak_configuration", it.is_weak_configuration)
}

fn end(out: &mut dyn Write, excerpt: &Excerpt) -> io::Result<()> {
    let (sim, goal) = (&*excerpt.sim, excerpt.goal.as_ref());
    let state = StateRow::of(sim);
    json::row(out, "end", |row| {
        row.number("at", state.at)?;
        row.number("records", state.records)?;
        row.number("engine", state.engine)?;
        row.text("digest", &state.digest)?;
        row.value("awaited", goal.map(|goal| goal.awaited.as_str()))?;
        row.value("reached", goal.and_then(|goal| goal.reached).map(|id| id.0))?;
        row.array("remarks", sim.remarks(), |out, remark| json::value(out, remark))?;
        row.value("idle", IdleRow::all(sim, excerpt.scenario))?;
        if let Some(report) = observer::observe(sim) {
            row.value("clients", report)?;
        }
        match sim.statistics().as_slice() {
            [] => Ok(()),
            parts => row.array("metrics", parts, metrics::write),
        }
    })
}
