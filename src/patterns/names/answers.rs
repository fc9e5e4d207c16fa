//! Problems and questions, each with the story that answers it. The gallery's guides list them, and the search reads them.

use crate::listing::stories_of;
use catalogue::{CARDS, Card};

/// A question, and the story that answers it.
#[derive(Debug)]
pub struct Answer {
    /// The question or the problem.
    pub question: &'static str,
    /// The answer, with its reason.
    pub answer: &'static str,
    /// The id of the pattern.
    pub pattern: &'static str,
    /// The id of the story.
    pub story: &'static str,
}

impl Answer {
    /// The name of its pattern, and the title of its story, which is empty until the pattern is loaded.
    pub fn names(&self) -> (&'static str, &'static str) {
        let story = self
            .card()
            .and_then(|card| stories_of(card).iter().find(|story| story.id == self.story));
        (self.card().map_or("", |card| card.name), story.map_or("", |story| &story.title))
    }

    /// The family of its pattern.
    pub fn family(&self) -> &'static str {
        self.card().map_or("", |card| card.text().family)
    }

    fn card(&self) -> Option<&'static Card> {
        CARDS.iter().find(|card| card.id == self.pattern)
    }
}

/// An answer, for tables of them.
pub const fn answer(
    question: &'static str,
    answer: &'static str,
    pattern: &'static str,
    story: &'static str,
) -> Answer {
    Answer { question, answer, pattern, story }
}

