//! Mutual exclusion by a token that circulates in a ring, on a network that loses and duplicates messages.
//!
//! Only the holder of the token is in its critical section. It then sends the token to its successor until that
//! acknowledges it. Each handover has a higher sequence number, by which a node tells a new token from a repeated one.

use super::Context;
use faultline::prelude::*;

messages! {
    /// A message between neighbours, with the sequence number of a handover.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// A node hands the token to its successor, until that acknowledges it.
        Token(u32) = "Token", Dart, Leading;
        /// The successor has received this handover, now or earlier.
        Ack(u32) = "Ack", Ring, Good;
    }
}

timers! {
    pub enum Timer {
        /// The critical section is over.
        Release = "release", ring;
        /// The token was not acknowledged in time.
        Retry = "retry timeout";
    }
}

states! {
    /// The state of a node.
    pub enum Phase {
        Idle: Quiet at (15, 75);
        /// It is in its critical section.
        Holding: Leading at (50, 20);
        /// It has sent the token, and waits for the acknowledgement.
        Passing: Trying at (85, 75);
    }
    moves {
        Idle -> Holding: "token";
        Holding -> Passing: "release";
        Passing -> Idle: "acknowledged";
        Passing -> Holding: "token is back";
    }
}

/// What survives a crash. Writes are durable when the handler returns.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The highest sequence number with which the node has had the token.
    pub sequence: u32,
    /// Whether it still has to get the token to its successor.
    pub has_token: bool,
}

impl Phase {
    pub(super) fn boot(cx: &mut Context) -> Phase {
        if cx.index() == 0 && cx.disk.sequence == 0 {
            enter(1, cx)
        } else if cx.disk.has_token {
            // It may have sent the token before the crash, so it must not enter again.
            pass(cx)
        } else {
            Phase::Idle
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Token(sequence) => {
                // A duplicate is acknowledged too: the first acknowledgement may have been lost.
                cx.send(from, Message::Ack(sequence));
                if sequence > cx.disk.sequence || !cx.params().sequence_numbers {
                    *self = enter(sequence, cx);
                }
            }
            Message::Ack(sequence)
                if *self == Phase::Passing && sequence == cx.disk.sequence + 1 =>
            {
                cx.cancel_timer(Timer::Retry);
                cx.disk.has_token = false;
                *self = Phase::Idle;
            }
            // It acknowledges an earlier handover.
            Message::Ack(_) => {}
        }
    }

    /// The critical section is over, or the token was not acknowledged: either way it is sent.
    pub(super) fn on_timer(&mut self, _: Timer, cx: &mut Context) {
        *self = pass(cx);
    }
}

fn enter(sequence: u32, cx: &mut Context) -> Phase {
    *cx.disk = Disk { sequence: sequence.max(cx.disk.sequence), has_token: true };
    // The token has come round, so the previous handover has arrived.
    cx.cancel_timer(Timer::Retry);
    cx.set_timer(Timer::Release, cx.params().hold);
    Phase::Holding
}

fn pass(cx: &mut Context) -> Phase {
    let successor = NodeId((cx.index() + 1) % cx.params().nodes);
    cx.send(successor, Message::Token(cx.disk.sequence + 1));
    cx.set_timer(Timer::Retry, cx.params().retry_timeout);
    Phase::Passing
}
