//! Distributed tracing, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
pub mod properties;
mod protocol;
mod view;

pub use protocol::{Disk, Kind, Message, Node, Request, Timer, TraceContext, Work};
pub use protocol::{client, service};

use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Tracing>;
type Cluster<'a> = pattern::declare::Cluster<'a, Tracing>;

params! {
    /// The parameters. With links of half a millisecond, a request that the cache cannot answer takes
    /// 55 ms: 5 at the gateway, 20 for the user service, of which 2 for the cache and 15 for the
    /// database, and 30 for the authentication service, of which 3 for Redis.
    pub struct Tracing {
        /// How many clients ask for profiles.
        clients: u16 = 1, "Clients", in 1..=4;
        /// How often each client sends a request; 0ms turns automatic requests off.
        every: Duration = ms(300), "Request interval", in Duration::ZERO..=secs(60);
        /// How long the gateway works on a request itself.
        gateway: Duration = ms(5), "Gateway", in Duration::ZERO..=secs(10);
        /// How long the authentication service works on a call itself.
        auth: Duration = ms(26), "Auth service", in Duration::ZERO..=secs(10);
        /// How long Redis takes to extend a session.
        redis: Duration = ms(2), "Redis", in Duration::ZERO..=secs(10);
        /// How long the user service works on a call itself.
        user: Duration = ms(2), "User service", in Duration::ZERO..=secs(10);
        /// How long the cache takes to look something up.
        cache: Duration = ms(1), "Cache", in Duration::ZERO..=secs(10);
        /// How long a query takes.
        database: Duration = ms(14), "Database", in Duration::ZERO..=secs(10);
        /// The share of lookups that the cache can answer, so that the database is not queried.
        cache_hits: Ppm = percent(50), "Cache hit rate";
        /// How long a caller waits for a response before it gives up.
        timeout: Duration = secs(1), "Call timeout", in ms(1)..=secs(60);
        /// The share of requests that are traced.
        sample: Ppm = percent(100), "Sampling rate";
    }
    safeguards {
        /// Each service starts its own trace, and nobody can
        /// tell which spans belong together.
        propagates = "propagation", "Context propagation", breaks "one-trace";
        /// Every service samples independently, so almost every trace has gaps.
        samples_at_head = "head-sampling", "Head sampling", breaks "whole-traces";
        /// A service responds before its last call has ended, so a child span outlives its parent.
        awaits_calls = "await-calls", "Wait for all calls", breaks "nested";
    }
}

metrics! {
    enum Metric {
        ResponseTime = "response time", "ms";
        Answered = "answered";
        Failed = "failed";
    }
}

roles! {
    GATEWAY = service("gateway", "g", 1);
    AUTH = service("auth service", "a", 2);
    REDIS = store("redis", "r");
    USER = service("user service", "u", 2);
    CACHE = store("cache", "k");
    DATABASE = store("database", "d");
    CLIENT = Role { diagram: client::State::DIAGRAM, ..Role::CLIENT };
}

const fn service(name: &'static str, prefix: &'static str, tier: u8) -> Role {
    let diagram = service::State::DIAGRAM;
    Role { name, prefix, tier, diagram, ..Role::NODE }
}

const fn store(name: &'static str, prefix: &'static str) -> Role {
    Role { outline: Outline::Hexagon, ..service(name, prefix, 3) }
}

inputs! {
    pub enum Input {
        /// Sends a request, unless one is in flight.
        Get = "get", for CLIENT;
    }
}

const INFO: Info = Info {
    id: "tracing",
    name: "Distributed tracing",
    family: "Scalability and discovery",
    summary: "Each call carries the trace context, so the work of one request in six services forms one tree of spans.",
    question: "Where did the time go?",
    terms: "OpenTelemetry, Jaeger, Zipkin, span, trace id, observability, slow request, latency, \
            traceparent, context propagation, sampling, waterfall, broken trace, clock skew, why is it slow, \
            span attributes, tags, baggage",
    doc: pattern::doc!("doc.md"),
    trial: "pattern tracing clients=2 every=100ms sample=50%",
    workload: "every=0ms",
    miniature: "pattern tracing every=0ms\nat 1s input c0 get",
    tolerates: &[
        Fault::Crash,
        Fault::Pause,
        Fault::Partition,
        Fault::Cut,
        Fault::Loss,
        Fault::Delay,
        Fault::Input,
        Fault::Slow,
        Fault::Clock,
        Fault::Clog,
    ],
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Trace,
    charts: charts! {
        /// How long do clients wait, failures and timeouts included? A trace shows which service they wait for.
        "Latency of completed requests, in ms": Lines, every ms(500) => {
            "median", Leading, quantile Metric::ResponseTime, 500;
            "p99", Bad, quantile Metric::ResponseTime, 990;
        }
        /// How many requests succeed, and how many fail because a call timed out.
        "Requests per 500 ms": Bars, every ms(500) => {
            "succeeded", Good, count Metric::Answered;
            "failed", Bad, count Metric::Failed;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[
        (CLIENT, GATEWAY),
        (GATEWAY, AUTH),
        (AUTH, REDIS),
        (GATEWAY, USER),
        (USER, CACHE),
        (USER, DATABASE),
    ],
    ..Info::EMPTY
};

common::entry!(Tracing);

impl Pattern for Tracing {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
        input: Input,
        parse: Input::parse,
        figure: figure::Traces,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
    }

    fn topology(&self) -> Vec<u16> {
        vec![1, 1, 1, 1, 1, 1, self.clients]
    }
}

impl Tracing {
    /// The service of a role: there is one of each.
    fn service(role: u8) -> NodeId {
        NodeId(role.into())
    }

    /// How long the service of a role works on a job itself.
    fn work_time(&self, role: u8) -> Duration {
        match role {
            GATEWAY => self.gateway,
            AUTH => self.auth,
            REDIS => self.redis,
            USER => self.user,
            CACHE => self.cache,
            _ => self.database,
        }
    }
}
