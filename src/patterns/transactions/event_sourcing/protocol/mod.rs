//! Event sourcing: a bank account is stored as its history of events, and its balance is computed by replaying them.
//!
//! After M. Fowler, *Event Sourcing* (2005), and G. Young, *CQRS Documents* (2010), for streams, expected
//! versions and snapshots, and *Versioning in an Event Sourced System* (2017), for old schemas.
//!
//! # How it works
//!
//! The event **store** has an append-only *stream* for each account, whose length is the account's *version*. A
//! **service** that gets a command loads the stream, replays it, and either rejects the command or appends one event.
//! With the event it sends the version on which it decided. If the stream has grown since, the store reports a
//! conflict, and the service starts over (*optimistic concurrency*). A query only replays, perhaps up to a past time.
//!
//! After every few events a service saves a **snapshot** of the state, so that later loads need only the newer events.
//!
//! The services' code has three **releases**, which the input `deploy` steps through. Release 1 writes events in an
//! old schema, and releases 1 and 2 have a bug: they ignore fees. Release 3 replays the same events correctly.
//!
//! # What it rests on
//!
//! Events and snapshots are on the store's disk. Messages may be lost or duplicated: a service resends its request,
//! and the store recognises a command that it has appended already. There are three safeguards. The store checks the
//! `expected_version`, or two services could spend the same money. New releases translate old events (`upcasting`), or
//! they would skip them. And a release uses only its `own_snapshots`, or it would inherit the bugs of another.
//!
//! This file passes each event to a [`service`] or the [`store`]; [`account`] has the business rules. `doc.md` says
//! where the protocol differs from its sources.

pub(super) mod account;
pub(super) mod service;
pub(super) mod store;

use super::{Context, Input, Metric, SERVICE};
use crate::shared::event_store::EventStore;
use account::{Account, Command, Event};
use kernel::history::Key;
use kernel::vec_map::VecMap;
use pattern::prelude::*;
use service::Service;

// Each message but `Save` begins with the id of a request, which matches the response to it. A `Key` names an account.
messages! {
    /// A message between a service and the store.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A service needs the events of an account, perhaps only those until some time.
        Load(u32, Query), Wedge, Trying;
        /// The last snapshot, and all events after it.
        Events(u32, Account, Vec<Event>), Diamond, Good;
        /// A service has decided on a command, and sends the version that it expects.
        Append(u32, Key, Change), Dart, Leading;
        /// The event is stored, and the account has this version.
        Appended(u32, u32), Ring, Good;
        /// There are events that the service has not seen: it has to decide again.
        Conflict(u32), BarredRing, Bad;
        /// A service has computed a state that others can start from.
        Save(Key, Snapshot), Dart, Quiet;
    }
}

/// Which events a service needs.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Query {
    pub(super) account: Key,
    /// The service's release, which a snapshot must match.
    release: u16,
    /// For a temporal query: the time after which events are left out.
    pub(super) until: Option<Time>,
}

/// An event that a service wants to append.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Change {
    pub(super) event: Event,
    /// The id of the service's command, by which the store recognises a retry.
    pub(super) command: u32,
    /// The version on which the service has decided.
    pub(super) expected: u32,
}

/// An event as it is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Entry {
    pub(super) change: Change,
    /// When it was appended, by the store's clock.
    pub(super) at: Time,
    pub(super) service: NodeId,
}

/// The state of an account, as one release of the service has computed it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Snapshot {
    pub(super) release: u16,
    pub(super) state: Account,
}

/// A command for an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Order {
    pub(super) account: Key,
    pub(super) command: Command,
}

timers! {
    pub enum Timer {
        /// The store has not responded.
        Request = "request timeout", ring;
        /// The next command is due.
        Workload = "next command";
    }
}

/// What a running machine keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// An instance of the account service.
    Service(Service),
    /// The event store.
    Store,
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// At a service: the release that is installed.
    pub(super) release: u16,
    /// At a service: the last id of a command or request, so that a restarted service reuses none.
    last_id: u32,
    /// At the store: the events of all accounts.
    pub(super) events: EventStore<Key, Entry>,
    /// At the store: the last snapshot that it has received of each account.
    pub(super) snapshots: VecMap<Key, Snapshot>,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        if cx.role() == SERVICE { Node::Service(Service::boot(cx)) } else { Node::Store }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        self.clear_ended();
        match self {
            Node::Service(service) => service.on_message(message, cx),
            Node::Store => store::on_message(from, message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        self.clear_ended();
        match (self, timer) {
            (Node::Service(service), Timer::Request) => service.send_request(cx),
            (Node::Service(service), Timer::Workload) => service.on_workload(cx),
            (Node::Store, _) => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        self.clear_ended();
        let Node::Service(service) = self else {
            return cx.note("ignores the input: only services handle commands");
        };
        match *input {
            Input::Deploy => service.deploy(cx),
            Input::Open(order)
            | Input::Deposit(order)
            | Input::Withdraw(order)
            | Input::Charge(order)
            | Input::Balance(order) => service.enqueue(order, cx),
        }
    }

    /// Forgets what the previous handler has left for the checks.
    fn clear_ended(&mut self) {
        if let Node::Service(service) = self {
            service.ended.0 = None;
        }
    }
}
