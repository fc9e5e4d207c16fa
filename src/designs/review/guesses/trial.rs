//! Runs some experiments of a review again, on the design as some answers would change it.

use language::assumptions::Answer;
use serde::{Deserialize, Serialize};

use crate::faults::{self, Cell, Fault, Plan, Table};
use crate::findings::cause::{Cause, CellSymptom};

/// A variant of the design, and the experiments to repeat on it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trial {
    pub(super) answers: Vec<String>,
    pub(super) checks: Vec<Check>,
}

/// An experiment to repeat.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Check {
    experiment: Option<usize>,
    faults: Vec<Fault>,
    /// If the seeds of the review have disagreed, one of them shows nothing.
    needs_all_seeds: bool,
}

/// The result of a [`Trial`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    pub(super) trial: Trial,
    /// One for each check that could be run.
    effects: Vec<Option<Effect>>,
}

/// What an experiment does to a variant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Effect {
    pub breaks_a_promise: bool,
    pub is_undecided: bool,
    /// The cause of each finding, with the name of its block, since a variant may lack a load.
    pub causes: Vec<(Cause, Option<String>)>,
}

impl Check {
    pub fn of(table: &Table, cell: Cell) -> Check {
        let faults = table.faults(cell.experiment).to_vec();
        Check { experiment: cell.experiment, faults, needs_all_seeds: is_erratic(cell) }
    }
}

pub(super) fn is_erratic(cell: Cell) -> bool {
    cell.outcome() == faults::Outcome::SometimesBroken
}

impl Outcome {
    /// The outcome of a trial that could not be run. Its guesses stay untested.
    pub fn failed(trial: &Trial) -> Outcome {
        Outcome { trial: trial.clone(), effects: Vec::new() }
    }
}

/// What the experiment of a cell does after some answers, if that is known.
pub(super) fn effect<'a>(
    outcomes: &'a [Outcome],
    answers: &[String],
    cell: Cell,
) -> Option<&'a Effect> {
    let own = outcomes.iter().filter(|outcome| outcome.trial.answers == answers);
    let mut checks = own.flat_map(|outcome| outcome.trial.checks.iter().zip(&outcome.effects));
    let (_, effect) = checks.find(|(check, _)| {
        check.experiment == cell.experiment && check.needs_all_seeds == is_erratic(cell)
    })?;
    effect.as_ref()
}

/// Runs a trial of the review with this plan.
pub fn run(plan: &Plan, trial: &Trial) -> Outcome {
    let Ok(variant) = variant(plan, trial) else { return Outcome::failed(trial) };
    let broken_anyway =
        |plan: &Plan| (0..plan.properties.len()).filter(|property| !plan.counts(*property)).count();

    let mut table = Table::new(variant.clone());
    let repeat = |check: &Check| {
        if check.faults.is_empty() {
            return Effect::of(&table, None, check);
        } else if broken_anyway(&variant) > broken_anyway(plan) {
            // Faults are not tried against such a promise, so its findings would seem to be gone.
            return None;
        }

        let faults = check.faults.iter().map(|fault| variant.counterpart(plan, *fault));
        let faults: Vec<Fault> = faults.collect::<Option<_>>()?;
        let all = plan.seeds();
        // A mix is the last test of a finding, so one unlucky seed must not pass it.
        let is_mix = trial.answers.len() > 1;
        let seeds = if check.needs_all_seeds || is_mix { all } else { all.start..all.start + 1 };
        let runs = variant.run_until(&faults, seeds, &|_| false).ok()?;
        let experiment = table.push(faults, runs);
        Effect::of(&table, Some(experiment), check)
    };
    Outcome { trial: trial.clone(), effects: trial.checks.iter().map(repeat).collect() }
}

fn variant(plan: &Plan, trial: &Trial) -> Result<Plan, String> {
    let mut scenario = plan.base.clone();
    for answer in &trial.answers {
        super::apply_answer(&mut scenario, &answer.parse::<Answer>()?)?;
    }
    plan.for_variant(&scenario, trial.checks.iter().any(|check| check.faults.is_empty()))
}

impl Effect {
    fn of(table: &Table, experiment: Option<usize>, check: &Check) -> Option<Effect> {
        let cell = table.cell(experiment, None)?;
        // What every seed of the review has shown persists only if every seed still does.
        let mut broken = table.broken_by(experiment);
        broken.retain(|cell| check.needs_all_seeds || !is_erratic(*cell));
        let symptoms = broken.into_iter().filter_map(|cell| CellSymptom::of(table, cell));
        let name = |block| table.plan.block_name(block).to_string();
        Some(Effect {
            breaks_a_promise: cell.broken > 0,
            is_undecided: cell.undecided > 0,
            causes: symptoms.map(|symptom| (symptom.cause, symptom.block.map(name))).collect(),
        })
    }
}
