//! The settings of each kind of block, of operations and of edges, with their defaults filled in.

use common::backoff::{Backoff, Strategy};
use common::breaker;
use common::placement::Position;
use kernel::action::Ppm;
use kernel::time::Duration;

use super::{BlockId, EdgeId, FactId, Instruction};
use crate::quantity::{Autoscale, Burst, Delay, Keys, Rate, Trip};
use crate::text::settings::Settings;
use crate::text::tables::{self, Priority};
pub use crate::text::tables::{
    AllUnhealthy, Balance, Commit, Evict, Fails, Mode, Order, Promote, Route, Signal,
};
use crate::text::tree;
pub use crate::text::tree::{Arrivals, Comparison, Isolation, Source};

/// What a block is.
#[derive(Debug)]
pub enum Kind {
    Load(Load),
    /// A service, or an external dependency: that is a service with any number of workers.
    Service(Box<Service>),
    Store(Store),
    Cache(Cache),
    Broker(Broker),
    /// The autoscaler of this service.
    Autoscaler(BlockId, Scaling),
    /// The idempotency keys that the replicas of a service share.
    KeyStore,
}

/// Where requests come from.
#[derive(Debug)]
pub struct Load {
    pub arrivals: Arrivals,
    pub think: Delay,
    pub keys: Keys,
    /// The share of requests that have key 0 in any case.
    pub hot: Ppm,
    pub is_sheddable: bool,
    /// Whether the property of recovery is about its requests.
    pub must_recover: bool,
    pub ramp: Option<(Rate, Duration)>,
    pub daily: Option<(Rate, Duration)>,
    pub burst: Option<Burst>,
    pub no_overlap: bool,
}

/// Workers and the queue in front of them.
#[derive(Clone, Copy, Debug)]
pub struct Capacity {
    /// Any number if it is 0.
    pub workers: u16,
    pub queue: u16,
    pub order: Order,
}

/// The errors and the rate limit that a block or an operation declares.
#[derive(Clone, Copy, Debug)]
pub struct Reliability {
    pub errors: Ppm,
    pub fails: Fails,
    pub limit: Option<Rate>,
}

#[derive(Debug)]
pub struct Service {
    /// The number of nodes that run at first.
    pub replicas: u16,
    /// Whether that number can be changed.
    pub is_scalable: bool,
    /// What a request needs from its first step to its last.
    pub threads: Capacity,
    /// What it needs for a step of work.
    pub cores: Capacity,
    pub reliability: Reliability,
    pub slowdown: Ppm,
    pub warmup: Option<Duration>,
    /// If only one node takes requests: after which silence the next one does.
    pub leader: Option<Duration>,
    pub lifecycle: Lifecycle,
    /// The edge to its autoscaler, and how often that decides.
    pub autoscaler: Option<(EdgeId, Duration)>,
    /// The edge to its shared idempotency keys.
    pub key_store: Option<EdgeId>,
}

/// How the process of a replica starts and stops.
#[derive(Debug)]
pub struct Lifecycle {
    pub start: Delay,
    pub drain: Delay,
    pub discovery: Delay,
    pub has_readiness: bool,
    pub batch: u16,
    /// The first and the longest back-off after a crash.
    pub restart: (Duration, Duration),
    pub has_jitter: bool,
}

/// The policy of an autoscaler.
#[derive(Debug)]
pub struct Scaling {
    pub bounds: Autoscale,
    pub signal: Signal,
    pub period: Duration,
    pub cooldown: Duration,
}

#[derive(Debug)]
pub struct Store {
    pub read: Delay,
    pub write: Delay,
    /// The number of nodes of each shard.
    pub replicas: u16,
    pub mode: Mode,
    pub lag: Duration,
    pub reads: Source,
    pub failover: Duration,
    pub promote: Promote,
    pub capacity: Capacity,
    pub initial: i64,
    pub isolation: Isolation,
    pub lock_timeout: Option<Duration>,
    pub transaction_timeout: Duration,
    pub reliability: Reliability,
    pub is_unique: bool,
    pub has_fencing: bool,
    /// The subscriptions to retained logs whose consumers write to it, each with the edge to its broker.
    pub projections: Vec<(EdgeId, u16)>,
}

