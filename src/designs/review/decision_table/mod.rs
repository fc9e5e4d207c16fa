//! The table of a design's [proposal](scenario::proposal): each question under each option, and each option without faults.
//!
//! A cell is [repeated](search::whatif::Repeats) with five seeds, and shows one of those runs: see `cell`. Short runs go first, so a question that lasts
//! half an hour holds up no other.

mod cell;
#[cfg(test)]
mod tests;

use std::convert::Infallible;
use std::sync::Arc;

use kernel::order::by_key;
use kernel::prose;
use kernel::time::Time;
use observer::Tone;
use scenario::proposal::{AFTERMATH, Question};
use scenario::{OptionId, Scenario};
pub use search::whatif::SEEDS;

use crate::faults::workload;
use crate::{Trial, Work};
pub use cell::{Cell, Outcome, Words};

/// The name of the row without faults.
pub const NO_FAULT: &str = "No fault";
const LACKS_TARGET: &str = "This option lacks what fails here";

#[derive(Clone, Debug, PartialEq)]
pub struct DecisionTable {
    /// The design with its options and questions, and without other runs.
    pub document: Scenario,
    /// The design as drawn, and then its options.
    pub columns: Vec<Head>,
    /// The questions, and then [`NO_FAULT`].
    pub rows: Vec<Head>,
    /// Row by row.
    pub cells: Vec<Cell>,
    /// The ids of the trials that have not been handed out, the next one last.
    waiting: Vec<usize>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Head {
    pub name: String,
    /// How an option differs, or how long a question's faults last.
    pub detail: String,
}

impl DecisionTable {
    /// The table of a design, without outcomes.
    pub fn of(scenario: &Scenario) -> DecisionTable {
        /// More would crowd the head of a column. The option's own view has them all.
        const CHANGES_MAX: usize = 3;

        let mut document = Scenario { proposal: scenario.proposal.clone(), ..scenario.alone() };
        document.proposal.trials.clear();
        let proposal = &document.proposal;

        let column = |option| {
            let mut changes = document.summary_of(option);
            if changes.len() > CHANGES_MAX + 1 {
                let others = changes.split_off(CHANGES_MAX).len();
                changes.push(format!("{others} more changes"));
            }
            Head { name: proposal.option_name(option).into(), detail: changes.join("; ") }
        };
        let row = |asked: &Question| Head { name: asked.name.clone(), detail: length(asked) };
        let price = Head { name: NO_FAULT.into(), detail: "p99 latency".into() };

        let mut cells = Vec::new();
        for question in proposal.questions.iter().map(Some).chain([None]) {
            cells.extend(proposal.option_ids().map(|option| {
                let run = document.option(option).and_then(|design| match question {
                    Some(Question { run: Err(reason), .. }) => Err(reason.clone()),
                    Some(question) => {
                        question.on(design, &document).map_err(|_| LACKS_TARGET.into())
                    }
                    None => Ok(faultless(design, &document)),
                });
                Cell::new(run.map(Arc::new), question.is_none())
            }));
        }

        let columns = proposal.option_ids().map(column).collect();
        let rows = proposal.questions.iter().map(row).chain([price]).collect();
        let mut table = DecisionTable { document, columns, rows, cells, waiting: Vec::new() };
        table.queue();
        table
    }

    /// The option of a cell, and the head of its row.
    pub fn heads(&self, cell: usize) -> (OptionId, &Head) {
        let option = self.document.proposal.option_ids().nth(cell % self.columns.len());
        (option.unwrap_or_default(), &self.rows[cell / self.columns.len()])
    }

    /// Takes the outcomes of the runs that some earlier cells had too.
    pub fn remember(&mut self, earlier: &[Cell]) {
        for cell in &mut self.cells {
            let known = earlier.iter().filter(|other| other.has_run_of(cell));
            if let Some(best) = known.min_by_key(|other| other.open_runs())
                && best.open_runs() < cell.open_runs()
            {
                cell.outcomes.clone_from(&best.outcomes);
            }
        }
        self.queue();
    }

    /// Goes on where a table with the same runs in the same cells has got to, so that its open trials stay right. False if
    /// that has other runs.
    pub fn take_over(&mut self, earlier: &DecisionTable) -> bool {
        let is_same = self.cells.len() == earlier.cells.len()
            && self.cells.iter().zip(&earlier.cells).all(|(own, other)| own.has_run_of(other));
        if is_same {
            for (own, other) in self.cells.iter_mut().zip(&earlier.cells) {
                own.outcomes.clone_from(&other.outcomes);
            }
            self.waiting.clone_from(&earlier.waiting);
        }
        is_same
    }

    fn queue(&mut self) {
        let cell = |id: &usize| &self.cells[id / SEEDS];
        let is_open = |id: &usize| cell(id).run.is_ok() && cell(id).outcomes[id % SEEDS].is_none();
        let mut waiting = Vec::from_iter((0..self.cells.len() * SEEDS).filter(is_open));
        // Runs of less than a minute count as equally long, so that the table fills from the top.
        by_key(&mut waiting, |id| cell(id).run.as_ref().map_or(0, |run| run.until.0 / 60_000_000));
        waiting.reverse();
        self.waiting = waiting;
    }

