//! The messages between users, the caller and the dependency; [`Kind`] says who sends them, when and why.

use std::hash::{Hash, Hasher};

use super::*;

/// Each message has the number of its request at the user, or of its call at the caller. Both count from 1.
/// `context` is the user's span in the trace, and the flag of a `CallResponse` says whether the call has succeeded.
#[derive(Clone, Debug)]
pub enum Message {
    Request { number: u32, order: bool, context: SpanContext },
    Response(u32, Answer),
    Call { number: u32, probe: bool },
    CallResponse(u32, bool),
    Declined(u32),
    Replay(u32, RequestId),
}

/// Stored links hold digests of exactly these words. A derived hash would number the variants differently.
impl Hash for Message {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self {
            Message::Request { number, order, context } => {
                (0u8, number, order, context).hash(state)
            }
            Message::Response(number, answer) => (1u8, number, answer).hash(state),
            Message::Call { number, probe } => (2u8, number, probe).hash(state),
            Message::CallResponse(number, succeeded) => (3u8, number, succeeded).hash(state),
            Message::Declined(number) => (u8::MAX, 0u8, number).hash(state),
            Message::Replay(number, id) => (u8::MAX, 1u8, number, id).hash(state),
        }
    }
}

/// What a user gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    /// What was asked for.
    Served,
    /// A replacement that needs no dependency, such as a cached price or the promise to send an e-mail.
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
        /// The dependency works, but declines this call: a client error (4xx).
        Message::Declined(_) => Declined, HollowSquare, Quiet;
        /// The caller sends an order from its fallback queue, with the id of its request.
        Message::Replay(..) => Replay, Wedge, Leading;
    }
}

/// What identifies an order at the dependency.
#[derive(Clone, Copy, Debug, Hash)]
pub struct RequestId {
    /// The idempotency key.
    pub(crate) key: u32,
    /// The number of the order's first call, for the checks.
    pub(crate) first_call: Unhashed<u32>,
}

impl RequestId {
    /// An order is identified by the number of its first call.
    pub(super) fn of_first_call(call: u32) -> RequestId {
        RequestId { key: call, first_call: Unhashed(call) }
    }
}
