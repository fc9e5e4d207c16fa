//! Whether a scenario recovers from its faults, under many seeds.
//!
//! A failure is metastable if it stays after its cause is gone: what it has left behind, such as a queue of
//! requests that are repeated, keeps the system down. (Isaacs, Alvaro and others 2025, *Analyzing
//! Metastable Failures*, HotOS.)

use kernel::ids::Seed;
use kernel::time::{Duration, Time};
use pattern::macros::choices;
use run::Sim;
use run::frame::{PropertyFrame, PropertyStatus};
use scenario::Scenario;
use serde::{Deserialize, Serialize};

/// The outcome of a run after its last fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Recovery {
    /// Every property holds, and always did.
    Unharmed,
    /// A property was violated, but the system makes progress again.
    Recovered,
    /// The system no longer makes progress.
    Down,
}

/// The outcomes of a scenario under many seeds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recoveries {
    /// The number of seeds.
    pub seeds: u64,
    /// The number of runs in which every property always holds.
    pub unharmed: u64,
    /// The number of runs that recover, including the unharmed ones.
    pub recovered: u64,
}

choices! {
    /// How a system responds to its faults.
    pub enum Stability {
        /// Every property holds in all runs.
        Stable = "stable";
        /// A property is violated in some runs, but not all runs stay down.
        Vulnerable = "vulnerable";
        /// No run recovers.
        Metastable = "metastable";
    }
}

/// How long a run continues past its end while a liveness property is pending.
const RECOVERY_TIMEOUT: Duration = Duration::secs(30);
/// The interval at which the properties are polled meanwhile.
const STEP: Duration = Duration::millis(100);

/// Runs a scenario with a seed until it is decided whether it recovers. A run that reaches a limit
/// is checked up to there. The error says why it cannot start.
pub fn recovery(scenario: &Scenario, seed: u64) -> Result<Recovery, String> {
    let mut scenario = scenario.clone();
    scenario.setup.seed = Seed(seed);
    let mut sim = scenario.start()?;
    sim.forget();
    let counts = |it: &PropertyFrame| it.excuse().is_none();
    let pending = |it: &PropertyFrame| counts(it) && is_pending(it);
    let missing = |it: &PropertyFrame| {
        pending(it) || counts(it) && !it.over && matches!(it.status, PropertyStatus::Stuck { .. })
    };
    let properties = settled(sim.as_mut(), scenario.until, RECOVERY_TIMEOUT, &pending);
    if properties.iter().filter(|it| counts(it)).all(|it| it.status == PropertyStatus::Holds) {
        return Ok(Recovery::Unharmed);
    }
    // Overdue work may still complete.
    let end = sim.now();
    let down = properties.iter().any(pending)
        || settled(sim.as_mut(), end, RECOVERY_TIMEOUT, &missing).iter().any(missing);
    Ok(if down { Recovery::Down } else { Recovery::Recovered })
}

/// The properties at a time. While `waits` holds for any of them, the run continues first, up to a
/// timeout.
pub(crate) fn settled(
    sim: &mut dyn Sim,
    until: Time,
    timeout: Duration,
    waits: &dyn Fn(&PropertyFrame) -> bool,
) -> Vec<PropertyFrame> {
    let mut at = until;
    loop {
        let stopped = sim.seek(at).is_err();
        let properties = sim.properties();
        if stopped || at >= until + timeout || !properties.iter().any(waits) {
            return properties;
        }
        at += STEP;
    }
}

/// Whether a liveness property is unmet, but its deadline has not passed.
pub(crate) fn is_pending(property: &PropertyFrame) -> bool {
    matches!(property.status, PropertyStatus::Pending(_))
}

impl Recoveries {
    /// Counts one more run.
    pub fn count(&mut self, run: Recovery) {
        self.seeds += 1;
        self.unharmed += u64::from(run == Recovery::Unharmed);
        self.recovered += u64::from(run != Recovery::Down);
    }

    /// Classifies the system by these outcomes.
    pub fn stability(&self) -> Stability {
        match self {
            it if it.unharmed == it.seeds => Stability::Stable,
            it if it.recovered == 0 => Stability::Metastable,
            _ => Stability::Vulnerable,
        }
    }
}
