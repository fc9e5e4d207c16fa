//! What a node's card and the inspector show.

use super::{Bully, Disk, Node, State};
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    node.state as u8
}

pub(super) fn node(params: &Bully, node: &Node, _: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node.leader.map(|leader| params.name(leader)) {
        Some(leader) => {
            common::fact!(view, "follows {leader}");
            view.field("follows", leader);
        }
        None if node.state == State::Follower => view.field("follows", "nobody"),
        None => {}
    }
    view.field("election messages sent", node.sent);
    common::facts::or(view, "follows nobody")
}
