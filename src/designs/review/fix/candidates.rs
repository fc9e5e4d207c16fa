//! The changes that are tried, which is next, and which are the best.
//!
//! The search is best-first. The tactics weigh their proposals; a change that fails is diagnosed in turn, the sooner the
//! more it has helped, and what is proposed then is added to it. A review is expensive, so only a change that would be
//! listed gets one.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use language::edit::{Appraisal, Proposal};

use super::candidate::{Candidate, Part, State, distinct};

/// The most repairs of a report.
pub const REPAIRS: usize = 3;
/// The most edits of a change, without their safeguards.
const EDITS_MAX: usize = 12;
/// Up to this many edits, each is left out in turn. Of more, those with the same key or subject are left out together.
const REDUCED_SINGLY: usize = 4;
/// By how many points the runs of a change must be better than those of a part of it, to justify the other edits.
const WORTH_MORE_EDITS: u64 = 12;

/// The priority of what has to be done in any case. Other priorities are percentages.
const URGENT: u32 = 1_000;
/// The least priority of a change that may beat the best repair so far.
const RIVAL: u32 = 30;
/// That of one which may beat it by more than so many points.
const LONG_SHOT: u32 = 15;
const FAR_BETTER: u64 = 30;
/// That of one which can only become an alternative.
const ALTERNATIVE: u32 = 50;
/// That of adding to a change that has only failed its review.
pub const MENDING: u32 = 90;

/// All candidates, in the order in which they were made.
#[derive(Debug, Default)]
pub struct Candidates(pub Vec<Candidate>);

impl Candidates {
    /// Adds a candidate, or raises the priority of the same one.
    fn add(&mut self, new: Candidate) {
        let is_same = |known: &&mut Candidate| {
            known.parts.len() == new.parts.len()
                && known.parts.iter().all(|part| new.parts.iter().any(|it| it.edit == part.edit))
        };
        match self.0.iter_mut().find(is_same) {
            Some(known) if matches!(known.state, State::Untried) => {
                known.priority = known.priority.max(new.priority);
                known.weight = known.weight.max(new.weight);
            }
            Some(_) => {}
            None => self.0.push(new),
        }
    }

    /// Adds each proposal to the edits of a candidate that has been diagnosed. The appraisals are those of all their edits.
    pub fn extend(&mut self, parent: usize, proposals: Vec<Proposal>, appraisals: Vec<Appraisal>) {
        let urgency = std::mem::take(&mut self.0[parent].priority);
        let parent = self.0[parent].clone();
        let aim = match &parent.state {
            State::Failed(failure) => Some(failure.clone()),
            _ => parent.damage().or(parent.aim.as_ref()).cloned(),
        };

        let mut appraisals = appraisals.into_iter();
        for Proposal { tactic, edits, weight, is_obvious } in proposals {
            let appraisals: Vec<Appraisal> = appraisals.by_ref().take(edits.len()).collect();
            let hazards: Vec<_> =
                appraisals.iter().flat_map(|appraisal| appraisal.risks.clone()).collect();
            let mut parts = parent.parts.clone();
            parts.retain(|old| edits.iter().all(|new| new.place() != old.edit.place()));
            parts.extend(edits.into_iter().zip(appraisals).map(|(edit, appraisal)| Part {
                edit,
                tactic: tactic.clone(),
                is_safeguard: appraisal.guards_against.is_some_and(|it| hazards.contains(&it)),
                appraisal,
            }));

            let (weight, is_obvious) =
                (weight * urgency / 100, is_obvious && parent.parts.is_empty());
            let (aim, proposals) = (aim.clone(), parent.proposals + 1);
            let mut child =
                Candidate { parts, proposals, weight, is_obvious, aim, ..Candidate::default() };
            // Of two changes with the same evidence, the better one is tried first.
            let priority = (weight * 200 / (200 + child.handicap() as u32)).max(1);
            child.priority = if is_obvious { priority.max(ALTERNATIVE) } else { priority };
            if child.main_parts().count() <= EDITS_MAX {
                self.add(child);
            }
        }
    }

    /// Adds the changes that lack some edits of a candidate, to see whether it needs them all. Of the parts of one change,
    /// only the first that holds is reduced further.
    pub fn reduce(&mut self, index: usize) {
        let whole = self.0[index].clone();
        let is_sibling =
            |other: &&Candidate| other.reduces.is_some() && other.reduces == whole.reduces;
        if self.0.iter().filter(is_sibling).filter(|other| other.dossier().is_some()).count() > 1 {
            return;
        }

        let is_small = whole.main_parts().count() <= REDUCED_SINGLY;
        let groupings: &[fn(&Part, &Part) -> bool] = match is_small {
            true => &[|one, other| one.edit == other.edit],
            false => &[
                |one, other| one.edit.printed().key == other.edit.printed().key,
                |one, other| one.edit.printed().subject == other.edit.printed().subject,
            ],
        };
        for (left_out, are_alike) in
            groupings.iter().flat_map(|alike| whole.main_parts().map(move |part| (part, alike)))
        {
            let mut parts = whole.parts.clone();
            parts.retain(|part| part.is_safeguard || !are_alike(part, left_out));
            let hazards: Vec<_> =
                parts.iter().flat_map(|part| part.appraisal.risks.clone()).collect();
            parts.retain(|part| {
                !part.is_safeguard
                    || part.appraisal.guards_against.is_some_and(|it| hazards.contains(&it))
            });

            let Candidate { proposals, weight, .. } = whole;
            let (aim, reduces) = (whole.aim.clone(), Some(index));
            self.add(Candidate {
                parts,
                proposals,
                reduces,
                priority: URGENT,
                weight,
                aim,
                ..Candidate::default()
            });
        }
    }

