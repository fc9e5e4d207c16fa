//! The messages of two-phase commit. A [`Tid`] is the id of a transaction.

use super::Decision;
use super::sets::{Members, Rows};
use common::spans::SpanContext;
use common::transaction::Tid;
use kernel::ids::OpId;
use pattern::prelude::*;

/// A message. Its [`Kind`] says who sends it, when and why.
#[derive(Clone, Debug, Hash)]
pub enum Message {
    /// `request` is the client's number for the request, by which the coordinator recognises a duplicate.
    Begin {
        request: u32,
        op: OpId,
        rows: Rows,
        value: u32,
    },
    /// The response to the request with this number.
    Outcome(u32, Decision),
    Prepare(Tid, Work),
    /// `true` is Yes.
    Vote(Tid, bool),
    Decision(Tid, Decision),
    Ack(Tid),
    DecisionRequest(Tid),
    Undecided(Tid),
}

/// A participant's part of a transaction: to write `value` into each of `rows`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Work {
    /// The transaction's first write in the history of the clients' operations.
    pub(crate) op: OpId,
    pub(crate) rows: Rows,
    pub(crate) value: u32,
    /// All participants of the transaction, so that one that is in doubt can ask the others.
    pub(crate) members: Members,
    /// The span of the whole transaction, for tracing.
    pub(crate) root: SpanContext,
}

// Each kind has the messages that it matches, its name, and its glyph and tone in the picture.
kinds! {
    /// The kinds of message.
    pub enum Kind of Message {
        /// A client asks its coordinator for a transaction that writes some rows.
        Message::Begin { .. } => Begin = "Begin", Square, Quiet;
        /// The coordinator tells the client that its transaction is committed.
        Message::Outcome(_, Decision::Commit) => Committed = "Committed", HollowSquare, Good;
        /// The coordinator tells the client that its transaction is aborted.
        Message::Outcome(_, Decision::Abort) => Aborted = "Aborted", HollowSquare, Bad;
        /// First phase: the coordinator sends a participant its writes and asks for its vote.
        Message::Prepare(..) => Prepare = "Prepare", Dart, Trying;
        /// A participant has locked the rows and forced a prepared record: it can commit even after a crash, and
        /// may no longer abort on its own.
        Message::Vote(_, true) => VoteYes = "VoteYes", Ring, Trying;
        /// A participant cannot commit, or its transaction waited too long for a row. It has aborted.
        Message::Vote(_, false) => VoteNo = "VoteNo", BarredRing, Bad;
        /// Second phase: all have voted Yes and the commit record is in the coordinator's log.
        /// Repeated until it is acknowledged.
        Message::Decision(_, Decision::Commit) => Commit = "Commit", Diamond, Good;
        /// The transaction is aborted: a participant voted No or too late, or the node that was asked has no record
        /// of it.
        Message::Decision(_, Decision::Abort) => Abort = "Abort", Diamond, Bad;
        /// A participant has committed and will not ask again.
        Message::Ack(_) => Ack = "Ack", Dot, Good;
        /// Termination protocol: an in-doubt participant asks the coordinator for the decision, and then the other
        /// participants.
        Message::DecisionRequest(_) => DecisionRequest = "DecisionRequest", Wedge, Trying;
        /// The node that was asked is in doubt too, or is still collecting votes.
        Message::Undecided(_) => Undecided = "Undecided", BarredRing, Quiet;
    }
}
