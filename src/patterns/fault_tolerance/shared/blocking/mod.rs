//! Services whose threads block on calls to other services, and their users. The patterns timeout, bulkhead and
//! cascading failure share this protocol.
//!
//! A **user** sends requests to the first **service**. A request holds one thread of a service from start to end: the
//! thread works for a while, calls the next service if there is one, and is blocked until that responds. A request
//! that finds no free thread in its pool queues, or is rejected if the queue is full. So when a service hangs, every
//! service before it runs out of threads.
//!
//! A pattern implements [`Blocking`] to choose the remedies: separate pools, timeouts, deadlines, cancellation and
//! circuit breakers. This file passes each event to `service.rs` or `user.rs`.

pub(crate) mod figure;
pub(crate) mod liveness;
mod service;
mod user;
pub(crate) mod view;

pub use service::{Job, Service};
pub use user::User;

use std::hash::{Hash, Hasher};

use common::breaker::Config;
use common::pool::Pool;
use common::spans::SpanContext;
use common::unhashed::Unhashed;
use kernel::ids::OpId;
use pattern::context::Context;
use pattern::declare::MessageKind;
use pattern::prelude::*;
use user::Ending;

/// The service that users ask.
pub(crate) const FIRST: NodeId = NodeId(0);

/// A pattern whose nodes are such services, followed by their users.
pub trait Blocking: Pattern<Node = Node, Disk = Disk, Msg = Message, Timer = Timer> {
    /// The names of the kinds of request. The first user always asks for the first kind, and so on in turn.
    const WANTED: &'static [&'static str];

    /// How often each user makes a request, and how long it waits for the response.
    fn users(&self) -> (Duration, Duration);

    /// The pools of a service: their names, their threads, and how many requests can wait for one.
    fn pools(&self, service: NodeId) -> Vec<(&'static str, u16, u16)>;

    /// How a service handles a kind of request, which is an index into [`Blocking::WANTED`].
    fn terms(&self, service: NodeId, kind: u8) -> RequestPolicy;

    /// Whether a user or a service that stops waiting sends [`Message::Cancel`].
    fn sends_cancellations(&self) -> bool {
        false
    }
}

/// How a service handles a request.
#[derive(Clone, Copy, Debug)]
pub struct RequestPolicy {
    /// The index of the pool from which the request takes its thread.
    pub pool: usize,
    /// The range of the time for which the thread works on it.
    pub work: (Duration, Duration),
    /// That time while the service is slow.
    pub slow: Duration,
    /// The service that the thread calls after its own work.
    pub next: Option<NodeId>,
    /// How long the request may take, queue included.
    pub timeout: Option<Duration>,
    /// Whether the caller's deadline replaces that timeout.
    pub deadline: bool,
    /// Whether a timeout ends the work, or only sends the caller an error.
    pub cancels: bool,
    /// The circuit breaker before the next service, and whether the service obeys it.
    pub breaker: Option<(Config, bool)>,
    /// Which of the four `Busy` metrics counts the threads with such requests.
    pub gauge: usize,
}

messages! {
    /// A message between users and services.
    #[derive(Clone, Copy, Debug)]
    pub enum Message as Kind {
        /// A user or a service calls a service, and waits for the response.
        Request(Request), Dart, Leading;
        /// The service has completed the request.
        Response(u32), Ring, Good;
        /// The request was rejected or timed out, or a dependency has failed (503, 504).
        Error(u32), BarredRing, Bad;
        /// A user or a service has stopped waiting, and tells the next service to drop the request.
        Cancel(u32), Diamond, Trying;
    }
}

impl Kind {
    /// The kinds of a pattern that sends no cancellations.
    pub const WITHOUT_CANCEL: &'static [MessageKind] = Kind::ALL.split_at(Kind::Cancel as usize).0;
}

/// Stored links hold digests of exactly these words. A derived hash would number the variants differently.
impl Hash for Message {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self {
            Message::Request(request) => (0u8, request).hash(state),
            Message::Response(id) => (1u8, id).hash(state),
            Message::Error(id) => (2u8, id).hash(state),
            Message::Cancel(id) => (u8::MAX, id).hash(state),
        }
    }
}

