//! Distributed tracing: the work that one request causes in many services, recorded as one tree of spans.
//!
//! After B. Sigelman et al., *Dapper, a Large-Scale Distributed Systems Tracing Infrastructure* (Google 2010), and the
//! W3C recommendation *Trace Context* (2021). `doc.md` says where this differs from them.
//!
//! # How it works
//!
//! A [`client`] asks a gateway for a profile. The gateway calls a user service, which asks a cache and, after a miss, a
//! database. Then it calls an authentication service, which extends the session in Redis. All six are the same kind of
//! [`service`], each with its own plan of calls. A call that times out fails the whole request, and nobody retries.
//!
//! A service opens a **span** for each call that it handles, and a child span for each call that it makes. To link the
//! spans of different machines, every call carries the [`TraceContext`]: the id of the trace, and of the parent span.
//! The gateway creates the context, and decides once whether the trace is recorded: **head sampling**. All others pass
//! on what they were given, including the **baggage**, which here says for which user the work is done.
//!
//! # What it rests on
//!
//! Every service has to cooperate, which three safeguards stand for. Without `propagates`, calls carry no context, and
//! each service starts its own trace. Without `samples_at_head`, each samples for itself, and traces have gaps. Without
//! `awaits_calls`, a service responds before its last call has ended, so a child span outlives its parent. Nothing
//! corrects clock skew, so a span can seem to start before its parent.

pub mod client;
pub mod service;

use super::{AUTH, CACHE, CLIENT, DATABASE, GATEWAY, REDIS, USER};
use super::{Context, Input, Metric, Tracing};
use common::unhashed::Unhashed;
use kernel::ids::SpanId;
use pattern::prelude::*;
use {client::Client, service::Service};

/// What travels with a call, as W3C's `traceparent` and `baggage` headers do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct TraceContext {
    /// The id of the trace, which is random.
    pub trace: u32,
    /// The caller's span, if the caller records one.
    pub parent: Option<SpanId>,
    /// Whether the spans of this trace are recorded.
    pub sampled: bool,
    /// Baggage: the user for whom the work is done.
    pub user: Option<u16>,
}

/// Identifies a client's request, so that the checks can tell what belongs together. Services only pass it on, except
/// that the gateway takes the client for the user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Request {
    /// The client's index among the clients.
    pub client: u16,
    /// The number of the client's request, from 1.
    pub number: u32,
}

choices! {
    /// The operation that is called, with the name of its span: of the gateway, the authentication service, Redis,
    /// the user service, the cache and the database, in this order.
    pub enum Work {
        Get = "GET /profile";
        Authorize = "authorize";
        Session = "extend session";
        Profile = "profile";
        Look = "cache get";
        Query = "SELECT user";
    }
}

// Each message has its glyph and tone in the picture.
messages! {
    /// A message. All carry the number that the caller has for the job.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
    pub enum Message as Kind {
        /// A client or a service calls a service, and passes on the trace context.
        Call {
            /// The caller's number.
            job: u32,
            /// What is asked for.
            work: Work,
            /// For which request.
            request: Request,
            /// In which trace, if the caller says so.
            context: Option<TraceContext>,
        }, Square, Leading;
        /// A service has completed the call.
        Response {
            /// The caller's number.
            job: u32,
            /// Whether the cache knew the answer; true for all others.
            hit: bool,
        }, HollowSquare, Good;
        /// A service gives up, because one of its own calls has timed out.
        Failure {
            /// The caller's number.
            job: u32,
        }, BarredRing, Bad;
    }
}

timers! {
    pub enum Timer {
        /// A service has finished its own work on the job with this number.
        Work(u32) = "work", ring;
        /// The call that this job has made has had no response.
        Call(u32) = "call timeout";
        /// A client's request has had no response.
        Request = "patience";
        Next = "next request";
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    Service(Service),
    Client(Client),
}

/// What survives a crash: the number of a client's last request or a service's last job, so that a late response
/// matches no new one.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    pub(super) requests: u32,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            CLIENT => Node::Client(Client::boot(cx)),
            role => Node::Service(Service::new(role)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Service(service) => service.on_message(from, message, cx),
            Node::Client(client) => client.on_message(message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Service(service), Timer::Work(job)) => service.on_work_done(job, cx),
            (Node::Service(service), Timer::Call(job)) => service.on_call_timeout(job, cx),
            (Node::Client(client), Timer::Next) => client.on_workload(cx),
            (Node::Client(client), Timer::Request) => _ = client.end_request(false, cx),
            _ => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        if let (Node::Client(client), Input::Get) = (self, input) {
            client.send_request(cx);
        }
    }
}
