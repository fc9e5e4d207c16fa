//! The messages: their kinds and their words.

use super::event::{Command, Event};
use pattern::prelude::*;

/// The unique number of a transaction.
pub type TransactionId = u32;

/// A message. Its [`Kind`] says who sends it, when and why.
///
/// A `serial` is a client's number for its command. A `session` is the number of the relay's life: what
/// was sent to an earlier one is not for it. `LogRecords` has all rows with numbers above `after` and
/// up to `until` that are not confirmed, `Delete` the number of a row, or of the last one to be
/// confirmed, and `Ack` the offset of the next event.
#[derive(Clone, Debug, Hash)]
pub enum Message {
    Command(Command),
    CommandResponse { serial: u32, accepted: bool },
    Transaction { id: TransactionId, command: Command, with_event: bool },
    TransactionResponse { id: TransactionId, outcome: Outcome },
    Poll,
    OutboxRows(Vec<Row>),
    Follow { session: u32, after: u32 },
    LogRecords { session: u32, after: u32, until: u32, rows: Vec<Row> },
    Delete(u32),
    Deleted(u32),
    Publish(Event),
    PublishResponse(Event),
    Half { id: TransactionId, event: Event },
    HalfResponse(TransactionId),
    EndTransaction { id: TransactionId, commit: bool },
    CheckTransaction(TransactionId),
    QueryTransaction(TransactionId),
    TransactionStatus { id: TransactionId, committed: bool },
    Deliver { offset: u32, events: Vec<Event> },
    Ack(u32),
}

/// The outcome of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Outcome {
    Committed,
    /// The change was made by an earlier transaction.
    Repeated,
    /// It was rolled back, because the order is not ready for the step.
    Refused,
}

/// An event by its number: a row of the outbox, or a record of it in the log. Rows are numbered from 1 as they are
/// committed; only the one of an import can get its number earlier.
pub type Row = (u32, Event);

kinds! {
    /// The kinds of message.
    pub enum Kind of Message {
        /// A client requests a change to an order, and retries until it gets a response.
        Message::Command(_) => Command = "Command", Square, Quiet;
        /// The service responds that the change is committed.
        Message::CommandResponse { accepted: true, .. } => Accepted = "Accepted", HollowSquare, Good;
        /// The service rejects the command: the order is not ready for this step.
        Message::CommandResponse { accepted: false, .. } => Refused = "Refused", HollowSquare, Bad;
        /// The service commits a change of an order; with the outbox, its event in the same
        /// transaction.
        Message::Transaction { .. } => Transaction = "Transaction", Diamond, Leading;
        /// The database has committed the transaction, or had done so for an earlier one.
        Message::TransactionResponse { outcome: Outcome::Committed | Outcome::Repeated, .. } =>
            Committed = "Committed", Ring, Leading;
        /// The database has rolled the transaction back.
        Message::TransactionResponse { outcome: Outcome::Refused, .. } =>
            RolledBack = "RolledBack", BarredRing, Bad;
        /// The relay polls the outbox, or subscribes to the log from a position.
        Message::Poll | Message::Follow { .. } => Poll = "Poll", Dot, Quiet;
        /// The database sends rows of the outbox, or records of its log.
        Message::OutboxRows(_) | Message::LogRecords { .. } => Rows = "OutboxRows", Dart, Quiet;
        /// The broker has the event: the relay deletes its row, or confirms the log up to it.
        Message::Delete(_) => Delete = "Delete", Diamond, Quiet;
        /// The row is gone from the outbox.
        Message::Deleted(_) => Deleted = "Deleted", Ring, Quiet;
        /// An event for the topic, sent again until the broker acknowledges it.
        Message::Publish(_) => Publish = "Publish", Dart, Good;
        /// The broker has appended the event to the topic.
        Message::PublishResponse(_) => Published = "Published", Ring, Good;
        /// An event that the broker hides until it learns the outcome of the transaction.
        Message::Half { .. } => Half = "HalfMessage", Dart, Trying;
        /// The broker has stored the half message: the transaction may begin.
        Message::HalfResponse(_) => HalfStored = "HalfStored", Ring, Trying;
        /// The service tells the broker to deliver the half message, or to discard it.
        Message::EndTransaction { .. } => End = "EndTransaction", Diamond, Good;
        /// Check-back: the broker asks what became of a transaction, and the service asks the
        /// database.
        Message::CheckTransaction(_) | Message::QueryTransaction(_) =>
            Check = "CheckTransaction", Wedge, Trying;
        /// The database says whether the transaction is committed; if not, it never will be.
        Message::TransactionStatus { .. } => Status = "TransactionStatus", BarredRing, Trying;
        /// The broker delivers events to a consumer, and redelivers them until they are acknowledged.
        Message::Deliver { .. } => Deliver = "Deliver", Dart, Leading;
        /// A consumer has processed all events before an offset.
        Message::Ack(_) => Ack = "Ack", Dot, Good;
    }
}

impl Message {
    /// What it carries: the number of that if it has one, and words.
    fn words(&self) -> (&'static str, Option<u32>, String) {
        match self {
            Message::Command(command) => ("command", None, command.change.command()),
            Message::CommandResponse { serial, .. } => {
                ("command", None, format!("number {serial}"))
            }
            Message::Transaction { id, command, with_event } => {
                let event = if *with_event { " and its event" } else { "" };
                ("transaction", Some(*id), command.change.command() + event)
            }
            Message::TransactionResponse { id, outcome: Outcome::Repeated } => {
                ("transaction", Some(*id), "it was done before".into())
            }
            Message::TransactionResponse { id, .. }
            | Message::HalfResponse(id)
            | Message::CheckTransaction(id)
            | Message::QueryTransaction(id) => ("transaction", Some(*id), String::new()),
            Message::EndTransaction { id, commit: committed }
            | Message::TransactionStatus { id, committed } => {
                let end = if *committed { "commit" } else { "rollback" };
                ("transaction", Some(*id), end.into())
            }
            Message::Poll => ("rows", None, String::new()),
            Message::Follow { after, .. } => ("rows", None, format!("after {after}")),
            Message::OutboxRows(rows) | Message::LogRecords { rows, .. } => {
                ("rows", None, rows_listed(rows.iter()))
            }
            Message::Delete(number) | Message::Deleted(number) => {
                ("row", Some(*number), String::new())
            }
            Message::Publish(event) | Message::PublishResponse(event) => {
                ("event", None, event.change.to_string())
            }
            Message::Half { id, event } => ("event", Some(*id), event.change.to_string()),
            Message::Deliver { offset, events } => ("event", Some(*offset), listed(events)),
            Message::Ack(offset) => ("offset", Some(*offset), String::new()),
        }
    }

    pub(super) fn describe(&self) -> MessageView {
        let (name, number, words) = self.words();
        let words = match number {
            None => words,
            Some(number) if words.is_empty() => number.to_string(),
            Some(number) => format!("{number}: {words}"),
        };
        let mut view = MessageView::labelled(&words);
        view.field(name, words);
        view
    }
}

/// Events in a row: `7 placed, 7 paid`.
pub fn listed(events: &[Event]) -> String {
    let words = join(events.iter().map(|event| event.change), ", ");
    if words.is_empty() { "none".into() } else { words }
}

/// The events of rows, or of half messages.
pub fn rows_listed(rows: std::slice::Iter<Row>) -> String {
    listed(&collect(rows.map(|(_, event)| *event)))
}
