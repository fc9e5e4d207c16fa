//! Judges of the workloads that Jepsen tests databases with: what a workload's clients may be told
//! by a store that keeps its promise.
//!
//! * [`list_append`] and [`rw_register`] judge transactions by what they depend on, as Elle does
//!   (Kingsbury and Alvaro 2020): they find the cycles that Adya (1999) forbids, for each
//!   consistency model in [`isolation`].
//! * [`bank`], [`counter`], [`set`] and [`long_fork`] look for one kind of contradiction each. They
//!   say what Jepsen's checkers of these names say.
//!
//! An anomaly is told with the lines that it shows in. Of anomalies of one name the first is told,
//! and how many there are.

pub mod bank;
pub mod counter;
mod cycles;
mod dependencies;
mod graph;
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

/// What a judge says.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// How many operations it has looked at.
    pub judged: usize,
    /// What no store may do that keeps the workload's promise; the worst first.
    pub anomalies: Vec<Anomaly>,
    /// Why nothing can be said, if that is so.
    pub unknown: Option<String>,
    /// What else a reader has to know.
    pub notes: Vec<String>,
}

/// A contradiction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Anomaly {
    /// Its name in the literature, or in Jepsen.
    pub name: &'static str,
    /// What happened, in a sentence.
    pub why: String,
    /// The lines that it shows in.
    pub lines: Vec<usize>,
    /// How many there are of this name.
    pub count: usize,
}

impl Report {
    fn of(recorded: &[Recorded]) -> Report {
        Report { judged: recorded.len(), ..Report::default() }
    }

    /// Takes in what was said of another object.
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

    /// Takes in an anomaly; its sentence is asked for if it is the first of its name.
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

/// The reads that were answered, with what they saw.
fn reads(recorded: &[Recorded]) -> impl Iterator<Item = (&Recorded, &Value)> {
    recorded.iter().filter(|it| it.f == "read").filter_map(|it| match &it.told {
        Completion::Ok(seen) => Some((it, seen)),
        Completion::Fail(_) | Completion::Unknown => None,
    })
}

/// That a workload has no other operations than these.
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
