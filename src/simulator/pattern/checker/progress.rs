//! The state of a property that is not violated. This only reads what events and polls have found.

use kernel::liveness::Wait;
use kernel::time::Time;
use kernel::verdicts::{CheckFailure, Violation};

use super::{Conditions, Moment, contains, has_completed_work};
use crate::survivors::SurvivorWaits;

/// Work is reported as pending when it has used up an eighth of its allowance. Clients that never stop always have a
/// request that has just begun.
const PENDING_AFTER: u64 = 8;

/// What the checker knows of a property that is not violated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Progress {
    /// It does not apply with these parameters, for this reason.
    NotApplicable(&'static str),
    /// Its subject has not occurred; the text says what that is.
    NotExercised(&'static str),
    /// It was exercised, and waits for nothing.
    Holds,
    /// It waits for something, and a poll has found that unless it is new.
    Waits(Violation, Option<Wait>),
    /// It is a safety property that the run neither keeps nor violates so far.
    Undecided(Violation),
    /// It waits for something that it would also have to achieve if the nodes that are cut off had crashed.
    SurvivorsWait(Violation, Wait),
    /// It is a safety property with an obligation that has been open since this time.
    Owes(Violation, Time),
    /// It has waited for a whole allowance under faults that the protocol does not overcome, for this reason.
    Limited(Violation, Wait, &'static str),
}

pub(crate) fn progress(
    conditions: &dyn Conditions,
    survivor_waits: &SurvivorWaits,
    at: Moment,
    property: usize,
) -> Progress {
    if let Some(reason) = conditions.inapplicable(property) {
        return Progress::NotApplicable(reason);
    }
    let verdicts = &at.world.verdicts;
    let is_about_work = contains(conditions.kinds().work, property);

    // A history checker has doubts too, when it gives up on a history.
    let doubt = conditions.doubt(property, at).or_else(|| {
        let why = verdicts.undecided(property)?;
        Some(Violation::new(CheckFailure { why, blame: Vec::new() }, Vec::new()))
    });
    let is_in_doubt = doubt.is_some();
    if let Some(doubt) = doubt.filter(|_| !is_about_work) {
        return Progress::Undecided(doubt);
    }
    if let Some((obligation, since)) = conditions.obligation(property, at) {
        return Progress::Owes(obligation, since);
    }

    // Young work is passed over only if the property has shown before that it gets its work done.
    let keys = conditions.outstanding(property, at);
    let unexercised = why_unexercised(conditions, at, property, &keys);
    let counts_young_waits = !is_about_work || unexercised.is_some() || is_in_doubt;
    let is_old = |wait: Wait| {
        wait.since == verdicts.calm_since()
            || at.now.since(wait.since).0 >= wait.allowance.0 / PENDING_AFTER
    };
    let waits = keys.iter().map(|key| verdicts.wait_of(property, *key)).enumerate();
    let waits = waits.filter(|(_, wait)| counts_young_waits || wait.is_some_and(is_old));

    // The most urgent wait is one that the survivors of a partition share, since it can get stuck. Next comes what a
    // fault has blocked for longest, and then the earliest deadline.
    let is_excused = !verdicts.awaits(property);
    let of_survivors = |wait: Option<Wait>| survivor_waits.share_of(property, wait?);
    let urgency = |(_, wait): &(usize, Option<Wait>)| {
        let blocked = wait.filter(|_| is_excused);
        [
            of_survivors(*wait).map(|shared| shared.deadline()),
            blocked.and_then(|wait| wait.overdue_since(at.now)),
            wait.map(|wait| wait.deadline()),
        ]
        .map(|time| time.unwrap_or(Time::NEVER))
    };
    let Some((position, wait)) = waits.min_by_key(urgency) else {
        return unexercised.map_or(Progress::Holds, Progress::NotExercised);
    };

    let awaited = conditions.awaited(property, at, position);
    if let Some(shared) = of_survivors(wait) {
        return Progress::SurvivorsWait(awaited, shared);
    }
    if let Some(overdue) = wait.filter(|wait| is_excused && wait.deadline() <= at.now)
        && let Some(reason) = conditions.limitation(property, at)
    {
        return Progress::Limited(awaited, overdue, reason);
    }
    Progress::Waits(awaited, wait)
}

/// What has yet to happen before a property can get a tick.
fn why_unexercised(
    conditions: &dyn Conditions,
    at: Moment,
    property: usize,
    outstanding: &[u64],
) -> Option<&'static str> {
    let kinds = conditions.kinds();
    let verdicts = &at.world.verdicts;
    if verdicts.is_exercised(property) || has_completed_work(kinds, at.world, property, outstanding)
    {
        None
    } else if let Some(subject) = conditions.missing_subject(property) {
        Some(subject)
    } else if contains(kinds.histories, property) && !verdicts.has_observed(property) {
        Some("no read has returned")
    } else {
        contains(kinds.work, property).then_some("nothing had to be waited for")
    }
}