/// A problem for each pattern, by family.
pub const PROBLEMS: &[Answer] = &[
    answer(
        "Customers are charged twice when a response is lost.",
        "Idempotency key: give each payment a key, and store the response with the charge.",
        "idempotency",
        "charged-twice",
    ),
    answer(
        "One message that cannot be processed blocks the whole queue.",
        "Dead-letter queue: move the poison message aside after a few attempts.",
        "delivery",
        "dead-letter",
    ),
    answer(
        "Kafka loses records that it has acknowledged.",
        "Kafka: use acks=all with min.insync.replicas=2, and leave unclean leader election off.",
        "kafka",
        "acks-1",
    ),
    answer(
        "A slow dependency makes everything slow.",
        "Circuit breaker: fail fast while it is unhealthy, so threads stay free for other requests.",
        "circuit-breaker",
        "no-breaker",
    ),
    answer(
        "A short outage becomes a long one.",
        "Retry budget: cap retries at a fraction of all calls to prevent a retry storm.",
        "retry",
        "retry-storm",
    ),
    answer(
        "One client takes all the capacity.",
        "Rate limiter: cap each client’s request rate. The algorithms differ in the bursts they allow.",
        "rate-limiter",
        "six-algorithms",
    ),
    answer(
        "One server is overloaded while others are idle.",
        "Load balancer: choose servers by their load, and eject those that fail health checks.",
        "load-balancer",
        "slow-server",
    ),
    answer(
        "One slow endpoint takes every thread.",
        "Bulkhead: give each dependency its own bounded pool and queue, so that overload becomes backpressure.",
        "bulkhead",
        "shared-pool",
    ),
    answer(
        "Servers keep working on requests that the user has abandoned.",
        "Deadlines: set a timeout on every call, and propagate the remaining time downstream.",
        "timeout",
        "no-deadlines",
    ),
    answer(
        "One failing service takes down all of its callers.",
        "Cascading failure: contain it with timeouts, circuit breakers and bulkheads.",
        "cascading-failure",
        "cascade",
    ),
    answer(
        "A change is committed, but other services never hear about it.",
        "Transactional outbox: write the event in the same transaction, and publish it from there.",
        "outbox",
        "dual-write",
    ),
    answer(
        "An order is paid, but there is nothing to ship.",
        "Saga: give each step a compensating action, and let an orchestrator run them.",
        "saga-orchestration",
        "compensation",
    ),
    answer(
        "Two transactions each check a rule, and together they break it.",
        "Isolation levels: snapshot isolation allows write skew, and only a serializable level prevents it.",
        "isolation",
        "write-skew",
    ),
    answer(
        "Several databases must all commit, or all abort.",
        "Two-phase commit: all of them vote first. Rows stay locked until the coordinator decides.",
        "two-phase-commit",
        "all-vote-yes",
    ),
    answer(
        "Reporting queries slow down order processing.",
        "CQRS: serve queries from a read model that is updated from the events.",
        "cqrs",
        "read-model",
    ),
    answer(
        "Nobody knows why an account has this balance.",
        "Event sourcing: store every change as an event, and derive the balance from the events.",
        "event-sourcing",
        "temporal-query",
    ),
    answer(
        "Participants stay blocked while the coordinator is down.",
        "Three-phase commit: a pre-commit lets them finish alone, but a partition can split the decision.",
        "three-phase-commit",
        "crash-after-precommit",
    ),
    answer(
        "A booking must hold resources in several services without long locks.",
        "Try, Confirm, Cancel: reserve everything with an expiry, then confirm or cancel all of it.",
        "tcc",
        "confirm",
    ),
    answer(
        "Services must complete a workflow without a central coordinator.",
        "Choreographed saga: each service reacts to events, and compensates its own step on failure.",
        "saga-choreography",
        "compensation",
    ),
    answer(
        "During a partition, requests must either fail or see stale data.",
        "CAP theorem: choose consistency or availability for the side that has no majority.",
        "cap",
        "cp",
    ),
    answer(
        "Concurrent transactions overwrite each other’s updates.",
        "Two-phase locking: hold locks until the commit, and take them in a fixed order.",
        "strong",
        "lost-update",
    ),
    answer(
        "Users do not see their own changes after a refresh.",
        "Session guarantees: read from a replica that has caught up with the session’s writes.",
        "session",
        "vanishing-edit",
    ),
    answer(
        "A failover loses acknowledged writes.",
        "Semi-synchronous replication: wait for a replica, promote the most recent one, and fence the old primary.",
        "replication",
        "lost-write",
    ),
    answer(
        "Acknowledged writes are missing after a power failure.",
        "Write-ahead log: fsync each write before its acknowledgement. Group commit keeps that affordable.",
        "write-ahead-log",
        "lost-write",
    ),
    answer(
        "The cache keeps a stale value after a write.",
        "Cache leases: fill the cache only with a lease, which the write’s delete revokes.",
        "cache-invalidation",
        "stale-set",
    ),
    answer(
        "A newer write loses to an older one.",
        "Logical clocks: order writes by causality, because the fastest wall clock always wins.",
        "clocks",
        "fast-clock",
    ),
    answer(
        "Reads and writes must go on while a replica is down.",
        "Quorum replication: with R + W > N, every read overlaps the last write.",
        "quorum",
        "overlap",
    ),
    answer(
        "A reply appears before the message that it answers.",
        "Causal consistency: track dependencies with vector clocks, and buffer writes that arrive early.",
        "causal",
        "reply-first",
    ),
    answer(
        "Every region must accept writes, even when it is cut off.",
        "Eventual consistency: replicate in the background, and repair differences with anti-entropy.",
        "eventual",
        "converge",
    ),
    answer(
        "Concurrent edits conflict, and one of them is lost.",
        "CRDTs: use data types whose replicas merge to the same state in any order.",
        "crdt",
        "shared-text",
    ),
    answer(
        "Two workers hold the same lock after a process pause.",
        "Fencing token: each grant of the lock has a higher number, and storage rejects older ones.",
        "fencing",
        "late-write",
    ),
    answer(
        "After a failover or a partition there were two primaries.",
        "Majority quorum: only one side can have a majority, which prevents split brain.",
        "split-brain",
        "no-quorum",
    ),
    answer(
        "Healthy servers are declared dead.",
        "Heartbeats: wait for several misses, and declare nobody dead while the registry is overloaded.",
        "heartbeat",
        "overload",
    ),
    answer(
        "A small cluster needs a coordinator, with as little machinery as possible.",
        "Bully election: the live node with the highest id wins. A partition gives each side its own leader.",
        "bully",
        "leader-crash",
    ),
    answer(
        "No fixed timeout suits both a quiet and a busy network.",
        "φ accrual: learn the intervals between heartbeats, and turn silence into a level of suspicion.",
        "phi-accrual",
        "jitter",
    ),
    answer(
        "The cluster is too large for every node to watch every other.",
        "SWIM: probe one random member at a time, and spread the news by gossip.",
        "swim",
        "crash-detected",
    ),
    answer(
        "A lock in Redis expires while its holder is still working.",
        "Redis lock: release only your own lock, and protect the storage with a fencing token.",
        "redis-lock",
        "lost-update",
    ),
    answer(
        "A lock must survive the failure of a Redis server.",
        "Redlock: take the lock on a majority of masters. It still depends on clocks and on short pauses.",
        "redlock",
        "minority-down",
    ),
    answer(
        "A crashed process keeps its lock forever.",
        "Lease: grant the lock for a limited time, and have the holder renew it.",
        "lease",
        "handover",
    ),
    answer(
        "A scheduled job runs on two servers at the same time.",
        "Database lock: elect one runner through a row in the database that you already have.",
        "db-lock-election",
        "job-runs-twice",
    ),
    answer(
        "Every standby wakes up when the leader fails.",
        "ZooKeeper election: each candidate watches only its predecessor, which avoids the herd effect.",
        "zookeeper-election",
        "herd-effect",
    ),
    answer(
        "Only one replica of a controller may be active.",
        "etcd election: the oldest key with a live lease leads, and its revision fences its writes.",
        "etcd-election",
        "failover",
    ),
    answer(
        "Servers must agree on the order of changes, even after crashes.",
        "Consensus with Raft: replicate a log, and commit what a majority has stored.",
        "raft",
        "election",
    ),
    answer(
        "Several nodes must decide on one value, once and for all.",
        "Paxos: a proposer needs promises from a majority, and adopts any value that they have accepted.",
        "paxos",
        "adoption",
    ),
    answer(
        "Running consensus for each command takes too many round trips.",
        "Multi-Paxos: a stable leader prepares once, and then needs one round trip per command.",
        "multi-paxos",
        "stable-leader",
    ),
    answer(
        "Kafka needs consistent metadata without ZooKeeper.",
        "KRaft: controllers keep the metadata in a Raft log, and brokers fetch it.",
        "kraft",
        "controller-failover",
    ),
    answer(
        "Calls fail whenever a new version is released.",
        "Graceful shutdown: deregister the instance first, and stop it once cached lists have expired.",
        "service-discovery",
        "graceful-shutdown",
    ),
    answer(
        "The data no longer fits on one server.",
        "Sharding with consistent hashing: a new server takes a share of the keys from each existing one.",
        "sharding",
        "consistent-hashing",
    ),
    answer(
        "A request is slow, and nobody knows where.",
        "Distributed tracing: propagate the trace context with every call.",
        "tracing",
        "slow-span",
    ),
    answer(
        "Data must be both sharded and linearizable.",
        "Sharded store on Raft: run one Raft group per shard, and hand shards over through their logs.",
        "raft-kv-shards",
        "shard-move",
    ),
];

