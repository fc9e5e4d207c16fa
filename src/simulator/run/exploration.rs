//! The interface of explorations, without the types of a pattern. The `explore` crate, which is
//! native only, implements it; entries of the list of patterns have a pointer to it.

use crate::entry::Setup;
use kernel::time::Time;

/// The options of an exploration.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ExplorationOptions {
    /// How often timers and faults may occur.
    pub budget: Budget,
    /// When to stop.
    pub bounds: Bounds,
    /// The id of the property to check; `None` for all that the pattern guarantees.
    pub only: Option<&'static str>,
}

/// The maximum number of timers and faults on one path. If timers are limited, the number of states
/// is finite, and all of them can be explored.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Budget {
    /// Expiring timers; `None` for no limit.
    pub timers: Option<u32>,
    /// Crashes of nodes. Restarts are always allowed.
    pub crashes: u32,
    /// Lost messages, not counting those to crashed nodes.
    pub drops: u32,
    /// Duplicated messages.
    pub duplicates: u32,
}

/// The limits of an exploration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bounds {
    /// The maximum number of steps from an initial state.
    pub steps: u32,
    /// The maximum number of distinct states. The exploration stops after the batch that exceeds
    /// it.
    pub states: u64,
    /// The number of threads; 0 means 1.
    pub threads: usize,
}

impl Default for Bounds {
    fn default() -> Bounds {
        Bounds { steps: u32::MAX, states: u64::from(u32::MAX) / 2, threads: 1 }
    }
}

/// The progress of an exploration. The counts are defined as in TLC.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The number of distinct states.
    pub distinct: u64,
    /// The number of generated states: the initial ones and all successors, whether new or not.
    pub generated: u64,
    /// The number of levels; the first one has the initial states.
    pub depth: u32,
    /// The number of states on the last level, which have not been expanded.
    pub waiting: u64,
    /// The memory for all visited states in bytes, without the states of the last level.
    pub bytes: u64,
}

/// The result of an exploration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exploration {
    /// Its progress at the end.
    pub progress: Progress,
    /// At worst, one in this many explorations of the same size misses a state because of a hash
    /// collision.
    pub odds: u64,
    /// Why it ended.
    pub verdict: ExplorationEnd,
}

/// Why an exploration ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ExplorationEnd<Trace = Box<ErrorTrace>> {
    /// All states were explored, without a violation.
    Exhausted,
    /// The limit of steps was reached without a violation; there are more states.
    StepLimit,
    /// The limit of states was reached without a violation.
    StateLimit,
    /// A property is violated.
    Violated(Trace),
}

/// A shortest path to a violation, as a run that can be replayed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ErrorTrace {
    /// The property's id.
    pub property: &'static str,
    /// The reason, as a sentence.
    pub why: String,
    /// The run. Each step is an action, and the network is so slow that nothing else happens.
    pub setup: Setup,
    /// Its end.
    pub until: Time,
    /// Whether the kernel, running this setup, found the same violation by the same steps.
    pub confirmed: bool,
}
