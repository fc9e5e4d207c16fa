//! The result of each property at a moment of a run, with the evidence for it.

use kernel::liveness;
use kernel::time::{Duration, Time};
use kernel::verdicts::{CheckFailure, Violation, ViolationEvent};
use kernel::world::{BEYOND, WEAK};

use crate::frame::{PropertyFrame, PropertyStatus};

/// The result of a property at a moment. Only [`PropertyResult::Holds`] deserves a tick.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum PropertyResult {
    /// Its subject has occurred, and nothing was wrong.
    Holds,
    /// Its subject has not occurred, so it could not have failed.
    NotExercised,
    /// It does not apply with these parameters.
    NotApplicable,
    /// What it waits for has not happened, but there is still time, or a fault is in the way; or it is
    /// about a rate, which the run misses by too little to tell.
    Pending,
    /// It is broken, and the protocol never guaranteed it.
    Limitation,
    /// It is broken under faults or parameters for which the protocol does not guarantee it.
    OutsideFaultModel,
    /// What it waits for has not happened within its allowance, although nothing is in the way.
    Stuck,
    /// It is violated.
    Violated,
}

impl PropertyResult {
    /// Its name in texts and in JSON.
    pub fn name(self) -> &'static str {
        match self {
            PropertyResult::Holds => "holds",
            PropertyResult::NotExercised => "not exercised",
            PropertyResult::NotApplicable => "not applicable",
            PropertyResult::Pending => "pending",
            PropertyResult::Limitation => "known limitation",
            PropertyResult::OutsideFaultModel => BEYOND,
            PropertyResult::Stuck => "stuck",
            PropertyResult::Violated => "violated",
        }
    }

    /// Whether the property is violated or stuck, with or without an excuse.
    pub fn is_broken(self) -> bool {
        self >= PropertyResult::Limitation
    }
}

/// A property with its result at a moment.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Assessment {
    /// The property. Its status says [`PropertyStatus::Holds`] whenever nothing is wrong or awaited.
    pub property: PropertyFrame,
    /// Its result.
    pub result: PropertyResult,
    /// What is wrong, if it is broken; what is missing, if it is pending.
    pub violation: Option<Violation>,
    /// Why it is not applicable, not exercised or outside the fault model; for a known limitation, why the
    /// protocol does not guarantee it, and what happened in this run.
    pub reason: Option<String>,
    /// When a pending property will be stuck, if no fault excuses it.
    pub deadline: Option<Time>,
    /// When a pending property began to wait, if a fault is in the way and the wait is too long for work in flight.
    /// Unlike the allowance, this time does not restart with an action.
    pub blocked_since: Option<Time>,
    /// Whether it is outside the fault model because of the parameters, and not because of a fault.
    pub is_weak_configuration: bool,
    /// For a known limitation that is over, for how long it has lasted, to within half a second.
    #[doc(hidden)]
    pub lasted: Option<Duration>,
    /// The oldest open obligation, if it is pending only because of those.
    #[doc(hidden)]
    pub obligation: Option<Obligation>,
}

/// Something that a promise requires by a deadline, and that has not happened yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Obligation {
    /// When it arose.
    pub since: Time,
    /// Whether the promise is exercised apart from it.
    pub(crate) is_exercised: bool,
}

impl From<PropertyFrame> for Assessment {
    /// What a frame alone says: it does not know whether a property was exercised, nor any node but that of
    /// the violating event.
    fn from(property: PropertyFrame) -> Assessment {
        let violation = |why: &String, blame, nodes| {
            Some(Violation::new(CheckFailure { why: why.clone(), blame }, nodes))
        };
        let (result, violation) = match &property.status {
            PropertyStatus::Holds => (PropertyResult::Holds, None),
            PropertyStatus::Pending(why) => {
                (PropertyResult::Pending, violation(why, vec![], vec![]))
            }
            PropertyStatus::Stuck { awaited, .. } => {
                (PropertyResult::Stuck, violation(awaited, vec![], vec![]))
            }
            PropertyStatus::Violated(it) => {
                (PropertyResult::Violated, violation(&it.why, it.blame.clone(), vec![it.node]))
            }
        };
        let result = match property.limit {
            _ if !result.is_broken() => result,
            Some(_) => PropertyResult::Limitation,
            None if property.beyond => PropertyResult::OutsideFaultModel,
            None => result,
        };
        let reason = property.limit.filter(|_| result.is_broken()).map(Into::into);
        Assessment {
            property,
            result,
            violation,
            reason,
            deadline: None,
            blocked_since: None,
            lasted: None,
            is_weak_configuration: false,
            obligation: None,
        }
    }
}

impl Assessment {
    /// What the literature calls the property, if its name has the form `Durability: no write is lost`.
    pub fn term(&self) -> Option<&'static str> {
        self.property.name.split_once(": ").map(|(term, _)| term)
    }

    /// When it was violated, or since when it is stuck.
    pub fn broken_at(&self) -> Option<Time> {
        match &self.property.status {
            PropertyStatus::Holds | PropertyStatus::Pending(_) => None,
            PropertyStatus::Stuck { since, .. } => Some(*since),
            PropertyStatus::Violated(breach) => Some(breach.at),
        }
    }

    /// Whether it waits in vain, with or without an excuse.
    pub fn is_stuck(&self) -> bool {
        matches!(self.property.status, PropertyStatus::Stuck { .. })
    }
}

/// What readers are told as the result of a property.
pub fn label(assessment: &Assessment) -> &'static str {
    if assessment.is_weak_configuration {
        WEAK
    } else if assessment.blocked_since.is_some() {
        "blocked"
    } else {
        assessment.result.name()
    }
}

/// The violation of a property whose work or data is lost for good. As with a stuck one, the records do not show it.
pub fn loss(property: &PropertyFrame) -> Option<&ViolationEvent> {
    match &property.status {
        PropertyStatus::Violated(violation) if liveness::is_loss(violation) => Some(violation),
        _ => None,
    }
}

/// Lets an exercised promise hold if all its open obligations arose after a time.
pub fn ignore_obligations_after(assessment: &mut Assessment, time: Time) {
    if assessment.obligation.take_if(|open| open.is_exercised && open.since > time).is_some() {
        assessment.result = PropertyResult::Holds;
        assessment.violation = None;
    }
}

/// The results at the cursor of a run that has no end there, as in the page.
pub fn ongoing_results(sim: &dyn crate::Sim) -> Vec<Assessment> {
    /// How long an obligation is open before its promise is pending. Otherwise it would flicker with every request.
    const IN_FLIGHT: Duration = Duration::secs(1);

    let mut results = sim.assess();
    results.iter_mut().for_each(|result| ignore_obligations_after(result, sim.now() - IN_FLIGHT));
    results
}

/// How many of these properties have a result.
pub fn count(assessments: &[Assessment], result: PropertyResult) -> usize {
    assessments.iter().filter(|it| it.result == result).count()
}
