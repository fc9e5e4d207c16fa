//! What breaks a design: runs its single faults and pairs on all threads, or reproduces one of them.

use std::ops::Range;

use crate::environment::Environment;
use crate::error::{Error, UnknownName};
use crate::{crash, parallel};
use language::promises::PromiseId;
pub use review::faults::Options;
use review::faults::{Fault, Forecast, Plan, Table};
use scenario::Scenario;
use search::shard::Shard;
use serde::{Serialize, Serializer};

/// A design to review.
pub struct Request<'a> {
    /// The design. Its own faults are left out.
    pub scenario: &'a Scenario,
    /// The seeds, and how long a fault lasts.
    pub options: Options,
    /// Also tries pairs of faults that are harmless alone.
    pub pairs: bool,
    /// Which part of the faults is tried.
    pub shard: Shard,
}

/// The results of a review. It is serialized as the list of its [experiments](Report::experiments).
pub struct Report {
    /// The table, as the page fills it too.
    pub table: Table,
}

/// The runs without any fault, with one, or with a pair.
#[derive(Serialize)]
pub struct Experiment {
    #[serde(rename = "type")]
    kind: &'static str,
    name: String,
    /// Its faults.
    pub faults: Vec<InjectedFault>,
    /// The number of runs.
    pub runs: usize,
    /// A promise that breaks without any fault is listed only for the baseline.
    pub promises: Vec<PromiseResult>,
}

/// A part of the design, and how it fails.
#[derive(Serialize)]
pub struct InjectedFault {
    /// Both in words: `db down`.
    #[serde(skip)]
    pub name: String,
    target: String,
    scope: &'static str,
    mode: &'static str,
}

/// How a promise fared in an experiment.
#[derive(Serialize)]
pub struct PromiseResult {
    /// Its id.
    pub property: &'static str,
    name: &'static str,
    /// The number of runs that broke it.
    pub broken: usize,
    /// The number of runs that ended before it was decided.
    pub undecided: usize,
    /// One of those runs; `None` if it held in all.
    #[serde(serialize_with = "scenario_text")]
    pub scenario: Option<Scenario>,
}

/// A run with the faults that a user has named.
pub struct Reproduction {
    /// The run of the first seed that breaks a promise, or else of the first seed.
    pub scenario: Scenario,
    /// Whether it breaks one.
    pub breaks_a_promise: bool,
}

/// Reviews a design.
pub fn run(request: &Request, environment: &Environment) -> Result<Report, Error> {
    let mut table = Table::new(plan(request.scenario, &request.options, environment)?);
    let singles = 0..table.singles() as u64;
    let own = request.shard.of(singles.clone());
    if !request.pairs {
        fill(&mut table, own, environment)?;
        return Ok(Report { table });
    }

    // Each shard has to know all harmless faults, but reports only its own.
    fill(&mut table, singles.clone(), environment)?;
    table.add_pairs();
    let pairs = request.shard.of(singles.end..table.size() as u64);
    fill(&mut table, pairs, environment)?;

    for index in singles.filter(|index| !own.contains(index)) {
        table.set(index as usize, None);
    }
    Ok(Report { table })
}

/// The work ahead, if the review of a design is long. Errors and panics are left to the review.
pub fn forecast(scenario: &Scenario, options: &Options) -> Option<Forecast> {
    crash::catch(|| Forecast::if_long(scenario, options)).ok()?
}

/// Runs a design without faults, and lists those that it can have.
pub fn plan(
    scenario: &Scenario,
    options: &Options,
    environment: &Environment,
) -> Result<Plan, String> {
    if options.seeds.as_ref().is_some_and(Range::is_empty) {
        return Err("A review needs at least one seed".into());
    }
    let _task = environment.progress.spinner("running without faults");
    Plan::new(scenario, options)
}

