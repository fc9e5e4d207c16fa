//! The settings of each kind of statement. The parser, the printer, the editor, the model and the reference in
//! `docs/design-language.md` all take keys and defaults from here.

use pattern::editor::{SettingKind, SettingSpec};
use pattern::macros::choices;

use super::settings::{Spec, Syntax};
use super::tree::{Isolation, Kind, Source};
use crate::limits;

choices! {
    /// Which of several waiting requests is next.
    pub enum Order {
        /// The one that has waited longest.
        Fifo = "fifo";
        /// The one that came last.
        Lifo = "lifo";
        /// Controlled delay with adaptive LIFO.
        Adaptive = "adaptive";
        /// The first one of high priority. Those of low priority are also rejected first.
        Priority = "priority";
    }
}

choices! {
    /// How important the requests of a load are.
    pub enum Priority {
        /// As important as any.
        High = "high";
        /// They can be shed.
        Low = "low";
    }
}

choices! {
    /// When an error happens.
    pub enum Fails {
        /// The request is carried out, and the caller gets an error all the same.
        After = "after";
        /// The request has no effect.
        Before = "before";
    }
}

choices! {
    /// What an autoscaler measures.
    pub enum Signal {
        /// The share of the time in which cores, or else workers, carry out `work`.
        Cpu = "cpu";
        /// The share of the time in which workers have a request.
        Workers = "workers";
        /// The waiting requests of each replica.
        Queue = "queue";
        /// The lag of the service's consumer groups, for each replica.
        Lag = "lag";
    }
}

choices! {
    /// When a store acknowledges a write.
    pub enum Mode {
        /// When the primary has it.
        Async = "async";
        /// When all replicas have it.
        Sync = "sync";
        /// When a majority has it. A majority also elects the next primary.
        Majority = "majority";
        /// There is no primary: each read and each write asks a majority, and the last write wins.
        Quorum = "quorum";
    }
}

choices! {
    /// Which replicas of a store take over by themselves.
    pub enum Promote {
        /// Each of them.
        Any = "any";
        /// Those in the primary's region.
        Region = "region";
        /// None.
        Manual = "manual";
    }
}

choices! {
    /// Which entry a full cache evicts.
    pub enum Evict {
        /// The least recently used.
        Lru = "lru";
        /// The oldest.
        Fifo = "fifo";
    }
}

choices! {
    /// When a consumer commits an event.
    pub enum Commit {
        /// After it has processed it: at least once.
        After = "after";
        /// Before that: at most once.
        Before = "before";
    }
}

choices! {
    /// Which replica is called.
    pub enum Balance {
        /// Each in turn.
        RoundRobin = "round-robin";
        /// Any.
        Random = "random";
        /// The one with the fewest outstanding calls of this caller.
        Least = "least";
        /// The better of two random ones.
        TwoChoices = "two-choices";
        /// By consistent hashing of the key.
        Hash = "hash";
        /// By the key modulo the number of available replicas.
        Modulo = "modulo";
        /// The one that had this key last, while it is available.
        Sticky = "sticky";
    }
}

choices! {
    /// Among which available replicas a caller balances.
    pub enum Route {
        /// Those in its own region, if there are any.
        Region = "region";
        /// Those in its own zone, or else in its region.
        Zone = "zone";
        /// All.
        Any = "any";
        /// Those in the first region of the block that has any.
        ActivePassive = "active-passive";
    }
}

choices! {
    /// What a caller does while all replicas are unhealthy.
    pub enum AllUnhealthy {
        /// It calls them all the same.
        Call = "call";
        /// It fails at once.
        Fail = "fail";
    }
}

choices! {
    /// What becomes of a successful response after the timeout of its attempt, while the call is being retried.
    pub enum Late {
        /// It ends the call.
        Accept = "accept";
        /// It is lost with its connection.
        Drop = "drop";
    }
}

/// The settings of a kind of block.
pub fn of(kind: Kind) -> &'static [Spec] {
    match kind {
        Kind::Load | Kind::Cron => LOAD,
        Kind::Service => SERVICE,
        Kind::External => EXTERNAL,
        Kind::Store => STORE,
        Kind::Cache => CACHE,
        Kind::Broker => BROKER,
    }
}

type Text = &'static str;

const fn spec(key: Text, default: Text, syntax: Syntax, help: Text) -> Spec {
    let kind = match syntax {
        Syntax::Flag => SettingKind::Flag,
        Syntax::Choice(words) => SettingKind::Choice(words),
        _ => SettingKind::Text,
    };
    Spec { about: SettingSpec { key, default, kind, help }, aliases: &[], syntax }
}

