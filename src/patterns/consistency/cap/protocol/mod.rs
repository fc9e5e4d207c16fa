//! The CAP theorem: in a partition, a register is either consistent or available.
//!
//! After S. Gilbert and N. Lynch, *Brewer's Conjecture and the Feasibility of Consistent, Available,
//! Partition-Tolerant Web Services* (SIGACT News, 2002). The register is that of H. Attiya, A. Bar-Noy and D.
//! Dolev, *Sharing Memory Robustly in Message-Passing Systems* (Journal of the ACM, 1995), for several writers.
//!
//! # How it works
//!
//! Each node is a [`replica`] with a copy of the register on disk. The copy has a **timestamp**: a number, and the node
//! that wrote it. Each [`client`] asks one node, which runs the request in two phases:
//!
//! 1. **Query**: the node collects copies from a majority, and takes the newest. A write replaces that with its own
//!    value, under a higher timestamp.
//! 2. **Store**: the node stores this copy at a majority, and only then responds. A read writes back too, because a
//!    later read might otherwise return an older value.
//!
//! Any two majorities share a node, so each request finds all that finished before it: the register is linearizable.
//! A **compare-and-set** writes only if the register has an expected value. That takes consensus, so between the two
//! phases the nodes run Paxos to decide which request may replace that value.
//!
//! # The choice
//!
//! **CP**: a node that reaches no majority in time rejects the request. **AP** (`mode=ap`, which turns the safeguard
//! `majority` off): a node responds from its own copy, and waits for nobody. It is always available, but does not know
//! what the other side of a partition has written.
//!
//! Messages are never retransmitted. Instead the nodes **gossip** their copies, so that all converge on the newest.
//!
//! `doc.md` says where this differs from its sources.

pub(super) mod client;
pub(super) mod replica;

use std::hash::{Hash, Hasher};

use super::{CLIENT, Context, Input, Metric, REGISTER};
use client::Client;
use common::ballot::Ballot;
use common::client::Requests;
use kernel::vec_map::VecMap;
use pattern::prelude::*;
use replica::{Acceptor, Proposal, Replica};

/// A value with its timestamp. Versions are ordered by their fields, and the greater one is newer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Version {
    /// The number of the write.
    pub(super) number: u32,
    /// The node that wrote it, because two nodes can choose the same number.
    pub(super) by: NodeId,
    /// How many compare-and-sets have followed that write.
    pub(super) swaps: u32,
    pub(super) value: u32,
}

impl Version {
    /// The result of a compare-and-set on this version. No other timestamp lies between theirs.
    fn successor(self, value: u32) -> Version {
        Version { swaps: self.swaps + 1, value, ..self }
    }
}

/// A plain write hashes without `swaps`, because the digests of runs rely on that.
impl Hash for Version {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.number, self.by, self.value).hash(state);
        if self.swaps > 0 {
            self.swaps.hash(state);
        }
    }
}

/// The number of a request among those of its client.
pub(super) type Serial = u32;
/// The number of a round of messages among those of its node. A response repeats the round of its request.
type Round = u32;

messages! {
    /// A message between a client and its node, or between nodes.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// A client asks its node for the value, or writes a new one.
        Request(Serial, Option<u32>), Square, Trying;
        /// The node has executed the request.
        Response(Serial, Option<u32>), HollowSquare, Good;
        /// The node could not reach a majority, and rejects the request.
        Unavailable(Serial), BarredRing, Bad;
        /// A node asks the others for their copies.
        Query(Round), Wedge, Trying;
        /// The copy that a node has.
        State(Round, Option<Version>), Ring, Quiet;
        /// A node sends a copy to the others. They keep it if it is newer than theirs.
        Store(Round, Option<Version>), Dart, Leading;
        /// The node has a copy that is at least as new, or has accepted the proposal.
        Stored(Round), Ring, Good;
        /// A client asks its node to write a value only if the register has the expected one.
        CompareAndSet(Serial, u32, u32), Square, Leading;
        /// The register does not have the expected value, so nothing was written.
        Mismatch(Serial, Option<u32>), HollowSquare, Bad;
        /// Paxos, phase 1: a node asks the others to accept no lower ballot for the successor of a version.
        Prepare(Round, Version, Ballot), Wedge, Leading;
        /// The node promises that, and reports the proposal that it has accepted.
        Promise(Round, Option<Proposal>), Ring, Trying;
        /// Paxos, phase 2: a node proposes a compare-and-set as the successor of a version.
        Accept(Round, Version, Proposal), Diamond, Leading;
        /// The node has promised a higher ballot.
        Outbid(Round, Ballot), BarredRing, Trying;
    }
}

timers! {
    pub enum Timer {
        /// A majority has not responded in time.
        Majority = "majority timeout", ring;
        /// A node sends its copy to the others.
        Gossip = "next gossip";
        /// The node has not responded to its client.
        Request = "request timeout", ring;
        /// The client's next request is due.
        Workload = "next request";
        /// A node that was outbid tries again.
        BackOff = "back-off";
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// A node with a copy.
    Replica(Replica),
    /// A client.
    Client(Client),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// At a replica: its copy, or `None` before the first write.
    pub(super) copy: Option<Version>,
    /// At a replica: its latest round, so that a response from before a crash counts for no later round.
    round: Round,
    /// At a replica: the latest request of each client, by which it recognises duplicates.
    served: VecMap<NodeId, Serial>,
    /// At a replica: its Paxos votes on the successor of each version.
    pub(super) successors: VecMap<Version, Acceptor>,
    /// At a client: the number of its latest request.
    serial: Serial,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        if cx.role() == CLIENT {
            cx.set_staggered(Timer::Workload, cx.params().every);
            Node::Client(Client::default())
        } else {
            cx.set_staggered(Timer::Gossip, cx.params().gossip_every);
            Node::Replica(Replica::default())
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
            (Node::Replica(_), Timer::Gossip) => replica::gossip(cx),
            (Node::Replica(replica), Timer::Majority) => replica.reject(cx),
            (Node::Replica(replica), Timer::BackOff) => replica.retry(cx),
            (Node::Client(client), Timer::Request) => client.on_timeout(cx),
            (Node::Client(client), Timer::Workload) => client.on_workload(cx),
            _ => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match self {
            Node::Client(client) => client.enqueue(*input, cx),
            Node::Replica(_) => cx.note("ignores the input: only clients make requests"),
        }
    }
}
