//! The store: the count of the current window, on disk, which gateways increment, or read and write. It does not
//! enforce the limit.

use super::*;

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

#[derive(Clone, Debug, Default, Hash)]
pub struct Store {
    /// A copy of the count on disk after the last message, for the state diagram.
    pub(crate) count: u32,
}

impl Store {
    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        // The window follows the store's clock, but never goes back.
        let current = cx.params().window_at(cx.now());
        if current > cx.disk.window {
            *cx.disk = Disk { counter: 0, window: current };
        }
        match message {
            Message::Increment(query) => {
                cx.disk.counter += 1;
                send_count(from, query, cx);
            }
            Message::Get(query) => send_count(from, query, cx),
            Message::Set { window, count } if window == cx.disk.window => cx.disk.counter = count,
            // The count of an earlier window has expired, and all other messages are for other roles.
            _ => {}
        }
        self.count = cx.disk.counter;
    }
}

fn send_count(gateway: NodeId, query: u32, cx: &mut Context) {
    let Disk { counter: count, window } = *cx.disk;
    cx.send(gateway, Message::Count { question: query, window, count });
}

impl RateLimiter {
    /// The number of the window that a time lies in.
    pub(crate) fn window_at(&self, time: Time) -> u64 {
        time.0 / self.window.0.max(1)
    }
}
