//! The ledger: every request of a user, from the moment it is wanted until it has an [`Outcome`].
//!
//! A run keeps it beside its records, so it changes no digest, except that the users of a demand ask it for their turn
//! ([`kernel::users`]). It holds only the requests that still wait, and totals of the others, so its size does not
//! depend on the length of the run.
//!
//! By default each operation of the history is a request: [`Cx::invoke`](crate::Cx::invoke) opens it, and
//! [`Cx::complete`](crate::Cx::complete) closes it. Handlers say where that is not so:
//!
//! | case | call |
//! |---|---|
//! | a request is not in the history | [`open`] and [`close`], or [`immediate`] |
//! | an operation is only a step or a retry, or is not a user's | [`internal`] in place of `invoke` |
//! | a request waits in its client's queue | [`enqueue`] |
//! | the history has another outcome, or none | [`close_operation`] |
//! | a client resumes its requests after a crash | [`survive_crashes`] |
//! | a client has no timeout of its own | [`time_out`] |
//! | requests are slow by design | [`allow`] |
//! | accepted work is done later | [`backlog`], or [`accepted`] and [`processed`] |
//!
//! A handler that ignores an input enters nothing, since nobody gets a response. The user of a demand then waits on.
//!
//! A worker that takes a lock and then writes calls `open` when the user asks, `internal` for the lock, and `close`
//! when the store responds. If the store is down, the request keeps waiting, although the lock was acquired.

mod gaps;
mod handlers;
mod leadership;
mod requests;
mod series;
#[cfg(test)]
mod tests;
mod users;
mod work;

use kernel::ids::{NodeId, RecordId};
use kernel::time::{Duration, Time};

use crate::clients::Testimony;

pub use gaps::{Gaps, Stretch};
pub use handlers::{
    accepted, allow, backlog, close, close_for, close_operation, enqueue, immediate, internal,
    open, open_another, processed, survive_crashes, time_out,
};
pub use leadership::{HANDOVER, LeaderTimes, Leadership};
pub use requests::{Ledger, OVERDUE_MIN, Waiting};
pub use series::{Series, Slot};
pub use work::{Backlog, REPLICA_UPDATE, replica_lane};

/// How much longer than all timeouts of a pattern its clients wait, before they call a request lost: see [`time_out`].
pub const PATIENCE: Duration = Duration::secs(5);

/// The ledger of a run up to its cursor.
pub fn of(testimony: &Testimony) -> &Ledger {
    &testimony.journal.ledger
}

/// What a request asks for. Each class has its own outages: a store that only serves reads is down for its writers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Class {
    Read,
    Write,
    /// Neither, or both.
    Request,
}

impl Class {
    pub const ALL: [Class; 3] = [Class::Read, Class::Write, Class::Request];
}

/// How a request has ended for its user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// All of it was done.
    Succeeded,
    /// The right response was no: the item is out of stock, or the compared value differs. The system has worked.
    Declined,
    /// The user got a fallback in place of the real response.
    Degraded,
    /// The system turned it away to protect itself: a limiter, an open breaker, a full queue.
    Rejected,
    /// It got an error, was aborted or timed out, or its client crashed.
    Failed,
}

impl Outcome {
    /// Whether the user got a usable response.
    pub fn is_served(self) -> bool {
        !matches!(self, Outcome::Rejected | Outcome::Failed)
    }
}

/// How many requests there were, and how many have had each outcome.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Outcomes {
    pub requests: u64,
    pub succeeded: u64,
    pub declined: u64,
    pub degraded: u64,
    pub rejected: u64,
    pub failed: u64,
}

impl Outcomes {
    pub fn served(&self) -> u64 {
        self.succeeded + self.declined + self.degraded
    }

    pub fn waiting(&self) -> u64 {
        self.requests - self.served() - self.rejected - self.failed
    }

    fn add(&mut self, outcome: Outcome) {
        *match outcome {
            Outcome::Succeeded => &mut self.succeeded,
            Outcome::Declined => &mut self.declined,
            Outcome::Degraded => &mut self.degraded,
            Outcome::Rejected => &mut self.rejected,
            Outcome::Failed => &mut self.failed,
        } += 1;
    }
}

/// When requests have failed, been rejected, or got a fallback.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failures {
    /// When the request that failed first was wanted.
    pub first_wanted: Time,
    /// Its client, its outcome, and the event that has ended it.
    pub first_client: NodeId,
    pub first_outcome: Outcome,
    pub first_event: Event,
    pub last: Time,
}

/// An event that a node has handled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Event {
    pub node: NodeId,
    pub at: Time,
    /// The last record before those of the handler.
    pub record: RecordId,
}

/// The requests that the handler of one input has opened or queued. There may be none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InputRequests {
    /// A paused or slow node handles an input later than the scenario gives it.
    pub handled: Event,
    /// The event that has begun the first of them. Until then they are queued.
    pub begun: Option<Event>,
    pub outcomes: Outcomes,
    /// The event that has ended the last of them, if none waits any longer.
    pub ended: Option<Event>,
}
