//! What the cards and the inspector show. Facts and badges are lines on a node's card; fields are in the inspector.

use super::{Disk, Keeping, Message, Node, Redlock, Stage, Working};
use common::lease::Lease;
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Master(None) => Keeping::Free as u8,
        Node::Master(Some(Lease { holder: Some(_), .. })) => Keeping::Locked as u8,
        Node::Master(Some(Lease { holder: None, .. })) => Keeping::Waiting as u8,
        Node::Client(Stage::Idle) => Working::Idle as u8,
        Node::Client(Stage::Acquiring(..)) => Working::Acquiring as u8,
        Node::Client(Stage::Delayed) => Working::Delayed as u8,
        Node::Client(Stage::Holder(..)) => Working::Holder as u8,
    }
}

pub(super) fn node(params: &Redlock, node: &Node, attempts: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Master(Some(Lease { holder: Some(attempt), until })) => {
            let client = params.name(attempt.client);
            common::fact!(view, "held by {client}");
            view.field("key", attempt.text(params));
            view.field("expires at", until);
        }
        Node::Master(Some(Lease { holder: None, until })) => view.field("waits until", until),
        Node::Master(None) => view.field("key", "none"),
        Node::Client(stage) => {
            view.field("attempts", attempts);
            if let Stage::Acquiring(_, agreed, _) | Stage::Holder(_, agreed) = stage {
                let (count, masters) = (agreed.len(), params.masters);
                let meaning = format_args!("{count} of {masters} masters have agreed");
                view.badge(format_args!("{count} of {masters} locks"), meaning);
                view.field("masters that agreed", count);
            }
            if let Stage::Holder(until, _) = stage {
                view.field("valid until", until);
            }
        }
    }
    common::facts::or(view, "no lock")
}

pub(super) fn message(params: &Redlock, message: &Message) -> MessageView {
    let (Message::Set(attempt)
    | Message::Agreed(attempt)
    | Message::Refused(attempt)
    | Message::Delete(attempt)) = message;
    MessageView::labelled(attempt.text(params))
}
