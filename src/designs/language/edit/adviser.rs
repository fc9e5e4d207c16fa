//! What a repair asks of the table of cures, and what it gets: problems at their places, and cures in a few sizes.

use kernel::ids::NodeId;
use pattern::statistics::Statistics;
use serde::{Deserialize, Serialize};

use super::Edit;

/// The table of cures, as a part of the [`Toolkit`](crate::Toolkit).
pub struct Adviser {
    /// What each property is about.
    pub concerns: fn(statements: &[&str]) -> Vec<Concern>,
    /// The cures of the first trouble that has any, the standard one first. The metrics of the evidence size them.
    pub cures: fn(statements: &[&str], troubles: &[Trouble], evidence: &Evidence) -> Vec<Cure>,
}

/// What a property is about, which decides under which faults it can be kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Concern {
    /// Recovery after the last fault.
    Recovery {
        /// Whether the statements promise it in so many words.
        is_stated: bool,
    },
    /// Success rates, latencies and backlogs. Enough faults break these in any system.
    ServiceLevel,
    /// Facts and stored values.
    Correctness,
}

/// What a run shows in which a property is broken.
#[derive(Clone, Copy, Debug)]
pub struct Evidence<'a> {
    /// The index of the property.
    pub property: usize,
    /// The nodes that the actions until then have named.
    pub faulty: &'a [NodeId],
    /// The metrics of the run until the violation.
    pub failing: &'a [Statistics],
    /// Those of the same statements without the actions.
    pub healthy: &'a [Statistics],
}

/// Declares the problems with their descriptions.
macro_rules! problems {
    ($($variant:ident = $description:literal;)+) => {
        /// A mechanism of failure, told apart from others as far as their cures differ.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
        pub enum Problem { $(#[doc = $description] $variant,)+ }

        impl Problem {
            /// Each problem with its description in the manual.
            pub const ALL: &[(Problem, &str)] = &[$((Problem::$variant, $description),)+];
        }
    };
}

problems! {
    SingleNode = "A single point of failure";
    OnePlace = "All replicas in one zone or region";
    Failover = "A failover is slow, or never happens";
    BlockedWrites = "Writes wait for a lost standby";
    DeadReplica = "Calls go to a dead replica";
    FailingReplica = "Calls go to a failing replica";
    SlowReplica = "A replica is slow, cold or unevenly loaded";
    Ejection = "Working replicas are taken out";
    Deploy = "A deploy drops requests";
    Liveness = "A liveness probe restarts working processes";
    Startup = "A start is slow, or fails";
    Crash = "Requests crash a process";
    Dependency = "A dependency fails";
    Transient = "A transient error reaches the user";
    Hanging = "Calls hang";
    HeldWorkers = "Slow calls hold all workers or connections";
    OpenBreaker = "A circuit breaker rejects calls that would succeed";
    TightTimeout = "Healthy calls time out";
    RetryStorm = "Retries multiply the load";
    StaleQueue = "A queue is full of abandoned requests";
    ColdCache = "Cache misses overload their source";
    Neighbour = "A noisy neighbour";
    RateLimit = "Calls exceed a rate limit";
    Overload = "Too little capacity";
    SmallPool = "Too few workers or connections";
    PoolDeadlock = "A pool deadlocks";
    Connections = "Pools exceed the connection limit";
    FanOut = "Many calls for one request";
    SlowPath = "Work or distance takes too long";
    HotKey = "A hot partition or row";
    LongLock = "A lock is held for long";
    LockQueue = "Statements queue behind a waiting lock";
    Conflicts = "Transactions deadlock or conflict";
    Backlog = "Consumers fall behind";
    FullBroker = "A full broker blocks its producers";
    Stranded = "Events wait for a dead consumer";
    Overdue = "An event outlasts its visibility or poll timeout";
    Poison = "A poison message";
    Overlap = "Runs of a job overlap";
    Repeated = "An effect is repeated";
    HalfDone = "A dual write, or an operation that stops halfway";
    LostEvent = "An event is given up";
    Race = "A read races with a write or its commit";
    Reordered = "Effects overtake each other";
    Stale = "A cache or a replica serves stale data";
    LostWrites = "Acknowledged writes are lost";
    OldLeader = "An old leader or lease holder writes";
}

/// A problem at its place in a design.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trouble {
    pub problem: Problem,
    pub block: String,
    /// Whose calls or deliveries to the block it is about; `None` for those of all callers.
    pub caller: Option<String>,
    /// The load that takes the block from the others.
    pub neighbour: Option<String>,
    /// The operation of the block that it is about.
    pub operation: Option<String>,
}

/// A known cure, at the place of a trouble.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cure {
    /// Its name in JSON: `outbox`.
    pub tactic: String,
    /// What to do, without a full stop: `Make the standby of db synchronous`.
    pub words: String,
    /// The story of the catalogue that teaches it: `design/outbox`.
    pub story: String,
    /// What it costs, as a sentence.
    pub trade_off: String,
    /// What has to be true of the real system, as a sentence.
    pub assumes: String,
    /// Its edits, the mildest first. A cure without any is given only in words.
    pub sizes: Vec<Size>,
    /// Why it has no edit in this design, as a sentence: the rule that the edit would break, or a limit of the product.
    pub obstacle: Option<String>,
    /// Whether its words ask for something that only the user knows.
    pub is_question: bool,
}

/// One way to apply a cure.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Size {
    /// The cure itself, then its safeguards.
    pub edits: Vec<Edit>,
    /// The configuration of the design's products.
    pub real_settings: Vec<String>,
    /// What it adds other than replicas, which a run counts: `32 workers instead of 16 for each node of api`.
    pub resources: Vec<String>,
}

impl Cure {
    /// Its words and its trade-off, as sentences.
    pub fn advice(&self) -> String {
        match self.trade_off.as_str() {
            "" => format!("{}.", self.words),
            trade_off => format!("{}. Trade-off: {trade_off}", self.words),
        }
    }
}
