//! Orchestrated saga: one process with a log runs a long transaction as a sequence of local ones.
//!
//! After H. Garcia-Molina and K. Salem, *Sagas* (1987), cited by section, and C. Richardson, *Microservices Patterns*
//! (2018), chapter 4.
//!
//! # How it works
//!
//! A saga is a sequence of **steps** T1, T2, … Tn, one at each [`service`]. Each step has a **compensation** C1, C2, …
//! that undoes it in business terms, as a refund undoes a payment. A [`client`] sends Begin to the [`orchestrator`],
//! which requests one step after another. If all commit, the saga is completed. If one is rejected, or still times out
//! after some retries, the orchestrator compensates in reverse order, retrying each until it succeeds (section 2).
//!
//! A saga may have a **pivot**, its point of no return. Later steps are retried until they succeed.
//!
//! The orchestrator writes each result to its **saga log** before it acts on it (section 5). After a crash it replays
//! the log, and continues or compensates the unfinished sagas, as the parameter `recovery` says (sections 5 and 6).
//!
//! # What it rests on
//!
//! Nodes may crash, and messages may be lost, late or duplicated, but disks must survive. Services store what they have
//! done for each saga, which makes steps and compensations **idempotent**. A step without a response is **in doubt**:
//! it may have run, or may still run. So it is compensated too, and its service rejects it if it arrives later.
//! These rules are safeguards that can be switched off; each is explained where it is used.
//!
//! A saga has **no isolation**: each step is visible as soon as it commits, which a client can see with Look.
//!
//! `doc.md` says where this differs from its sources.

pub mod client;
pub mod orchestrator;
pub mod service;

use super::properties::Step;
use super::{
    Context, Input, Metric, ORCHESTRATOR, Recovery, SERVICE, SagaOrchestration, THE_ORCHESTRATOR,
};
use client::Client;
use common::spans::SpanContext;
use common::unhashed::Unhashed;
use kernel::ids::OpId;
use kernel::vec_map::VecMap;
use orchestrator::{Orchestrator, Record};
use pattern::prelude::*;
use service::{Effect, Service};

/// A saga's number, which its client chooses. A saga has one step at each service, so this is its idempotency key too.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Saga(pub u32);

/// A message, explained by its [`Kind`]. `op` is the client's operation in the history; `SpanContext` is for tracing.
#[derive(Clone, Debug, Hash)]
pub enum Message {
    Begin { saga: Saga, op: OpId },
    Outcome { saga: Saga, completed: bool },
    Execute(Saga, SpanContext),
    Executed(Saga),
    Refused(Saga),
    Compensate(Saga, SpanContext),
    Compensated(Saga),
    CompensationFailed(Saga),
    Look(Saga),
    StepState { saga: Saga, there: bool },
}

kinds! {
    /// The kinds of message.
    pub enum Kind of Message {
        /// A client asks the orchestrator for a saga.
        Message::Begin { .. } => Begin, Square, Quiet;
        /// The orchestrator tells the client that every step has committed.
        Message::Outcome { completed: true, .. } => Completed, HollowSquare, Good;
        /// The orchestrator tells the client that the saga failed and was compensated.
        Message::Outcome { completed: false, .. } => RolledBack, HollowSquare, Bad;
        /// The orchestrator requests a step from a service, and retries after a timeout.
        Message::Execute(..) => Execute, Dart, Leading;
        /// A service has committed its step, which is now visible to everyone.
        Message::Executed(_) => Executed, Ring, Good;
        /// A service rejects its step: it cannot execute it, or the saga was already compensated.
        Message::Refused(_) => Refused, BarredRing, Bad;
        /// The orchestrator requests a compensation, and retries until it succeeds.
        Message::Compensate(..) => Compensate, Diamond, Bad;
        /// A service has compensated its step, or never executed it and no longer will.
        Message::Compensated(_) => Compensated, Ring, Quiet;
        /// A compensation has failed, and will be retried.
        Message::CompensationFailed(_) => CompensationFailed, BarredRing, Trying;
        /// A client reads the effect of its saga at a service.
        Message::Look(_) => Look, Wedge, Quiet;
        /// A service reports its committed data, even if the saga is still running.
        Message::StepState { .. } => StepState, Dot, Quiet;
    }
}

