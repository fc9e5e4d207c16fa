//! The load balancer, as the page and the command line know it. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

pub use protocol::{Client, Disk, Kind, Message, Node, Server, Timer};
pub use view::{Condition, Coverage, Outcome};

use kernel::action::Action;
use pattern::macros::unknown_input;
use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, LoadBalancer>;
type Cluster<'a> = pattern::declare::Cluster<'a, LoadBalancer>;

const WEIGHT_MAX: u16 = 100;

params! {
    /// The parameters.
    pub struct LoadBalancer {
        /// How many clients make requests.
        clients: u16 = 4, "Clients", in 1..=1_000;
        /// How often each client sends a request; 0ms turns automatic requests off.
        every: Duration = ms(100), "Request interval", in Duration::ZERO..=secs(60);
        /// How the balancer chooses the server of a request.
        balancing: Balancing = Balancing::Least, "Algorithm";
        /// How many servers there are behind the balancer.
        servers: u16 = 6, "Servers", in 1..=100;
        /// How many of them are slow; they are the last ones.
        slow: u16 = 0, "Slow servers", in 0..=100;
        /// How many times longer a slow or cold server takes. By default, this is also the weight
        /// of a normal server.
        factor: u16 = 4, "Slowdown factor", in 1..=100;
        /// How long a server is slow after a restart, until its caches are warm.
        warm_up: Duration = secs(3), "Warm-up", in ms(1)..=secs(600);
        /// How many requests a server can process concurrently.
        workers: u16 = 2, "Workers per server", in 1..=1_000;
        /// How many requests can wait at each server; any more are rejected.
        queue: u16 = 20, "Queue size", in 0..=1_000;
        /// How long a worker takes for a request; drawn from this range.
        service: (Duration, Duration) = (ms(100), ms(200)), "Service time", in ms(1)..=secs(10);
        /// How long the balancer waits for a server before it returns an error.
        timeout: Duration = secs(2), "Request timeout", in ms(1)..=secs(60);
        /// How often the balancer checks the health of each server.
        check: Duration = ms(500), "Health check interval", in ms(50)..=secs(60);
        /// The share of requests for one hot key, such as the video of the day. The rest have random keys.
        popular: Ppm = percent(0), "Hot key share";
        /// With hashing: how far a server's open requests may exceed the average.
        excess: Ppm = percent(25), "Load bound";
        /// With weighted round robin: the weight of a normal server, where a slow one has 1; 0 means the slowdown
        /// factor.
        weight: u16 = 0, "Weight", in 0..=WEIGHT_MAX as u64;
    }
    safeguards {
        /// The balancer keeps sending requests to a dead server, which becomes a black hole.
        health_check = "health-check", "Ejection", breaks "dead-left-alone";
        /// A slow server gets as many requests as a fast one, and its queue grows.
        weights = "weights", "Weights", breaks "shares-by-weight";
        /// A server that was restarted has no open requests, so it gets all new ones while its caches are
        /// cold.
        slow_start = "slow-start", "Slow start", breaks "newcomers-spared";
        /// All requests for a hot key go to the same server, which is overloaded while others are idle.
        bounded = "bounded-load", "Bounded load", breaks "loads-bounded";
    }
}

choices! {
    /// How the server of a request is chosen.
    pub enum Balancing {
        /// Each in turn.
        RoundRobin = "round-robin";
        /// A random server.
        Random = "random";
        /// Each in turn, but fast servers more often.
        Weighted = "weighted";
        /// The one with the fewest open requests.
        Least = "least";
        /// The less busy of two random servers.
        TwoChoices = "two-choices";
        /// The one to which the request's key belongs, unless that has too many open requests.
        Hashing = "hashing";
    }
}

metrics! {
    enum Metric {
        Served = "requests served";
        Refused = "requests with an error";
        Took = "time of a request", "ms";
    }
}

roles! {
    BALANCER = Role { name: "balancer", prefix: "b", tier: 1, diagram: Coverage::DIAGRAM, ..Role::NODE };
    SERVER = Role { name: "server", prefix: "s", tier: 2, diagram: Condition::DIAGRAM, ..Role::NODE };
    CLIENT = Role { diagram: Outcome::DIAGRAM, ..Role::CLIENT };
}

inputs! {
    pub enum Input {
        /// Sends one request.
        Request = "request", for CLIENT;
        /// Makes the server fail every request immediately.
        Fail = "fail", for SERVER;
        /// Makes the server healthy again.
        Recover = "recover", for SERVER;
        /// Sets the weight of a server with balancing=weighted.
        Weight(u16, u16) = "weight s0=5", for BALANCER;
    }
}

