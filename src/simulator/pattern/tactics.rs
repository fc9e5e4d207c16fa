//! How a repair asks a language for changes of its statements, given what a failing run shows.

use std::any::Any;

use kernel::ids::NodeId;

use crate::statistics::Statistics;

/// The changes that a language knows against broken promises. Its functions take all statements, one a line.
pub trait Tactics: Sync {
    /// What each property is about.
    fn concerns(&self, statements: &[&str]) -> Vec<Concern>;
    /// The changes that may help, the most promising first.
    fn propose(&self, statements: &[&str], evidence: &Evidence) -> Vec<Proposal>;
    /// The statements after some edits, with their comments. The error says why the edits do not fit.
    fn apply(&self, statements: &[&str], edits: &[Edit]) -> Result<Vec<String>, String>;
    /// Unused. It stays because it was released.
    #[doc(hidden)]
    fn internals(&self) -> Option<&dyn Any> {
        None
    }
}

/// What a property is about, which decides under which faults it can be kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Concern {
    /// Recovery after the last fault.
    Recovery {
        /// Whether the statements promise it in so many words.
        is_stated: bool,
    },
    /// Success rates, latencies and backlogs. Enough faults break these in any system.
    ServiceLevel,
    /// Facts and stored values.
    Correctness,
}

/// What a run shows in which a property is broken.
#[derive(Clone, Copy, Debug)]
pub struct Evidence<'a> {
    /// The index of the property.
    pub property: usize,
    /// The nodes that the actions until then have named.
    pub faulty: &'a [NodeId],
    /// The metrics of the run until the violation.
    pub failing: &'a [Statistics],
    /// Those of the same statements without the actions.
    pub healthy: &'a [Statistics],
}

/// A change of one setting or step. It names what it changes, so that edits can be combined in any order.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Edit {
    /// What is changed: `edge api -> pay`, `store orders`, or an operation, `api.checkout`.
    pub subject: String,
    /// The setting, or the kind of change to the steps. A repair gives each setting one value at most.
    pub key: String,
    /// The value of the setting, or what the change to the steps is about.
    pub value: String,
    /// What readers see after the subject: `bulkhead=24`, or some words about the steps.
    pub text: String,
}

/// Edits that belong together.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Proposal {
    /// The name of the tactic, such as `bulkhead`.
    pub tactic: String,
    /// The edits.
    pub edits: Vec<Edit>,
    /// How well the evidence supports it, from 1 to 100.
    pub weight: u32,
    /// Whether people would try it first, and so want to know if it does not help.
    pub is_obvious: bool,
}
