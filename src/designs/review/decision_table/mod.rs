//! The table “What if” of a design: the result of each option under each question.
//!
//! Both are branches ([`Role`]), so whatever keeps or shares a scenario keeps its table:
//!
//! ```text
//! …                                                  the trunk is the option “As drawn”
//! branch Question: The bank is slow from 0s          its actions, network, seed and end count
//! at 2s input bank latency 3s
//! until 12s
//! branch Option: With an idempotency key from 0s     its design and its network count
//! …
//! ```
//!
//! A question keeps the design on which it was asked, so it can be about a block that only one option has. Its faults
//! reach the other designs as they reach a repaired one (`with_statements`), after the renames of `Correspondence`.
//! A cell is one run, and says what the page's headline says at its end.

mod role;
#[cfg(test)]
mod tests;

use std::convert::Infallible;
use std::sync::Arc;

use kernel::action::LinkSettings;
use kernel::prose;
use kernel::time::{Duration, Time};
use observer::story::final_results;
use observer::{Story, Tone};
use pattern::editor::Change;
use pattern::statistics::Histogram;
use scenario::pins::{same_design, same_setup};
use scenario::{BranchId, Scenario, places};
use serde::{Deserialize, Serialize};

use crate::faults::{Correspondence, workload};
use crate::restate::with_statements;
use crate::{Trial, Work};
pub use role::Role;

/// How long a run goes on after its last fault, and how long one without faults lasts.
pub const AFTERMATH: Duration = Duration::secs(10);

/// The options of a design under its questions.
#[derive(Clone, Debug, PartialEq)]
pub struct DecisionTable {
    /// The scenario with no other branches than those of the table.
    pub document: Scenario,
    /// The trunk comes first.
    pub options: Vec<Head>,
    pub questions: Vec<Head>,
    /// Row by row. Each row ends with the run without faults.
    pub cells: Vec<Cell>,
    /// The index of the first cell that has not been handed out.
    next: usize,
}

/// A question or an option.
#[derive(Clone, Debug, PartialEq)]
pub struct Head {
    /// Its branch in the scenario of which the table was made.
    pub branch: BranchId,
    pub name: String,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Cell {
    /// `None` if the option lacks a target of the question.
    pub run: Option<Arc<Scenario>>,
    pub is_faultless: bool,
    pub outcome: Option<Outcome>,
}

/// What has come of a run. Times are in microseconds.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Outcome {
    /// The title of its headline, with the harm in its small print. Without that, a repair of duplicates would seem to
    /// cause the failures that they have hidden.
    pub sentence: String,
    pub tone: Tone,
    /// Of the requests of all loads.
    pub p99: Option<u64>,
    /// The digest at its end, unless it has reached a limit before.
    pub digest: Option<u64>,
}

impl DecisionTable {
    /// The table of a design, without outcomes. It has at least the trunk's run without faults.
    pub fn of(scenario: &Scenario) -> DecisionTable {
        let mut document = Scenario { branches: Vec::new(), ..scenario.clone() };
        let mut options = vec![Head { branch: BranchId::Trunk, name: "As drawn".into() }];
        let mut questions = Vec::new();
        for (index, branch) in scenario.branches.iter().enumerate() {
            let Some((role, name)) = Role::of(scenario, branch) else { continue };
            let heads = if role == Role::Option { &mut options } else { &mut questions };
            heads.push(Head { branch: BranchId::Branch(index), name: name.into() });
            document.branches.push(branch.clone());
        }

        let mut cells = Vec::new();
        let branch_of = |head: &Head| scenario.branch(head.branch);
        for option in options.iter().filter_map(branch_of) {
            let asked = questions.iter().filter_map(branch_of);
            let runs =
                asked.map(|question| (under(question, option, scenario.setup.network), false));
            cells.extend(runs.chain([(Some(faultless(option)), true)]).map(
                |(run, is_faultless)| Cell { run: run.map(Arc::new), is_faultless, outcome: None },
            ));
        }
        DecisionTable { document, options, questions, cells, next: 0 }
    }

    /// Whether a scenario has a question or an option.
    pub fn is_in(scenario: &Scenario) -> bool {
        scenario.branches.iter().any(|branch| Role::of(scenario, branch).is_some())
    }

    /// The number of cells in a row.
    pub fn width(&self) -> usize {
        self.questions.len() + 1
    }

    /// The option and the question of a cell.
    pub fn heads(&self, cell: usize) -> (&Head, Option<&Head>) {
        (&self.options[cell / self.width()], self.questions.get(cell % self.width()))
    }

    /// The name of the branch that shows a cell's run.
    pub fn run_name(&self, cell: usize) -> String {
        let (option, question) = self.heads(cell);
        format!("Run: {} ({})", question.map_or("No fault", |head| &head.name), option.name)
    }

    /// Takes the outcomes of the runs that an earlier table had too. True if it had no other runs, nor in other cells, so
    /// that the trials which it has handed out are still right.
    pub fn succeed(&mut self, earlier: &DecisionTable) -> bool {
        for cell in &mut self.cells {
            let known = earlier.cells.iter().filter(|other| other.has_run_of(cell));
            cell.outcome = known.filter_map(|other| other.outcome.clone()).next();
        }
        let is_same = self.cells.len() == earlier.cells.len()
            && self.cells.iter().zip(&earlier.cells).all(|(own, other)| own.has_run_of(other));
        self.next = if is_same { earlier.next } else { 0 };
        is_same
    }

    /// How many cells are finished, and how many there are.
    pub fn progress(&self) -> (usize, usize) {
        (self.cells.iter().filter(|cell| !cell.is_open()).count(), self.cells.len())
    }
}

