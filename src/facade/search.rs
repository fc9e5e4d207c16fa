//! The two ways to look for violations: a search with random faults, and an exhaustive exploration.

use std::ops::Range;

use crate::{Budget, Coverage, Error, Fault, Scenario};
use run::exploration::{Bounds, ExplorationEnd, ExplorationOptions};
use search::campaign::Campaign;
use search::random::Options;
use search::shrink::Shrink;

/// A scenario that violates a property.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Counterexample {
    /// The id of the property.
    pub property: &'static str,
    /// What went wrong, as a sentence.
    pub message: String,
    /// The scenario, up to the violation.
    pub scenario: Scenario,
}

impl Counterexample {
    /// The smallest scenario that is found to violate the same property: with fewer and simpler actions,
    /// fewer nodes and rounder times. A design stays as it is written.
    pub fn shrink(&self) -> Result<Counterexample, Error> {
        Ok(self.shrunk(|shrink| shrink)?.0)
    }

    /// Like [`Counterexample::shrink`], but a design also loses the blocks, calls, steps and promises that the
    /// violation does not need. The list names them, such as `block price` or `call api -> pay`.
    pub fn shrink_design(&self) -> Result<(Counterexample, Vec<String>), Error> {
        self.shrunk(Shrink::with_design)
    }

    fn shrunk(
        &self,
        options: fn(Shrink) -> Shrink,
    ) -> Result<(Counterexample, Vec<String>), Error> {
        let shrink = Shrink::new(&self.scenario.inner, self.property).map_err(Error::Invalid)?;
        let mut shrink = options(shrink);
        shrink.by_ref().for_each(drop);
        let (message, scenario) =
            (shrink.violation().why.clone(), self.scenario.with(shrink.best()));
        Ok((
            Counterexample { property: self.property, message, scenario },
            shrink.removed().to_vec(),
        ))
    }
}

/// Runs a scenario under random faults, once for each seed, like `faultline search`.
///
/// It uses one thread. A trial depends on its seed alone, so threads can search different ranges.
#[derive(Clone, Debug)]
#[must_use]
pub struct Search {
    scenario: Scenario,
    seeds: Range<u64>,
    options: Options,
}

/// The result of a [`Search`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct SearchReport {
    /// The number of seeds that were tried.
    pub trials: u64,
    /// How many of the runs reached a limit, and were only checked up to there.
    pub stopped: u64,
    /// Whether nothing was found, but no run has exercised a promise of the scenario, or any property if it has none.
    pub inconclusive: bool,
    /// The first violation, with which the search ended.
    pub counterexample: Option<Counterexample>,
}

impl Search {
    /// A search with 1,000 seeds, for all guaranteed properties, under the faults that the pattern tolerates.
    pub fn new(scenario: &Scenario) -> Search {
        Search { scenario: scenario.clone(), seeds: 0..1_000, options: Options::default() }
    }

    /// Sets the seeds.
    pub fn seeds(self, seeds: Range<u64>) -> Search {
        Search { seeds, ..self }
    }

    /// Injects only these kinds of fault.
    pub fn faults(mut self, faults: &[Fault]) -> Search {
        self.options.faults = faults.to_vec();
        self
    }

    /// Looks only for violations of this property, which may be a known limitation.
    pub fn property(mut self, id: &str) -> Search {
        self.options.property = Some(id.into());
        self
    }

    /// Tries the seeds in order, up to the first violation.
    pub fn run(self) -> Result<SearchReport, Error> {
        let Search { scenario, seeds, options } = self;
        options.property.as_deref().map(|id| scenario.property(id)).transpose()?;
        let mut report =
            SearchReport { trials: 0, stopped: 0, inconclusive: false, counterexample: None };
        let campaign = Campaign::new(scenario.inner.clone(), options).map_err(Error::Invalid)?;
        let mut coverage = search::coverage::Coverage::default();
        for seed in seeds {
            let (trial, covered) = campaign.trial(seed);
            coverage.merge(covered);
            report.trials += 1;
            report.stopped += u64::from(trial.stopped);
            if let Some(found) = trial.found.into_iter().next() {
                let (property, message) = (found.property, found.why);
                let scenario = scenario.with(found.scenario);
                report.counterexample = Some(Counterexample { property, message, scenario });
                return Ok(report);
            }
        }
        report.inconclusive = coverage.is_inconclusive(&scenario.inner);
        Ok(report)
    }
}

