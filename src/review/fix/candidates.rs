//! The changes that are tried, which is next, and which are the best.
//!
//! The search is best-first. The tactics weigh their proposals; a change that fails is diagnosed in turn, the sooner the
//! more it has helped, and what is proposed then is added to it.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use pattern::tactics::{Edit, Proposal};

use super::job::{Checked, Failure};
use super::price::{FALLBACK, Measurement};

/// The most edits of a change.
const EDITS: usize = 3;
/// The most repairs of a report.
const REPAIRS: usize = 5;
/// The priority of what has to be done in any case. Other priorities are percentages.
const URGENT: u32 = 1_000;

/// A change of the design. The first candidate has no edits: it is the design as it is.
#[derive(Clone, Debug, Default)]
pub struct Candidate {
    /// The edits, each with the name of its tactic.
    pub edits: Vec<(Edit, String)>,
    pub state: State,
    /// How soon its next trial is due.
    pub priority: u32,
    /// How well the evidence supported it.
    pub weight: u32,
    pub is_obvious: bool,
    /// The failure that it is meant to remove.
    pub aim: Option<Failure>,
    /// The fresh seeds with which it has broken nothing, and those of them that were undecided.
    pub passed: u64,
    pub undecided: u64,
    /// Whether it has been run on the reduced counter-example.
    pub has_met_example: bool,
}

/// What is known of a candidate.
#[derive(Clone, Debug, Default)]
pub enum State {
    #[default]
    Untried,
    /// It has passed the known cases and a few fresh ones, and is to be measured.
    Screened,
    /// It has passed all runs so far, and has this cost.
    Holds(Box<Measurement>, u64),
    /// It is to be diagnosed, unless its priority is 0.
    Failed(Failure),
    /// It is no repair, for this reason.
    Refused(String),
}

impl Candidate {
    /// Its edits alone.
    pub fn changes(&self) -> Vec<Edit> {
        self.edits.iter().map(|it| it.0.clone()).collect()
    }

    /// What it changes, whatever the values.
    fn places(&self) -> BTreeSet<(&str, &str)> {
        self.edits.iter().map(|it| (it.0.subject.as_str(), it.0.key.as_str())).collect()
    }

    /// Its tactics, each once.
    pub fn tactics(&self) -> Vec<&str> {
        let mut all: Vec<&str> = Vec::new();
        self.edits
            .iter()
            .for_each(|it| all.extend(Some(it.1.as_str()).filter(|it| !all.contains(it))));
        all
    }

    /// Takes the result of some cases, of which the first `known` are not fresh. Returns whether it is still in the running.
    pub fn count(&mut self, checked: Checked, known: u64) -> bool {
        let passed = checked.passed.saturating_sub(known);
        self.passed += passed;
        self.undecided += checked.undecided.min(passed);
        if let Some(failure) = checked.failure {
            self.fail(failure, checked.passed.max(self.passed));
        } else if self.undecided > 1 && 10 * self.undecided > self.passed {
            self.state = State::Refused(
                "it often exceeds an error budget, though by too little to be sure".into(),
            );
        }
        !matches!(self.state, State::Failed(_) | State::Refused(_))
    }

    fn fail(&mut self, failure: Failure, passed: u64) {
        let is_later = self
            .aim
            .as_ref()
            .is_some_and(|it| it.case == failure.case && failure.at > it.at + 300_000);
        let help = match passed {
            _ if failure.keeps_aim => 95,
            1.. => 50 + 5 * passed.min(8) as u32,
            0 if is_later => 55,
            0 => 25,
        };
        self.priority = if self.edits.len() < EDITS { help * (100 + self.weight) / 200 } else { 0 };
        self.state = State::Failed(failure);
    }

    /// Its place in the ranking; lower is better. Each edit counts as much as three replicas.
    fn rank(&self) -> Option<u64> {
        let State::Holds(_, cost) = self.state else { return None };
        let doubts = if self.undecided > 0 { 10 } else { 0 };
        // Success rates do not show the calls that are skipped.
        let doubts = doubts + if self.edits.iter().any(|it| it.0.key == FALLBACK) { 20 } else { 0 };
        Some(cost + 12 * self.edits.len() as u64 + u64::from(100 - self.weight) / 4 + doubts)
    }
}

/// All candidates, in the order in which they were made.
#[derive(Debug, Default)]
pub struct Candidates(pub Vec<Candidate>);

