//! Cache invalidation, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Kind, Message, Node, Timer, Version, Write};
pub use view::{Holding, Requesting, Serving};

use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, CacheInvalidation>;

choices! {
    /// What a write does to the cache.
    pub enum Mode {
        /// The client writes to the database, and then invalidates the key.
        CacheAside = "cache-aside";
        /// The client writes to the cache, which writes to the database and keeps the value.
        WriteThrough = "write-through";
        /// Nothing: the value expires.
        Ttl = "ttl";
    }
}

params! {
    /// The parameters.
    pub struct CacheInvalidation {
        /// Whether a write invalidates the cached value, passes through the cache, or leaves the value to expire.
        mode: Mode = Mode::CacheAside, "Mode";
        /// How long the cache keeps a value (time to live); with 0ms, until it is invalidated.
        ttl: Duration = Duration::ZERO, "TTL", in Duration::ZERO..=secs(3_600);
        /// How long a reader has to fill the cache before another one may.
        lease: Duration = secs(2), "Lease", in ms(10)..=secs(60);
        /// How long the database needs for a query. It runs one at a time.
        query: Duration = ms(100), "Query time", in ms(1)..=secs(5);
        /// How far the replica that serves queries lags behind the primary; with 0ms, there is no replica.
        lag: Duration = Duration::ZERO, "Replication lag", in Duration::ZERO..=secs(10);
        /// How many clients read and write.
        clients: u16 = 3, "Clients", in 1..=12;
        /// How long a node waits for a response before it retries, or before a reader bypasses the cache.
        request_timeout: Duration = ms(200), "Request timeout", in ms(10)..=secs(60);
        /// How often each client makes a request; with 0ms, only on request.
        every: Duration = ms(700), "Request interval", in Duration::ZERO..=secs(60);
        /// The share of requests that are writes.
        writes: Ppm = percent(15), "Writes";
    }
    safeguards {
        /// A slow reader can put its value into the cache after a write has invalidated it.
        leases = "lease", "Leases", breaks "fresh-reads";
        /// Writers that set the new value can do so in another order than they have committed in.
        delete = "delete-on-write", "Delete instead of set", breaks "fresh-reads";
        /// If readers do not wait for the holder of the lease, they all query the database after one miss.
        wait = "wait-for-lease", "Wait for the lease holder", breaks "no-stampede";
        /// A client's delete is lost if the client fails, and comes too early if a replica lags.
        from_log = "invalidate-from-log", "Invalidate from the commit log", breaks "bounded-staleness";
    }
}

metrics! {
    enum Metric {
        /// How long a read takes.
        Latency = "read latency", "ms";
    }
}

roles! {
    CACHE = Role { name: "cache", prefix: "k", tier: 1, diagram: Holding::DIAGRAM, ..Role::NODE };
    DATABASE = Role { name: "database", prefix: "d", tier: 2, diagram: Serving::DIAGRAM, ..Role::NODE };
    CLIENT = Role {
        name: "client",
        prefix: "c",
        tier: 0,
        outline: Outline::Square,
        diagram: Requesting::DIAGRAM,
        ..Role::NODE
    };
}

const THE_CACHE: NodeId = NodeId(0);
const THE_PRIMARY: NodeId = NodeId(1);

inputs! {
    pub enum Input {
        /// Reads the key, unless the client is busy.
        Read = "read", for CLIENT;
        /// Writes a new value, unless the client is busy.
        Write = "write", for CLIENT;
    }
}

const INFO: Info = Info {
    id: "cache-invalidation",
    name: "Cache invalidation",
    family: "Consistency and replication",
    summary: "Readers fill a cache from the database, and writers invalidate it. Leases keep a slow reader from \
              putting a stale value back.",
    question: "How does a stale value stay in a cache?",
    terms: "cache-aside, look-aside, write-through, TTL, expiry, delete on write, stale set, lease, cache stampede, thundering herd, dogpile, request coalescing, replica lag, change data capture, Memcached, Redis",
    doc: pattern::doc!("doc.md"),
    trial: "pattern cache-invalidation query=30ms lease=500ms request_timeout=100ms every=250ms writes=20%",
    trials: &[(
        "invalidate-from-log",
        "pattern cache-invalidation lag=300ms every=250ms writes=5%",
    )],
    workload: "every=0ms",
    miniature: "pattern cache-invalidation clients=2 every=0ms\nat 1s input c0 read\nat 1s input c1 write",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// How much load does the cache take off the database? A stampede is a burst of queries.
        "Reads per 500 ms": Bars, every ms(500) => {
            "cache hits", Good, delivered Kind::Hit;
            "database queries", Trying, delivered Kind::Row;
        }
        /// What does a miss cost? In a stampede, queries wait for each other.
        "Latency of completed reads, in ms": Lines, every ms(500) => {
            "median", Quiet, quantile Metric::Latency, 500;
            "p99", Trying, quantile Metric::Latency, 990;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(CLIENT, CACHE), (CLIENT, DATABASE), (DATABASE, CACHE), (DATABASE, DATABASE)],
    ..Info::EMPTY
};

common::entry!(CacheInvalidation);

impl Pattern for CacheInvalidation {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::Values,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        testify: testimony::give,
    }

    /// The parameters and safeguards that have no effect with certain settings.
    const UNUSED: &'static [Unused] = &[
        Unused::unless("mode", &["cache-aside"]).safeguards(&["delete-on-write"]),
        Unused::with("mode", &["ttl"]).safeguards(&["invalidate-from-log"]),
        Unused::with_zero("every").params(&["writes"]),
    ];

    fn adjust(&mut self) -> Vec<String> {
        if self.mode != Mode::Ttl || self.ttl > Duration::ZERO {
            return Vec::new();
        }
        self.ttl = secs(1);
        vec!["ttl=0ms runs as ttl=1s, because nothing else removes a value with mode=ttl".into()]
    }

    fn topology(&self) -> Vec<u16> {
        let databases = self.source().0;
        vec![1, databases, self.clients]
    }

    /// State diagrams show each state or transition listed here only if its condition holds.
    fn allows(&self, role: u8, edge: &Edge) -> bool {
        let is_aside = self.mode == Mode::CacheAside;
        only_if!(role, edge; CACHE in Holding {
            Leased: self.leases;
            Cached -> Leased: self.mode == Mode::WriteThrough;
            Empty -> Cached: !self.leases || is_aside && !self.delete;
        } CLIENT in Requesting {
            Waiting: self.leases && self.wait;
            Invalidating: is_aside;
            Writing -> Idle: !is_aside;
        })
    }

    fn observe(&self, audit: &mut Audit, cluster: &Cluster<Self>, id: NodeId) {
        audit.observe(cluster, id, cluster.received(Kind::Get));
    }
}

impl CacheInvalidation {
    /// The database that serves queries: the replica, if there is one.
    fn source(&self) -> NodeId {
        if self.lag > Duration::ZERO { NodeId(2) } else { THE_PRIMARY }
    }

    /// Whether that database invalidates the cache after each commit.
    fn invalidates_from_log(&self) -> bool {
        self.from_log && self.mode != Mode::Ttl
    }

    /// Whether this configuration guarantees that a read sees every finished write.
    fn promises_fresh_reads(&self) -> bool {
        self.mode != Mode::Ttl && self.lag == Duration::ZERO
    }
}
