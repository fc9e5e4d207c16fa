//! Transactional outbox: a change and its event are committed in one transaction, a relay publishes the event at least
//! once, and consumers ignore duplicates.
//!
//! After C. Richardson, *Microservices Patterns* (2018), 3.3; log tailing as Debezium's outbox
//! event router does it; transactional messages as in Apache RocketMQ's half messages and
//! check-back.
//!
//! # How it works
//!
//! A [`client`] sends a command, such as "pay order 7", to the [`service`]. The service must change the order in its
//! [`database`], and get an [`event`] about that to the [`broker`]. It can crash between any two [`message`]s.
//!
//! With the **outbox** it sends only one: the transaction that changes the order also writes the event into a table. A
//! [`relay`] reads these rows, by polling the table or tailing the database's log. It publishes each event, and deletes
//! the row when the broker has acknowledged it. If the relay crashes in between, the event is published again. The
//! broker, too, redelivers until it gets an acknowledgement. So a [`consumer`] keeps an **inbox** of applied events.
//!
//! Without the outbox the service makes a **dual write**, to the database and to the broker. A crash between the two
//! leaves a change without its event, or an event without its change.
//!
//! **Transactional messages** replace the table and the relay. The broker stores a hidden *half message*, the service
//! commits, and tells the broker to deliver or discard the message. A broker that hears nothing *checks back*, and the
//! service asks the database how the transaction has ended.
//!
//! # What it rests on
//!
//! Nodes may crash and messages may be lost or duplicated, but disks must survive. Each safeguard can be switched off:
//! the `outbox` itself, the inbox (`consumer_dedup`), publishing an order's events one at a time (`publish_in_order`),
//! waiting for uncommitted row numbers (`gap_check`), and giving all rows of an order to one relay (`order_locks`).
//!
//! `doc.md` says where this differs from its sources.

pub mod broker;
pub mod client;
pub mod consumer;
pub mod database;
pub mod event;
pub mod message;
pub mod relay;
pub mod service;

use super::{BROKER, CLIENT, CONSUMER, DATABASE, SERVICE};
use super::{Context, DualWrite, Input, Metric, Mode, Outbox};
use broker::Broker;
use client::Client;
use common::client::Requests;
use common::spans::SpanContext;
use consumer::Consumer;
use database::Database;
use event::{Change, Command, Event, Order, Step};
use kernel::history::{self, Call};
use kernel::vec_map::VecMap;
use message::{Message, Outcome, Row, TransactionId};
use pattern::ledger;
use pattern::prelude::*;
use relay::Relay;
use service::Service;

/// The most rows or events that one message carries.
pub(super) const BATCH: usize = 8;

timers! {
    pub enum Timer {
        /// A client has had no response to its command.
        Request = "request timeout";
        /// A client's next automatic command is due.
        Workload = "next command";
        /// The database has not responded to the service.
        Database = "database timeout";
        /// The broker has not responded to the service.
        Broker = "broker timeout";
        /// The relay's next poll is due.
        Poll = "relay interval", ring;
        /// The consumer of this number has not acknowledged what was delivered.
        Redelivery(u16) = "redelivery timeout";
        /// The broker asks for the outcome of its half messages.
        CheckBack = "check-back", ring;
        /// A consumer has processed what it was delivered.
        Processing = "processing", ring;
        /// The relay has had no response to publishing or deleting the row with this number.
        Row(u32) = "row timeout";
        /// An import commits its transaction.
        Import = "import", ring;
    }
}

/// How the service carries out a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Path {
    /// It commits the change and its event together.
    Outbox,
    /// The two orders of a dual write.
    CommitFirst,
    PublishFirst,
    /// It sends a half message to the broker, commits, and reports the result to the broker.
    Transactional,
}

impl Outbox {
    pub(super) fn path(&self) -> Path {
        match (self.outbox, self.mode, self.dual_write) {
            (false, _, DualWrite::CommitFirst) => Path::CommitFirst,
            (false, _, DualWrite::PublishFirst) => Path::PublishFirst,
            (true, Mode::TransactionalMessages, _) => Path::Transactional,
            (true, _, _) => Path::Outbox,
        }
    }

    /// Whether the relay reads on from a position in the rows. Otherwise it reads the oldest, and deletes each one.
    pub(super) fn has_position(&self) -> bool {
        matches!(self.mode, Mode::LogTailing | Mode::PollingByNumber)
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    Client(Client),
    Service(Service),
    Database(Database),
    Broker(Broker),
    Consumer(Consumer),
    Relay(Relay),
}

/// What survives a crash. Each role uses its own part.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The number of a client's last command, of the service's last transaction, or of a relay's session.
    pub(super) serial: u32,
    /// How many automatic commands a client has sent.
    automatic: u32,
    pub(super) tables: database::Tables,
    pub(super) topic: broker::Topic,
    pub(super) inbox: consumer::Inbox,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            CLIENT => Node::Client(Client::boot(cx)),
            SERVICE => Node::Service(Service::default()),
            DATABASE => Node::Database(Database::boot(cx)),
            BROKER => Node::Broker(Broker::boot(cx)),
            CONSUMER => Node::Consumer(Consumer::default()),
            _ => Node::Relay(Relay::boot(cx)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Client(client) => client.on_message(message, cx),
            Node::Service(service) => service.on_message(from, message, cx),
            Node::Database(database) => database.on_message(from, message, cx),
            Node::Broker(broker) => broker.on_message(from, message, cx),
            Node::Consumer(consumer) => consumer.on_message(message, cx),
            Node::Relay(relay) => relay.on_message(message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Client(client), Timer::Request) => client.send_command(cx),
            (Node::Client(client), Timer::Workload) => client.on_workload(cx),
            (Node::Service(service), Timer::Database | Timer::Broker) => service.send_request(cx),
            (Node::Database(database), Timer::Import) => database.finish_import(cx),
            (Node::Broker(broker), Timer::Redelivery(consumer)) => broker.redeliver(consumer, cx),
            (Node::Broker(_), Timer::CheckBack) => broker::check_back(cx),
            (Node::Consumer(consumer), Timer::Processing) => consumer.finish(cx),
            (Node::Relay(relay), Timer::Poll) => relay.ask_for_rows(cx),
            (Node::Relay(relay), Timer::Row(number)) => relay.on_row_timeout(number, cx),
            _ => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        let change = match *input {
            Input::Place(order) | Input::Import(order) => Change { order, step: Step::Placed },
            Input::Pay(order) => Change { order, step: Step::Paid },
            Input::Ship(order) => Change { order, step: Step::Shipped },
        };
        match (self, input) {
            (Node::Database(database), Input::Import(_)) => database.begin_import(change, cx),
            (_, Input::Import(_)) => cx.note("only the database has imports"),
            (Node::Client(client), _) => client.enqueue(change, cx),
            _ => cx.note("takes no commands by hand: give it to a client"),
        }
    }
}
