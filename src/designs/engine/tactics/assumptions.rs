//! For each kind of edit: how it acts on a failure, and what it assumes of the real system.
//!
//! In a sentence, `{from}` is the caller and `{to}` the callee of an edge. Both stand for the block of any other edit.

use language::edit::Approach::{self, Contain, Cure, Grow, Sacrifice, Tune};
use language::edit::Rewrite;

use crate::text::tree::Kind;

/// Which way a setting changes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Direction {
    /// It had no value, or its values are no amounts.
    Set,
    Up,
    Down,
    Off,
}

use Direction::{Down, Off, Set, Up};

pub type Meaning = (Approach, &'static str);

const SPARE_RESOURCES: &str = "Each node of {to} has the CPU and memory for more workers, and what it calls can take their load.";
const HEALTH: &str = "A health check tells a broken replica of {to} from a busy one.";
const REJECTION: &str =
    "Callers of {to} can take a quick rejection, and do not retry it immediately.";
pub const TOLERANT_PROBE: &str = "A process of {to} that really hangs may stay that much longer.";
const UNKNOWN: Meaning = (Tune, "The real system has such a setting for {to}.");

/// A setting of the calls of an edge.
pub fn of_call(key: &str, direction: Direction, value: &str) -> Meaning {
    match (key, direction) {
        ("timeout", Up) => (Tune, "{from} and its callers can afford to wait that long."),
        ("timeout", _) => (
            Contain,
            "Healthy calls of {to} are as fast as in the design. A call that times out may still take effect.",
        ),
        ("deadline", _) => {
            (Contain, "{to} gets the deadline, and drops requests that are past it.")
        }
        ("retries", Down) if value == "0" => {
            (Tune, "A failure that a retry hides today may reach the callers of {from}.")
        }
        ("retries", Down) => (Contain, "No library or proxy between {from} and {to} adds retries."),
        ("retries", _) => {
            (Contain, "A call of {to} is safe to repeat, and {to} can take the extra load.")
        }
        ("retry-on" | "retry-to", _) => {
            (Cure, "A call of {to} is safe to repeat at another replica.")
        }
        ("budget", _) => {
            (Cure, "All instances of {from} enforce the budget, and nothing else retries.")
        }
        ("backoff", _) => {
            (Cure, "All instances of {from} can be updated, and can wait between attempts.")
        }
        ("hedge", Off) => (Contain, "The callers of {from} can take the tail latency of {to}."),
        ("hedge", _) => (Contain, "A call of {to} is safe to run twice at the same time."),
        ("breaker", _) => (
            Contain,
            "While the breaker is open, all calls of {to} may fail, also those that would succeed.",
        ),
        ("bulkhead", _) => (
            Contain,
            "Calls of {to} may fail when that many are in flight, which normal peaks do not reach.",
        ),
        ("throttle" | "limit", _) => {
            (Contain, "{from} may fail some calls of {to} without sending them.")
        }
        ("fallback", _) => (Cure, "{from} has a useful response without the result of {to}."),
        ("pool", Up) => (
            Grow,
            "{to} accepts that many connections from each node of {from}, and has the capacity to serve them.",
        ),
        ("pool", _) => {
            (Cure, "{from} gets no more replicas than the design has, and {to} no other clients.")
        }
        ("pool-timeout", _) => (Contain, "A request may fail when it gets no connection in time."),
        ("check" | "check-timeout" | "fall", _) => (Cure, HEALTH),
        ("probe", Off) => (Cure, "A replica of {to} whose process runs is fit to get requests."),
        ("probe", _) => {
            (Cure, "That operation has no effect, and fails only where the replica is at fault.")
        }
        ("all-unhealthy", _) => {
            (Cure, "Replicas of {to} that all fail their checks can still serve some requests.")
        }
        ("eject", _) => {
            (Cure, "Errors in a row mean a bad replica of {to}, and the others can take its load.")
        }
        ("eject-max" | "panic", _) => {
            (Cure, "When most replicas of {to} fail, the cause is not in the replicas.")
        }
        ("eject-for", _) => {
            (Tune, "A replica of {to} that is still broken may get requests again that soon.")
        }
        ("no-discovery", _) => (Cure, "{from} can follow the list of the ready replicas of {to}."),
        ("balance", _) if value == "hash" => (Tune, "No key is too hot for one replica of {to}."),
        ("balance", _) => (
            Contain,
            "Any replica of {to} can serve any request, and a broken one does not respond faster.",
        ),
        ("slow-start", _) => {
            (Cure, "The other replicas of {to} can carry the load while one warms up.")
        }
        ("route", _) => (
            Cure,
            "The other zones or regions have the data and the capacity for all calls of {to}.",
        ),
        ("idempotent", _) => (
            Cure,
            "{from} sends the same idempotency key with each repetition, and {to} stores it with the effect.",
        ),
        ("key-ttl", _) => {
            (Cure, "{to} has room to keep idempotency keys longer than any repetition takes.")
        }
        _ => UNKNOWN,
    }
}

/// A setting of an edge that delivers events.
pub fn of_delivery(key: &str, direction: Direction, value: &str) -> Meaning {
    match (key, direction) {
        ("timeout", Up) => (
            Contain,
            "No event takes longer than that, and those of a dead consumer can wait so long.",
        ),
        ("timeout", _) => (Cure, "{to} finishes each event in that time, and can take one twice."),
        ("retries", Off) => {
            (Cure, "Every event succeeds in the end: one that cannot is redelivered forever.")
        }
        ("retries", _) => (Cure, "Somebody watches the dead letters of {from}, and replays them."),
        ("backoff", _) => (Contain, "A failed event can wait that long for its next delivery."),
        _ => of_call(key, direction, value),
    }
}

/// A setting of a block.
pub fn of_block(kind: Kind, key: &str, direction: Direction, value: &str) -> Meaning {
    match (key, direction) {
        ("workers", Down) => (Sacrifice, "{to} keeps up with fewer requests at a time."),
        ("workers", _) if kind == Kind::Store => (
            Grow,
            "{to} has the cores and disks to run more statements at the same speed, which may take a larger machine.",
        ),
        ("workers", _) => (Grow, SPARE_RESOURCES),
        ("cores", _) => (Grow, "The work of {to} runs in parallel on more cores."),
        ("replicas", _) if matches!(kind, Kind::Store | Kind::Broker) => {
            (Grow, "The replicas of {to} fail independently of each other.")
        }
        ("replicas", _) => {
            (Grow, "{to} keeps no state in its process, and what it calls can take more callers.")
        }
        ("shards", _) => (
            Grow,
            "The data of {to} can be split by key, and no query or transaction needs all of it.",
        ),
        ("partitions", Set) => {
            (Cure, "{to} can become a log, whose producers partition the events by key.")
        }
        ("partitions", _) => {
            (Grow, "Keys may move to other partitions, which reorders their events once.")
        }
        ("max-connections", _) => {
            (Grow, "{to} has the memory for more connections, and does not slow down with them.")
        }
        ("queue", Up) => {
            (Grow, "{to} has the memory for a longer queue, and its callers wait that long.")
        }
        ("order", _) if value == "lifo" => {
            (Tune, "Under overload, the oldest requests at {to} may starve.")
        }
        ("order" | "priority", _) if value != "adaptive" => (
            Contain,
            "Requests carry their priority, and those of low priority may be late or fail.",
        ),
        ("queue" | "order", _) => (Contain, REJECTION),
        ("limit", Up) => {
            (Grow, "The rate limit of {to} protects nothing that the design leaves out.")
        }
        ("limit", _) => (Contain, REJECTION),
        ("async", _) => (
            Grow,
            "{to} can be rewritten with non-blocking calls, and has the memory for all waiting requests.",
        ),
        ("cancellable", _) => {
            (Contain, "{to} can stop a request at any step without leaving work half done.")
        }
        ("no-overlap", _) => (Cure, "A run of {to} may be skipped while the last one goes on."),
        ("drain", _) => {
            (Cure, "{to} keeps serving after it is told to stop, and the platform waits for it.")
        }
        ("no-readiness", _) => (Cure, "{to} can report when it is ready to serve."),
        ("rollout" | "unavailable", _) => {
            (Cure, "There is room for extra replicas of {to} during a deploy.")
        }
        ("batch", _) => (Cure, "A deploy of {to} may take longer."),
        ("supervised", _) => {
            (Cure, "A supervisor restarts {to}, and the restart removes what killed it.")
        }
        ("restart-jitter", _) => (Cure, "The supervisor of {to} can randomise its back-off."),
        ("zone", _) => {
            (Cure, "{to} can run in every zone, and the latency between zones is acceptable.")
        }
        ("signal", _) => {
            (Cure, "The autoscaler of {to} can read that metric, and more replicas lower it.")
        }
        ("autoscale", _) => (
            Grow,
            "The machines for these replicas of {to} are available, and what it calls can take them.",
        ),
        ("period", _) => (Tune, "The metrics of {to} are that fresh."),
        ("leader" | "failover" | "session-timeout", _) => (
            Tune,
            "No pause of a healthy node or of the network lasts that long, or {to} fails over needlessly.",
        ),
        ("mode", _) if value == "sync" => (
            Cure,
            "Writes to {to} can wait for all replicas; without an arbiter they stop while one is down.",
        ),
        ("mode" | "acks", _) => (Cure, "Writes to {to} can wait for a majority of its replicas."),
        ("election", _) => {
            (Cure, "A third party in another failure domain decides on a failover of {to}.")
        }
        ("promote", _) if value == "manual" => {
            (Sacrifice, "{to} may take no writes until an operator promotes a replica.")
        }
        ("promote", _) if value == "region" => {
            (Cure, "{to} may take no writes while its whole region is down.")
        }
        ("promote", _) => (Cure, "{to} has automatic failover, which fences the old primary."),
        ("lag", _) => (
            Tune,
            "The replicas of {to} keep up under any load. Writes within the lag can still be missed.",
        ),
        ("reads", _) if value == "primary" => (Cure, "The primary of {to} can take all reads."),
        ("reads", _) => (Grow, "Readers of {to} can take stale values."),
        ("fencing", _) => (Cure, "{to} checks the fencing token with each write."),
        ("unique", _) => {
            (Contain, "Each request has an id on which {to} can put a unique constraint.")
        }
        ("lock-timeout" | "transaction-timeout", Up) => {
            (Tune, "Other requests can wait that long for the locks.")
        }
        ("lock-timeout", _) => {
            (Contain, "A statement that gives up on a lock is retried, or may fail.")
        }
        ("transaction-timeout", _) => {
            (Contain, "No healthy transaction of {to} stays open that long.")
        }
        ("overflow", _) => (Cure, "Producers can handle it when {to} rejects an event."),
        ("single-flight", _) => {
            (Cure, "Requests that miss {to} can wait for one fill, across all nodes that call it.")
        }
        ("early", _) => {
            (Contain, "Callers know when an entry of {to} expires, and refresh it before.")
        }
        ("stale-on-error", Off) => (Cure, "Requests may fail while the source of {to} does."),
        ("stale-on-error", _) => (
            Contain,
            "An expired entry of {to} is better than an error, which is not so for permissions or balances.",
        ),
        ("sliding", _) => {
            (Cure, "The source of {to} can take a miss for each hot entry that expires.")
        }
        ("ttl", Up) => (Tune, "Entries of {to} may be that stale."),
        ("ttl", _) => (Contain, "The source of {to} can take the extra misses."),
        ("size", _) => (Grow, "{to} has the memory for more entries."),
        _ => UNKNOWN,
    }
}

/// A setting of an operation.
pub fn of_operation(key: &str, direction: Direction) -> Meaning {
    match (key, direction) {
        ("saga", _) => (
            Cure,
            "{to} logs each step durably and resumes after a crash, as a workflow engine does.",
        ),
        ("commit", _) => {
            (Cure, "{to} can take an event twice, which a crash before the commit causes.")
        }
        ("prefetch", Up) => (Tune, "{to} finishes a whole batch before its timeout."),
        ("prefetch", _) => (Cure, "{to} keeps up although it fetches more often."),
        ("concurrency", _) => (Contain, REJECTION),
        ("probe-timeout" | "probe-failures" | "probe-delay", _) => (Cure, TOLERANT_PROBE),
        _ => UNKNOWN,
    }
}

/// A change to the steps of an operation.
pub fn of_rewrite(rewrite: &Rewrite) -> Meaning {
    match rewrite {
        Rewrite::Transaction { stores } if stores.len() > 1 => {
            (Cure, "These stores are one database, or support two-phase commit.")
        }
        Rewrite::Transaction { .. } => {
            (Cure, "The store has row locks, and every writer of these rows takes them.")
        }
        Rewrite::Isolation(_) => (
            Contain,
            "The store has this isolation level, and an aborted transaction is retried or may fail.",
        ),
        Rewrite::Conditional { .. } => (
            Contain,
            "Rows have a version, and a request that loses the race is retried or may fail.",
        ),
        Rewrite::Atomic { .. } => (Cure, "The store can do the arithmetic in one statement."),
        Rewrite::Outbox { .. } => {
            (Cure, "A relay publishes the outbox, and consumers can take an event twice.")
        }
        Rewrite::Undo { .. } => {
            (Cure, "A compensation is safe to repeat, and to run for a call that had no effect.")
        }
        Rewrite::UndoWrite { .. } => (Cure, "Others may see a write before it is undone."),
        Rewrite::Reserve { .. } | Rewrite::CallLast => (
            Cure,
            "Others may see the write before a failed call undoes it, and a job cleans up after a crash of {to} in between.",
        ),
        Rewrite::CallFirst(_) => (
            Cure,
            "The call needs nothing from the transaction, and does no harm if that then fails.",
        ),
        Rewrite::WriteFirst(_) => (Cure, "A commit seldom fails after its write has succeeded."),
        Rewrite::LockOrder => (Cure, "Every other transaction locks these rows in the same order."),
        Rewrite::Invalidate { .. } => (
            Cure,
            "Every writer invalidates the cache. A lost invalidation leaves an entry stale until its TTL.",
        ),
        Rewrite::Through { .. } => {
            (Contain, "Every writer updates the cache, and two writes of one key seldom overlap.")
        }
        Rewrite::Primary { .. } => (Cure, "The primary can take these reads."),
        Rewrite::Attempts(_) => (Cure, "A request may fail after that many attempts."),
        Rewrite::Catch => (Cure, "The error can be caught, and leaves the process of {to} intact."),
        Rewrite::Shallow => {
            (Cure, "Restarting {to} does not help when one of its dependencies fails.")
        }
    }
}
