//! Finds when a run and its offered change have shown their results, which is where a card pauses. Figures scroll, so that
//! is as early as the numbers allow.

use kernel::action::Action;
use kernel::time::Time;
use observer::harms::{Gravity, Reading};

use super::repeats::looks;
use super::{Counts, Repeats, Trial, difference};

/// The pause of the run itself, and that of the changed run.
pub(super) fn points(own: &Trial, changed: &Trial) -> (Time, Time) {
    let run = &own.change.scenario;
    let last = run.setup.actions.last();
    let faults_end = last.map_or(Time::ZERO, |last| last.at);

    // If the change does its harm during the fault, that is also when the safeguard acts.
    let after = moment(changed, has_same_numbers);
    let before = moment(own, if after < faults_end { has_all_counts } else { has_same_numbers });

    // Only a run with nothing else to show waits for the moment at which the change does its harm.
    let effects = difference::between(&own.healthy, &own.seeds[0]);
    let is_felt = effects.iter().any(|effect| effect.is_worse && effect.gravity < Gravity::Delay);
    let is_healed = last.is_some_and(|last| matches!(last.action, Action::Heal(_)));
    let wait = if is_healed || is_felt {
        looks(run).into_iter().find(|at| *at > faults_end).map_or(after, |soon| soon.min(after))
    } else {
        after
    };
    (before.max(wait), before.max(after))
}

fn moment(trial: &Trial, shows: fn(early: &Counts, end: &Counts) -> bool) -> Time {
    let run = &trial.change.scenario;
    Repeats::whole(run).watch(0, shows).map_or(run.until, |(_, moment)| moment)
}

/// Whether all that an offer can quote is final. Delays grow a little by chance.
fn has_same_numbers(early: &Counts, end: &Counts) -> bool {
    harms(end).all(|reading| value_of(reading, early) == reading.value)
        && difference::between(&early.harms, &end.harms).is_empty()
}

/// Whether no more operations come to harm. An outage may go on, and requests may wait for its end.
fn has_all_counts(early: &Counts, end: &Counts) -> bool {
    harms(end).all(|reading| reading.metric.is_time() || value_of(reading, early) >= reading.value)
}

fn harms(counts: &Counts) -> impl Iterator<Item = &Reading> {
    counts.harms.readings.iter().filter(|reading| reading.gravity < Gravity::Delay)
}

fn value_of(reading: &Reading, counts: &Counts) -> u64 {
    counts.harms.get(reading.metric).map_or(0, |own| own.value)
}
