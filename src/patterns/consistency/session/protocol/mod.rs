//! Session guarantees with a primary and replicas that lag behind it.
//!
//! After D. Terry, A. Demers, K. Petersen, M. Spreitzer, M. Theimer and B. Welch, *Session
//! Guarantees for Weakly Consistent Replicated Data* (1994).
//!
//! # How it works
//!
//! A [`client`] appends values to lists, and reads them. One [`primary`] appends all writes to its [`log`], and sends
//! that asynchronously to the [`replica`]s. They replay it after a lag, and serve reads from what they have replayed.
//! So a client may miss its own write, or see older data than before, unless its **session** remembers what it has
//! written and read. It does so while the safeguard `sessions` is on, and `mechanism` selects how ([`memory`]):
//!
//! - **Token**: the session keeps the highest log position that it has seen. A server that is behind it rejects the
//!   read, and the client tries the other replicas, and then the primary.
//! - **Cache**: the session keeps the values themselves, and merges them into each response.
//! - **Sticky**: the session uses one replica for everything, which acknowledges a write once it has replayed it.
//!
//! This gives *read your writes* and *monotonic reads*. The price is that a read may find no server that it can use in
//! time. *Monotonic writes* and *writes follow reads* need no memory here: there is a single log, and replicas replay
//! it in order. Logs and sessions are on disk. `doc.md` says where this differs from its sources.

pub mod client;
pub mod log;
pub mod memory;
pub mod message;
pub mod primary;
pub mod replica;

use super::{Context, Input, Mechanism, Metric, PRIMARY, REPLICA, THE_PRIMARY};
use kernel::history::Key;
use log::{Entry, Log, Lsn, Post};
use message::{Message, Progress, Written};
use pattern::ledger;
use pattern::prelude::*;

/// A request of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Request {
    /// Appends a value to a list.
    Append(Key, u32),
    /// Reads a list.
    Get(Key),
}

timers! {
    pub enum Timer {
        /// A replica has not acknowledged entries in time.
        Resend = "retransmission timeout", ring;
        /// A replica has replayed what it received.
        Replay = "replay delay", ring;
        /// The server has not answered the request with this number.
        Request(u32) = "request timeout", ring;
        /// The client has looked long enough for a server that is new enough.
        Patience(u32) = "patience";
        /// A client's next request of its own is due.
        Workload = "next question";
    }
}

/// The volatile state of a running node.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The primary.
    Primary(primary::Primary),
    /// A replica.
    Replica(replica::Replica),
    /// A client.
    Client(client::Client),
}

/// The data that survives a crash: the log of a server, or the session of a client.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The entries that a server has.
    pub(super) log: Log,
    /// The entries that a replica has replayed, in the order of replay.
    pub(super) replayed: Vec<Lsn>,
    /// What a client's session remembers.
    pub(super) memory: memory::Memory,
    /// The number of the session's last request, by which the primary recognises retries.
    pub(super) serial: u32,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            PRIMARY => Node::Primary(primary::Primary::boot(cx)),
            REPLICA => Node::Replica(replica::Replica::boot(cx)),
            _ => Node::Client(client::Client::boot(cx)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Primary(primary) => primary.on_message(from, message, cx),
            Node::Replica(replica) => replica.on_message(from, message, cx),
            Node::Client(client) => client.on_message(from, message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Primary(primary), Timer::Resend) => primary.on_resend(cx),
            (Node::Replica(replica), Timer::Replay) => replica.on_replay(cx),
            (Node::Client(client), Timer::Request(_)) => client.retry(cx),
            (Node::Client(client), Timer::Patience(_)) => client.on_read_deadline(cx),
            (Node::Client(client), Timer::Workload) => client.on_workload(cx),
            _ => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match (self, *input) {
            (Node::Client(client), Input::Append(request) | Input::Get(request)) => {
                client.enqueue(request, cx)
            }
            (Node::Primary(_), Input::TakeOver(replica)) => primary::take_over(replica, cx),
            _ => cx.note("is asked by clients only"),
        }
    }
}
