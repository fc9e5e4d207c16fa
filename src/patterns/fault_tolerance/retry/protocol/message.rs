//! The messages between clients, services and the server; [`Kind`] says who sends them, when and why.

use super::*;

/// One attempt at a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Attempt {
    /// The call's number at its client, from 1.
    pub call: u32,
    /// The attempt's number, from 1: all after the first are retries.
    pub nth: u16,
}

/// A message between a client and the server. `context` is the client's span in the trace.
#[derive(Clone, Debug, Hash)]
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
    }
}

messages! {
    /// The messages of services, and the errors that give advice about retries.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Added as AddedKind {
        /// A client or a service calls the next service on the way to the server.
        Forward(Forward), Dart, Quiet;
        /// A service has given up, and does not know whether the server has executed the call (504).
        GatewayTimeout(Attempt), BarredRing, Bad;
        /// The server's queue is full, and it says how long to wait before a retry (429 with Retry-After).
        TooManyRequests(Attempt, Duration), BarredRing, Trying;
        /// The retry budget of the server's host is used up: it rejects a retry, and asks for no more.
        DoNotRetry(Attempt), BarredRing, Bad;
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
