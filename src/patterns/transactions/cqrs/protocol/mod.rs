//! CQRS (command query responsibility segregation): one model takes the commands, and others serve the queries.
//!
//! After G. Young, *CQRS Documents* (2010), and M. Fowler, *CQRS* (2011).
//!
//! # How it works
//!
//! The **clients** of a shop send commands (deliver, sell) to the **write model**. It rejects a sale that exceeds the
//! stock, and otherwise appends an event to its log. Clients retry after a timeout, so the write model also stores the
//! result of each client's last command, and executes no command twice.
//!
//! Clients send queries to **read models**, whose rows are ready to display. A *projection* computes these rows from
//! the events: each read model polls for the events after its position in the log, and applies them. Until it has, its
//! responses are stale. If there are no read models, the write model serves the queries too.
//!
//! A read model holds nothing that is not in the log, so it can be **rebuilt** by replaying the log into new rows.
//!
//! # What it rests on
//!
//! Nodes may crash, and messages may be lost or duplicated, but the log and the rows are on disk. There are three
//! safeguards. Read models pull events (`follow`), because an event that is pushed once can be lost. They store their
//! position atomically with their rows (`position`), or they would apply events again after a crash. And they serve
//! the old rows until a rebuild is complete (`beside`), or queries would go back in time.
//!
//! This file passes each event to a [`client`] or a [`server`]; [`shop`] has the events and the projection. `doc.md`
//! says where the protocol differs from its sources.

pub(super) mod client;
pub(super) mod server;
pub(super) mod shop;

use super::{CLIENT, Context, Input, Metric, WRITER};
use crate::shared::event_store::{EventStore, Recorded};
use client::Client;
use common::unhashed::Unhashed;
use kernel::history::Key;
use kernel::ids::OpId;
use kernel::vec_map::VecMap;
use pattern::prelude::*;
use server::Server;
use shop::{Entry, Event, Product, Rows};

// A response to a client begins with the id of its request. Log positions count events, so the first one is at 1.
messages! {
    /// A message between clients and servers, or between the models.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A client sends a command to the write model, or a query to a read model.
        Request(Request), Square, Trying;
        /// The command has become the event at this position of the log.
        Accepted(u32, u32), HollowSquare, Good;
        /// The command is rejected: there is not enough stock.
        Refused(u32), BarredRing, Bad;
        /// The response to a query: a row, and the position of the last event that it includes.
        Row(u32, u32, Product), HollowSquare, Quiet;
        /// A read model asks for the events after a position.
        Follow(u32), Dot, Quiet;
        /// The next events after that position.
        Events(u32, Vec<Recorded<Key, Entry>>), Dart, Leading;
        /// Without following the log: the write model tells a read model of an event, once.
        Published(u32, Key, Entry), Dart, Leading;
    }
}

/// A command or a query.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Request {
    /// Grows with each request of a client, and stays the same in a retry.
    pub(super) id: u32,
    pub(super) product: Key,
    /// The event that a command asks for; `None` for a query.
    pub(super) event: Option<Event>,
    /// The operation in the history, for the checks.
    pub(super) op: Unhashed<OpId>,
}

timers! {
    pub enum Timer {
        /// A client has had no response.
        Request = "request timeout";
        /// The next request is due.
        Workload = "next request";
        /// A server finishes its current request.
        Work = "service time", ring;
        /// A read model asks for new events.
        Follow = "projection lag", ring;
        /// The write model publishes what it has committed.
        Publish = "publication";
    }
}

/// What a running machine keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// A client.
    Client(Client),
    /// The write model.
    Writer(Server),
    /// A read model.
    Reader(Server),
}

/// What survives a crash. All that one handler writes is one transaction.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// At a client: how many requests it has sent, including retries, so that it reuses no id after a restart.
    sent: u32,
    /// At a server: the products, with the log position of the last event that they include.
    pub(super) rows: Rows,
    /// At the write model: all events, in one stream for each product.
    pub(super) log: EventStore<Key, Entry>,
    /// At the write model: the id of each client's last command, and the position of its event if it was accepted.
    handled: VecMap<NodeId, (u32, Option<u32>)>,
    /// At a read model: the new rows, while a rebuild is under way.
    pub(super) rebuilt: Option<Rows>,
    /// At a read model: its log position at the last poll. It resumes from here if the safeguard `position` is off.
    checkpoint: u32,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            CLIENT => Node::Client(Client::boot(cx)),
            WRITER => Node::Writer(Server::boot(cx)),
            _ => Node::Reader(Server::boot(cx)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Client(client) => client.on_message(message, cx),
            Node::Writer(server) | Node::Reader(server) => server.on_message(from, message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Client(client), Timer::Request) => client.send_request(cx),
            (Node::Client(client), Timer::Workload) => client.on_workload(cx),
            (Node::Writer(server) | Node::Reader(server), Timer::Work) => server.finish(cx),
            (Node::Reader(server), Timer::Follow) => server.poll(cx),
            (Node::Writer(server), Timer::Publish) => server.publish(cx),
            _ => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match (self, *input) {
            (Node::Client(client), Input::Show(key)) => client.enqueue(key, None, cx),
            (Node::Client(client), Input::Deliver(key, event) | Input::Sell(key, event)) => {
                client.enqueue(key, Some(event), cx);
            }
            (Node::Reader(server), Input::Rebuild) => server.rebuild(cx),
            _ => cx.note("cannot do this"),
        }
    }
}