#[derive(Debug)]
pub struct Cache {
    pub ttl: Delay,
    pub latency: Delay,
    pub size: usize,
    pub evict: Evict,
    pub early: Option<Duration>,
    pub is_single_flight: bool,
    pub is_sliding: bool,
    pub is_stale_on_error: bool,
}

#[derive(Debug)]
pub struct Broker {
    pub latency: Delay,
    /// A log has partitions, and a queue has none.
    pub partitions: Option<u16>,
    pub retains: bool,
    pub session_timeout: Duration,
    pub rebalance: Duration,
    pub subscriptions: Vec<Subscription>,
}

/// A consumer group of one event.
#[derive(Debug)]
pub struct Subscription {
    pub event: u8,
    pub group: String,
    /// The index of the group among those of the event.
    pub index: u16,
    pub commit: Commit,
    /// The edges to the services that have consumers in it.
    pub edges: Vec<EdgeId>,
}

/// Something that a block can be asked to do.
#[derive(Debug)]
pub struct Operation {
    /// That of a consumer is `broker.event`.
    pub name: String,
    pub program: Vec<Instruction>,
    pub is_saga: bool,
    /// Whether a new process runs it.
    pub is_startup: bool,
    pub reliability: Reliability,
    pub concurrency: Option<u16>,
    pub consumer: Option<Consumer>,
    /// For an event: the fact that it stands for in promises.
    pub fact: Option<FactId>,
}

/// How an operation gets its events.
#[derive(Clone, Copy, Debug)]
pub struct Consumer {
    /// The edge from the broker.
    pub edge: EdgeId,
    pub subscription: u16,
    pub prefetch: u16,
}

/// How a block calls another.
#[derive(Debug)]
pub struct Policy {
    pub timeout: Duration,
    pub has_default_timeout: bool,
    pub retries: u16,
    pub backoff: Backoff,
    /// Whether a response after the timeout of its attempt is ignored.
    pub drops_late: bool,
    pub budget: Option<Ppm>,
    pub deadline: Option<Duration>,
    pub breaker: Option<breaker::Config>,
    pub bulkhead: Option<u16>,
    /// The number of connections, and how long a call waits for one.
    pub pool: Option<(u16, Duration)>,
    pub limit: Option<Rate>,
    pub throttle: Option<u16>,
    pub has_fallback: bool,
    pub hedge: Option<Duration>,
    pub balance: Balance,
    /// The virtual nodes for consistent hashing.
    pub ring: Vec<(Position, u16)>,
    pub route: Route,
    pub fails_back: bool,
    pub check: Option<Duration>,
    /// The operation that a health check runs.
    pub probe: Option<u8>,
    /// After how many errors in a row a replica is ejected, and for how long.
    pub eject: Option<(u16, Duration)>,
    pub all_unhealthy: AllUnhealthy,
    pub slow_start: Option<Duration>,
    /// How long idempotency keys are kept, if calls have them.
    pub key_ttl: Option<Duration>,
}

impl Kind {
    /// The kind of a declared block, and the number of its nodes.
    pub(super) fn of(block: &tree::Block) -> (Kind, usize) {
        let settings = &block.settings;
        let count = |key| usize::from(settings.count(key).unwrap_or(1));
        match block.kind {
            tree::Kind::Load | tree::Kind::Cron => (Kind::Load(Load::of(block)), 1),
            tree::Kind::Service | tree::Kind::External => {
                let service = Service::of(settings);
                let most = settings.optional::<Autoscale>("autoscale").map_or(1, |it| it.most);
                let nodes = count("max-replicas").max(service.replicas.max(most).into());
                (Kind::Service(Box::new(service)), nodes)
            }
            tree::Kind::Store => {
                (Kind::Store(Store::of(settings)), count("replicas") * count("shards"))
            }
            tree::Kind::Cache => (Kind::Cache(Cache::of(settings)), count("shards")),
            tree::Kind::Broker => (Kind::Broker(Broker::of(settings)), 1),
        }
    }
}

