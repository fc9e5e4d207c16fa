//! The results of a run as serializable values, which traces and the reports of checks share. Their fields are those
//! of `docs/trace.schema.json`.

use run::frame::{PropertyFrame, PropertyStatus};
use run::{Sim, syntax};
use scenario::Scenario;
use serde::Serialize;

/// A run at its cursor.
#[derive(Serialize)]
pub struct StateRow {
    /// The time, in microseconds.
    pub at: u64,
    pub(crate) records: u32,
    pub(crate) engine: u32,
    /// The digest of the records, in 16 hexadecimal digits.
    pub digest: String,
}

/// A property and its status.
#[derive(Serialize)]
pub struct PropertyRow {
    pub(crate) id: &'static str,
    pub(crate) name: &'static str,
    pub(crate) source: &'static str,
    pub(crate) standing: &'static str,
    pub(crate) why: Option<String>,
    pub(crate) at: Option<u64>,
    pub(crate) record: Option<u32>,
    pub(crate) blame: Vec<u32>,
}

/// An action that had no effect.
#[derive(Serialize)]
pub struct IdleRow {
    at: u64,
    action: String,
    why: String,
}

impl StateRow {
    /// The state of a run.
    pub fn of(sim: &dyn Sim) -> StateRow {
        let digest = format!("{:016x}", sim.digest());
        StateRow { at: sim.now().0, records: sim.position(), engine: kernel::REVISION, digest }
    }
}

impl PropertyRow {
    /// What a frame says about a property.
    pub fn of(property: &PropertyFrame) -> PropertyRow {
        let (status, why, at, breach) = match &property.status {
            PropertyStatus::Holds => ("holds", None, None, None),
            PropertyStatus::Pending(awaited) => ("not yet", Some(awaited), None, None),
            PropertyStatus::Stuck { awaited, since } => {
                ("stuck", Some(awaited), Some(since.0), None)
            }
            PropertyStatus::Violated(breach) => {
                let status = match property.limit {
                    Some(_) => "known limit",
                    None if property.beyond => "outside its claims",
                    None => "violated",
                };
                (status, Some(&breach.why), Some(breach.at.0), Some(breach))
            }
        };

        PropertyRow {
            id: property.id,
            name: property.name,
            source: property.source,
            standing: status,
            why: why.cloned(),
            at,
            record: breach.map(|breach| breach.record.0),
            blame: breach
                .map_or_else(Vec::new, |breach| breach.blame.iter().map(|id| id.0).collect()),
        }
    }
}

impl IdleRow {
    /// The actions that had no effect up to the cursor, or come after the end.
    pub fn all(sim: &dyn Sim, scenario: &Scenario) -> Vec<IdleRow> {
        let mut rows = Vec::new();
        for idle in run::idle::idle(sim, scenario.until) {
            let timed = &sim.actions()[idle.index];
            if timed.at <= sim.now() || timed.at > scenario.until {
                let action = syntax::write(&timed.action, sim.names());
                rows.push(IdleRow { at: timed.at.0, action, why: idle.why });
            }
        }
        rows
    }
}
