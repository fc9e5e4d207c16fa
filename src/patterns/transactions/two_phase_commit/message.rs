//! The messages of two-phase commit, with their kinds and descriptions.

use super::sets::{Members, Rows};
use super::{Decision, Tid, TwoPhaseCommit};
use common::spans::SpanContext;
use kernel::ids::OpId;
use pattern::prelude::*;

/// A message. Its [`Kind`] says who sends it, when and why. A request has the client's number, by
/// which a second copy is known, and the first of its writes in the history.
#[derive(Clone, Debug, Hash)]
pub enum Message {
    Begin { request: u32, op: OpId, rows: Rows, value: u32 },
    Outcome(u32, Decision),
    Prepare(Tid, Work),
    Vote(Tid, bool),
    Decision(Tid, Decision),
    Ack(Tid),
    DecisionRequest(Tid),
    Undecided(Tid),
}

/// A participant's part of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Work {
    /// The first of the client's writes in the clients' history.
    pub(super) op: OpId,
    /// The participant's rows to write.
    pub(super) rows: Rows,
    /// What to write into all of them.
    pub(super) value: u32,
    /// All who take part, whom to ask.
    pub(super) members: Members,
    /// The transaction's span.
    pub(super) root: SpanContext,
}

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

impl Message {
    pub(super) fn describe(&self, rules: &TwoPhaseCommit) -> MessageView {
        match self {
            Message::Begin { request, rows, value, .. } => {
                let label = format_args!("request {request}, writes {value} to {rows}");
                let mut view = MessageView::labelled(label);
                view.field("request", request);
                view.field("rows", rows);
                view.field("value", value);
                view
            }
            Message::Outcome(request, decision) => {
                let mut view = MessageView::labelled(format_args!("request {request}"));
                view.field("request", request);
                view.field("decision", decision.verb());
                view
            }
            Message::Prepare(tid, Work { rows, value, members, .. }) => {
                let mut view =
                    MessageView::labelled(format_args!("{tid}, writes {value} to {rows}"));
                view.field("transaction", tid);
                view.field("rows", rows);
                view.field("value", value);
                view.field("participants", rules.names(*members));
                view
            }
            Message::Vote(tid, _)
            | Message::Decision(tid, _)
            | Message::Ack(tid)
            | Message::DecisionRequest(tid)
            | Message::Undecided(tid) => {
                let mut view = MessageView::labelled(tid);
                view.field("transaction", tid);
                view
            }
        }
    }
}
