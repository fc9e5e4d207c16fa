//! Runs the versions of a scenario as they are written, under many seeds: their verdicts, success rates and latencies.

use std::ops::Range;

use super::lab::Lab;
use super::noise::{SEEDS_MIN, Shift, Tally};
use crate::problems::Problems;
use kernel::action::Timed;
use kernel::ids::Seed;
use review::fix::Load;
use review::trial;
use run::assessment::PropertyResult::{
    self, NotApplicable, NotExercised, OutsideFaultModel, Pending, Stuck, Violated,
};
use scenario::{Scenario, drain};
use serde::Serialize;

/// The most seeds that are chosen.
const SEEDS_MAX: u64 = 20;
/// The records that they may take together.
const BUDGET: u64 = 10_000_000;
/// Histograms of latencies are accurate to 1 %, in each of two versions.
const LATENCY_RESOLUTION: f64 = 0.02;
/// A success rate is shown to a hundredth of a percent.
const RATE_RESOLUTION: f64 = 0.0001;

/// The result of a run.
pub struct Sample {
    pub seed: Seed,
    /// The result of each property.
    results: Vec<PropertyResult>,
    loads: Vec<Load>,
    /// Whether it is a run of a design whose faults have all ended.
    pub must_recover: bool,
    records: u64,
}

/// How the metrics of a load moved.
#[derive(Serialize)]
pub struct Metrics {
    /// The name of the load.
    pub load: String,
    /// Whether the runs have faults, or other actions than requests.
    pub faults: bool,
    /// The number of seeds under which both versions have them.
    pub seeds: usize,
    /// The share of the requests that ended or are overdue.
    pub success: Shift,
    /// In microseconds.
    pub p99: Shift,
}

/// The scenario under another seed.
pub fn reseeded(scenario: &Scenario, seed: Seed) -> Scenario {
    let mut scenario = scenario.alone();
    scenario.setup.seed = seed;
    scenario
}

/// The later design with the actions, the seed and the end of the earlier one, if it has everything that those name.
pub fn with_earlier_story(before: &Scenario, after: &Scenario) -> Option<Scenario> {
    before.architecture().and(after.architecture())?;
    let mut retold = Scenario {
        until: before.until,
        goal: None,
        notes: Vec::new(),
        ..reseeded(after, before.setup.seed)
    };
    retold.setup.actions.clear();
    for (at, line) in before.write_actions(&before.setup.actions) {
        let actions = after.read_actions(&line).ok()?;
        retold.setup.actions.extend(actions.into_iter().map(|action| Timed { at, action }));
    }

    let is_covered = retold.setup.actions == after.setup.actions && retold.until <= after.until;
    (!is_covered && before.goal.is_none()).then_some(retold)
}

/// Runs a scenario under the seed that is `offset` after its own.
pub fn sample(scenario: &Scenario, offset: u64) -> Result<Sample, String> {
    let seed = Seed(scenario.setup.seed.0.wrapping_add(offset));
    let mut sim = match scenario.goal {
        Some(_) => reseeded(scenario, seed).start()?,
        None => trial::start(scenario, seed)?,
    };
    scenario.end().reach(sim.as_mut())?;
    let loads = sim.statistics().iter().filter(|it| it.kind == "load").map(Load::of).collect();
    let must_recover = drain::must_recover(scenario, sim.as_ref());
    let assessments = if scenario.goal.is_some() {
        drain::results(scenario, sim.as_ref())
    } else {
        let conclusion = trial::conclude(scenario, sim.as_mut());
        conclusion.limit.map_or(Ok(conclusion.results), Err)?
    };

    // The author of a design has chosen both its promises and its faults, so none of those is an excuse.
    let is_design = scenario.architecture().is_some();
    let results = assessments.iter().map(|assessment| match assessment.result {
        OutsideFaultModel if is_design => Violated,
        result => result,
    });
    let results = results.collect();
    Ok(Sample { seed, results, loads, must_recover, records: sim.position().into() })
}

impl Sample {
    /// Whether a property is violated or stuck, and the pattern does not excuse that.
    pub fn breaks(&self, property: usize) -> bool {
        matches!(self.results.get(property), Some(Violated | Stuck))
    }

    pub fn violates(&self, property: usize) -> bool {
        self.results.get(property) == Some(&Violated)
    }

    /// Whether a property applies, and its subject has occurred.
    pub fn exercises(&self, property: usize) -> bool {
        !matches!(self.results.get(property), None | Some(NotExercised | NotApplicable))
    }
}

pub fn tally(samples: &[Sample], property: usize) -> Tally {
    let is_pending = |it: &Sample| it.results.get(property) == Some(&Pending);
    Tally::of(samples.iter().map(|it| (it.breaks(property), is_pending(it))))
}

impl Lab<'_> {
    /// The offsets of the seeds: those of the request, or as many as fit into the budget.
    pub fn offsets(&self, scenario: &Scenario) -> Result<Range<u64>, Problems> {
        if let Some(seeds) = &self.options.seeds {
            return Ok(seeds.clone());
        }
        Ok(0..(BUDGET / sample(scenario, 0)?.records.max(1)).clamp(SEEDS_MIN as u64, SEEDS_MAX))
    }

    pub fn samples(
        &self,
        scenario: &Scenario,
        offsets: Range<u64>,
    ) -> Result<Vec<Sample>, Problems> {
        self.each(offsets, |offset| sample(scenario, offset))
    }
}

/// The metrics of the loads that both versions have.
pub fn metrics(before: &[Sample], after: &[Sample], faults: bool) -> Vec<Metrics> {
    let of_load = |load: &Load| {
        let values = |sample: &Sample| {
            let it = sample.loads.iter().find(|it| it.name == load.name && it.total() > 0)?;
            Some([it.succeeded as f64 / it.total() as f64, it.p99? as f64])
        };
        let runs = before.iter().zip(after).filter_map(|(a, b)| values(a).zip(values(b)));
        let runs: Vec<_> = runs.collect();
        let shift = |metric: usize, resolution| {
            let pairs: Vec<_> = runs.iter().map(|(a, b)| (a[metric], b[metric])).collect();
            Shift::of(&pairs, resolution)
        };
        let (success, p99) = (shift(0, RATE_RESOLUTION)?, shift(1, LATENCY_RESOLUTION)?);
        Some(Metrics { load: load.name.clone(), faults, seeds: runs.len(), success, p99 })
    };
    after.iter().take(1).flat_map(|it| &it.loads).filter_map(of_load).collect()
}
