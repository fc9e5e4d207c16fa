//! The result of an exploration as a line of JSON; the help of `explore` documents it.

use std::io::{self, Write};

use super::omissions::{Explored, Omission};
use crate::json;
use run::exploration::{ExplorationEnd, Progress};
use serde::Serialize;

#[derive(Serialize)]
#[serde(tag = "type", rename = "explored")]
struct Row<'a> {
    verdict: &'static str,
    distinct: u64,
    generated: u64,
    depth: u32,
    property: Option<&'a str>,
    why: Option<&'a str>,
    steps: Option<usize>,
    scenario: Option<String>,
    confirmed: Option<bool>,
    inconclusive: bool,
    depends_on_time: bool,
    checked: &'a [&'a str],
    unchecked: Vec<Unchecked>,
    omitted: &'a [Omission],
}

/// A property that an exploration has not checked.
#[derive(Serialize)]
struct Unchecked {
    id: &'static str,
    reason: &'static str,
}

/// Writes the result of an exploration, with the text of the scenario that violates a property.
pub fn explored(
    out: &mut dyn Write,
    explored: &Explored,
    scenario: Option<String>,
) -> io::Result<()> {
    let Explored { exploration, coverage, omitted } = explored;
    let (verdict, violation) = match &exploration.verdict {
        ExplorationEnd::Exhausted => ("exhausted", None),
        ExplorationEnd::StepLimit => ("depth", None),
        ExplorationEnd::StateLimit => ("states", None),
        ExplorationEnd::Violated(violation) => ("violated", Some(violation)),
    };
    let Progress { distinct, generated, depth, .. } = exploration.progress;
    let unchecked = coverage.unchecked.iter().map(|(id, it)| Unchecked { id, reason: it.id() });
    let explored = Row {
        verdict,
        distinct,
        generated,
        depth,
        property: violation.map(|it| it.property),
        why: violation.map(|it| it.why.as_str()),
        steps: violation.map(|it| it.setup.actions.len()),
        scenario,
        confirmed: violation.map(|it| it.confirmed),
        inconclusive: explored.inconclusive().is_some(),
        depends_on_time: coverage.depends_on_time(),
        checked: &coverage.checked,
        unchecked: unchecked.collect(),
        omitted,
    };
    json::line(out, &explored)
}
