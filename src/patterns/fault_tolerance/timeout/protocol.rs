//! Timeouts and deadlines: a request goes through a chain of services, which stop when the user has stopped waiting.
//!
//! After M. Nygard, *Release It!* (2007; second edition 2018, chapter 5), and *Site Reliability Engineering* (Beyer
//! et al. 2016, chapter 22: Latency and Deadlines).
//!
//! # How it works
//!
//! A **user** sends a Request to the **gateway**, which calls **orders**, and so on to **payments** and the **bank**.
//! At each service the request takes a thread, queues for one, or gets an Error if the queue is full. The thread works,
//! calls the next service, and is blocked until it can pass on the Response or Error. So a slow service blocks threads
//! in all services before it.
//!
//! With **timeouts**, a request that takes too long gets an Error, and its thread is freed. But a service that knows
//! only its own timeout still works for users who have left. With **deadline propagation**, each Request says how much
//! of the user's time remains. A service uses that as its timeout, and does not begin a request whose time is over.
//! Time in transit is not subtracted, so it may still begin a little too late. With **cancellation**, a caller that
//! stops waiting sends Cancel, which also covers users who leave early.
//!
//! [`blocking`](crate::shared::blocking) has the handlers for these threads, queues and timeouts, and this file
//! configures them. A crash loses all requests; only a counter for their numbers is on disk.
//!
//! `doc.md` says where this differs from its sources.

pub(super) use crate::shared::blocking::{boot, on_message, on_timer};

use super::{Cancellation, Context, Input, Timeout};
use crate::shared::blocking::{Blocking, Node, RequestPolicy};
use pattern::prelude::*;

impl Blocking for Timeout {
    /// There is one kind of request.
    const WANTED: &'static [&'static str] = &["order"];

    /// How often a user sends a request, and how long it waits for the response, which sets the deadline.
    fn users(&self) -> (Duration, Duration) {
        (self.every, self.patience)
    }

    /// Each service has one pool of threads, with a queue.
    fn pools(&self, _: NodeId) -> Vec<(&'static str, u16, u16)> {
        vec![("threads", self.threads, self.queue)]
    }

    /// How a service handles a request. The services are the first nodes, in the order of the chain.
    fn terms(&self, service: NodeId, _: u8) -> RequestPolicy {
        let next = service.0 + 1;
        RequestPolicy {
            pool: 0,
            work: self.work,
            slow: self.slow,
            next: (next < self.services).then_some(NodeId(next)),
            // Without timeouts, a lost response blocks a thread forever, here and in each caller.
            timeout: self.timeouts.then_some(self.timeout),
            // The deadline replaces the service's own timeout, which would start anew at each hop.
            deadline: self.timeouts && self.deadlines,
            cancels: true,
            breaker: None,
            gauge: service.index(),
        }
    }

    fn sends_cancellations(&self) -> bool {
        self.cancellation == Cancellation::On
    }
}

pub(super) fn on_input(node: &mut Node, input: &Input, cx: &mut Context) {
    match input {
        Input::Request => node.ask(cx),
        Input::Slow | Input::Recover => node.set_slow(cx, *input == Input::Slow),
        Input::Leave => {
            if let Node::User(user) = node {
                user.leave(cx);
            }
        }
    }
}
