//! The messages between clients and the server: who sends them, when and why.

use common::spans::SpanContext;
use pattern::prelude::*;

/// One attempt at a call, by the number of the call at its client and of the attempt at the call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Attempt {
    /// The call's number, from 1.
    pub call: u32,
    /// The attempt's number, from 1: all after the first are retries.
    pub nth: u16,
}

impl Attempt {
    /// A message about this attempt in words.
    pub(super) fn describe(self) -> MessageView {
        let mut view = MessageView::labelled(self);
        view.field("call", self.call);
        view.field("attempt", self.nth);
        view
    }
}

/// `call 3, attempt 2`.
impl std::fmt::Display for Attempt {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "call {}, attempt {}", self.call, self.nth)
    }
}

/// A message between a client and the server.
#[derive(Clone, Debug, Hash)]
pub enum Message {
    /// A client asks for its call to be executed.
    Request {
        /// Which attempt this is.
        attempt: Attempt,
        /// Whether the request is one that the server can execute.
        valid: bool,
        /// The version of the row that it rests on, where clients contend for versions.
        version: Option<u32>,
        /// The client's span.
        context: SpanContext,
    },
    /// A client that will write the row reads it first, to learn its version.
    Read {
        /// Which attempt this is for.
        attempt: Attempt,
        /// The client's span.
        context: SpanContext,
    },
    /// The server answers a reader.
    Row {
        /// The attempt it was read for.
        attempt: Attempt,
        /// The row's version.
        version: u32,
    },
    /// The server has executed the call.
    Response(Attempt),
    /// The server has not executed the call, and says why.
    Failure(Attempt, Error),
    /// The server's process has died, and its machine resets every connection.
    Reset,
}

/// Why a server has not executed a call. It did nothing of it.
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

impl Message {
    /// The message in words.
    pub fn describe(&self) -> MessageView {
        let (attempt, version) = match self {
            Message::Request { attempt, version, .. } => (attempt, *version),
            Message::Row { attempt, version } => (attempt, Some(*version)),
            Message::Read { attempt, .. }
            | Message::Response(attempt)
            | Message::Failure(attempt, _) => (attempt, None),
            Message::Reset => return MessageView::default(),
        };
        let mut view = attempt.describe();
        if let Some(version) = version {
            view.label.push_str(&format!(", version {version}"));
            view.field("version", version);
        }
        if let Message::Request { valid: false, .. } = self {
            view.label.push_str(", invalid");
        }
        view
    }
}
