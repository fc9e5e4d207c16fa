//! A broken promise, and the requests that count against it.

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::language::Subject;
use pattern::telemetry::{Effect, Reason, Witness};
use run::assessment::Assessment;
use run::frame::PropertyStatus;

use super::system::System;
use super::traces::{Mark, Trace};

/// After how long a request of a load that has to recover counts as bad.
const OVERDUE: Duration = Duration::secs(1);

/// A broken promise.
#[derive(Clone, Debug)]
pub struct Symptom {
    /// The index of its property.
    pub property: usize,
    /// When it was violated, or when its time for recovery was up.
    pub at: Time,
    /// The node at which that was found.
    pub node: Option<NodeId>,
    pub message: String,
    pub subject: Subject,
    /// The load whose requests it is about, if any.
    pub load: Option<usize>,
    /// Empty until a replay has reported it.
    pub witness: Witness,
}

impl Symptom {
    /// That of a property that is broken.
    pub fn of(property: usize, assessment: &Assessment, system: &System) -> Option<Symptom> {
        let subject = system.subjects.get(property)?;
        let (at, node, message) = match (&assessment.property.status, subject) {
            (PropertyStatus::Violated(it), _) => (it.at, Some(it.node), it.why.clone()),
            (PropertyStatus::Stuck { awaited, since }, Subject::Recovery { within, .. }) => {
                (*since + *within, None, awaited.clone())
            }
            _ => return None,
        };

        let blamed = assessment.violation.as_ref().and_then(|violation| violation.nodes.first());
        let load = match subject {
            Subject::Objective { load, .. } => Some(*load),
            Subject::Recovery { loads, .. } => {
                blamed.map(|node| system.block_of(*node)).or(loads.first().copied())
            }
            _ => None,
        };
        let witness = Witness::default();
        Some(Symptom { property, at, node, message, subject: subject.clone(), load, witness })
    }

    /// Whether it is about the time or the failures of many requests, and not about the effects of one.
    pub fn is_statistical(&self) -> bool {
        matches!(
            self.subject,
            Subject::Recovery { .. } | Subject::Objective { .. } | Subject::Level(_)
        )
    }

    pub fn is_recovery(&self) -> bool {
        matches!(self.subject, Subject::Recovery { .. })
    }

    /// Whether a trace is needed to explain it, however old that is.
    pub fn concerns(&self, trace: &Trace) -> bool {
        let Witness { request, rival, key: blamed } = self.witness;
        let has_key = |mark: &Mark| match mark.effect {
            Effect::Wrote { key, .. } | Effect::Published { key, .. } => Some(key) == blamed,
            _ => false,
        };
        trace.request.is_some() && [request, rival].contains(&trace.request)
            || trace.marks.iter().any(has_key)
    }

    /// When the request of a load has counted against the promise, if it has.
    pub fn missed(&self, start: Time, end: Time, error: Option<Reason>) -> Option<Time> {
        let is_served = error.is_none_or(Reason::is_final);
        let (within, has_failed) = match self.subject {
            Subject::Objective { within, counts_errors, .. } => {
                (within, error.is_some_and(Reason::is_timeout) || counts_errors && !is_served)
            }
            _ => ((end > self.at).then_some(OVERDUE), !is_served),
        };
        let late = within.map(|it| start + it).filter(|it| *it < end);
        let late = if self.is_recovery() { late.map(|it| it.max(self.at)) } else { late };
        late.or(has_failed.then_some(end)).filter(|it| *it <= self.at)
    }
}
