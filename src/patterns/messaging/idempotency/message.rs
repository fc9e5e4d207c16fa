//! The messages: requests and responses between clients and servers, questions and answers between
//! servers and the store; their kinds and their words.

use super::Method;
use super::store::{Record, Settled};
use common::spans::SpanContext;
use pattern::prelude::*;

/// The number of a payment, which is its key.
pub type Payment = u16;
/// Dollars.
pub type Amount = u16;
/// The number of a charge in the ledger, from 1.
pub type ChargeNumber = u32;
/// A unique number that identifies a claim of a key.
pub type Token = u32;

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
    /// The client's number for the payment.
    pub(super) serial: u32,
    pub(super) attempt: u32,
    pub(super) method: Method,
    pub(super) payment: Payment,
    /// Whether the payment's number is sent as a key.
    pub(super) keyed: bool,
    pub(super) amount: Amount,
    /// The version of the account that it is meant for (`If-Match`).
    pub(super) if_match: Option<u32>,
    /// The span of this attempt.
    pub(super) span: SpanContext,
}

/// What a server answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Response {
    /// The client's number for the payment.
    pub(super) serial: u32,
    /// The attempt that it answers.
    pub(super) attempt: u32,
    pub(super) status: Status,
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
    /// The server's number for the query; also the token if it claims a key.
    pub(super) token: Token,
    pub(super) payment: Payment,
    pub(super) amount: Amount,
    pub(super) ask: Ask,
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
    /// None.
    Always,
    /// There is no charge with this number. If there is one, the result is the same as if it had
    /// been made now.
    New,
    /// The key is absent, and is inserted with the charge.
    Absent,
    /// The key is still claimed by this token. It is settled with the charge.
    Claimed,
    /// The account has this version.
    Version(u32),
}

/// An answer of the store, with the number of the query.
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

impl Message {
    pub(super) fn describe(&self) -> MessageView {
        let (name, words) = match self {
            Message::Request(request) => ("request", request.in_words()),
            Message::Response(response) => ("status", response.status.in_words()),
            Message::Query(query) => ("query", query.in_words()),
            Message::Answer(Answer(_, reply)) => ("reply", reply.in_words()),
        };
        let mut view = MessageView::labelled(&words);
        view.field(name, words);
        if let Message::Request(request) = self {
            view.field("attempt", request.attempt);
            view.field("payment", request.payment);
        }
        view
    }
}

impl Request {
    /// In words: `POST $100, key 7`.
    pub fn in_words(&self) -> String {
        let Request { payment, amount, .. } = self;
        let method = self.method.word().to_ascii_uppercase();
        match (self.method, self.if_match) {
            (Method::Get, _) => method,
            (Method::Put, Some(version)) => {
                format!("{method} {payment} ${amount}, if version {version}")
            }
            (Method::Put, None) => format!("{method} {payment} ${amount}"),
            (Method::Delete, _) => format!("{method} {payment}"),
            (Method::Post | Method::Patch, _) if self.keyed => {
                format!("{method} ${amount}, key {payment}")
            }
            (Method::Post | Method::Patch, _) => format!("{method} ${amount}"),
        }
    }
}

impl Status {
    /// With its code (RFC 9110, 15).
    fn in_words(self) -> String {
        match self {
            Status::Paid(0) => "201".into(),
            Status::Paid(charge) => format!("201, charge {charge}"),
            Status::Account(version, None) => format!("200, version {version}"),
            Status::Account(version, Some((charge, _))) => {
                format!("200, version {version}, charge {charge}")
            }
            Status::InProgress => "409".into(),
            Status::Stale => "412".into(),
            Status::Mismatch => "422".into(),
            Status::Failed => "503".into(),
        }
    }
}

impl Query {
    fn in_words(self) -> String {
        let Query { payment, amount, ask, .. } = self;
        match ask {
            Ask::Lookup | Ask::Claim => format!("key {payment}"),
            Ask::Charge(Condition::Always) => format!("{payment}: ${amount}"),
            Ask::Charge(Condition::New) => format!("{payment}: ${amount} if there is none"),
            Ask::Charge(Condition::Absent) => format!("{payment}: ${amount} if the key is absent"),
            Ask::Charge(Condition::Claimed) => format!("{payment}: ${amount} if the key is mine"),
            Ask::Charge(Condition::Version(version)) => {
                format!("{payment}: ${amount} if version {version}")
            }
            Ask::Save(settled) => format!("key {payment}: {}", settled.in_words()),
            Ask::Release => format!("key {payment}: release"),
        }
    }
}

impl Reply {
    fn in_words(self) -> String {
        match self {
            Reply::Found { record: Some(record), .. } | Reply::Refused(Some(record)) => {
                record.in_words()
            }
            Reply::Found { version, charge: Some((charge, _)), .. } => {
                format!("version {version}, charge {charge}")
            }
            Reply::Found { version, .. } => format!("nothing, version {version}"),
            Reply::Refused(None) | Reply::Claimed => String::new(),
            Reply::Charged(charge) => format!("charge {charge}"),
        }
    }
}
