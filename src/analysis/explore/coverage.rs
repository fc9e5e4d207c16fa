//! What an exploration has covered: which properties it checked, and whether time would have mattered.
//!
//! An exploration is [inconclusive] if it checked no property, took no step or ran out of states, or if the pattern
//! depends on time: a handler read a clock on an explored path, or a check behaved differently when it was repeated at
//! a later time. Checks are repeated until a level ends with 5,000 states or more. A handler that reads its clock only
//! to time a request counts too, so `inconclusive` errs on the side of caution.

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use kernel::time::Time;
use run::entry::Setup;
use run::exploration::{Exploration, ExplorationEnd, ExplorationOptions, Progress};

/// [`explore`](super::explore) for one pattern.
pub type Explorer = fn(
    &Setup,
    &ExplorationOptions,
    &mut dyn FnMut(Progress),
) -> Result<(Exploration, Coverage), String>;

/// What an exploration has covered.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Coverage {
    /// The ids of the properties that were checked in every state.
    pub checked: Vec<&'static str>,
    /// The ids of the others, each with the reason.
    pub unchecked: Vec<(&'static str, Unchecked)>,
    /// Whether a handler has read a clock. Clocks stand still, so what it does at other times was not explored.
    pub handlers_read_clocks: bool,
    /// Whether a check was seen to behave differently at another time. Only the first levels are tried for this.
    pub checks_read_time: bool,
}

/// Why a property was not checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Unchecked {
    /// It is a liveness property, which needs deadlines.
    Liveness,
    /// It is about the history of the clients, which is not part of a state.
    History,
    /// It is a known limitation, and was not asked for.
    KnownLimitation,
    /// Another property was asked for.
    NotSelected,
    /// It does not apply with these parameters.
    NotApplicable,
}

impl Coverage {
    /// Whether a run in which time passes may violate a property that the exploration found to hold.
    pub fn depends_on_time(&self) -> bool {
        self.handlers_read_clocks || self.checks_read_time
    }
}

/// Why an exploration without a violation is not a pass, if it is not.
pub fn inconclusive(exploration: &Exploration, coverage: &Coverage) -> Option<&'static str> {
    match exploration.verdict {
        ExplorationEnd::Violated(_) => None,
        _ if coverage.checked.is_empty() => Some("no property was checked"),
        _ if coverage.depends_on_time() => Some("this pattern reads clocks, which did not advance"),
        _ if exploration.progress.distinct <= 1 => Some("only the initial state was reached"),
        // Depth and budget say which paths are meant. The number of states only guards the memory.
        ExplorationEnd::StateLimit => Some("some paths were left unfinished"),
        ExplorationEnd::StepLimit | ExplorationEnd::Exhausted => None,
    }
}

impl Unchecked {
    /// Its id for programs.
    pub fn id(self) -> &'static str {
        match self {
            Unchecked::Liveness => "liveness",
            Unchecked::History => "history",
            Unchecked::KnownLimitation => "known-limitation",
            Unchecked::NotSelected => "not-selected",
            Unchecked::NotApplicable => "not-applicable",
        }
    }
}

/// Detects whether handlers or checks depend on time during an exploration. All threads share it.
#[derive(Default)]
pub(crate) struct TimeProbe {
    pub handlers: AtomicBool,
    pub checks: AtomicBool,
    /// Whether enough checks were repeated at another time.
    is_done: AtomicBool,
}

impl TimeProbe {
    /// The time at which checks are repeated: the end of the longest run.
    pub const LATER: Time = Time(3_600_000_000);

    /// Checks are repeated in the levels that begin with fewer states than this.
    const STATES: u64 = 5_000;

    /// Sets one of the flags. Mostly it is set already, and reading does not slow down other threads.
    pub fn set(flag: &AtomicBool) {
        if !flag.load(Relaxed) {
            flag.store(true, Relaxed);
        }
    }

    /// Whether checks are still repeated.
    pub fn repeats_checks(&self) -> bool {
        !self.is_done.load(Relaxed)
    }

    /// A level is complete. Repeating ends between levels, so that the result does not depend on the threads.
    pub fn after_level(&self, progress: Progress) {
        self.is_done.store(progress.distinct >= TimeProbe::STATES, Relaxed);
    }
}
