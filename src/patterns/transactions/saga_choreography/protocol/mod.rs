//! Choreographed saga: a long transaction runs as a sequence of local ones, each triggered by the previous one's event.
//!
//! After H. Garcia-Molina and K. Salem, *Sagas* (1987), and C. Richardson, *Microservices Patterns* (2018),
//! section 4.2.1.
//!
//! # How it works
//!
//! Each [`service`] owns one step, and nobody coordinates them. A [`client`] resends Begin to the first service until
//! the saga has ended. That service commits its step, and publishes the event *Done* on the [`bus`]. The second service
//! subscribes to that event, commits its own step, publishes Done, and so on. The first service also subscribes to the
//! Done of all others. When it has them all, it tells the client that the saga is complete.
//!
//! A service that rejects its step publishes *Refused*. The service before it then **compensates**, which undoes its
//! step, and publishes *Undone*, which triggers the next compensation. When the first service has compensated, it
//! starts another attempt, or cancels the saga.
//!
//! # What it rests on
//!
//! A service writes a step and its event to disk together, and publishes the event from that **outbox** until the bus
//! confirms it. The bus stores the event, and redelivers it until each subscriber acknowledges it. So crashes and
//! losses only delay a saga, but events can arrive twice, and those of different services in any order.
//!
//! Four safeguards can be switched off. Services must ignore duplicates (`idempotence`), compensate the saga that an
//! event names (`correlation`), subscribe to the failure of their successor (`chain`), and stop retrying (`limit`).
//!
//! A saga has **no isolation**: a client that sends Look can see steps that will be compensated later.
//!
//! `doc.md` says where this differs from its sources.

pub(super) mod bus;
pub(super) mod client;
pub(super) mod service;

use super::{CLIENT, Context, FIRST, Input, Metric, SERVICE, SagaChoreography};
use client::Client;
use common::broker::{Delivery, Subscription, Topic};
use common::client::Requests;
use common::unhashed::Unhashed;
use kernel::vec_map::VecMap;
use pattern::prelude::*;
use service::{Effect, Service};

/// The correlation id of an event: the saga, and the attempt at it, counted from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Id {
    pub(super) saga: u32,
    pub(super) attempt: u16,
}

impl Id {
    pub(super) fn next_attempt(self) -> Id {
        Id { attempt: self.attempt.saturating_add(1), ..self }
    }
}

/// What a service has done with its step: committed, rejected or compensated it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum What {
    Done,
    Refused,
    Undone,
}

/// What a service publishes about its step of a saga.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Event {
    pub(super) id: Id,
    /// The publisher's step, counted from 0.
    pub(super) step: u16,
    pub(super) what: What,
}

/// A message. Its `u32` is the number of a saga, or after a `Subscription` the offset of an event. The `u8` of
/// `Progress` is a set of steps, with one bit for each.
#[derive(Clone, Copy, Debug, Hash)]
pub enum Message {
    Begin(u32),
    Ended { saga: u32, completed: bool },
    Publish(Event),
    Published(Event),
    Deliver(Event, Subscription, u32),
    Ack(Subscription, u32),
    Look(u32),
    Progress(u32, u8),
}

