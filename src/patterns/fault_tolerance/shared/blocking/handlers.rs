//! The handlers of [`Node`] as `wiring!` calls them, with the context last.

use super::*;

pub(crate) fn boot<P: Blocking>(cx: &mut Context<P>) -> Node {
    Node::boot(cx)
}

pub(crate) fn on_message<P: Blocking>(
    node: &mut Node,
    from: NodeId,
    message: Message,
    cx: &mut Context<P>,
) {
    node.on_message(cx, from, message);
}

pub(crate) fn on_timer<P: Blocking>(node: &mut Node, timer: Timer, cx: &mut Context<P>) {
    node.on_timer(cx, timer);
}
