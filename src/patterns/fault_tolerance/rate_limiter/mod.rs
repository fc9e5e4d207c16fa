//! Rate limiters, as the page and the command line know them. The algorithms are in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
pub mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Node, Timer, client, gateway, limiter, message, store};

use message::{Kind, Message};
use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, RateLimiter>;
type Cluster<'a> = pattern::declare::Cluster<'a, RateLimiter>;

params! {
    /// The parameters.
    pub struct RateLimiter {
        /// How many clients make requests.
        clients: u16 = 4, "Clients", in 1..=1_000;
        /// How often each client sends a request; 0ms turns automatic requests off.
        every: Duration = ms(250), "Request interval", in Duration::ZERO..=secs(60);
        /// How many requests are admitted per window; also the rate at which buckets fill or drain.
        limit: u16 = 10, "Limit", in 1..=10_000;
        /// How long a window is.
        window: Duration = secs(1), "Window", in ms(10)..=secs(3_600);
        /// How many requests the token bucket and GCRA admit at once, and how many can wait in the
        /// leaky bucket.
        burst: u16 = 10, "Burst", in 1..=10_000;
        /// Whether the six algorithms run side by side, or the gateways alone.
        algorithms: Algorithms = Algorithms::All, "Algorithms";
        /// How many gateways share the limit through the store.
        gateways: u16 = 3, "Gateways", in 0..=16;
        /// How long a gateway waits for the store before it decides without it.
        store_timeout: Duration = ms(200), "Store timeout", in ms(1)..=secs(10);
    }
    safeguards {
        /// Unused tokens accumulate without limit, so a client that was idle for an hour can
        /// send an hour's requests at once.
        burst_cap = "burst-cap", "Burst cap", breaks "buckets-bound";
        /// A limiter that trusts the sender's timestamp admits a whole backlog at once, because it
        /// was sent over a long time.
        arrival_time = "arrival-time", "Count at arrival time",
            breaks "windows-bound";
        /// Gateways that read the count and then write it back overwrite each other's
        /// increments, and exceed the limit.
        atomic = "atomic-increment", "Atomic increment", breaks "shared-limit";
        /// While the store is down the gateways admit everything, perhaps the very load that brought it down.
        fail_closed = "fail-closed", "Fail closed", breaks "shared-limit";
    }
}

choices! {
    /// Which of the six algorithms run.
    pub enum Algorithms {
        All = "all";
        None = "none";
    }
}

metrics! {
    /// Admitted requests are counted for each role, in the order of the roles.
    enum Metric {
        TokenBucket = "admitted by the token bucket";
        LeakyBucket = "admitted by the leaky bucket";
        FixedWindow = "admitted by the fixed window";
        SlidingLog = "admitted by the sliding log";
        SlidingCounter = "admitted by the sliding counter";
        Gcra = "admitted by GCRA";
        Gateways = "admitted by the gateways";
        Arrivals = "requests";
        Waiting = "requests in the leaky bucket";
    }
}

roles! {
    TOKEN_BUCKET = Role { name: "token bucket", prefix: "t", ..LIMITER };
    LEAKY_BUCKET = Role { name: "leaky bucket", prefix: "l", ..LIMITER };
    FIXED_WINDOW = Role { name: "fixed window", prefix: "f", ..LIMITER };
    SLIDING_LOG = Role { name: "sliding log", prefix: "s", ..LIMITER };
    SLIDING_COUNTER = Role { name: "sliding counter", prefix: "w", ..LIMITER };
    GCRA = Role { name: "GCRA", prefix: "g", ..LIMITER };
    GATEWAY = Role { name: "gateway", prefix: "e", ..LIMITER };
    STORE = Role {
        name: "store",
        prefix: "r",
        outline: Outline::Hexagon,
        tier: 2,
        diagram: store::State::DIAGRAM,
        ..Role::NODE
    };
    CLIENT = Role { diagram: client::State::DIAGRAM, ..Role::CLIENT };
}

const LIMITER: Role = Role { tier: 1, diagram: limiter::State::DIAGRAM, ..Role::NODE };

inputs! {
    pub enum Input {
        /// Sends this many requests at the same moment, up to 200.
        Burst(u16) = "burst 20", for CLIENT;
        /// Sends one request now.
        Request = "request", for CLIENT;
    }
}

