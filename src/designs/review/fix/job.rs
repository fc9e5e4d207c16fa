//! What a trial is to do with its scenario, and what it finds.

use language::edit::{Edit, Proposal};
use serde::{Deserialize, Serialize};

use super::case::Case;
use super::price::Measurement;
use super::range::Range;
use super::side_effects::SideEffects;

/// The properties that have to hold, by their indexes.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Goal {
    /// Under the scenario's own actions.
    pub written: Vec<usize>,
    /// Under random faults.
    pub scheduled: Vec<usize>,
}

/// A job, and the most records of each of its runs.
#[derive(Debug, Serialize, Deserialize)]
pub struct Order {
    pub job: Job,
    pub limit: u32,
}

/// What to do with a scenario.
#[derive(Debug, Serialize, Deserialize)]
pub enum Job {
    /// Run cases until one fails. With an `aim`, only that property ends a run early, to see whether it is kept.
    Check { cases: Vec<Case>, goal: Goal, aim: Option<usize> },
    /// Measure cases to their end, and the same seeds without faults.
    Measure(Vec<Case>),
    /// Ask the tactics about a case that breaks this property.
    Diagnose(Case, usize),
    /// Reduce a case that breaks this property, with so many records at most.
    Shrink(Case, usize, u64),
    /// Vary the fault and the load, with so many runs for each variation.
    Vary { first: Case, runs: u64, goal: Goal },
    /// Compare the scenario with and without the edits that repair a property, under other faults.
    Compare { edits: Vec<Edit>, property: usize },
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
    Compared(SideEffects),
}

/// The result of some cases.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Checked {
    /// How many broke nothing.
    pub passed: u64,
    /// How many of these ended with a promise pending, or at a limit.
    pub undecided: u64,
    pub failure: Option<Failure>,
}

/// The first violation of a case.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Failure {
    pub case: Case,
    pub property: usize,
    /// The property as a sentence.
    pub name: String,
    pub reason: String,
    /// When it was violated, or found to be stuck, in microseconds.
    pub at: u64,
    /// Whether the aim of the job was kept to the end.
    pub keeps_aim: bool,
    /// Whether the property is about data and has no deadline, so that no length of a fault excuses it.
    pub is_invariant: bool,
}

/// What the tactics say about a failing run.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Diagnosis {
    pub suggestions: Vec<Proposal>,
    /// Changes in words that remove a cause.
    pub advice: Vec<String>,
    /// Those that are only worth reading without a repair.
    pub last_resorts: Vec<String>,
}
