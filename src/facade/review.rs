//! What breaks a design, as the facade offers it.

use std::ops::Range;

use super::error::from_operation;
use crate::{Duration, Error, Scenario};
use operations::review::{self, Options, Request};
use search::shard::Shard;

/// Fails each block, replica, edge, zone and region of a design in turn, like `faultline review`.
///
/// The scenario's own faults are left out. See the [example](crate#review-a-design).
#[derive(Clone, Debug)]
#[must_use]
pub struct Review {
    scenario: Scenario,
    options: Options,
    pairs: bool,
    threads: usize,
}

/// The result of a [`Review`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ReviewReport {
    /// The runs without any fault, then those with each single fault, then those with each pair. A promise that breaks
    /// without any fault is reported only in the first.
    pub experiments: Vec<Experiment>,
    /// The names of the single nodes and zones whose failure breaks a promise.
    pub single_points_of_failure: Vec<String>,
    /// Sentences that say what the runs leave out, such as a promise that is not exercised.
    pub remarks: Vec<String>,
}

/// The runs of a design with the same faults, under different seeds.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Experiment {
    /// The faults as `faultline review --show` names them, such as `db down` or `api -> pay slow`.
    pub faults: Vec<String>,
    /// The number of runs.
    pub runs: u64,
    /// The promises that broke in at least one of them.
    pub broken: Vec<BrokenPromise>,
    /// The ids of the promises that never broke, but were undecided when a run ended.
    pub undecided: Vec<&'static str>,
}

/// A promise that an [`Experiment`] has broken.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct BrokenPromise {
    /// Its id: `recovers`, or `promise-1` for the first promise.
    pub property: &'static str,
    /// The number of runs that broke it.
    pub runs: u64,
    /// The first of them, for [`Why`](crate::Why) and [`Fix`](crate::Fix).
    pub scenario: Scenario,
}

impl Review {
    /// A review of the single faults, on one thread, with the defaults of the command.
    pub fn new(scenario: &Scenario) -> Review {
        Review { scenario: scenario.clone(), options: Options::default(), pairs: false, threads: 1 }
    }

    /// Sets the seeds under which each fault runs.
    pub fn seeds(mut self, seeds: Range<u64>) -> Review {
        self.options.seeds = Some(seeds);
        self
    }

    /// Sets how long each fault lasts.
    pub fn outage(mut self, duration: Duration) -> Review {
        self.options.outage = Some(duration);
        self
    }

    /// Sets whether it also tries pairs of faults that are harmless alone.
    pub fn pairs(self, pairs: bool) -> Review {
        Review { pairs, ..self }
    }

    /// Sets the number of threads, on which the result does not depend.
    pub fn threads(self, threads: usize) -> Review {
        Review { threads, ..self }
    }

    /// Runs all experiments.
    ///
    /// # Errors
    ///
    /// [`Error::Invalid`] if the scenario is not a design or cannot run, if there is no seed, or if the outage is zero
    /// or too long.
    pub fn run(self) -> Result<ReviewReport, Error> {
        let Review { scenario, options, pairs, threads } = self;
        let request = Request { scenario: &scenario.inner, options, pairs, shard: Shard::WHOLE };
        let report =
            review::run(&request, &scenario.environment(threads)).map_err(from_operation)?;

        let points = report.table.single_points_of_failure();
        Ok(ReviewReport {
            experiments: report.experiments().map(|found| experiment(found, &scenario)).collect(),
            single_points_of_failure: points.into_iter().map(String::from).collect(),
            remarks: report.table.plan.remarks(),
        })
    }
}

fn experiment(found: review::Experiment, design: &Scenario) -> Experiment {
    let mut broken = Vec::new();
    let mut undecided = Vec::new();
    for promise in found.promises {
        match promise.scenario {
            Some(run) if promise.broken > 0 => broken.push(BrokenPromise {
                property: promise.property,
                runs: promise.broken as u64,
                scenario: design.with(run),
            }),
            _ if promise.undecided > 0 => undecided.push(promise.property),
            _ => {}
        }
    }

    let faults = found.faults.into_iter().map(|fault| fault.name).collect();
    Experiment { faults, runs: found.runs as u64, broken, undecided }
}
