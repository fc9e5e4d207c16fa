//! Rate limiters: six algorithms decide on the same arrivals side by side, and gateways share a limit through a store.
//!
//! After J. Turner, *New Directions in Communications* (1986) for the buckets, ITU-T I.371 for the generic
//! cell rate algorithm, and J. Desgats, *How we built rate limiting capable of scaling to millions of
//! domains* (Cloudflare 2017) for the windows.
//!
//! # How it works
//!
//! A [`client`] sends a copy of each Request to every [`limiter`], which responds Admitted or Rejected. All allow the
//! same rate, `limit` requests per `window`, but each by its own algorithm from [`common::limiter`]:
//!
//! - The **token bucket** fills with tokens at the rate, up to `burst`. Each admitted request takes one.
//! - The **leaky bucket** queues up to `burst` requests, and admits them evenly at the rate.
//! - The **fixed window** counts from zero in each window, so twice the limit may pass around a boundary.
//! - The **sliding log** keeps the times of the requests that it has admitted within a window's length. It is exact.
//! - The **sliding counter** estimates that number from the counts of the current and the previous window.
//! - **GCRA** decides like a token bucket, but keeps only the time at which the next request is due.
//!
//! Another copy goes to one [`gateway`]. The gateways share one limit, so they count in a [`store`], a fixed window at
//! a time. A gateway sends Increment, and admits the request if the Count that comes back is within the limit.
//!
//! # What it rests on
//!
//! Clocks must not jump or drift. The store's count is on disk, but a limiter restarts with its full allowance.
//!
//! Each of these safeguards can be switched off. The *burst cap* keeps an idle bucket from saving up tokens without
//! bound. A limiter counts at *arrival time*, because by the senders' timestamps a delayed backlog passes all at once.
//! The *increment is atomic*, because gateways that Get the count and then Set it overwrite each other. And a gateway
//! *fails closed*: if the store does not respond in time, it rejects the request rather than admit it uncounted.
//!
//! This file passes each event to the node's role. `doc.md` says where the protocol differs from its sources.

pub mod client;
pub mod gateway;
pub mod limiter;
pub mod message;
pub mod store;

use super::{CLIENT, Context, GATEWAY, Input, Metric, RateLimiter, STORE};
use client::Client;
use common::unhashed::Unhashed;
use gateway::Gateway;
use limiter::Limiter;
use message::Message;
use pattern::prelude::*;
use store::Store;

// `ring` shows a timer as a dial at its node.
timers! {
    pub enum Timer {
        /// The next request is due to leave the leaky bucket.
        Leak = "leak", ring;
        /// A gateway has had no response to this query.
        Store(u32) = "store timeout";
        /// A client's next request is due.
        Workload = "next request";
        /// A limiter has had no request for as long as a window.
        Quiet = "quiet window";
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    Limiter(Limiter),
    Gateway(Gateway),
    Store(Store),
    Client(Client),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The store's count; or the number of a client's last request or a gateway's last query, so none is used twice.
    pub(super) counter: u32,
    /// The number of the window to which the store's count belongs.
    pub(super) window: u64,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            GATEWAY => Node::Gateway(Gateway::boot()),
            STORE => Node::Store(Store::default()),
            CLIENT => Node::Client(Client::boot(cx)),
            _ => Node::Limiter(Limiter::boot(cx)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Limiter(limiter) => limiter.on_message(from, message, cx),
            Node::Gateway(gateway) => gateway.on_message(from, message, cx),
            Node::Store(store) => store.on_message(from, message, cx),
            Node::Client(client) => client.on_message(from, message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Limiter(limiter), Timer::Leak) => limiter.on_leak(cx),
            (Node::Limiter(limiter), Timer::Quiet) => limiter.on_quiet(cx),
            (Node::Gateway(gateway), Timer::Store(query)) => gateway.on_timeout(query, cx),
            (Node::Client(_), Timer::Workload) => client::on_workload(cx),
            _ => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match (self, *input) {
            (Node::Client(_), Input::Burst(requests)) => client::send_requests(requests, cx),
            (Node::Client(_), Input::Request) => client::send_requests(1, cx),
            // Only clients accept inputs.
            _ => {}
        }
    }
}
