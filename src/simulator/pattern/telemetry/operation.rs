//! What a span does, apart from what it is called.

use std::fmt;

/// What a block is asked to do. Its name can only be displayed, and equality ignores it: a call and the span that
/// serves it have the same operation, and two blocks never do.
#[derive(Clone, Debug)]
pub struct Operation {
    block: u8,
    kind: OperationKind,
    name: String,
}

/// Which operation of its block an [`Operation`] is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OperationKind {
    /// The steps that a load or a service declares under this index.
    Declared(u8),
    /// A broker's event with this index is published or consumed.
    Event(u8),
    /// A store reads a row.
    Read,
    /// A store runs a query that reads no particular row.
    Scan,
    /// A store locks and reads a row.
    Lock,
    /// A store locks its table.
    LockTable,
    /// A store changes a row.
    Write,
    /// A store grants a lease.
    Acquire,
    /// A store ends a lease.
    Release,
    /// A store prepares a transaction for two-phase commit.
    Prepare,
    /// A store commits a transaction.
    Commit,
    /// A cache looks up an entry.
    Get,
    /// A cache sets or changes an entry.
    Put,
    /// A cache removes an entry.
    Invalidate,
    /// A store of idempotency keys grants one.
    ClaimKey,
    /// It keeps the response for one.
    FinishKey,
    /// What no request causes: a health check, the notice of a restart, the rewinding of a log.
    Housekeeping,
}

impl Operation {
    /// An operation of the block with this index, and the name of its span.
    pub fn new(block: u8, kind: OperationKind, name: String) -> Operation {
        Operation { block, kind, name }
    }

    /// The index of its block. That of an event is the broker, also for its consumers.
    pub fn block(&self) -> u8 {
        self.block
    }

    /// Which operation of that block it is.
    pub fn kind(&self) -> OperationKind {
        self.kind
    }
}

impl PartialEq for Operation {
    fn eq(&self, other: &Operation) -> bool {
        self.block == other.block && self.kind == other.kind
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

impl OperationKind {
    /// The verb of a statement, or of a request to a cache.
    pub fn verb(self) -> Option<&'static str> {
        use OperationKind::*;

        Some(match self {
            Read => "read",
            Scan => "scan",
            Lock => "lock",
            LockTable => "lock table",
            Write => "write",
            Acquire => "acquire",
            Release => "release",
            Prepare => "prepare",
            Commit => "commit",
            Get => "get",
            Put => "put",
            Invalidate => "invalidate",
            Declared(_) | Event(_) | ClaimKey | FinishKey | Housekeeping => return None,
        })
    }
}
