//! When a run was lost: the moment from which on it breaks a property whatever happens by chance.
//!
//! From several moments before the violation, other futures are drawn: copies of the run at that moment
//! with other random numbers from then on, such as latencies and timeouts, but the same actions. The share
//! of futures in which the property is broken all the same rises as the run approaches its violation. Where
//! it jumps, something has happened that decided the run.
//!
//! The futures of a moment depend on nothing else, so moments can be divided among threads and workers.

use std::ops::Range;

use crate::recovery::{is_pending, settled};
use crate::violation::{Violation, run_until_decided};
use kernel::ids::Seed;
use kernel::time::{Span, Time};
use run::Sim;
use run::frame::{PropertyFrame, PropertyStatus};
use scenario::{Scenario, limits};

/// A run that breaks a property, and its other futures.
pub struct RerunAnalysis {
    scenario: Scenario,
    /// What is broken. If something does not happen any more, the time is the end of the scenario.
    pub violation: Violation,
    /// Where the futures end.
    pub until: Time,
}

/// The futures of one moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ViolationRate {
    /// The moment.
    pub at: Time,
    /// The number of futures.
    pub futures: u64,
    /// In how many the property is broken.
    pub broken: u64,
}

/// How much later than in the run itself something may happen in a future.
const DELAY: Span = Span::secs(5);

impl RerunAnalysis {
    /// The futures of a scenario that breaks a property: the one with this id, or else the first that is
    /// broken. `None` if none is. The error says why the scenario cannot start.
    pub fn new(
        scenario: &Scenario,
        property: Option<&str>,
    ) -> Result<Option<RerunAnalysis>, String> {
        let mut sim = scenario.start()?;
        sim.forget();
        let violation = first_violation(sim.as_mut(), scenario.until, property);
        Ok(violation.map(|violation| {
            // What does not happen is judged at the same time in all futures.
            let delay = if violation.node.is_some() { DELAY } else { Span::ZERO };
            let until = scenario.until.max(violation.at + delay).min(limits::UNTIL);
            RerunAnalysis { scenario: scenario.clone(), violation, until }
        }))
    }

    /// So many moments at the same distances, from the first of two times on and before the second. They are
    /// whole milliseconds if they are not close together.
    pub fn moments([from, to]: [Time; 2], count: u32) -> Vec<Time> {
        let (length, count) = (to.since(from).0, u64::from(count));
        let unit = if length / count >= 10_000 { 1_000 } else { 1 };
        let moment = |nth| Time((from.0 + length * nth / count) / unit * unit).max(from);
        (0..count).map(moment).collect()
    }

    /// Draws a future for each of these seeds at a moment. The error says why the run does not get there.
    pub fn rate_at(&self, at: Time, seeds: Range<u64>) -> Result<ViolationRate, String> {
        let mut sim = self.scenario.start()?;
        sim.forget();
        sim.seek(at)?;
        let breaks = |seed: &u64| {
            let mut fork = sim.future(Seed(*seed));
            first_violation(fork.as_mut(), self.until, Some(self.violation.property)).is_some()
        };
        let futures = seeds.end.saturating_sub(seeds.start);
        Ok(ViolationRate { at, futures, broken: seeds.filter(breaks).count() as u64 })
    }

    /// The share at the violation itself, which no other future avoids.
    pub fn end(&self, futures: u64) -> ViolationRate {
        ViolationRate { at: self.violation.at, futures, broken: futures }
    }
}

/// The two successive moments between which the share rises most. `None` if it never rises.
pub fn steepest_rise(rates: &[ViolationRate]) -> Option<[ViolationRate; 2]> {
    let rise = |[before, after]: [ViolationRate; 2]| after.broken.saturating_sub(before.broken);
    let mut jump: Option<[ViolationRate; 2]> = None;
    for (before, after) in rates.iter().zip(rates.iter().skip(1)) {
        if rise([*before, *after]) > jump.map_or(0, rise) {
            jump = Some([*before, *after]);
        }
    }
    jump
}

/// Runs to the end and returns the first property that is broken: the one with this id, or any that the
/// pattern guarantees. Work that is pending at the end is broken if it gets stuck later, or if a lasting fault
/// still blocks it a little later.
fn first_violation(sim: &mut dyn Sim, until: Time, only: Option<&str>) -> Option<Violation> {
    let counts =
        |it: &PropertyFrame| only.map_or_else(|| it.excuse().is_none(), |only| only == it.id);
    let waits = |it: &PropertyFrame| counts(it) && is_pending(it);
    if settled(sim, until, DELAY, &waits).iter().any(waits) {
        // A run that is stopped at a limit is judged as far as it came.
        let now = sim.now();
        let _ = run_until_decided(sim, now);
    }
    let decided = sim.assess().into_iter().filter(|it| it.deadline.is_none());
    let violations = decided.map(|it| it.property).filter(counts).filter_map(|it| {
        let (at, node, reason) = match it.status {
            PropertyStatus::Holds => return None,
            PropertyStatus::Pending(reason) | PropertyStatus::Stuck { awaited: reason, .. } => {
                (until, None, reason)
            }
            PropertyStatus::Violated(breach) => (breach.at, Some(breach.node), breach.why),
        };
        Some(Violation { property: it.id, name: it.name, at, node, why: reason, beyond: it.beyond })
    });
    violations.min_by_key(|violation| violation.at)
}
