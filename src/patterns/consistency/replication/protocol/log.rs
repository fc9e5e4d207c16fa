//! The data of replication: writes, the log that orders them, and the configuration of an epoch.

use crate::replication::Replication;
use pattern::prelude::*;
use std::fmt;

/// A write, which is named by its client's letter and its number: `a1`, `b1`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Write {
    pub(crate) client: u8,
    pub(crate) number: u32,
}

/// A write with its index in the primary's log. Indexes begin at 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Logged {
    pub(crate) write: Write,
    pub(crate) index: u32,
}

/// An entry of a log.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Entry {
    /// The epoch of the primary that has accepted the write.
    pub(crate) epoch: u32,
    pub(crate) write: Write,
}

/// How recent a log is: first by epoch, then by length. Of two logs that were copied from the same primary, the longer
/// contains the shorter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Position {
    /// The epoch of the primary that it was copied from.
    pub(crate) epoch: u32,
    pub(crate) length: u32,
}

/// The end of a log, as it is shipped to a follower.
#[derive(Clone, Debug, Hash)]
pub struct Suffix {
    /// How many entries are left out.
    pub(crate) after: u32,
    /// The epoch of the last of those. An epoch has one primary, so logs that agree on this agree up to there.
    previous: Option<u32>,
    pub(crate) entries: Vec<Entry>,
}

/// Who replicates in an epoch.
#[derive(Clone, Debug, Default, Hash)]
pub struct Config {
    pub(crate) epoch: u32,
    /// The primary, and then the replicas in the order of the chain. It is empty until the manager has chosen.
    pub(crate) members: Vec<NodeId>,
}

impl Write {
    pub(crate) fn letter(self) -> u8 {
        b'a' + self.client
    }
}

impl fmt::Display for Write {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "{}{}", char::from(self.letter()), self.number)
    }
}

impl Logged {
    /// The write is usually at its index, but a retry at another primary may have stored it elsewhere.
    pub(crate) fn is_in(self, log: &[Entry]) -> bool {
        at(log, self.index).into_iter().chain(log).any(|entry| entry.write == self.write)
    }
}

impl Suffix {
    pub(super) fn of(log: &[Entry], after: u32) -> Suffix {
        let after = after.min(log.len() as u32);
        let previous = at(log, after).map(|entry| entry.epoch);
        Suffix { after, previous, entries: log[after as usize..].to_vec() }
    }

    /// `None` if the suffix continues this log. Otherwise, after how many entries the next one should begin.
    pub(super) fn gap(&self, log: &[Entry]) -> Option<u32> {
        match at(log, self.after).map(|entry| entry.epoch) {
            epoch if epoch == self.previous => None,
            // The logs conflict. Going back by the whole epoch saves a round trip for each entry.
            Some(epoch) => Some(log.partition_point(|entry| entry.epoch < epoch) as u32),
            None => Some(log.len() as u32),
        }
    }
}

impl Config {
    pub(super) fn initial(params: &Replication) -> Config {
        Config { epoch: 1, members: collect(params.servers()) }
    }

    /// An epoch whose primary is not known.
    pub(super) fn pending(epoch: u32) -> Config {
        Config { epoch, members: Vec::new() }
    }

    pub(crate) fn primary(&self) -> Option<NodeId> {
        self.members.first().copied()
    }
}

pub(crate) fn at(log: &[Entry], index: u32) -> Option<&Entry> {
    log.get(index.checked_sub(1)? as usize)
}
