//! The circuit breaker, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Node, Timer, caller, dependency, message, user};

use common::breaker;
use dependency::Health;
use message::{Kind, Message};
use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, CircuitBreaker>;
type Cluster<'a> = pattern::declare::Cluster<'a, CircuitBreaker>;

params! {
    /// The parameters.
    pub struct CircuitBreaker {
        /// How many users send requests.
        users: u16 = 4, "Users", in 1..=1_000;
        /// How often each user sends a request; 0ms turns automatic requests off.
        every: Duration = ms(100), "Request interval", in Duration::ZERO..=secs(60);
        /// The share of requests that are orders, which call the dependency. The rest are pages.
        orders: Ppm = percent(50), "Orders";
        /// How long a user waits for a response.
        patience: Duration = secs(10), "User timeout", in ms(1)..=secs(60);
        /// How many requests the caller can process concurrently.
        threads: u16 = 10, "Threads", in 1..=200;
        /// How many requests can wait for a thread; any more are rejected.
        queue: u16 = 20, "Queue size", in 0..=1_000;
        /// How long a thread takes for a request that needs no dependency.
        page: Duration = ms(10), "Page service time", in ms(1)..=secs(10);
        /// How long a thread waits for the dependency.
        timeout: Duration = secs(3), "Call timeout", in ms(1)..=secs(60);
        /// What opens the circuit: consecutive failures, or the rate of failures or slow calls over a
        /// window.
        trip: Policy = Policy::Consecutive, "Trip policy";
        /// How many consecutive failures open the circuit.
        failures: u16 = 5, "Failure threshold", in 1..=100;
        /// Over how many calls a rate is measured. By default it does not count until there have been that many.
        window: u16 = 10, "Window", in 1..=100;
        /// The rate of failures, or of slow calls, that opens the circuit.
        rate: Ppm = percent(50), "Rate threshold";
        /// The latency at which a call counts as slow. No call reaches it if the call timeout is shorter.
        slow_call: Duration = secs(2), "Slow-call threshold", in ms(1)..=secs(60);
        /// How long the circuit stays open before it lets probes through.
        reset: Duration = secs(30), "Reset timeout", in ms(1)..=secs(300);
        /// How many calls a half-open circuit lets through; by default it closes if all of them succeed.
        probes: u16 = 2, "Probes", in 1..=20;
        /// What users get instead of an error when the dependency is unavailable: nothing, a default value (yes), the
        /// last good response, or the promise that a queued order will be processed later.
        fallback: Fallback = Fallback::Default, "Fallback";
        /// How many calls the dependency can process concurrently.
        workers: u16 = 8, "Dependency workers", in 1..=200;
        /// How many calls can wait at the dependency; any more get an error.
        backlog: u16 = 100, "Dependency backlog", in 0..=10_000;
        /// How long a call takes while the dependency is healthy; drawn from this range.
        service: (Duration, Duration) = (ms(20), ms(60)), "Service time", in ms(1)..=secs(10);
        /// How long a call takes while the dependency is slow.
        slow_service: Duration = secs(10), "Service time when slow", in ms(1)..=secs(300);
        /// How many successful probes close the circuit; the probes then limit only the calls in flight. With 0, all
        /// probes have to succeed.
        successes: u16 = 0, "Success threshold", in 0..=20;
        /// How many calls the window needs before a rate counts; 0 means as many as the window holds.
        min_calls: u16 = 0, "Minimum calls", in 0..=100;
        /// Over what period a rate is measured; with 0ms it is measured over a number of calls.
        window_time: Duration = Duration::ZERO, "Time window", in Duration::ZERO..=secs(300);
        /// How long the circuit may stay half-open before it opens again; 0ms means no limit.
        half_open_max: Duration = Duration::ZERO, "Half-open limit", in Duration::ZERO..=secs(300);
        /// The share of calls that a working dependency declines, such as payments with an expired card (4xx).
        declined: Ppm = percent(0), "Client errors";
        /// How long the last good response may serve as a cached fallback.
        cache_ttl: Duration = secs(60), "Cache TTL", in ms(1)..=secs(600);
        /// How many orders the queued fallback can hold; any more fail.
        fallback_queue: u16 = 100, "Fallback queue", in 1..=1_000;
    }
    safeguards {
        /// Every order still waits for a dependency that is known to be unresponsive; threads pile up,
        /// and pages fail with the orders: a cascading failure.
        breaker = "breaker", "Circuit breaker", breaks "open-lets-nothing-pass";
        /// A half-open circuit sends the full load to a dependency that has barely recovered.
        probe_limit = "probe-limit", "Probe limit", breaks "probes-limited";
        /// A call from before the outage that fails late opens a circuit that was about to close; one
        /// that succeeds late closes it too early.
        generations = "generations", "Generations", breaks "generations-apart";
        /// A call whose response is lost never ends: its thread stays blocked, and the breaker never learns
        /// of the failure.
        timeouts = "call-timeout", "Call timeout", breaks "calls-end";
        /// Client errors count as failures, so a few users with bad requests open the circuit for everyone.
        classification = "classification", "Ignore client errors", breaks "client-errors-ignored";
        /// Every success closes the circuit, even that of a call that was sent before the outage.
        stays_open = "stay-open", "Stay open until the reset timeout", breaks "generations-apart";
        /// The count of failures starts again while half-open, and the probes are too few to reach the threshold.
        reopens = "reopen", "A failed probe reopens", breaks "failed-probe-reopens";
        /// The metric knows only closed and open, so operators see calls go through a circuit that seems open.
        reports_half_open = "report-half-open", "Report the half-open state", breaks "state-reported";
        /// A queued order is sent as a new request, although its first call may have been executed.
        request_id = "request-id", "Queued orders keep their id", breaks "orders-once";
    }
}

