//! What the cards of nodes and the inspector show.

use super::{Disk, Message, Node, Receiving, Skeleton};
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Sender(state) => *state as u8,
        Node::Receiver => Receiving::Ready as u8,
    }
}

pub(super) fn node(params: &Skeleton, _: &Node, stored: &Disk) -> NodeView {
    disk(params, stored)
}

pub(super) fn disk(_: &Skeleton, disk: &Disk) -> NodeView {
    let Disk { number, taken } = *disk;
    let mut view = NodeView::default();
    view.badge(format_args!("message {number}"), format_args!("its last message is {number}"));
    view.field("last message", number);
    view.field("taken", taken);
    view
}

pub(super) fn message(_: &Skeleton, message: &Message) -> MessageView {
    let (Message::Data(number) | Message::Ack(number)) = message;
    MessageView::labelled(format_args!("#{number}"))
}
