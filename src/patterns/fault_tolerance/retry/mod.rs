//! Retry with back-off, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

pub use protocol::{Disk, Node, Timer, client, message, server};

use common::backoff::Strategy;
use message::{Kind, Message};
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Retry>;
type Cluster<'a> = pattern::declare::Cluster<'a, Retry>;

params! {
    /// The parameters.
    pub struct Retry {
        /// How many clients make calls.
        clients: u16 = 10, "Clients", in 1..=10_000;
        /// The server's capacity, or the version of one row, which they read and then write if
        /// it is unchanged.
        contend: Contention = Contention::Capacity, "Clients compete for";
        /// How long a client waits before it retries.
        strategy: Strategy = Strategy::Full, "Strategy";
        /// The delay from which the back-off grows.
        base: Duration = secs(1), "Base delay", in ms(1)..=secs(60);
        /// The longest wait.
        cap: Duration = secs(30), "Maximum delay", in ms(1)..=secs(600);
        /// How many attempts a call gets, including the first.
        max_attempts: u16 = 4, "Maximum attempts", in 1..=1_000;
        /// How long a client waits for the response to an attempt.
        timeout: Duration = secs(1), "Attempt timeout", in ms(1)..=secs(300);
        /// What fraction of a retry each call adds to its client's budget.
        share: Ppm = percent(20), "Budget: retries per call";
        /// How many retries fit into a client's budget, which is full at first. With 0 it never retries.
        reserve: u16 = 10, "Budget: reserve", in 0..=1_000;
        /// When a client makes its first automatic call; drawn from this range.
        start: (Duration, Duration) = (Duration::ZERO, ms(500)), "First call", in Duration::ZERO..=secs(60);
        /// How often each client makes a call; 0ms turns automatic calls off.
        every: Duration = ms(500), "Call interval", in Duration::ZERO..=secs(60);
        /// How many automatic calls each client makes; 0 means no limit.
        calls: u16 = 0, "Calls per client", in 0..=10_000;
        /// The share of automatic calls that the server always rejects (400).
        invalid: Ppm = percent(0), "Invalid requests";
        /// How many requests the server can process concurrently.
        workers: u16 = 4, "Workers", in 1..=200;
        /// How many requests can wait for a worker; any more are rejected.
        queue: u16 = 50, "Queue size", in 0..=10_000;
        /// How long a worker takes for a request; drawn from this range.
        service: (Duration, Duration) = (ms(20), ms(60)), "Service time", in Duration::ZERO..=secs(10);
        /// The share of requests that fail at the server, independently of each other (503).
        errors: Ppm = percent(0), "Transient errors";
        /// How long it takes until a restarted process accepts connections.
        restart: Duration = secs(1), "Restart time", in ms(1)..=secs(60);
        /// Whether exponential back-off starts at twice the base delay, or at the base delay itself.
        first_wait: FirstWait = FirstWait::Doubled, "First wait";
        /// The most that additive jitter adds to a wait, even beyond the maximum delay.
        spread: Duration = secs(1), "Additive jitter", in ms(1)..=secs(60);
        /// How many retries fit into the budget that the server's host keeps for all its callers together; 0 turns
        /// that budget off.
        host_reserve: u16 = 0, "Host budget: reserve", in 0..=1_000;
        /// How long a server with a full queue asks its callers to wait (429); with 0ms it responds with a plain 503.
        retry_after: Duration = Duration::ZERO, "Retry-After", in Duration::ZERO..=secs(60);
        /// How many hops a call takes to the server. With more than one, it passes through other services.
        hops: u16 = 1, "Hops", in 1..=4;
    }
    safeguards {
        /// Clients that failed at the same moment wait equally long, and come back at the same
        /// moment: a thundering herd.
        jitter = "jitter", "Jitter", breaks "retries-spread";
        /// When everything fails, retries multiply the load on a server that is already
        /// overloaded: a retry storm.
        budget = "budget", "Retry budget", breaks "retries-budgeted";
        /// A request that can never succeed is sent again and again.
        classification = "classification", "Retry only transient errors",
            breaks "transient-only";
        /// Waits keep doubling, and a client sleeps long after the server has recovered.
        capped = "cap", "Back-off cap", breaks "waits-in-bounds";
        /// A client never gives up, and its user never learns that something is wrong.
        attempt_limit = "attempt-limit", "Attempt limit", breaks "attempts-limited";
        /// When a message is lost, a client waits for the response forever.
        timeouts = "attempt-timeout", "Attempt timeout", breaks "calls-end";
        /// A client that ignores Retry-After spends its attempts while the server is still overloaded.
        honours_retry_after = "retry-after", "Honour Retry-After", breaks "retry-after-honoured";
        /// Every layer of a call chain retries, so their attempts multiply: retry amplification.
        one_layer = "one-layer", "Retry at one layer", breaks "no-amplification";
    }
}

choices! {
    /// What clients contend for.
    pub enum Contention {
        Capacity = "capacity";
        Versions = "versions";
    }
}

choices! {
    /// Where exponential back-off starts.
    pub enum FirstWait {
        Doubled = "doubled";
        Base = "base";
    }
}

metrics! {
    /// What clients and the server measure.
    enum Metric {
        Queue = "requests waiting";
        Done = "calls done";
        GivenUp = "calls given up";
        /// Answers that come after the caller has given up.
        Late = "late answers";
        /// Calls that end because the budget is used up.
        Forgone = "retries the budget forbade";
        Took = "time of a call", "ms";
    }
}

