//! Idempotency: a client retries a payment until it gets a response, and the account is charged only once.
//!
//! After B. Leach, *Designing robust and predictable APIs with idempotency* (Stripe, 2017) and
//! *Implementing Stripe-like Idempotency Keys in Postgres* (2017); the IETF draft *The
//! Idempotency-Key HTTP Header Field*; RFC 9110, 9.2.2 for the methods and 13.1 for preconditions.
//!
//! # How it works
//!
//! After a timeout, a 409 or a 503, a **client** retries at the next app **server**. Servers are stateless: the ledger
//! of charges and the keys are in one **store**, where each query is atomic. `strategy` says how to detect a retry:
//!
//! - **Idempotency key.** The client sends the same key with every attempt. A server *claims* it by inserting it if it
//!   is absent (`atomic`), does its work, and writes the charge and the response in one transaction
//!   (`response_with_charge`). A server that finds the key returns the stored response, or 409 while it is claimed, or
//!   422 if it came with another amount (`fingerprint`). A server that fails releases its claim (`errors_not_stored`).
//!   If it goes silent, another takes the claim over (`claims_expire`), and the store rejects the first one's charge.
//! - **Natural key.** An invoice number is inserted with the charge, under a unique constraint.
//! - **Version.** The client reads the account's version, and the charge applies only to that version. After a 412 the
//!   client reads again, and sees whether its payment was made.
//! - **Message deduplication.** Like a natural key, but ids expire, and the response lacks the charge's number.
//! - **None.** The HTTP method decides: repeating a PUT or DELETE changes nothing, but a POST or PATCH charges again.
//!
//! # What it rests on
//!
//! Nodes may crash, and messages may be lost or duplicated, but the store's disk must survive. The names in parentheses
//! are safeguards, as is `store_key`: keys must be stored at all. A retry that comes after `key_ttl` is a new payment.
//!
//! This file passes each event to a [`client`], a [`server`] or the [`store`], which exchange [`message`]s. `doc.md`
//! says where the protocol differs from its sources.

pub mod client;
pub mod message;
pub mod server;
pub mod store;

use super::{CLIENT, Context, Idempotency, Input, Method, Metric, SERVER, Strategy};
use client::Client;
use message::*;
use pattern::prelude::*;
use server::Server;
use store::{Books, Progress, Record, Settled};

/// The amount of a payment unless an input gives another, in dollars.
const USUAL: Amount = 100;

timers! {
    pub enum Timer {
        /// A client's request has timed out.
        Request = "request timeout", ring;
        /// A client has waited for long enough to retry.
        Retry = "retry", ring;
        /// A client's next automatic payment is due.
        Workload = "next payment";
        /// The store has not responded to a server.
        Store = "store timeout";
        /// A server has done its work on a request.
        Processing = "processing", ring;
        /// A server is free for the next request.
        Next = "next request";
    }
}

/// The volatile state of a running machine.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// Makes payments.
    Client(Client),
    /// Handles requests.
    Server(Server),
    /// Has the keys and the ledger, all of it on its disk.
    Store(store::State),
}

/// The data that survives a crash. Each role uses its own part.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// How many payments a client has begun, or requests a server, so that neither reuses a number after a restart.
    pub(super) serial: u32,
    /// How many automatic payments a client has made.
    automatic: u32,
    /// At the store: the ledger and the keys.
    pub(super) books: Books,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            CLIENT => Node::Client(Client::boot(cx)),
            SERVER => Node::Server(Server::default()),
            _ => {
                cx.measure(Metric::Charged, cx.disk.books.total());
                Node::Store(cx.disk.books.state())
            }
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match (self, message) {
            (Node::Client(client), Message::Response(response)) => client.on_response(response, cx),
            (Node::Server(server), Message::Request(request)) => server.enqueue(from, request, cx),
            (Node::Server(server), Message::Answer(answer)) => server.on_answer(answer, cx),
            (Node::Store(state), Message::Query(query)) => {
                store::on_query(cx, from, query);
                *state = cx.disk.books.state();
            }
            // These messages are for other roles.
            _ => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Client(client), Timer::Workload) => client.on_workload(cx),
            (Node::Client(client), Timer::Request) => client.back_off(cx),
            (Node::Client(client), Timer::Retry) => client.send_attempt(cx),
            // The store may or may not have carried out the query. The client's retry will find out.
            (Node::Server(server), Timer::Store) => server.respond(Status::Failed, cx),
            (Node::Server(server), Timer::Processing) => server.on_processed(cx),
            (Node::Server(server), Timer::Next) => server.start_next(cx),
            _ => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match (self, *input) {
            (Node::Client(client), Input::Pay(key)) => client.pay(key, USUAL, cx),
            (Node::Client(client), Input::PayAmount(key, amount)) => client.pay(key, amount, cx),
            (Node::Server(server), Input::Fail) => server.failing = true,
            (_, Input::Fail) => cx.note("ignores the input: only a server can fail a request"),
            _ => cx.note("ignores the input: only clients make payments"),
        }
    }
}

impl Idempotency {
    /// The strategy that servers and the store follow. A key that is not stored protects nothing.
    pub(super) fn strategy(&self) -> Strategy {
        match self.strategy {
            Strategy::Version => Strategy::Version,
            _ if !self.store_key => Strategy::None,
            strategy => strategy,
        }
    }

    /// Whether servers store the response for a key before they make the charge.
    pub(super) fn responds_early(&self) -> bool {
        self.strategy() == Strategy::IdempotencyKey && !self.response_with_charge
    }

    /// Whether requests contain something that identifies retries.
    pub(super) fn keyed(&self) -> bool {
        self.strategy != Strategy::None
    }

    /// The method by which payments are made.
    pub(super) fn method(&self) -> Method {
        match self.strategy {
            Strategy::None => self.method,
            Strategy::Version => Method::Put,
            _ => Method::Post,
        }
    }
}

impl Method {
    /// Whether repeating a request has no further effect (RFC 9110, 9.2.2).
    pub(super) fn idempotent(self) -> bool {
        matches!(self, Method::Put | Method::Delete | Method::Get)
    }
}
