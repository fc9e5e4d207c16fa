//! Quorum replication without a leader: read and write quorums are large enough to intersect.
//!
//! After G. DeCandia et al., *Dynamo: Amazon's Highly Available Key-value Store* (SOSP 2007).
//!
//! # How it works
//!
//! **Quorums.** Each key is stored by `N` consecutive nodes of a ring, its **replicas**. A [`client`] sends its request
//! to any node, and to the next if it times out. That node is the [`coordinator`]: it forwards the request to all
//! replicas, and responds once `R` have answered a read, or `W` have a write on disk. If `R + W > N` (the safeguard
//! `overlap`), each read hears from a replica that has the last acknowledged write.
//!
//! **Conflicts.** Nobody orders writes. Each carries a **version vector**, which counts the writes that its client had
//! seen. A version replaces those that its vector covers. Concurrent [`versions`] remain as **siblings**, and a read
//! returns them all, until a client that has seen them writes again. Without the safeguard `vectors`, the later
//! timestamp wins, and an acknowledged write is lost.
//!
//! **Catching up.** A coordinator keeps each write on disk as a **hint** for each [`replica`], and resends it until it
//! is acknowledged (**hinted handoff**, the safeguard `hands_off`). After a read, it sends the result to the replicas
//! whose answers were stale (**read repair**). Optionally, replicas also compare [`merkle`] trees in the background,
//! and exchange what differs (**anti-entropy**).
//!
//! **Sloppy quorums.** Optionally, the next nodes of the ring stand in for silent replicas, and keep their writes as
//! hints. Requests then succeed on both sides of a partition, but quorums need not intersect.
//!
//! **Deletes** write a special version, which replicas may drop after a grace period. If they drop these
//! [`tombstones`] while some node still has the value, it comes back. The safeguard `outlasts_outages` therefore waits
//! until all nodes have confirmed that none has. This and anti-entropy are the tasks of [`maintenance`].
//!
//! # What it rests on
//!
//! Disks survive crashes. Reads are not linearizable: one may return a write that is still in progress, and the next
//! miss it. **Blocking** read repair prevents that, by storing a read's result at `W` replicas before it responds.
//! `doc.md` says where this differs from its sources.

pub mod client;
pub(super) mod coordinator;
pub(super) mod maintenance;
pub(super) mod merkle;
pub mod replica;
pub(super) mod tombstones;
pub mod versions;

use std::hash::{Hash, Hasher};

use super::{Context, Input, Metric, NODE, Quorum};
use crate::shared::versions::VersionVector;
use client::Client;
use common::quorum::NodeSet;
use kernel::history::Key;
use kernel::vec_map::VecMap;
use merkle::Index;
use pattern::prelude::*;
use replica::Replica;
use versions::{Siblings, Version};

/// What a client asks of its coordinator. A delete is a `Put` of a tombstone.
#[derive(Clone, Debug, Hash)]
pub enum Op {
    Get(Key),
    Put(Key, Version),
}

impl Op {
    pub(super) fn key(&self) -> Key {
        match *self {
            Op::Get(key) | Op::Put(key, _) => key,
        }
    }
}

/// Versions of a key for one replica. Any other node keeps them as a hint.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Copy {
    pub(super) replica: NodeId,
    pub(super) key: Key,
    pub(super) versions: Siblings,
}

// A request is identified by its client (`NodeId`) and that client's serial number (`u32`).
messages! {
    /// A message between a client and its coordinator, or between nodes.
    #[derive(Clone, Debug)]
    pub enum Message as Kind {
        /// A client asks a node to coordinate its numbered read or write.
        Request(u32, Op), Square, Trying;
        /// The coordinator has heard from a quorum, and responds with its versions.
        Response(u32, Siblings), HollowSquare, Good;
        /// A coordinator writes to a replica, hands off a hint, or repairs a stale replica.
        Store(Copy), Dart, Leading;
        /// A coordinator asks a node to keep a write for a replica that does not respond.
        Hint(Copy), Diamond, Trying;
        /// A node confirms that it has stored versions, for itself or for another node.
        Stored(Copy), Ring, Good;
        /// A coordinator asks a node for its versions of a key on behalf of this client.
        Read(NodeId, u32, Key), Wedge, Trying;
        /// A node sends its versions to a coordinator.
        Found(NodeId, u32, Siblings), Ring, Quiet;
        /// A node sends hashes of its Merkle tree: first the root, then the children of those that differ.
        Hashes(Vec<(Index, u32)>), Dot, Quiet;
        /// A node sends its versions in the ranges that differ. The other one returns what it has beyond these.
        Ranges(Vec<Index>, Vec<(Key, Siblings)>), Diamond, Leading;
        /// During the grace period, a replica announces a tombstone to all nodes, in numbered rounds.
        Tombstone { round: u32, key: Key, tombstone: Version, is_first: bool }, Dot, Trying;
        /// A node confirms that it holds nothing that the tombstone replaces.
        Cleared(u32, Key, Version), Dot, Good;
    }
}

