//! What the cards and the inspector show. A `fact!` is a line on a node's card, and a `field` a row in the inspector.

use super::{Client, Disk, Holding, Lease, Message, Node};
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Server(state) => *state as u8,
        Node::Client(client) => client.state as u8,
    }
}

pub(super) fn node(params: &Lease, node: &Node, stored: &Disk) -> NodeView {
    let mut view = disk(params, stored);
    if let Node::Client(Client { state: Holding::Holder, until, .. }) = node {
        common::fact!(view, "has the lease");
        view.field("holds the lease until", until);
    }
    common::facts::or(view, "no lease")
}

pub(super) fn disk(params: &Lease, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if let Some(lease) = disk {
        let holder = params.name(lease.holder);
        common::fact!(view, "held by {holder}");
        view.field("granted to", holder);
        view.field("granted until", lease.until);
    }
    view
}

pub(super) fn message(_: &Lease, message: &Message) -> MessageView {
    let (Message::Request(sent) | Message::Granted(sent)) = message;
    let mut view = MessageView::default();
    view.field("request sent at", sent);
    view
}