impl Spec {
    /// The editor has a slider for it.
    const fn slider(mut self, low: Text, high: Text) -> Spec {
        self.about.kind = SettingKind::Number(low, high);
        self
    }

    const fn or(self, aliases: &'static [Text]) -> Spec {
        Spec { aliases, ..self }
    }
}

const fn flag(key: Text, help: Text) -> Spec {
    spec(key, "", Syntax::Flag, help)
}

const fn span(key: Text, default: Text, help: Text) -> Spec {
    spec(key, default, Syntax::Span, help)
}

const fn delay(key: Text, default: Text, help: Text) -> Spec {
    spec(key, default, Syntax::Delay, help)
}

const fn count(key: Text, default: Text, least: u16, most: u16, help: Text) -> Spec {
    spec(key, default, Syntax::Number(least as i64, most as i64), help)
}

/// The first word is the default.
const fn choice(key: Text, words: &'static [Text], help: Text) -> Spec {
    spec(key, words[0], Syntax::Choice(words), help)
}

const fn replicas(most: u16, help: Text) -> Spec {
    count("replicas", "1", 1, most, help).or(&["instances", "nodes", "pods"])
}

const fn workers(default: Text, help: Text) -> Spec {
    let workers = count("workers", default, 1, limits::COUNT, help).slider("1", "200");
    workers.or(&["threads", "pool", "connections"])
}

const NODES: u16 = limits::NODES as u16;
const LABEL: Spec = spec("label", "", Syntax::Label, "Its label in pictures, in any script.");
const REGIONS: Spec =
    spec("region", "", Syntax::Names, "The regions of its nodes, if not the first.")
        .or(&["regions"]);
const ZONE: Spec =
    spec("zone", "", Syntax::Names, "The zones of its nodes, if not all.").or(&["zones"]);
const QUEUE: Spec =
    count("queue", "1000", 0, limits::COUNT, "How many requests can wait for a worker.")
        .slider("1", "10000");
const ORDER: Spec = choice("order", Order::WORDS, "Which waiting request is next.");
const ERRORS: Spec =
    spec("errors", "0%", Syntax::Share, "The share of requests that fail.").slider("0.1%", "100%");
const FAILS: Spec = choice(
    "fails",
    Fails::WORDS,
    "Whether these errors come after the request's effect, or before it.",
);
const LIMIT: Spec = spec("limit", "", Syntax::Rate, "The rate limit of each node.")
    .slider("1/s", "1000/s")
    .or(&["rate-limit"]);

pub const REGION: &[Spec] =
    &[count("zones", "1", 1, limits::ZONES, "The number of its zones, named with a, b, c.")];

const LOAD: &[Spec] = &[
    delay("think", "0ms", "The think time of the users of a closed load.").slider("1ms", "60s"),
    spec("keys", "1000", Syntax::Keys, "How many keys the requests have: 100, or zipf(100)."),
    spec("hot", "0%", Syntax::Share, "The share of requests with the hot key 0.")
        .slider("1%", "100%"),
    choice("priority", Priority::WORDS, "Whether other requests are more important."),
    spec("ramp", "", Syntax::RateOver, "An open load rises or falls to a rate: 500/s over 60s."),
    spec("burst", "", Syntax::Burst, "An open load has bursts: 500/s for 5s every 30s."),
    spec(
        "daily",
        "",
        Syntax::RateOver,
        "An open load peaks in the middle of each day: 500/s over 10min.",
    ),
    flag("no-overlap", "A request is skipped while the last one runs."),
    REGIONS,
    LABEL,
];

