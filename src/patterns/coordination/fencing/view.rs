//! What the cards and the inspector show. A `fact!` is a line on a node's card, and a `field` a row in the inspector.

use super::{Disk, Fencing, Message, Node, Stage, Storing, Working};
use crate::shared::lock::Fenced;
use common::fact;
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Service(_, state) => *state as u8,
        Node::Storage => Storing::Up as u8,
        Node::Worker(Stage::Idle) => Working::Idle as u8,
        Node::Worker(Stage::Acquiring(_)) => Working::Acquiring as u8,
        Node::Worker(Stage::Holding(..)) => Working::Holding as u8,
        Node::Worker(Stage::Writing(..)) => Working::Writing as u8,
    }
}

pub(super) fn node(params: &Fencing, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Service(queue, _) => {
            show_lock(params, disk, &mut view);
            view.list("waiting", queue.iter().map(|attempt| params.name(attempt.client)));
        }
        Node::Storage => show_storage(&disk.storage, &mut view),
        Node::Worker(stage) => {
            if let Stage::Holding(token, number) | Stage::Writing(token, number) = stage {
                let meaning = format!("believes it holds the lock, with token {token}");
                view.badge(format_args!("token {token}"), meaning);
                view.field("fencing token", token);
                view.field("write", format_args!("{number} of {}", params.writes));
            }
            view.field("attempts", disk.attempts);
        }
    }
    common::facts::or(view, "no token")
}

/// A disk does not know its role, so the part that was used is shown.
pub(super) fn disk(params: &Fencing, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if disk.granted > 0 {
        show_lock(params, disk, &mut view);
    } else if disk.attempts > 0 {
        view.field("attempts", disk.attempts);
    } else {
        show_storage(&disk.storage, &mut view);
    }
    view
}

fn show_lock(params: &Fencing, disk: &Disk, view: &mut NodeView) {
    let holder = disk.lock.map_or("nobody".into(), |lock| params.name(lock.holder.client));
    fact!(view, if disk.lock.is_some(), "held by {holder}");
    fact!(view, if disk.granted > 0, "gave token {}", disk.granted);
    view.field("holder", holder);
    view.field("token granted last", disk.granted);
    if let Some(lock) = disk.lock {
        view.field("lease until", lock.until);
    }
}

fn show_storage(storage: &Fenced<u16>, view: &mut NodeView) {
    let newest = storage.newest;
    match storage.latest.last() {
        Some(&(token, _)) if token < newest => fact!(view, "token {token} after {newest}"),
        _ => fact!(view, if newest > 0, "saw token {newest}"),
    }
    view.field("newest token seen", newest);
    view.field("writes accepted", storage.count);
}

pub(super) fn message(_: &Fencing, message: &Message) -> MessageView {
    let with_token =
        |token: &u32| MessageView::new(format_args!("#{token}"), &[("fencing token", token)]);
    match message {
        Message::Acquire(_) => MessageView::default(),
        Message::Granted(_, token) | Message::Release(token) => with_token(token),
        Message::Write(token, number)
        | Message::Accepted(token, number)
        | Message::Rejected(token, number) => {
            let mut view = with_token(token);
            view.field("write", number);
            view
        }
    }
}
