//! The evidence about time and capacity: calls, pools, locks, demand and processes.

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::telemetry::{Operation, Pool, Reason};

use super::{BlockId, Edge, Share, Tally, Window};

/// Why a call is slow or fails.
#[derive(Clone, Debug, PartialEq)]
pub enum Calls {
    /// A request makes many calls along one edge.
    Many { edge: Edge, request: u32, calls: usize, pace: Pace },
    /// An attempt ends without a response, this long after it was sent.
    TimedOut { edge: Edge, request: u32, after: Duration, is_deadline: bool },
    /// Of the calls that end, these fail.
    Failed { edge: Edge, failed: Share },
    /// Of the requests that a block ends, these get an error of its declared rate.
    Errors { block: BlockId, failed: Share },
    /// A node turns a request away, or one of its steps does.
    Rejected { node: NodeId, operation: Operation, reason: Reason, is_injected: bool },
    /// A caller does not send a call.
    HeldBack { edge: Edge, reason: Reason },
    /// A caller finds no node that acts as the primary.
    NoPrimary { edge: Edge },
    /// Calls go to a node that does not take them.
    Silent { edge: Edge, node: NodeId, state: Impairment, outage: Outage },
    /// This share of the attempts goes to an impaired replica, although others work.
    Routed { edge: Edge, node: NodeId, state: Impairment, share: Share },
    /// A machine goes down while it serves a call.
    DownMidCall { edge: Edge, node: NodeId },
    /// A message of a call is slow or lost: by a fault, or else perhaps for the distance between regions.
    Network { edge: Edge, request: u32, leg: Leg, crosses_regions: bool },
    /// A node waits for other replicas. If the wait is open, it lasts longer.
    Replication { node: NodeId, request: u32, waited: Duration, is_open: bool },
    /// The work of a node on one request takes this long.
    Work { node: NodeId, request: u32, operation: Operation, took: Duration, why: Slowness },
    /// A request waits for a block that a fault has slowed down, through these blocks.
    WaitsFor { path: Vec<BlockId>, request: u32 },
    /// A repeated request waits for the first one with its idempotency key.
    AwaitsOriginal {
        block: BlockId,
        request: u32,
        /// Whether the first attempt has crashed, and left its claim of the key behind.
        is_orphaned: bool,
    },
    /// A lookup waits for another caller to fill the entry.
    AwaitsFill { cache: BlockId, key: u32 },
}

/// How the many calls of a request matter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pace {
    /// It waits for one after the other.
    Serial,
    /// It sends them together, and waits for the slowest.
    Parallel,
    /// They multiply the load on their callee.
    Load,
}

/// What is wrong with a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Impairment {
    Down,
    Dead,
    Paused,
    /// Messages to it are lost.
    Unreached,
    Slow,
    Failing,
}

/// What the failure of a node means for its block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outage {
    /// At this time, all its nodes are down.
    Whole(Time),
    /// The node leads, and until this time no other has taken over.
    AwaitsFailover(Time),
    /// At this time, none of the other replicas that are up leads, and they are too few to elect one.
    NoMajority {
        seen: Time,
        up: usize,
    },
    Partial,
}

/// The message of a call that is slow or lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Leg {
    Request(Duration),
    Response(Duration),
    /// The callee has responded, and the attempt times out all the same.
    NoResponse,
}

/// Why work takes its time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Slowness {
    /// The design says so.
    Declared,
    /// The process has just started, and usually needs this long.
    WarmUp(Duration),
    /// The other requests in the node slow it down from this.
    Crowded(Duration),
}

/// Why a request waits for a worker, a core or a connection.
#[derive(Clone, Debug, PartialEq)]
pub enum Pools {
    Full(Box<FullPool>),
    /// Others than the waiting request take this percentage of a pool's time.
    Neighbour {
        members: Members,
        occupant: Occupant,
        percent: u64,
        window: Window,
    },
    /// An operation waits for a pool whose holders wait for a block that its own steps never wait for.
    Bystander {
        members: Members,
        operation: Operation,
        callee: BlockId,
    },
}

