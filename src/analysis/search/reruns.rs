//! Finds the point of no return of a run: the time after which it violates a property regardless of
//! chance.
//!
//! The run is forked at several times before the violation, and each fork is rerun with other
//! seeds. So the reruns have the same actions, but other latencies and timeouts. The fraction of
//! reruns that still violate the property rises towards the time of the violation. Where it jumps,
//! something has happened that decided the outcome.
//!
//! The reruns from one time are independent of all others, so the times can be divided among
//! threads and workers.

use std::ops::Range;

use crate::recovery::{is_pending, settled};
use crate::violation::{ViolatedProperty, run_until_decided};
use kernel::ids::Seed;
use kernel::time::{Duration, Time};
use run::Sim;
use run::frame::{PropertyFrame, PropertyStatus};
use scenario::{Scenario, limits};

/// A run that violates a property, to be rerun with other seeds from several times.
pub struct RerunAnalysis {
    scenario: Scenario,
    /// The violation. For a liveness property, its time is the end of the scenario.
    pub violation: ViolatedProperty,
    /// The time at which the reruns end.
    pub until: Time,
}

/// How many reruns from one time violate the property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ViolationRate {
    /// The time at which they were forked.
    pub at: Time,
    /// The number of reruns.
    pub futures: u64,
    /// The number of reruns that violate the property.
    pub broken: u64,
}

/// How much later than in the original run a violation may occur in a rerun.
const DELAY: Duration = Duration::secs(5);

impl RerunAnalysis {
    /// Runs a scenario to find its violation: that of the property with this id, or else the first
    /// one. `None` if there is none. The error says why the scenario cannot start.
    pub fn new(
        scenario: &Scenario,
        property: Option<&str>,
    ) -> Result<Option<RerunAnalysis>, String> {
        let mut sim = scenario.start()?;
        sim.forget();
        let violation = first_violation(sim.as_mut(), scenario.until, property);
        Ok(violation.map(|violation| {
            // Liveness is checked at the same time in all reruns.
            let delay = if violation.node.is_some() { DELAY } else { Duration::ZERO };
            let until = scenario.until.max(violation.at + delay).min(limits::UNTIL);
            RerunAnalysis { scenario: scenario.clone(), violation, until }
        }))
    }

    /// Returns `count` evenly spaced times from `from` up to, but excluding, `to`. They are rounded
    /// to milliseconds unless they are close together.
    pub fn moments([from, to]: [Time; 2], count: u32) -> Vec<Time> {
        let (length, count) = (to.since(from).0, u64::from(count));
        let unit = if length / count >= 10_000 { 1_000 } else { 1 };
        let moment = |nth| Time((from.0 + length * nth / count) / unit * unit).max(from);
        (0..count).map(moment).collect()
    }

    /// Forks the run at a time, and reruns it once for each seed. The error says why the run does
    /// not reach that time.
    pub fn rate_at(&self, at: Time, seeds: Range<u64>) -> Result<ViolationRate, String> {
        let mut sim = self.scenario.start()?;
        sim.forget();
        sim.seek(at)?;
        let breaks = |seed: &u64| {
            let mut fork = sim.fork_with_seed(Seed(*seed));
            first_violation(fork.as_mut(), self.until, Some(self.violation.property)).is_some()
        };
        let futures = seeds.end.saturating_sub(seeds.start);
        Ok(ViolationRate { at, futures, broken: seeds.filter(breaks).count() as u64 })
    }

    /// The rate at the time of the violation, which no rerun can avoid.
    pub fn end(&self, futures: u64) -> ViolationRate {
        ViolationRate { at: self.violation.at, futures, broken: futures }
    }
}

/// The two successive times between which the rate rises most; `None` if it never rises.
pub fn steepest_rise(rates: &[ViolationRate]) -> Option<[ViolationRate; 2]> {
    let rise = |[before, after]: &[ViolationRate; 2]| after.broken.saturating_sub(before.broken);
    // Of equal rises, the first one counts.
    rates.array_windows().copied().rev().max_by_key(rise).filter(|pair| rise(pair) > 0)
}

/// Runs to the end and returns the first violation of the property with this id, or of any that the
/// pattern guarantees. Work that is pending at the end counts as a violation if it gets stuck
/// later, or if a lasting fault still blocks it a little later.
fn first_violation(sim: &mut dyn Sim, until: Time, only: Option<&str>) -> Option<ViolatedProperty> {
    let counts =
        |it: &PropertyFrame| only.map_or_else(|| it.excuse().is_none(), |only| only == it.id);
    let waits = |it: &PropertyFrame| counts(it) && is_pending(it);
    if settled(sim, until, DELAY, &waits).iter().any(waits) {
        // A run that reaches a limit is checked up to there.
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
        Some(ViolatedProperty {
            property: it.id,
            name: it.name,
            at,
            node,
            why: reason,
            beyond: it.beyond,
        })
    });
    violations.min_by_key(|violation| violation.at)
}
