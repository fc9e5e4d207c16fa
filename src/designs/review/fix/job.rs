//! What a trial is to do with its scenario, and what it finds.

use language::edit::{Cure, Edit, Trouble};
use serde::{Deserialize, Serialize};

use super::case::Case;
use super::hunt::Goal;
use super::price::Measurement;
use super::range::Range;
use super::side_effects::{Seeds, Version};
use crate::faults::{Fault, Run, Survey};
use crate::why::Shortfall;

/// A job for the scenario with some edits.
#[derive(Debug, Serialize, Deserialize)]
pub struct Order {
    pub job: Job,
    pub edits: Vec<Edit>,
    pub goal: Goal,
    /// The most records of a run.
    pub limit: u32,
}

#[derive(Debug, Serialize, Deserialize)]
pub enum Job {
    /// Run cases until one fails.
    Check(Vec<Case>),
    /// Measure cases to their end, and the same seeds without faults.
    Measure(Vec<Case>),
    /// Find the cause for which a case breaks a property, and its cures.
    Diagnose(Case, usize),
    /// Reduce the faults of a failure, with at most this many records.
    Shrink(Failure, u64),
    /// Vary the fault and the load of a case.
    Vary(Case),
    /// Run the design without faults, as a review begins. By default it chooses its seeds, and the outage in microseconds.
    Survey { version: Version, seeds: Option<std::ops::Range<u64>>, outage: Option<u64> },
    /// Run single faults as a review does.
    Inject(Version, Seeds, Survey, Vec<Fault>),
}

/// The result of a job, and its cost.
#[derive(Debug, Serialize, Deserialize)]
pub struct Outcome {
    pub finding: Result<Finding, String>,
    pub runs: u64,
    pub records: u64,
}

/// What each kind of job finds.
#[derive(Debug, Serialize, Deserialize)]
pub enum Finding {
    Checked(Checked),
    Measured(Measurement),
    Diagnosed(Diagnosis),
    /// The text of the smallest scenario, the time of its violation and the reason.
    Shrunk(String, u64, String),
    Varied(Range),
    Surveyed(Version, Survey),
    Injected(Version, Vec<(Fault, Vec<Run>)>),
}

/// The result of some cases.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Checked {
    /// How many have not failed.
    pub passed: u64,
    /// How many of these ended with its promise pending, or at a limit.
    pub undecided: u64,
    pub failure: Option<Failure>,
    /// The other properties that break with and without the edits.
    pub still_broken: Vec<usize>,
    /// Those that only break with them, and are no worse than the one that they mend.
    pub traded: Vec<usize>,
}

impl Checked {
    /// In how many the promise is known to have held.
    pub fn held(&self) -> u64 {
        self.passed - self.undecided
    }

    pub fn merge(&mut self, later: Checked) {
        self.passed += later.passed;
        self.undecided += later.undecided;
        self.failure = self.failure.take().or(later.failure);
        self.still_broken.extend(later.still_broken);
        self.traded.extend(later.traded);
    }
}

/// A violation in a case.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Failure {
    pub case: Case,
    pub property: usize,
    /// The property as a sentence.
    pub name: String,
    pub reason: String,
    /// When it was violated, or found to be stuck, in microseconds.
    pub at: u64,
}

/// What `why` and the table of cures say about a failing run.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Diagnosis {
    /// The clause that follows “because”.
    pub cause: Option<String>,
    /// Whether an experiment has confirmed it. Otherwise it only repeats the fault.
    pub is_tested: bool,
    /// Whether the cause is that a block has only one node, zone or region.
    pub is_single_point: bool,
    pub shortfall: Option<Shortfall>,
    /// The retries with which the promise has held, as a clause.
    pub persistence: Option<String>,
    /// The tested cause first.
    pub troubles: Vec<Trouble>,
    /// The standard one first.
    pub cures: Vec<Cure>,
}
