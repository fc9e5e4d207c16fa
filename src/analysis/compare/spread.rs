//! One scenario under many seeds: the mean of each statistic, the band in which most runs are, and the
//! extremes; and in how many runs each property holds.
//!
//! What a run shows depends on the scenario and its seed only, so seeds can be divided among threads,
//! workers and machines.

use crate::statistics::{
    MetricName, Row, RunMetric, RunStatistics, Unit, counts_without_records, rows, run_metrics,
};
use kernel::order::{by_key, quantile};
use kernel::time::Time;
use run::Sim;
use run::assessment::PropertyResult;
use run::frame::PropertyStatus;
use scenario::{Ending, Scenario, drain};

/// What the run of one seed shows at its end.
#[derive(Clone, Debug, PartialEq)]
pub struct SeedRun {
    /// The seed.
    pub seed: u64,
    /// Where the run ended.
    pub at: Time,
    /// Whether it ended before the condition that the scenario awaits became true.
    pub missed: bool,
    /// The properties.
    pub properties: Vec<SeedProperty>,
    /// The statistics.
    pub figures: Vec<RunMetric>,
}

/// A property at the end of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SeedProperty {
    /// Its id.
    pub id: &'static str,
    /// The property as a sentence.
    pub name: &'static str,
    /// Whether it is a known limitation, which the pattern does not guarantee.
    pub limited: bool,
    /// Whether it holds.
    pub standing: FinalStatus,
}

pattern::macros::choices! {
    /// Whether a property holds at the end of a run.
    pub enum FinalStatus {
        /// Nothing is wrong with it.
        Holds = "holds";
        /// It is a liveness property that is unmet, but its deadline has not passed.
        Pending = "pending";
        /// It is a liveness property that has missed its deadline.
        Stuck = "stuck";
        /// It was violated.
        Violated = "violated";
    }
}

/// A statistic of many runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Spread {
    pub name: MetricName,
    /// The unit of its values.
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

/// In how many runs a property holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tally {
    /// The property, as the first run has it.
    pub property: SeedProperty,
    /// The number of runs for each of [`FinalStatus::ALL`].
    pub counts: [u64; 4],
    /// The first seed with which it is stuck or violated.
    pub first: Option<u64>,
}

/// What the run of a scenario shows at its end, and the result of each property.
pub(crate) fn summarize(
    scenario: &Scenario,
    sim: &dyn Sim,
    ending: Ending,
    has_records: bool,
) -> (SeedRun, Vec<PropertyResult>) {
    let (frame, seed) = (sim.frame(), scenario.setup.seed.0);
    let mut figures = if has_records {
        let mut statistics = RunStatistics::default();
        statistics.extend(sim);
        run_metrics(sim, &frame, &statistics)
    } else {
        counts_without_records(&frame).into()
    };
    if let Some(goal) = scenario.goal {
        let what = format!("Time until {}", scenario.condition_in_words(&goal));
        let value = matches!(ending, Ending::Reached(_)).then_some(frame.now.0);
        figures.insert(0, RunMetric { name: what.as_str().into(), unit: Unit::Time, value });
    }
    let results = drain::results(scenario, sim);
    let properties = results.iter().map(|assessment| {
        let property = &assessment.property;
        let standing = match property.status {
            _ if assessment.result == PropertyResult::Pending => FinalStatus::Pending,
            PropertyStatus::Holds => FinalStatus::Holds,
            PropertyStatus::Pending(_) => FinalStatus::Pending,
            PropertyStatus::Stuck { .. } => FinalStatus::Stuck,
            PropertyStatus::Violated(_) => FinalStatus::Violated,
        };
        SeedProperty {
            id: property.id,
            name: property.name,
            limited: property.limit.is_some(),
            standing,
        }
    });
    let missed = ending == Ending::Missed;
    let run = SeedRun { seed, at: frame.now, missed, properties: properties.collect(), figures };
    (run, results.iter().map(|it| it.result).collect())
}

/// The statistics of all runs together.
pub fn spreads(runs: &[SeedRun]) -> Vec<Spread> {
    let rows = rows(runs.iter().map(|run| run.figures.clone()).collect());
    let spread = |Row { name, unit, values }| {
        // A run omits the counts that are zero.
        let none = (unit == Unit::Count).then_some(0);
        let mut values: Vec<u64> = values.into_iter().filter_map(|value| value.or(none)).collect();
        by_key(&mut values, |value| *value);
        let runs = values.len() as u64;
        let sum: u128 = values.iter().map(|value| u128::from(*value)).sum();
        Some(Spread {
            name,
            unit,
            runs,
            mean: ((sum * 1_000 + u128::from(runs) / 2) / u128::from(runs)) as u64,
            band: [quantile(&values, 100)?, quantile(&values, 900)?],
            extremes: [*values.first()?, *values.last()?],
        })
    };
    rows.into_iter().filter_map(spread).collect()
}

/// In how many of the runs each property holds.
pub fn tallies(runs: &[SeedRun]) -> Vec<Tally> {
    let mut tallies: Vec<Tally> = Vec::new();
    for run in runs {
        for property in &run.properties {
            let known = tallies.iter().position(|it| it.property.id == property.id);
            let at = known.unwrap_or_else(|| {
                tallies.push(Tally { property: *property, counts: [0; 4], first: None });
                tallies.len() - 1
            });
            tallies[at].counts[property.standing as usize] += 1;
            if matches!(property.standing, FinalStatus::Stuck | FinalStatus::Violated) {
                // A limitation can depend on the run, and must excuse all runs that are broken.
                let Tally { property: tallied, first, .. } = &mut tallies[at];
                tallied.limited = property.limited && (first.is_none() || tallied.limited);
                first.get_or_insert(run.seed);
            }
        }
    }
    tallies
}
