//! The point of a run: an early time at which its result is complete.
//!
//! Harms are counted seconds after the last action. By then a figure has scrolled past what has happened, so playback
//! pauses at the point instead.

use kernel::time::{Duration, Time};
use observer::harms::{Gravity, Harms};
use scenario::Scenario;

use super::{difference, start};

/// The times after the last action at which a run is looked at.
const LOOKS: [Duration; 4] =
    [Duration::millis(300), Duration::millis(600), Duration::secs(1), Duration::secs(2)];

/// The first look that shows the same harms as the end of the run, or else that end.
pub(super) fn of(scenario: &Scenario) -> Time {
    // What a design still owes is counted before the page shows it.
    let early = scenario.pattern.language().is_none().then(|| earliest(scenario));
    early.flatten().unwrap_or(scenario.until)
}

fn earliest(scenario: &Scenario) -> Option<Time> {
    let last = scenario.setup.actions.last()?.at;
    let mut sim = start(scenario).ok()?;
    let mut look = |at: Time| sim.seek(at).ok().map(|()| (at, Harms::of(scenario, &*sim)));

    let times = LOOKS.iter().map(|after| last + *after).filter(|at| *at < scenario.until);
    let looks = Vec::from_iter(times.map_while(&mut look));
    let (_, end) = look(scenario.until)?;
    looks.iter().find(|(_, early)| is_complete(early, &end)).map(|(at, _)| *at)
}

/// Counts have to be equal, since the offer quotes them. Delays grow a little by chance.
fn is_complete(early: &Harms, end: &Harms) -> bool {
    let mut counts = end.readings.iter().filter(|reading| reading.gravity < Gravity::Delay);
    counts.all(|reading| early.get(reading.metric).map_or(0, |own| own.value) == reading.value)
        && difference::between(early, end).is_empty()
}
