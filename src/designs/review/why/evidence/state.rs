//! The evidence about what becomes of events, effects and data.

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::telemetry::{Effect, Operation, Reason};

use super::{BlockId, Edge, Flow, Window};

/// Why an event is late, lost, or delivered again. Each edge leads from the broker to the consumers.
#[derive(Clone, Debug, PartialEq)]
pub enum Events {
    /// No consumer begins with an event for this long. At the end of that, so many events wait.
    Backlog { edge: Edge, request: u32, waited: Duration, backlog: usize, flow: Flow },
    /// Consumers take their time.
    Consumers(Box<Consumers>),
    /// The jobs of another event than the waiting one take most of the consumers' time.
    Crowded(Box<Crowding>),
    /// A broker has no room for an event, and rejects it or else blocks its producer.
    Full { broker: BlockId, rejects: bool },
    /// A consumer does not finish a batch within the poll timeout.
    PollTimeout { edge: Edge, member: NodeId, batch: usize },
    /// A broker removes slow consumers from their group, so many times until a moment.
    Rebalanced { edge: Edge, times: usize, until: Time },
    /// The consumers begin with an event again, so many times until a moment.
    Redelivered { edge: Edge, request: u32, times: usize, until: Time, after: Delivery },
    /// An event is with a consumer that has gone, and the broker does not know yet.
    Stranded { edge: Edge, request: u32, member: NodeId },
    /// A broker gives up an event after so many deliveries.
    DeadLetter { edge: Edge, request: u32, deliveries: usize },
    /// An event is committed, and then not processed.
    CommittedEarly { edge: Edge, request: u32 },
    /// A consumer rejects an event, which therefore counts as processed.
    Discarded { edge: Edge, request: u32 },
    /// Another node leads the broker now, and delivers later events but not this one.
    LostInFailover { edge: Edge, request: u32, leader: NodeId },
}

/// How the consumers of a block work while events wait.
#[derive(Clone, Debug, PartialEq)]
pub struct Consumers {
    pub edge: Edge,
    /// The block for which they mostly wait, unless they mostly work.
    pub callee: Option<BlockId>,
    /// How long that call or else the whole event takes, for one request.
    pub request: u32,
    pub took: Duration,
    /// Whether that is much longer than before the fault.
    pub is_slower: bool,
    /// How many events they work on at a time.
    pub seen: Time,
    pub concurrent: usize,
}

/// The event whose jobs keep the consumers of a block from the others.
#[derive(Clone, Debug, PartialEq)]
pub struct Crowding {
    pub edge: Edge,
    pub operation: Operation,
    /// The load from which all these jobs come, unless the waiting event does too.
    pub load: Option<BlockId>,
    /// Their part of the time for which the consumers have had events in the window.
    pub percent: u64,
    pub window: Window,
}

/// What has become of the first delivery of an event to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Delivery {
    pub node: NodeId,
    pub fate: Fate,
}

/// Why a broker has no commit for a delivery.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// The machine has crashed.
    Crashed,
    /// The process has stopped.
    Stopped,
    Failed(Reason),
    /// It takes longer than the visibility timeout.
    Overdue,
    /// Another node has taken over the broker.
    FailedOver,
    /// The queue has delivered a second copy by itself.
    Duplicated,
    /// It has succeeded.
    Uncommitted,
}

/// Why a request has an effect twice, or lacks one.
#[derive(Clone, Debug, PartialEq)]
pub enum Effects {
    /// A request has an effect at a node.
    Done { node: NodeId, request: u32, effect: Effect },
    /// A request takes back a fact that it does not have.
    Unmatched { node: NodeId, request: u32, effect: Effect },
    /// Something is done a second time. Without a callee, the edge leads from a block to itself.
    Repeated { edge: Edge, request: u32, how: Repetition },
    /// An attempt fails for its caller, and has an effect all the same.
    InDoubt(Box<InDoubt>),
    /// An operation is still open, this long after it began.
    Unfinished { node: NodeId, request: u32, operation: Operation, goal: Goal, after: Duration },
    /// An operation ends halfway.
    Interrupted { node: NodeId, request: u32, operation: Operation, goal: Goal, by: Interruption },
    /// A call fails for good, and its caller goes on.
    Dropped { edge: Edge, request: u32, operation: Operation, reason: Reason, is_awaited: bool },
    /// Nothing fails, and no step leads to the goal.
    Skipped { block: BlockId, request: u32, goal: Goal },
    /// A store has not published the event of a commit.
    StuckOutbox { edge: Edge, request: u32, node: NodeId },
    /// So many other requests have had one fact by a time, and lack the other when the tracing ends.
    Recurs { facts: [String; 2], others: usize, until: Time, has_same_key: bool },
}

/// What is done a second time.
#[derive(Clone, Debug, PartialEq)]
pub enum Repetition {
    /// The steps of one operation have the effect twice.
    Steps(Operation),
    /// The broker gets the same event twice.
    Publish,
    Transaction,
    /// Two steps make these calls.
    Calls(Operation, Operation),
    /// One step makes this call to several replicas at once.
    Broadcast(Operation),
    /// A saga resumes at this node.
    Saga(NodeId),
    /// The network duplicates a message.
    Duplicate,
    Hedge,
    Retry,
}