choices! {
    /// What opens the circuit.
    pub enum Policy {
        Consecutive = "consecutive";
        Rate = "rate";
    }
}

choices! {
    /// What users get if the dependency is unavailable.
    pub enum Fallback {
        No = "no";
        Default = "yes";
        Cached = "cached";
        Queued = "queued";
    }
}

metrics! {
    /// What users and the caller measure.
    enum Metric {
        Served = "served";
        Fallback = "fallbacks";
        Failed = "failed";
        TurnedAway = "turned away";
        Lost = "not answered in time";
        Busy = "threads busy";
        Waiting = "requests waiting";
        /// The number of the state that the caller reports.
        Circuit = "state of the circuit";
        CallsRefused = "calls refused";
        CallsFailed = "calls failed or slow";
    }
}

roles! {
    CALLER = Role { name: "caller", prefix: "a", tier: 1, diagram: breaker::State::DIAGRAM, ..Role::NODE };
    DEPENDENCY = Role { name: "dependency", prefix: "d", tier: 2, diagram: Health::DIAGRAM, ..Role::NODE };
    USER = Role { name: "user", prefix: "u", diagram: user::State::DIAGRAM, ..Role::CLIENT };
}

inputs! {
    pub enum Input {
        /// Places an order, which needs a call to the dependency.
        Order = "order", for USER;
        /// Requests a page, which the caller serves by itself.
        Page = "page", for USER;
        /// Makes every call slow, including those in progress.
        Slow = "slow", for DEPENDENCY;
        /// Makes every call fail immediately.
        Fail = "fail", for DEPENDENCY;
        /// Makes the dependency healthy again.
        Recover = "recover", for DEPENDENCY;
    }
}

