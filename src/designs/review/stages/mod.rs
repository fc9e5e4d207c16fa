//! A whole review as [`Work`]: the survey, the faults, the guesses and the causes, in that order.
//!
//! A stage has one or more rounds, and a round is planned only when the one before it has all its outcomes. So what is
//! tried depends on the table alone, and not on the order in which it was filled.

mod order;
mod preview;
#[cfg(test)]
mod tests;

use std::cell::OnceCell;
use std::ops::Range;
use std::sync::Arc;

use kernel::order::by_key;
use scenario::Scenario;
use search::shard::Shard;

use crate::faults::{Cell, Options, Plan, Scope, Table};
use crate::findings::{Finding, Findings, Reason};
use crate::guesses;
use crate::work::{Trial, Work};
pub use order::Error;
use order::{Order, Outcome};

/// The most experiments of a trial, which share the cost of its order and its plan: the modes of a block.
const BATCH: usize = 6;

/// The stages of a review, in their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stage {
    /// Runs the design without faults.
    Survey,
    /// Runs single faults, and then pairs.
    Faults,
    /// Tests the findings against the opposites of the design's guesses.
    Guesses,
    /// Tests why the promises break, which can split and merge findings.
    Causes,
}

/// What a review does.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The seeds, and how long a fault lasts.
    pub options: Options,
    /// Whether it also tries pairs of faults that are harmless alone.
    pub pairs: bool,
    /// Which part of the faults it tries.
    pub shard: Shard,
    /// The stage after which it ends.
    pub last_stage: Stage,
    /// Fewer experiments share a trial if a round would otherwise have fewer trials than this.
    pub min_trials: usize,
    /// Whether faults run in the order of the table, instead of the telling ones first.
    pub in_table_order: bool,
    /// Unless this is empty, it tries only the faults that strike one of these blocks, and the scenario's own.
    pub near: Vec<String>,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings {
            options: Options::default(),
            pairs: false,
            shard: Shard::WHOLE,
            last_stage: Stage::Causes,
            min_trials: 1,
            in_table_order: false,
            near: Vec::new(),
        }
    }
}

/// How far a round is, in faults, guesses or explained runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// The stage that the round belongs to.
    pub stage: Stage,
    /// How many have their outcome.
    pub done: usize,
    /// How many the round has.
    pub total: usize,
}

/// Results that a table has gained.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Added {
    /// The runs without any fault.
    Baseline,
    /// The runs of the experiments with these indices.
    Experiments(Range<usize>),
}

/// The review of a design, at any stage.
pub struct Review {
    scenario: Arc<Scenario>,
    settings: Settings,
    table: Option<Table>,
    /// The results of the same design at a low rate, which only decide the order of the faults.
    preview: Option<Table>,
    /// The findings of the table as it is now.
    findings: OnceCell<Findings>,
    reasons: Vec<(Cell, Reason)>,
    added: Option<Added>,
    /// The id of a trial is the index of its task. There are none at the end.
    round: Vec<Task>,
    handed_out: usize,
    /// The summed sizes of the round's tasks that have their outcome.
    done: usize,
}

enum Task {
    Survey,
    /// Unless they are `is_own`, the experiments belong to another shard and only decide which pairs there are.
    Experiments {
        indices: Range<usize>,
        is_own: bool,
    },
    Guess(guesses::Trial),
    Explain {
        cell: Cell,
        example: Arc<Scenario>,
    },
}

impl Review {
    /// Begins the review of a design. With a table, it continues from those results.
    pub fn new(scenario: &Scenario, settings: Settings, table: Option<Table>) -> Review {
        let mut review = Review {
            scenario: Arc::new(scenario.clone()),
            settings,
            table,
            preview: None,
            findings: OnceCell::new(),
            reasons: Vec::new(),
            added: None,
            round: Vec::new(),
            handed_out: 0,
            done: 0,
        };
        review.begin_round();
        review
    }

    /// The results; `None` until the design has run without faults.
    pub fn table(&self) -> Option<&Table> {
        self.table.as_ref()
    }

