//! What the cards and the inspector show. A `fact!` is a line on a node's card, and a `field` a row in the inspector.

use super::worker::{Stage, State, Worker};
use super::{Disk, Message, Node, RedisLock, server, storage, worker};
use crate::shared::lock::{Attempt as Token, Fence};
use common::fact;
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Server(server) => server.state as u8,
        Node::Storage(_) => storage::State::Up as u8,
        Node::Worker(worker) => worker.stage.state() as u8,
    }
}

pub(super) fn node(params: &RedisLock, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Server(server) => server.show(params, &mut view),
        Node::Storage(storage) => storage.show(params, &disk.storage, &mut view),
        Node::Worker(worker) => worker.show(params, &disk.worker, &mut view),
    }
    common::facts::or(view, "no lock")
}

/// A disk does not know its role, so the part that was used is shown.
pub(super) fn disk(params: &RedisLock, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if disk.worker.attempts > 0 {
        disk.worker.show(&mut view);
    } else if disk.server.started {
        disk.server.data.show(params, &mut view);
    } else {
        disk.storage.show(params, &mut view);
    }
    view
}

pub(super) fn message(params: &RedisLock, message: &Message) -> MessageView {
    let (label, token) = match *message {
        Message::Set(token)
        | Message::Release(token)
        | Message::Get(token)
        | Message::Delete(token)
        | Message::Renew(token) => (token.text(params), token),
        Message::GetResponse(token, holder) => (holder_text(params, holder), token),
        Message::Replicate(_, data) => {
            let holder = holder_text(params, data.lock.map(|lock| lock.holder));
            return MessageView::labelled(holder);
        }
        Message::SetResponse(token, Some(fence)) => (format!("fencing token {fence}"), token),
        Message::ReleaseResponse(token, deleted) => (u8::from(deleted).to_string(), token),
        Message::Read(token, fence) => (format!("with {fence}"), token),
        Message::Write(token, fence, value) => (format!("{value} with {fence}"), token),
        Message::ReadResponse(token, Some(value)) => (value.to_string(), token),
        Message::WriteResponse(token, true) => ("accepted".into(), token),
        Message::SetResponse(token, None)
        | Message::ReadResponse(token, None)
        | Message::WriteResponse(token, false) => (String::new(), token),
    };
    MessageView::new(label, &[("token", &token.text(params))])
}

impl server::Server {
    /// Shows the holder of the lock, and whose lock was deleted.
    pub fn show(&self, params: &RedisLock, view: &mut NodeView) {
        self.data.show(params, view);
        if let Some((held, by)) = self.deleted {
            let words = format_args!("that of {} by {}", held.text(params), by.text(params));
            view.field("lock deleted last", words);
        }
    }
}

impl server::Data {
    /// Shows the holder of the lock.
    pub fn show(&self, params: &RedisLock, view: &mut NodeView) {
        view.field("holder", holder_text(params, self.lock.map(|lock| lock.holder)));
        view.field("fencing token given last", self.fence);
        let Some(lock) = self.lock else { return };
        fact!(view, "held by {}", params.name(lock.holder.client));
        if lock.expires() {
            view.field("expires", lock.until);
        } else {
            fact!(view, "no TTL");
        }
    }
}

impl storage::Storage {
    /// Shows the counter, the writes and the rejected requests.
    pub fn show(&self, params: &RedisLock, disk: &storage::Disk, view: &mut NodeView) {
        disk.show(params, view);
        view.field("requests rejected", self.rejected);
    }
}

impl storage::Disk {
    /// Shows the counter and the writes.
    pub fn show(&self, params: &RedisLock, view: &mut NodeView) {
        view.field("counter", self.counter);
        view.field("increments accepted", self.writes.count);
        view.field("highest fencing token seen", self.writes.newest);
        fact!(view, "counter {}", self.counter);
        fact!(view, if self.writes.count != self.counter, self.writes.count => "write");
        let writes = self.writes.latest.iter().map(|(fence, write)| {
            format!("{} by {} with token {fence}", write.value, params.name(write.token.client))
        });
        view.list("latest writes", writes);
    }
}

impl Worker {
    /// Shows whether it believes it holds the lock, and what it has done.
    pub fn show(&self, params: &RedisLock, disk: &worker::Disk, view: &mut NodeView) {
        disk.show(view);
        if let Some(fence) = self.stage.fence() {
            let meaning = format_args!("believes it holds the lock, with fencing token {fence}");
            view.badge(format_args!("token {}", short(fence)), meaning);
            view.field("fencing token", fence);
        }
        fact!(view, if self.stage == Stage::Releasing, "unlocks");
        if let Stage::Working(_, value) = self.stage {
            fact!(view, "read {value}");
            view.field("value read", value);
        }
        view.field("token", self.token.text(params));
    }
}

impl worker::Disk {
    /// Shows what it has done.
    pub fn show(&self, view: &mut NodeView) {
        view.field("increments done", self.done);
        view.field("attempts", self.attempts);
    }
}

impl Stage {
    /// The state in the state diagram.
    pub fn state(self) -> State {
        match self {
            Stage::Resting => State::Resting,
            Stage::Acquiring => State::Acquiring,
            Stage::Reading(_) => State::Reading,
            Stage::Working(..) => State::Working,
            Stage::Writing(..) => State::Writing,
            Stage::Releasing => State::Releasing,
        }
    }
}

/// A fencing token for small places, in thousands if it is long.
fn short(fence: Fence) -> String {
    if fence < 10_000 { fence.to_string() } else { format!("{}k", fence / 1_000) }
}

fn holder_text(params: &RedisLock, holder: Option<Token>) -> String {
    holder.map_or("nobody".into(), |token| token.text(params))
}