/// The choices that the consistency advisor does not ask about.
pub const CONSISTENCY: &[Answer] = &[
    answer(
        "Do concurrent transactions share one database?",
        "Isolation levels. Each level prevents more anomalies, at the price of waiting or of aborts.",
        "isolation",
        "write-skew",
    ),
    answer(
        "Do people change the same thing at the same time, or offline?",
        "Conflict-free replicated data types (CRDTs). All replicas merge changes in the same way.",
        "crdt",
        "shared-text",
    ),
    answer(
        "Is a stale read acceptable, but not a lost write?",
        "Leaderless quorums. The quorum sizes R and W determine how often a read is stale.",
        "quorum",
        "overlap",
    ),
];

/// The consistency advisor's questions in the order of their weight: the first one that is answered with yes decides.
pub const QUESTIONS: [Answer; 5] = [
    answer(
        "Is it financial, so that a wrong value costs money?",
        "Strong consistency. Money needs transactions that cannot overwrite each other, so they wait for locks.",
        "strong",
        "lost-update",
    ),
    answer(
        "Is it real-time, so that every read must see the latest write?",
        "Strong consistency. Reads and writes are linearizable, so the minority side of a partition rejects them.",
        "cap",
        "cp",
    ),
    answer(
        "Is availability critical, so that it must respond even during a partition?",
        "Eventual consistency. Every replica responds by itself, and they converge after the partition heals.",
        "eventual",
        "converge",
    ),
    answer(
        "Does order matter, so that a reply must never appear before its comment?",
        "Causal consistency. A replica holds a write back until it has the writes on which that depends.",
        "causal",
        "reply-first",
    ),
    answer(
        "Is it session-based, so that users must see their own changes?",
        "Session guarantees, such as read-your-writes. Other users may see a change later.",
        "session",
        "vanishing-edit",
    ),
];