roles! {
    SERVER = Role {
        name: "server",
        prefix: "s",
        tier: 4,
        room: Room { columns: 4, rows: 2 },
        diagram: server::State::DIAGRAM,
        ..Role::NODE
    };
    CLIENT = Role { room: Room::row(3), diagram: client::State::DIAGRAM, ..Role::CLIENT };
    GATEWAY = Role { name: "gateway", prefix: "g", tier: 1, ..SERVICE };
    ORDERS = Role { name: "orders", is_proper_noun: true, prefix: "o", tier: 2, ..SERVICE };
    PAYMENTS = Role { name: "payments", is_proper_noun: true, prefix: "p", tier: 3, ..SERVICE };
}

/// The services between the clients and the server run the code of clients.
const SERVICE: Role = Role { room: Room::row(3), diagram: client::State::DIAGRAM, ..Role::NODE };

inputs! {
    pub enum Input {
        /// Makes a call, with retries if it fails.
        Call = "call", for CLIENT;
        /// Makes a call that the server will always reject.
        CallInvalid = "call invalid", for CLIENT;
        /// The server's process dies and is started again; all connections are reset.
        Restart = "restart", for SERVER;
    }
}

const INFO: Info = Info {
    id: "retry",
    name: "Retry with back-off",
    family: "Fault tolerance",
    summary: "Clients retry transient failures with exponential back-off and jitter, within a budget that protects the server.",
    question: "Can retries keep a server down?",
    terms: "retry storm, thundering herd, exponential backoff, jitter, metastable failure, overload, retry budget, \
            backoff, goodput, retry amplification, executed twice, duplicate request, never recovers, transient error, \
            Retry-After, 429, too many requests",
    doc: pattern::doc!("doc.md"),
    trial: "\
pattern retry clients=20 base=1s cap=1.5s max_attempts=3 timeout=200ms reserve=4 \
            every=1s invalid=5% workers=2 queue=10 service=5..10ms restart=500ms",
    trials: &[
        (
            "retry-after",
            "pattern retry base=50ms timeout=500ms every=200ms workers=2 queue=2 retry_after=500ms",
        ),
        ("one-layer", "pattern retry clients=2 base=20ms max_attempts=3 timeout=200ms hops=3"),
    ],
    workload: "every=0ms",
    miniature: "\
pattern retry clients=2 strategy=exponential max_attempts=2 reserve=1 every=0ms workers=1 queue=0
at 1s input c0 call
at 1s input c1 call",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(1),
    charts: charts! {
        /// How much of the load is retries? Clients that retry in step show as spikes.
        "Requests at the server per 100 ms": Bars, every ms(100) => {
            "first attempts", Quiet, delivered Kind::Request;
            "retries", Trying, delivered Kind::Retry;
        }
        /// How much of the work is useful? Goodput counts the responses that arrive in time.
        "Goodput per 100 ms": Lines, every ms(100) => {
            "goodput", Good, count Metric::Done;
            "given up", Bad, count Metric::GivenUp;
            "too late", Trying, count Metric::Late;
        }
        /// Does the queue drain? If it stays full, the server works for clients that have given up.
        "Requests waiting at the server": Lines, every ms(100) => {
            "queue", Leading, level Metric::Queue;
        }
        /// How long do calls take? The time includes all attempts and waits, until a call succeeds or is given up.
        "Completion time of calls": Lines, every ms(500) => {
            "p50", Good, quantile Metric::Took, 500;
            "p99", Bad, quantile Metric::Took, 990;
        }
    },
    arrangement: Arrangement::Tiers,
    ..Info::EMPTY
};

common::entry!(Retry);

impl Pattern for Retry {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
        input: Input,
        parse: Input::parse,
        figure: figure::Attempts,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
    }

    const UNUSED: &'static [Unused] = &[
        Unused::unless("strategy", &["additive"]).params(&["spread"]),
        Unused::with("strategy", &["none"])
            .params(&["base", "cap", "max_attempts", "share", "reserve", "host_reserve"])
            .safeguards(&["budget", "cap", "attempt-limit", "retry-after", "one-layer"]),
        Unused::with("strategy", &["none", "immediate", "fixed"]).params(&["first_wait"]),
        Unused::with("strategy", &["none", "immediate", "fixed", "exponential"])
            .safeguards(&["jitter"]),
        Unused::with_zero("retry_after").safeguards(&["retry-after"]),
        Unused::with_one("hops").safeguards(&["one-layer"]),
        Unused::with_zero("every").params(&["invalid", "calls", "start"]),
        Unused::with("strategy", &["decorrelated"]).params(&["first_wait"]).while_on("jitter"),
    ];

    fn adjust(&mut self) -> Vec<String> {
        let Retry { base, cap, .. } = *self;
        if !self.capped || base <= cap {
            return Vec::new();
        }
        self.base = cap;
        vec![format!("base={base} runs as base={cap}, because no wait is longer than cap={cap}")]
    }

    fn topology(&self) -> Vec<u16> {
        let service = |nth| u16::from(nth < self.hops);
        vec![1, self.clients, service(1), service(2), service(3)]
    }

    fn input_kind(&self, _: NodeId, input: &Input) -> InputKind {
        match input {
            Input::Call | Input::CallInvalid => InputKind::REQUEST,
            Input::Restart => InputKind::lasting_fault("restarting").ending_after(self.restart),
        }
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        let has_attempts = self.max_attempts > 1 || !self.attempt_limit;
        only_if!(role, edge; CLIENT | GATEWAY | ORDERS | PAYMENTS in client::State {
            BackingOff: self.strategy != Strategy::None && has_attempts;
        })
    }

    fn testify(&self, evidence: &Evidence<Self>, testimony: &mut Testimony) {
        let executed = Rule::Duplicated(vec![evidence.journal.effects(protocol::CALLS)]);
        testimony.count("call", executed, &["effect-once"]).verb("executed more than once");
    }
}
