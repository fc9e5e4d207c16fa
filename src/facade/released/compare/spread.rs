//! One scenario under many seeds, with the released form of its statistics.

use ::compare::spread as inner;
use ::kernel::time::Time;
use ::run::assessment::PropertyResult;
use ::scenario::Scenario;

use super::statistics::{RunMetric, Unit};

pub use ::compare::spread::{FinalStatus, FinalStatus as Standing, SeedProperty, Tally};

/// What the run of one seed shows at its end.
#[derive(Clone, Debug, PartialEq)]
pub struct SeedRun {
    pub seed: u64,
    /// Where the run ended.
    pub at: Time,
    /// Whether it ended before the condition that the scenario awaits became true.
    pub missed: bool,
    pub properties: Vec<SeedProperty>,
    pub figures: Vec<RunMetric>,
}

/// A statistic of many runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Spread {
    pub what: String,
    pub unit: Unit,
    /// The number of runs that have it.
    pub runs: u64,
    /// The mean, in thousandths.
    pub mean: u64,
    /// The 10th and the 90th percentile.
    pub band: [u64; 2],
    /// The lowest and the highest value.
    pub extremes: [u64; 2],
}

impl SeedRun {
    pub(super) fn of(run: inner::SeedRun) -> SeedRun {
        let inner::SeedRun { seed, at, missed, properties, figures } = run;
        let figures = figures.into_iter().map(RunMetric::of).collect();
        SeedRun { seed, at, missed, properties, figures }
    }

    fn to_inner(&self) -> inner::SeedRun {
        let SeedRun { seed, at, missed, .. } = *self;
        let figures = self.figures.iter().map(RunMetric::to_inner).collect();
        inner::SeedRun { seed, at, missed, properties: self.properties.clone(), figures }
    }
}

/// Runs a scenario to its end with a seed, and optionally a limit on its records.
pub fn run(scenario: &Scenario, seed: u64, records: Option<u32>) -> Result<SeedRun, String> {
    run_with_results(scenario, seed, records).map(|(run, _)| run)
}

/// Like [`run()`], with the result of each property.
pub fn run_with_results(
    scenario: &Scenario,
    seed: u64,
    records: Option<u32>,
) -> Result<(SeedRun, Vec<PropertyResult>), String> {
    let (run, results) = inner::run_with_results(scenario, seed, records)?;
    Ok((SeedRun::of(run), results))
}

/// The statistics of all runs together.
pub fn spreads(runs: &[SeedRun]) -> Vec<Spread> {
    let released = |inner::Spread { name, unit, runs, mean, band, extremes }| Spread {
        what: name.key,
        unit,
        runs,
        mean,
        band,
        extremes,
    };
    let runs: Vec<_> = runs.iter().map(SeedRun::to_inner).collect();
    inner::spreads(&runs).into_iter().map(released).collect()
}

/// In how many of the runs each property holds.
pub fn tallies(runs: &[SeedRun]) -> Vec<Tally> {
    inner::tallies(&Vec::from_iter(runs.iter().map(SeedRun::to_inner)))
}
