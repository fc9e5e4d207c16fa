//! The settings of brokers.

use super::*;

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
    /// How a consumer fetches from the partitions of a log.
    pub enum Polling {
        /// Its prefetch limits the whole poll, whose partitions it processes in parallel.
        Parallel = "parallel";
        /// The same, but it processes one event at a time.
        Serial = "serial";
        /// Its prefetch limits the batch of each partition.
        PerPartition = "per-partition";
    }
}

choices! {
    /// What a consumer of a log is after a restart.
    pub enum Membership {
        /// The same member, with the same partitions.
        Static = "static";
        /// A new member. The group waits until the session of the old one has expired.
        Dynamic = "dynamic";
    }
}

choices! {
    /// Who enforces the poll timeout of a log.
    pub enum PollTimeoutBy {
        /// The broker, so it also evicts a consumer that is dead.
        Broker = "broker";
        /// The consumer itself, so a dead one keeps its partitions until its session expires.
        Consumer = "consumer";
    }
}

choices! {
    /// When a queue delivers a failed event again.
    pub enum Redelivery {
        /// After the back-off of the edge.
        Backoff = "backoff";
        /// When its visibility timeout expires.
        Timeout = "timeout";
    }
}

choices! {
    /// What a queue does at its maximum length.
    pub enum Overflow {
        /// Producers get an error.
        Reject = "reject";
        /// The oldest event becomes a dead letter.
        DropHead = "drop-head";
    }
}

choices! {
    /// Which nodes of a broker have an event before it is acknowledged and delivered.
    pub enum Acks {
        /// A majority, so that it survives a failover.
        Majority = "majority";
        /// Only the leader.
        Leader = "leader";
        /// A majority, and every follower that has responded within the failover timeout.
        InSync = "in-sync";
    }
}

const fn events(key: Key<i64>, help: Text) -> Spec {
    number(key, "", 1, limits::KEYS as i64, help).slider("1", "100000")
}

pub(super) const BROKER: &[Spec] = of_block![
    like("broker"),
    spec(keys::LATENCY, "1ms", "How long it needs to store an event.").slider("0.1ms", "1s"),
    count(
        keys::PARTITIONS,
        "",
        1,
        1_000,
        "It is a log with this many partitions, instead of a queue.",
    )
    .slider("1", "64"),
    spec(
        keys::SHARED_QUEUE,
        "",
        "The events that share one queue or topic, instead of having one each: welcome,digest.",
    )
    .or(&["shared-topic"])
    .since(6),
    flag(keys::RETAIN, "A log keeps committed events, so that a projection can be rebuilt."),
    spec(
        keys::SESSION_TIMEOUT,
        "10s",
        "How long a consumer of a log, or of a queue that pushes, may be silent.",
    )
    .slider("2s", "60s"),
    spec(
        keys::REBALANCE,
        "1s",
        "How long a group gets no events after a consumer joins or leaves.",
    )
    .slider("10ms", "60s"),
    flag(
        keys::EAGER_REBALANCE,
        "A rebalance also waits until every consumer has finished its poll.",
    )
    .since(7),
    bound(keys::PREFETCH, "The prefetch of consumers that state none.")
        .slider("1", "1000")
        .or(&["max-poll-records"]),
    choice(keys::POLL, "How a consumer fetches from the partitions of a log."),
    choice(keys::POLL_TIMEOUT_BY, "Who enforces the poll timeout. A dead consumer cannot.")
        .since(4),
    spec(
        keys::COMMIT_INTERVAL,
        "",
        "How often consumers of a log commit, if not after each batch.",
    )
    .slider("100ms", "60s"),
    choice(keys::MEMBERSHIP, "Whether a restarted consumer of a log keeps its place."),
    flag(keys::PUSH, "A queue pushes its events to each consumer in turn, up to its prefetch."),
    choice(keys::REDELIVERY, "When a queue delivers a failed event again."),
    spec(
        keys::DUPLICATES,
        "0%",
        "The share of events that a queue delivers twice without any fault.",
    )
    .slider("0.1%", "100%")
    .since(7),
    spec(
        keys::REORDERS,
        "0%",
        "The share of events that a queue holds back for 500 ms, so that later ones overtake them.",
    )
    .slider("0.1%", "100%")
    .since(7),
    flag(
        keys::IDEMPOTENT_PRODUCERS,
        "The retries of one publish are stored once, but not a repeated request.",
    ),
    events(keys::CAPACITY, "How many events it holds before it blocks all producers."),
    events(keys::MAX_LENGTH, "How many events of a queue can wait for a consumer."),
    choice(keys::OVERFLOW, "What a queue does at that length."),
    replicas(limits::REPLICAS, "The number of nodes, of which one leads.").slider("1", "9"),
    STORAGE,
    choice(keys::ACKS, "Which nodes have an event before it is acknowledged.")
        .words_since(7, &["in-sync"]),
    spec(keys::FAILOVER, "2s", "How long the leader may be silent before another is elected.")
        .slider("100ms", "60s"),
];
