//! What a replica's card and the inspector show.

use std::fmt;

use super::{Change, Disk, Eventual, Input, Message, Node};
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    node.state as u8
}

pub(super) fn node(params: &Eventual, _: &Node, disk: &Disk) -> NodeView {
    self::disk(params, disk)
}

pub(super) fn disk(params: &Eventual, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    let title = disk.title.map_or('–', |title| title.letter);
    common::fact!(view, disk.likes => "like");
    common::fact!(view, if disk.title.is_some(), "title {title}");
    view.field("likes", disk.likes);
    view.field("title", title);
    if let Some(title) = disk.title {
        view.field("title written at", title.at);
    }
    view.field("changes", disk.operations.vector().in_words(&|id| params.name(id)));
    view
}

pub(super) fn message(params: &Eventual, message: &Message) -> MessageView {
    match message {
        Message::Change(change) => MessageView::labelled(change.what),
        Message::Applied(has) | Message::Ask(has) => {
            MessageView::labelled(format_args!("has {}", has.in_words(&|id| params.name(id))))
        }
        Message::Missed(changes) => {
            MessageView::labelled(join(changes.iter().map(|change| change.what), ", "))
        }
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Change::Like => f.write_str("like"),
            Change::Title(letter, at) => write!(f, "title {letter} at {at}"),
        }
    }
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Like => f.write_str("like"),
            Input::Title(letter) => write!(f, "title {letter}"),
        }
    }
}
