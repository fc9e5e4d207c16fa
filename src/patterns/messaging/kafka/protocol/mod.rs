//! Apache Kafka: a replicated partition, its producer, a consumer group and transactions.
//!
//! After KIP-101 (leader epochs), KIP-98 (idempotent producers and transactions), KIP-62 (the poll interval) and
//! KIP-447 (the generation fences a transaction).
//!
//! # How it works
//!
//! **Replication.** A topic has one partition, a log that every [`broker`] replicates. The [`producer`] sends records
//! to the partition's [`leader`], and the other brokers fetch them from it. The leader and the followers that keep up
//! are the **in-sync replicas** (ISR). A record is committed when all of them have it, and consumers read only up to
//! there: the **high-water mark**. With `acks=all` (safeguard `acks_all`), only a committed record is acknowledged. The
//! leader recognises retries by their sequence numbers (`sequence_numbers`).
//!
//! **Failover.** There is no vote. The [`controller`] removes a broker from the ISR when its heartbeats stop, and
//! elects each leader from the ISR (`clean_election`), with a new **leader epoch**. Each record has the epoch in which
//! it was appended, so a follower truncates its log exactly where it diverges from the leader's (`epoch_truncation`).
//!
//! **Consumption.** The coordinator of the [`group`] assigns the partition to one [`consumer`], and starts a new
//! **generation** when a member joins or leaves. The owner polls a batch, processes it, and commits the offset after
//! it. A commit from an old generation is rejected (`generation_check`). The next owner repeats uncommitted work.
//!
//! **Transactions.** In a pipeline, the consumer writes a result for each record to an output topic. With
//! [`transactions`], the results and the offset are committed together, and the [`reader`] sees each result once.
//!
//! Logs, metadata, the group and transactions are on disk, unless `flush` leaves records in a page cache.
//! Nodes write and poll through the [`client`] library. `doc.md` says where the protocol differs from its sources.

pub(super) mod broker;
mod client;
pub(super) mod consumer;
pub(super) mod controller;
pub(super) mod group;
pub(super) mod leader;
pub(super) mod log;
pub(super) mod message;
pub(super) mod producer;
pub(super) mod reader;
pub(super) mod transactions;

use super::testimony::{OFFSETS, RECORDS, UNCONSUMED, UNREAD};
use super::{Acks, Context, FIRST_BROKER, Input, Kafka, Metric, Pipeline, THE_CONTROLLER};
use super::{BROKER, CONSUMER, CONTROLLER, COORDINATOR, PRODUCER};
use client::{Client, Response};
use common::{quorum::NodeSet, unhashed::Unhashed};
use controller::Metadata;
use kernel::vec_map::VecMap;
use log::{Entry, Record, Replica, Topic, Value};
use message::{Batch, Error, Message, Position};
use pattern::{ledger, prelude::*};

timers! {
    pub enum Timer {
        /// The next heartbeat of a broker or a consumer is due.
        Heartbeat = "heartbeat";
        /// A broker or a consumer has sent no heartbeat.
        Session(NodeId) = "session timeout";
        /// A follower has not caught up with its leader.
        Lag(Topic, NodeId) = "replica lag";
        /// A leader has not responded to a client.
        Request = "request timeout";
        /// The coordinator has not responded to a consumer.
        Coordinator = "coordinator timeout";
        /// A consumer finishes processing a record.
        Processing = "processing";
        /// A consumer has worked on a batch for too long.
        MaxPoll = "poll interval", ring;
        /// The transaction of a consumer has been open for too long.
        Transaction(NodeId) = "transaction timeout", ring;
        /// The producer's next record is due.
        Workload = "next record";
    }
}

/// What a running node keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The producer of the input topic.
    Producer(producer::Producer),
    /// The controller, whose data is on its disk.
    Controller(controller::State),
    /// A broker.
    Broker(broker::Broker),
    /// A member of the consumer group.
    Consumer(consumer::Consumer),
    /// The coordinator of the group and of transactions, which writes markers through a client.
    Coordinator(group::State, Client),
    /// The reader of the output topic.
    Reader(Client),
}

/// What survives a crash. Each role uses its own fields.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// Producer: the number of its last record.
    pub(super) sent: u32,
    /// Producer and consumer: how often it has booted, which is its producer epoch outside transactions.
    pub(super) boots: u32,
    /// Controller and broker: the latest metadata.
    pub(super) metadata: Metadata,
    /// Controller: the brokers that have confirmed some metadata since they got their disks.
    registered: NodeSet,
    /// Broker: its replica of each topic.
    pub(super) replicas: [Replica; 2],
    /// Broker: how often it has lost its page cache. It registers anew each time.
    broker_epoch: u32,
    /// Consumer: the last generation that it has belonged to.
    pub(super) generation: u32,
    /// Coordinator: the consumer group.
    pub(super) group: group::Group,
    /// Coordinator: the latest transaction of each consumer, whose node is its transactional id.
    pub(super) transactions: VecMap<NodeId, transactions::Transaction>,
    /// Reader: what it has read.
    pub(super) read: reader::Progress,
}

impl Disk {
    pub(super) fn replica(&self, topic: Topic) -> &Replica {
        &self.replicas[topic as usize]
    }

    pub(super) fn replica_mut(&mut self, topic: Topic) -> &mut Replica {
        &mut self.replicas[topic as usize]
    }
}

impl Kafka {
    /// Whom a topic's writers wait for. Those of the output topic always wait for all in-sync replicas.
    pub(super) fn acks_of(&self, topic: Topic) -> Acks {
        match (topic, self.acks) {
            (Topic::Output, _) => Acks::All,
            (Topic::Input, Acks::All) if !self.acks_all => Acks::Leader,
            (Topic::Input, acks) => acks,
        }
    }
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            PRODUCER => Node::Producer(producer::Producer::boot(cx)),
            CONTROLLER => Node::Controller(controller::boot(cx)),
            BROKER => Node::Broker(broker::Broker::boot(cx)),
            CONSUMER => Node::Consumer(consumer::Consumer::boot(cx)),
            COORDINATOR => Node::Coordinator(group::boot(cx), transactions::boot(cx)),
            _ => Node::Reader(reader::boot(cx)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Producer(producer) => producer.on_message(message, cx),
            Node::Controller(state) => *state = controller::on_message(from, message, cx),
            Node::Broker(broker) => broker.on_message(from, message, cx),
            Node::Consumer(consumer) => consumer.on_message(message, cx),
            Node::Coordinator(state, client) => {
                *state = group::on_message(from, &message, cx);
                transactions::on_message(client, from, message, cx);
            }
            Node::Reader(client) => reader::on_message(client, message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Producer(producer), timer) => producer.on_timer(timer, cx),
            (Node::Broker(broker), timer) => broker.on_timer(timer, cx),
            (Node::Consumer(consumer), timer) => consumer.on_timer(timer, cx),
            (Node::Controller(state), Timer::Session(id)) => *state = controller::expire(id, cx),
            (Node::Coordinator(state, _), Timer::Session(id)) => *state = group::remove(id, cx),
            (Node::Coordinator(_, client), Timer::Transaction(id)) => {
                transactions::abort(client, id, cx)
            }
            (Node::Coordinator(_, client) | Node::Reader(client), Timer::Request) => {
                client.retry(cx)
            }
            _ => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, _: &Input, cx: &mut Context) {
        match self {
            Node::Producer(producer) => producer.send(cx),
            _ => cx.note("only the producer sends records"),
        }
    }
}