/// The faults that a user means by `db down`, or by `a slow and b down`.
pub fn find_faults(plan: &Plan, words: &str) -> Result<Vec<Fault>, UnknownName> {
    let known: Vec<String> = plan.faults.iter().map(|fault| plan.describe(&[*fault])).collect();
    let find = |name: &str| match known.iter().position(|known| known == name.trim()) {
        Some(index) => Ok(plan.faults[index]),
        None => Err(UnknownName { kind: "fault", name: name.into(), known: known.clone() }),
    };
    words.splitn(2, " and ").map(find).collect()
}

/// Runs one experiment of a plan.
pub fn reproduce(plan: &Plan, faults: &[Fault]) -> Result<Reproduction, String> {
    let runs = plan.run(faults)?;
    let broken = runs.iter().find(|run| !run.broken.is_empty());

    let mut scenario = plan.scenario(faults, broken.unwrap_or(&runs[0]));
    // Names can be longer than a title.
    scenario.retitle(&plan.describe(faults)).ok();
    Ok(Reproduction { scenario, breaks_a_promise: broken.is_some() })
}

/// Runs some experiments of a table.
fn fill(
    table: &mut Table,
    experiments: Range<u64>,
    environment: &Environment,
) -> Result<(), Error> {
    let task = environment.progress.bar("reviewing", experiments.end - experiments.start, "faults");
    let run = |index: u64| {
        let faults = table.faults(Some(index as usize));
        let runs = crash::catch(|| table.plan.run(faults))
            .map_err(|reason| Error::Panicked { faults: table.plan.describe(faults), reason })?;
        task.advance();
        runs.map_err(Error::Invalid)
    };

    let results = parallel::collect(experiments.clone(), environment.threads, run)?;
    for (index, runs) in experiments.zip(results) {
        table.set(index as usize, Some(runs));
    }
    Ok(())
}

impl Report {
    /// Whether any run has broken a promise, with or without a fault.
    pub fn breaks_a_promise(&self) -> bool {
        self.indices().any(|experiment| !self.table.broken_by(experiment).is_empty())
    }

    /// The indices of the properties in the order for readers: the design's own promises, then recovery.
    pub fn properties(&self) -> impl Iterator<Item = usize> {
        let PromiseId(recovery) = PromiseId::RECOVERY;
        (recovery + 1..self.table.plan.properties.len()).chain([recovery])
    }

    /// The baseline, then the single faults and the pairs that have run.
    pub fn experiments(&self) -> impl Iterator<Item = Experiment> {
        self.indices().filter_map(|index| self.experiment(index))
    }

    fn indices(&self) -> impl Iterator<Item = Option<usize>> {
        [None].into_iter().chain((0..self.table.size()).map(Some))
    }

    fn experiment(&self, index: Option<usize>) -> Option<Experiment> {
        let table = &self.table;
        let plan = &table.plan;
        let faults = table.faults(index);

        let injected = |fault: &Fault| InjectedFault {
            name: plan.describe(&[*fault]),
            target: plan.targets[fault.target].name.clone(),
            scope: plan.targets[fault.target].scope.name(),
            mode: fault.mode.name(),
        };
        let result = |property: usize| {
            let (id, name) = plan.properties[property];
            let cell = table.cell(index, Some(property))?;
            let example = if cell.holds() { None } else { table.example(&cell) };
            let scenario = example.map(|(scenario, _)| scenario);
            Some(PromiseResult {
                property: id,
                name,
                broken: cell.broken,
                undecided: cell.undecided,
                scenario,
            })
        };
        let counted =
            (0..plan.properties.len()).filter(|property| index.is_none() || plan.counts(*property));

        Some(Experiment {
            runs: table.cell(index, None)?.runs,
            kind: ["baseline", "fault", "pair"][faults.len()],
            name: plan.describe(faults),
            faults: faults.iter().map(injected).collect(),
            promises: counted.filter_map(result).collect(),
        })
    }
}

impl Serialize for Report {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.experiments())
    }
}

fn scenario_text<S: Serializer>(
    scenario: &Option<Scenario>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    scenario.as_ref().map(Scenario::to_text).serialize(serializer)
}