    /// Whether a part of a candidate holds, and is about as good as the whole can be.
    fn is_excessive(&self, candidate: &Candidate) -> bool {
        let flaws = candidate.flaws();
        let suffices = |smaller: &&Candidate| match (smaller.flaws(), flaws) {
            (Some(its), Some(own)) => its <= own + WORTH_MORE_EDITS,
            (Some(_), None) => smaller.damage().is_none() && !smaller.is_unguarded(),
            (None, _) => false,
        };
        let smaller = self.0.iter().filter(|other| other.parts.len() < candidate.parts.len());
        smaller.filter(suffices).any(|smaller| smaller.places().is_subset(&candidate.places()))
    }

    /// The candidates whose next trials are due, at most so many. Once there is a repair, they have to be promising.
    /// Without `explores`, only what has been begun is finished.
    pub fn due(&self, most: usize, explores: bool) -> Vec<usize> {
        let contenders = self.contenders();
        let best =
            contenders.first().map(|index| &self.0[*index]).filter(|it| it.damage().is_none());
        let least = |candidate: &Candidate| match best.and_then(Candidate::rank) {
            _ if !explores => URGENT,
            None => 1,
            Some(best) if candidate.handicap() + FAR_BETTER < best => LONG_SHOT,
            Some(best) if candidate.handicap() < best => RIVAL,
            Some(_) if contenders.len() < REPAIRS => ALTERNATIVE,
            Some(_) => URGENT,
        };
        let priority = |candidate: &Candidate| match candidate.state {
            State::Screened => URGENT,
            State::Untried if candidate.priority == URGENT => URGENT,
            State::Untried => candidate.priority,
            State::Failed(_) => candidate.priority * 9 / 10,
            State::Holds(_) if candidate.damage().is_some() => candidate.priority,
            _ => 0,
        };

        let is_due = |index: &usize| {
            let candidate = &self.0[*index];
            let priority = priority(candidate);
            priority == URGENT || priority >= least(candidate) && !self.is_excessive(candidate)
        };
        let mut due: Vec<usize> = (0..self.0.len()).filter(is_due).collect();
        due.sort_by_key(|index| Reverse(priority(&self.0[*index])));
        due.truncate(most);
        due
    }

    /// Those of the best so many candidates that have yet to be reviewed. Each waits until its parts have been tried.
    pub fn unreviewed(&self, count: usize) -> Vec<usize> {
        let is_being_reduced = |index: usize| {
            let is_open = |part: &Candidate| matches!(part.state, State::Untried | State::Screened);
            self.0.iter().any(|part| part.reduces == Some(index) && is_open(part))
        };
        let best = self.contenders().into_iter().take(count);
        best.filter(|index| !self.0[*index].is_repair() && !is_being_reduced(*index)).collect()
    }

    /// The best candidates that hold, in order, whether or not they have been reviewed.
    fn contenders(&self) -> Vec<usize> {
        self.best_of(|candidate| candidate.dossier().is_some() && !self.is_excessive(candidate))
    }

    /// The best repairs, in order.
    pub fn best(&self) -> Vec<usize> {
        let contenders = self.contenders();
        // While a better change is under review, the last one stays listed.
        let is_settled = contenders.first().is_none_or(|index| self.0[*index].is_repair());
        self.best_of(|candidate| {
            candidate.is_repair() && !(is_settled && self.is_excessive(candidate))
        })
    }

    /// The best of some candidates that hold. Each changes a kind of setting that the better ones leave alone, and one that
    /// can damage data is only listed if all can.
    fn best_of(&self, counts: impl Fn(&Candidate) -> bool) -> Vec<usize> {
        let mut all: Vec<usize> =
            (0..self.0.len()).filter(|index| counts(&self.0[*index])).collect();
        all.sort_by_key(|index| self.0[*index].rank());
        if all.first().is_some_and(|best| self.0[*best].damage().is_none()) {
            all.retain(|index| self.0[*index].damage().is_none());
        }

        let (mut keys, mut listed) = (BTreeSet::new(), Vec::<BTreeSet<[&str; 4]>>::new());
        all.retain(|index| {
            let (candidate, places) = (&self.0[*index], self.0[*index].places());
            let own = distinct(candidate.main_parts().map(|part| part.edit.printed().key.as_str()));
            let is_new = own.iter().any(|key| !keys.contains(key))
                && listed.iter().all(|better| !better.is_subset(&places));
            if is_new {
                keys.extend(own);
                listed.push(places);
            }
            is_new
        });
        all.truncate(REPAIRS);
        all
    }
}
