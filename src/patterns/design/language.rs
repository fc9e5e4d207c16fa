//! The language of designs: its statements, what they assume, and its limits.

use pattern::declare::StatementSpec;

/// What is assumed where a statement says nothing.
pub mod defaults {
    use crate::blueprint::BlockKind;
    use crate::delay::Delay;
    use kernel::dist::Latency;
    use kernel::time::Duration;

    /// How long a store needs for a read.
    pub const READ: Delay = Delay::Latency(Latency::Fixed(Duration::millis(1)));
    /// How long a store needs for a write.
    pub const WRITE: Delay = Delay::Latency(Latency::Fixed(Duration::millis(5)));
    /// How many requests can wait for a worker.
    pub const QUEUE: u16 = 1_000;
    /// How many keys a cache has room for.
    pub const KEYS: u16 = 1_000;
    /// How often the primary of a store sends its writes to the other replicas.
    pub const LAG: Duration = Duration::millis(200);
    /// How long after the last action requests have to be answered again.
    pub const RECOVERY: Duration = Duration::secs(10);

    /// The number of workers of a node.
    pub fn workers(kind: &BlockKind) -> u16 {
        match kind {
            BlockKind::Service => 16,
            BlockKind::Store(..) => 20,
            _ => 0,
        }
    }
}

/// The limits of a design.
pub mod limits {
    /// The maximum number of blocks.
    pub const BLOCKS: usize = 32;
    /// The maximum number of operations of a block, of steps of an operation, and of calls of a step.
    pub const PARTS: usize = 16;
    /// The maximum number of pairs of blocks of which one calls the other.
    pub const EDGES: usize = 255;
    /// The maximum number of nodes.
    pub const NODES: u32 = 1_000;
    /// The maximum number of users of a load, and of workers and waiting requests of a node.
    pub const COUNT: u16 = 10_000;
    /// The maximum number of replicas of a store.
    pub const REPLICAS: u16 = 9;
    /// The maximum number of promises, besides recovery.
    pub const PROMISES: usize = 11;
    /// The maximum number of characters of a name.
    pub const NAME: usize = 16;
}

/// The statements that there are.
pub const STATEMENTS: &[StatementSpec] = &[
    StatementSpec {
        example: "load users open 80/s",
        help: "Declares where requests come from: open 80/s, every 10ms, or closed 50 think=1s; with priority=low \
               for requests that can be refused.",
    },
    StatementSpec {
        example: "do api.checkout",
        help: "Says what a request of the load above does.",
    },
    StatementSpec {
        example: "service api workers=32 queue=64",
        help: "Declares a service: also replicas=, order=lifo, adaptive or priority, limit=100/s, slowdown=1% for \
               each request in it, warmup=10s after a restart, and async, if a worker is free while a call is not \
               answered. With replicas=3 leader=2s, one node works, and another takes over if it is silent for so long. \
               The page compares measured=30ms/80ms, how long it takes in production for half and for 95 % of the requests, \
               with the run.",
    },
    StatementSpec {
        example: "on checkout: work 2..5ms; pay.charge",
        help: "Declares an operation of the service above. Steps are work, calls (with & at the same time), \
               read, write, lock, fact and fail; after a step, undo names a call that undoes it, if a share of the times, and for a \
               share of the requests.",
    },
    StatementSpec {
        example: "external bank latency=80ms~ errors=0.1%",
        help: "Declares a dependency of which only the latency and the errors are known.",
    },
    StatementSpec {
        example: "store orders read=1ms write=5ms",
        help: "Declares a database, with workers= for its connections, unique if a request can write once, and fencing if it refuses the writes of an old leader. With \
               replicas=3, writes reach the others by mode=async with lag=200ms, by mode=sync, or mode=quorum. \
               After lock orders, a request keeps a connection and the row of its key until write orders.",
    },
    StatementSpec {
        example: "cache prices lifetime=10s",
        help: "Declares a cache for steps like price.quote via prices: also size=, single-flight, sliding if \
               each use begins its lifetime again, and early=, by how much some callers renew a key before it expires. A load has keys=100 or keys=zipf(100).",
    },
    StatementSpec {
        example: "broker events",
        help: "Declares a broker: events.placed publishes, and a service receives it with on events.placed. A \
               store with outbox=events.placed publishes what it has written.",
    },
    StatementSpec {
        example: "edge api>pay timeout=1s retry=2",
        help: "Says how a block calls another: also backoff=full(50ms..1s), budget=10%, breaker=50%/20/5s, \
               hedge=20ms, balance=two-choices, check=1s, slow-start=10s, throttle=2, and idempotent.",
    },
    StatementSpec {
        example: "promise charged at most once",
        help: "Declares a promise: also a => b within 5s, a = b within 5s, never a and b, \
               users answered within 2s for 99%, own writes are read from orders, no old leader overwrites orders, recovers within 10s.",
    },
];
