//! The jobs that have workers.

use serde::{Deserialize, Serialize};

/// What workers are for. Each job has its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Job {
    /// A search for violations.
    Search,
    /// A table that compares patterns.
    Tables,
    /// Runs that are repeated with other seeds.
    Reruns,
    /// The same faults with one change.
    WhatIf,
    /// Runs of which only the charts are kept.
    Charts,
    /// The chain of causes in a design.
    Why,
    /// The search for changes that repair it.
    Fixes,
    /// The table of the faults that break it.
    Faults,
    /// The search for its capacity.
    Capacity,
    /// Its table of questions and options.
    Decision,
    /// The faults at each step of its requests.
    Dangers,
}

impl Job {
    pub fn is_of_design(self) -> bool {
        !matches!(self, Job::Search | Job::Tables | Job::Reruns | Job::WhatIf | Job::Charts)
    }
}