/// A pool of which no member is free.
#[derive(Clone, Debug, PartialEq)]
pub struct FullPool {
    pub members: Members,
    /// When that is so, and how many wait at the node then.
    pub seen: Time,
    pub waiting: usize,
    pub holders: Holders,
    pub state: Saturation,
    pub flow: Flow,
    /// The mean time for which the requests that the flow completes have held a worker of a service.
    pub hold: Option<Duration>,
    /// Of the requests that it completes, those whose attempt has timed out before.
    pub wasted: Share,
}

/// The workers, cores or connections of a node, or of all replicas of its block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Members {
    pub node: NodeId,
    pub pool: Pool,
    pub count: usize,
    pub is_whole_block: bool,
}

/// What the holders of a node's pool spend most of their time on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Holders {
    /// The block at which that happens. For the connections of a store it can be the one that has the transaction.
    pub block: BlockId,
    pub wait: Wait,
    pub percent: u64,
    pub window: Window,
}

/// What time is spent on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wait {
    Queue(Pool),
    Lock,
    /// The node's own work, or a step `wait`.
    Work,
    /// A call of the block with this role.
    Call(u8),
    Backoff,
    Replication,
}

/// Why a pool is full.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Saturation {
    /// It gets more than it can do at its usual speed.
    Overloaded,
    /// It completes more than it gets, but a fault that is over has left a queue.
    Draining,
    /// Its own work is slower than usual.
    SlowWork,
    /// Its holders wait for something else, in the end mostly for this block. That is plain if it only does its usual work.
    Held { last: BlockId, is_plain: bool },
    /// Its holders wait for the same pool, themselves or through their calls.
    Deadlocked,
}

/// What arrives and what is completed, in the same window.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Flow {
    pub arrived: Tally,
    pub completed: Tally,
}

/// Who takes up a pool.
#[derive(Clone, Debug, PartialEq)]
pub enum Occupant {
    Load(BlockId),
    Operation(Operation),
}

/// Why a statement does not get a lock or a lease. Each edge leads to the store.
#[derive(Clone, Debug, PartialEq)]
pub enum Locks {
    /// A statement waits for a lock of a request of the block `holder`.
    Waits { edge: Edge, wait: LockWait, holder: BlockId },
    /// It waits behind a statement of the block `ahead`, which waits itself.
    Behind { edge: Edge, wait: LockWait, ahead: BlockId },
    /// A request holds a lock.
    Held { edge: Edge, request: u32, holding: Holding },
    /// Transactions wait for each other. This request may wait for a row that it has read under a shared lock.
    Deadlock { store: BlockId, request: u32, is_upgrade: bool, detection: Detection },
    /// A request has the lease that others ask for.
    Leased { edge: Edge, request: u32, is_gone: bool },
}

/// When a store aborts one of the transactions of a deadlock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Detection {
    Immediate,
    /// After its deadlock timeout.
    Delayed,
    /// The waits are at several shards or stores, so none sees the circle.
    Never,
}

/// The wait of a statement for a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LockWait {
    pub request: u32,
    pub waited: Duration,
    /// Whether it lasts longer than the run was traced.
    pub is_open: bool,
    pub is_table: bool,
    pub is_exclusive: bool,
}

/// What the holder of a lock does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Holding {
    /// It is a single write, which takes this long.
    Write(Duration),
    /// Its transaction waits for a call of this block.
    Calling(BlockId),
    /// Its transaction has the lock for at least this long.
    Transaction(Duration),
    /// Its request has ended, perhaps after this store has voted in a two-phase commit.
    Orphaned { is_prepared: bool },
}

