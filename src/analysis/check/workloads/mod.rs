//! Checkers for the workloads with which Jepsen tests databases.
//!
//! * [`list_append`] and [`rw_register`] check transactions by their dependency graph, as Elle does
//!   (Kingsbury and Alvaro 2020): they find the cycles that Adya (1999) forbids, for each
//!   consistency model in [`isolation`].
//! * [`bank`], [`counter`], [`set`] and [`long_fork`] each check one invariant, like Jepsen's
//!   checkers of the same names.
//!
//! An anomaly is reported with the line numbers of its operations. Of several anomalies with the
//! same name, the first is explained and all are counted.

pub mod bank;
pub mod counter;
mod cycles;
mod dependencies;
pub mod isolation;
pub mod list_append;
pub mod long_fork;
pub mod rw_register;
pub mod set;
#[cfg(test)]
mod tests;
mod transactions;
mod version_order;

use crate::history::Value;
use crate::import::pairing::{Completion, Recorded};

/// The result of checking a workload.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// The number of operations that were checked.
    pub judged: usize,
    /// The anomalies, the worst first.
    pub anomalies: Vec<Anomaly>,
    /// The reason if the check is inconclusive.
    pub unknown: Option<String>,
    /// Caveats about the result.
    pub notes: Vec<String>,
}

/// A violation of a workload's invariant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Anomaly {
    /// Its name in the literature, or in Jepsen.
    pub name: &'static str,
    /// What happened, in a sentence.
    pub why: String,
    /// The line numbers of the operations involved.
    pub lines: Vec<usize>,
    /// The number of anomalies with this name.
    pub count: usize,
}

impl Report {
    fn of(recorded: &[Recorded]) -> Report {
        Report { judged: recorded.len(), ..Report::default() }
    }

    /// Merges the report for another object into this one.
    pub fn join(&mut self, other: Report) {
        self.judged += other.judged;
        for anomaly in other.anomalies {
            match self.anomalies.iter_mut().find(|it| it.name == anomaly.name) {
                Some(known) => known.count += anomaly.count,
                None => self.anomalies.push(anomaly),
            }
        }
        self.unknown = self.unknown.take().or(other.unknown);
        self.notes.extend(other.notes);
    }

    /// Counts an anomaly. Its message is only computed for the first one of each name.
    fn add_anomaly(
        &mut self,
        name: &'static str,
        lines: &[usize],
        reason: impl FnOnce() -> String,
    ) {
        match self.anomalies.iter_mut().find(|it| it.name == name) {
            Some(known) => known.count += 1,
            None => {
                let lines = lines.to_vec();
                self.anomalies.push(Anomaly { name, why: reason(), lines, count: 1 });
            }
        }
    }
}

/// The successful reads, with their results.
fn reads(recorded: &[Recorded]) -> impl Iterator<Item = (&Recorded, &Value)> {
    recorded.iter().filter(|it| it.f == "read").filter_map(|it| match &it.told {
        Completion::Ok(seen) => Some((it, seen)),
        Completion::Fail(_) | Completion::Unknown => None,
    })
}

/// Checks that a history has only operations with these names.
fn only(recorded: &[Recorded], known: &[&str]) -> Result<(), String> {
    match recorded.iter().find(|it| !known.contains(&it.f.as_str())) {
        None => Ok(()),
        Some(Recorded { line, f, .. }) => {
            let known = known.iter().filter(|name| !name.is_empty());
            let known = known.copied().collect::<Vec<_>>().join(" or ");
            Err(format!("line {line}: the operation “{f}” is not known here; expected {known}"))
        }
    }
}