/// Visits every state that a small scenario can reach, like `faultline explore`.
///
/// It ignores time: messages arrive and timers expire in any order. Of the scenario's actions it uses only the
/// inputs, and it checks only safety properties.
#[derive(Clone, Debug)]
#[must_use]
pub struct Exploration {
    scenario: Scenario,
    property: Option<String>,
    budget: Budget,
    bounds: Bounds,
}

/// The result of an [`Exploration`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ExplorationReport {
    /// The number of distinct states.
    pub states: u64,
    /// Whether these are all states within the budget, and none has a violation.
    pub exhausted: bool,
    /// Whether nothing was found, but that is not a pass: the pattern depends on time, nothing was checked, or the limit
    /// of states was reached.
    pub inconclusive: bool,
    /// Which properties were checked, and whether the pattern depends on time, which stood still.
    pub coverage: Coverage,
    /// A shortest path to a violation.
    pub counterexample: Option<Counterexample>,
}

impl Exploration {
    /// An exploration of a million states at most, on one thread, without faults.
    pub fn new(scenario: &Scenario) -> Exploration {
        let bounds = Bounds { states: 1_000_000, ..Bounds::default() };
        Exploration {
            scenario: scenario.clone(),
            property: None,
            budget: Budget::default(),
            bounds,
        }
    }

    /// Sets how many timers may expire, and how many faults may occur, on one path.
    pub fn budget(self, budget: Budget) -> Exploration {
        Exploration { budget, ..self }
    }

    /// Stops after so many steps from the start.
    pub fn max_depth(mut self, steps: u32) -> Exploration {
        self.bounds.steps = steps;
        self
    }

    /// Stops after about so many states.
    pub fn max_states(mut self, states: u64) -> Exploration {
        self.bounds.states = states;
        self
    }

    /// Sets the number of threads, on which the result does not depend.
    pub fn threads(mut self, threads: usize) -> Exploration {
        self.bounds.threads = threads;
        self
    }

    /// Checks only this property, which may be a known limitation.
    pub fn property(self, id: &str) -> Exploration {
        Exploration { property: Some(id.into()), ..self }
    }

    /// Explores breadth-first, up to the first violation.
    pub fn run(self) -> Result<ExplorationReport, Error> {
        let Exploration { scenario, property, budget, bounds } = self;
        let only = property.map(|id| scenario.property(&id)).transpose()?;
        let id = scenario.pattern();
        let explorer = scenario.catalogue.explorer(id);
        let explorer =
            explorer.ok_or_else(|| Error::Invalid(format!("{id} cannot be explored")))?;
        let options = ExplorationOptions { budget, bounds, only };
        let (explored, coverage) =
            explorer(&scenario.inner.setup, &options, &mut |_| {}).map_err(Error::Invalid)?;
        let exhausted = explored.verdict == ExplorationEnd::Exhausted;
        let inconclusive = explore::coverage::inconclusive(&explored, &coverage).is_some();
        let counterexample = match explored.verdict {
            ExplorationEnd::Violated(trace) => {
                let scenario = scenario.with(scenario.inner.counterexample(&trace));
                Some(Counterexample { property: trace.property, message: trace.why, scenario })
            }
            _ => None,
        };
        Ok(ExplorationReport {
            states: explored.progress.distinct,
            exhausted,
            inconclusive,
            coverage,
            counterexample,
        })
    }
}
