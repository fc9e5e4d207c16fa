//! The search that users get: random schedules at the time scale of their scenario, each with what it covered.
//!
//! If the scenario has long timeouts, the odd seeds get stretched schedules. The even ones keep the usual pace,
//! because races between messages do not become slower with a timeout.

use crate::coverage::Coverage;
use crate::random::{Options, RandomSearch, Trial};
use crate::stretch::Stretch;
use scenario::{Scenario, requirements};

/// A search whose seeds can be tried in any order.
pub struct Campaign {
    usual: RandomSearch,
    stretched: Option<RandomSearch>,
    stretch: Option<Stretch>,
}

impl Campaign {
    /// Prepares a search; the error says what is wrong with the scenario or the options.
    pub fn new(base: Scenario, options: Options) -> Result<Campaign, String> {
        if let Some(sentence) = requirements::inapplicable(&base, base.start()?.as_ref()).pop() {
            return Err(sentence);
        }
        let usual = RandomSearch::new(base.clone(), 0..0, options.clone())?;

        let stretch = Stretch::of(&base, options.length);
        let stretched = match &stretch {
            Some(stretch) => Some(RandomSearch::new(base, 0..0, options)?.stretched(stretch)),
            None => None,
        };
        Ok(Campaign { usual, stretched, stretch })
    }

    /// How it adapts to long timeouts, if the scenario has any.
    pub fn stretch(&self) -> Option<&Stretch> {
        self.stretch.as_ref()
    }

    /// The scenario with the faults of a seed.
    pub fn scenario(&self, seed: u64) -> Scenario {
        self.search_for(seed).scenario(seed)
    }

    /// Tries one seed.
    pub fn trial(&self, seed: u64) -> (Trial, Coverage) {
        let mut coverage = Coverage::default();
        let trial = self.search_for(seed).observed_trial(seed, &mut |trial, sim, results| {
            coverage = Coverage::of(trial, sim, results);
        });
        (trial, coverage)
    }

    fn search_for(&self, seed: u64) -> &RandomSearch {
        self.stretched.as_ref().filter(|_| seed % 2 == 1).unwrap_or(&self.usual)
    }
}