    /// What the latest outcome has added to the shard's own results, if anything.
    pub fn added(&self) -> Option<Added> {
        self.added.clone()
    }

    /// The findings so far, with the causes that are known.
    pub fn findings(&self) -> Option<&Findings> {
        let table = self.table.as_ref()?;
        Some(self.findings.get_or_init(|| Findings::explained(table, &self.reasons)))
    }

    /// How far the current round is; `None` at the end.
    pub fn progress(&self) -> Option<Progress> {
        let stage = self.round.first()?.stage();
        Some(Progress { stage, done: self.done, total: self.round.iter().map(Task::size).sum() })
    }

    fn begin_round(&mut self) {
        (self.handed_out, self.done) = (0, 0);
        self.round.clear();
        for stage in [Stage::Survey, Stage::Faults, Stage::Guesses, Stage::Causes] {
            if self.round.is_empty() && stage <= self.settings.last_stage {
                self.round = self.open_tasks(stage);
            }
        }
    }

    /// The next round of a stage, given that the earlier stages are complete.
    fn open_tasks(&mut self, stage: Stage) -> Vec<Task> {
        let Some(table) = &mut self.table else { return vec![Task::Survey] };
        match stage {
            Stage::Survey => Vec::new(),
            Stage::Faults => {
                // The table may gain its pairs.
                self.findings.take();
                let leads = self.preview.take().map(|preview| preview::leads(&preview, table));
                open_experiments(table, &self.settings, &leads.unwrap_or_default())
            }
            Stage::Guesses => guesses::trials(table).into_iter().map(Task::Guess).collect(),
            Stage::Causes => self.unexplained().unwrap_or_default(),
        }
    }

    /// Causes come last, because until then a later result could come to stand for a finding.
    fn unexplained(&self) -> Option<Vec<Task>> {
        let cells = self.findings()?.unfolded().into_iter().flat_map(Finding::to_explain);
        let open = cells.filter(|cell| self.reasons.iter().all(|(known, _)| known != *cell));
        let tasks = open.filter_map(|&cell| {
            let (example, _) = self.table()?.example(&cell)?;
            Some(Task::Explain { cell, example: Arc::new(example) })
        });
        Some(tasks.collect())
    }
}

/// The shard's single faults, with the `leads` first, or else what its pairs need. Adds the pairs to the table once they
/// are known.
fn open_experiments(table: &mut Table, settings: &Settings, leads: &[usize]) -> Vec<Task> {
    let of_shard = |all: Range<usize>| {
        let own = settings.shard.of(all.start as u64..all.end as u64);
        own.start as usize..own.end as usize
    };
    let batches = |table: &Table, all: Range<usize>, is_own: bool| -> Vec<Task> {
        let size = (all.len() / settings.min_trials.max(1)).clamp(1, BATCH);
        let batches = all.clone().step_by(size).map(|start| start..all.end.min(start + size));
        let is_open = |at| table.runs(Some(at)).is_none() && is_near(table, at, &settings.near);
        let open = batches.filter(|batch| batch.clone().any(is_open));
        let mut open: Vec<Range<usize>> = open.collect();
        if !settings.in_table_order {
            by_key(&mut open, |batch| turn(table, batch.start));
            leads.iter().rev().for_each(|lead| move_to_front(&mut open, *lead));
        }
        open.into_iter().map(|indices| Task::Experiments { indices, is_own }).collect()
    };

    let own = of_shard(0..table.singles());
    let mut tasks = batches(table, own.clone(), true);
    if !tasks.is_empty() || !settings.pairs {
        return tasks;
    }

    if table.possible_pairs.is_none() {
        // Each shard has to know all harmless faults, but reports only its own.
        let others = [0..own.start, own.end..table.singles()];
        tasks.extend(others.iter().flat_map(|others| batches(table, others.clone(), false)));
        if !tasks.is_empty() {
            return tasks;
        }
        table.add_pairs();
        others.into_iter().flatten().for_each(|index| table.set(index, None));
    }
    batches(table, of_shard(table.singles()..table.size()), true)
}