const INFO: Info = Info {
    id: "rate-limiter",
    name: "Rate limiter",
    family: "Fault tolerance",
    summary: "Six algorithms handle the same requests, and several gateways share one limit through a store.",
    question: "Can clients get twice their limit?",
    terms: "throttling, token bucket, leaky bucket, sliding window, quota, 429, burst, thundering herd, API gateway, Redis, \
            fixed window, GCRA, Kong, too many requests, backpressure, load shedding, fail open",
    doc: pattern::doc!("doc.md"),
    trial: "pattern rate-limiter clients=2 every=400ms limit=5 window=500ms burst=5 gateways=2",
    workload: "every=0ms",
    miniature: "\
pattern rate-limiter clients=1 every=0ms limit=1 burst=1 algorithms=none gateways=2
at 0.1s input c0 request
at 0.1s input c0 request",
    // Limiters depend on their clocks: one that jumps or drifts changes how much passes in true time.
    tolerates: &[
        Fault::Crash,
        Fault::Pause,
        Fault::Partition,
        Fault::Cut,
        Fault::Loss,
        Fault::Duplication,
        Fault::Delay,
        Fault::Input,
        Fault::Slow,
        Fault::Clog,
        Fault::Timer,
    ],
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// Which of the same arrivals each limiter admits, and when.
        "Admitted requests, by algorithm": Lanes, every ms(50) => {
            "arrivals", Quiet, count Metric::Arrivals;
            "token bucket", Good, count Metric::TokenBucket;
            "leaky bucket", Good, count Metric::LeakyBucket;
            "fixed window", Good, count Metric::FixedWindow;
            "sliding log", Good, count Metric::SlidingLog;
            "sliding counter", Good, count Metric::SlidingCounter;
            "GCRA", Good, count Metric::Gcra;
            "gateways", Good, count Metric::Gateways;
        }
        /// How smooth the admitted traffic is, and how far it exceeds the rate at a boundary or after
        /// a pause.
        "Requests admitted per 500 ms": Lines, every ms(500) => {
            "arrivals", Quiet, count Metric::Arrivals;
            "token bucket", Good, count Metric::TokenBucket;
            "leaky bucket", Leading, count Metric::LeakyBucket;
            "fixed window", Bad, count Metric::FixedWindow;
            "sliding log", Trying, count Metric::SlidingLog;
        }
        /// The price of smooth traffic: how many requests have to wait.
        "Requests in the leaky bucket": Lines, every ms(100) => {
            "waiting", Leading, level Metric::Waiting;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[
        (CLIENT, TOKEN_BUCKET),
        (CLIENT, LEAKY_BUCKET),
        (CLIENT, FIXED_WINDOW),
        (CLIENT, SLIDING_LOG),
        (CLIENT, SLIDING_COUNTER),
        (CLIENT, GCRA),
        (CLIENT, GATEWAY),
        (GATEWAY, STORE),
    ],
    ..Info::EMPTY
};

common::entry!(RateLimiter);

impl Pattern for RateLimiter {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
        input: Input,
        figure: figure::Decisions,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    const UNUSED: &'static [Unused] = &[
        Unused::with("algorithms", &["none"])
            .params(&["burst"])
            .safeguards(&["burst-cap", "arrival-time"]),
        Unused::with_zero("gateways")
            .params(&["store_timeout"])
            .safeguards(&["atomic-increment", "fail-closed"]),
    ];

    fn validate(&self) -> Result<(), String> {
        if self.algorithms == Algorithms::None && self.gateways == 0 {
            return Err("there has to be an algorithm or a gateway".into());
        }
        Ok(())
    }

    fn topology(&self) -> Vec<u16> {
        let mut counts = vec![u16::from(self.has_algorithms()); 6];
        counts.extend([self.gateways, u16::from(self.gateways > 0), self.clients]);
        counts
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        let number = text.strip_prefix("burst ").filter(|number| !number.starts_with('+'));
        match number.and_then(|number| number.parse().ok()) {
            Some(requests @ 1..=200) => Ok(Input::Burst(requests)),
            None if text == "request" => Ok(Input::Request),
            _ => Err(Input::unknown(text)),
        }
    }

    fn state(&self, node: &Node) -> u8 {
        view::state(self, node)
    }
}

/// The nodes are the six limiters if they run, in the order of their roles, and then the gateways and the store.
impl RateLimiter {
    fn has_algorithms(&self) -> bool {
        self.algorithms == Algorithms::All
    }

    fn first_gateway(&self) -> NodeId {
        NodeId(if self.has_algorithms() { GATEWAY.into() } else { 0 })
    }

    /// The node after the gateways, which is the store if there are any.
    fn store(&self) -> NodeId {
        NodeId(self.first_gateway().0 + self.gateways)
    }

    fn gateway_ids(&self) -> impl Iterator<Item = NodeId> {
        (self.first_gateway().0..self.store().0).map(NodeId)
    }
}
