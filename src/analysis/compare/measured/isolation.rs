//! Compares the isolation levels by the anomalies that they allow.
//!
//! Each anomaly has the interleaving by which Kleppmann's Hermitage provokes it. A cell says whether the
//! transaction checker finds that anomaly in the run. So that a database without isolation would show them, G0 has
//! one write earlier than in Hermitage, and OTV has one more read.

use super::conclusion::Results;
use super::{Column, ComparisonTable, Measurement, configured};
use kernel::ids::Seed;
use kernel::time::{Duration, Time};
use pattern::view::join;
use run::entry::Entry;

/// The time between two statements, in which the first finishes unless it has to wait.
const STEP: Duration = Duration::millis(500);

/// The columns of each anomaly: its code, its name, its help, and its statements, each after its client.
macro_rules! anomalies {
    ($($code:literal, $name:literal, $help:literal, $steps:literal;)+) => {
        &[$(
            anomalies!(@ $code, $name, $help, $steps, "read-committed", "Read committed"),
            anomalies!(@ $code, $name, $help, $steps, "snapshot", "Snapshot isolation"),
            anomalies!(@ $code, $name, $help, $steps, "serializable", "Serializable (SSI)"),
            anomalies!(@ $code, $name, $help, $steps, "two-phase-locking", "Two-phase locking"),
        )+]
    };
    (@ $code:literal, $name:literal, $help:literal, $steps:literal, $level:literal, $heading:literal) => {
        Column::runs(concat!($code, ", ", $level), $help, |pattern, seed| {
            cell(pattern, seed, $code, $level, $steps)
        })
        .titled(concat!($code, ": ", $name))
        .at($heading)
        .exact()
        .or("prevented")
    };
}

pub const TABLE: ComparisonTable = ComparisonTable {
    id: "isolation",
    name: "Isolation levels",
    summary: "Ten anomalies, each provoked by an interleaving adapted from the Hermitage test suite, on one multi-version \
              store. The first three levels are PostgreSQL's read committed, repeatable read and serializable.",
    columns: anomalies! {
        "G0", "dirty write",
        "Two transactions write the same two rows, and each row keeps the write of a different one",
        "c0 put x=11; c1 put x=12; c1 put y=22; c0 put y=21; c0 commit; c1 commit";

        "G1a", "aborted read",
        "A transaction reads a value whose writer rolls back",
        "c0 put x=101; c1 get all; c0 rollback; c1 get all; c1 commit";

        "G1b", "intermediate read",
        "A transaction reads a value that its writer changes again before it commits",
        "c0 put x=101; c1 get all; c0 put x=11; c0 commit; c1 get all; c1 commit";

        "G1c", "circular information flow",
        "Two transactions each read a write of the other",
        "c0 put x=11; c1 put y=22; c0 get y; c1 get x; c0 commit; c1 commit";

        "OTV", "observed transaction vanishes",
        "A transaction sees one write of another, and then misses its other write",
        "c0 put x=11; c0 put y=19; c1 put x=12; c0 commit; c2 get x; c2 get y; c1 put y=18; c2 get y; \
         c1 commit; c2 get y; c2 get x; c2 commit";

        "PMP", "phantom",
        "A query finds a newly inserted row that an earlier query of the same transaction did not find",
        "c0 get where value=30; c1 put z=30; c1 commit; c0 get where value>25; c0 commit";

        "P4", "lost update",
        "Two transactions read a row and then write it, and both commit",
        "c0 get x; c1 get x; c0 put x=11; c1 put x=11; c0 commit; c1 commit";

        "G-single", "read skew",
        "A transaction reads one row before another transaction changes both, and the other row afterwards",
        "c0 get x; c1 get x; c1 get y; c1 put x=12; c1 put y=18; c1 commit; c0 get y; c0 commit";

        "G2-item", "write skew",
        "Two transactions read the same two rows, each changes a different one, and both commit",
        "c0 get x y; c1 get x y; c0 put x=11; c1 put y=21; c0 commit; c1 commit";

        "G2", "write skew on a predicate",
        "Two transactions find no row that matches a condition, each inserts one, and both commit",
        "c0 get where value>25; c1 get where value>25; c0 put z=30; c1 put w=42; c0 commit; c1 commit";
    },
    has: |pattern| pattern.info.id == "isolation",
    conclude,
};

/// Runs an interleaving. Its value is the time at which the anomaly with this code is complete.
fn cell(
    pattern: &'static Entry,
    seed: Seed,
    code: &str,
    level: &str,
    steps: &str,
) -> Result<Measurement, String> {
    let clients = if steps.contains("c2") { 3 } else { 2 };
    let settings = format!("level={level} clients={clients} every=0ms");
    let mut scenario = configured(pattern, seed, &settings)?;
    scenario.retitle(&format!("{code} at the isolation level {level}"))?;
    let mut at = Time::ZERO;
    for step in ["d0 load x=10 y=20"].into_iter().chain(steps.split("; ")) {
        let action = scenario.read_action(&format!("input {step}")).map_err(|it| it.message)?;
        scenario.act(at, action)?;
        at += STEP;
    }
    scenario.until = at + STEP;
    let mut sim = scenario.start()?;
    sim.seek(scenario.until)?;
    let mut violations = sim.assess().into_iter().filter_map(|it| it.violation);
    let found = violations.find(|it| it.message.contains(&format!("({code})")));
    let time = found.and_then(|it| Some(sim.records()[it.records.last()?.index()].at));
    Ok(Measurement { value: time.map(|it| it.0), scenario })
}

/// The closing sentence.
fn conclude(results: &Results) -> String {
    let levels = results.columns.iter().take_while(|it| it.title == results.columns[0].title);
    let allowed = |level: &Column| {
        let cells = results.columns.iter().zip(results.cells);
        let count = cells.filter(|(it, cell)| it.setting == level.setting && cell.occurred > 0);
        let (first, rest) = level.setting.split_at(1);
        format!("{}{rest} allows {}", first.to_ascii_lowercase(), count.count())
    };
    let anomalies = results.columns.len() / levels.clone().count();
    format!("Of the {anomalies} anomalies, {}.", join(levels.map(allowed), ", "))
}
