//! What fixes it? A search for small changes with which a design keeps its promises.
//!
//! A [`Search`] is [`Work`](crate::Work). It plans a round of trials only when it has all outcomes of the last one, and its
//! budget counts simulated records. So its [`Report`] does not depend on the number of threads or workers, or on their speed.
//!
//! The changes come from the [tactics](pattern::tactics) of the design's language. One becomes a repair in these steps:
//!
//! 1. It passes the cases that others have failed, and a few fresh seeds with the fault at other times (`case`).
//! 2. It is measured with and without the fault, and still does the useful work (`price`).
//! 3. It is reviewed: run with a shorter, longer, weaker and stronger fault and with more load (`range`), and compared
//!    with the original under other faults (`side_effects`). From then on it is in the report.
//! 4. It is confirmed with the remaining seeds.
//!
//! Its rank is a sum of points (`candidate`): for its approach, its edits and their price, and for what these runs show.
//!
//! | the scenario | a repair keeps | in fresh runs with |
//! |---|---|---|
//! | breaks a promise in one of 20 seeds | all promises, and recovery | the same faults, up to 3 s later |
//! | the same, and a fault never ends | all promises; recovery if it is promised, or nothing else breaks | the same faults, up to 3 s later |
//! | breaks nothing, until one of 400 random schedules does | the promises about facts and values; recovery if nothing else breaks | random faults |
//!
//! A change is no repair if a promise is no longer exercised, breaks without the fault, or ends undecided in more than
//! a tenth of the runs. Nor may it keep a promise by not doing the work: by failing requests on a day without faults,
//! by leaving them waiting, or by making dead letters of events that would succeed later.

mod candidate;
mod candidates;
mod case;
mod hunt;
mod job;
mod price;
mod range;
mod repair;
mod report;
mod restate;
mod search;
mod side_effects;
mod worker;

#[cfg(test)]
mod tests;

pub use case::faults;
pub use price::{Figures, Load};
pub use repair::Repair;
pub use report::{Attempt, Broken, Report};
pub use restate::restate;
pub use search::Search;

use ::search::shard::Shard;

/// How much a search may do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options {
    /// With how many fresh seeds each repair is confirmed. Random faults differ with each seed, and get five times as many.
    pub runs: u64,
    /// After how many simulated records no further trials begin.
    pub budget: u64,
    /// Which part of the first changes is tried.
    pub shard: Shard,
}

impl Default for Options {
    fn default() -> Options {
        Options { runs: 40, budget: 120_000_000, shard: Shard::WHOLE }
    }
}

/// How far a search is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// What it is doing, in a few words.
    pub stage: &'static str,
    /// The runs so far.
    pub runs: u64,
    /// An estimate of the share that is done, in thousandths. It never falls.
    pub permille: u32,
}
