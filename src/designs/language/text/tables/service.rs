//! The settings of services and external dependencies.

use super::*;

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
    /// How fast an autoscaler follows the load.
    pub enum Pace {
        /// It keeps the highest recommendation of the cooldown, and each period has limits.
        Stabilized = "stabilized";
        /// It goes to its recommendation in one step, and the cooldown counts from its last change.
        Direct = "direct";
    }
}

choices! {
    /// How a deploy replaces a replica.
    pub enum Rollout {
        /// The new process is ready before the old one drains.
        Surge = "surge";
        /// The old process stops first. The next replica waits until the new one is ready.
        Replace = "replace";
        /// The same on a timetable, whether or not it becomes ready.
        Timed = "timed";
    }
}

const CANCELLABLE: Spec =
    flag(keys::CANCELLABLE, "A deadline also stops the requests that are running.")
        .or(&["cancelable"]);
pub(super) const MEMORY: Spec =
    spec(keys::MEMORY, "", "The memory for requests. A process that needs more crashes.")
        .or(&["memory-limit"]);
pub(super) const REQUEST_MEMORY: Spec =
    spec(keys::REQUEST_MEMORY, "1MB", "The memory of each running or waiting request.");
pub(super) const SUPERVISED: Spec =
    flag(keys::SUPERVISED, "A killed process restarts, as a crashed one does.");
pub(super) const RESTART: Spec = spec(
    keys::RESTART,
    "1..30s",
    "The back-off after a crash of the process, which doubles each time.",
);

pub(super) const SERVICE: &[Spec] = of_block![
    like("service"),
    replicas(NODES, "The number of nodes that run at first.").slider("1", "20"),
    workers("16", "How many requests a node handles at a time."),
    QUEUE,
    ORDER,
    bound(keys::CORES, "How many steps of work a node does at a time.").slider("1", "64"),
    flag(keys::ASYNC, "A request needs a worker only for its steps of work."),
    CANCELLABLE,
    LIMIT,
    ERRORS,
    FAILS,
    spec(keys::SLOWDOWN, "0%", "How much each request in a node slows the node's work down.")
        .slider("0.1%", "10%"),
    spec(keys::WARMUP, "", "How long a node is slow after it has started.").slider("1s", "60s"),
    spec(
        keys::LEADER,
        "",
        "One leader takes all requests. If it is silent for this long, the next node takes over.",
    )
    .slider("1s", "60s"),
    count(keys::MAX_REPLICAS, "", 1, NODES, "How far it can be scaled by hand.").slider("1", "50"),
    spec(keys::AUTOSCALE, "", "The minimum and maximum replicas, and the target: 3..12 at 70%."),
    choice(keys::SIGNAL, "What the autoscaler measures."),
    spec(keys::PERIOD, "15s", "How often the autoscaler decides.").slider("1s", "60s"),
    choice(keys::SCALING, "Whether it has a stabilization window and rate limits."),
    spec(
        keys::COOLDOWN,
        "5min",
        "Its stabilization window: how long it keeps replicas that it has needed.",
    )
    .slider("1s", "600s")
    .or(&["cool-down", "stabilization-window"]),
    portion(keys::SCALE_UP, "100%", 0, "How many replicas it may add in a period: 2, or 50%."),
    count(keys::SCALE_UP_MIN, "4", 0, NODES, "How many it may add if that share is less."),
    count(
        keys::SCALE_UP_TO,
        "0",
        0,
        NODES,
        "To how many replicas it may grow if that share allows fewer.",
    )
    .since(7),
    portion(keys::SCALE_DOWN, "100%", 0, "How many it may remove in a period."),
    portion(
        keys::CPU_REQUEST,
        "",
        1,
        "The cores that its CPU target is a share of: 2, or 25% of one.",
    ),
    spec(keys::START, "5s", "How long a new process needs until it is ready.")
        .slider("100ms", "60s")
        .or(&["startup"]),
    spec(keys::DRAIN, "10s", "How long a process keeps serving after it is told to stop.")
        .slider("100ms", "60s"),
    spec(keys::DISCOVERY, "1s", "How long until callers know that a replica is ready, or stops.")
        .slider("100ms", "60s"),
    flag(keys::NO_READINESS, "Callers are told of a new process before it is ready."),
    choice(keys::ROLLOUT, "How a deploy replaces a replica."),
    portion(keys::BATCH, "1", 1, "How many replicas a deploy replaces at a time: 2, or 25%.")
        .or(&["max-surge"]),
    portion(keys::UNAVAILABLE, "0", 0, "How many more it replaces meanwhile, without surge.")
        .or(&["max-unavailable"]),
    MEMORY,
    REQUEST_MEMORY,
    SUPERVISED,
    RESTART,
    flag(keys::RESTART_JITTER, "Each wait after a crash is random, up to that back-off."),
    flag(keys::FAST_RESTART, "The back-off only begins with the second crash."),
    flag(
        keys::SILENT_EXIT,
        "Stores, caches and brokers do not notice a process that exits by itself.",
    ),
    spec(keys::MEASURED, "", "Its latency in production: 30ms, or 30ms/80ms with the p95."),
];

pub(super) const EXTERNAL: &[Spec] = &[
    spec(keys::LATENCY, "0ms", "How long a response takes.").slider("1ms", "10s"),
    ERRORS,
    FAILS,
    LIMIT,
    CANCELLABLE,
    replicas(NODES, "The number of nodes.").slider("1", "20"),
    REGIONS,
    LABEL,
    GROUP,
    assumed(OF_BLOCKS),
    confirmed(OF_BLOCKS),
    NOT_CALLED_BY,
    PIN,
];
