//! What callers ask of a store, and what it commits.

use std::sync::Arc;

use common::unhashed::Unhashed;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};

use super::keys::IdempotencyKey;
use super::message::{Event, Subject};
use crate::model::{BlockId, EdgeId, FactId, Isolation, Key, Unfinished};

/// A request to a store.
#[derive(Clone, Debug, Hash)]
pub struct Statement {
    pub verb: Verb,
    pub key: Key,
    pub transaction: Option<Membership>,
}

#[derive(Clone, Debug, Hash)]
pub enum Verb {
    /// A read, and whether only the primary may serve it.
    Read {
        at_primary: bool,
    },
    /// A query that reads no particular row.
    Scan {
        at_primary: bool,
    },
    /// A read that takes a lock.
    Lock {
        is_shared: bool,
    },
    LockTable,
    Write(Arc<Write>),
    /// Takes the lease of the key for this long. The response has its fencing token.
    Acquire(Duration),
    /// Ends the lease with this token.
    Release(u32),
    /// Commits the only participant of a transaction, which has got so many statements.
    Commit(u16),
    /// The first phase of two-phase commit: the number of statements, and that of the participants.
    Prepare(u16, u16),
    /// The second phase.
    Finish,
    /// Finds the first such request with at least this number.
    Find(Arc<Unfinished>, u32),
}

/// The transaction of a statement.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Membership {
    pub id: TransactionId,
    pub isolation: Option<Isolation>,
    /// What all attempts of the transaction have in common.
    pub key: IdempotencyKey,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TransactionId {
    pub coordinator: NodeId,
    pub serial: u32,
}

#[derive(Clone, Debug, Hash)]
pub struct Write {
    pub change: Change,
    /// The version of the row that the operation has read.
    pub seen: Option<Version>,
    /// Whether its value is computed from a variable.
    pub is_computed: Unhashed<bool>,
    pub if_unchanged: bool,
    pub fact: Option<(FactId, i64)>,
    /// The request and its value, if a sweep may look for that fact.
    pub subject: Unhashed<Option<(Subject, i64)>>,
    /// Each with the store's edge to its broker.
    pub events: Vec<(EdgeId, Event)>,
}

#[derive(Clone, Copy, Debug, Hash)]
pub enum Change {
    /// A new version, with this value if there is one.
    Set(Option<i64>),
    Add(i64),
    Insert(Option<i64>),
    Delete,
}

/// The term of a primary and the number of a commit in its log. In a store without a primary: a timestamp.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Version(pub u64);

impl Version {
    const INDEX_BITS: u32 = 40;

    pub fn new(term: u32, index: u64) -> Version {
        Version(u64::from(term) << Version::INDEX_BITS | index)
    }

    pub fn term(self) -> u32 {
        (self.0 >> Version::INDEX_BITS) as u32
    }

    pub fn index(self) -> u64 {
        self.0 & ((1 << Version::INDEX_BITS) - 1)
    }
}

/// A fencing token, and what it is a token of: the leadership of a service, or the lease on a key of a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Fence {
    pub of: (BlockId, Key),
    pub token: u32,
}

/// What a transaction, or a write outside one, does to a shard.
#[derive(Clone, Debug, Default, Hash)]
pub struct Commit {
    /// The number of its request, and the key and the order of that.
    pub request: u32,
    pub key: Key,
    pub order: u32,
    /// The path of its first statement, which a repetition has too.
    pub path: Unhashed<u32>,
    pub writes: Vec<RowWrite>,
    pub facts: Vec<(FactId, i64)>,
    /// See [`Write::subject`].
    pub subject: Unhashed<Option<(Subject, i64)>>,
    pub events: Vec<(EdgeId, Event)>,
    /// Its idempotency keys, each with its expiry.
    pub keys: Vec<(IdempotencyKey, Time)>,
    pub fence: Option<Fence>,
    /// With two-phase commit: its transaction, and the number of the participants; 0 if the shard has
    /// acknowledged a decision of which it had nothing to commit.
    pub part_of: Option<(TransactionId, u16)>,
    /// Without a primary: the version of its rows.
    pub timestamp: Option<Version>,
}

#[derive(Clone, Copy, Debug, Hash)]
pub struct RowWrite {
    pub key: Key,
    pub before: i64,
    pub after: i64,
    pub is_deleted: bool,
    /// Whether it depends on a read of the row.
    pub is_update: bool,
    /// Whether the store itself reads and writes the row, in one statement.
    pub is_atomic: Unhashed<bool>,
    /// The request whose write came between that read and this write.
    pub overwrites: Option<u32>,
    /// See [`Write::is_computed`]. Any other write may well mean to replace what it finds.
    pub is_computed: Unhashed<bool>,
}
