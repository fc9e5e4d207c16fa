//! A request, and what becomes of it in a run.

use kernel::ids::{NodeId, RecordId};
use kernel::time::{Duration, Time};
use pattern::ledger::Outcomes;

/// A request without a response for so long counts as blocked. That outlasts the elections, leases and retries of the
/// patterns' defaults.
pub const PATIENCE: Duration = Duration::secs(5);

/// An input to a node, or one statement of an input to a console.
#[derive(Debug)]
pub struct Request {
    /// The index of its action; `None` for a statement of the automatic workload.
    pub action: Option<u32>,
    /// The node that gets it.
    pub node: NodeId,
    /// The input or the statement.
    pub text: String,
    /// Whether it is a statement.
    pub is_statement: bool,
    /// When it was given to the node.
    pub entered: Event,
    /// When the node began to work on it. Until then it is queued.
    pub begun: Option<Event>,
    /// When the node learnt that the statement waits for a lock.
    pub blocked: Option<Event>,
    /// When and how it ended, if it does in the computed part of the run.
    pub end: Option<End>,
    /// Its index among the inputs of the ledger, once the node has handled it.
    pub(super) entry: Option<usize>,
    /// The first crash of its node after it was entered.
    pub(super) crash: Option<Event>,
    /// What its button is called, once that has been needed.
    pub(super) label: Option<String>,
    /// The text of the event that ended it, once that has been needed.
    pub(super) detail: Option<String>,
}

/// An event of the run.
#[derive(Clone, Copy, Debug)]
pub struct Event {
    /// Its first record.
    pub record: RecordId,
    /// Its time.
    pub at: Time,
}

/// The end of a request.
#[derive(Clone, Copy, Debug)]
pub struct End {
    /// The event that ends it.
    pub event: Event,
    /// How it ends.
    pub kind: EndKind,
}

/// How a request ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EndKind {
    /// The input has made no request, so nobody waits for a response.
    Effect,
    /// All requests of the input have ended, with these outcomes.
    Settled(Outcomes),
    /// The statement has a response.
    Response,
    /// The node has crashed.
    Crash,
    /// The statement was not sent, because its transaction is aborted.
    Skipped,
    /// The statement has ended a transaction that was aborted.
    Closed,
}

impl Event {
    /// Whether it is before a cursor that has passed so many records.
    pub fn is_before(self, position: u32) -> bool {
        self.record.0 < position
    }
}

impl Request {
    pub(super) fn new(action: Option<u32>, node: NodeId, text: &str, entered: Event) -> Request {
        Request {
            action,
            node,
            text: text.trim().into(),
            is_statement: false,
            entered,
            begun: None,
            blocked: None,
            end: None,
            entry: None,
            crash: None,
            label: None,
            detail: None,
        }
    }

    /// Its end, if that is before the cursor.
    pub fn end_before(&self, position: u32) -> Option<End> {
        self.end.filter(|end| end.event.is_before(position))
    }

    /// Whether it has been entered before the cursor, and has not ended.
    pub fn waits_at(&self, position: u32) -> bool {
        self.entered.is_before(position) && self.end_before(position).is_none()
    }

    pub(super) fn finish(&mut self, event: Event, kind: EndKind) {
        self.end = Some(End { event, kind });
    }
}
