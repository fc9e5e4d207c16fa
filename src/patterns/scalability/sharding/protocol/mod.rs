//! Sharding: every key lives on one of several shards, and keys migrate while clients keep reading and writing.
//!
//! The hash ring is that of D. Karger et al., *Consistent Hashing and Random Trees* (1997), and jump hash that of
//! J. Lamping and E. Veach, *A Fast, Minimal Memory, Consistent Hash Algorithm* (2014). Ranges, routers and the
//! controller follow Bigtable (Chang et al. 2006) and MongoDB's sharded clusters. Migration follows MIT's course on
//! distributed systems (6.5840, Lab 5). `doc.md` says where this differs from its sources.
//!
//! # How it works
//!
//! **Requests.** A [`map`] says which shard owns each key: by a hash ring, hash mod N, jump hash, key ranges or a
//! directory. A [`client`] sends a get or a put to a [`router`], which forwards it by its own copy of the map. A scan
//! is scattered to all shards, and gathered by the router. Clients retry with the same serial number, and a shard
//! remembers for each key which puts it has executed. The [`message`]s carry the map's version, its **epoch**.
//!
//! **Migration.** When a shard joins or leaves, the [`controller`] announces the map of the next epoch (NewMap). Each
//! [`shard`] immediately stops serving the keys that it no longer owns, sends them to their new owners (Transfer), and
//! deletes them once those have acknowledged. Requests that reach the new owner before the key wait there. The
//! controller begins the next change only when all shards have reported that they are done (Settled).
//!
//! **Stale maps.** A router with an old map asks the wrong shard. That shard sends the request back with its own epoch
//! (WrongShard), and the router fetches the map from the controller. So a stale map costs time, but no data.
//!
//! # What it rests on
//!
//! Nothing is replicated: the keys of a crashed shard are unavailable until it restarts with its [`Disk`]. At most one
//! shard serves a key, and the key is always on some disk, because of safeguards that can be switched off:
//!
//! * `ownership_check`: a shard serves only what it owns, and checks epochs. Otherwise two shards serve a moving key.
//! * `handover_ack`: it deletes a key only after the acknowledgement. Otherwise a lost Transfer loses the key.
//! * `puts_move`: the record of executed puts moves with the key. Otherwise a retry overwrites a newer value.
//! * `same_hash` and `unsigned_hash`: all nodes compute the same valid owner. Otherwise a key has several, or none.

pub mod client;
pub mod controller;
pub mod map;
pub mod message;
pub mod router;
pub mod shard;

use super::{CONTROLLER, Context, Input, Metric, ROUTER, SHARD, Sharding, THE_CONTROLLER};
use common::queue::Queue;
use kernel::vec_map::VecMap;
use map::{Change, Epoch, KeyId, KeySet, Map, Owned, ShardId, letter};
use message::{Message, Op, Parked, Request};
use pattern::prelude::*;
use shard::{Item, Shard};
use {client::Client, controller::Controller, router::Router};

timers! {
    pub enum Timer {
        /// Not all shards have settled: the controller announces the map again.
        Announcement = "announcement timeout", ring;
        /// The controller has not responded: the router asks for the map again.
        Refresh = "map timeout", ring;
        /// Keys were not acknowledged: the shard sends them again.
        Handover = "handover timeout", ring;
        /// A client's request with this number has timed out.
        Request(u32) = "request timeout", ring;
        /// A client's next automatic request is due.
        Workload = "next request";
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    Controller(Controller),
    Router(Router),
    Shard(Shard),
    Client(Client),
}

/// What survives a crash. Routers store nothing.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// At the controller: the current map. At a shard: the newest that it has received.
    pub(super) map: Map,
    /// At the controller: the changes that it has yet to begin.
    pub(super) changes: Queue<Change>,
    /// At a shard: its keys, including those that it is handing over.
    pub(super) items: VecMap<KeyId, Item>,
    /// At a client: the serial number of its last request, so that none is used twice.
    pub(super) serial: u32,
}

impl Disk {
    pub(super) fn keys(&self) -> KeySet {
        map::set(self.items.iter().map(|(key, _)| *key))
    }
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            CONTROLLER => Node::Controller(Controller::boot(cx)),
            ROUTER => Node::Router(Router::boot(cx)),
            SHARD => Node::Shard(Shard::boot(cx)),
            _ => Node::Client(Client::boot(cx)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Controller(controller) => controller.on_message(from, message, cx),
            Node::Router(router) => router.on_message(from, message, cx),
            Node::Shard(shard) => shard.on_message(from, message, cx),
            Node::Client(client) => client.on_message(message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Controller(controller), Timer::Announcement) => controller.announce(cx),
            (Node::Router(_), Timer::Refresh) => router::request_map(cx),
            (Node::Shard(shard), Timer::Handover) => shard.hand_over(cx),
            (Node::Client(client), Timer::Request(_)) => client.on_timeout(cx),
            (Node::Client(client), Timer::Workload) => client.on_workload(cx),
            _ => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match (self, *input) {
            (Node::Client(node), Input::Put(key, value)) => node.enqueue(Op::Put(key, value), cx),
            (Node::Client(node), Input::Get(key)) => node.enqueue(Op::Get(key), cx),
            (Node::Client(node), Input::Scan) => node.enqueue(Op::Scan, cx),
            (Node::Controller(node), Input::Add(shard)) => node.enqueue(Change::Add(shard), cx),
            (Node::Controller(node), Input::Remove(shard)) => {
                node.enqueue(Change::Remove(shard), cx)
            }
            (Node::Controller(node), Input::Move(key, to)) => {
                node.enqueue(Change::Move(key, to), cx)
            }
            // These inputs are for other roles.
            _ => {}
        }
    }
}
