//! The messages. Clients and servers exchange HTTP requests and responses; servers send queries to the store, which
//! answers them.

use super::{Method, Record, Settled};
use common::spans::SpanContext;
use pattern::prelude::*;

/// The number of a payment, which is its key.
pub type Payment = u16;
/// Dollars.
pub type Amount = u16;
/// The number of a charge in the ledger, from 1.
pub type ChargeNumber = u32;
/// Identifies one handling of a request by a server. It is the fencing token of that server's claim on the key.
pub type Token = u32;

/// In place of a [`ChargeNumber`], in a response that does not name its charge.
pub(crate) const UNNUMBERED: ChargeNumber = 0;

/// A message. Its [`Kind`] says who sends it, when and why.
#[derive(Clone, Debug, Hash)]
pub enum Message {
    Request(Request),
    Response(Response),
    Query(Query),
    Answer(Answer),
}

/// What a client asks of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Request {
    /// The client's own count of its payments, which matches a response to its request.
    pub(crate) serial: u32,
    pub(crate) attempt: u32,
    pub(crate) method: Method,
    pub(crate) payment: Payment,
    /// Whether the payment's number is sent as a key.
    pub(crate) keyed: bool,
    pub(crate) amount: Amount,
    /// The version of the account that it is meant for (`If-Match`).
    pub(crate) if_match: Option<u32>,
    /// The span of this attempt.
    pub(crate) span: SpanContext,
}

/// A server's response to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Response {
    /// The client's own count of its payments, which matches a response to its request.
    pub(crate) serial: u32,
    pub(crate) attempt: u32,
    pub(crate) status: Status,
}

/// What a response says: see the [`Kind`]s of message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Status {
    /// With the number of the charge; 0 if the response does not contain it.
    Paid(ChargeNumber),
    /// With the account's version (`ETag`), and the charge for this payment if there is one.
    Account(u32, Option<(ChargeNumber, Amount)>),
    InProgress,
    Stale,
    Mismatch,
    Failed,
}

/// What a server asks of the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Query {
    pub(crate) token: Token,
    pub(crate) payment: Payment,
    pub(crate) amount: Amount,
    pub(crate) ask: Ask,
}

/// The operation: see the [`Kind`]s of message. The last two are not answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Ask {
    Lookup,
    Claim,
    Charge(Condition),
    Save(Settled),
    Release,
}

/// On which condition a charge is made.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Condition {
    /// There is no condition.
    Always,
    /// The payment has no charge yet. If it has one, the store answers as if it had just made that.
    New,
    /// The key is absent, and is inserted with the charge.
    Absent,
    /// The key is still claimed by this token. It is settled with the charge.
    Claimed,
    /// The account has this version.
    Version(u32),
}

/// An answer of the store, with the token of the query.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Answer(pub Token, pub Reply);

/// The content of an answer: see the [`Kind`]s of message. A record belongs to the payment's key,
/// and the version to the account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Reply {
    Found { record: Option<Record>, version: u32, charge: Option<(ChargeNumber, Amount)> },
    Claimed,
    Charged(ChargeNumber),
    Refused(Option<Record>),
}

kinds! {
    /// The kinds of message.
    pub enum Kind of Message {
        /// A client asks a server for a payment, and retries at the next server until it gets a final response.
        Message::Request(_) => Request = "Request", Square, Leading;
        /// The payment is made (201). A retry gets the response that is stored.
        Message::Response(Response { status: Status::Paid(_), .. }) =>
            Paid = "Paid", HollowSquare, Good;
        /// The account as it is, with its version (200).
        Message::Response(Response { status: Status::Account(..), .. }) =>
            Account = "Account", HollowSquare, Quiet;
        /// A request with this key is being handled (409). The client retries later.
        Message::Response(Response { status: Status::InProgress, .. }) =>
            InProgress = "Conflict", HollowSquare, Trying;
        /// The account has changed since the client read it (412).
        Message::Response(Response { status: Status::Stale, .. }) =>
            Stale = "PreconditionFailed", BarredRing, Trying;
        /// The key belongs to a request with a different body (422).
        Message::Response(Response { status: Status::Mismatch, .. }) =>
            Mismatch = "Unprocessable", BarredRing, Bad;
        /// The server has failed, or does not know (503). The client retries later.
        Message::Response(Response { status: Status::Failed, .. }) =>
            Failed = "Unavailable", HollowSquare, Bad;
        /// A server looks up the key and the charge of a payment.
        Message::Query(Query { ask: Ask::Lookup, .. }) => Lookup = "Lookup", Wedge, Quiet;
        /// The store returns what it has for a payment at this moment.
        Message::Answer(Answer(_, Reply::Found { .. })) => Found = "Found", Ring, Quiet;
        /// A server inserts the key if it is absent. This is atomic, so only one of two attempts wins.
        Message::Query(Query { ask: Ask::Claim, .. }) => Claim = "ClaimKey", Wedge, Trying;
        /// The key was absent, or its claim has expired, so this server now holds it.
        Message::Answer(Answer(_, Reply::Claimed)) => Claimed = "KeyClaimed", Ring, Trying;
        /// A server makes the charge, on a condition that the store checks as it writes.
        Message::Query(Query { ask: Ask::Charge(_), .. }) => Charge = "Charge", Diamond, Leading;
        /// The charge is in the ledger.
        Message::Answer(Answer(_, Reply::Charged(_))) => Charged = "Charged", Ring, Good;
        /// The key already exists, or the condition does not hold: nothing was written.
        Message::Answer(Answer(_, Reply::Refused(_))) => Refused = "Refused", BarredRing, Quiet;
        /// A server stores a response for a key, or releases the key after a failure.
        Message::Query(Query { ask: Ask::Save(_) | Ask::Release, .. }) =>
            Settle = "SettleKey", Dot, Quiet;
    }
}
