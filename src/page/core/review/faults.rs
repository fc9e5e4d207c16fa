//! The table of the faults that break a design, while workers fill it, test its findings against the opposite of each
//! guess, and then explain them.

use crate::review::crew::Crew;
use review::stages::{Review, Settings};
use scenario::Scenario;

/// Two trials for each of up to eight workers, so that a small design keeps them all busy and shows steady progress.
const MIN_TRIALS: usize = 16;

/// A table and its workers.
pub struct Faults {
    /// The workers.
    pub crew: Crew,
    /// The table.
    pub work: Review,
}

impl Faults {
    /// A table for the design of a scenario, without workers.
    pub fn new(scenario: &Scenario) -> Faults {
        let settings = Settings { min_trials: MIN_TRIALS, ..Settings::default() };
        Faults { crew: Crew::default(), work: Review::new(scenario, settings, None) }
    }
}