const SERVICE: &[Spec] = &[
    replicas(NODES, "The number of nodes that run at first.").slider("1", "20"),
    workers("16", "How many requests a node handles at a time."),
    QUEUE,
    ORDER,
    count("cores", "", 1, limits::COUNT, "How many steps of work a node does at a time.")
        .slider("1", "64"),
    flag("async", "A request needs a worker only for its steps of work."),
    LIMIT,
    ERRORS,
    FAILS,
    spec(
        "slowdown",
        "0%",
        Syntax::Share,
        "How much each request in a node slows the node's work down.",
    )
    .slider("0.1%", "10%"),
    span("warmup", "", "How long a node is slow after it has started.").slider("1s", "60s"),
    span(
        "leader",
        "",
        "One leader takes all requests. If it is silent for this long, the next node takes over.",
    )
    .slider("1s", "60s"),
    count("max-replicas", "", 1, NODES, "How far it can be scaled by hand.").slider("1", "50"),
    spec(
        "autoscale",
        "",
        Syntax::Autoscale,
        "The minimum and maximum replicas, and the target: 3..12 at 70%.",
    ),
    choice("signal", Signal::WORDS, "What the autoscaler measures."),
    span("period", "15s", "How often the autoscaler decides.").slider("1s", "60s"),
    span("cooldown", "60s", "How long it waits after a change before it scales down.")
        .slider("1s", "600s")
        .or(&["cool-down"]),
    delay("start", "5s", "How long a new process needs until it is ready.")
        .slider("100ms", "60s")
        .or(&["startup"]),
    delay("drain", "10s", "How long a process keeps serving after it is told to stop.")
        .slider("100ms", "60s"),
    delay("discovery", "1s", "How long until callers know that a replica is ready, or stops.")
        .slider("100ms", "60s"),
    flag("no-readiness", "Callers are told of a new process before it is ready."),
    count("batch", "1", 1, NODES, "How many replicas a deploy replaces at a time.")
        .slider("1", "20"),
    spec(
        "restart",
        "1..30s",
        Syntax::Spans,
        "The back-off after a crash step, which doubles each time.",
    ),
    flag("restart-jitter", "Each wait after a crash is random, up to that back-off."),
    spec(
        "measured",
        "",
        Syntax::Times,
        "Its latency in production: 30ms, or 30ms/80ms with the p95.",
    ),
    REGIONS,
    ZONE,
    LABEL,
];

const EXTERNAL: &[Spec] = &[
    delay("latency", "0ms", "How long a response takes.").slider("1ms", "10s"),
    ERRORS,
    FAILS,
    LIMIT,
    replicas(NODES, "The number of nodes.").slider("1", "20"),
    REGIONS,
    LABEL,
];

const STORE: &[Spec] = &[
    delay("read", "1ms", "How long a read takes.").slider("0.1ms", "1s"),
    delay("write", "5ms", "How long a write takes.").slider("0.1ms", "1s"),
    replicas(limits::REPLICAS, "The number of nodes of each shard.").slider("1", "9"),
    count("shards", "1", 1, NODES, "The number of shards, among which keys are hashed.")
        .slider("1", "32")
        .or(&["partitions"]),
    choice("mode", Mode::WORDS, "When a write is acknowledged."),
    span("lag", "200ms", "How often the primary sends its writes, or else a heartbeat.")
        .slider("10ms", "10s"),
    choice("reads", Source::WORDS, "Which replica serves a read by default."),
    span("failover", "", "The failover timeout; by default, five times the lag.")
        .slider("100ms", "60s"),
    choice("promote", Promote::WORDS, "Which replicas may be promoted automatically."),
    workers("20", "How many connections of a node work at a time."),
    QUEUE,
    ORDER,
    spec(
        "initial",
        "0",
        Syntax::Number(-limits::NUMBER, limits::NUMBER),
        "The first value of each row.",
    ),
    choice("isolation", Isolation::WORDS, "The default isolation level of transactions."),
    span("lock-timeout", "", "How long a statement waits for a lock.").slider("10ms", "60s"),
    span("transaction-timeout", "60s", "When an open transaction is rolled back.")
        .slider("100ms", "600s"),
    ERRORS,
    FAILS,
    flag("unique", "A request can write only once."),
    flag("fencing", "Writes with a stale fencing token are rejected."),
    spec(
        "outbox",
        "",
        Syntax::Event,
        "The event that each write commits and publishes: events.placed.",
    ),
    REGIONS,
    ZONE,
    LABEL,
];

const CACHE: &[Spec] = &[
    delay("ttl", "60s", "The time to live of an entry.").slider("100ms", "600s").or(&["lifetime"]),
    delay("latency", "1ms", "How long a lookup takes.").slider("0.1ms", "1s"),
    spec(
        "size",
        "1000",
        Syntax::Number(1, limits::KEYS as i64),
        "How many entries a node has room for.",
    )
    .slider("1", "100000"),
    count("shards", "1", 1, NODES, "The number of nodes, among which keys are hashed.")
        .slider("1", "20")
        .or(&["replicas", "nodes", "instances"]),
    choice("evict", Evict::WORDS, "Which entry a full node evicts."),
    span("early", "", "By how much, on average, some callers refresh an entry early.")
        .slider("1ms", "10s"),
    flag("single-flight", "One caller fills a missing entry, and the others wait."),
    flag("sliding", "Each hit resets the TTL of an entry."),
    flag("stale-on-error", "An expired entry is used if its source fails."),
    REGIONS,
    ZONE,
    LABEL,
];

