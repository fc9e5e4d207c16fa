//! The messages between the nodes of a design.

use std::sync::Arc;

use common::spans::SpanContext;
use common::unhashed::Unhashed;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use language::step_fault::StepFault;
use pattern::macros::kinds;

use super::failure::Failure;
use super::keys::{IdempotencyKey, KeyQuery};
use super::slots::Handle;
use super::statement::{Fence, Statement, TransactionId, Version};
use crate::blocks::{autoscaler, broker, cache, service, store};
use crate::model::{BlockId, EdgeId, Key, Policy};

/// A message between two nodes.
#[derive(Clone, Debug, Hash)]
pub enum Message {
    /// Boxed, since it is twice as large as any other, and each message and timer is moved several times.
    Request(Box<Request>),
    Response {
        call: Handle,
        attempt: u16,
        result: Outcome,
    },
    /// Another replica is the primary or the leader, and takes this request.
    Redirect {
        call: Handle,
        attempt: u16,
        to: NodeId,
    },
    /// Whether the sender takes requests since this time.
    Endpoint {
        is_ready: bool,
        since: Time,
        /// Whether it is one of the replicas that its service is scaled to.
        is_wanted: Unhashed<bool>,
    },
    /// A caller asks for that.
    Discover,
    /// The sender is the primary or the leader of this term.
    Promoted(u32),
    /// A replica of a service names the term that it knows.
    Heartbeat(u32),
    /// A store asks the coordinator about a transaction that has been open for long.
    Inquire(TransactionId),
    Abort(TransactionId),
    Replication(store::Replication),
    Quorum(store::Quorum),
    Poll(broker::Poll),
    Deliver(broker::Delivery),
    Acknowledge(broker::Acknowledgement),
    Report(autoscaler::Report),
    /// The number of replicas that an autoscaler wants.
    Scale(u16),
    Arbitration(store::Arbitration),
    /// The sender's process has ended, and its connections are closed.
    Disconnected {
        /// The last serial number that the process has used.
        serial: u32,
    },
    Mirror(broker::Mirror),
    Unfilled(cache::Unfilled),
    Rollout(service::Progress),
    /// A lookup waits for the fill of another caller. The cache sends a response or another notice within this time.
    Filling {
        call: Handle,
        attempt: u16,
        within: Duration,
    },
    /// This fault has struck at the sender, so the other replicas forget it.
    Struck(Box<StepFault>),
}

kinds! {
    /// The kinds of message.
    pub enum Kind of Message {
        /// A caller checks whether a replica is healthy.
        Message::Request(it) if it.origin.is_health_check() => HealthCheck = "health check", Dot, Quiet;
        /// A block calls an operation of another one.
        Message::Request(_) => Request = "request", Wedge, Trying;
        /// The operation was successful.
        Message::Response { result: Ok(_), .. } => Response = "answer", Ring, Good;
        /// The operation failed, or was rejected.
        Message::Response { .. } | Message::Unfilled(_) => Error = "error", BarredRing, Bad;
        /// A replica names the primary, which takes the writes.
        Message::Redirect { .. } => Redirect = "redirect", BarredRing, Trying;
        /// A caller learns whether a replica is ready, or which is the primary.
        Message::Endpoint { .. } | Message::Discover | Message::Promoted(_) => Discovery = "discovery", Dot, Leading;
        /// The leader of a service shows the others that it works, a primary its arbiter, or a cache those that wait for a fill.
        Message::Heartbeat(_) | Message::Filling { .. } | Message::Arbitration(store::Arbitration::Report(_) | store::Arbitration::Noted { .. }) => Heartbeat = "heartbeat", Dart, Leading;
        /// A store asks the coordinator what became of a transaction.
        Message::Inquire(_) => Inquire = "inquiry", Dot, Trying;
        /// The coordinator rolls a transaction back.
        Message::Abort(_) => Abort = "rollback", Diamond, Bad;
        /// The primary of a store or a broker sends the others what they lack, and shows that it runs.
        Message::Replication(store::Replication::Entries { .. } | store::Replication::Snapshot(_))
        | Message::Mirror(broker::Mirror { content: broker::Content::Changes(..) | broker::Content::Snapshot(_), .. }) => Replicate = "copy", Dart, Leading;
        /// A replica tells the primary how much it has.
        Message::Replication(store::Replication::Progress { .. })
        | Message::Mirror(broker::Mirror { content: broker::Content::Progress(_), .. }) => Replicated = "copied", Ring, Quiet;
        /// A replica asks for votes, or gives its own.
        Message::Replication(_) | Message::Arbitration(_) | Message::Mirror(_) => Vote = "vote", Diamond, Trying;
        /// A replica asks the others, because it needs a majority.
        Message::Quorum(store::Quorum::Request { .. }) => QuorumRequest = "ask replica", Diamond, Leading;
        /// A replica answers another one.
        Message::Quorum(_) => QuorumResponse = "replica answer", Ring, Quiet;
        /// A consumer asks for events, and shows that it runs.
        Message::Poll(_) => Poll = "poll", Dot, Quiet;
        /// A broker hands events to a consumer.
        Message::Deliver(_) => Deliver = "delivery", Dart, Trying;
        /// A consumer commits events, or gives one back.
        Message::Acknowledge(_) => Acknowledge = "commit", Ring, Good;
        /// A replica reports its load to the autoscaler.
        Message::Report(_) => Report = "metrics", Dot, Quiet;
        /// The autoscaler sets the number of replicas.
        Message::Scale(_) => Scale = "scale", Diamond, Leading;
        /// A machine closes the connections of a process that has ended.
        Message::Disconnected { .. } => Disconnected = "disconnect", Diamond, Bad;
        /// A replica asks whether it is its turn in a deploy, or is told.
        Message::Rollout(_) => Rollout = "rollout", Dot, Quiet;
        /// A replica tells the others that the fault of a step has struck, so that it strikes only once.
        Message::Struck(_) => Struck = "fault injected", Dot, Quiet;
    }
}

