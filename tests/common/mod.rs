//! Functions for several tests: patterns, scenarios and stories by name, their runs, and the number of seeds.
//!
//! Each test binary uses some of them.
#![allow(dead_code)]

pub mod program;

use catalogue::ALL;
use kernel::time::Time;
use run::Sim;
use run::assessment::{Assessment, PropertyResult};
use run::entry::Entry;
use scenario::{Scenario, stories};

/// The pattern with this id.
#[track_caller]
pub fn pattern(id: &str) -> &'static Entry {
    ALL.iter().find(|entry| entry.info.id == id).unwrap_or_else(|| panic!("no pattern {id}"))
}

/// A scenario with these lines. The first line, with the version, may be missing.
#[track_caller]
pub fn scenario(lines: &str) -> Scenario {
    let has_version = lines.lines().any(|line| line.starts_with("faultline "));
    let version = if has_version { "" } else { "faultline 1\n" };
    Scenario::parse(&format!("{version}{lines}"), ALL)
        .unwrap_or_else(|error| panic!("{error}\n{lines}"))
}

/// The stories of a pattern's documentation.
pub fn stories(entry: &Entry) -> Vec<Scenario> {
    let printed = stories::stories(entry.info.doc, ALL);
    let printed: Vec<_> =
        printed.map(|story| story.unwrap_or_else(|it| panic!("{}: {it}", entry.info.id))).collect();
    assert!(!printed.is_empty(), "{} has no stories", entry.info.id);
    printed
}

/// The story of a pattern whose title begins with this text.
#[track_caller]
pub fn story(pattern_id: &str, title: &str) -> Scenario {
    let mut printed = stories(pattern(pattern_id)).into_iter();
    printed.find(|story| story.title.starts_with(title)).unwrap_or_else(|| panic!("no “{title}”"))
}

/// How many of `most` seeds to try. The environment variable `FAULTLINE_SEEDS` is a percentage,
/// which may be greater than 100; the default is a sample of 5, and `cargo xtask test` sets 25.
pub fn seeds(most: u64) -> u64 {
    let percent = match std::env::var("FAULTLINE_SEEDS") {
        Ok(percent) => percent.parse().expect("FAULTLINE_SEEDS is a percentage"),
        Err(_) => 5,
    };
    (most * percent).div_ceil(100)
}

/// Whether more seeds than usual are tried, and what takes long is tested too.
pub fn is_soak() -> bool {
    seeds(100) > 100
}

/// Runs a scenario up to a time.
#[track_caller]
pub fn run_to(scenario: &Scenario, time: Time) -> Box<dyn Sim> {
    let mut sim = scenario.start().expect("it starts");
    sim.seek(time).expect("it arrives");
    sim
}

/// Runs a scenario to its end.
#[track_caller]
pub fn finished(scenario: &Scenario) -> Box<dyn Sim> {
    run_to(scenario, scenario.until)
}

/// Runs a scenario with these lines to its end.
#[track_caller]
pub fn run(lines: &str) -> Box<dyn Sim> {
    finished(&scenario(lines))
}

/// How the property with this id stands in a run.
#[track_caller]
pub fn assessment(sim: &dyn Sim, id: &str) -> Assessment {
    sim.assess().into_iter().find(|found| found.property.id == id).expect("it is declared")
}

/// The result of a property at the end of a scenario with these lines.
#[track_caller]
pub fn result(lines: &str, id: &str) -> PropertyResult {
    assessment(run(lines).as_ref(), id).result
}

/// Asserts that a text begins with another.
#[track_caller]
pub fn starts(text: &str, start: &str) {
    assert!(text.starts_with(start), "expected “{start}” at the start of:\n{text}");
}

/// Asserts that a text contains another.
#[track_caller]
pub fn has(text: &str, part: &str) {
    assert!(text.contains(part), "expected “{part}” in:\n{text}");
}
