//! Bulkhead: a service has separate threads for each service that it depends on, so that one that hangs cannot take
//! them all.
//!
//! After M. Nygard, *Release It!* (2007; second edition 2018, chapter 5).
//!
//! # How it works
//!
//! **Users** ask a **shop**, and for each request the shop calls one of three **dependencies**: payment, inventory
//! or notification. Each of them has a pool of the shop's threads. When all threads of a pool are busy, some
//! requests can wait, and all others are refused. With a semaphore none can wait. A request that takes too long
//! ends with an error, and its thread is free again.
//!
//! Threads, queues and timeouts are those of [`blocking`](crate::shared::blocking).
//!
//! `doc.md` says where this differs from its sources.

#[cfg(feature = "planted-bugs")]
mod bugs;

use crate::shared::blocking::figure::{Shown, ThreadPools};
use crate::shared::blocking::liveness::{
    can_serve, has_workload, next_responses, response_awaited, served, served_within,
    users_connected,
};
use crate::shared::blocking::{
    Blocking, Kind, Metric, Outcome, RequestPolicy, Service, Threads, Timer, handlers,
};
use common::goodput::idle;
use pattern::prelude::*;

params! {
    /// The parameters.
    pub struct Bulkhead {
        /// How many users there are. The first needs payment, the second inventory, the third notification, and
        /// so on.
        users: u16 = 6, "Users", in 1..=999;
        /// How often each user sends a request; 0ms turns automatic requests off.
        every: Duration = ms(100), "Request interval", in Duration::ZERO..=secs(60);
        /// What limits the calls to a dependency: a thread pool has a queue, and a semaphore has none.
        kind: Compartment = Compartment::Threads, "Kind";
        /// How many calls to the payment service can be in progress.
        payment: u16 = 10, "Threads for payment", in 1..=200;
        /// How many calls to the inventory service can be in progress.
        inventory: u16 = 10, "Threads for inventory", in 1..=200;
        /// How many calls to the notification service can be in progress.
        notification: u16 = 5, "Threads for notification", in 1..=200;
        /// How many requests can wait for a thread of each pool.
        queue: u16 = 5, "Queue size", in 0..=1_024;
        /// How long the shop lets a request take before it returns an error.
        timeout: Duration = secs(2), "Timeout", in ms(1)..=secs(60);
        /// How many requests a dependency can process concurrently.
        workers: u16 = 50, "Workers per dependency", in 1..=200;
        /// How long a dependency takes; drawn from this range.
        service: (Duration, Duration) = (ms(20), ms(60)), "Service time", in ms(1)..=secs(10);
        /// How long a dependency takes while it hangs.
        hang: Duration = secs(60), "Service time when slow", in ms(1)..=secs(600);
    }
    safeguards {
        /// All requests share one pool, so a dependency that hangs takes every thread.
        isolation = "isolation", "Separate pools", breaks "compartments-kept";
        /// The threads are limited but the queue is not, so it grows until memory runs out.
        bounded_queue = "bounded-queue", "Bounded queue", breaks "queue-bounded";
        /// A timeout returns an error but cancels nothing: the thread stays blocked, and queued requests are
        /// processed for users who have left.
        cancellation = "cancellation", "Timeouts cancel the work", breaks "nothing-in-vain";
    }
}

choices! {
    /// What limits the calls to a dependency.
    pub enum Compartment {
        /// A pool of threads with a queue.
        Threads = "threads";
        /// A number of permits. Requests that get none are rejected immediately.
        Semaphore = "semaphore";
    }
}

roles! {
    SHOP = Role {
        name: "shop",
        prefix: "a",
        tier: 1,
        diagram: Threads::DIAGRAM,
        ..Role::NODE
    };
    DEPENDENCY = Role { name: "dependency", prefix: "d", tier: 2, diagram: Threads::DIAGRAM, ..Role::NODE };
    USER = Role { name: "user", prefix: "u", diagram: Outcome::DIAGRAM, ..Role::CLIENT };
}

/// What pictures call the first users. Any others keep their numbers.
const USERS: &[&str] = &["payment user", "inventory user", "notification user"];

inputs! {
    pub enum Input {
        /// Sends a request for this user's dependency.
        Request = "request", for USER;
        /// Makes the dependency hang, including the calls in progress.
        Slow = "slow", for DEPENDENCY;
        /// Restores the dependency's usual latency.
        Recover = "recover", for DEPENDENCY;
    }
}