/// An attempt whose caller does not learn of its effect.
#[derive(Clone, Debug, PartialEq)]
pub struct InDoubt {
    pub edge: Edge,
    pub request: u32,
    pub attempt: u16,
    pub reason: Reason,
    /// How long it has taken.
    pub after: Duration,
    /// Whether the effect comes only after that.
    pub is_later: bool,
    pub is_retried: bool,
}

/// What a request should have reached.
#[derive(Clone, Debug, PartialEq)]
pub enum Goal {
    Fact(String),
    /// The write that makes its changes add up.
    Balance,
    /// A write to this store.
    Write(BlockId),
}

/// What ends an operation.
#[derive(Clone, Debug, PartialEq)]
pub enum Interruption {
    /// Its process or its machine goes down.
    Death,
    /// A call to a block fails. It may make further calls after that.
    Call { callee: BlockId, operation: Operation, reason: Reason, goes_on: bool },
    /// It fails by itself.
    Failure,
}

/// Why a request reads or writes the wrong value.
#[derive(Clone, Debug, PartialEq)]
pub enum Data {
    /// A request reads a key at a node.
    Read { edge: Edge, node: NodeId, request: u32, key: u32 },
    /// It writes a row this long after it has read it, and has not seen the write of a rival.
    Overwrite(Box<Overwrite>),
    /// It writes a row that it has not read.
    Blind { edge: Edge, request: u32, key: u32 },
    /// A replica serves a read, and lacks a write of this age.
    Lagging { edge: Edge, node: NodeId, request: u32, key: u32, age: Duration },
    /// A cache has an entry from before the write of a request.
    StaleEntry { node: NodeId, key: u32, writer: u32, why: Staleness },
    /// A request invalidates the entry of a cache this long before its write to a store commits, and not again.
    EarlyInvalidation { edge: Edge, store: BlockId, request: u32, key: u32, gap: Duration },
    /// A caller uses an expired entry, since the store fails.
    Expired { edge: Edge, request: u32 },
    /// A condition depends on a read that has missed a write.
    Branch(Box<Branch>),
    /// A node takes over as the primary or the leader.
    TakesOver { node: NodeId, from: NodeId },
    /// Until a time, a node has acknowledged so many writes that the later primary lacks. They can be the same node.
    Lost { old: NodeId, new: NodeId, writes: usize, until: Time },
    /// A store grants a lease whose last holder has not released it.
    LeaseExpired { store: BlockId, request: u32 },
    /// A node writes to a store, this long after it has acquired its lease or else after another has taken over.
    OldLeader { node: NodeId, store: BlockId, after: Duration, successor: Option<NodeId> },
    /// The request `early` has a fact before `late`, which should have had it first.
    Overtakes { block: BlockId, broker: Option<BlockId>, early: u32, late: u32 },
    /// The write of an older request reaches a store this long after that of a newer one.
    LateWrite { store: BlockId, older: u32, newer: u32, gap: Duration },
    /// A request commits one write by itself. Its write to another store may follow after some time.
    SeparateCommits { edge: Edge, request: u32, next: Option<(BlockId, Duration)> },
}

/// A write that is based on an outdated read.
#[derive(Clone, Debug, PartialEq)]
pub struct Overwrite {
    pub edge: Edge,
    pub request: u32,
    pub key: u32,
    pub gap: Duration,
    /// The node that has served the read, if that was stale from the start.
    pub stale_source: Option<NodeId>,
    pub is_transaction: bool,
}

/// Why a cache has a stale entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Staleness {
    /// This request puts it there after the write.
    Refilled(u32),
    /// This request does so with what it has read, after the write, from a replica that lacked it.
    Lagging { request: u32, replica: NodeId },
    /// The writer's update of the cache fails, or has not ended.
    UpdateFails,
    /// That update succeeds, but elsewhere.
    UpdateMisses,
    /// The writer has not updated the cache so far, and does later or is interrupted.
    UpdatePending,
    /// The writer does not update the cache.
    NeverUpdated,
}

/// A condition that depends on a read.
#[derive(Clone, Debug, PartialEq)]
pub struct Branch {
    /// From the block that has the condition to the store or the cache that is written.
    pub edge: Edge,
    pub request: u32,
    /// The node that has served the read, which is the time of the finding.
    pub source: NodeId,
    pub key: u32,
    pub value: i64,
    /// The request whose write it has missed, and when that took effect.
    pub writer: u32,
    pub written: Time,
    pub why: Missed,
}

/// Why a read has missed a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Missed {
    /// Its source is a replica or a cache that lacks it, or a snapshot from before it.
    Stale,
    /// The write is in a transaction that commits later.
    Uncommitted,
    /// The write comes later.
    Early,
    /// The cache has lost the entry.
    Forgotten,
}