const INFO: Info = Info {
    id: "circuit-breaker",
    name: "Circuit breaker",
    family: "Fault tolerance",
    summary: "A caller stops calling a failing dependency to keep its threads free, and probes occasionally to detect its recovery.",
    question: "Can one slow service stop all others?",
    terms: "cascading failure, fail fast, bulkhead, Hystrix, resilience4j, half open, overload, timeout, \
            fallback, Polly, Envoy, slow dependency, thread pool exhaustion, dependency is down, \
            sliding window, failure rate, minimum calls, cached fallback",
    doc: pattern::doc!("doc.md"),
    trial: "\
pattern circuit-breaker users=4 every=80ms orders=60% patience=1s threads=8 queue=8 \
            timeout=500ms failures=3 slow_call=300ms reset=200ms workers=4 service=5..20ms \
            slow_service=2s",
    trials: &[
        (
            "classification",
            "pattern circuit-breaker timeout=500ms slow_call=300ms reset=200ms declined=30%",
        ),
        (
            "request-id",
            "pattern circuit-breaker timeout=200ms slow_call=150ms reset=200ms fallback=queued slow_service=300ms",
        ),
    ],
    workload: "every=0ms",
    miniature: "\
pattern circuit-breaker users=2 every=0ms threads=1 queue=0 failures=1 probes=1 workers=1
at 1s input u0 order
at 1s input u1 order",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// What users get, and whether the failure of the dependency reaches those who do not need
        /// it.
        "Requests by result per 100 ms": Bars, every ms(100) => {
            "served", Good, count Metric::Served;
            "fallback", Trying, count Metric::Fallback;
            "failed", Bad, count Metric::Failed;
            "rejected", Bad, count Metric::TurnedAway;
            "no response", Quiet, count Metric::Lost;
        }
        /// Whether threads pile up behind the dependency, until none is left.
        "The caller's threads": Lines, every ms(100) => {
            "busy", Leading, level Metric::Busy;
            "waiting", Trying, level Metric::Waiting;
        }
        /// When the circuit opens, what it spares the dependency, and when it probes.
        "Calls at the breaker": Lanes, every ms(100) => {
            "passed", Good, sent Kind::Call;
            "failed", Bad, count Metric::CallsFailed;
            "failed fast", Quiet, count Metric::CallsRefused;
            "probes", Trying, sent Kind::Probe;
        }
        /// The state that the caller reports to its operators: 0 is closed, 1 is open, and 2 is half-open.
        "Reported state of the circuit": Lines, every ms(100) => {
            "state", Trying, level Metric::Circuit;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(USER, CALLER), (CALLER, DEPENDENCY)],
    ..Info::EMPTY
};

/// A breaker that is switched off still counts failures and changes its state, but stops no call. Those states are in
/// the records, so they are shown under names that say what the caller does.
const WITHOUT_BREAKER: Info = Info {
    roles: &[
        Role { diagram: view::Unprotected::DIAGRAM, ..ROLES[CALLER as usize] },
        Role { diagram: Health::DIAGRAM, ..ROLES[DEPENDENCY as usize] },
        Role { diagram: user::State::DIAGRAM, ..ROLES[USER as usize] },
    ],
    ..INFO
};

common::entry!(CircuitBreaker);

impl Pattern for CircuitBreaker {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
        input: Input,
        parse: Input::parse,
        figure: figure::Circuit,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    const UNUSED: &'static [Unused] = &[
        Unused::with("trip", &["consecutive"]).params(&[
            "window",
            "rate",
            "min_calls",
            "window_time",
        ]),
        Unused::with("trip", &["rate"]).while_on("reopen").params(&["failures"]),
        Unused::unless("fallback", &["cached"]).params(&["cache_ttl"]),
        Unused::unless("fallback", &["queued"])
            .params(&["fallback_queue"])
            .safeguards(&["request-id"]),
        Unused::with_zero("declined").safeguards(&["classification"]),
        Unused::with_zero("every").params(&["orders"]),
    ];

    fn info(&self) -> &'static Info {
        if self.breaker { &INFO } else { &WITHOUT_BREAKER }
    }

    fn adjust(&mut self) -> Vec<String> {
        let CircuitBreaker { min_calls, window, .. } = *self;
        if min_calls <= window || self.window_time > Duration::ZERO {
            return Vec::new();
        }
        self.min_calls = window;
        vec![format!(
            "min_calls={min_calls} runs as min_calls={window}, because window={window} holds no more calls"
        )]
    }

    fn topology(&self) -> Vec<u16> {
        vec![1, 1, self.users]
    }

    fn input_kind(&self, _: NodeId, input: &Input) -> InputKind {
        match input {
            Input::Order | Input::Page => InputKind::REQUEST,
            Input::Slow => InputKind::lasting_fault("slow").replacing(&["failing"]),
            Input::Fail => InputKind::lasting_fault("failing").replacing(&["slow"]),
            Input::Recover => InputKind::repair(&["slow", "failing"]),
        }
    }

    fn undo(&self, _: NodeId, input: &Input) -> Option<String> {
        matches!(input, Input::Slow | Input::Fail).then(|| "recover".into())
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; CALLER in breaker::State {
            Open -> Closed: !self.stays_open;
        })
    }
}

impl CircuitBreaker {
    /// How many successful probes close the circuit.
    fn success_threshold(&self) -> u16 {
        if self.successes > 0 { self.successes } else { self.probes }
    }
}
