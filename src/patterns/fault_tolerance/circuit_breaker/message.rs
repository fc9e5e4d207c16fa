//! The messages between users, the caller and the dependency; [`Kind`] says who sends them, when and why.

use common::spans::SpanContext;
use pattern::prelude::*;

/// A message, by the number of its request at the user or of its call at the caller, both from 1.
#[derive(Clone, Debug, Hash)]
pub enum Message {
    /// With the user's span.
    Request {
        number: u32,
        order: bool,
        context: SpanContext,
    },
    Response(u32, Answer),
    Call {
        number: u32,
        probe: bool,
    },
    /// Whether the dependency did what it was called for.
    CallResponse(u32, bool),
}

/// What a user gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// What was asked for.
    Served,
    /// A replacement that needs no dependency, such as a cached price or the promise to send an
    /// e-mail.
    Fallback,
    /// An error: the dependency failed, or was not called.
    Failed,
    /// An error: no thread is free, and the queue is full (503).
    TurnedAway,
}

kinds! {
    /// The kinds of message.
    pub enum Kind of Message {
        /// A user places an order, which needs a call to the dependency.
        Message::Request { order: true, .. } => Order = "Order", Square, Leading;
        /// A user requests a page, which the caller serves by itself.
        Message::Request { order: false, .. } => Page = "Page", Dot, Quiet;
        /// The caller has completed a user's request.
        Message::Response(_, Answer::Served) => Served = "Served", HollowSquare, Good;
        /// The caller gives a user a substitute, because the call has failed or the circuit is open.
        Message::Response(_, Answer::Fallback) => Fallback = "Fallback", HollowSquare, Trying;
        /// The caller reports that the call has failed or the circuit is open.
        Message::Response(_, Answer::Failed) => Failed = "Failed", HollowSquare, Bad;
        /// The caller rejects the request, because its threads and its queue are full (503).
        Message::Response(_, Answer::TurnedAway) => TurnedAway = "TurnedAway", BarredRing, Bad;
        /// The caller calls the dependency through a closed circuit.
        Message::Call { probe: false, .. } => Call = "Call", Dart, Leading;
        /// The caller calls the dependency through a half-open circuit, to test whether it has
        /// recovered.
        Message::Call { probe: true, .. } => Probe = "Probe", Diamond, Trying;
        /// The dependency has completed the call.
        Message::CallResponse(_, true) => Reply = "Reply", Ring, Good;
        /// The dependency reports that the call has failed.
        Message::CallResponse(_, false) => Error = "Error", BarredRing, Bad;
    }
}

impl Message {
    /// The message in words.
    pub fn describe(&self) -> MessageView {
        let (Message::Request { number, .. }
        | Message::Response(number, _)
        | Message::Call { number, .. }
        | Message::CallResponse(number, _)) = self;
        let mut view = MessageView::labelled(format_args!("number {number}"));
        view.field("number", number);
        view
    }
}
