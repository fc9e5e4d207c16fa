//! KRaft: Kafka's controllers agree on a log of metadata by a pull-based Raft, and brokers fetch that log.
//!
//! After the Kafka improvement proposals KIP-595 (the quorum), KIP-996 (pre-vote), KIP-631 (the controller) and KIP-320
//! (leader epochs of partitions). `doc.md` says where this differs from Kafka.
//!
//! # How it works
//!
//! **Election.** The [`controller`]s elect a leader for an *epoch*, which is Raft's term. Each votes once in an epoch,
//! for a candidate whose log is at least as up to date as its own. A controller whose fetches time out first holds a
//! *pre-vote*, in which a majority must have lost the leader too, so one that is cut off cannot depose a working
//! leader. A leader resigns if no majority fetches from it.
//!
//! **Replication.** The leader does not push its log: the other controllers and all brokers fetch it ([`replica`]). A
//! fetch says where the sender's log ends, so it is also the acknowledgement. The leader responds with the next
//! records, or tells the sender to truncate a log that diverges. Once a majority of the controllers has a record of the
//! leader's epoch, the log is committed up to there: the *high watermark*.
//!
//! **Fencing.** The log says which [`broker`]s may serve, and so which one leads the only partition ([`metadata`]). The
//! leader registers a broker each time it starts, and *fences* it when it stops fetching; another in-sync replica then
//! takes over. A new or fenced broker is unfenced once it has fetched the record that says so.
//!
//! **Reads.** A [`consumer`] polls the partition's leader. The partition has its own *leader epoch*, which grows
//! whenever its leader changes. A broker that is cut off does not learn that it is fenced, and keeps serving.
//!
//! # What it rests on
//!
//! A majority of the controllers must be connected, and no node may lose its [`Disk`]. Two safeguards can be switched
//! off. `epoch_check` rejects messages from older epochs, or a deposed leader could still commit. With
//! `consumer_epochs`, a broker rejects a consumer that knows a newer leader epoch, so none returns to a fenced broker.

pub mod broker;
pub mod consumer;
pub mod controller;
pub mod metadata;
pub mod replica;

use super::{BROKER, CONTROLLER, Context};
use common::quorum::NodeSet;
use kernel::vec_map::VecMap;
use metadata::{Entry, Metadata, Record};
use pattern::prelude::*;
use replica::{End, Replica};
use {broker::Broker, consumer::Consumer, controller::Controller};

/// Numbers the successive leaders of the controllers or, separately, those of the partition.
pub type Epoch = u32;

/// A position in the metadata log, counted from 0.
pub type Offset = u32;

// Each message has its glyph and tone in the picture. A response's `after` repeats the `end` of its fetch.
messages! {
    /// A message between controllers, brokers and the consumer.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A controller that has won a pre-vote asks the others for their votes, and reports where its log
        /// ends.
        Vote { epoch: Epoch, end: End }, Wedge, Trying;
        /// A controller gives its only vote of this epoch.
        VoteGranted(Epoch), Ring, Trying;
        /// A controller or a broker asks for the records after the end of its log. A broker includes its
        /// incarnation number.
        Fetch { epoch: Epoch, end: End, start: u32 }, Dot, Quiet;
        /// The leader sends what follows, and how many records are committed.
        FetchResponse { epoch: Epoch, after: End, records: Vec<Entry>, high_watermark: Offset },
            Dart, Leading;
        /// The replica has records that the leader does not have: it may keep only the first ones.
        DivergingEpoch { epoch: Epoch, after: End, keep: Offset }, BarredRing, Bad;
        /// A controller was asked although it does not lead, or in an older epoch, and names the
        /// leader.
        NotLeader { epoch: Epoch, leader: Option<NodeId> }, BarredRing, Bad;
        /// The consumer asks for records of the partition, with the newest leader epoch that it knows.
        Read(Epoch), Square, Quiet;
        /// The broker leads the partition, and sends its records.
        Records { known: Epoch, epoch: Epoch }, HollowSquare, Good;
        /// The broker does not lead the partition, or knows an older epoch than the consumer.
        Refused { epoch: Epoch, leader: Option<NodeId> }, HollowSquare, Bad;
        /// A controller that can fetch nothing asks whether the others would vote for it. Its epoch stays.
        PreVote { epoch: Epoch, end: End }, Wedge, Quiet;
        /// A controller has lost the leader too, and its log is not ahead of the other one's.
        PreVoteGranted(Epoch), Ring, Quiet;
    }
}

timers! {
    pub enum Timer {
        /// A controller or a broker has had no response to its fetches. A leader checks that a majority has fetched.
        Timeout = "fetch timeout", ring;
        Fetch = "next fetch";
        /// The leader has received no fetch from this broker.
        Session(NodeId) = "broker session";
        Read = "next read";
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    Controller(Controller),
    Broker(Broker),
    Consumer(Consumer),
}

/// What survives the crash of a controller or a broker. The consumer stores nothing.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The latest epoch of the controllers that the node has seen.
    pub(super) epoch: Epoch,
    /// A controller's vote in this epoch, so that it cannot vote again after a restart.
    pub(super) vote: Option<NodeId>,
    pub(super) log: Vec<Entry>,
    /// How often a broker has started; 0 at a controller. Its fetches carry this as `start`.
    pub(super) incarnation: u32,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            CONTROLLER => Node::Controller(Controller::boot(cx)),
            BROKER => Node::Broker(Broker::boot(cx)),
            _ => Node::Consumer(Consumer::boot(cx)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Controller(controller) => controller.on_message(from, message, cx),
            Node::Broker(broker) => broker.on_message(from, message, cx),
            Node::Consumer(consumer) => consumer.on_message(from, message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match self {
            Node::Controller(controller) => controller.on_timer(timer, cx),
            Node::Broker(broker) => broker.on_timer(timer, cx),
            Node::Consumer(consumer) => consumer.poll(cx),
        }
    }
}