/// An attempt of a call.
#[derive(Clone, Debug, Hash)]
pub struct Request {
    pub call: Handle,
    pub attempt: u16,
    pub edge: EdgeId,
    pub origin: Origin,
    /// How long the caller will wait at most, if it has a deadline. Clocks differ, so this is no time.
    pub left: Option<Duration>,
    /// How long the caller waits for this attempt. Only its transport knows that, and retransmits for as long.
    pub timeout: Unhashed<Duration>,
    pub body: Body,
}

/// What a request asks for.
#[derive(Clone, Debug, Hash)]
pub enum Body {
    /// An operation of a service, with its argument.
    Operation(u8, i64),
    /// A health check that runs no operation.
    Ping,
    Statement(Statement),
    Cache(cache::Query),
    Publish(Arc<[Event]>),
    /// A subscription of a log begins again at the first event.
    Rewind(u16),
    Key(KeyQuery),
}

/// The request of a load on whose behalf something happens.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Origin {
    /// Its number.
    pub request: u32,
    pub key: Key,
    pub other: Key,
    /// A hash of the steps whose calls have led here. Retries and redeliveries have the same one.
    pub path: u32,
    /// Its place among the events of its topic, or else its number.
    pub order: u32,
    /// The lease or the leadership under which it happens.
    pub fence: Option<Fence>,
    /// The span under which the next ones begin.
    pub trace: SpanContext,
}

/// An event for a broker.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Event {
    /// The index of its topic.
    pub topic: u8,
    pub origin: Origin,
    pub value: i64,
}

/// How a request has ended.
pub type Outcome = Result<Reply, Failure>;

/// A successful response.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Reply {
    pub value: i64,
    /// The row that the value comes from.
    pub seen: Option<Seen>,
    /// Whether the value is that of this row, and not one that a service has computed. Only its label
    /// depends on that.
    pub is_row: Unhashed<bool>,
    /// Whether a fallback or an expired cache entry has stood in for a failed call. Only the ledger depends on that.
    pub is_degraded: Unhashed<bool>,
    pub status: Status,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Status {
    #[default]
    Done,
    /// The cache has no entry.
    Miss,
    /// The cache has an expired entry, for the case that its source fails.
    Stale,
    /// An earlier attempt of the transaction has committed.
    Repeated,
    /// A sweep has found this request. The value of the response is the request's.
    Found(Subject),
}

/// What a store keeps of a request, so that a sweep can act for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Subject {
    pub request: u32,
    pub key: Key,
    pub other: Key,
}

/// A version of a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Seen {
    pub store: BlockId,
    pub key: Key,
    pub version: Version,
}

/// Who waits for a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Caller {
    pub node: NodeId,
    pub call: Handle,
    pub attempt: u16,
}

impl Request {
    /// Who has sent it.
    pub fn caller(&self, node: NodeId) -> Caller {
        Caller { node, call: self.call, attempt: self.attempt }
    }

    /// When the receiver notices that the caller has given up and closed its connection.
    pub fn abandoned(&self, policy: &Policy, now: Time) -> Time {
        let timeout = if policy.drops_late { now + policy.timeout } else { Time::NEVER };
        timeout.min(self.deadline(now))
    }

    /// Its deadline on the receiver's clock.
    pub fn deadline(&self, now: Time) -> Time {
        self.left.map_or(Time::NEVER, |left| now + left)
    }
}

impl Origin {
    /// The number of health checks and of the steps at start-up, which no load sends.
    pub const PROBE: u32 = u32::MAX;

    /// The origin of a health check.
    pub fn probe() -> Origin {
        Origin { request: Origin::PROBE, ..Origin::default() }
    }

    /// The origin of what a new process does before it is ready.
    pub fn startup() -> Origin {
        Origin { order: 1, ..Origin::probe() }
    }

    /// Whether it is of no load's request, so that promises are not about it.
    pub fn is_probe(&self) -> bool {
        self.request == Origin::PROBE
    }

    pub fn is_health_check(&self) -> bool {
        self.is_probe() && self.order == 0
    }

    /// The origin of what a step does. `step` tells it apart from all else that the operation does.
    pub fn then(self, step: u64) -> Origin {
        let path = common::placement::hash(u64::from(self.path) << 32 ^ step) as u32;
        Origin { path, ..self }
    }

    /// What a repeated call has in common with the first one, and with no other call.
    pub fn idempotency_key(&self) -> IdempotencyKey {
        (self.request, self.path)
    }
}

impl Reply {
    pub fn of(value: i64) -> Reply {
        Reply { value, ..Reply::default() }
    }
}