    /// How many runs have no outcome yet.
    pub fn open_runs(&self) -> usize {
        self.cells.iter().map(Cell::open_runs).sum()
    }

    /// How many cells have such runs.
    pub fn open_cells(&self) -> usize {
        self.cells.iter().filter(|cell| cell.open_runs() > 0).count()
    }

    /// How many promises an option keeps in all runs of its column, once these have ended.
    pub fn promises_kept(&self, column: usize) -> Option<Words> {
        let cells = self.cells.iter().skip(column).step_by(self.columns.len());
        if cells.clone().any(|cell| cell.open_runs() > 0) {
            return None;
        }

        let (mut promises, mut broken) = (Vec::new(), Vec::new());
        for outcome in cells.flat_map(Cell::finished) {
            promises.extend(outcome.promises.iter().chain(&outcome.broken));
            broken.extend(&outcome.broken);
        }
        // What designs only imply, such as recovery, counts for all options once one of them breaks it.
        for outcome in self.cells.iter().flat_map(Cell::finished) {
            promises.extend(outcome.broken.iter().filter(|name| !outcome.promises.contains(name)));
        }
        let [promises, broken] = [promises, broken].map(|names| {
            let firsts = names.iter().enumerate().filter(|(at, name)| !names[..*at].contains(name));
            Vec::from_iter(firsts.map(|(_, name)| name.as_str()))
        });

        // An option that does not fit its design has had no run.
        self.document.option(self.heads(column).0).ok()?;
        let (kept, all) = (promises.len() - broken.len(), promises.len());
        Some(Words {
            text: if all == 0 { "None made".into() } else { format!("{kept} of {all}") },
            details: broken.iter().map(|name| format!("✗ {name}")).collect(),
            caveat: None,
            tone: Tone::Neutral,
            is_broken: false,
        })
    }

    /// The document with the run that a cell shows as its trial, the id of that, and the moment of its harm.
    pub fn opened(&self, cell: usize, document: &Scenario) -> Result<Opened, String> {
        let (run, at) = self.cells[cell].shown_run().ok_or("This cell has no run yet")?;
        let (option, row) = self.heads(cell);
        let mut document = document.clone();
        let trial = document.try_out(&row.name, option, &run)?;
        Ok(Opened { document, trial, at })
    }
}

pub struct Opened {
    pub document: Scenario,
    pub trial: scenario::BranchId,
    pub at: Time,
}

/// How long the faults of a question last, from the first to the end of the last.
fn length(question: &Question) -> String {
    let Some((run, sim)) =
        question.run.as_ref().ok().and_then(|run| Some((run, run.start().ok()?)))
    else {
        return String::new();
    };
    let episodes = run::faults::episodes(&run.setup.actions, &sim.fault_model(), Time::NEVER);
    let end = episodes.iter().map(|episode| episode.until.unwrap_or(Time::NEVER)).max();
    match episodes.first().zip(end) {
        Some((_, Time::NEVER)) => "for good".into(),
        Some((first, end)) if end > first.from => {
            const MINUTE: u64 = 60_000_000;
            match end.since(first.from) {
                length if length.0 > MINUTE && length.0.is_multiple_of(MINUTE) => {
                    format!("for {} min", length.0 / MINUTE)
                }
                length => format!("for {}", prose::duration(length)),
            }
        }
        _ => String::new(),
    }
}

/// An option under the workload of its document.
fn faultless(design: &Scenario, document: &Scenario) -> Scenario {
    let own = workload(document);
    let mut run = own.carried(document, design).unwrap_or_else(|_| workload(design));
    run.title.clear();
    run.until = Time::ZERO + AFTERMATH;
    run.setup.seed = document.setup.seed;
    run.setup.actions.retain(|timed| timed.at <= run.until);
    run
}

impl Work for DecisionTable {
    /// The index of the seed.
    type Order = usize;
    /// A run that is too large costs its cell the result, and not the reader the table.
    type Outcome = Result<Outcome, String>;
    type Error = Infallible;

    fn next(&mut self) -> Option<Trial<usize>> {
        let id = self.waiting.pop()?;
        Some(Trial { id, order: id % SEEDS, scenario: self.cells[id / SEEDS].run.clone().ok()? })
    }

    fn perform(seed: &usize, scenario: &Scenario) -> Result<Self::Outcome, Infallible> {
        Ok(Outcome::of(scenario, *seed))
    }

    fn accept(&mut self, id: usize, outcome: Self::Outcome) -> Result<(), Infallible> {
        self.cells[id / SEEDS].outcomes[id % SEEDS] = Some(outcome);
        Ok(())
    }

    fn is_done(&self) -> bool {
        self.open_runs() == 0
    }
}
