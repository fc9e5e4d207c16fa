//! The data of replication: writes, the log that orders them, and the configuration of an epoch.

use pattern::prelude::*;
use std::fmt;

/// A write, which is called by its client's letter and its number: `a1`, `b1`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Write {
    pub(super) client: u8,
    pub(super) number: u32,
}

/// An entry of a log.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Entry {
    /// The epoch of the primary that has accepted the write.
    pub(super) epoch: u32,
    pub(super) write: Write,
}

/// How recent a log is. Of two logs that were copied from the same primary, the longer contains the shorter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Position {
    /// The epoch of the primary that it was copied from.
    pub(super) epoch: u32,
    pub(super) length: u32,
}

/// All entries of a log after its first few.
#[derive(Clone, Debug, Hash)]
pub struct Suffix {
    /// How many entries are left out.
    pub(super) after: u32,
    /// The epoch of the last of those.
    previous: Option<u32>,
    pub(super) entries: Vec<Entry>,
}

/// Who replicates in an epoch.
#[derive(Clone, Debug, Default, Hash)]
pub struct Config {
    pub(super) epoch: u32,
    /// The primary, and then the replicas in the order of the chain. It is empty until the manager has chosen.
    pub(super) members: Vec<NodeId>,
}

impl Write {
    pub(super) fn letter(self) -> u8 {
        b'a' + self.client
    }

    /// Whether a log has it. It is at the index at which it was acknowledged, unless it was retried elsewhere.
    pub(super) fn is_in(self, log: &[Entry], index: u32) -> bool {
        at(log, index).into_iter().chain(log).any(|it| it.write == self)
    }
}

impl fmt::Display for Write {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "{}{}", char::from(self.letter()), self.number)
    }
}

impl Suffix {
    pub(super) fn of(log: &[Entry], after: u32) -> Suffix {
        let after = after.min(log.len() as u32);
        let previous = at(log, after).map(|it| it.epoch);
        Suffix { after, previous, entries: log[after as usize..].to_vec() }
    }

    /// If it does not continue a log, after how many entries to try next: before the whole conflicting epoch.
    pub(super) fn gap(&self, log: &[Entry]) -> Option<u32> {
        match at(log, self.after).map(|it| it.epoch) {
            own if own == self.previous => None,
            Some(own) => Some(log.partition_point(|it| it.epoch < own) as u32),
            None => Some(log.len() as u32),
        }
    }
}

impl Config {
    /// An epoch whose primary is not known.
    pub(super) fn pending(epoch: u32) -> Config {
        Config { epoch, members: Vec::new() }
    }

    pub(super) fn primary(&self) -> Option<NodeId> {
        self.members.first().copied()
    }
}

/// The entry with an index, which begins at 1.
pub(super) fn at(log: &[Entry], index: u32) -> Option<&Entry> {
    log.get(index.checked_sub(1)? as usize)
}
