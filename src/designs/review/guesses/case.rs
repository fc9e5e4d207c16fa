//! A result of a review, the guesses that it may rest on, and how it stands after their trials.

use kernel::order::by_key;
use language::assumptions::Aspect;
use language::model::Claim;

use super::guess::Guess;
use super::trial::{self, Outcome};
use crate::faults::timers::{breadth_first, inbound};
use crate::faults::{Cell, Mode, Plan, Scope, Table};
use crate::findings::cause::{Cause, CellSymptom};
use crate::findings::{Basis, Harm};

/// A finding about one block, or the lack of one when a block is down.
pub struct Case {
    pub cell: Cell,
    /// `None` if the fault is survived, or its outage expected.
    pub cause: Option<Cause>,
    pub block: Option<usize>,
    /// The nearest to the fault come first.
    guesses: Vec<Guess>,
}

/// What the trials say about a case.
#[derive(Clone, Debug, Default)]
pub struct Standing {
    pub basis: Basis,
    /// Those that it depends on, or else those that it was not tested against.
    pub guesses: Vec<Guess>,
    /// Whether it took the opposites of all these together to change it.
    pub is_joint: bool,
    /// Whether some seed or variant lacks the finding, although no guess could be blamed.
    pub is_erratic: bool,
}

/// Some guesses that are opposed together.
#[derive(PartialEq)]
struct Mix {
    guesses: Vec<Guess>,
    answers: Vec<String>,
}

impl Case {
    /// The cases of a table. Of the symptoms with one cause and block, the first stands for all.
    pub fn all(table: &Table, symptoms: &[CellSymptom]) -> Vec<Case> {
        let mut cases: Vec<Case> = Vec::new();
        if !table.plan.model.has_assumptions() {
            return cases;
        }
        for symptom in symptoms {
            if !cases.iter().any(|case| case.covers(symptom)) {
                let CellSymptom { cell, cause, block, .. } = *symptom;
                cases.push(Case { cell, cause: Some(cause), block, guesses: suspects(symptom) });
            }
        }

        let has_finding = |index| symptoms.iter().any(|found| found.cell.experiment == Some(index));
        let others = (0..table.singles()).filter(|index| !has_finding(*index));
        cases.extend(others.filter_map(|index| Case::without_finding(table, index)));
        cases
    }

    fn without_finding(table: &Table, experiment: usize) -> Option<Case> {
        let (plan, model) = (&table.plan, &table.plan.model);
        let fault = plan.faults[experiment];
        let target = &plan.targets[fault.target];
        if fault.mode != Mode::Down || !matches!(target.scope, Scope::Node | Scope::Block) {
            return None;
        }

        let (cell, block) = (table.cell(Some(experiment), None)?, target.blocks[0]);
        let part = &plan.survey.parts[block];
        let mut guesses = Vec::new();
        if target.scope == Scope::Node && part.running.len() > 1 {
            let aspects = [Aspect::Replicas, Aspect::Failover].into_iter();
            guesses.extend(aspects.filter_map(|aspect| Guess::about(model, block, aspect)));
        } else {
            guesses.extend(Guess::about_calls(model, block, Aspect::Call));
        }
        if cell.holds() {
            guesses.extend(Guess::about_calls(model, block, Aspect::Timeout));
        }
        part.onset.map(|_| Case { cell, cause: None, block: Some(block), guesses })
    }

    pub fn covers(&self, symptom: &CellSymptom) -> bool {
        (self.cause, self.block) == (Some(symptom.cause), symptom.block)
    }

    /// The variants of the first round. They oppose the guesses about its own block, and those that decide most findings.
    pub(super) fn likely_variants(&self, plan: &Plan) -> Vec<Vec<String>> {
        let is_likely = |guess: &&Guess| match guess.aspect {
            Aspect::Call | Aspect::Promise => true,
            // A call that is optional changes nearly as much as one that is not made.
            Aspect::Exists => {
                !guess.edges(&plan.model).iter().any(|edge| edge.assumed.has(Aspect::Call))
            }
            _ => Some(guess.block) == self.block,
        };
        self.guesses.iter().filter(is_likely).flat_map(|guess| variants(plan, *guess)).collect()
    }

    pub(super) fn all_variants(&self, plan: &Plan) -> Vec<Vec<String>> {
        let singles = self.guesses.iter().flat_map(|guess| variants(plan, *guess));
        self.mixes(plan).into_iter().map(|mix| mix.answers).chain(singles).collect()
    }

    /// Opposites can cancel each other, as when a tight timeout cuts off the retries behind it. So the pessimistic guesses
    /// are opposed alone, then with tight timeouts for its own block, and then all guesses with each kind of timeout.
    fn mixes(&self, plan: &Plan) -> Vec<Mix> {
        // A call that was removed takes no further answers.
        let mut guesses = self.guesses.clone();
        by_key(&mut guesses, |guess| (guess.aspect == Aspect::Exists).into());

        let is_near =
            |guess: Guess| guess.aspect == Aspect::Timeout && Some(guess.block) == self.block;
        let mix = |is_opposed: &dyn Fn(Guess) -> bool, pick: fn(&[String]) -> Option<&String>| {
            let opposed = guesses.iter().copied().filter(|guess| is_opposed(*guess));
            let answer = |guess| Some((guess, pick(&variants(plan, guess).concat())?.clone()));
            let (guesses, answers) = opposed.filter_map(answer).unzip();
            Mix { guesses, answers }
        };
        let mut mixes = vec![
            mix(&|guess| guess.is_pessimistic(plan), <[_]>::first),
            mix(&|guess| guess.is_pessimistic(plan) || is_near(guess), <[_]>::first),
            mix(&|_| true, <[_]>::first),
            mix(&|_| true, <[_]>::last),
        ];
        mixes.retain(|mix| mix.answers.len() > 1);
        mixes.dedup();
        mixes
    }

