//! Timeouts and deadlines, as the page and the command line know them. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

use crate::shared::blocking::{Disk, Kind, Message, Metric, Node, Outcome, Threads, Timer};
use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Timeout>;
type Cluster<'a> = pattern::declare::Cluster<'a, Timeout>;

params! {
    /// The parameters.
    pub struct Timeout {
        /// How many users make requests.
        users: u16 = 4, "Users", in 1..=1_000;
        /// How often each user sends a request; 0ms turns automatic requests off.
        every: Duration = ms(400), "Request interval", in Duration::ZERO..=secs(60);
        /// How long a user waits for a response, which sets the deadline.
        patience: Duration = secs(1), "User timeout", in ms(1)..=secs(300);
        /// How many services there are in the chain.
        services: u16 = 4, "Services", in 2..=4;
        /// How long each service lets a request take if it does not know the deadline.
        timeout: Duration = secs(1), "Service timeout", in ms(1)..=secs(300);
        /// How many requests a service can have in progress, including those that wait for the next service.
        threads: u16 = 12, "Threads", in 1..=200;
        /// How many requests can wait for a thread at each service.
        queue: u16 = 20, "Queue size", in 0..=1_000;
        /// How long a thread works on a request, not counting calls; drawn from this range.
        work: (Duration, Duration) = (ms(10), ms(30)), "Service time", in ms(1)..=secs(10);
        /// How long a thread works on a request while its service hangs.
        slow: Duration = secs(60), "Service time when slow", in ms(1)..=secs(600);
        /// Whether a user or a service that stops waiting cancels its request, which frees the threads behind it.
        cancellation: Cancellation = Cancellation::Off, "Cancellation";
    }
    safeguards {
        /// A thread waits indefinitely. If a response is lost, it is blocked forever, and so is a thread in each
        /// of its callers.
        timeouts = "timeouts", "Timeouts", breaks "threads-come-back";
        /// Each service knows only its own timeout, and starts on requests whose users have given up.
        deadlines = "deadlines", "Deadline propagation", breaks "nothing-too-late";
    }
}

choices! {
    /// Whether callers send cancellations.
    pub enum Cancellation {
        Off = "off";
        On = "on";
    }
}

roles! {
    GATEWAY = Role { name: "gateway", prefix: "g", tier: 1, ..SERVICE };
    ORDERS = Role { name: "orders", is_proper_noun: true, prefix: "o", tier: 2, ..SERVICE };
    PAYMENTS = Role { name: "payments", is_proper_noun: true, prefix: "p", tier: 3, ..SERVICE };
    BANK = Role { name: "bank", prefix: "b", tier: 4, ..SERVICE };
    USER = Role { name: "user", prefix: "u", diagram: Outcome::DIAGRAM, ..Role::CLIENT };
}

const SERVICE: Role = Role { diagram: Threads::DIAGRAM, ..Role::NODE };

inputs! {
    pub enum Input {
        /// Sends a request through the whole chain of services.
        Request = "request", for USER;
        /// Makes the service hang, including the requests in progress.
        Slow = "slow", for GATEWAY, ORDERS, PAYMENTS, BANK;
        /// Restores the service's usual latency.
        Recover = "recover", for GATEWAY, ORDERS, PAYMENTS, BANK;
        /// Gives up all open requests before their deadline, like a user who closes the page.
        Leave = "leave", for USER;
    }
}

const INFO: Info = Info {
    id: "timeout",
    name: "Timeouts and deadlines",
    family: "Fault tolerance",
    summary: "Each request carries its deadline, so every service in a chain stops when the user stops waiting.",
    question: "Who still works for a user who left?",
    terms: "deadline propagation, cancellation, gRPC, context, hung request, blocked threads, call chain, latency budget, \
            deadline exceeded, 504, request hangs, waits forever, wasted work",
    doc: pattern::doc!("doc.md"),
    trial: "\
pattern timeout users=3 every=200ms patience=400ms threads=6 queue=5 work=5..10ms slow=1s",
    workload: "every=0ms",
    miniature: "\
pattern timeout users=1 every=0ms services=2 threads=1 queue=1
at 1s input u0 request",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// Whose threads wait for the slow service, and whether they are released.
        "Busy threads": Lines, every ms(100) => {
            "gateway", Leading, level Metric::Busy0;
            "orders", Good, level Metric::Busy1;
            "payments", Trying, level Metric::Busy2;
            "bank", Bad, level Metric::Busy3;
        }
        /// What users get, and how many leave without a response.
        "Requests per 500 ms": Bars, every ms(500) => {
            "served", Good, count Metric::Served0;
            "errors", Bad, count Metric::Failed;
            "no response", Quiet, count Metric::Lost;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(USER, GATEWAY), (GATEWAY, ORDERS), (ORDERS, PAYMENTS), (PAYMENTS, BANK)],
    ..Info::EMPTY
};

common::entry!(Timeout);

impl Pattern for Timeout {
    wiring! {
        handlers: protocol,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::Deadlines,
        state: Node::state,
        view: view::node,
        describe: view::message,
    }

    fn topology(&self) -> Vec<u16> {
        let service = |index| u16::from(index < self.services);
        vec![1, 1, service(2), service(3), self.users]
    }

    fn input_kind(&self, _: NodeId, input: &Input) -> InputKind {
        match input {
            Input::Request | Input::Leave => InputKind::REQUEST,
            Input::Slow => InputKind::lasting_fault("slow"),
            Input::Recover => InputKind::repair(&["slow"]),
        }
    }

    fn undo(&self, _: NodeId, input: &Input) -> Option<String> {
        (*input == Input::Slow).then(|| "recover".into())
    }
}