const INFO: Info = Info {
    id: "bulkhead",
    name: "Bulkhead",
    family: "Fault tolerance",
    summary: "A service has a separate thread pool for each dependency, so that one that hangs cannot take every thread.",
    question: "Can a slow service take all your threads?",
    terms: "thread pool, semaphore, isolation, resilience4j, Hystrix, queue, timeout, starvation, compartment, \
            thread pool exhaustion, connection pool exhausted, backpressure, unbounded queue, noisy neighbour, load shedding",
    doc: pattern::doc!("doc.md"),
    trial: "\
pattern bulkhead every=100ms payment=3 inventory=3 notification=3 queue=2 timeout=300ms hang=1s",
    workload: "every=0ms",
    miniature: "\
pattern bulkhead users=2 every=0ms payment=1 inventory=1 notification=1 queue=0
at 1s input u0 request
at 1s input u1 request",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// Which requests are served while a dependency hangs.
        "Requests per 500 ms": Lines, every ms(500) => {
            "payment", Good, count Metric::Served0;
            "inventory", Leading, count Metric::Served1;
            "notification", Quiet, count Metric::Served2;
            "errors", Bad, count Metric::Failed;
        }
        /// Which dependency the threads of the shop wait for.
        "Busy threads in the shop": Lines, every ms(100) => {
            "payment", Good, level Metric::Busy0;
            "inventory", Leading, level Metric::Busy1;
            "notification", Quiet, level Metric::Busy2;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(USER, SHOP), (SHOP, DEPENDENCY)],
    ..Info::EMPTY
};

properties! {
    const PROPERTIES: [Property<Bulkhead>];

    /// Isolation: no dependency occupies more than its share of the threads
    "compartments-kept" from "Nygard 2018, chapter 5: Bulkheads": always(compartments_kept)
        .subject("no dependency has occupied all its threads", |it, _, cluster, id| {
            let is_full = |shop: &Service| (0..).zip(it.threads()).any(|(wanted, most)| shop.busy_with(wanted) >= most.into());
            shop(cluster, id).is_some_and(is_full)
        });

    /// Bounded queue: no more requests wait than the queue has room for
    "queue-bounded" from "Goetz 2006, section 8.3.2": always(queue_bounded)
        .subject("no request has found its queue full", |_, _, cluster, id| {
            shop(cluster, id).is_some_and(|shop| shop.rejected.0.is_some())
        });

    /// Cancellation: no thread starts on a request that has timed out
    "nothing-in-vain" from "Goetz 2006, section 6.3.7": always(nothing_in_vain)
        .only_if("only if requests can wait in a queue", |it| it.room() > 0 || !it.bounded_queue)
        .subject("no request has timed out at the shop", |_, _, cluster, id| {
            shop(cluster, id).is_some() && cluster.expired(Timer::Timeout(0))
        });

    /// Requests for a healthy dependency are served, whatever the other dependencies do
    "requests-served" from "Nygard 2018, chapter 5: Bulkheads":
        each(next_responses, response_awaited, |it: &Bulkhead| idle(it.every), served_within)
        .only_if("only with its own workload", has_workload)
        .subject("no request has been served", |_, _, cluster, id| served(cluster, id) > 0)
        .assumes(can_serve)
        .despite(users_connected);
}

common::entry!(Bulkhead);

impl Pattern for Bulkhead {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<Bulkhead>] = Bulkhead::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Bulkhead>] = Bulkhead::SAFEGUARDS;
    const PROPERTIES: &'static [Property<Bulkhead>] = PROPERTIES;
    const SCOPES: &'static [Scope<Bulkhead>] = Bulkhead::SCOPES;
    const UNUSED: &'static [Unused] = &[Unused::with("kind", &["semaphore"]).params(&["queue"])];
    const INPUTS: &'static [InputSpec] = Input::ALL;
    const FIGURE: Option<Illustration<Bulkhead>> = Illustration::by::<ThreadPools>();

    type Audit = ();

    handlers!();

    fn adjust(&mut self) -> Vec<String> {
        let queue = self.queue;
        self.queue = self.room();
        // Nobody has asked for the default queue.
        if queue == self.queue || queue == Bulkhead::default().queue {
            return Vec::new();
        }
        vec![format!("queue={queue} runs as queue=0, because a semaphore has no queue")]
    }

    fn topology(&self) -> Vec<u16> {
        vec![1, 3, self.users]
    }

    fn label(&self, node: NodeId) -> Option<&'static str> {
        let wanted = usize::from(node.0.checked_sub(1)?);
        Bulkhead::WANTED.iter().chain(USERS).nth(wanted).copied()
    }
}