fn is_near(table: &Table, experiment: usize, blocks: &[String]) -> bool {
    let target = &table.plan.targets[table.faults(Some(experiment))[0].target];
    let is_named = |block: &usize| blocks.iter().any(|name| name == table.plan.block_name(*block));
    blocks.is_empty() || target.scope == Scope::Story || target.blocks.iter().any(is_named)
}

/// Takes an experiment out of its batch, and puts it before all batches.
fn move_to_front(batches: &mut Vec<Range<usize>>, experiment: usize) {
    let Some(at) = batches.iter().position(|batch| batch.contains(&experiment)) else { return };
    let Range { start, end } = batches[at];
    let rest = [start..experiment, experiment + 1..end];
    batches.splice(at..=at, rest.into_iter().filter(|part| !part.is_empty()));
    batches.insert(0, experiment..experiment + 1);
}

/// Most findings come from one node or zone. If a whole block, edge or region fails, the outage is usually expected.
fn turn(table: &Table, experiment: usize) -> u64 {
    match table.plan.targets[table.faults(Some(experiment))[0].target].scope {
        Scope::Node | Scope::Story => 0,
        Scope::Zone | Scope::Load => 1,
        Scope::Block | Scope::Edge | Scope::Region => 2,
    }
}

impl Work for Review {
    type Order = Order;
    type Outcome = Outcome;
    type Error = Error;

    fn next(&mut self) -> Option<Trial<Order>> {
        let id = self.handed_out;
        let mut scenario = &self.scenario;
        let order = match self.round.get(id)? {
            Task::Survey => {
                let Options { seeds, outage } = self.settings.options.clone();
                Order::Survey { seeds, outage: outage.map(|outage| outage.0) }
            }
            Task::Experiments { indices, .. } => {
                let table = self.table()?;
                let experiments = indices.clone().map(|index| table.faults(Some(index)).to_vec());
                Order::Faults(table.plan.survey.clone(), experiments.collect())
            }
            Task::Guess(trial) => Order::Guess(self.table()?.plan.survey.clone(), trial.clone()),
            Task::Explain { cell, example } => {
                scenario = example;
                Order::Cause(cell.property?)
            }
        };
        self.handed_out += 1;
        Some(Trial { id, order, scenario: Arc::clone(scenario) })
    }

    fn perform(order: &Order, scenario: &Scenario) -> Result<Outcome, Error> {
        order::perform(order, scenario)
    }

    fn accept(&mut self, id: usize, outcome: Outcome) -> Result<(), Error> {
        let task = &self.round[id];
        self.added = None;
        match (task, outcome, &mut self.table) {
            (Task::Survey, Outcome::Survey(survey), table) => {
                *table = Some(Table::new(Plan::from_survey(&self.scenario, survey)?));
                self.added = Some(Added::Baseline);
            }
            (Task::Experiments { indices, is_own }, Outcome::Faults(runs), Some(table)) => {
                indices.clone().zip(runs).for_each(|(index, runs)| table.set(index, Some(runs)));
                self.added = is_own.then(|| Added::Experiments(indices.clone()));
                self.findings.take();
            }
            (Task::Guess(_), Outcome::Guess(outcome), Some(table)) => {
                table.record(outcome);
                self.findings.take();
            }
            (Task::Explain { cell, .. }, Outcome::Cause(reason), _) => {
                self.reasons.push((*cell, reason));
                self.findings.take();
            }
            _ => return Err(Error::Invalid("This is the outcome of another trial".into())),
        }

        self.done += task.size();
        if self.progress().is_some_and(|progress| progress.done == progress.total) {
            self.begin_round();
        }
        Ok(())
    }

    fn is_done(&self) -> bool {
        self.round.is_empty()
    }
}

impl Task {
    fn stage(&self) -> Stage {
        match self {
            Task::Survey => Stage::Survey,
            Task::Experiments { .. } => Stage::Faults,
            Task::Guess(_) => Stage::Guesses,
            Task::Explain { .. } => Stage::Causes,
        }
    }

    /// Its share of the round's [`Progress`].
    fn size(&self) -> usize {
        match self {
            Task::Experiments { indices, .. } => indices.len(),
            _ => 1,
        }
    }
}
