//! Retry with back-off: a client repeats a call that has failed for a transient reason, without overloading the server.
//!
//! After M. Brooker, *Exponential Backoff And Jitter* (AWS Architecture Blog 2015) for the waits, *Site Reliability
//! Engineering* (Beyer et al. 2016, chapters 21 and 22) for the budget, and M. Nygard, *Release It!* (2018) for what
//! becomes of a server whose clients have neither.
//!
//! # How it works
//!
//! A [`client`] makes calls to one [`server`]. A call consists of **attempts**, each of which ends with a response, an
//! error, a reset connection or a timeout. After a failure the client **backs off**: it waits, by default for a random
//! time up to a bound that doubles with each attempt, and then tries again. It gives up if the error is permanent
//! (400), if the call has reached its attempt limit, or if the **retry budget** is empty. That is a token bucket: each
//! call adds a fraction of a token, and each retry takes a whole one.
//!
//! The server has workers and a bounded queue, and rejects what does not fit (503, or 429 with a Retry-After). Its host
//! may keep a budget too, for all callers together. The server does not know when a client has timed out, and executes
//! the request anyway. So a call may be executed twice, and a **retry storm** can sustain itself on wasted work: see
//! Bronson et al., *Metastable Failures in Distributed Systems* (HotOS 2021).
//!
//! With several hops, **services** stand between the clients and the server. A service is a client that makes a call
//! for each request that it gets, and passes the result back.
//!
//! With `contend=versions`, clients compete for one row instead of the workers, as in Brooker's article. An attempt
//! reads the row's version, and writes if that is unchanged: one client wins, and the others get a conflict and back
//! off. `tests/reference/figures/retry.rs` has the article's results.
//!
//! # What it rests on
//!
//! Each of these safeguards can be switched off. The *attempt timeout* ends the wait for a lost message. *Jitter* keeps
//! clients that failed together from retrying together, as a thundering herd. The *cap* on the back-off keeps a client
//! from sleeping long after the server has recovered. *Classification* spares the server requests that cannot succeed.
//! The *attempt limit* makes every call end, and the *budget* bounds the extra load when everything fails. Clients
//! *honour Retry-After*, to save their attempts for after the overload. And only *one layer* retries, the server's
//! direct callers, because the attempts of several layers would multiply.
//!
//! This file passes each event to the node's role. `call.rs` has a call and its attempts, and `policy.rs` the waits and
//! timeouts. `doc.md` says where the protocol differs from its sources.

mod call;
pub mod client;
pub mod message;
pub(super) mod policy;
pub mod server;

use super::{CLIENT, Contention, Context, Input, Metric, Retry, SERVER};
use client::Client;
use common::budget::Budget;
use common::spans::SpanContext;
use common::unhashed::Unhashed;
use kernel::history::Key;
use kernel::ids::OpId;
use message::{Attempt, Error, Forward, Message};
use pattern::prelude::*;
use policy::ClientCall;
use server::Server;

pub(super) const THE_SERVER: NodeId = NodeId(0);

/// The list in the history to which each call appends its id.
pub(super) const CALLS: Key = Key(b'x');

// `ring` shows a timer as a dial at its node.
timers! {
    pub enum Timer {
        /// A client has had no response to its attempt at this call.
        Attempt(u32) = "attempt timeout", ring;
        /// The wait before the next attempt at this call is over.
        Backoff(u32) = "back-off", ring;
        /// A client's next automatic call is due.
        Workload = "next call";
        /// This worker of the server has finished a request.
        Service(u16) = "service time";
        /// The server's next process is up.
        Restart = "restart", ring;
    }
}

/// The state of a running node, which a crash erases: open calls, queued requests and budgets.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    Server(Server),
    /// A client, or a service between the clients and the server.
    Client(Client),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// At a client: the number of its last call, so that none is used twice. At the server: the version of the row,
    /// which grows with each execution.
    pub(super) counter: u32,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            SERVER => Node::Server(Server::boot(cx)),
            _ => Node::Client(Client::boot(cx)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Server(server) => server.on_message(from, message, cx),
            Node::Client(client) => client.on_message(from, message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match self {
            Node::Server(server) => server.on_timer(timer, cx),
            Node::Client(client) => client.on_timer(timer, cx),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match self {
            Node::Server(server) => server.on_input(*input, cx),
            Node::Client(client) => client.on_input(*input, cx),
        }
    }
}
