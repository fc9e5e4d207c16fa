//! What cards and the inspector show, and the state diagram of each role.

use super::protocol::client::call;
use super::{Cap, Disk, Message, Node, Proposal, Version};
use pattern::prelude::*;

// Each state has its tone, and its place in the diagram in hundredths.
states! {
    /// What a node does for its clients.
    pub enum Serving {
        Ready: Quiet at (12, 50);
        /// Waits for a majority.
        Asking = "Querying": Trying at (50, 20);
        /// Has rejected its last request.
        NoMajority = "No majority": Bad at (88, 50);
    }
    moves {
        Ready -> Asking: "request"; Asking -> Ready: "majority";
        Asking -> NoMajority: "timeout"; NoMajority -> Asking: "request";
    }
}

states! {
    pub enum ClientState {
        Idle: Quiet at (12, 50);
        Waiting: Trying at (50, 20);
        /// Its node rejected its last request, or did not respond.
        Refused = "Rejected": Bad at (88, 50);
    }
    moves {
        Idle -> Waiting: "request"; Waiting -> Idle: "response";
        Waiting -> Refused: "unavailable"; Refused -> Waiting: "request";
    }
}

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Replica(replica) if !replica.requests.is_idle() => Serving::Asking as u8,
        Node::Replica(replica) if replica.has_rejected => Serving::NoMajority as u8,
        Node::Replica(_) => Serving::Ready as u8,
        Node::Client(client) if client.is_waiting() => ClientState::Waiting as u8,
        Node::Client(client) if client.failure.is_some() => ClientState::Refused as u8,
        Node::Client(_) => ClientState::Idle as u8,
    }
}

pub(super) fn node(params: &Cap, node: &Node, disk: &Disk) -> NodeView {
    let Node::Client(client) = node else {
        return common::facts::or(self::disk(params, disk), "no value");
    };
    let mut view = NodeView::default();
    if let Some(last) = client.last {
        view.field("last response", last);
    }
    view.list("its node", client.failure);
    view.list("queued", client.requests.queue().iter().copied().map(call));
    view
}

pub(super) fn disk(params: &Cap, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if let Some(Version { value, number, by, swaps }) = disk.copy {
        view.badge(format_args!("x = {value}"), format_args!("its copy of x is {value}"));
        view.field("x", value);
        view.field("written by", format_args!("{}, number {number}", params.name(by)));
        view.list("compare-and-sets since", (swaps > 0).then_some(swaps));
    }
    view
}

pub(super) fn message(_: &Cap, message: &Message) -> MessageView {
    match message {
        Message::Request(_, None) => MessageView::labelled("get x"),
        Message::Request(_, Some(value))
        | Message::Response(_, Some(value))
        | Message::Mismatch(_, Some(value))
        | Message::Promise(_, Some(Proposal { value, .. }))
        | Message::State(_, Some(Version { value, .. }))
        | Message::Store(_, Some(Version { value, .. })) => {
            MessageView::labelled(format_args!("x={value}"))
        }
        Message::CompareAndSet(_, expected, value) => {
            MessageView::labelled(format_args!("x={value} if {expected}"))
        }
        Message::Accept(_, _, Proposal { ballot, value, .. }) => {
            MessageView::labelled(format_args!("ballot {ballot}: x={value}"))
        }
        Message::Prepare(_, _, ballot) | Message::Outbid(_, ballot) => {
            MessageView::labelled(format_args!("ballot {ballot}"))
        }
        _ => MessageView::default(),
    }
}