const INFO: Info = Info {
    id: "load-balancer",
    name: "Load balancer",
    family: "Fault tolerance",
    summary: "A balancer chooses a server for each request, and ejects those that fail their health checks.",
    question: "Which server gets the next request?",
    terms: "round robin, least connections, power of two choices, consistent hashing, bounded load, health check, \
            slow start, reverse proxy, nginx, HAProxy, Envoy, Linkerd, hot key, tail latency, black hole, \
            uneven load, slow server, cold start, p99, 502, outlier ejection, weights, canary, histogram",
    doc: pattern::doc!("doc.md"),
    trial: "\
pattern load-balancer clients=3 every=50ms servers=3 warm_up=1s queue=4 service=20..60ms timeout=500ms check=100ms",
    trials: &[
        (
            "weights",
            "pattern load-balancer every=100ms balancing=weighted servers=3 slow=1 service=20..60ms check=200ms",
        ),
        (
            "bounded-load",
            "pattern load-balancer every=100ms balancing=hashing servers=3 popular=80% check=200ms",
        ),
    ],
    workload: "every=0ms",
    miniature: "\
pattern load-balancer clients=1 every=0ms servers=2 workers=1 queue=0
at 1s input c0 request",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// How long do clients wait, errors and timeouts included? The p99 shows a slow server that the median hides.
        "Latency of completed requests, in ms": Lines, every ms(500) => {
            "median", Good, quantile Metric::Took, 500;
            "p99", Bad, quantile Metric::Took, 990;
        }
        /// How many requests end with an error.
        "Requests per 500 ms": Bars, every ms(500) => {
            "served", Good, count Metric::Served;
            "errors", Bad, count Metric::Refused;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(CLIENT, BALANCER), (BALANCER, SERVER)],
    ..Info::EMPTY
};

common::entry!(LoadBalancer);

impl Pattern for LoadBalancer {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        figure: figure::Servers,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
    }

    const UNUSED: &'static [Unused] = &[
        Unused::unless("balancing", &["hashing"]).params(&["excess"]).safeguards(&["bounded-load"]),
        Unused::unless("balancing", &["weighted"]).params(&["weight"]).safeguards(&["weights"]),
        Unused::unless("balancing", &["least", "two-choices"]).safeguards(&["slow-start"]),
    ];

    fn validate(&self) -> Result<(), String> {
        if self.slow > self.servers {
            let LoadBalancer { slow, servers, .. } = self;
            return Err(format!("slow={slow} is more than the {servers} servers that there are"));
        }
        Ok(())
    }

    fn excludes(&self, fault: &Action) -> Option<String> {
        let is_cut_short = matches!(fault, Action::Fire(_, "slow start"));
        is_cut_short.then(|| format!("a slow start ends before warm_up={}", self.warm_up))
    }

    fn input_kind(&self, _: NodeId, input: &Input) -> InputKind {
        match input {
            Input::Request | Input::Weight(..) => InputKind::REQUEST,
            Input::Fail => InputKind::lasting_fault("failing"),
            Input::Recover => InputKind::repair(&["failing"]),
        }
    }

    fn undo(&self, _: NodeId, input: &Input) -> Option<String> {
        (*input == Input::Fail).then(|| "recover".into())
    }

    fn topology(&self) -> Vec<u16> {
        vec![1, self.servers, self.clients]
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        let is_weighted = self.balancing == Balancing::Weighted;
        match (text, text.strip_prefix("weight")) {
            ("request", _) => Ok(Input::Request),
            ("fail", _) => Ok(Input::Fail),
            ("recover", _) => Ok(Input::Recover),
            (_, Some(setting)) if is_weighted => self.parse_weight(text, setting),
            (_, Some(_)) => Err("servers have weights only with balancing=weighted".into()),
            _ if is_weighted => Err(Input::unknown(text)),
            // The last input is the weight, which is no use to suggest here.
            _ => Err(unknown_input(text, &Input::ALL[..Input::ALL.len() - 1])),
        }
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; BALANCER in Coverage {
            Degraded: self.health_check;
        })
    }
}

impl LoadBalancer {
    /// Reads the input `text`, whose `setting` is what follows the word `weight`.
    fn parse_weight(&self, text: &str, setting: &str) -> Result<Input, String> {
        let number = |text: &str| if text.starts_with('+') { None } else { text.parse().ok() };
        let parsed = setting.strip_prefix(" s").and_then(|rest| rest.split_once('='));
        match parsed.map(|(server, weight)| (number(server), number(weight))) {
            Some((Some(server), _)) if server >= self.servers => {
                Err(format!("there is no server s{server}: the last one is s{}", self.servers - 1))
            }
            Some((Some(server), Some(weight @ 1..=WEIGHT_MAX))) => {
                Ok(Input::Weight(server, weight))
            }
            _ => Err(format!(
                "“{text}” needs a server and a weight from 1 to {WEIGHT_MAX}, such as weight s0=5"
            )),
        }
    }
}
