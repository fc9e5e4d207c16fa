//! The messages of the outbox pattern. A command goes from a client to the service, and on to the database as a
//! transaction. Its event goes from there through a relay to the broker, or from the service, and on to the consumers.

use super::*;

/// The service's number for a transaction.
pub type TransactionId = u32;

/// A row of the outbox, or its record in the log: a number from 1, and an event. Rows are numbered as they commit,
/// except that an import can get its number earlier.
pub type Row = (u32, Event);

/// A message. Its [`Kind`] says who sends it, when and why.
#[derive(Clone, Debug, Hash)]
pub enum Message {
    // Between a client, the service and the database. `serial` is the client's number for its command.
    Command(Command),
    CommandResponse { serial: u32, accepted: bool },
    Transaction { id: TransactionId, command: Command, with_event: bool },
    TransactionResponse { id: TransactionId, outcome: Outcome },

    // Between a relay and the database. A relay begins a new `session` at each start. `LogRecords` has the unconfirmed
    // rows above `after` and up to `until`. `Delete` names one row, or confirms all up to a position.
    Poll,
    OutboxRows(Vec<Row>),
    Follow { session: u32, after: u32 },
    LogRecords { session: u32, after: u32, until: u32, rows: Vec<Row> },
    Delete(u32),
    Deleted(u32),

    // Between the broker and a relay, or the service in a dual write.
    Publish(Event),
    PublishResponse(Event),

    // Only for transactional messages.
    Half { id: TransactionId, event: Event },
    HalfResponse(TransactionId),
    EndTransaction { id: TransactionId, commit: bool },
    CheckTransaction(TransactionId),
    QueryTransaction(TransactionId),
    TransactionStatus { id: TransactionId, committed: bool },

    // Between the broker and a consumer. `Ack` has the offset of the next event.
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