/// Why a block, or one of its nodes, gets so many requests.
#[derive(Clone, Debug, PartialEq)]
pub enum Demand {
    /// An edge sends more attempts than it has calls, and in the end they load this block.
    Retries { edge: Edge, loaded: BlockId, calls: Tally, attempts: Tally },
    /// These deliveries of an edge outlast its visibility timeout, so their events come again and load this block.
    Redeliveries { edge: Edge, loaded: BlockId, overdue: Share },
    /// The calls of an edge follow the misses of a cache.
    Misses(Box<Misses>),
    /// So many calls are open at a time after misses of only so many keys.
    Stampede { edge: Edge, cache: BlockId, seen: Time, calls: usize, keys: usize },
    /// Calls end in write conflicts. If the caller repeats them, it does so with or without a pause.
    Conflicts { edge: Edge, conflicts: Tally, repeats: Option<Repeats> },
    /// A load sends more requests than before.
    Surge { edge: Edge, loaded: BlockId, now: Tally, before: Tally },
    /// One key has this share of what a block gets. It may be the key of the requests, which a load chooses.
    HotKey { block: BlockId, key: u32, share: Share, spot: HotSpot, is_of_requests: bool },
    /// One of so many nodes gets this share of the requests of its block.
    Uneven { node: NodeId, nodes: usize, share: Share },
}

/// How a caller repeats what has ended in a conflict.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Repeats {
    Immediately,
    AfterPause,
}

/// The lookups of a caller in a cache.
#[derive(Clone, Debug, PartialEq)]
pub struct Misses {
    /// From that caller to the source of the entries.
    pub edge: Edge,
    pub cache: BlockId,
    pub hits: Share,
    /// The hits before, if they were more.
    pub usual: Option<Share>,
    /// The lookups that fail, and the calls to the source that do.
    pub failed_lookups: Share,
    pub failed_fills: Share,
    pub is_scan: bool,
    /// The block that has no free worker for them, if any.
    pub loaded: Option<BlockId>,
}

/// Where the work for a hot key piles up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HotSpot {
    /// In a partition, while at a time so many of this block's consumers work on nothing.
    Partition { consumer: BlockId, seen: Time, idle: usize },
    /// At one of so many shards or replicas.
    Node { node: NodeId, nodes: usize },
    /// In a row, of the statements that lock or write one.
    Row,
}

/// Why a replica does not serve.
#[derive(Clone, Debug, PartialEq)]
pub enum Processes {
    /// A caller sends calls to a process that has stopped, or is not ready yet.
    StaleEndpoint {
        edge: Edge,
        node: NodeId,
        is_early: bool,
    },
    /// A process stops with requests in flight.
    CutShort {
        node: NodeId,
    },
    /// A primary steps down.
    SteppedDown {
        node: NodeId,
    },
    /// A killed process refuses connections.
    Refuses {
        edge: Edge,
        node: NodeId,
    },
    /// A step crashes a process, so many times until a moment for one request or for its event from a broker.
    Crashes {
        node: NodeId,
        request: u32,
        broker: Option<BlockId>,
        times: usize,
        until: Time,
        /// The block that has sent the request after a call of this operation had failed, if so.
        watchdog: Option<(BlockId, Operation)>,
    },
    /// A load sends the request that sets it all off.
    Sent {
        load: BlockId,
        request: u32,
    },
    OutOfMemory {
        node: NodeId,
    },
    /// The liveness probe ends a process.
    Liveness {
        node: NodeId,
        probe: Probe,
    },
    /// The start-up operation of a process fails, or still runs.
    Startup {
        node: NodeId,
        operation: Operation,
        fails: bool,
    },
    /// A caller knows of no replica that is ready.
    NoneReady {
        edge: Edge,
    },
    /// A caller takes some of the ready replicas for unhealthy.
    Ejected {
        edge: Edge,
        unhealthy: u16,
        ready: u16,
    },
    /// An autoscaler removes replicas in one or more steps, the first at this mean of its signal.
    ScaledIn {
        block: BlockId,
        from: u16,
        to: u16,
        load: u32,
        workers_wait: bool,
    },
    /// At a time, a block with an autoscaler has only so many replicas that serve.
    NotScaledOut {
        block: BlockId,
        seen: Time,
        serving: usize,
        workers_wait: bool,
    },
    /// At a time, these replicas serve no longer, and so many others do.
    Missing {
        block: BlockId,
        seen: Time,
        nodes: Vec<NodeId>,
        left: usize,
    },
}

/// How a liveness probe fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Probe {
    TimesOut,
    Fails,
    /// The process is not ready yet.
    TooEarly,
}