#[derive(Clone, Copy, Debug, Hash)]
pub struct Request {
    /// The request's number at its sender, which the response repeats.
    pub(crate) id: u32,
    /// An index into [`Blocking::WANTED`].
    kind: u8,
    /// How much longer the sender waits. The deadline travels as a duration, because clocks differ.
    pub(crate) remaining: Unhashed<Duration>,
    pub(crate) origin: Unhashed<Origin>,
    trace: SpanContext,
}

/// Where a request comes from, for checks. Services decide nothing by it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Origin {
    pub(crate) op: OpId,
    pub(crate) user: NodeId,
    /// When the user times out, by the user's clock.
    pub(crate) due: Time,
    /// How long the request has been at services, by their clocks.
    pub(crate) spent: Duration,
}

timers! {
    pub enum Timer {
        /// A service's thread has done its own part of this request.
        Work(u32) = "own work";
        /// This request has taken too long, at a service or at its user.
        Timeout(u32) = "timeout";
        /// A user's next request is due.
        Workload = "next request";
    }
}

states! {
    /// Whether a service has threads for further requests.
    pub enum Threads {
        Available = "Accepting": Quiet at (20, 50);
        Exhausted: Bad at (80, 50);
    }
    moves {
        Available -> Exhausted: "all threads busy";
        Exhausted -> Available: "a thread is released";
    }
}

states! {
    /// What came of a user's last request.
    pub enum Outcome {
        Served: Good at (20, 50);
        /// An error, or no response.
        Failed: Bad at (80, 50);
    }
    moves {
        Served -> Failed: "error or timeout";
        Failed -> Served: "response";
    }
}

metrics! {
    /// What users and services measure. Responses count by kind of request, and threads by their policy's gauge.
    pub enum Metric {
        Served0 = "served, first kind";
        Served1 = "served, second kind";
        Served2 = "served, third kind";
        Failed = "requests with an error";
        Lost = "requests without an answer";
        Took = "time of a request", "ms";
        Busy0 = "busy threads, first";
        Busy1 = "busy threads, second";
        Busy2 = "busy threads, third";
        Busy3 = "busy threads, fourth";
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    Service(Service),
    User(User),
}

/// What survives a crash: the last number of a request, so that none is used twice.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    counter: u32,
}

/// Users are the nodes of the last role.
pub(crate) fn boot<P: Blocking>(cx: &mut Context<P>) -> Node {
    let is_user = usize::from(cx.role()) + 1 == cx.params().info().roles.len();
    if is_user { Node::User(User::boot(cx)) } else { Node::Service(Service::boot(cx)) }
}

pub(crate) fn on_message<P: Blocking>(
    node: &mut Node,
    from: NodeId,
    message: Message,
    cx: &mut Context<P>,
) {
    match (node, message) {
        (Node::Service(service), message) => service.on_message(from, message, cx),
        (Node::User(user), Message::Response(id)) => user.end(id, Ending::Served, cx),
        (Node::User(user), Message::Error(id)) => user.end(id, Ending::Error, cx),
        // Nobody sends these to a user.
        (Node::User(_), Message::Request(_) | Message::Cancel(_)) => {}
    }
}

pub(crate) fn on_timer<P: Blocking>(node: &mut Node, timer: Timer, cx: &mut Context<P>) {
    match (node, timer) {
        (Node::Service(service), timer) => service.on_timer(timer, cx),
        (Node::User(user), Timer::Timeout(id)) => user.end(id, Ending::GaveUp, cx),
        (Node::User(user), _) => user.on_workload(cx),
    }
}

impl Node {
    /// Makes a user send a request.
    pub fn ask<P: Blocking>(&mut self, cx: &mut Context<P>) {
        if let Node::User(user) = self {
            user.request(cx);
        }
    }

    /// Makes a service slow, or lets it recover.
    pub fn set_slow<P: Blocking>(&mut self, cx: &mut Context<P>, slow: bool) {
        if let Node::Service(service) = self {
            service.set_slow(slow, cx);
        }
    }
}
