//! What a replica's card and the inspector show.

use super::protocol::Comment;
use super::{Causal, Disk, Message, Node};
use crate::shared::gossip::OperationId;
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    node.state as u8
}

pub(super) fn node(params: &Causal, node: &Node, shown: &Disk) -> NodeView {
    let mut view = disk(params, shown);
    match node.held.first() {
        Some(comment) => common::fact!(view, "holds back {}", title(comment.id)),
        None => common::fact!(view, shown.all().len() => "comment"),
    }
    view.list("holds", node.held.iter().map(label));
    view
}

pub(super) fn disk(params: &Causal, shown: &Disk) -> NodeView {
    let mut view = NodeView::default();
    let log = shown.all();
    common::facts::log_tail(&mut view, 0..log.len(), log.len(), &|index| (0, title(log[index].id)));
    view.field("vector clock", shown.vector().in_words(&|id| params.name(id)));
    view.list("shows", log.iter().map(label));
    view
}

pub(super) fn message(params: &Causal, message: &Message) -> MessageView {
    let name = |id| params.name(id);
    match message {
        Message::Comment(comment) => {
            let read = comment.what.read.in_words(&name);
            MessageView::new(label(comment), &[("its author had read", &read)])
        }
        Message::Ask(has) => MessageView::labelled(format_args!("has {}", has.in_words(&name))),
        Message::Missed(comments) => MessageView::labelled(join(comments.iter().map(label), ", ")),
    }
}

/// What a comment is called: `a1` is the first one of `n0`.
pub(super) fn title(id: OperationId) -> String {
    format!("{}{}", char::from(b'a' + id.node.0 as u8), id.number)
}

fn label(comment: &Comment) -> String {
    match comment.what.parent {
        Some(parent) => format!("{} (reply to {})", title(comment.id), title(parent)),
        None => title(comment.id),
    }
}