    pub fn standing(&self, plan: &Plan, outcomes: &[Outcome]) -> Standing {
        let persists = |answers: &Vec<String>| self.persists(plan, outcomes, answers);
        let depends = Standing { basis: Basis::Depends, ..Standing::default() };
        let (mut decisive, mut untested, mut opposed) = (Vec::new(), Vec::new(), Vec::new());
        for guess in self.guesses.iter().copied() {
            let results = Vec::from_iter(variants(plan, guess).iter().map(persists));
            opposed.extend((!results.is_empty()).then_some(guess));
            if results.contains(&Some(false)) {
                decisive.push(guess);
            } else if results.is_empty() || results.contains(&None) {
                untested.push(guess);
            }
        }
        if !decisive.is_empty() {
            return Standing { guesses: decisive, ..depends };
        }

        let mut is_complete = true;
        for Mix { guesses, answers } in self.mixes(plan) {
            match persists(&answers) {
                Some(false) => return Standing { guesses, is_joint: true, ..depends },
                result => is_complete &= result.is_some(),
            }
        }

        // The variants of other cases may have repeated its experiment too.
        let is_gone = |outcome: &Outcome| persists(&outcome.trial.answers) == Some(false);
        let guesses = if untested.is_empty() && !is_complete { opposed } else { untested };
        let is_erratic =
            guesses.is_empty() && (trial::is_erratic(self.cell) || outcomes.iter().any(is_gone));
        let basis =
            if guesses.is_empty() && !is_erratic { Basis::Follows } else { Basis::Untested };
        Standing { basis, guesses, is_joint: false, is_erratic }
    }

    /// Whether a variant has the same result; `None` if that is not known.
    fn persists(&self, plan: &Plan, outcomes: &[Outcome], answers: &[String]) -> Option<bool> {
        let effect = trial::effect(outcomes, answers, self.cell)?;
        let Some(own) = self.cause else {
            return Some(
                effect.causes.is_empty() && effect.breaks_a_promise == (self.cell.broken > 0),
            );
        };

        let is_found = effect.causes.iter().any(|(cause, block)| {
            let is_same_block = block.as_deref() == self.block.map(|block| plan.block_name(block));
            // A finding stays as long as its title is true, even if the trouble has moved to another part.
            match (own, own.harm()) {
                (Cause::Baseline(_) | Cause::Data(..) | Cause::Backlog(_), _) => *cause == own,
                (Cause::Unreplicated, _) => *cause == own && is_same_block,
                (_, Harm::SinglePoint) => {
                    cause.harm() == Harm::SinglePoint
                        && *cause != Cause::Unreplicated
                        && is_same_block
                }
                (_, harm) => cause.harm() == harm,
            }
        });
        (is_found || !effect.is_undecided).then_some(is_found)
    }
}

/// The variants that oppose one guess, each as its answers.
fn variants(plan: &Plan, guess: Guess) -> Vec<Vec<String>> {
    let opposites = guess.opposites(plan).into_iter();
    opposites.map(|value| vec![guess.answer(&plan.model, value).to_string()]).collect()
}

/// The guesses that a finding may rest on: those about the failed block, and those on any path to it.
fn suspects(symptom: &CellSymptom) -> Vec<Guess> {
    use Aspect::*;
    let CellSymptom { plan, cause, faults, .. } = *symptom;
    let model = &plan.model;
    let mut of_subjects = vec![Replicas, Kind, Exists];
    let mut of_calls = vec![Call, Exists];
    let mut of_callers = Vec::new();

    // If all of a needed block is down, timeouts and retries can only outlast the fault, whose length is arbitrary.
    if !symptom.is_plain_outage() {
        of_calls.extend([Retries, Timeout]);
        let is_objective = matches!(plan.claim(symptom.property), Some(Claim::Objective(_)));
        of_callers.extend(is_objective.then_some(Promise));
    }
    if matches!(cause, Cause::Failover(_) | Cause::Follower(_) | Cause::Data(..)) {
        of_subjects.extend([Failover, Defaults]);
    }
    if cause.depends_on_load() {
        of_subjects.push(Defaults);
        of_calls.push(Share);
        of_callers.extend([Workers, Replicas, Rate, Times]);
    }

    let mut subjects: Vec<usize> = symptom.block.into_iter().collect();
    for target in faults.iter().map(|fault| &plan.targets[fault.target]) {
        if matches!(target.scope, Scope::Zone | Scope::Region) {
            of_subjects.push(Zones);
            if symptom.is_plain_outage() {
                continue;
            }
        }
        subjects.extend(target.blocks.iter().rev());
    }
    // These can come from anywhere in a design.
    if matches!(cause, Cause::Baseline(_) | Cause::Data(..)) {
        subjects.extend(0..plan.design.blocks.len());
    }

    let mut guesses = Vec::new();
    let callers = |block: usize| inbound(model, &model.blocks[block]).map(|edge| edge.from.into());
    for block in breadth_first(&subjects, callers) {
        guesses
            .extend(of_calls.iter().flat_map(|aspect| Guess::about_calls(model, block, *aspect)));

        let is_subject = subjects.contains(&block) && !model.loads.contains(&(block as u8));
        let aspects = Aspect::ALL.iter().filter(|aspect| {
            of_callers.contains(aspect) || is_subject && of_subjects.contains(aspect)
        });
        guesses.extend(aspects.filter_map(|aspect| Guess::about(model, block, *aspect)));
    }
    guesses
}
