//! What a replica's card and the inspector show.

use super::{Crdt, Disk, Input, Message, Node, Type};
use pattern::prelude::*;

/// A card shows only the length of a longer value.
const LETTERS_MAX: usize = 8;

pub(super) fn state(node: &Node) -> u8 {
    node.state as u8
}

pub(super) fn node(params: &Crdt, _: &Node, disk: &Disk) -> NodeView {
    self::disk(params, disk)
}

pub(super) fn disk(params: &Crdt, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    let value = disk.contents.value(params.data_type);
    if matches!(params.data_type, Type::GCounter | Type::PnCounter) {
        common::fact!(view, "count {value}");
        common::fact!(view, disk.done.len() => "own edit");
        view.list("entries", disk.contents.entries(params));
    } else if value.chars().count() > LETTERS_MAX {
        common::fact!(view, value.chars().count() => "letter");
    } else {
        common::fact!(view, if !value.is_empty(), "has “{value}”");
    }
    view.field("value", if value.is_empty() { "–" } else { &value });
    view.field("changes", disk.contents.known.in_words(&|id| params.name(id)));
    common::facts::or(view, "empty")
}

pub(super) fn message(params: &Crdt, message: &Message) -> MessageView {
    let (Message::State(contents) | Message::Merged(contents)) = message;
    let changes = contents.known.in_words(&|id| params.name(id));
    MessageView::new(contents.value(params.data_type), &[("changes", &changes)])
}

impl std::fmt::Display for Input {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Input::Increment => f.write_str("increment"),
            Input::Decrement => f.write_str("decrement"),
            Input::Add(letter) => write!(f, "add {letter}"),
            Input::Remove(letter) => write!(f, "remove {letter}"),
            Input::Write(letter) => write!(f, "write {letter}"),
            Input::Type(letter) => write!(f, "type {letter}"),
            Input::Erase => f.write_str("erase"),
        }
    }
}
