//! What the cards and the inspector show. Facts and badges are lines on a node's card; fields are in the inspector.

use super::protocol::Pending;
use super::{Disk, Message, Node, SplitBrain, Write};
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    node.state as u8
}

pub(super) fn node(params: &SplitBrain, node: &Node, stored: &Disk) -> NodeView {
    let mut view = disk(params, stored);
    let reachable = node.reachable;
    common::fact!(view, "sees {reachable}/{}", params.nodes);
    view.field("reaches", format_args!("{reachable} of {}, including itself", params.nodes));
    if let Some(Pending { write, votes }) = node.pending {
        view.field("writes", format_args!("{write}, stored by {}", votes.len()));
    }
    view
}

pub(super) fn disk(_: &SplitBrain, disk: &Disk) -> NodeView {
    let Disk { committed, stored, .. } = *disk;
    let mut view = NodeView::default();
    if committed.version > 0 {
        let meaning = format_args!("knows {committed} to be committed");
        view.badge(format_args!("value {}", committed.value), meaning);
    }
    view.field("committed", committed);
    view.field("stored", stored);
    view
}

pub(super) fn message(_: &SplitBrain, message: &Message) -> MessageView {
    let (Message::Beat(write)
    | Message::Store(write)
    | Message::Stored(write)
    | Message::Refused(write)) = message;
    MessageView::labelled(write)
}

/// `v3=21`.
impl std::fmt::Display for Write {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.version {
            0 => f.write_str("nothing"),
            version => write!(f, "v{version}={}", self.value),
        }
    }
}
