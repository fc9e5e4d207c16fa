//! What breaks a design: runs its single faults and pairs on all threads, or reproduces one of them.

pub mod answers;
mod rows;

use std::convert::Infallible;
use std::ops::{ControlFlow, Range};

use crate::environment::Environment;
use crate::error::{Error, UnknownName};
use crate::{crash, parallel};
use language::promises::PromiseId;
pub use review::faults::Options;
use review::faults::{Fault, Forecast, Plan, Run, Runner, Table};
use review::findings::{self, Finding, Findings};
use review::guesses::{self, Outcome};
pub use rows::{Experiment, FindingRow, InjectedFault, PromiseResult, Summary, fault_names};
use scenario::Scenario;
use search::shard::Shard;

/// What [`find_faults`] takes for the runs without any fault.
pub const NO_FAULT: &str = "no fault";
/// The experiments that a thread takes at a time, and that share their runs up to the fault: the modes of a block.
const BATCH: u64 = 6;

/// Is told of results as they come, in the same order on any number of threads: of the runs without any fault (`None`), and
/// then of a few experiments at a time.
pub type Listener<'a> = dyn FnMut(&Table, Option<Range<usize>>) + 'a;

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

/// The results of a review.
pub struct Report {
    /// The table, as the page fills it too.
    pub table: Table,
    /// What it amounts to. Its guesses are untested, and some findings lack their sentence of why, until
    /// the report is [explained](Report::explain).
    pub findings: Findings,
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
    run_with(request, environment, &mut |_, _| {})
}

/// The same with a listener.
pub fn run_with(
    request: &Request,
    environment: &Environment,
    listener: &mut Listener,
) -> Result<Report, Error> {
    let mut table = Table::new(plan(request.scenario, &request.options, environment)?);
    listener(&table, None);

    let singles = 0..table.singles() as u64;
    let own = request.shard.of(singles.clone());
    fill(&mut table, own.clone(), environment, listener)?;
    if request.pairs {
        // Each shard has to know all harmless faults, but reports only its own.
        let others = [0..own.start, own.end..singles.end];
        for experiments in others.clone().into_iter().filter(|experiments| !experiments.is_empty())
        {
            fill(&mut table, experiments, environment, &mut |_, _| {})?;
        }
        table.add_pairs();
        others.into_iter().flatten().for_each(|index| table.set(index as usize, None));

        let pairs = request.shard.of(singles.end..table.size() as u64);
        fill(&mut table, pairs, environment, listener)?;
    }
    Ok(Report::of(table))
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
    if words.trim() == NO_FAULT {
        return Ok(Vec::new());
    }
    let known: Vec<String> = plan.faults.iter().map(|fault| plan.describe(&[*fault])).collect();
    let find = |name: &str| match known.iter().position(|known| known == name.trim()) {
        Some(index) => Ok(plan.faults[index]),
        None => Err(UnknownName { kind: "fault", name: name.into(), known: known.clone() }),
    };
    words.splitn(2, " and ").map(find).collect()
}

/// The index of the property with an id.
pub fn find_property(plan: &Plan, id: &str) -> Result<usize, UnknownName> {
    let known = || plan.properties.iter().map(|(id, _)| id.to_string()).collect();
    let index = plan.properties.iter().position(|(known, _)| *known == id);
    index.ok_or_else(|| UnknownName { kind: "property", name: id.into(), known: known() })
}

/// Runs one experiment of a plan.
pub fn reproduce(plan: &Plan, faults: &[Fault]) -> Result<Reproduction, String> {
    reproduce_for(plan, faults, None)
}

/// The same, for the run that breaks a certain property.
pub fn reproduce_for(
    plan: &Plan,
    faults: &[Fault],
    property: Option<usize>,
) -> Result<Reproduction, String> {
    let runs = if faults.is_empty() { plan.baseline().to_vec() } else { plan.run(faults)? };
    let mut reproduction = Reproduction::among(&runs, plan, faults, property);
    if !faults.is_empty() {
        // Names can be longer than a title.
        reproduction.scenario.retitle(&plan.describe(faults)).ok();
    }
    Ok(reproduction)
}

impl Reproduction {
    fn among(runs: &[Run], plan: &Plan, faults: &[Fault], property: Option<usize>) -> Reproduction {
        let breach = runs.iter().find_map(|run| {
            let mut broken = run.broken.iter().map(|&(broken, _)| broken);
            Some((run, broken.find(|broken| property.is_none_or(|wanted| wanted == *broken))?))
        });
        let scenario = match breach {
            Some((run, property)) => plan.scenario_for(faults, run, property),
            None => plan.scenario(faults, &runs[0]),
        };
        Reproduction { scenario, breaks_a_promise: breach.is_some() }
    }
}

