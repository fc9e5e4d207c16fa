//! A write-ahead log: a store appends each write to a log and syncs it before the acknowledgement, and replays
//! the log after a crash.
//!
//! After the PostgreSQL manual, chapter *Reliability and the Write-Ahead Log*, and its change *PANIC on fsync()
//! failure* (2018).
//!
//! # How it works
//!
//! A **client** sends Put, and retries until it gets Ack. The **store** keeps its table in memory. It appends each
//! write to the **log**, which only puts it into the page cache, and starts an **fsync**. Writes that arrive in the
//! meantime share the next one (**group commit**). When the fsync returns, the store applies them to the table and
//! acknowledges them. It recognises a retry by the client's request number, which is logged with the write.
//!
//! A **checkpoint** writes the changed pages to the **data file**, syncs that, and discards the log up to there.
//! **Recovery** loads the data file and replays the rest of the log, up to the first record with a wrong **checksum**.
//! If intact records follow that, the store refuses to start.
//!
//! # What it rests on
//!
//! Every crash is a power failure: it loses the page cache, and may tear the last record. So the store acknowledges
//! only after the fsync (safeguard `syncs_first`), and verifies what it replays (`checksums`). A failed fsync drops its
//! data from the page cache, and a retry would succeed without it, so the store stops and recovers instead
//! (`stops_on_error`).
//!
//! This file passes each event to the node's role: [`store`], with its [`files`], or [`client`]. The model of the disk
//! is `common::disk`. `doc.md` says where the protocol differs from its sources.

mod client;
pub(super) mod files;
pub(super) mod store;

use super::{Context, Input, Metric, STORE, THE_STORE};
use common::client::Requests;
use common::disk::{Drive, File};
use common::queue::Queue;
use common::unhashed::Unhashed;
use files::Files;
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;
use kernel::vec_map::VecMap;
use pattern::prelude::*;
use store::Store;

/// A write as the store has accepted it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Write {
    /// Its position among all writes, from 1. Unlike a position in the log, it is not used again after a crash.
    pub(super) number: u32,
    pub(super) key: Key,
    pub(super) value: u32,
}

impl std::fmt::Display for Write {
    fn fmt(&self, f: &mut std::fmt::Formatter) -> std::fmt::Result {
        write!(f, "{}={}", self.key, self.value)
    }
}

messages! {
    /// A message between a client and the store. Each has the client's number of the request.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A client asks the store to set a key, and retries until that is acknowledged.
        Put(u32, Key, u32) = "Put", Dart, Leading;
        /// The store tells the client that its write is durable.
        Ack(u32, Write) = "Ack", Ring, Good;
        /// A client reads a key, and retries until it has a response.
        Get(u32, Key) = "Get", Diamond, Trying;
        /// A server responds to a read with what it has stored.
        Value(u32, Outcome) = "Value", Diamond, Good;
    }
}

timers! {
    pub enum Timer {
        /// The fsync of the log returns.
        LogFsync = "fsync of the log", ring;
        /// The fsync of a checkpoint returns.
        DataFsync = "fsync of the data file";
        /// The log is due to be synced in the background.
        Background = "background sync";
        /// The disk works again.
        Stall = "stall";
        /// The log has been replayed.
        Recovery = "recovery", ring;
        /// A request has timed out.
        Request = "request timeout";
        /// The client has a write to make.
        Workload = "next write";
    }
}

states! {
    /// What the store is doing.
    pub enum State {
        /// Accepts writes.
        Serving: Good at (14, 50);
        /// Replays the log, and accepts no writes.
        Recovering: Trying at (70, 16);
        /// Has found a damaged record before intact ones, and refuses to start.
        Corrupt: Bad at (86, 84);
    }
    moves {
        Serving -> Recovering: "fsync failed";
        Recovering -> Serving: "log replayed";
        Recovering -> Corrupt: "damage within the log";
    }
}

states! {
    /// What a client is doing.
    pub(super) enum Calling {
        Idle: Quiet at (20, 50);
        /// Waits for the acknowledgement of a write.
        Waiting: Trying at (80, 50);
    }
    moves {
        Idle -> Waiting: "put";
        Waiting -> Idle: "acknowledged";
    }
}

/// What a running node keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The store.
    Store(Store),
    /// A client, with its requests.
    Client(Client),
}

type Client = Requests<Call, Pending>;

/// A request that waits for its response.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Pending {
    pub(super) key: Key,
    /// What it writes; nothing if it is a read.
    pub(super) value: Option<u32>,
    pub(super) operation: Unhashed<OpId>,
    since: Unhashed<Time>,
}

/// What the simulator keeps across a crash. A node that boots discards the parts that a power failure would have lost.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// At the store: the log and the data file, with their page cache.
    pub(super) files: Files,
    /// At a client: the number of its last request. The store would take a reused number for a retry.
    pub(super) serial: u32,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            STORE => Node::Store(Store::boot(&mut cx.with_disk(|disk| &mut disk.files))),
            _ => Node::Client(client::boot(cx)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match (self, message) {
            (Node::Store(store), message) => {
                store.on_message(from, message, &mut cx.with_disk(|disk| &mut disk.files));
            }
            (Node::Client(client), Message::Ack(serial, _)) => {
                client::on_response(client, serial, Outcome::Done(None), cx);
            }
            (Node::Client(client), Message::Value(serial, outcome)) => {
                client::on_response(client, serial, outcome, cx);
            }
            (Node::Client(_), _) => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Store(store), _) => {
                store.on_timer(timer, &mut cx.with_disk(|disk| &mut disk.files))
            }
            (Node::Client(client), Timer::Workload) => client::on_workload(client, cx),
            (Node::Client(client), Timer::Request) => client::send(client, cx),
            (Node::Client(_), _) => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match (self, *input) {
            (Node::Store(store), input) => {
                store.on_input(input, &mut cx.with_disk(|disk| &mut disk.files));
            }
            (Node::Client(client), Input::Put(key, value)) => {
                client::enqueue(client, Call::Write(key, value), cx);
            }
            (Node::Client(client), Input::Get(key)) => client::enqueue(client, Call::Read(key), cx),
            _ => cx.bug("the input is for another role"),
        }
    }
}
