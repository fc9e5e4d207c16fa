//! The store: a count for the current window on disk, which gateways increment, or read and write.
//! It does not know the limit.

use super::message::Message;
use super::{Context, Disk, RateLimiter};
use pattern::prelude::*;

states! {
    pub enum State {
        Counting: Good at (25, 50);
        UsedUp: Bad at (75, 50);
    }
    moves {
        Counting -> UsedUp: "limit reached";
        UsedUp -> Counting: "next window";
    }
}

/// A running store; what it counts is on its [`Disk`].
#[derive(Clone, Debug, Default, Hash)]
pub struct Store {
    /// The count of the current window at the last event.
    count: u32,
}

impl Store {
    /// A gateway sends a query. The window follows from the store's clock, but never goes back.
    pub(super) fn on_message(&mut self, ctx: &mut Context, from: NodeId, message: &Message) {
        let now = ctx.rules.window_at(ctx.cx.now());
        let Disk { counter, window } = ctx.disk;
        if now > *window {
            (*window, *counter) = (now, 0);
        }
        match *message {
            Message::Increment(question) | Message::Get(question) => {
                *counter += u32::from(matches!(message, Message::Increment(_)));
                let (window, count) = (*window, *counter);
                ctx.cx.send(from, Message::Count { question, window, count });
            }
            // Counts of earlier windows have expired.
            Message::Set { window: of, count } if of == *window => *counter = count,
            Message::Set { .. } => {}
            // These messages are for other roles.
            Message::Request { .. } | Message::Admitted(_) | Message::Rejected(_) => {}
            Message::Count { .. } => {}
        }
        self.count = ctx.disk.counter;
    }

    pub(super) fn state(&self, it: &RateLimiter) -> State {
        if self.count < it.limit.into() { State::Counting } else { State::UsedUp }
    }
}

/// Shows the content of a disk: the count and its window, or for other roles the number of the last
/// request.
pub(super) fn show_count(disk: &Disk, view: &mut NodeView) {
    view.field("window", disk.window);
    view.field("count", disk.counter);
}
