//! Whether a scenario recovers from its faults, under many seeds.
//!
//! A failure is metastable if it stays after its cause is gone: what it has left behind, such as a queue of
//! requests that are repeated, keeps the system down. (Isaacs, Alvaro and others 2025, *Analyzing
//! Metastable Failures*, HotOS.)

use kernel::ids::Seed;
use kernel::time::{Span, Time};
use run::Sim;
use run::frame::{PropertyFrame, PropertyStatus};
use scenario::Scenario;

/// What becomes of a run after its last fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Recovery {
    /// Every property holds, and always did.
    Unharmed,
    /// A property was violated, but what has to happen happens again.
    Recovered,
    /// Something that has to happen does not happen any more.
    Down,
}

/// What becomes of a scenario under many seeds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Recoveries {
    /// The number of seeds.
    pub seeds: u64,
    /// In how many runs every property always holds.
    pub unharmed: u64,
    /// How many runs recover, with those.
    pub recovered: u64,
}

/// How a system takes its faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stability {
    /// Every property holds in all runs.
    Stable,
    /// A property is broken in some runs, but not all runs stay down.
    Vulnerable,
    /// No run recovers.
    Metastable,
}

/// How long a run goes on after its end while something is still awaited.
const RECOVERY_TIMEOUT: Span = Span::secs(30);
/// How often it is looked at meanwhile.
const STEP: Span = Span::millis(100);

/// Runs a scenario under a seed, and on until it is decided whether it recovers. A run that reaches a limit
/// is judged up to there. The error says why it cannot start.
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
    // What is late may still happen.
    let end = sim.now();
    let down = properties.iter().any(pending)
        || settled(sim.as_mut(), end, RECOVERY_TIMEOUT, &missing).iter().any(missing);
    Ok(if down { Recovery::Down } else { Recovery::Recovered })
}

/// The properties at a time, or as soon after it as the run need not wait for any of them, if that is not
/// longer than so much.
pub(crate) fn settled(
    sim: &mut dyn Sim,
    until: Time,
    timeout: Span,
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

/// Whether what a property awaits has not happened, but still has time.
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

    /// How the system takes its faults.
    pub fn stability(&self) -> Stability {
        match self {
            it if it.unharmed == it.seeds => Stability::Stable,
            it if it.recovered == 0 => Stability::Metastable,
            _ => Stability::Vulnerable,
        }
    }
}

impl Stability {
    /// Its name.
    pub fn word(self) -> &'static str {
        match self {
            Stability::Stable => "stable",
            Stability::Vulnerable => "vulnerable",
            Stability::Metastable => "metastable",
        }
    }
}
