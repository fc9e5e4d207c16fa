//! What fixes it? A search for changes of at most three settings or steps with which a design keeps its promises.
//!
//! A [`Search`] simulates nothing. It hands out [`Trial`]s, which [`perform`] carries out anywhere, and takes their
//! results. It plans a round of trials only when it has all results of the last one, and its budget counts simulated
//! records. So its [`Report`] does not depend on the number of threads or workers, or on their speed.
//!
//! The changes come from the [tactics](pattern::tactics) of the design's language.

mod candidates;
mod hunt;
mod job;
mod price;
mod report;
mod restate;
mod search;

#[cfg(test)]
mod tests;

pub use job::perform;
pub use price::{Figures, Load};
pub use report::{Attempt, Broken, Repair, Report, counted};
pub use restate::restate;
pub use search::Search;

use ::search::shard::Shard;

/// How much a search may do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options {
    /// With how many fresh seeds each repair is confirmed. The first one gets ten times as many, if they are cheap.
    pub runs: u64,
    /// After how many simulated records no further trials begin.
    pub budget: u64,
    /// Which part of the first changes is tried.
    pub shard: Shard,
}

impl Default for Options {
    fn default() -> Options {
        Options { runs: 200, budget: 120_000_000, shard: Shard::WHOLE }
    }
}

/// Some runs that depend on nothing else.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trial {
    /// Its number, for [`Search::take`].
    pub id: u64,
    /// What to do, in one line, for [`perform`].
    pub order: String,
    /// The scenario to do it with.
    pub text: String,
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
