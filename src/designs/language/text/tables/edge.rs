//! The settings of edges.

use super::*;
use crate::keys::key_name;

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
        /// It is lost with its connection.
        Drop = "drop";
        /// It ends the call.
        Accept = "accept";
    }
}

choices! {
    /// The failures that a caller can tell apart.
    pub enum FailureClass {
        /// The connection is refused.
        Refused = "refused";
        /// The connection breaks during the request.
        Reset = "reset";
        /// No response comes in time.
        Timeout = "timeout";
        /// A queue, a limit, a pool or a circuit breaker turns the request away.
        Overload = "overload";
        /// Any other failure.
        Error = "error";
    }
}

choices! {
    /// Which replica gets a retry.
    pub enum RetryTo {
        /// Not the one that has just failed, if there is another.
        Other = "other";
        /// The one that has just failed.
        Same = "same";
        /// One that the call has not tried. Without one, the call fails.
        Untried = "untried";
        /// Whichever the balancing picks, also the one that has just failed. The same goes for a hedged request.
        Any = "any";
    }
}

choices! {
    /// Which retries wait for the back-off.
    pub enum BackoffFor {
        /// Every retry.
        All = "all";
        /// Only one that returns to the replica that has just refused the connection.
        Reconnect = "reconnect";
    }
}

choices! {
    /// What the timeout of an edge limits.
    pub enum TimeoutFor {
        /// Each attempt.
        Attempt = "attempt";
        /// All attempts together.
        Call = "call";
    }
}

choices! {
    /// What a rejection is for the circuit breaker and the retries of an edge.
    pub enum Rejections {
        /// A response of a callee that works.
        Response = "response";
        /// A failure like any other.
        Failure = "failure";
    }
}

choices! {
    /// What closes a half-open circuit breaker.
    pub enum HalfOpen {
        /// All probes succeed. The first that fails opens it again.
        All = "all";
        /// The probes stay below the rates that open it.
        Rate = "rate";
    }
}

choices! {
    /// From when the interval of health checks counts.
    pub enum CheckFrom {
        /// From the start of the last check.
        Start = "start";
        /// From its response or its timeout.
        End = "end";
    }
}

/// The settings of an edge from a broker, or from the outbox of a store.
pub const OF_DELIVERIES: [&str; 5] = [
    key_name::TIMEOUT,
    key_name::RETRIES,
    key_name::BACKOFF,
    key_name::IDEMPOTENT,
    key_name::KEY_TTL,
];

/// The setting without which a setting of an edge has no effect.
pub fn edge_prerequisite(key: &str) -> Option<&'static str> {
    use key_name::*;
    Some(match key {
        POOL_TIMEOUT => POOL,
        KEY_TTL => IDEMPOTENT,
        NO_FAILBACK => ROUTE,
        BREAKER_PROBES | HALF_OPEN | SLOW_CALL => BREAKER,
        SLOW_RATE => SLOW_CALL,
        CHECK_TIMEOUT | CHECK_FROM | CHECK_WORKER | FALL | RISE => CHECK,
        EJECT_ON | EJECT_FOR | EJECT_FOR_MAX | EJECT_MAX | EJECT_MIN_REPLICAS
        | EJECT_MAX_STRICT | EJECT_TRIAL => EJECT,
        _ => return None,
    })
}

const fn failures(key: Key<Vec<FailureClass>>, help: Text) -> Spec {
    spec(key, "refused,reset,timeout,overload,error", help)
}

