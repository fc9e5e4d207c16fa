//! Single-leader replication: a primary ships its log to replicas, and a manager promotes one when it fails.
//!
//! After M. Kleppmann, *Designing Data-Intensive Applications* (2017), chapter 5, and R. van Renesse and
//! F. Schneider, *Chain replication for supporting high throughput and availability* (OSDI 2004).
//!
//! # How it works
//!
//! A **client** sends each write to the **primary**, which appends it to its log and ships it to the **replicas**. The
//! `mode` says when the write is acknowledged: immediately (async), once `acks` replicas have stored it (semi-sync),
//! once all have (sync), or once it has passed from server to server to the tail (chain). A client retries until then.
//!
//! The **manager** probes all servers. If the primary stops responding, it announces a new **epoch**. A server that has
//! seen that rejects the log of older epochs, which **fences** the old primary and makes the log position that the
//! server reports final. The manager waits for so many reports that one must come from a server with every acknowledged
//! write, and promotes the server with the most recent log. The others discard the entries that the new primary lacks.
//!
//! # What it rests on
//!
//! Logs, epochs and configurations are on disk. There is one manager, and nothing fails over while it is down. An
//! acknowledged write survives a failover only if the primary has waited for a replica (safeguard `wait_for_replica`),
//! the most recent log is promoted (`most_recent`), and the old primary is fenced (`fencing`). Reads can be stale,
//! because a server responds from its own log.
//!
//! This file passes each event to the node's role: [`server`], [`manager`] or [`client`]. They share the types in
//! [`log`]. `doc.md` says where the protocol differs from its sources.

pub(super) mod client;
pub(super) mod log;
mod manager;
pub(super) mod server;

use super::{Context, FIRST_PRIMARY, Input, MANAGER, Metric, Mode, ReadFrom, SERVER, THE_MANAGER};
use client::Client;
use kernel::history::{Key, Outcome};
use log::{Config, Entry, Logged, Position, Suffix, Write};
use manager::Manager;
use pattern::ledger;
use pattern::prelude::*;
use server::Server;

messages! {
    /// A message between the manager, the databases and the clients.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A client sends its write with this number to the database that it believes is the primary.
        Write(u32) = "Write", Square, Trying;
        /// The primary, or the tail of a chain, acknowledges a write, with its index in the log.
        Written(u32, u32) = "OK", HollowSquare, Good;
        /// A database that is not the primary rejects a write.
        ReadOnly = "ReadOnly", BarredRing, Bad;
        /// A client whose write was rejected or has timed out asks the manager for the primary.
        Locate = "Locate", Wedge, Quiet;
        /// The manager tells a client the latest epoch and its primary.
        Primary(u32, NodeId) = "Primary", Ring, Quiet;
        /// The primary, or the predecessor in a chain, ships the end of its log.
        Append(Config, Suffix) = "Append", Dart, Leading;
        /// In this epoch, a replica and those after it in a chain have stored so many entries.
        Ack(u32, u32) = "Ack", Ring, Good;
        /// In this epoch, a replica asks for the log after so many entries, because it has a gap or a conflict.
        Missing(u32, u32) = "Missing", BarredRing, Trying;
        /// A database rejects the log of a deposed primary, because it has seen this later epoch.
        Fenced(u32) = "Fenced", BarredRing, Bad;
        /// The manager probes a database and tells it the configuration, which has no members during a failover.
        Probe(Config) = "Probe", Dot, Quiet;
        /// A database responds to a probe with its epoch and the position of its log.
        Status(u32, Position) = "Status", Dot, Quiet;
        /// A client reads a key, and retries until it has a response.
        Get(u32, Key) = "Get", Diamond, Trying;
        /// A server responds to a read with what it has stored.
        Value(u32, Outcome) = "Value", Diamond, Good;
    }
}

timers! {
    pub enum Timer {
        /// The manager's next probes are due.
        Heartbeat = "heartbeat";
        /// A replica has not acknowledged the whole log.
        Resend = "resend";
        /// A semi-synchronous primary has waited too long.
        Fallback = "fallback timeout", ring;
        /// A write has timed out.
        Request = "request timeout", ring;
        /// The client's next write is due.
        Workload = "next write";
    }
}

states! {
    /// What the manager is doing.
    pub enum Managing {
        /// It probes the databases.
        Monitoring: Quiet at (20, 50);
        /// It has announced a new epoch, and waits for the positions of the logs.
        Reconfiguring: Trying at (80, 50);
    }
    moves {
        Monitoring -> Reconfiguring: "failure or return";
        Reconfiguring -> Monitoring: "promotes";
    }
}

states! {
    /// The part that a database believes it has.
    pub enum Serving {
        /// It copies the log, or waits for a new primary.
        Replica: Quiet at (15, 70);
        /// It accepts writes. In a chain, it is the head.
        Primary: Leading at (50, 20);
        /// It is a semi-synchronous primary that no longer waits for replicas.
        Degraded: Bad at (85, 70);
    }
    moves {
        Replica -> Primary: "promoted";
        Primary -> Replica: "later epoch";
        Primary -> Degraded: "timeout";
        Degraded -> Primary: "caught up";
        Degraded -> Replica: "later epoch";
    }
}

states! {
    /// What a client is doing.
    pub enum Writing {
        Idle: Quiet at (20, 50);
        /// Its request has no response yet.
        Waiting: Trying at (80, 50);
    }
    moves {
        Idle -> Waiting: "write";
        Waiting -> Idle: "acknowledged";
    }
}

/// What a running node keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The failover manager.
    Manager(Manager),
    /// The primary or a replica.
    Server(Server),
    /// A client.
    Client(Client),
}

/// What survives a crash. Each role uses its own part.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    pub(super) manager: manager::Disk,
    pub(super) server: server::Disk,
    pub(super) client: client::Disk,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            MANAGER => Node::Manager(Manager::boot(&mut cx.with_disk(|disk| &mut disk.manager))),
            SERVER => Node::Server(Server::boot(&mut cx.with_disk(|disk| &mut disk.server))),
            _ => Node::Client(Client::boot(&mut cx.with_disk(|disk| &mut disk.client))),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Manager(manager) => {
                manager.on_message(from, message, &mut cx.with_disk(|disk| &mut disk.manager));
            }
            Node::Server(server) => {
                server.on_message(from, message, &mut cx.with_disk(|disk| &mut disk.server));
            }
            Node::Client(client) => {
                client.on_message(message, &mut cx.with_disk(|disk| &mut disk.client))
            }
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match self {
            Node::Manager(manager) => {
                manager.on_heartbeat(&mut cx.with_disk(|disk| &mut disk.manager))
            }
            Node::Server(server) => {
                server.on_timer(timer, &mut cx.with_disk(|disk| &mut disk.server))
            }
            Node::Client(client) => {
                client.on_timer(timer, &mut cx.with_disk(|disk| &mut disk.client))
            }
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        if let Node::Client(client) = self {
            client.enqueue(*input, &mut cx.with_disk(|disk| &mut disk.client));
        }
    }
}