impl Cell {
    fn is_open(&self) -> bool {
        self.run.is_some() && self.outcome.is_none()
    }

    fn has_run_of(&self, other: &Cell) -> bool {
        match (&self.run, &other.run) {
            (Some(own), Some(other)) => {
                (own.until, &own.given_names) == (other.until, &other.given_names)
                    && same_setup(&own.setup, &other.setup)
            }
            (own, other) => own.is_none() && other.is_none(),
        }
    }

    /// What it says, unless its run is still to be made.
    pub fn words(&self) -> Option<(String, Tone)> {
        if self.run.is_none() {
            return Some(("Lacks the target of this fault".into(), Tone::Neutral));
        }
        let Outcome { sentence, tone, p99, .. } = self.outcome.as_ref()?;
        let p99 = p99.filter(|_| self.is_faultless).map(|p99| prose::duration(Duration(p99)));
        Some(match p99 {
            // A design that fails by itself may well be fast.
            Some(p99) if *tone <= Tone::Warning => (format!("{p99}. {sentence}"), *tone),
            Some(p99) => (p99, Tone::Neutral),
            None => (sentence.clone(), *tone),
        })
    }
}

/// The run of an option under the faults of a question, unless it lacks one of their targets.
fn under(question: &Scenario, option: &Scenario, trunk: LinkSettings) -> Option<Scenario> {
    let mut run = Scenario { notes: Vec::new(), goal: None, ..question.clone() };
    let design = places::without(option);
    if same_design(places::without(question), design) {
        places::take_design(&mut run, option);
    } else {
        let [old, new] = [question.architecture()?.blocks, option.architecture()?.blocks];
        let names = [&old, &new].map(|blocks| blocks.iter().map(|block| &*block.name).collect());
        for (was, now) in Correspondence::renames(names) {
            // A queue that takes the place of a service is another target.
            let [kind_before, kind_after] = [(&old, was), (&new, now)].map(|(blocks, name)| {
                blocks.iter().find(|block| block.name == name).map(|block| block.kind)
            });
            if kind_before == kind_after {
                run.change_design(&Change::Rename(was.into(), now.into())).ok()?;
            }
        }
        let moved = with_statements(&run, design).ok()?;
        // A block that keeps its name, but not its kind, drops the inputs that it no longer takes.
        if moved.names() == run.names() && moved.setup.actions.len() < run.setup.actions.len() {
            return None;
        }
        run = moved;
    }
    run.title.clear();
    run.setup.network = network(question, option.setup.network, trunk);
    run.given_names.clone_from(&option.given_names);
    Some(run)
}

/// The network of an option, with the settings that a question states for itself.
fn network(question: &Scenario, option: LinkSettings, trunk: LinkSettings) -> LinkSettings {
    // A question that is older than a setting of the trunk has the default in its place.
    fn chosen<T: PartialEq>(asked: T, inherited: [T; 2], option: T) -> T {
        if inherited.contains(&asked) { option } else { asked }
    }
    let (asked, usual) = (question.setup.network, Scenario::new(question.pattern).setup.network);
    LinkSettings {
        latency: chosen(asked.latency, [trunk.latency, usual.latency], option.latency),
        loss: chosen(asked.loss, [trunk.loss, usual.loss], option.loss),
        duplication: chosen(
            asked.duplication,
            [trunk.duplication, usual.duplication],
            option.duplication,
        ),
        order: chosen(asked.order, [trunk.order, usual.order], option.order),
    }
}

fn faultless(option: &Scenario) -> Scenario {
    let mut run = Scenario { until: Time::ZERO + AFTERMATH, ..workload(option) };
    run.title.clear();
    run.setup.seed = option.setup.seed;
    run.setup.statements = places::without(option).to_vec();
    run.setup.actions.retain(|timed| timed.at <= run.until);
    run
}

fn outcome(scenario: &Scenario) -> Result<Outcome, String> {
    let mut sim = scenario.start()?;
    sim.keep_window();
    sim.refusal(scenario.until).map_or(Ok(()), Err)?;
    sim.seek(scenario.until)?;

    let story = Story::of(&*sim, &final_results(scenario, &*sim), None);
    let mut latency = Histogram::default();
    for load in sim.statistics().iter().filter(|part| part.kind == "load") {
        latency.merge(&load.latency);
    }
    Ok(Outcome {
        sentence: story.headline(&*sim).to_string(),
        tone: story.tone,
        p99: latency.quantile(990).map(|p99| p99.0),
        digest: Some(sim.digest()),
    })
}

impl Work for DecisionTable {
    type Order = ();
    type Outcome = Outcome;
    type Error = Infallible;

    fn next(&mut self) -> Option<Trial<()>> {
        let id = (self.next..self.cells.len()).find(|index| self.cells[*index].is_open())?;
        self.next = id + 1;
        Some(Trial { id, order: (), scenario: self.cells[id].run.clone()? })
    }

    fn perform((): &(), scenario: &Scenario) -> Result<Outcome, Infallible> {
        // A run that is too large costs its cell the result, and not the reader the table.
        Ok(outcome(scenario).unwrap_or_else(|reason| Outcome {
            sentence: format!("No result. {reason}"),
            tone: Tone::Neutral,
            p99: None,
            digest: None,
        }))
    }

    fn accept(&mut self, id: usize, outcome: Outcome) -> Result<(), Infallible> {
        self.cells[id].outcome = Some(outcome);
        Ok(())
    }

    fn is_done(&self) -> bool {
        !self.cells.iter().any(Cell::is_open)
    }
}
