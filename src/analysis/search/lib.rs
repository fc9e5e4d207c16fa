//! Searches for counterexamples: runs a scenario under random faults until a property is violated,
//! then shrinks it to the smallest scenario that still violates the property.
//!
//! [`random`] finds a violation and [`shrink`] makes its scenario smaller. Both are iterators, so
//! that the caller, on a page or on many threads, can report progress and stop between two runs.
//! A [`campaign`] is the search that users get: it adapts to long timeouts, and reports its [`coverage`].
//! [`reruns`] finds the time at which a violation became inevitable, and [`recovery`] whether a
//! scenario recovers from its faults. [`whatif`] runs the same faults with one change. They see a pattern only through [`run::Sim`]. All randomness
//! comes from seeds, so every search is reproducible.
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

pub mod campaign;
pub mod coverage;
mod lasting;
pub mod random;
pub mod recovery;
pub mod reruns;
pub mod schedule;
pub mod shard;
pub mod shrink;
pub mod stretch;
pub mod violation;
pub mod whatif;

use kernel::time::Time;
use pattern::declare::Info;
use run::entry::Entry;
use scenario::{Scenario, ScriptError};
use violation::{ViolatedProperty, up_to};

/// A violation that a trial found.
#[derive(Clone, Debug, PartialEq)]
pub struct Counterexample {
    /// The seed of the trial.
    pub seed: u64,
    /// The property's id.
    pub property: &'static str,
    /// The property as a sentence.
    pub name: &'static str,
    /// When it was violated.
    pub at: Time,
    /// The reason, as a sentence.
    pub why: String,
    /// The scenario that shows it, up to the violation.
    pub scenario: Scenario,
}

impl Counterexample {
    fn new(seed: u64, tried: &Scenario, violation: ViolatedProperty) -> Counterexample {
        let ViolatedProperty { property, name, at, why, .. } = violation;
        Counterexample { seed, property, name, at, why, scenario: up_to(tried, at) }
    }
}

/// The default scenario for searching a pattern. It may depend on the safeguards that are switched
/// off.
pub fn trial<'a>(
    entry: &Entry,
    without: impl IntoIterator<Item = &'a str>,
    catalog: &'static [&'static Entry],
) -> Result<Scenario, ScriptError> {
    let Info { trial, trials, .. } = entry.info;
    let own = |guard: &str| trials.iter().find(|(id, _)| *id == guard);
    let lines = without.into_iter().find_map(own).map_or(*trial, |(_, lines)| lines);
    Scenario::parse(&format!("faultline {}\n{lines}\n", scenario::VERSION), catalog)
}

#[cfg(test)]
mod tests;