const BROKER: &[Spec] = &[
    delay("latency", "1ms", "How long it needs to store an event.").slider("0.1ms", "1s"),
    count("partitions", "", 1, 1_000, "It is a log with this many partitions, instead of a queue.")
        .slider("1", "64"),
    flag("retain", "A log keeps committed events, so that a projection can be rebuilt."),
    span(
        "session-timeout",
        "10s",
        "How long a consumer of a log may be silent before it leaves its group.",
    )
    .slider("2s", "60s"),
    span("rebalance", "1s", "How long a group gets no events after a consumer joins or leaves.")
        .slider("10ms", "60s"),
    REGIONS,
    LABEL,
];

/// The settings of an operation, before its colon.
pub const OPERATION: &[Spec] = &[
    flag(
        "saga",
        "It survives a crash, and repeats steps and compensations until their outcome is known.",
    )
    .or(&["durable"]),
    flag("startup", "A new process runs it before it is ready, and crashes if it fails."),
    delay("latency", "0ms", "How long it waits before its first step."),
    ERRORS,
    FAILS,
    LIMIT,
    count("concurrency", "", 1, limits::COUNT, "How many of its requests a node takes at a time."),
    spec("group", "", Syntax::Name, "Its consumer group, if not the name of the service."),
    choice(
        "commit",
        Commit::WORDS,
        "Whether an event is committed after it is processed, or before.",
    ),
    count(
        "prefetch",
        "",
        1,
        limits::COUNT,
        "How many events a node fetches at a time; by default, one for each worker.",
    )
    .or(&["batch", "max-poll-records"]),
];

pub const EDGE: &[Spec] = &[
    span(
        "timeout",
        "30s",
        "How long an attempt may take. From a broker: the visibility or poll timeout.",
    )
    .slider("1ms", "60s")
    .or(&["visibility", "visibility-timeout", "poll-timeout"]),
    count(
        "retries",
        "0",
        0,
        100,
        "How often a failed call is retried. From a broker: until an event is dead.",
    )
    .slider("1", "20")
    .or(&["retry"]),
    spec("backoff", "full(50ms..1s)", Syntax::Backoff, "How long the caller waits before a retry.")
        .or(&["back-off"]),
    choice(
        "late",
        Late::WORDS,
        "Whether a response after its timeout still ends a call that is being retried.",
    ),
    spec("budget", "", Syntax::Share, "The retry budget, as a share of the calls.")
        .slider("1%", "100%"),
    span(
        "deadline",
        "",
        "How long all attempts may take. It is passed on, and cancels their work.",
    )
    .slider("1ms", "60s"),
    spec(
        "breaker",
        "",
        Syntax::Breaker,
        "A circuit breaker: 50%/20/5s opens at half of 20 calls, for 5 s.",
    ),
    count(
        "bulkhead",
        "",
        1,
        limits::COUNT,
        "How many calls a node may have in flight. Further calls fail immediately.",
    )
    .slider("1", "200"),
    count("pool", "", 1, limits::COUNT, "How many connections a node has. Calls wait for one.")
        .slider("1", "200")
        .or(&["connections"]),
    span("pool-timeout", "30s", "How long a call waits for a connection.").slider("10ms", "60s"),
    LIMIT,
    count("throttle", "", 1, 100, "Adaptive throttling: the calls for each one that is accepted.")
        .slider("1", "10"),
    flag("fallback", "A failed call is skipped, and its result is 0."),
    span("hedge", "", "The delay before a hedged request goes to a second replica.")
        .slider("1ms", "10s"),
    choice("balance", Balance::WORDS, "Which replica is called."),
    choice("route", Route::WORDS, "Which replicas are preferred."),
    flag("no-failback", "With active-passive, calls stay in the region that has taken over."),
    span("check", "", "The interval of health checks, which is also their timeout.")
        .slider("100ms", "10s")
        .or(&["health-check"]),
    spec("probe", "", Syntax::Name, "The operation that a health check runs."),
    count("eject", "", 1, 1_000, "How many consecutive errors eject a replica.").slider("1", "20"),
    span("eject-for", "30s", "How long it stays ejected.").slider("1s", "60s"),
    choice(
        "all-unhealthy",
        AllUnhealthy::WORDS,
        "Whether calls are made while all replicas are unhealthy.",
    ),
    span("slow-start", "", "How long a replica gets fewer calls after it has come back.")
        .slider("1s", "60s"),
    flag(
        "idempotent",
        "Calls have idempotency keys, so that a repeated one gets the first response.",
    ),
    span("key-ttl", "24h", "How long idempotency keys are kept.").slider("1s", "600s"),
];