/// Stored links hold digests of exactly these words. A derived hash would number the variants differently.
impl Hash for Message {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self {
            Message::Request(serial, op) => (0u8, serial, op).hash(state),
            Message::Response(serial, versions) => (1u8, serial, versions).hash(state),
            Message::Store(copy) => (2u8, copy).hash(state),
            Message::Hint(copy) => (3u8, copy).hash(state),
            Message::Stored(copy) => (4u8, copy).hash(state),
            Message::Read(client, serial, key) => (5u8, client, serial, key).hash(state),
            Message::Found(client, serial, versions) => (6u8, client, serial, versions).hash(state),
            Message::Hashes(hashes) => (u8::MAX, 0u8, hashes).hash(state),
            Message::Ranges(leaves, rows) => (u8::MAX, 1u8, leaves, rows).hash(state),
            Message::Tombstone { round, key, tombstone, is_first } => {
                (u8::MAX, 2u8, round, key, tombstone, is_first).hash(state)
            }
            Message::Cleared(round, key, tombstone) => {
                (u8::MAX, 3u8, round, key, tombstone).hash(state)
            }
        }
    }
}

timers! {
    pub enum Timer {
        /// Some nodes have not responded to the coordinator of this client's request.
        Answers(NodeId, u32) = "answer timeout", ring;
        /// Hints are due.
        HandOff = "next hand-off";
        /// The coordinator has not responded to the client.
        Request = "request timeout", ring;
        /// A client's next request of its own is due.
        Workload = "next request";
        /// It is time to compare Merkle trees with the next replica.
        Repair = "next repair";
        /// It is time to look for tombstones that can be dropped.
        Compaction = "next compaction";
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// A node of the ring, which also coordinates requests.
    Replica(Replica),
    Client(Client),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// At a node of the ring: the keys of which it is a replica.
    pub(super) versions: VecMap<Key, Siblings>,
    /// At a node of the ring: the versions that it still has to deliver, by replica and key.
    pub(super) hints: VecMap<(NodeId, Key), Siblings>,
    /// At a client: the number of its last request.
    serial: u32,
    /// At a client: the writes that it has seen or made, which its next write replaces.
    seen: VecMap<Key, VersionVector>,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            NODE => Node::Replica(Replica::boot(cx)),
            _ => Node::Client(Client::boot(cx)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Replica(replica) => replica.on_message(from, message, cx),
            Node::Client(client) => client.on_message(message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Replica(replica), Timer::Answers(client, serial)) => {
                replica.on_timeout(client, serial, cx);
            }
            (Node::Replica(replica), Timer::Repair | Timer::Compaction) => {
                replica.on_task(timer, cx)
            }
            (Node::Replica(_), _) => replica::hand_off(cx),
            (Node::Client(client), Timer::Workload) => client.on_workload(cx),
            (Node::Client(client), _) => client.on_timeout(cx),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        if let Node::Client(client) = self {
            client.enqueue(*input, cx);
        }
    }
}

impl Quorum {
    /// A key's preference list: all nodes in the order of the ring, from its first replica on.
    pub(super) fn ring(&self, key: Key) -> impl Iterator<Item = NodeId> + use<> {
        let nodes = self.nodes;
        let first = u16::from(key.0);
        (first..first + nodes).map(move |index| NodeId(index % nodes))
    }

    /// The `N` replicas of a key.
    pub(super) fn owners(&self, key: Key) -> impl Iterator<Item = NodeId> + use<> {
        self.ring(key).take(self.replicas.into())
    }

    pub(super) fn owns(&self, node: NodeId, key: Key) -> bool {
        self.owners(key).any(|owner| owner == node)
    }

    /// How many nodes have to answer: `W` or `R`.
    pub(super) fn quorum(&self, op: &Op) -> usize {
        match op {
            Op::Put(..) => self.write_quorum.into(),
            Op::Get(_) => self.read_quorum.into(),
        }
    }
}
