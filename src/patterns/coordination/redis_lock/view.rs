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
        Node::Worker(worker) => match worker.stage {
            Stage::Resting => State::Resting as u8,
            Stage::Acquiring => State::Acquiring as u8,
            Stage::Reading(_) => State::Reading as u8,
            Stage::Working(..) => State::Working as u8,
            Stage::Writing(..) => State::Writing as u8,
            Stage::Releasing => State::Releasing as u8,
        },
    }
}

pub(super) fn node(params: &RedisLock, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Server(server) => {
            show_lock(params, &server.data, &mut view);
            if let Some((held, by)) = server.deleted {
                let words = format_args!("that of {} by {}", held.text(params), by.text(params));
                view.field("lock deleted last", words);
            }
        }
        Node::Storage(storage) => {
            show_counter(params, &disk.storage, &mut view);
            view.field("requests rejected", storage.rejected);
        }
        Node::Worker(worker) => {
            show_work_done(&disk.worker, &mut view);
            show_stage(params, worker, &mut view);
        }
    }
    common::facts::or(view, "no lock")
}

/// A disk does not know its role, so the part that was used is shown.
pub(super) fn disk(params: &RedisLock, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if disk.worker.attempts > 0 {
        show_work_done(&disk.worker, &mut view);
    } else if disk.server.started {
        show_lock(params, &disk.server.data, &mut view);
    } else {
        show_counter(params, &disk.storage, &mut view);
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

fn show_lock(params: &RedisLock, data: &server::Data, view: &mut NodeView) {
    view.field("holder", holder_text(params, data.lock.map(|lock| lock.holder)));
    view.field("fencing token given last", data.fence);
    let Some(lock) = data.lock else { return };
    fact!(view, "held by {}", params.name(lock.holder.client));
    if lock.expires() {
        view.field("expires", lock.until);
    } else {
        fact!(view, "no TTL");
    }
}

fn show_counter(params: &RedisLock, disk: &storage::Disk, view: &mut NodeView) {
    view.field("counter", disk.counter);
    view.field("increments accepted", disk.writes.count);
    view.field("highest fencing token seen", disk.writes.newest);
    fact!(view, "counter {}", disk.counter);
    fact!(view, if disk.writes.count != disk.counter, disk.writes.count => "write");
    let writes = disk.writes.latest.iter().map(|(fence, write)| {
        format!("{} by {} with token {fence}", write.value, params.name(write.token.client))
    });
    view.list("latest writes", writes);
}

fn show_work_done(disk: &worker::Disk, view: &mut NodeView) {
    view.field("increments done", disk.done);
    view.field("attempts", disk.attempts);
}

/// Shows whether a worker believes it holds the lock, and what it does with it.
fn show_stage(params: &RedisLock, worker: &Worker, view: &mut NodeView) {
    if let Some(fence) = worker.stage.fence() {
        let meaning = format_args!("believes it holds the lock, with fencing token {fence}");
        view.badge(format_args!("token {}", short(fence)), meaning);
        view.field("fencing token", fence);
    }
    fact!(view, if worker.stage == Stage::Releasing, "unlocks");
    if let Stage::Working(_, value) = worker.stage {
        fact!(view, "read {value}");
        view.field("value read", value);
    }
    view.field("token", worker.token.text(params));
}

/// A fencing token for small places, in thousands if it is long.
fn short(fence: Fence) -> String {
    if fence < 10_000 { fence.to_string() } else { format!("{}k", fence / 1_000) }
}

fn holder_text(params: &RedisLock, holder: Option<Token>) -> String {
    holder.map_or("nobody".into(), |token| token.text(params))
}
