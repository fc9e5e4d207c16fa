//! What breaks a design: runs its single faults and pairs on all threads, or reproduces one of them.

pub mod answers;
mod rows;

use std::ops::Range;

use crate::environment::Environment;
use crate::error::{Error, UnknownName};
use crate::progress::Task;
use crate::{capacity, crash, parallel};
use language::promises::PromiseId;
pub use review::faults::Options;
use review::faults::{Cell, Fault, Forecast, Plan, Run, Table};
use review::findings::{Finding, Findings};
use review::stages::{Added, Progress, Review};
pub use review::stages::{Settings, Stage};
pub use rows::{
    Experiment, FindingRow, InjectedFault, PromiseResult, Summary, WeaknessRow, fault_names,
};
use scenario::Scenario;

/// What [`find_faults`] takes for the runs without any fault.
pub const NO_FAULT: &str = "no fault";
/// The advice below open findings.
pub const HOW_TO_ACCEPT: &str =
    "To accept a finding, add this line to the design: accept ID \"reason\"";
/// The label of the progress of those runs.
const SURVEYING: &str = "running without faults";
/// By how much the runs for the capacity are shorter than those of its command, which take as long as all faults together.
const SHORTER: u32 = 2;
/// Between these sizes of a design, the runs for its capacity grow with it.
const FEW_BLOCKS: usize = 5;
const MANY_BLOCKS: usize = 20;

/// Is told of results as they come, in the same order on any number of threads: of the runs without any fault (`None`), and
/// then of a few experiments at a time.
pub type Listener<'a> = dyn FnMut(&Table, Option<Range<usize>>) + 'a;

/// A design to review.
pub struct Request<'a> {
    /// The design.
    pub scenario: &'a Scenario,
    /// Which faults are tried, and up to which stage.
    pub settings: Settings,
}

/// The results of a review.
pub struct Report {
    /// The table, as the page fills it too.
    pub table: Table,
    /// What it amounts to. Without the later stages, its guesses are untested, and some findings lack their sentence of why.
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
    run_after(None, request, environment, &mut |_, _| {})
}

/// Reviews a busy design at a low rate. Errors and panics are left to the real review.
pub fn preview(request: &Request, environment: &Environment) -> Option<Report> {
    let preview = Review::new(request.scenario, request.settings.clone(), None).preview()?;
    crash::catch(|| finish(preview, environment, &mut |_, _| {})).ok()?.ok()
}

/// Reviews a design, beginning with the faults that head the findings of its [`preview`].
pub fn run_after(
    preview: Option<Report>,
    request: &Request,
    environment: &Environment,
    listener: &mut Listener,
) -> Result<Report, Error> {
    let mut review = Review::new(request.scenario, request.settings.clone(), None);
    if let Some(preview) = preview {
        review.follow(preview.table);
    }
    finish(review, environment, listener)
}

/// Runs the stages that a review has left.
pub(crate) fn finish(
    mut review: Review,
    environment: &Environment,
    listener: &mut Listener,
) -> Result<Report, Error> {
    let mut bar = Bar::default();
    bar.show(review.progress(), environment);
    parallel::drive(&mut review, environment.threads, |review| {
        bar.show(review.progress(), environment);
        match review.table().zip(review.added()) {
            Some((table, Added::Baseline)) => listener(table, None),
            Some((table, Added::Experiments(indices))) => listener(table, Some(indices)),
            None => {}
        }
    })?;

    let (table, findings) = review.table().zip(review.findings()).expect("the survey has run");
    Ok(Report { table: table.clone(), findings: findings.clone() })
}

/// Shows the progress of each round of a review as a task of its own.
#[derive(Default)]
struct Bar {
    task: Option<Task>,
    done: usize,
}

impl Bar {
    fn show(&mut self, progress: Option<Progress>, environment: &Environment) {
        // An observer shows one task at a time, so the last one has to end first.
        self.task.take_if(|_| progress.is_none_or(|progress| progress.done == 0));
        let Some(Progress { stage, done, total }) = progress else { return };
        let task = self.task.get_or_insert_with(|| match stage {
            Stage::Survey => environment.progress.spinner(SURVEYING),
            Stage::Faults => environment.progress.bar("reviewing", total as u64, "faults"),
            Stage::Guesses => environment.progress.bar("testing", total as u64, "guesses"),
            Stage::Causes => environment.progress.bar("explaining", total as u64, "runs"),
        });
        (self.done..done).for_each(|_| task.advance());
        self.done = done;
    }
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
    let _task = environment.progress.spinner(SURVEYING);
    Plan::new(scenario, options)
}

/// The faults that a user means by `db down`, or by `a slow and b down`.
pub fn find_faults(plan: &Plan, words: &str) -> Result<Vec<Fault>, UnknownName> {
    if words.trim() == NO_FAULT {
        return Ok(Vec::new());
    }
    let faults = plan.with_twins(&plan.faults);
    let known: Vec<String> = faults.iter().map(|fault| plan.describe(&[*fault])).collect();
    let find = |name: &str| match known.iter().position(|known| known == name.trim()) {
        Some(index) => Ok(faults[index]),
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

/// Runs one experiment of a plan. With a property, it returns the run that breaks that one.
pub fn reproduce(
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

impl Report {
    /// Measures the capacity of the reviewed design, and adds to the findings. The error says why it has none.
    pub fn measure_capacity(
        &mut self,
        scenario: &Scenario,
        environment: &Environment,
    ) -> Result<capacity::Report, String> {
        let mut options = capacity::Options::default();
        // A request takes about as many records as it meets blocks, so the runs of a small design get as many requests.
        let blocks = scenario
            .architecture()
            .map_or(0, |design| design.blocks.len())
            .clamp(FEW_BLOCKS, MANY_BLOCKS);
        options.run_records = options.run_records / SHORTER / MANY_BLOCKS as u32 * blocks as u32;
        let measured = crash::catch(|| capacity::run(scenario, options, environment))??;
        let measured = measured.agreeing_with(&self.table);
        self.findings.add_capacity(&self.table, &measured);
        Ok(measured)
    }

    /// The name under which [`find_faults`] knows the faults of a cell.
    pub fn fault_name(&self, cell: &Cell) -> String {
        match self.table.faults(cell.experiment) {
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
