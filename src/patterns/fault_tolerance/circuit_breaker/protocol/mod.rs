//! Circuit breaker: a caller stops calling a failing dependency, and probes occasionally to detect its recovery.
//!
//! After M. Nygard, *Release It!* (2007; second edition 2018, chapters 4 and 5).
//!
//! # How it works
//!
//! **Users** ask the [`caller`] for pages, which it serves by itself, and for orders, which need a call to the
//! [`dependency`]. Each request takes one of the caller's threads, queues for one, or is rejected if the queue is
//! full. A thread is blocked until its call ends, so a dependency that hangs takes one thread after the other, and
//! then pages fail too. To prevent that, the caller asks a **breaker** ([`common::breaker`]) before each call, and
//! reports the result to it afterwards. An error, a timeout and a slow response count as failures.
//!
//! - **Closed**: calls pass. Several consecutive failures, or a high rate of them in a window, open the circuit.
//! - **Open**: orders fail fast, without a call, so no thread waits. After the reset timeout the circuit is half-open.
//! - **Half-open**: a few calls pass as *probes*, and the others fail fast. The circuit closes when enough probes have
//!   succeeded. It opens again when one fails or, optionally, when it has been half-open for too long.
//!
//! An order that fails may get a [`fallback`] instead of an error: a default value, a cached response, or a place in
//! a queue on the caller's disk, from which it is sent later. The breaker is in memory, and restarts closed.
//!
//! # What it rests on
//!
//! Each of these safeguards can be switched off, as can the breaker itself. Calls have a *timeout*, because the breaker
//! learns only of calls that end. The *probe limit* keeps the full load off a dependency that has barely recovered.
//! Every change of state begins a new *generation*, and a result counts only in the generation of its call, because a
//! late result says nothing about the dependency's present health; nor does a late success close an open circuit. A
//! single failed probe *reopens* the circuit, which could otherwise be stuck half-open with no probes left. *Client
//! errors* (4xx) do not count, or a few bad requests would open the circuit for all users. A queued order keeps its
//! *request id*, so that the dependency executes it only once. And the caller *reports* all three states to operators.
//!
//! This file passes each event to the node's role. `doc.md` says where the protocol differs from its sources.

pub mod caller;
pub mod dependency;
pub(super) mod fallback;
pub mod message;
pub mod user;

use super::{CALLER, CircuitBreaker, Context, DEPENDENCY, Fallback, Input, Metric};
use caller::Caller;
use common::pool::{Admission, Pool};
use common::spans::SpanContext;
use common::unhashed::Unhashed;
use dependency::{Dependency, Health};
use message::{Answer, Message, RequestId};
use pattern::ledger;
use pattern::prelude::*;
use user::User;

pub(super) const THE_CALLER: NodeId = NodeId(0);
pub(super) const THE_DEPENDENCY: NodeId = NodeId(1);

// `ring` shows a timer as a dial at its node.
timers! {
    pub enum Timer {
        /// The circuit has been open for long enough.
        Reset = "reset timeout", ring;
        /// The caller has had no response to this call.
        Call(u32) = "call timeout";
        /// This thread of the caller has finished a page.
        Thread(u16) = "page made";
        /// This worker of the dependency has finished a call.
        Service(u16) = "service time";
        /// A user has had no response to this request.
        Patience(u32) = "patience";
        /// A user's next request is due.
        Workload = "next request";
        /// The circuit has been half-open for too long.
        HalfOpen = "half-open limit", ring;
        /// The caller may resend a queued order that has failed.
        Replay = "next replay";
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    Caller(Caller),
    Dependency(Dependency),
    User(User),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The number of a user's last request or of the caller's last call, so that none is used twice.
    pub(super) counter: u32,
    /// At the caller: the orders in the fallback queue.
    pub(super) deferred: fallback::Deferred,
    /// At the dependency: the ids of the orders that it has executed, if the caller has a fallback queue.
    pub(super) executed: dependency::IdSet,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            CALLER => Node::Caller(Caller::boot(cx)),
            DEPENDENCY => Node::Dependency(Dependency::boot(cx)),
            _ => Node::User(User::boot(cx)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match (self, message) {
            (Node::Caller(caller), message) => caller.on_message(from, message, cx),
            (Node::Dependency(dependency), Message::Call { number, .. }) => {
                dependency.on_call(from, number, RequestId::of_first_call(number), cx);
            }
            (Node::Dependency(dependency), Message::Replay(number, id)) => {
                dependency.on_call(from, number, id, cx)
            }
            (Node::User(user), Message::Response(number, answer)) => {
                user.on_response(number, answer, cx)
            }
            // All other messages are for the caller.
            (Node::Dependency(_) | Node::User(_), _) => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Caller(caller), timer) => caller.on_timer(timer, cx),
            (Node::Dependency(dependency), Timer::Service(worker)) => dependency.finish(worker, cx),
            (Node::User(user), Timer::Patience(number)) => user.on_timeout(number, cx),
            (Node::User(user), Timer::Workload) => user.on_workload(cx),
            (Node::Dependency(_) | Node::User(_), _) => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match (self, input) {
            (Node::User(user), Input::Order | Input::Page) => {
                user.request(*input == Input::Order, cx)
            }
            (Node::Dependency(dependency), Input::Slow) => dependency.turn(Health::Slow, cx),
            (Node::Dependency(dependency), Input::Fail) => dependency.turn(Health::Failing, cx),
            (Node::Dependency(dependency), Input::Recover) => dependency.turn(Health::Healthy, cx),
            // The input is for another role.
            _ => {}
        }
    }
}
