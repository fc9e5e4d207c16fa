//! The run of one seed, however long it is, with the released form of its statistics.

use ::compare::long_run as inner;
use ::pattern::statistics::Statistics;
use ::run::assessment::PropertyResult;
use ::scenario::Scenario;

use super::spread::SeedRun;

/// What the run of one seed shows at its end.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct SeedReport {
    pub run: SeedRun,
    /// The result of each property.
    pub results: Vec<PropertyResult>,
    /// The metrics that its nodes have counted.
    pub statistics: Vec<Statistics>,
    /// Whether it kept its records, and so has all figures.
    pub has_records: bool,
}

/// Runs a scenario to its end with a seed, and discards its records if they do not fit.
pub fn run(scenario: &Scenario, seed: u64, records: Option<u32>) -> Result<SeedReport, String> {
    let inner::SeedReport { run, results, statistics, has_records } =
        inner::run(scenario, seed, records)?;
    Ok(SeedReport { run: SeedRun::of(run), results, statistics, has_records })
}
