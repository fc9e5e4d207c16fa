//! A change that is tried: its edits, what is known of it, and its place in the ranking.

use std::collections::BTreeSet;

use language::edit::{Appraisal, Approach, Edit};

use super::job::{Checked, Failure};
use super::price::Measurement;
use super::range::Range;
use super::side_effects::SideEffects;

/// The most proposals that a change combines. Each can have several edits, as a saga has.
const PROPOSALS_MAX: usize = 3;
/// The points of each edit, which are those of a replica.
const EDIT_POINTS: u64 = 4;
/// The points of a hazard that a change leaves without its guard.
const HAZARD_POINTS: u64 = 15;
/// The points of a repair under which some variation damages data. They put it behind all others.
const DAMAGE_POINTS: u64 = 200;

/// A change of the design. The first candidate has no edits: it is the design as it is.
#[derive(Clone, Debug, Default)]
pub struct Candidate {
    pub parts: Vec<Part>,
    /// How many proposals it combines.
    pub proposals: usize,
    /// The candidate of which it is a part, if it was made to see whether that needs all its edits.
    pub reduces: Option<usize>,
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
    /// Whether a report has had it among its repairs, so that readers have to learn why it is gone.
    pub was_listed: bool,
}

/// An edit of a candidate.
#[derive(Clone, Debug)]
pub struct Part {
    pub edit: Edit,
    pub tactic: String,
    pub appraisal: Appraisal,
    /// Whether it guards against a hazard of another edit. It then stays, although no promise may need it.
    pub is_safeguard: bool,
}

/// What is known of a candidate.
#[derive(Clone, Debug, Default)]
pub enum State {
    #[default]
    Untried,
    /// It has passed the known cases and a few fresh ones, and is to be measured.
    Screened,
    /// It has passed all runs so far.
    Holds(Box<Dossier>),
    /// It would hold, but skips calls that the design does not mark as optional.
    Question,
    /// It is to be diagnosed, unless its priority is 0.
    Failed(Failure),
    /// It is no repair, for this reason.
    Refused(String),
}

/// The evidence about a candidate that holds. It is a repair once it has been reviewed: varied, and compared.
#[derive(Clone, Debug)]
pub struct Dossier {
    pub measurement: Measurement,
    /// What the measurement weighs in the ranking.
    pub cost: u64,
    pub range: Option<Range>,
    pub side_effects: Option<SideEffects>,
}

/// How much an approach weighs. A step is about as much as failing one variation and a half.
fn points(approach: Approach) -> u64 {
    match approach {
        Approach::Cure | Approach::Skip => 0,
        Approach::Contain => 20,
        Approach::Grow => 40,
        Approach::Tune => 44,
        Approach::Sacrifice => 90,
    }
}

impl Candidate {
    /// Its edits alone.
    pub fn edits(&self) -> Vec<Edit> {
        self.parts.iter().map(|part| part.edit.clone()).collect()
    }

    /// What it changes, whatever the values.
    pub fn places(&self) -> BTreeSet<[&str; 4]> {
        self.parts.iter().map(|part| part.edit.place()).collect()
    }

    /// Its edits without their safeguards.
    pub fn main_parts(&self) -> impl Iterator<Item = &Part> {
        self.parts.iter().filter(|part| !part.is_safeguard)
    }

    /// Its tactics, each once.
    pub fn tactics(&self) -> Vec<&str> {
        distinct(self.parts.iter().map(|part| part.tactic.as_str()))
    }

    /// The edit with which it skips calls that may be needed.
    pub fn skip(&self) -> Option<&Edit> {
        let skips = |part: &&Part| part.appraisal.approach == Approach::Skip;
        self.parts.iter().find(skips).map(|part| &part.edit)
    }

    pub fn dossier(&self) -> Option<&Dossier> {
        if let State::Holds(dossier) = &self.state { Some(dossier) } else { None }
    }

    /// Whether it holds, and has passed its review.
    pub fn is_repair(&self) -> bool {
        self.dossier().is_some_and(|it| it.range.is_some() && it.side_effects.is_some())
    }

    /// The variation under which it damages data, if it holds otherwise.
    pub fn damage(&self) -> Option<&Failure> {
        self.dossier()?.range.as_ref()?.damage()?.failure.as_ref()
    }

    /// Whether one of its edits is sure to bring a hazard that none guards against.
    pub fn is_unguarded(&self) -> bool {
        let appraisals = || self.parts.iter().map(|part| &part.appraisal);
        let mut hazards =
            appraisals().flat_map(|appraisal| &appraisal.risks).filter(|it| it.is_certain());
        hazards.any(|hazard| appraisals().all(|other| other.guards_against != Some(*hazard)))
    }

    /// Whether all its edits remove the mechanism of a failure.
    pub fn is_cure(&self) -> bool {
        self.main_parts().all(|part| part.appraisal.approach == Approach::Cure)
    }

    /// Whether more can be added to it.
    pub fn can_grow(&self) -> bool {
        self.proposals < PROPOSALS_MAX && self.skip().is_none()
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
            .is_some_and(|aim| aim.case == failure.case && failure.at > aim.at + 300_000);
        let help = match passed {
            _ if failure.keeps_aim => 95,
            1.. => 50 + 5 * passed.min(8) as u32,
            0 if is_later => 55,
            0 => 25,
        };
        self.priority = if self.can_grow() { help * (100 + self.weight) / 200 } else { 0 };
        self.state = State::Failed(failure);
    }

    /// The points that its edits cost before any run: their approaches, their number and their prices.
    pub fn handicap(&self) -> u64 {
        let approaches = || self.main_parts().map(|part| points(part.appraisal.approach));
        let [best, worst] = [approaches().min(), approaches().max()].map(Option::unwrap_or_default);
        let prices = self.parts.iter().filter_map(|part| part.appraisal.price.as_ref());
        let effort = self.main_parts().map(|part| part.appraisal.effort).max().unwrap_or(0);
        // A timeout or a retry beside a cure only supports it.
        let is_support = worst <= points(Approach::Contain);
        let approach = if is_support { (2 * best + worst) / 3 } else { (best + 2 * worst) / 3 };

        approach
            + effort
            + EDIT_POINTS
                * distinct(self.main_parts().map(|part| &part.edit.printed().key)).len() as u64
            + self.main_parts().count() as u64
            + prices.map(|price| price.points).sum::<u64>()
    }

    /// The points that its runs have cost it, if it holds. Its review can only add to them.
    pub fn flaws(&self) -> Option<u64> {
        let Dossier { cost, range, side_effects, .. } = self.dossier()?;
        let of_range = |range: &Range| range.points + range.damage().map_or(0, |_| DAMAGE_POINTS);
        let doubts = if self.undecided > 0 { 10 } else { 0 };
        let doubts = doubts + if self.is_unguarded() { HAZARD_POINTS } else { 0 };
        Some(
            cost + doubts
                + range.as_ref().map_or(0, of_range)
                + side_effects.as_ref().map_or(0, SideEffects::points),
        )
    }

    /// Its place in the ranking, if it holds; lower is better.
    pub fn rank(&self) -> Option<u64> {
        Some(self.flaws()? + self.handicap() + u64::from(100 - self.weight) / 5)
    }
}

/// The items in their order, each only once.
pub fn distinct<T: PartialEq>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut all = Vec::new();
    for item in items {
        if !all.contains(&item) {
            all.push(item);
        }
    }
    all
}
