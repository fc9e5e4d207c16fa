//! The storage: it keeps one counter, and rejects requests with a fencing token below the highest that it has seen.

use super::{Fence, Message, Metric, RedisLock, Token};
use crate::shared::lock::Fenced;
use pattern::prelude::*;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, RedisLock, Disk>;

states! { pub enum State { Up: Quiet at (50, 50); } moves {} }

/// The volatile state of the storage.
#[derive(Clone, Debug, Default, Hash)]
pub struct Storage {
    /// For display: how many requests it has rejected since it started.
    pub(crate) rejected: u32,
}

/// The storage's data on disk.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    pub(crate) counter: u32,
    /// The highest fencing token, and the accepted writes. The counter should be equal to their number.
    pub(crate) writes: Fenced<Write>,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Write {
    pub(crate) token: Token,
    pub(crate) value: u32,
}

impl Storage {
    /// Starts with the counter that is on its disk.
    pub fn boot(cx: &mut Context) -> Storage {
        cx.measure(Metric::Counter, cx.disk.counter);
        Storage::default()
    }

    /// A worker reads or writes the counter.
    pub fn on_message(&mut self, cx: &mut Context, from: NodeId, message: Message) {
        match message {
            // Reads are fenced too, or a late write could come between the next holder's read and its write.
            Message::Read(token, fence) => {
                let value = self.admit(fence, cx).then_some(cx.disk.counter);
                cx.send(from, Message::ReadResponse(token, value));
            }
            Message::Write(token, fence, value) => {
                let is_accepted = self.write(fence, Write { token, value }, cx);
                cx.send(from, Message::WriteResponse(token, is_accepted));
            }
            // The message is for another role.
            _ => {}
        }
    }

    fn write(&mut self, fence: Fence, write: Write, cx: &mut Context) -> bool {
        // The response was lost. The write has taken effect, even if its fencing token is stale by now.
        if cx.disk.writes.latest.last().is_some_and(|(_, last)| last.token == write.token) {
            return true;
        }
        if !self.admit(fence, cx) {
            return false;
        }
        cx.disk.counter = write.value;
        cx.disk.writes.store(fence, write);
        cx.measure(Metric::Counter, write.value);
        true
    }

    /// Whether no later holder has sent a request. Without the safeguard, every request is admitted.
    fn admit(&mut self, fence: Fence, cx: &mut Context) -> bool {
        let is_admitted = cx.disk.writes.admit(fence, cx.params().fencing);
        self.rejected += u32::from(!is_admitted);
        is_admitted
    }
}
