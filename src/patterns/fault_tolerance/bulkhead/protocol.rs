//! Bulkhead: a service has separate threads for each of its dependencies, so that one that hangs cannot take them all.
//!
//! After M. Nygard, *Release It!* (2007; second edition 2018, chapter 5).
//!
//! # How it works
//!
//! Each **user** sends the **shop** Requests that need one of three **dependencies**: payment, inventory or
//! notification. A request takes a thread of the shop, which sends a Request to the dependency, is blocked until the
//! Response or Error arrives, and passes that on to the user.
//!
//! The shop has a pool of threads for each dependency. When all threads of a pool are busy, a few requests can queue,
//! and any more get an Error immediately. A *semaphore* is a pool without a queue. A request that takes too long,
//! queued or not, gets an Error too, and is dropped. So a dependency that hangs exhausts only its own pool.
//!
//! [`blocking`](crate::shared::blocking) has the handlers for these threads, queues and timeouts, and this file
//! configures them. A crash loses all requests; only a counter for their numbers is on disk.
//!
//! `doc.md` says where this differs from its sources.

pub(super) use crate::shared::blocking::{boot, on_message, on_timer};

use super::{Bulkhead, Compartment, Context, Input};
use crate::shared::blocking::{Blocking, FIRST as THE_SHOP, Node, RequestPolicy};
use pattern::prelude::*;

/// How many calls can wait at a dependency.
const DEPENDENCY_QUEUE: u16 = 1_000;

impl Blocking for Bulkhead {
    /// The kinds of request, one for each dependency.
    const WANTED: &'static [&'static str] = &["payment", "inventory", "notification"];

    /// Users wait longer than the shop's timeout, so they see its errors.
    fn users(&self) -> (Duration, Duration) {
        (self.every, self.timeout * 2)
    }

    /// The name, the threads and the queue size of each pool.
    fn pools(&self, service: NodeId) -> Vec<(&'static str, u16, u16)> {
        if service != THE_SHOP {
            return vec![("workers", self.workers, DEPENDENCY_QUEUE)];
        }
        // An unbounded queue rejects nothing, so requests pile up behind a dependency that hangs.
        let queue = if self.bounded_queue { self.queue_size() } else { u16::MAX };
        let [payment, inventory, notification] = self.threads();
        if self.isolation {
            vec![("d0", payment, queue), ("d1", inventory, queue), ("d2", notification, queue)]
        } else {
            // The same threads are in one pool, and a single dependency can block all of them.
            vec![("shared", payment + inventory + notification, queue)]
        }
    }

    /// How a service handles a kind of request.
    fn terms(&self, service: NodeId, kind: u8) -> RequestPolicy {
        let at_dependency = RequestPolicy {
            pool: 0,
            work: self.service,
            slow: self.hang,
            next: None,
            timeout: None,
            deadline: false,
            // Without cancellation, a request that has timed out keeps its thread or its place in the queue.
            cancels: self.cancellation,
            breaker: None,
            // The chart leaves out this metric of busy threads, and shows the shop's three.
            gauge: 3,
        };
        if service != THE_SHOP {
            return at_dependency;
        }
        RequestPolicy {
            pool: if self.isolation { kind.into() } else { 0 },
            // The shop does little by itself: its threads mostly wait.
            work: (ms(1), ms(2)),
            next: Some(dependency(kind)),
            timeout: Some(self.timeout),
            gauge: kind.into(),
            ..at_dependency
        }
    }
}

impl Bulkhead {
    /// The shop's threads for each dependency.
    pub(super) fn threads(&self) -> [u16; 3] {
        [self.payment, self.inventory, self.notification]
    }

    pub(super) fn queue_size(&self) -> u16 {
        if self.kind == Compartment::Semaphore { 0 } else { self.queue }
    }
}

/// The dependency that a kind of request needs.
pub(super) fn dependency(kind: u8) -> NodeId {
    NodeId(1 + u16::from(kind))
}

pub(super) fn on_input(node: &mut Node, input: &Input, cx: &mut Context) {
    match input {
        Input::Request => node.ask(cx),
        Input::Slow | Input::Recover => node.set_slow(cx, *input == Input::Slow),
    }
}
