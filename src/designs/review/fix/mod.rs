//! What fixes it? The standard cure for the cause of one broken promise, and where that is safe an edit that simulation has
//! confirmed.
//!
//! ```text
//! hunt ──► diagnose ──► size ──► confirm ──► review ──► vary
//!                        ▲ │        │          │
//!                        └─┴────────┴──────────┘ the next size, or the next cure
//! ```
//!
//! 1. The `hunt` finds a run that breaks the promise: as the scenario is written, or else under random faults.
//! 2. `why` finds the cause, and the table of cures says what the field does about it. The first cure is the answer. It
//!    comes with edits only if these obey the table's rules, which need no promise.
//! 3. Each size of the edit runs the known `case`s, until one keeps the promise and still does the useful work (`price`).
//! 4. That one is confirmed with fresh seeds and the fault at other times, and gets a review (`side_effects`).
//! 5. It is a repair if the finding's cause is gone and no worse finding is added. Its `range` says up to which faults and loads
//!    it holds.
//!
//! For example, a service's only node crashes. The answer is to run several, and to let callers pass over a dead one. A second
//! node with health checks still loses the calls between two checks, so the repair is the size that also retries them.
//!
//! Cures are never combined, and none is tried after one that has no edit: what comes later in the table is a worse answer.
//! Other promises may stay broken. Verdicts are those of `faultline check`.
//!
//! A [`Search`] is [`Work`](crate::Work). It plans a round of trials only when it has all outcomes of the last one, and its
//! budget counts simulated records. So its [`Report`] does not depend on the number of threads or workers, or on their speed.

mod candidate;
mod case;
mod hunt;
mod job;
mod price;
mod range;
mod repair;
mod report;
mod search;
mod side_effects;
mod worker;

#[cfg(test)]
mod tests;

pub use crate::restate::restate;
pub use case::faults;
pub use price::{Figures, Load};
pub use repair::Repair;
pub use report::{Attempt, Broken, Report};
pub use search::Search;
pub use side_effects::Reviewed;
pub(crate) use worker::cures;

use ::search::shard::Shard;

/// How much a search may do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options {
    /// With how many fresh seeds each repair is confirmed. Random faults differ with each seed, and get five times as many.
    pub runs: u64,
    /// After how many simulated records no further cure is tried.
    pub budget: u64,
    /// Which part of the cures is tried.
    pub shard: Shard,
    /// The index of the promise to repair. By default it is a broken one: about data if there is one, and recovery last.
    pub property: Option<usize>,
}

impl Default for Options {
    fn default() -> Options {
        Options { runs: 40, budget: 120_000_000, shard: Shard::WHOLE, property: None }
    }
}

/// What a round is for.
#[derive(Clone, Copy, PartialEq)]
enum Stage {
    Hunt,
    Shrink,
    Diagnose,
    Size,
    Confirm,
    Review,
    DiagnoseRest,
    Vary,
}

impl Stage {
    fn words(self, has_random_faults: bool) -> &'static str {
        match self {
            Stage::Hunt if !has_random_faults => "running it as written",
            Stage::Hunt | Stage::Shrink => "looking for faults that break it",
            Stage::Diagnose | Stage::DiagnoseRest => "finding the cause",
            Stage::Size => "trying changes",
            Stage::Confirm => "confirming with fresh seeds",
            Stage::Review => "reviewing the repaired design",
            Stage::Vary => "varying the fault",
        }
    }
}

/// How far a search is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// What it is doing, in a few words.
    pub stage: &'static str,
    /// The runs so far.
    pub runs: u64,
}
