//! Keeps runs without faults, so that each thread or web worker warms a design up once for each seed.
//!
//! A run cannot be sent to another thread, and trials share nothing, so the runs belong to the thread. They only save time:
//! a run is a function of its setup.

use std::cell::RefCell;

use kernel::time::{Duration, Time};
use scenario::Scenario;

use super::plan::Plan;
use super::survey;
use super::toll::{self, WatchedSim};

/// The most runs that are kept: two for each of the default seeds.
const KEPT: usize = 10;

struct WarmRun {
    base: Scenario,
    seed: u64,
    onset: Time,
    sim: WatchedSim,
}

thread_local! {
    /// The one that was used last comes first.
    static RUNS: RefCell<Vec<WarmRun>> = const { RefCell::new(Vec::new()) };
}

/// The run of a design under a seed, just before the onset of its faults.
pub(super) fn run(
    plan: &Plan,
    seed: u64,
    onset: Time,
    watched: Vec<usize>,
) -> Result<WatchedSim, String> {
    let Plan { base, model, .. } = plan;
    let mut runs = RUNS.take();
    runs.retain(|warm| warm.base == *base);
    let warm = match runs.iter().position(|warm| warm.seed == seed && warm.onset == onset) {
        Some(index) => runs.remove(index),
        None => {
            let mut sim =
                WatchedSim::new(survey::start(base, seed)?, model, toll::uncounted(model, &[]));
            if onset > Time::ZERO {
                // A run that reaches a limit reaches it again at its first poll.
                let _ = sim.seek(onset - Duration::micros(1));
            }
            WarmRun { base: base.clone(), seed, onset, sim }
        }
    };

    let copy = warm.sim.fork(watched);
    runs.insert(0, warm);
    runs.truncate(KEPT);
    RUNS.set(runs);
    Ok(copy)
}
