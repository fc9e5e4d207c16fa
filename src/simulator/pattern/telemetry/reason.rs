//! Why a request fails.

use std::fmt;

use crate::macros::choices;

choices! {
    /// The reason of an error. A service passes on that of the call that made it fail.
    pub enum Reason {
        /// A step `fail`.
        Failed = "failed";
        /// A step `reject`.
        Rejected = "rejected";
        /// The error rate of a block or an operation.
        Error = "error";
        /// No response came in time.
        Timeout = "timeout";
        /// The time for all attempts is up.
        Deadline = "deadline exceeded";
        /// No worker was free, and no more requests could wait.
        QueueFull = "queue full";
        /// A rate limit or a concurrency limit.
        RateLimited = "rate limited";
        /// The circuit breaker let no call through.
        CircuitOpen = "circuit open";
        /// The caller held the call back.
        Throttled = "throttled";
        /// The caller has as many calls as its bulkhead allows.
        BulkheadFull = "bulkhead full";
        /// No connection became free in time.
        PoolTimeout = "pool timeout";
        /// The caller knows of no replica that could take the call.
        Unhealthy = "no healthy replica";
        /// The process does not run.
        Refused = "connection refused";
        /// The process stopped while it had the request.
        Reset = "connection reset";
        /// The primary, or a majority, was not found.
        Unavailable = "unavailable";
        /// A unique constraint.
        Duplicate = "duplicate key";
        /// The row has changed since it was read.
        Conflict = "write conflict";
        /// Transactions wait for each other, and this one gives up.
        Deadlock = "deadlock";
        /// A lock was not granted in time.
        LockTimeout = "lock timeout";
        /// The store has ended the transaction.
        RolledBack = "rolled back";
        /// The store takes no writes.
        ReadOnly = "read-only";
        /// The store has seen a higher fencing token.
        Fenced = "stale fencing token";
        /// Somebody else has the lease.
        LeaseHeld = "lease held";
        /// The machine crashed during a span. Only traces have this, since no node can report it.
        Crashed = "machine crashed";
        /// A replica sent an attempt on to the primary. Only traces count that as an error.
        Redirected = "redirected";
        /// The store has as many connections as it allows.
        TooManyConnections = "too many connections";
    }
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.word())
    }
}

impl Reason {
    /// Whether the caller has stopped waiting.
    pub fn is_timeout(self) -> bool {
        matches!(self, Reason::Timeout | Reason::Deadline)
    }

    /// Whether a repeated request would get the same response, so that it is not retried.
    pub fn is_final(self) -> bool {
        matches!(self, Reason::Rejected | Reason::Duplicate)
    }

    /// Whether the steps of the design have decided on it, which settles what became of earlier attempts.
    pub fn is_decision(self) -> bool {
        self.is_final() || self == Reason::Failed
    }

    /// Whether it shows that the called block works. Circuit breakers and ejection count it as a success.
    pub fn is_healthy(self) -> bool {
        self.is_final() || matches!(self, Reason::Conflict | Reason::LeaseHeld)
    }
}
