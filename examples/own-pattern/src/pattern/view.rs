//! What the cards of nodes and the inspector show.

use super::{Disk, Message, Phase, TokenRing};
use faultline::prelude::*;

pub(super) fn state(phase: &Phase) -> u8 {
    *phase as u8
}

pub(super) fn node(_: &TokenRing, _: &Phase, disk: &Disk) -> NodeView {
    let sequence = disk.sequence;
    let mut view = NodeView::default();
    view.badge(format_args!("handover {sequence}"), format_args!("has seen handover {sequence}"));
    view.field("sequence", sequence);
    view
}

pub(super) fn message(_: &TokenRing, message: &Message) -> MessageView {
    let (Message::Token(sequence) | Message::Ack(sequence)) = message;
    MessageView::labelled(format_args!("#{sequence}"))
}
