//! The settings of stores.

use super::*;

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
    /// Who decides that the primary has failed.
    pub enum Election {
        /// A majority of the replicas.
        Majority = "majority";
        /// A node without data, like the control plane of a managed database.
        Arbiter = "arbiter";
        /// Each replica by itself.
        Unilateral = "unilateral";
    }
}

choices! {
    /// How an asynchronous primary sends its writes.
    pub enum Shipping {
        /// Together, once in each lag.
        Batch = "batch";
        /// Each by itself, delayed by the lag.
        Stream = "stream";
    }
}

choices! {
    /// How long a write has the lock of its row.
    pub enum WriteLock {
        /// While it works, and until it is acknowledged.
        Held = "held";
        /// Outside a transaction for no time, and never while it is replicated.
        Instant = "instant";
    }
}

choices! {
    /// Which waits the lock timeout ends.
    pub enum LockTimeoutFor {
        /// Every wait for a lock.
        All = "all";
        /// Only those for a row, not those for a table.
        Rows = "rows";
    }
}

choices! {
    /// How transactions are made serializable.
    pub enum Serializable {
        /// Strict two-phase locking.
        Locking = "locking";
        /// Serializable snapshot isolation.
        Ssi = "ssi";
    }
}

choices! {
    /// What a snapshot transaction does when it writes a row that has changed since its snapshot.
    pub enum WriteConflict {
        /// It fails: the first committer wins.
        Abort = "abort";
        /// It writes over the latest version.
        Overwrite = "overwrite";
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
    /// Where a node keeps its data.
    pub enum Storage {
        /// On a disk that outlasts the process and the machine.
        Durable = "durable";
        /// On a disk that is lost when the machine crashes, like an emptyDir or an instance store.
        Ephemeral = "ephemeral";
        /// In the process, so that every restart loses it.
        Memory = "memory";
    }
}

pub(super) const STORAGE: Spec = choice(
    keys::STORAGE,
    "Whether a node's data is lost never, with its machine, or also with its process.",
)
.since(4);

pub(super) const STORE: &[Spec] = of_block![
    like("store"),
    spec(keys::READ, "1ms", "How long a read takes.").slider("0.1ms", "1s"),
    spec(keys::WRITE, "5ms", "How long a write takes.").slider("0.1ms", "1s"),
    replicas(limits::REPLICAS, "The number of nodes of each shard.").slider("1", "9"),
    count(keys::SHARDS, "1", 1, NODES, "The number of shards, among which keys are hashed.")
        .slider("1", "32")
        .or(&["partitions"]),
    choice(keys::MODE, "When a write is acknowledged."),
    STORAGE,
    choice(keys::REPLICATION, "Whether asynchronous writes are sent in batches, or each by itself."),
    spec(keys::LAG, "200ms", "The interval of batches and heartbeats, or the delay of a stream.")
        .slider("10ms", "10s"),
    choice(keys::READS, "Which replica serves a read by default."),
    spec(keys::FAILOVER, "", "The failover timeout; by default, five times the lag, and with a stream at least 1 s.")
        .slider("100ms", "60s"),
    choice(keys::PROMOTE, "Which replicas may be promoted automatically."),
    choice(keys::ELECTION, "Who decides that the primary has failed."),
    spec(keys::ARBITER, "", "The label of its arbiter in pictures.").since(8),
    spec(keys::ELECTION_TIME, "", "How much longer than the failover timeout a replica needs to take over.").slider("100ms", "60s").since(7),
    spec(keys::SYNC_TIMEOUT, "", "With an arbiter, how long writes wait for a silent replica; by default, the failover timeout.").slider("100ms", "60s"),
    bound(keys::MAX_CONNECTIONS, "How many connections a node accepts. It refuses further ones.").slider("1", "1000"),
    count(keys::RESERVED_CONNECTIONS, "0", 0, limits::COUNT, "How many of these are kept for administrators. Callers always have at least one.").slider("1", "20").since(7),
    workers("20", "How many connections of a node work at a time."),
    QUEUE,
    spec(keys::QUEUE_TIMEOUT, "", "How long a request can wait for a worker.").slider("10ms", "600s"),
    ORDER,
    number(keys::INITIAL, "0", -limits::NUMBER, limits::NUMBER,
        "The first value of each row.",
    ),
    choice(keys::ISOLATION, "The default isolation level of transactions."),
    choice(keys::SERIALIZABLE, "Two-phase locking, or serializable snapshot isolation."),
    choice(keys::WRITE_CONFLICT, "Whether a snapshot transaction may write a row that has changed since."),
    choice(keys::WRITE_LOCK, "Whether a write holds its row lock until it is acknowledged."),
    spec(keys::DEADLOCK_TIMEOUT, "", "How long a transaction waits for a lock before it looks for a deadlock.").slider("10ms", "60s"),
    spec(keys::LOCK_TIMEOUT, "", "How long a statement waits for a lock.").slider("10ms", "60s"),
    choice(keys::LOCK_TIMEOUT_FOR, "Whether that limits all waits, or only those for a row.").since(7),
    spec(keys::TRANSACTION_TIMEOUT, "60s", "When an open transaction is rolled back.")
        .slider("100ms", "600s"),
    ERRORS,
    FAILS,
    flag(keys::UNIQUE, "A request can write only once."),
    flag(keys::FENCING, "Writes with a stale fencing token are rejected."),
    spec(keys::OUTBOX, "",
        "The event that each write commits and publishes: events.placed.",
    ),
    MEMORY,
    REQUEST_MEMORY,
    SUPERVISED,
    RESTART,
];
