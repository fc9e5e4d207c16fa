//! The messages between clients, routers, shards and the controller. [`Kind`] says who sends each of them, and why.

use super::*;

/// An epoch in a message is that of the sender's map.
#[derive(Clone, Debug, Hash)]
pub enum Message {
    Request(Request),
    /// The client, the serial number of its request, and the value if that was a get.
    Response(NodeId, u32, Option<u32>),
    WrongShard(Request, Epoch),
    Gather(Request),
    Gathered(Request, Vec<KeyId>),
    /// The serial number of a scan, and the keys of all its parts, in order.
    ScanResponse(u32, Vec<KeyId>),
    MapRequest,
    NewMap(Map),
    Settled(Epoch),
    Transfer(Epoch, Vec<(KeyId, Item)>),
    TransferResponse(Epoch, Vec<KeyId>),
}

// Each kind of message has its name, and its glyph and tone in the picture.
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

/// A client's request. It has all that is needed to respond, so a router need not remember what it has forwarded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Request {
    pub client: NodeId,
    /// Its number among the client's requests. A retry has the same number.
    pub serial: u32,
    pub op: Op,
    /// The epoch of the map by which the router chose the shard.
    pub epoch: Epoch,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Get(KeyId),
    Put(KeyId, u32),
    /// Lists the keys of all shards.
    Scan,
}

impl Op {
    pub fn key(self) -> Option<KeyId> {
        match self {
            Op::Get(key) | Op::Put(key, _) => Some(key),
            Op::Scan => None,
        }
    }
}

/// Requests that wait for a key or for a newer map, each with the node that it came from.
#[derive(Clone, Debug, Default, Hash)]
pub struct Parked(pub(crate) Vec<(NodeId, Request)>);

impl Parked {
    /// A client has one request at a time, so this one replaces any other of the same client.
    pub fn push(&mut self, from: NodeId, request: Request) {
        self.0.retain(|(_, other)| other.client != request.client);
        self.0.push((from, request));
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn take(&mut self) -> Vec<(NodeId, Request)> {
        std::mem::take(&mut self.0)
    }
}
