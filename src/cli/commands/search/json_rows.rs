//! The results of a search as lines of JSON; the help of `search` documents them.

use std::io::Write;

use crate::commands::shrink::Shrunk;
use crate::context::Failure;
use crate::json;
use scenario::Scenario;
use search::Counterexample;
use search::coverage::Coverage;
use search::stretch::Stretch;
use serde::Serialize;

/// A line. Times are microseconds since the start of the run.
#[derive(Serialize)]
#[serde(tag = "type", rename_all = "lowercase")]
enum Row<'a> {
    Finding {
        seed: u64,
        property: &'a str,
        name: &'a str,
        at: u64,
        why: &'a str,
        scenario: String,
        smallest: Option<String>,
        #[serde(skip_serializing_if = "<[String]>::is_empty")]
        removed: &'a [String],
    },
    Coverage {
        #[serde(flatten)]
        coverage: &'a Coverage,
        stretch: Option<String>,
    },
    Crash {
        seed: u64,
        why: &'a str,
        scenario: String,
    },
}

/// Writes a finding, with the text of the shrunk scenario.
pub fn finding(
    out: &mut dyn Write,
    finding: &Counterexample,
    shrunk: Option<&Shrunk>,
) -> Result<(), Failure> {
    let Counterexample { seed, property, name, at, why, scenario } = finding;
    let scenario = scenario.to_shared_text();
    let smallest = shrunk.map(|it| it.scenario.to_shared_text());
    let removed = shrunk.map_or(&[][..], |it| &it.removed);
    let row =
        Row::Finding { seed: *seed, property, name, at: at.0, why, scenario, smallest, removed };
    Ok(json::line(out, &row)?)
}

/// Writes the scenario of a trial that has panicked.
pub fn crash(out: &mut dyn Write, scenario: &Scenario, reason: &str) -> Result<(), Failure> {
    let row = Row::Crash {
        seed: scenario.setup.seed.0,
        why: reason,
        scenario: scenario.to_shared_text(),
    };
    Ok(json::line(out, &row)?)
}

/// Writes what the search has covered.
pub fn coverage(
    out: &mut dyn Write,
    coverage: &Coverage,
    stretch: Option<&Stretch>,
) -> Result<(), Failure> {
    Ok(json::line(out, &Row::Coverage { coverage, stretch: stretch.map(Stretch::to_string) })?)
}
