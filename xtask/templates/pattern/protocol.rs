//! Skeleton: a sender repeats each message until it is acknowledged; the receiver accepts it once.
//!
//! Describe here the protocol, the paper that it follows, and the differences; cite sections where the code follows them.
//! A protocol of more than about 500 lines is a folder, with a file for each role.

use super::{Context, Input, Metric, RECEIVER, THE_RECEIVER};
use pattern::prelude::*;

messages! {
    /// A message. Describe who sends it, when and why.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// The sender sends the message with this number, and repeats it until it is acknowledged.
        Data(u32) = "Data", Dart, Leading;
        /// The receiver has accepted the message. It acknowledges repeated messages too.
        Ack(u32) = "Ack", Ring, Good;
    }
}

timers! {
    pub enum Timer {
        /// The next message is due.
        Next = "next message";
        /// The last message was not acknowledged in time.
        Retry = "retry timeout", ring;
    }
}

states! {
    /// The state of the sender.
    pub enum Sending {
        Idle: Quiet at (25, 50);
        /// Its last message is not acknowledged yet.
        Waiting: Trying at (75, 50);
    }
    moves {
        Idle -> Waiting: "sent";
        Waiting -> Idle: "acknowledged";
    }
}

states! { pub enum Receiving { Ready: Quiet at (50, 50); } moves {} }

/// The volatile state of a running node, which a crash loses.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The sender with its state.
    Sender(Sending),
    /// The receiver, whose data is all on its disk.
    Receiver,
}

/// The data that survives a crash. Writes are durable when the handler returns.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The number of the last message that was sent or accepted.
    pub(super) number: u32,
    /// How many messages were accepted.
    pub(super) taken: u32,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        if cx.role() == RECEIVER {
            return Node::Receiver;
        }
        cx.set_every(Timer::Next, cx.params().every);
        if cx.disk.number == 0 {
            return Node::Sender(Sending::Idle);
        }

        // After a crash, the sender does not know whether its last message was acknowledged.
        transmit(cx);
        Node::Sender(Sending::Waiting)
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match (self, message) {
            (Node::Receiver, Message::Data(number)) => {
                if number > cx.disk.number || !cx.params().deduplication {
                    cx.disk.taken += 1;
                    cx.disk.number = number.max(cx.disk.number);
                    cx.measure(Metric::Taken, 1);
                }
                // Repeated messages are acknowledged too, because the first acknowledgement may
                // have been lost.
                cx.send(from, Message::Ack(number));
            }
            (Node::Sender(state), Message::Ack(number)) if number == cx.disk.number => {
                *state = Sending::Idle;
                cx.cancel_timer(Timer::Retry);
            }
            // A late acknowledgement of an earlier message. Senders get no data.
            (Node::Sender(_), Message::Ack(_) | Message::Data(_))
            | (Node::Receiver, Message::Ack(_)) => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match timer {
            Timer::Next => {
                cx.set_every(Timer::Next, cx.params().every);
                // This is recorded as an input, so that shrinking a scenario can replace the
                // workload by actions.
                if self.begin(cx) {
                    cx.workload("send");
                }
            }
            Timer::Retry => transmit(cx),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match input {
            Input::Send => {
                self.begin(cx);
            }
        }
    }

    /// Sends a new message; false if the last one is not acknowledged yet.
    fn begin(&mut self, cx: &mut Context) -> bool {
        let Node::Sender(state @ Sending::Idle) = self else { return false };
        *state = Sending::Waiting;
        cx.disk.number += 1;
        transmit(cx);
        true
    }
}

/// Sends the current message, or repeats it.
fn transmit(cx: &mut Context) {
    cx.send(THE_RECEIVER, Message::Data(cx.disk.number));
    cx.set_timer(Timer::Retry, cx.params().retry_timeout);
}
