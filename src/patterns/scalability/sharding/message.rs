//! The messages between clients, routers, shards and the controller; [`Kind`] says who sends them, when
//! and why.

use std::fmt;

use super::Sharding;
use super::map::{Epoch, KeyId, Map, letter, letters, names, set, words};
use super::shard::Item;
use pattern::prelude::*;

/// What a client asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    /// A key's value.
    Get(KeyId),
    /// A new value for a key.
    Put(KeyId, u32),
    /// All keys, from all shards.
    Scan,
}

/// A request of a client. It has everything that is needed to forward it, so routers store no
/// forwarded requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Request {
    /// Whose it is.
    pub client: NodeId,
    /// Its number; a retry keeps it.
    pub serial: u32,
    /// What it asks for.
    pub op: Op,
    /// The epoch of the map by which the router chose the shard.
    pub epoch: Epoch,
}

/// Requests that wait for a key or for a newer map, each with the node that it came from.
#[derive(Clone, Debug, Default, Hash)]
pub struct Parked(Vec<(NodeId, Request)>);

impl Parked {
    /// A request has to wait. A client has one at a time.
    pub fn push(&mut self, from: NodeId, request: Request) {
        if let Some(index) = self.0.iter().position(|(_, other)| other.client == request.client) {
            self.0.remove(index);
        }
        self.0.push((from, request));
    }

    /// Whether none waits.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// All of them, which no longer wait.
    pub fn take(&mut self) -> Vec<(NodeId, Request)> {
        std::mem::take(&mut self.0)
    }

    pub(super) fn show(&self, name: &'static str, view: &mut NodeView) {
        view.list(name, self.0.iter().map(|(_, request)| request.op));
    }
}

/// A message. Its epoch is that of the sender's map.
#[derive(Clone, Debug, Hash)]
pub enum Message {
    Request(Request),
    /// To a client, with the number of its request, and the value if it was a get.
    Response(NodeId, u32, Option<u32>),
    WrongShard(Request, Epoch),
    Gather(Request),
    Gathered(Request, Vec<KeyId>),
    /// A router answers a client when it has all parts of a scan: with the keys that it saw, in order.
    ScanResponse(u32, Vec<KeyId>),
    MapRequest,
    NewMap(Map),
    Settled(Epoch),
    Transfer(Epoch, Vec<(KeyId, Item)>),
    TransferResponse(Epoch, Vec<KeyId>),
}

kinds! {
    /// The kinds of message.
    pub enum Kind of Message {
        /// A client asks a router to get or put a key or to scan all, and retries until it gets a response;
        /// the router forwards it to the key's shard.
        Message::Request(_) => Request = "Request", Square, Quiet;
        /// A shard responds through the router.
        Message::Response(..) | Message::ScanResponse(..) =>
            Response = "Response", HollowSquare, Good;
        /// The shard no longer owns the key, so the router has to fetch a newer map.
        Message::WrongShard(..) => WrongShard = "WrongShard", BarredRing, Bad;
        /// A router asks a shard for its part of a scan.
        Message::Gather(_) => Gather = "Gather", Wedge, Trying;
        /// A shard's part of a scan: the keys it owns.
        Message::Gathered(..) => Gathered = "Gathered", Ring, Trying;
        /// A router asks the controller for the map: when it starts, and when a shard has reported that
        /// there is a newer one.
        Message::MapRequest => MapRequest = "MapRequest", Wedge, Leading;
        /// The controller announces which shard owns what from now on: to shards until they have moved
        /// their keys, to routers once, and when they ask.
        Message::NewMap(_) => NewMap = "NewMap", Diamond, Leading;
        /// A shard has sent and received all keys that move.
        Message::Settled(_) => Settled = "Settled", Dot, Leading;
        /// A shard hands keys over to their new owner, and retries until they are acknowledged.
        Message::Transfer(..) => Transfer = "Transfer", Dart, Trying;
        /// The new owner has the keys on its disk.
        Message::TransferResponse(..) => TransferResponse = "TransferResponse", Ring, Good;
    }
}

impl Op {
    /// The key, unless it asks for all.
    pub fn key(self) -> Option<KeyId> {
        match self {
            Op::Get(key) | Op::Put(key, _) => Some(key),
            Op::Scan => None,
        }
    }
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Op::Get(key) => write!(f, "get {}", letter(key)),
            Op::Put(key, value) => write!(f, "put {}={value}", letter(key)),
            Op::Scan => f.write_str("scan"),
        }
    }
}

impl Message {
    /// The message in words.
    pub fn describe(&self, it: &Sharding) -> MessageView {
        match self {
            Message::Request(request) | Message::Gather(request) => {
                request.describe(it, request.epoch)
            }
            Message::WrongShard(request, epoch) => request.describe(it, *epoch),
            Message::Gathered(request, keys) => {
                let mut view = request.describe(it, request.epoch);
                view.field("keys", letters(keys));
                view.label = letters(keys);
                view
            }
            Message::Response(client, serial, value) => {
                let (label, value): (&dyn fmt::Display, &dyn fmt::Display) = match value {
                    Some(value) => (value, value),
                    None => (&"done", &"none"),
                };
                let client = it.name(*client);
                MessageView::new(
                    label,
                    &[("client", &client), ("serial", serial), ("value", value)],
                )
            }
            Message::ScanResponse(serial, keys) => {
                let label = format_args!("{} keys", keys.len());
                MessageView::new(label, &[("serial", serial), ("keys", &letters(keys))])
            }
            Message::MapRequest => MessageView::labelled("which map?"),
            Message::NewMap(map) => of_epoch("members", names(&map.members), map.epoch),
            Message::Settled(epoch) => MessageView::new("has all its keys", &[("epoch", epoch)]),
            Message::Transfer(epoch, items) => {
                of_epoch("keys", words(set(items.iter().map(|(key, _)| *key))), *epoch)
            }
            Message::TransferResponse(epoch, keys) => of_epoch("keys", letters(keys), *epoch),
        }
    }
}

impl Request {
    fn describe(&self, it: &Sharding, epoch: Epoch) -> MessageView {
        let (client, Request { serial, op, .. }) = (it.name(self.client), self);
        MessageView::new(
            op,
            &[("client", &client), ("serial", serial), ("request", op), ("epoch", &epoch)],
        )
    }
}

/// A message with one value, which is its label, and an epoch.
fn of_epoch(name: &'static str, value: String, epoch: Epoch) -> MessageView {
    MessageView::new(&value, &[(name, &value), ("epoch", &epoch)])
}
