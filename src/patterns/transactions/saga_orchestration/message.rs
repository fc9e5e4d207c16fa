//! The messages of a saga: who sends them, when and why; their kinds and their words. Every one
//! names its saga, and a saga has one step at each service, so that saga and receiver together are
//! the key by which a step is known when it is asked for again.

use super::Saga;
use common::spans::SpanContext;
use kernel::ids::OpId;
use pattern::prelude::*;

/// A message.
#[derive(Clone, Debug, Hash)]
pub enum Message {
    /// A client asks for a saga, under its operation. It gives the saga its number, by which a second
    /// copy is known.
    Begin { saga: Saga, op: OpId },
    /// The orchestrator tells the client whether all steps were taken, or all were compensated.
    Outcome { saga: Saga, completed: bool },
    /// The orchestrator asks a service for its step, and again when it does not answer. With the
    /// step's span.
    Execute(Saga, SpanContext),
    /// A service has committed its step.
    Executed(Saga),
    /// A service cannot or will not take its step: there is no car, or the saga was compensated.
    Refused(Saga),
    /// The orchestrator asks a service to undo its step, whether it was taken or not, and again
    /// until it is done. With the compensation's span.
    Compensate(Saga, SpanContext),
    /// A service has undone its step, or never took it and will not take it any more.
    Compensated(Saga),
    /// A service could not undo its step this time.
    CompensationFailed(Saga),
    /// A client looks whether a saga has taken effect at a service.
    Look(Saga),
    /// A service tells whether its step has taken effect and is not undone.
    StepState { saga: Saga, there: bool },
}

kinds! {
    /// The kinds of message.
    pub enum Kind of Message {
        /// A client asks the orchestrator for a saga.
        Message::Begin { .. } => Begin, Square, Quiet;
        /// The orchestrator tells the client that every step has committed.
        Message::Outcome { completed: true, .. } => Completed, HollowSquare, Good;
        /// The orchestrator tells the client that the saga failed and was compensated.
        Message::Outcome { completed: false, .. } => RolledBack, HollowSquare, Bad;
        /// The orchestrator requests a step from a service, and retries after a timeout.
        Message::Execute(..) => Execute, Dart, Leading;
        /// A service has committed its step, which is now visible to everyone.
        Message::Executed(_) => Executed, Ring, Good;
        /// A service rejects its step: it cannot execute it, or the saga was already compensated.
        Message::Refused(_) => Refused, BarredRing, Bad;
        /// The orchestrator requests a compensation, and retries until it succeeds.
        Message::Compensate(..) => Compensate, Diamond, Bad;
        /// A service has compensated its step, or never executed it and no longer will.
        Message::Compensated(_) => Compensated, Ring, Quiet;
        /// A compensation has failed, and will be retried.
        Message::CompensationFailed(_) => CompensationFailed, BarredRing, Trying;
        /// A client reads the effect of its saga at a service.
        Message::Look(_) => Look, Wedge, Quiet;
        /// A service reports its committed data, even if the saga is still running.
        Message::StepState { .. } => StepState, Dot, Quiet;
    }
}

impl Message {
    fn saga(&self) -> Saga {
        match *self {
            Message::Begin { saga, .. }
            | Message::Outcome { saga, .. }
            | Message::Execute(saga, _)
            | Message::Executed(saga)
            | Message::Refused(saga)
            | Message::Compensate(saga, _)
            | Message::Compensated(saga)
            | Message::CompensationFailed(saga)
            | Message::Look(saga)
            | Message::StepState { saga, .. } => saga,
        }
    }

    pub(super) fn describe(&self) -> MessageView {
        let saga = self.saga();
        let mut view = MessageView::labelled(saga);
        view.field("saga", saga);
        if let Message::StepState { there, .. } = self {
            view.label += if *there { ", visible" } else { ", not visible" };
            view.field("visible", there);
        }
        view
    }
}
