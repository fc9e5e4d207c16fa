//! The run of one seed, however long it is. The figures of [`spread`] are computed from records, so these are
//! kept if they fit. A longer run discards them, and has only the figures that need none.

use crate::spread::{self, SeedRun};
use kernel::ids::Seed;
use kernel::limits::{FORGOTTEN_MAX, RECORDS_MAX};
use kernel::time::Time;
use pattern::statistics::Statistics;
use run::Sim;
use run::assessment::PropertyResult;
use scenario::{Ending, Scenario};

/// What the run of one seed shows at its end.
#[derive(Clone, Debug)]
pub struct SeedReport {
    /// Its properties and figures.
    pub run: SeedRun,
    /// The result of each property.
    pub results: Vec<PropertyResult>,
    /// The metrics that its nodes have counted.
    pub statistics: Vec<Statistics>,
    /// Whether it kept its records, and so has all figures.
    pub has_records: bool,
}

/// The number of records between two estimates of a run's length.
const BATCH: u32 = 250_000;

/// Runs a scenario to its end with a seed. `records` replaces the limit of [`Sim::forget`]; up to
/// [`FORGOTTEN_MAX`], so many records are also kept. The error says why the run cannot start, or was stopped.
pub fn run(scenario: &Scenario, seed: u64, records: Option<u32>) -> Result<SeedReport, String> {
    let mut scenario = scenario.clone();
    scenario.setup.seed = Seed(seed);
    let end = scenario.end();
    let report = |sim: &dyn Sim, ending: Ending, has_records: bool| {
        let (run, results) = spread::summarize(&scenario, sim, ending, has_records);
        SeedReport { run, results, statistics: sim.statistics(), has_records }
    };
    let finish = |keeps_records: bool| {
        let mut sim = scenario.start()?;
        if !keeps_records {
            sim.forget();
        }
        if let Some(records) = records {
            sim.limit(records);
        }
        let ending = end.reach(sim.as_mut())?;
        Ok((report(sim.as_ref(), ending, keeps_records), sim.position()))
    };
    // A condition is looked for in the records.
    if end.goal.is_some() || records.is_some_and(|it| it <= FORGOTTEN_MAX) {
        return finish(true).map(|(report, _)| report);
    }
    let mut sim = scenario.start()?;
    if reaches(sim.as_mut(), end.until) {
        return Ok(report(sim.as_ref(), Ending::InTime, true));
    }
    drop(sim);
    let (lean, length) = finish(false)?;
    // The estimate is too high if most records come early.
    let whole = (length < RECORDS_MAX).then(|| finish(true).ok()).flatten();
    Ok(whole.map_or(lean, |(report, _)| report))
}

/// Moves a run to a time; false as soon as its records are not expected to fit.
fn reaches(sim: &mut dyn Sim, until: Time) -> bool {
    while let Ok(arrived) = sim.seek_bounded(until, BATCH) {
        let expected = u64::from(sim.position()).saturating_mul(until.0) / sim.now().0.max(1);
        if arrived || expected > u64::from(RECORDS_MAX) {
            return arrived;
        }
    }
    false
}