impl Load {
    fn of(block: &tree::Block) -> Load {
        let settings = &block.settings;
        let arrivals = block.arrivals.unwrap_or(Arrivals::Once(Duration::ZERO));
        let is_sheddable = settings.choice("priority", Priority::ALL) == Priority::Low;
        let is_job = block.kind == tree::Kind::Cron || matches!(arrivals, Arrivals::Once(_));
        Load {
            arrivals,
            think: settings.get("think"),
            keys: settings.get("keys"),
            hot: settings.get("hot"),
            is_sheddable,
            must_recover: !is_sheddable && !is_job,
            ramp: settings.optional("ramp"),
            daily: settings.optional("daily"),
            burst: settings.optional("burst"),
            no_overlap: settings.flag("no-overlap"),
        }
    }
}

impl Capacity {
    /// Any number of workers.
    pub const UNLIMITED: Capacity = Capacity { workers: 0, queue: u16::MAX, order: Order::Fifo };

    fn of(settings: &Settings) -> Capacity {
        Capacity {
            workers: settings.count("workers").unwrap_or(0),
            queue: settings.count("queue").unwrap_or(0),
            order: settings.choice("order", Order::ALL),
        }
    }
}

impl Reliability {
    /// No errors and no limit.
    pub const PERFECT: Reliability =
        Reliability { errors: Ppm(0), fails: Fails::After, limit: None };

    fn of(settings: &Settings) -> Reliability {
        Reliability {
            errors: settings.get("errors"),
            fails: settings.choice("fails", Fails::ALL),
            limit: settings.optional("limit"),
        }
    }
}

impl Service {
    fn of(settings: &Settings) -> Service {
        let workers = Capacity::of(settings);
        let (threads, cores) = match (settings.flag("async"), settings.count("cores")) {
            (true, cores) => {
                let workers = Capacity { workers: cores.unwrap_or(workers.workers), ..workers };
                (Capacity::UNLIMITED, workers)
            }
            (false, cores) => {
                (workers, Capacity { workers: cores.unwrap_or(0), ..Capacity::UNLIMITED })
            }
        };
        let replicas = settings.count("replicas").unwrap_or(1);
        let bounds = settings.optional::<Autoscale>("autoscale");
        // An external dependency starts and stops like a service that says nothing about it.
        let defaults = Settings::none(tables::of(tree::Kind::Service));
        let is_external = settings.optional::<Delay>("start").is_none();
        let process = if is_external { &defaults } else { settings };
        Service {
            replicas: bounds.map_or(replicas, |it| replicas.clamp(it.least, it.most)),
            is_scalable: bounds.is_some() || settings.find("max-replicas").is_some(),
            threads,
            cores,
            reliability: Reliability::of(settings),
            slowdown: process.get("slowdown"),
            warmup: settings.optional("warmup"),
            leader: settings.optional("leader"),
            lifecycle: Lifecycle {
                start: process.get("start"),
                drain: process.get("drain"),
                discovery: process.get("discovery"),
                has_readiness: !process.flag("no-readiness"),
                batch: process.count("batch").unwrap_or(1),
                restart: process.get("restart"),
                has_jitter: process.flag("restart-jitter"),
            },
            autoscaler: None,
            key_store: None,
        }
    }

    /// Whether a request needs a worker only for its steps of work.
    pub fn is_async(&self) -> bool {
        self.threads.workers == 0 && self.cores.workers > 0
    }

    /// The workers that its utilisation and its queue are about.
    pub fn workers(&self) -> Capacity {
        if self.threads.workers > 0 { self.threads } else { self.cores }
    }
}

impl Scaling {
    pub(super) fn of(settings: &Settings) -> Option<Scaling> {
        Some(Scaling {
            bounds: settings.optional("autoscale")?,
            signal: settings.choice("signal", Signal::ALL),
            period: settings.get("period"),
            cooldown: settings.get("cooldown"),
        })
    }
}

impl Store {
    fn of(settings: &Settings) -> Store {
        let lag: Duration = settings.get("lag");
        Store {
            read: settings.get("read"),
            write: settings.get("write"),
            replicas: settings.count("replicas").unwrap_or(1),
            mode: settings.choice("mode", Mode::ALL),
            lag,
            reads: settings.choice("reads", Source::ALL),
            failover: settings.optional("failover").unwrap_or(lag * 5),
            promote: settings.choice("promote", Promote::ALL),
            capacity: Capacity::of(settings),
            initial: settings.get("initial"),
            isolation: settings.choice("isolation", Isolation::ALL),
            lock_timeout: settings.optional("lock-timeout"),
            transaction_timeout: settings.get("transaction-timeout"),
            reliability: Reliability::of(settings),
            is_unique: settings.flag("unique"),
            has_fencing: settings.flag("fencing"),
            projections: Vec::new(),
        }
    }

