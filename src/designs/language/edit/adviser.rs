//! What the tactics of designs say about a failing run: proposals, what their edits mean, and advice where no edit exists.

use kernel::ids::NodeId;
use pattern::tactics::{self, Evidence};
use serde::{Deserialize, Serialize};

use super::Edit;

/// The tactics, as a part of the [`Toolkit`](crate::Toolkit). The functions take all statements, one a line.
pub struct Adviser {
    /// The changes that may help, the most promising first.
    pub propose: fn(statements: &[&str], evidence: &Evidence) -> Vec<Proposal>,
    /// An appraisal for each edit. `stopped` are the nodes that faults stop or cut off.
    pub appraise: Appraise,
    /// The changes that the language cannot express, the most important first.
    pub advise: fn(statements: &[&str], evidence: &Evidence) -> Vec<Advice>,
}

type Appraise = fn(statements: &[&str], stopped: &[NodeId], edits: &[Edit]) -> Vec<Appraisal>;

/// Edits that belong together: the released [`tactics::Proposal`], with typed edits.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Proposal {
    pub tactic: String,
    pub edits: Vec<Edit>,
    pub weight: u32,
    pub is_obvious: bool,
}

impl From<tactics::Proposal> for Proposal {
    fn from(tactics::Proposal { tactic, edits, weight, is_obvious }: tactics::Proposal) -> Self {
        Proposal { tactic, edits: edits.into_iter().map(Edit::from).collect(), weight, is_obvious }
    }
}

impl From<Proposal> for tactics::Proposal {
    fn from(Proposal { tactic, edits, weight, is_obvious }: Proposal) -> Self {
        let edits = edits.into_iter().map(|edit| edit.printed).collect();
        tactics::Proposal { tactic, edits, weight, is_obvious }
    }
}

/// How an edit acts on a failure, from the best way to the worst.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Approach {
    /// It removes the mechanism: a lock, an idempotency key, a second replica for the only one.
    Cure,
    /// The failure happens, and spreads less: a timeout, a bulkhead, a retry.
    Contain,
    /// It moves a threshold, which another fault can cross again.
    #[default]
    Tune,
    /// It adds resources.
    Grow,
    /// It gives up something that no promise mentions, such as automatic failover.
    Sacrifice,
    /// It skips calls that the design does not mark as optional. That is for the user to decide.
    Skip,
}

/// What an edit means for the real system.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Appraisal {
    pub approach: Approach,
    /// What has to be true of the real system, as a sentence.
    pub assumption: String,
    /// What the product of a profile calls it: `PostgreSQL 15: lock_timeout`.
    pub real_setting: Option<String>,
    /// The resources that it takes, other than replicas, which a run counts.
    pub price: Option<Price>,
    /// What else weighs against it, in the points of a price.
    pub effort: u64,
    /// What can go wrong because of it.
    pub risks: Vec<Hazard>,
    /// What it keeps from going wrong.
    pub guards_against: Option<Hazard>,
    /// The edge whose calls it newly makes while it holds row locks: `api -> pay`.
    pub locks_across: Option<String>,
}

/// A new way to fail that an edit brings with it, whether or not a promise would notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hazard {
    /// A retry repeats an effect, unless it has an idempotency key.
    Repetition,
    /// A failover loses writes, unless they wait for replicas.
    LostWrites,
    /// Callers keep choosing a dead replica, unless they check its health.
    DeadReplica,
    /// Calls to a dead replica hang, unless they have a timeout.
    Hanging,
    /// Callers retry each request that is shed, unless they have a budget.
    RetryStorm,
    /// An event that always fails is redelivered forever, unless it becomes a dead letter.
    Poison,
}

impl Hazard {
    /// Whether it is only named where the design lacks its guard, so that a change without one is worse.
    pub fn is_certain(self) -> bool {
        matches!(self, Hazard::DeadReplica | Hazard::RetryStorm | Hazard::Poison)
    }
}

/// Further resources.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Price {
    /// `32 workers instead of 16 for each node of api`
    pub text: String,
    /// How much that weighs. A replica has 4.
    pub points: u64,
}

/// A change in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Advice {
    pub text: String,
    /// Whether it is only worth reading if there is no repair.
    pub is_last_resort: bool,
}