/// Runs some experiments of a table.
fn fill(
    table: &mut Table,
    experiments: Range<u64>,
    environment: &Environment,
    listener: &mut Listener,
) -> Result<(), Error> {
    let count = experiments.end - experiments.start;
    let task = environment.progress.bar("reviewing", count, "faults");
    let planned = table.clone();
    let run_batch = |batch: u64| {
        let start = experiments.start + batch * BATCH;
        let indices = start as usize..(start + BATCH).min(experiments.end) as usize;
        let mut runner = Runner::new(&planned.plan);
        let run = |index| {
            let faults = planned.faults(Some(index));
            let runs = crash::catch(|| runner.run(faults)).map_err(|reason| Error::Panicked {
                faults: planned.plan.describe(faults),
                reason,
            })?;
            task.advance();
            runs.map_err(Error::Invalid)
        };
        let results: Result<Vec<Vec<Run>>, Error> = indices.clone().map(run).collect();
        (indices, results)
    };

    parallel::for_each(
        0..count.div_ceil(BATCH),
        environment.threads,
        run_batch,
        |(indices, results)| {
            indices.clone().zip(results?).for_each(|(index, runs)| table.set(index, Some(runs)));
            listener(table, Some(indices));
            Ok(ControlFlow::Continue(()))
        },
    )
}

impl Report {
    pub(crate) fn of(table: Table) -> Report {
        Report { findings: Findings::of(&table), table }
    }

    /// Tests the findings against the opposites of the design's guesses.
    pub fn test_guesses(&mut self, environment: &Environment) {
        loop {
            let trials = guesses::trials(&self.table);
            if trials.is_empty() {
                return;
            }

            let task = environment.progress.bar("testing", trials.len() as u64, "guesses");
            let run = |index: u64| {
                let trial = &trials[index as usize];
                let outcome = crash::catch(|| guesses::run(&self.table.plan, trial));
                task.advance();
                Ok::<_, Infallible>(outcome.unwrap_or_else(|_| Outcome::failed(trial)))
            };
            let Ok(outcomes) = parallel::collect(0..trials.len() as u64, environment.threads, run);
            outcomes.into_iter().for_each(|outcome| self.table.record(outcome));
            self.findings = Findings::of(&self.table);
        }
    }

    /// Tests the guesses, and gives each finding its sentence of why. A cause that cannot be found is reported as such,
    /// and is no error.
    pub fn explain(&mut self, environment: &Environment) {
        self.test_guesses(environment);

        let table = &self.table;
        let mut open: Vec<&mut Finding> =
            self.findings.list.iter_mut().filter(|finding| finding.why.is_none()).collect();
        let task = environment.progress.bar("explaining", open.len() as u64, "findings");
        let explain = |index: u64| {
            let finding = &open[index as usize];
            let cause = table.example(&finding.cell).and_then(|(example, _)| {
                crash::catch(|| findings::explain(&example, finding.property)).ok()?.ok()?
            });
            task.advance();
            Ok::<_, Infallible>(cause)
        };

        let Ok(causes) = parallel::collect(0..open.len() as u64, environment.threads, explain);
        open.iter_mut()
            .zip(causes)
            .for_each(|(finding, cause)| finding.set_cause(cause.as_deref()));
    }

    /// The name under which [`find_faults`] knows the faults of a finding.
    pub fn fault_name(&self, finding: &Finding) -> String {
        match self.table.faults(finding.cell.experiment) {
            [] => NO_FAULT.into(),
            faults => self.table.plan.describe(faults),
        }
    }

    /// The id of a finding's property, if [`reproduce`] gives another run than the finding's without it.
    pub fn deciding_property(&self, finding: &Finding) -> Option<&'static str> {
        let (plan, experiment) = (&self.table.plan, finding.cell.experiment);
        let (runs, faults) = (self.table.runs(experiment)?, self.table.faults(experiment));
        let [any, own] = [None, Some(finding.property)]
            .map(|property| Reproduction::among(runs, plan, faults, property));
        (any.scenario != own.scenario).then_some(plan.properties[finding.property].0)
    }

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
        self.indices().filter_map(|index| Experiment::of(&self.table, index))
    }

    fn indices(&self) -> impl Iterator<Item = Option<usize>> {
        [None].into_iter().chain((0..self.table.size()).map(Some))
    }
}
