//! Cascading failure, as the page and the command line know it. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

pub use properties::Audit;

use crate::shared::blocking::{Disk, Kind, Message, Metric, Node, Outcome, Threads, Timer};
use pattern::prelude::*;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, CascadingFailure>;

params! {
    /// The parameters.
    pub struct CascadingFailure {
        /// How many users there are. The first reads pages, the second buys, and so on.
        users: u16 = 4, "Users", in 1..=1_000;
        /// How often each user sends a request; 0ms turns automatic requests off.
        every: Duration = ms(100), "Request interval", in Duration::ZERO..=secs(60);
        /// How long a user waits for a response.
        patience: Duration = secs(2), "User timeout", in ms(1)..=secs(60);
        /// How many threads the stock service has. The orders service has twice as many, and the shop four times.
        threads: u16 = 3, "Threads", in 1..=200;
        /// How many requests can wait for a thread of each pool.
        queue: u16 = 8, "Queue size", in 0..=1_000;
        /// The share of the shop's threads that the bulkhead gives to orders, rounded down. The rest serve pages.
        share: Ppm = percent(50), "Threads for orders";
        /// How long a service lets a request take.
        timeout: Duration = secs(1), "Timeout", in ms(1)..=secs(60);
        /// How many consecutive failures open a circuit.
        failures: u16 = 5, "Failure threshold", in 1..=100;
        /// How long a circuit stays open before it lets a probe through.
        reset: Duration = secs(2), "Reset timeout", in ms(1)..=secs(300);
        /// How long a thread works on a request, not counting calls; drawn from this range.
        work: (Duration, Duration) = (ms(5), ms(20)), "Service time", in ms(1)..=secs(10);
        /// How long a thread works on a request while its service hangs.
        slow: Duration = secs(60), "Service time when slow", in ms(1)..=secs(600);
    }
    safeguards {
        /// Threads wait indefinitely, and no circuit opens, because no call ever fails.
        timeouts = "timeouts", "Timeouts", breaks "threads-come-back";
        /// Every order waits for a service that is known to be unresponsive.
        breaker = "breaker", "Circuit breakers", breaks "left-alone";
        /// Until the circuit opens, orders take every thread of the shop, and pages are rejected.
        bulkhead = "bulkhead", "Bulkhead", breaks "pages-served";
    }
}

roles! {
    SHOP = Role { name: "shop", prefix: "a", tier: 1, ..SERVICE };
    ORDERS = Role { name: "orders", is_proper_noun: true, prefix: "b", tier: 2, ..SERVICE };
    STOCK = Role { name: "stock", is_proper_noun: true, prefix: "c", tier: 3, ..SERVICE };
    USER = Role { name: "user", prefix: "u", diagram: Outcome::DIAGRAM, ..Role::CLIENT };
}

const SERVICE: Role = Role { diagram: Threads::DIAGRAM, ..Role::NODE };

inputs! {
    pub enum Input {
        /// Requests a page as a reader, or places an order as a buyer.
        Request = "request", for USER;
        /// Makes the service hang, including the requests in progress.
        Slow = "slow", for ORDERS, STOCK;
        /// Restores the service's usual latency.
        Recover = "recover", for ORDERS, STOCK;
    }
}

const INFO: Info = Info {
    id: "cascading-failure",
    name: "Cascading failure",
    family: "Fault tolerance",
    summary: "A service hangs and takes its callers down with it, unless timeouts, circuit breakers and bulkheads stop the cascade.",
    question: "How does one slow service take down the rest?",
    terms: "thread pool exhaustion, domino effect, timeout, circuit breaker, bulkhead, outage, blocked threads, overload, \
            slow dependency, everything is down, blast radius, backpressure, graceful degradation",
    doc: pattern::doc!("doc.md"),
    trial: "\
pattern cascading-failure every=200ms patience=1s threads=1 queue=2 timeout=800ms failures=3 reset=300ms work=5..10ms slow=2s",
    workload: "every=0ms",
    miniature: "\
pattern cascading-failure users=2 every=0ms threads=1 queue=0 failures=1
at 1s input u0 request
at 1s input u1 request",
    roles: ROLES,
    messages: Kind::WITHOUT_CANCEL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// How the failure spreads from one service to the next.
        "Busy threads": Lines, every ms(100) => {
            "shop", Leading, level Metric::Busy0;
            "orders", Trying, level Metric::Busy1;
            "stock", Bad, level Metric::Busy2;
        }
        /// Whether users who want a page suffer from a service that they do not need.
        "Requests per 500 ms": Lines, every ms(500) => {
            "pages", Good, count Metric::Served0;
            "orders", Leading, count Metric::Served1;
            "errors", Bad, count Metric::Failed;
            "no response", Quiet, count Metric::Lost;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(USER, SHOP), (SHOP, ORDERS), (ORDERS, STOCK)],
    ..Info::EMPTY
};

common::entry!(CascadingFailure);

impl Pattern for CascadingFailure {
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

    fn adjust(&mut self) -> Vec<String> {
        let share = self.share;
        let threads = self.threads_of(protocol::THE_SHOP);
        let orders = self.order_threads().clamp(1, threads - 1);
        if orders == self.order_threads() {
            return Vec::new();
        }
        self.share = Ppm((u32::from(orders) * Ppm::ONE.0).div_ceil(threads.into()));
        vec![format!(
            "share={share} runs as {orders} of the shop's {threads} threads, because pages and orders each need one"
        )]
    }

    fn topology(&self) -> Vec<u16> {
        vec![1, 1, 1, self.users]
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
