//! Chooses the violation or the fault that an explanation is about.

use std::cmp::Reverse;

use crate::stage::verdict::Severity;
use kernel::time::Time;
use kernel::verdicts::ViolationEvent;
use pattern::ledger::{Class, Ledger};
use run::assessment::Assessment;
use run::faults::Episode;
use run::frame::PropertyStatus;

/// The first of the gravest violations.
pub(crate) fn gravest(results: &[Assessment]) -> Option<(Severity, &ViolationEvent)> {
    let violations = results.iter().filter_map(|assessment| match &assessment.property.status {
        PropertyStatus::Violated(violation) => Some((Severity::of(assessment)?, violation)),
        _ => None,
    });
    violations.min_by_key(|(severity, violation)| (Reverse(*severity), violation.record.0))
}

/// The last faults between which the system was never healthy.
pub(super) fn latest_incident(episodes: &[Episode]) -> &[Episode] {
    let mut first = 0;
    let mut healthy_from = Time::ZERO;
    for (index, episode) in episodes.iter().enumerate() {
        if episode.from > healthy_from {
            first = index;
        }
        healthy_from = healthy_from.max(episode.until.unwrap_or(Time::NEVER));
    }
    &episodes[first..]
}

/// Of overlapping faults, the last one before the longest outage, time without a leader or first failure, or else the last one.
pub(super) fn main_fault<'a>(
    faults: &'a [Episode],
    ledger: &Ledger,
    now: Time,
) -> Option<&'a Episode> {
    let gaps = Class::ALL.iter().filter_map(|class| ledger.gaps(*class).up_to(now).longest);
    let outage =
        gaps.max_by_key(|gap| gap.length()).filter(|gap| gap.length() > ledger.overdue_after());
    let noticed = outage.map(|gap| gap.from + ledger.overdue_after());
    let noticed = noticed.or(ledger.leadership().vacant_from(now));
    let noticed = noticed.or(ledger.failures().map(|failures| failures.first));
    let before = noticed.and_then(|at| faults.iter().rfind(|fault| fault.from <= at));
    let at = before.or(faults.last())?.from;
    faults.iter().find(|fault| fault.from == at)
}
