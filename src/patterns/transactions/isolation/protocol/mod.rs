//! Isolation levels: clients interleave transactions on one database with multi-version concurrency control (MVCC).
//!
//! The first three levels follow PostgreSQL; see H. Berenson et al., *A critique of ANSI SQL isolation levels* (1995),
//! and M. Cahill, U. Röhm and A. Fekete, *Serializable isolation for snapshot databases* (2008).
//!
//! # How it works
//!
//! A **client** sends one statement at a time, and resends it until the **database** responds. A write adds a version
//! of its row, and locks the row until the transaction ends. A read sees the transaction's own versions, and those
//! that were committed before its *snapshot*. The parameter `level` chooses the rest:
//!
//! - **Read committed**: each statement gets a new snapshot.
//! - **Snapshot isolation**: a transaction keeps its first snapshot, and is aborted if it wants to lock a row that has
//!   changed since (*first updater wins*).
//! - **Serializable** snapshot isolation (SSI) also tracks reads, and aborts a transaction that could close a cycle of
//!   dependencies.
//! - Strict **two-phase locking**: reads see the latest commit, and hold shared locks on their rows or conditions.
//!
//! The database also aborts a transaction that stays idle for too long, so a crashed client's locks are released.
//!
//! # What it rests on
//!
//! Committed versions and the outcome of each client's latest transaction are on disk; a crash aborts all open
//! transactions. There are three safeguards: `write_locks` prevents dirty writes, `committed_reads` prevents dirty
//! reads, and `deadlock_detection` aborts the transaction whose wait would close a cycle.
//!
//! This file passes each event to a [`client`] or the [`database`], which begins and ends transactions. [`execution`]
//! runs a [`statement`] on the [`table`], and [`ssi`] chooses whom SSI aborts. `doc.md` has all sources.

pub(super) mod client;
pub(super) mod database;
mod execution;
mod ssi;
pub(super) mod statement;
pub(super) mod table;

use super::{CLIENT, Context, Input, Isolation, Level, Metric, THE_DATABASE, testimony};
use check::versioned::{Key, Read, Version};
use client::Client;
use common::unhashed::Unhashed;
use database::{Database, Entry, Transaction};
use pattern::prelude::*;
use statement::{Condition, Rows, Statement, Values, Verb};
use table::{Table, Timestamp, UNCOMMITTED};

/// The database's number for a transaction, from 1.
pub(super) type TxId = u32;

/// Identifies a statement among those of its client.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Request {
    /// The client's number for the transaction.
    pub(super) transaction: u32,
    /// The number of earlier statements in the transaction.
    pub(super) index: u32,
}

/// Why a transaction is aborted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Reason {
    /// The client has asked for it.
    Rollback,
    /// A row that the transaction wants to lock has changed since its snapshot.
    ConcurrentUpdate,
    /// SSI has found that the transaction could close a cycle.
    Dependencies,
    Deadlock,
    IdleTimeout,
    /// The database or the client has crashed.
    Crash,
    /// A sum does not fit into 32 bits.
    OutOfRange,
}

messages! {
    /// A message between a client and the database.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A client sends its next statement, and resends it until it has a response.
        Execute(Request, Statement) = "Execute", Square, Leading;
        /// The database returns the rows that a statement has read or changed.
        Rows(Request, Values) = "Rows", HollowSquare, Quiet;
        /// The database reports that a statement waits for a lock.
        Blocked(Request) = "Blocked", Ring, Trying;
        /// The database has made all writes of the transaction durable and visible.
        Committed(Request) = "Committed", Diamond, Good;
        /// The database has rolled the transaction back, and says why.
        Aborted(Request, Reason) = "Aborted", BarredRing, Bad;
    }
}

timers! {
    pub enum Timer {
        /// The transaction of this client has been idle for too long.
        Idle(NodeId) = "idle timeout";
        /// A statement has had no response.
        Request = "request timeout";
        /// The next statement in the queue is due.
        Think = "think time";
        /// A random transaction is due.
        Workload = "next transaction";
    }
}

/// What a running node keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The database, with its transactions and their locks.
    Database(Database),
    /// A client.
    Client(Client),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// How many transactions the node has begun, so that it reuses no number after a restart.
    pub(super) begun: u32,
    /// At the database: the versions of all rows.
    pub(super) table: Table,
    /// At the database, by node: each client's latest transaction, so that a resent commit learns its outcome.
    pub(super) latest: Vec<Latest>,
}

#[derive(Clone, Copy, Debug, Default, Hash)]
pub(super) struct Latest {
    /// The client's number for the transaction.
    transaction: u32,
    /// `None` if it has committed. While it is open this is `Crash`, which is the outcome if the database crashes.
    abort: Option<Reason>,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            CLIENT => Node::Client(Client::boot(cx)),
            _ => Node::Database(Database::boot(cx)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Database(db) => db.on_message(from, message, cx),
            Node::Client(client) => client.on_message(message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Database(db), Timer::Idle(client)) => db.on_idle_timeout(client, cx),
            (Node::Client(client), Timer::Request) => client.send_pending(cx),
            (Node::Client(client), Timer::Think) => client.proceed(cx),
            (Node::Client(client), Timer::Workload) => client.on_workload(cx),
            _ => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match (self, input) {
            (Node::Database(db), Input::Load(rows)) => db.load(rows, cx),
            (Node::Client(_), Input::Run(statements)) if statements.is_empty() => {
                cx.note("sends nothing for “begin”: a transaction starts with its first statement")
            }
            (Node::Client(client), Input::Run(statements)) => client.enqueue(statements, cx),
            _ => cx.bug("an input is for another role"),
        }
    }
}