timers! {
    pub enum Timer {
        /// The orchestrator has had no response to a step or a compensation.
        Step(Saga) = "step timeout", ring;
        /// A service finishes the job with this number.
        Work(u32) = "work", ring;
        /// A client was not informed how its saga ended.
        Request(Saga) = "request timeout";
        /// A client's next saga is due.
        Workload = "next saga";
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    Orchestrator(Orchestrator),
    Service(Service),
    Client(Client),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// At the orchestrator: the saga log.
    pub(super) log: Vec<Record>,
    /// At a service: what it has done for each saga.
    pub(super) effects: VecMap<Saga, Effect>,
    /// At a service: its committed transactions in order, each with its saga and whether it is a compensation.
    pub(super) ledger: Vec<(Saga, bool)>,
    /// At a client: how many sagas it has requested, so that no number is used twice.
    pub(super) serial: u32,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            ORCHESTRATOR => Node::Orchestrator(Orchestrator::boot(cx)),
            SERVICE => Node::Service(Service::boot(cx)),
            _ => Node::Client(Client::boot(cx)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        self.clear_reports();
        match self {
            Node::Orchestrator(orchestrator) => orchestrator.on_message(from, message, cx),
            Node::Service(service) => service.on_message(from, message, cx),
            Node::Client(client) => client.on_message(from, message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        use Node::{Client, Orchestrator, Service};

        self.clear_reports();
        match (self, timer) {
            (Orchestrator(orchestrator), Timer::Step(saga)) => orchestrator.on_timeout(saga, cx),
            (Service(service), Timer::Work(job)) => service.finish(job, cx),
            (Client(client), Timer::Request(saga)) => client.on_timeout(saga, cx),
            (Client(client), Timer::Workload) => client.on_workload(cx),
            _ => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        self.clear_reports();
        match (self, input) {
            (Node::Client(client), Input::Begin) => client.enqueue(cx),
            (Node::Client(client), Input::Look) => client.look(cx),
            (Node::Service(service), Input::Refuse) => service.rejects_next_step = true,
            (Node::Service(service), Input::Stumble) => service.fails_next_compensation = true,
            (_, Input::Begin | Input::Look) => cx.note("only clients do that"),
            (_, Input::Refuse | Input::Stumble) => cx.note("only services do that"),
        }
    }

    /// What the node did in its latest event. The checks and the figure read this; the protocol does not.
    pub(super) fn reports(&self) -> &[Step] {
        match self {
            Node::Orchestrator(orchestrator) => &orchestrator.reports.0,
            Node::Service(service) => &service.reports.0,
            Node::Client(client) => &client.reports.0,
        }
    }

    fn clear_reports(&mut self) {
        match self {
            Node::Orchestrator(orchestrator) => orchestrator.reports.0.clear(),
            Node::Service(service) => service.reports.0.clear(),
            Node::Client(client) => client.reports.0.clear(),
        }
    }
}

impl SagaOrchestration {
    /// Whether a step comes after the pivot, and is retried until it succeeds. `pivot` counts from 1, `step` from 0.
    /// Without the safeguard `retriable`, a failure of such a step compensates the pivot.
    pub(super) fn is_retriable(&self, step: u8) -> bool {
        self.retriable && self.pivot > 0 && u16::from(step) >= self.pivot
    }

    /// Whether the saga can turn back even if this step has committed, which it cannot from the pivot on.
    pub(super) fn is_compensatable(&self, step: u8) -> bool {
        !self.is_retriable(step + 1)
    }
}
