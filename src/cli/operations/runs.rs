//! Starts a run within its limits, and moves it to its end.

use crate::progress::Task;
use kernel::time::Time;
use run::Sim;
use scenario::{End, Ending, Scenario, limits};

/// Starts the run of a scenario, with a limit of `records` instead of the default. A run that discards its records
/// has a higher default, but cannot end at a condition.
pub fn start(
    scenario: &Scenario,
    records: Option<u32>,
    discards_records: bool,
) -> Result<Box<dyn Sim>, String> {
    let mut sim = scenario.start()?;
    if discards_records {
        sim.forget();
    }
    if let Some(records) = records {
        sim.limit(records);
    }
    Ok(sim)
}

/// Fails if a run is certain to exceed its maximum number of records before its end.
pub fn refuse_if_too_long(end: &End, sim: &dyn Sim) -> Result<(), String> {
    sim.refusal(end.until).filter(|_| end.goal.is_none()).map_or(Ok(()), Err)
}

/// Moves a run to its end like [`End::reach`], and reports the simulated time. A run that waits for a
/// condition moves in one go.
pub fn reach(end: &End, sim: &mut dyn Sim, task: &Task) -> Result<Ending, String> {
    /// The number of records between two reports.
    const BATCH: u32 = 50_000;
    let moves_in_batches = end.goal.is_none() && sim.refusal(end.until).is_none();
    while moves_in_batches && !sim.seek_bounded(end.until, BATCH)? {
        let seconds = sim.now().0 / 1_000_000;
        task.unit_detail(|| format!("{seconds}s of {} simulated", end.until));
    }
    let ending = end.reach(sim);
    task.unit_detail(String::new);
    ending
}

/// Parses a time within the longest possible run.
pub fn parse_time(text: &str) -> Result<Time, String> {
    let time: Time = text.parse()?;
    if time > limits::UNTIL {
        return Err(format!("a run is at most {} long", limits::UNTIL));
    }
    Ok(time)
}
