//! The bulkhead, as the page and the command line know it. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

use crate::shared::blocking::{Disk, Kind, Message, Metric, Node, Outcome, Threads, Timer};
use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Bulkhead>;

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
    SHOP = Role { name: "shop", prefix: "a", tier: 1, diagram: Threads::DIAGRAM, ..Role::NODE };
    DEPENDENCY = Role { name: "dependency", prefix: "d", tier: 2, diagram: Threads::DIAGRAM, ..Role::NODE };
    USER = Role { name: "user", prefix: "u", diagram: Outcome::DIAGRAM, ..Role::CLIENT };
}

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
    messages: Kind::WITHOUT_CANCEL,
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

common::entry!(Bulkhead);

impl Pattern for Bulkhead {
    wiring! {
        handlers: protocol,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::ThreadPools,
        state: Node::state,
        view: view::node,
        describe: view::message,
    }

    const UNUSED: &'static [Unused] = &[Unused::with("kind", &["semaphore"]).params(&["queue"])];

    fn adjust(&mut self) -> Vec<String> {
        let queue = self.queue;
        self.queue = self.queue_size();
        // Dropping the default queue needs no notice, because nobody has asked for it.
        if queue == self.queue || queue == Bulkhead::default().queue {
            return Vec::new();
        }
        vec![format!("queue={queue} runs as queue=0, because a semaphore has no queue")]
    }

    fn topology(&self) -> Vec<u16> {
        vec![1, 3, self.users]
    }

    fn label(&self, node: NodeId) -> Option<&'static str> {
        view::label(node)
    }

    fn input_kind(&self, _: NodeId, input: &Input) -> InputKind {
        match input {
            Input::Request => InputKind::REQUEST,
            Input::Slow => InputKind::lasting_fault("slow"),
            Input::Recover => InputKind::repair(&["slow"]),
        }
    }

    fn undo(&self, _: NodeId, input: &Input) -> Option<String> {
        (*input == Input::Slow).then(|| "recover".into())
    }
}
