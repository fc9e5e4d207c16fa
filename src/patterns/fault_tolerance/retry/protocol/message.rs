//! The messages between clients, services and the server; [`Kind`] says who sends them, when and why.

use std::hash::{Hash, Hasher};

use super::*;

/// One attempt at a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Attempt {
    /// The call's number at its client, from 1.
    pub call: u32,
    /// The attempt's number, from 1: all after the first are retries.
    pub nth: u16,
}

/// A message between a caller and the server or a service. `context` is the caller's span in the trace.
#[derive(Clone, Debug)]
pub enum Message {
    /// A client asks for its call to be executed.
    Request {
        attempt: Attempt,
        /// Whether the request is one that the server can execute.
        valid: bool,
        /// The version of the row that the client has read, if clients contend for versions.
        version: Option<u32>,
        context: SpanContext,
    },
    /// A client that will write the row reads it first, to learn its version.
    Read { attempt: Attempt, context: SpanContext },
    /// The response to a read.
    Row { attempt: Attempt, version: u32 },
    /// The server has executed the call.
    Response(Attempt),
    /// The server has not executed the call, and says why.
    Failure(Attempt, Error),
    /// The server's process has died, and its machine resets every connection.
    Reset,
    /// A call to a service.
    Forward(Forward),
    /// A service has given up.
    GatewayTimeout(Attempt),
    /// A rejection, with the time to wait before a retry.
    TooManyRequests(Attempt, Duration),
    /// A rejection that asks for no more retries.
    DoNotRetry(Attempt),
}

/// Stored links hold digests of exactly these words. A derived hash would number the variants differently.
impl Hash for Message {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self {
            Message::Request { attempt, valid, version, context } => {
                (0u8, attempt, valid, version, context).hash(state)
            }
            Message::Read { attempt, context } => (1u8, attempt, context).hash(state),
            Message::Row { attempt, version } => (2u8, attempt, version).hash(state),
            Message::Response(attempt) => (3u8, attempt).hash(state),
            Message::Failure(attempt, error) => (4u8, attempt, error).hash(state),
            Message::Reset => 5u8.hash(state),
            Message::Forward(request) => (u8::MAX, 0u8, request).hash(state),
            Message::GatewayTimeout(attempt) => (u8::MAX, 1u8, attempt).hash(state),
            Message::TooManyRequests(attempt, wait) => (u8::MAX, 2u8, attempt, wait).hash(state),
            Message::DoNotRetry(attempt) => (u8::MAX, 3u8, attempt).hash(state),
        }
    }
}

/// Why the server has not executed a request, not even in part.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Error {
    /// Its queue is full, or something it needs has failed for the moment (503).
    Unavailable,
    /// Its machine runs, but no process listens.
    Refused,
    /// The row has changed since it was read (409, or 412).
    Conflict,
    /// The request is one that it will never execute (400).
    BadRequest,
}

kinds! {
    /// The kinds of message.
    pub enum Kind of Message {
        /// A client's first attempt at a call.
        Message::Request { attempt: Attempt { nth: 1, .. }, .. } => Request, Square, Quiet;
        /// A client retries a call that has failed or timed out.
        Message::Request { .. } => Retry, Wedge, Trying;
        /// A client reads the row that it is going to write.
        Message::Read { .. } => Read, Dot, Quiet;
        /// The server answers a reader with the row and its version.
        Message::Row { .. } => Row, Ring, Quiet;
        /// The server has executed the call.
        Message::Response(_) => Response, HollowSquare, Good;
        /// The server's queue is full, or it has a temporary fault (503). The error is transient.
        Message::Failure(_, Error::Unavailable) => Unavailable, BarredRing, Trying;
        /// The server's machine reports that no process is listening. The error is transient.
        Message::Failure(_, Error::Refused) => Refused = "ConnectionRefused", BarredRing, Quiet;
        /// The server's process has died; its machine resets every connection at once. Calls in
        /// progress may or may not have been executed.
        Message::Reset => Reset = "ConnectionReset", Diamond, Bad;
        /// The server will never execute this request (400). Retries are useless.
        Message::Failure(_, Error::BadRequest) => BadRequest, BarredRing, Bad;
        /// The row has changed since the client read it: another client was faster.
        Message::Failure(_, Error::Conflict) => Conflict, Ring, Bad;
        /// A client or a service calls the next service on the way to the server.
        Message::Forward(_) => Forward, Dart, Quiet;
        /// A service has given up, and does not know whether the server has executed the call (504).
        Message::GatewayTimeout(_) => GatewayTimeout, BarredRing, Bad;
        /// The server's queue is full, and it says how long to wait before a retry (429 with Retry-After).
        Message::TooManyRequests(..) => TooManyRequests, BarredRing, Trying;
        /// The retry budget of the server's host is used up: it rejects a retry, and asks for no more.
        Message::DoNotRetry(_) => DoNotRetry, BarredRing, Bad;
    }
}

/// A request to a service.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Forward {
    pub(crate) attempt: Attempt,
    pub(super) valid: bool,
    /// The retries in all layers that have led to this request, for the checks.
    pub(super) retries: u16,
    pub(super) op: Unhashed<OpId>,
    pub(super) context: SpanContext,
}
