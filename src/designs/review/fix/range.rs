//! Over which lengths and strengths of its fault, and up to which load, a repair holds.
//!
//! Each quantity is varied alone, step by step away from what the scenario says, until a promise breaks.
//!
//! | varied | to |
//! |---|---|
//! | the length of a fault that ends | a half and a fifth; two and four times |
//! | latencies, error rates, losses, rate limits and spikes | the same |
//! | injected errors | before the effect of a request, unless the action says when |
//! | the rates or users of all loads | 1.25, 1.5 and 2 times |
//!
//! Values between these are not run. A change under which some variation damages data is only listed if there is no
//! other.

use language::promises::PromiseId;
use scenario::Scenario;
use serde::{Deserialize, Serialize};

use super::case::{Axis, Case, Faults, Variation, faults};
use super::hunt::repairs;
use super::job::{Failure, Goal};
use super::worker::Worker;

/// Steps away from the scenario, each with the points that a repair loses if it is the first that does not hold.
struct Ladder {
    axis: Axis,
    rungs: &'static [Rung],
}

struct Rung {
    percent: u64,
    points: u64,
}

const fn rung(percent: u64, points: u64) -> Rung {
    Rung { percent, points }
}

/// A milder fault is the more likely one, so failing it costs most.
const MILDER: &[Rung] = &[rung(50, 24), rung(20, 16)];
const HARSHER: &[Rung] = &[rung(200, 14), rung(400, 7)];
const LADDERS: [Ladder; 6] = [
    Ladder { axis: Axis::Length, rungs: MILDER },
    Ladder { axis: Axis::Length, rungs: HARSHER },
    Ladder { axis: Axis::Strength, rungs: MILDER },
    Ladder { axis: Axis::Strength, rungs: HARSHER },
    Ladder { axis: Axis::Effect, rungs: &[rung(100, 24)] },
    Ladder { axis: Axis::Load, rungs: &[rung(125, 14), rung(150, 7), rung(200, 2)] },
];

/// Where a repair has held, and where it has not.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Range {
    /// One for each quantity of which some variation has held.
    pub spans: Vec<Span>,
    /// The nearest variations that have not.
    pub limits: Vec<Limit>,

    /// What the limits weigh in the ranking.
    pub points: u64,
}

/// The least and the greatest amount of a quantity that have held.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Span {
    pub axis: Axis,
    pub least: String,
    pub greatest: String,
}

/// A variation under which a promise is broken, or else undecided.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Limit {
    pub axis: Axis,
    pub amount: String,
    pub failure: Option<Failure>,
}

impl Worker<'_> {
    /// Climbs all ladders, with so many runs for each rung, from the seed of the `first` case on.
    pub fn range(&mut self, first: Case, runs: u64, goal: &Goal) -> Result<Range, String> {
        let (scenario, mut range, mut seed) = (self.scenario, Range::default(), first.seed);
        let ends = repairs(scenario)?.is_empty();
        let applies = |ladder: &&Ladder| match ladder.axis {
            Axis::Length => ends && first.faults != Faults::Random,
            Axis::Strength | Axis::Effect => first.faults != Faults::Random,
            Axis::Load => true,
        };

        for &Ladder { axis, rungs } in LADDERS.iter().filter(applies) {
            let own = Variation { axis, percent: 100 };
            let mut last = if axis == Axis::Effect { scenario.clone() } else { own.of(scenario)? };
            for &Rung { percent, points } in rungs {
                let variation = Variation { axis, percent };
                // A crash has no strength, and a load can be at the limit of the language.
                let Some(varied) =
                    variation.of(scenario).ok().filter(|new| new.setup != last.setup)
                else {
                    break;
                };
                last = varied;

                let case = |seed| Case { seed, variation: Some(variation), ..first };
                let checked =
                    self.check(&(seed..seed + runs).map(case).collect::<Vec<_>>(), goal, None)?;
                seed += runs;
                if checked.failure.as_ref().is_some_and(|failure| is_premature(failure, &last)) {
                    break;
                }

                let amount = variation.amount(scenario)?;
                if checked.failure.is_some() || checked.undecided > 0 {
                    range.points += if checked.failure.is_some() { points } else { points / 2 };
                    range.limits.push(Limit { axis, amount, failure: checked.failure });
                    break;
                }
                range.extend(variation, amount, own.amount(scenario)?);
            }
        }
        Ok(range)
    }
}

/// Whether recovery is found to be stuck only because the fault outlasts its allowance. That says nothing about a repair.
fn is_premature(failure: &Failure, varied: &Scenario) -> bool {
    let end = faults(varied).last().map(|timed| timed.at + failure.case.delay());
    PromiseId(failure.property) == PromiseId::RECOVERY && end.is_some_and(|end| failure.at <= end.0)
}

impl Range {
    /// Takes in a variation that has held. `own` is the amount that the scenario has.
    fn extend(&mut self, Variation { axis, percent }: Variation, amount: String, own: String) {
        if self.spans.last().is_none_or(|span| span.axis != axis) {
            self.spans.push(Span { axis, least: own.clone(), greatest: own });
        }
        if let Some(span) = self.spans.last_mut() {
            *(if percent < 100 { &mut span.least } else { &mut span.greatest }) = amount;
        }
    }

    /// The first limit at which data is damaged, and not only late or unavailable.
    pub fn damage(&self) -> Option<&Limit> {
        self.limits.iter().find(|limit| limit.failure.as_ref().is_some_and(|it| it.is_invariant))
    }

    /// The limit which shows that it only holds because requests that fail have had their effect, and a retry finds it.
    pub fn needs_effect(&self) -> Option<&Limit> {
        self.limits.iter().find(|limit| limit.axis == Axis::Effect && limit.failure.is_some())
    }

    /// Where it has held, as a sentence; `None` if no variation has.
    pub fn sentence(&self) -> Option<String> {
        let clause = |Span { axis, least, greatest }: &Span| match axis {
            Axis::Length => format!("with the fault {least} to {greatest} long"),
            Axis::Strength => format!("from {least} to {greatest}"),
            Axis::Effect => format!("with {greatest}"),
            Axis::Load => format!("with up to {greatest} times the load"),
        };
        let clauses: Vec<String> = self.spans.iter().map(clause).collect();
        Some(match clauses.split_last()? {
            (only, []) => format!("Also held {only}."),
            (last, others) => format!("Also held {}, and {last}.", others.join(", ")),
        })
    }
}

impl Limit {
    /// What happens there, as a clause.
    pub fn clause(&self) -> String {
        let amount = &self.amount;
        let condition = match self.axis {
            Axis::Length => format!("if the fault lasts {amount}"),
            Axis::Strength | Axis::Effect => format!("with {amount}"),
            Axis::Load => format!("with {amount} times the load"),
        };
        match &self.failure {
            Some(failure) => format!("“{}” breaks {condition}", failure.name),
            None => format!("a run ends undecided {condition}"),
        }
    }
}
