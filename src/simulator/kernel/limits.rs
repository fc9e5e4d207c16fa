//! The limits of a run: how many records it may have, and how much memory it may need.
//!
//! The memory is estimated from the run's data. The allocator is not asked, so that a run stops at the
//! same record on all machines.

use std::fmt;

use crate::config::Config;
use crate::history::Outcome;
use crate::record::Record;
use crate::world::World;

/// The default maximum number of records. A minute of ten thousand nodes with heartbeats has nearly as
/// many.
pub const RECORDS_MAX: u32 = 5_000_000;

/// The same for a run that does not keep them: a minute of a thousand clients at six rate limiters has
/// twenty million.
pub const FORGOTTEN_MAX: u32 = 50_000_000;

/// The number of records before its cursor that a run keeps if it only has a window of them.
pub const WINDOW: u32 = 600_000;

/// The memory that a run may need for each record that it may have. A record itself takes most of it, if it
/// is kept.
const BYTES_PER_RECORD: u64 = 32;
const BYTES_PER_FORGOTTEN: u64 = 4;

/// The most memory that a run gets for a limit of records that its protocol has raised.
const FORGOTTEN_BYTES_MAX: u64 = 300_000_000;

/// The number of steps after which the protocol is asked for its memory again.
pub(crate) const STEPS_PER_ESTIMATE: u64 = 16_384;

/// A limit that a run has reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    /// The number of records.
    Records(u32),
    /// The memory in megabytes.
    Megabytes(u64),
}

impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Limit::Records(records) => write!(f, "{records} records"),
            Limit::Megabytes(megabytes) => write!(f, "{megabytes} MB of memory"),
        }
    }
}

impl World {
    /// The maximum number of records of its run if they are not kept, unless the user sets another.
    pub fn forgotten_max(&self) -> u32 {
        self.forgotten_max
    }

    /// Replaces [`FORGOTTEN_MAX`] for this world.
    pub fn set_forgotten_max(&mut self, records: u32) {
        self.forgotten_max = records;
    }

    /// Goes on recording although its run has the limits of one that does not. The run discards old records.
    pub fn keep_window(&mut self) {
        self.has_window = true;
    }

    /// Whether it does.
    pub fn has_window(&self) -> bool {
        self.has_window
    }

    /// The limit that the run has reached, if any. It cannot continue then.
    #[inline]
    pub fn limit(&self, config: &Config) -> Option<Limit> {
        if self.records >= config.limit {
            return Some(Limit::Records(config.limit));
        }
        // Few steps need little memory.
        if !self.steps.is_multiple_of(64) {
            return None;
        }
        let (usual, per_record, kept) = match config.forgets {
            true => (FORGOTTEN_MAX, BYTES_PER_FORGOTTEN, 0),
            false => (RECORDS_MAX, BYTES_PER_RECORD, size_of::<Record>() as u64),
        };
        let mut most = u64::from(config.limit.max(usual)) * per_record;
        if config.forgets && config.limit == self.forgotten_max {
            most = most.min(FORGOTTEN_BYTES_MAX);
        }
        let records = u64::from(self.records) * kept;
        // A run has its state twice: at the cursor, and a little ahead. One that keeps no records does not look
        // ahead, which matters if the protocol's state is large.
        let once = if config.forgets { self.memory } else { 0 };
        let needed = records + self.told + 2 * self.size() - once;
        (needed > most).then_some(Limit::Megabytes(most / 1_000_000))
    }

    /// About how many bytes the state takes, with that of the pattern.
    pub fn size(&self) -> u64 {
        let nodes = 300 * self.hosts.len() as u64;
        // Nodes remember something of most nodes that they send to.
        let links = 200 * self.links.count() as u64;
        let queue = 48 * (self.queue.count() as u64 + u64::from(self.timers));
        let messages = 110 * u64::from(self.under_way);
        // Patterns and properties remember something of most operations.
        let operations = 100 * u64::from(self.numbers.operations);
        nodes + links + queue + messages + operations + self.memory
    }
}

/// About how many bytes a text takes in a list that grows with the run.
pub(crate) fn of_text(text: &str) -> u64 {
    64 + text.len() as u64
}

/// About how many bytes an operation takes with its answer.
pub(crate) fn of_answer(outcome: &Outcome) -> u64 {
    let listed = if let Outcome::Listed(values) = outcome { values.len() } else { 0 };
    80 + 4 * listed as u64
}