    /// Whether its replicas have no primary.
    pub fn is_leaderless(&self) -> bool {
        self.mode == Mode::Quorum && self.replicas > 1
    }
}

impl Cache {
    fn of(settings: &Settings) -> Cache {
        Cache {
            ttl: settings.get("ttl"),
            latency: settings.get("latency"),
            size: settings.get::<i64>("size") as usize,
            evict: settings.choice("evict", Evict::ALL),
            early: settings.optional("early"),
            is_single_flight: settings.flag("single-flight"),
            is_sliding: settings.flag("sliding"),
            is_stale_on_error: settings.flag("stale-on-error"),
        }
    }
}

impl Broker {
    fn of(settings: &Settings) -> Broker {
        let retains = settings.flag("retain");
        Broker {
            latency: settings.get("latency"),
            partitions: settings.count("partitions").or(retains.then_some(1)),
            retains,
            session_timeout: settings.get("session-timeout"),
            rebalance: settings.get("rebalance"),
            subscriptions: Vec::new(),
        }
    }
}

impl Operation {
    /// An operation without steps.
    pub(super) fn new(name: String, settings: &Settings) -> Operation {
        Operation {
            name,
            program: Vec::new(),
            is_saga: settings.flag("saga"),
            is_startup: settings.flag("startup"),
            reliability: match settings.optional::<Ppm>("errors") {
                Some(_) => Reliability::of(settings),
                None => Reliability::PERFECT,
            },
            concurrency: settings.count("concurrency"),
            consumer: None,
            fact: None,
        }
    }

    /// An operation that its block has without a declaration.
    pub(super) fn implied(name: &str) -> Operation {
        Operation::new(name.into(), &Settings::none(&[]))
    }
}

impl Policy {
    pub fn retries_immediately(&self) -> bool {
        matches!(self.backoff.strategy, Strategy::None | Strategy::Immediate)
    }

    pub(super) fn of(settings: &Settings) -> Policy {
        let breaker = |trip: Trip| breaker::Config {
            trip: breaker::Trip::Window(trip.calls, trip.failures),
            interval: Duration::ZERO,
            reset: trip.reset,
            probes: 3,
            probe_limit: true,
            generations: true,
        };
        let eject = settings.count("eject").map(|errors| (errors, settings.get("eject-for")));
        let route = settings.choice("route", Route::ALL);
        // These need to know which replicas are down, and only health checks or errors tell.
        let needs_health = settings.find("slow-start").is_some() || route == Route::ActivePassive;
        let has_checks = needs_health && eject.is_none() || settings.find("probe").is_some();
        Policy {
            timeout: settings.get("timeout"),
            has_default_timeout: settings.find("timeout").is_none(),
            retries: settings.count("retries").unwrap_or(0),
            backoff: settings.get("backoff"),
            budget: settings.optional("budget"),
            deadline: settings.optional("deadline"),
            breaker: settings.optional("breaker").map(breaker),
            bulkhead: settings.count("bulkhead"),
            pool: settings.count("pool").map(|size| (size, settings.get("pool-timeout"))),
            limit: settings.optional("limit"),
            throttle: settings.count("throttle"),
            has_fallback: settings.flag("fallback"),
            hedge: settings.optional("hedge"),
            balance: settings.choice("balance", Balance::ALL),
            ring: Vec::new(),
            route,
            drops_late: settings.choice("late", tables::Late::ALL) == tables::Late::Drop,
            fails_back: !settings.flag("no-failback"),
            check: settings.optional("check").or(has_checks.then_some(Duration::secs(1))),
            probe: None,
            eject,
            all_unhealthy: settings.choice("all-unhealthy", AllUnhealthy::ALL),
            slow_start: settings.optional("slow-start"),
            key_ttl: settings.flag("idempotent").then(|| settings.get("key-ttl")),
        }
    }
}
