//! Cascading failure: a service hangs, and takes its callers down with it, unless timeouts, circuit breakers and
//! bulkheads stop the cascade.
//!
//! After M. Nygard, *Release It!* (2007; second edition 2018, chapters 4 and 5).
//!
//! # How it works
//!
//! **Users** send Requests to a **shop**: for pages, which it serves by itself, and for orders, for which it calls the
//! service **orders**, which calls the **stock**. A request holds a thread at each service until the next one sends its
//! Response or Error. Without a free thread it queues, or gets an Error if the queue is full. If the stock hangs, first
//! its own threads run out, then those of orders, then those of the shop; and then there are no pages either.
//!
//! Three safeguards contain this together, and each is needed. A **timeout** ends a request with an Error, and frees its
//! thread. A **circuit breaker** ([`common::breaker`]) before each call opens after consecutive failures. Requests then
//! fail fast until the reset timeout, after which one probe decides whether it closes. A **bulkhead** gives pages and
//! orders separate pools in the shop.
//!
//! [`blocking`](crate::shared::blocking) has the handlers for these threads, queues, timeouts and breakers, and this
//! file configures them. A crash loses all requests and closes the circuit; only a counter for requests is on disk.
//!
//! `doc.md` says where this differs from its sources.

pub(super) use crate::shared::blocking::{boot, on_message, on_timer};

use super::{CascadingFailure, Context, Input};
use crate::shared::blocking::{Blocking, Node, RequestPolicy};
use common::breaker::{Config, Trip};
use pattern::prelude::*;

// The services are the first nodes, in the order of the chain.
pub(super) const THE_SHOP: NodeId = NodeId(0);
pub(super) const THE_STOCK: NodeId = NodeId(2);

// The kinds of request. Users take turns: the first reads pages, the second places orders, and so on.
pub(super) const PAGE: u8 = 0;
pub(super) const ORDER: u8 = 1;

impl Blocking for CascadingFailure {
    const WANTED: &'static [&'static str] = &["page", "order"];

    /// How often a user sends a request, and how long it waits for the response.
    fn users(&self) -> (Duration, Duration) {
        (self.every, self.patience)
    }

    /// The name, the threads and the queue size of each pool.
    fn pools(&self, service: NodeId) -> Vec<(&'static str, u16, u16)> {
        let threads = self.threads_of(service);
        // Without the bulkhead, orders take all threads of the shop until its circuit opens.
        if service == THE_SHOP && self.bulkhead {
            let orders = self.order_threads();
            return vec![("pages", threads - orders, self.queue), ("orders", orders, self.queue)];
        }
        vec![("threads", threads, self.queue)]
    }

    /// How a service handles a kind of request.
    fn terms(&self, service: NodeId, kind: u8) -> RequestPolicy {
        let makes_call = kind != PAGE && service < THE_STOCK;
        let circuit = Config::new(Trip::Consecutive(self.failures.into()), self.reset);
        RequestPolicy {
            pool: if service == THE_SHOP && self.bulkhead { kind.into() } else { 0 },
            work: self.work,
            slow: self.slow,
            next: makes_call.then_some(NodeId(service.0 + 1)),
            // Without timeouts a blocked thread stays blocked, and the breaker sees no failure of its call.
            timeout: self.timeouts.then_some(self.timeout),
            deadline: false,
            cancels: true,
            // A breaker that is switched off still counts failures, but the service calls regardless.
            breaker: makes_call.then_some((circuit, self.breaker)),
            gauge: service.index(),
        }
    }
}

impl CascadingFailure {
    /// Each service has twice the threads of the one behind it, so that they run out one after the other.
    pub(super) fn threads_of(&self, service: NodeId) -> u16 {
        self.threads * 2u16.pow((THE_STOCK.0 - service.0).into())
    }

    /// The shop's threads that the bulkhead gives to orders.
    pub(super) fn order_threads(&self) -> u16 {
        (u32::from(self.threads_of(THE_SHOP)) * self.share.0 / Ppm::ONE.0) as u16
    }
}

pub(super) fn on_input(node: &mut Node, input: &Input, cx: &mut Context) {
    match input {
        Input::Request => node.ask(cx),
        Input::Slow | Input::Recover => node.set_slow(cx, *input == Input::Slow),
    }
}