kinds! {
    /// The kinds of message.
    pub enum Kind of Message {
        /// A client requests a saga from the first service, and retries until it has ended.
        Message::Begin(_) => Begin, Square, Quiet;
        /// The first service has received the events of all steps.
        Message::Ended { completed: true, .. } => SagaComplete, HollowSquare, Good;
        /// The first service has compensated its step, which ends the saga.
        Message::Ended { completed: false, .. } => SagaCancelled, HollowSquare, Bad;
        /// A service has committed its step. The bus delivers the event to its subscribers.
        Message::Publish(Event { what: What::Done, .. })
        | Message::Deliver(Event { what: What::Done, .. }, ..) => Done = "StepDone", Dart, Good;
        /// A service has rejected its step, so the earlier steps must be compensated.
        Message::Publish(Event { what: What::Refused, .. })
        | Message::Deliver(Event { what: What::Refused, .. }, ..) => Refused = "StepRefused", Dart, Bad;
        /// A service has compensated its step, which triggers the compensation of the previous one.
        Message::Publish(_) | Message::Deliver(..) => Undone = "StepUndone", Diamond, Bad;
        /// The bus has stored an event.
        Message::Published(_) => Published, Ring, Quiet;
        /// A service has handled an event, so the bus need not redeliver it.
        Message::Ack(..) => Ack, Dot, Quiet;
        /// A client reads the progress of its saga.
        Message::Look(_) => Look, Wedge, Quiet;
        /// The first service reports the steps that it knows of.
        Message::Progress(..) => Progress, HollowSquare, Quiet;
    }
}

timers! {
    pub enum Timer {
        /// A service has not acknowledged an event.
        Redelivery(Subscription) = "redelivery timeout";
        /// A service finishes handling an event.
        Work = "work", ring;
        /// The bus has not confirmed an event, or a client’s saga has not ended.
        Answer = "answer timeout";
        /// A client's next saga is due.
        Workload = "next saga";
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    Client(Client),
    Service(Service),
    Bus(bus::State),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// At a client: how many sagas it has requested.
    pub(super) serial: u32,
    /// At a service: what it has done in each attempt.
    pub(super) effects: VecMap<Id, Effect>,
    /// At a service: the events that the bus has not confirmed.
    pub(super) outbox: Vec<Event>,
    /// At the first service: all sagas, by their numbers.
    pub(super) sagas: VecMap<u32, Saga>,
    /// At the first service: an index of the sagas that have no outcome.
    open: VecMap<u32, ()>,
    /// At the first service: the steps that it knows to be done, with one bit for each.
    pub(super) heard: VecMap<Id, u8>,
    /// At the bus: a partition for each service's events, and a consumer group for each service.
    pub(super) topic: Topic<Event>,
}

#[derive(Clone, Debug, Hash)]
pub(super) struct Saga {
    client: NodeId,
    /// `None` until the saga has ended; then whether it has completed.
    pub(super) outcome: Option<bool>,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            CLIENT => Node::Client(Client::boot(cx)),
            FIRST | SERVICE => Node::Service(Service::boot(cx)),
            _ => Node::Bus(bus::boot(cx)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Client(client) => client.on_message(cx, message),
            Node::Service(service) => service.on_message(cx, from, message),
            Node::Bus(state) => *state = bus::on_message(from, message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Client(client), Timer::Workload) => client.on_workload(cx),
            (Node::Client(client), _) => client.ask(cx),
            (Node::Service(service), Timer::Work) => service.finish(cx),
            (Node::Service(_), _) => service::publish(cx),
            (Node::Bus(state), Timer::Redelivery(to)) => *state = bus::redeliver(to, cx),
            (Node::Bus(_), _) => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match (self, input) {
            (Node::Client(client), Input::Begin) => client.add(cx),
            (Node::Client(_), Input::Look) => client::look(cx),
            (Node::Service(service), Input::Refuse) => service.refuses = true,
            (_, Input::Begin | Input::Look) => cx.note("only clients ask for sagas"),
            (_, Input::Refuse) => cx.note("only services take steps"),
        }
    }
}

impl SagaChoreography {
    /// The steps whose services subscribe to an event. These subscriptions are the whole choreography.
    pub(super) fn subscribers(&self, event: Event) -> impl Iterator<Item = u16> {
        (0..self.services).filter(move |&step| {
            let is_first_tracking = step == 0 && event.step > 0;
            match event.what {
                What::Done => step == event.step + 1 || is_first_tracking,
                What::Refused | What::Undone if self.chain => step + 1 == event.step,
                // Without the safeguard, only the first service learns of a failure. The steps between stay in effect.
                What::Refused => is_first_tracking,
                What::Undone => false,
            }
        })
    }
}