impl Blocking for Bulkhead {
    const WANTED: &'static [&'static str] = &["payment", "inventory", "notification"];

    fn users(&self) -> (Duration, Duration) {
        (self.every, self.timeout * 2)
    }

    fn pools(&self, service: NodeId) -> Vec<(&'static str, u16, u16)> {
        let queue = if self.bounded_queue { self.room() } else { u16::MAX };
        let threads = self.threads();
        match service {
            NodeId(0) if self.isolation => {
                let names = ["d0", "d1", "d2"].into_iter().zip(threads);
                names.map(|(name, threads)| (name, threads, queue)).collect()
            }
            NodeId(0) => vec![("shared", threads.iter().sum(), queue)],
            _ => vec![("workers", self.workers, 1_000)],
        }
    }

    fn terms(&self, service: NodeId, wanted: u8) -> RequestPolicy {
        let shop = service == NodeId(0);
        RequestPolicy {
            pool: if shop && self.isolation { wanted.into() } else { 0 },
            work: if shop { (ms(1), ms(2)) } else { self.service },
            slow: self.hang,
            next: shop.then_some(NodeId(1 + u16::from(wanted))),
            timeout: shop.then_some(self.timeout),
            deadline: false,
            cancels: self.cancellation,
            breaker: None,
            // The threads of the dependencies are not in the chart.
            gauge: if shop { wanted.into() } else { 3 },
        }
    }
}

impl Shown for Bulkhead {
    const LETTERS: &'static [&'static str] = &["P", "I", "N"];

    fn shown(&self) -> (u16, u16) {
        (1, self.users)
    }
}

impl Bulkhead {
    /// The threads for each dependency.
    fn threads(&self) -> [u16; 3] {
        [self.payment, self.inventory, self.notification]
    }

    /// The places in a queue.
    fn room(&self) -> u16 {
        match self.kind {
            Compartment::Threads => self.queue,
            Compartment::Semaphore => 0,
        }
    }
}

/// The shop, if this event is its own.
fn shop<'a>(cluster: &'a Cluster<Bulkhead>, id: NodeId) -> Option<&'a Service> {
    Service::of(cluster, id).filter(|_| id == NodeId(0))
}

fn compartments_kept(
    it: &Bulkhead,
    (): &mut (),
    cluster: &Cluster<Bulkhead>,
    id: NodeId,
) -> Verdict {
    let shop = shop(cluster, id);
    let busy = (1..).zip(it.threads()).map(|(dependency, threads)| {
        (dependency, shop.map_or(0, |shop| shop.busy_with(dependency as u8 - 1)), threads)
    });
    let mut crowded = busy.filter(|(_, busy, threads)| *busy > usize::from(*threads));
    cluster.violation_if(crowded.next(), |(dependency, busy, threads)| {
        let [shop, dependency] = [id, NodeId(dependency)].map(|id| cluster.name(id));
        format!("{busy} threads of {shop} are busy with {dependency}, whose share is {threads}")
    })
}

fn queue_bounded(it: &Bulkhead, (): &mut (), cluster: &Cluster<Bulkhead>, id: NodeId) -> Verdict {
    let pools = shop(cluster, id).into_iter().flat_map(|shop| &shop.pools);
    let longest = pools
        .map(|pool| pool.waiting().len())
        .max()
        .filter(|it_waits| *it_waits > usize::from(it.room()));
    cluster.violation_if(longest, |waiting| {
        format!("{waiting} requests are queued at {}; the limit is {}", cluster.name(id), it.room())
    })
}

fn nothing_in_vain(_: &Bulkhead, (): &mut (), cluster: &Cluster<Bulkhead>, id: NodeId) -> Verdict {
    let vain = shop(cluster, id).filter(|shop| shop.trail.0.in_vain);
    cluster.violation_if(vain, |_| {
        format!("a thread of {} starts on a request that has timed out", cluster.name(id))
    })
}