impl Candidates {
    /// Adds a candidate, or raises the priority of the same one.
    fn add(&mut self, new: Candidate) {
        let is_same = |it: &&mut Candidate| {
            it.edits.len() == new.edits.len()
                && it.edits.iter().all(|edit| new.edits.iter().any(|it| it.0 == edit.0))
        };
        match self.0.iter_mut().find(is_same) {
            Some(known) if matches!(known.state, State::Untried) => {
                known.priority = known.priority.max(new.priority);
            }
            Some(_) => {}
            None => self.0.push(new),
        }
    }

    /// Adds each proposal to the edits of a candidate that has been diagnosed.
    pub fn extend(&mut self, parent: usize, proposals: Vec<Proposal>) {
        let priority = std::mem::take(&mut self.0[parent].priority);
        let Candidate { state: State::Failed(aim), edits: earlier, .. } = self.0[parent].clone()
        else {
            return;
        };
        for Proposal { tactic, edits: added, weight, is_obvious } in proposals {
            let mut edits = earlier.clone();
            edits.retain(|(old, _)| {
                !added.iter().any(|it| (&it.subject, &it.key) == (&old.subject, &old.key))
            });
            edits.extend(added.into_iter().map(|it| (it, tactic.clone())));
            let (weight, is_obvious) = (weight * priority / 100, is_obvious && earlier.is_empty());
            let priority = if is_obvious { weight.max(60) } else { weight };
            if edits.len() <= EDITS {
                self.add(Candidate {
                    edits,
                    priority,
                    weight,
                    is_obvious,
                    aim: Some(aim.clone()),
                    ..Candidate::default()
                });
            }
        }
    }

    /// Adds the changes that lack one edit of a candidate, to see whether it needs them all.
    pub fn reduce(&mut self, index: usize) {
        let Candidate { edits, weight, aim, .. } = self.0[index].clone();
        for left_out in 0..edits.len() {
            let (mut edits, aim) = (edits.clone(), aim.clone());
            edits.remove(left_out);
            self.add(Candidate { edits, priority: URGENT, weight, aim, ..Candidate::default() });
        }
    }

    /// Whether a part of a candidate holds.
    fn is_excessive(&self, candidate: &Candidate) -> bool {
        let smaller =
            |it: &&Candidate| it.rank().is_some() && it.edits.len() < candidate.edits.len();
        self.0.iter().filter(smaller).any(|it| it.places().is_subset(&candidate.places()))
    }

    /// The candidates whose next trials are due, at most so many. The more repairs are known, the more promising they have
    /// to be. Without `explores`, only what has been begun is finished.
    pub fn due(&self, most: usize, explores: bool) -> Vec<usize> {
        let least = match self.best().len() {
            _ if !explores => URGENT,
            0 => 1,
            1 | 2 => 35,
            _ => 50,
        };
        let priority = |it: &Candidate| match it.state {
            State::Screened => URGENT,
            State::Untried if it.priority == URGENT => URGENT,
            State::Untried if !self.is_excessive(it) => it.priority,
            // Whatever is added to a change, it does not become the smallest repair.
            State::Failed(_) if !self.is_excessive(it) => it.priority * 9 / 10,
            _ => 0,
        };
        let mut due: Vec<(usize, u32)> = self.0.iter().map(priority).enumerate().collect();
        due.retain(|it| it.1 >= least);
        due.sort_by_key(|it| Reverse(it.1));
        due.into_iter().take(most).map(|it| it.0).collect()
    }

    /// The best candidates that hold, in order. They need all their edits, and each has a tactic that the better ones lack.
    pub fn best(&self) -> Vec<usize> {
        let mut all: Vec<usize> =
            (0..self.0.len()).filter(|it| self.0[*it].rank().is_some()).collect();
        all.retain(|it| !self.is_excessive(&self.0[*it]));
        all.sort_by_key(|it| self.0[*it].rank());
        let (mut tactics, mut places) = (BTreeSet::new(), BTreeSet::new());
        all.retain(|it| {
            let it = &self.0[*it];
            let is_new =
                it.tactics().iter().any(|it| !tactics.contains(it)) && places.insert(it.places());
            tactics.extend(it.tactics().into_iter().filter(|_| is_new));
            is_new
        });
        all.truncate(REPAIRS);
        all
    }
}