pub const EDGE: &[Spec] = &[
    like("edge"),
    spec(
        keys::TIMEOUT,
        "30s",
        "How long an attempt may take. From a broker: the visibility or poll timeout.",
    )
    .slider("1ms", "60s")
    .or(&["visibility", "visibility-timeout", "poll-timeout"]),
    choice(keys::TIMEOUT_FOR, "Whether the timeout limits each attempt, or all of them together.")
        .since(7),
    count(
        keys::RETRIES,
        "0",
        0,
        100,
        "How often a failed call is retried. From a broker: until an event is dead.",
    )
    .slider("1", "20")
    .or(&["retry"]),
    spec(keys::BACKOFF, "full(50ms..1s)", "How long the caller waits before a retry.")
        .or(&["back-off"]),
    choice(
        keys::BACKOFF_FOR,
        "Whether all retries wait, or only those at a replica that has just refused.",
    )
    .since(4),
    failures(keys::RETRY_ON, "Which failures are retried."),
    choice(keys::RETRY_TO, "Which replica gets a retry.").words_since(4, &["any"]),
    choice(
        keys::LATE,
        "Whether a response after its timeout still ends a call that is being retried.",
    ),
    spec(keys::BUDGET, "", "The retry budget, as a share of the calls.").slider("1%", "100%"),
    bound(
        keys::CONCURRENT_RETRIES,
        "How many calls a node may be retrying at a time. Others are not retried.",
    )
    .since(4)
    .slider("1", "100"),
    spec(
        keys::DEADLINE,
        "",
        "How long all attempts may take. It is passed on, and drops those that still wait.",
    )
    .slider("1ms", "60s"),
    spec(keys::BREAKER, "", "A circuit breaker: 50%/20/5s opens at half of 20 calls, for 5 s."),
    count(keys::BREAKER_PROBES, "3", 1, 1_000, "How many calls a half-open breaker lets through.")
        .slider("1", "20"),
    choice(
        keys::HALF_OPEN,
        "Whether all these probes must succeed, or the breaker's rates apply to them.",
    ),
    spec(keys::SLOW_CALL, "", "The latency above which the breaker counts an attempt as slow.")
        .slider("10ms", "60s"),
    spec(keys::SLOW_RATE, "100%", "The share of slow attempts that opens the breaker.")
        .slider("1%", "100%"),
    choice(
        keys::REJECTIONS,
        "Whether a rejection is retried, and counts as a failure for the breaker.",
    )
    .since(7),
    bound(
        keys::BULKHEAD,
        "How many calls a node may have in flight. Further calls fail immediately.",
    )
    .slider("1", "200"),
    bound(keys::POOL, "How many connections a node has. Calls wait for one.")
        .slider("1", "200")
        .or(&["connections"]),
    spec(keys::POOL_TIMEOUT, "30s", "How long a call waits for a connection.")
        .slider("10ms", "60s"),
    LIMIT,
    count(
        keys::THROTTLE,
        "",
        1,
        100,
        "Adaptive throttling: the calls for each one that is accepted.",
    )
    .slider("1", "10"),
    flag(keys::FALLBACK, "A failed call is skipped, and its result is 0."),
    flag(keys::OPTIONAL, "The caller can do without these calls, so a repair may add a fallback."),
    spec(keys::HEDGE, "", "The delay before a hedged request goes to a second replica.")
        .slider("1ms", "10s"),
    choice(keys::BALANCE, "Which replica is called."),
    choice(keys::ROUTE, "Which replicas are preferred."),
    flag(keys::NO_FAILBACK, "With active-passive, calls stay in the region that has taken over."),
    flag(
        keys::NO_DISCOVERY,
        "The caller is not told when a process stops, or when a store fails over. Only scaling changes its list.",
    ),
    spec(
        keys::RECONNECT,
        "",
        "Calls skip a replica that refuses connections, for a growing back-off: 1..120s.",
    ),
    spec(keys::CHECK, "", "The interval of health checks.")
        .slider("100ms", "10s")
        .or(&["health-check"]),
    spec(keys::CHECK_TIMEOUT, "", "How long a health check may take; by default, its interval.")
        .slider("100ms", "10s"),
    choice(
        keys::CHECK_FROM,
        "Whether the interval counts from the start or the end of the last check.",
    ),
    flag(keys::CHECK_WORKER, "A health check waits for a worker, even without a probe.").since(4),
    count(keys::FALL, "1", 1, 100, "How many consecutive failed checks take a replica out.")
        .slider("1", "10")
        .or(&["unhealthy-threshold"]),
    count(keys::RISE, "1", 1, 100, "How many consecutive good checks bring it back.")
        .slider("1", "10")
        .or(&["healthy-threshold"]),
    spec(keys::PROBE, "", "The operation that a health check runs."),
    count(keys::EJECT, "", 1, 1_000, "How many consecutive errors eject a replica.")
        .slider("1", "20"),
    failures(keys::EJECT_ON, "Which failures count as such errors."),
    spec(keys::EJECT_FOR, "30s", "How long it stays ejected.").slider("1s", "60s"),
    spec(keys::EJECT_FOR_MAX, "", "Repeated ejections last longer and longer, up to this time.")
        .slider("1s", "600s"),
    spec(keys::EJECT_MAX, "100%", "No further replica is ejected while this share is.")
        .slider("1%", "100%"),
    flag(keys::EJECT_MAX_STRICT, "No ejection may exceed that share, not even the first.").since(4),
    count(
        keys::EJECT_MIN_REPLICAS,
        "1",
        1,
        NODES,
        "Among fewer replicas than this, none is ejected.",
    )
    .slider("1", "10"),
    flag(
        keys::EJECT_TRIAL,
        "An ejected replica returns only after a single trial call has succeeded.",
    ),
    spec(keys::PANIC, "", "While less than this share of the replicas is healthy, all are called.")
        .slider("1%", "100%"),
    choice(keys::ALL_UNHEALTHY, "Whether calls are made while all replicas are unhealthy."),
    spec(keys::SLOW_START, "", "How long a replica gets fewer calls after it has come back.")
        .slider("1s", "60s"),
    flag(
        keys::IDEMPOTENT,
        "Calls have idempotency keys, so that a repeated one gets the first response.",
    ),
    spec(keys::KEY_TTL, "24h", "How long idempotency keys are kept.").slider("1s", "600s"),
    assumed(OF_EDGES),
    confirmed(OF_EDGES),
];
