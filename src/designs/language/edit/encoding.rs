//! Converts between typed edits and the fields of the released [`Edit`], which programs can also fill in themselves.
//!
//! Names have no spaces, dots or colons, and are told from keywords by their position. So any name is decoded as itself.

use std::fmt;

use pattern::tactics::Edit;

use super::{Callee, OperationPath, Rewrite, Target};
use crate::text::tree::{Isolation, Kind};

impl fmt::Display for Target<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Target::Edge { from, to } => write!(f, "edge {from} -> {to}"),
            Target::Block(kind, name) => write!(f, "{} {name}", kind.keyword()),
            Target::Operation(OperationPath { kind, block, broker, name }) => {
                let block = Target::Block(kind, block);
                match broker {
                    Some(broker) => write!(f, "{block} on {broker}.{name}"),
                    None if kind.is_load() => write!(f, "{block} do"),
                    None => write!(f, "{block} on {name}"),
                }
            }
            Target::Steps(path) => write!(f, "{}:", Target::Operation(path)),
        }
    }
}

impl<'a> Target<'a> {
    /// What an edit changes; `None` if its subject is malformed.
    pub fn decode(edit: &'a Edit) -> Option<Self> {
        let head = edit.subject.strip_suffix(':');
        let words: Vec<&str> = head.unwrap_or(&edit.subject).split(' ').collect();
        let (keyword, block, operation) = match words[..] {
            ["edge", from, _, to] => return Some(Target::Edge { from, to }),
            [keyword, name] => return Some(Target::Block(Kind::of(keyword)?, name)),
            [keyword, block, "do"] => (keyword, block, ""),
            [keyword, block, "on", operation] => (keyword, block, operation),
            _ => return None,
        };

        let event = Callee::decode(operation);
        let path = OperationPath {
            kind: Kind::of(keyword)?,
            block,
            broker: event.map(|event| event.block),
            name: event.map_or(operation, |event| event.operation),
        };
        Some(if head.is_some() { Target::Steps(path) } else { Target::Operation(path) })
    }
}

impl fmt::Display for Callee<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.block, self.operation)
    }
}

impl<'a> Callee<'a> {
    fn decode(word: &'a str) -> Option<Self> {
        word.split_once('.').map(|(block, operation)| Callee { block, operation })
    }
}

impl<'a> Rewrite<'a> {
    /// The key and the value of its edit.
    pub(super) fn encode(&self) -> (&'static str, String) {
        match self {
            Rewrite::Transaction { stores } => ("transaction", stores.join(" ")),
            Rewrite::Isolation(level) => ("isolation", level.word().into()),
            Rewrite::Conditional { store } => ("conditional", store.to_string()),
            Rewrite::Atomic { store } => ("atomic", store.to_string()),
            Rewrite::Outbox { store, event } => ("outbox", format!("{store} {event}")),
            Rewrite::Undo { call, compensation } => ("undo", format!("{call} {compensation}")),
            Rewrite::Invalidate { store, cache } => ("invalidate", format!("{store} {cache}")),
            Rewrite::Through { store, cache } => ("through", format!("{store} {cache}")),
            Rewrite::Primary { store } => ("primary", store.to_string()),
            Rewrite::Attempts(most) => ("attempts", most.to_string()),
            Rewrite::Catch => ("catch", String::new()),
            Rewrite::CallFirst(call) => ("call_first", call.to_string()),
            Rewrite::WriteFirst(call) => ("write_first", call.to_string()),
            Rewrite::UndoWrite { store } => ("undo_write", store.to_string()),
            Rewrite::Reserve { store } => ("reserve", store.to_string()),
            Rewrite::CallLast => ("call_last", String::new()),
            Rewrite::LockOrder => ("lock_order", String::new()),
            Rewrite::Shallow => ("shallow", String::new()),
        }
    }

    /// The rewrite that an edit of steps stands for.
    pub fn decode(edit: &'a Edit) -> Option<Self> {
        let words: Vec<&str> = edit.value.split(' ').collect();
        Some(match (edit.key.as_str(), &words[..]) {
            ("transaction", _) => Rewrite::Transaction { stores: words },
            ("isolation", &[word]) => {
                Rewrite::Isolation(*Isolation::ALL.iter().find(|level| level.word() == word)?)
            }
            ("conditional", &[store]) => Rewrite::Conditional { store },
            ("atomic", &[store]) => Rewrite::Atomic { store },
            ("outbox", &[store, event]) => Rewrite::Outbox { store, event: Callee::decode(event)? },
            ("undo", &[call, compensation]) => Rewrite::Undo {
                call: Callee::decode(call)?,
                compensation: Callee::decode(compensation)?,
            },
            ("invalidate", &[store, cache]) => Rewrite::Invalidate { store, cache },
            ("through", &[store, cache]) => Rewrite::Through { store, cache },
            ("primary", &[store]) => Rewrite::Primary { store },
            ("attempts", &[most]) => Rewrite::Attempts(most.parse().ok()?),
            ("catch", _) => Rewrite::Catch,
            ("call_first", &[call]) => Rewrite::CallFirst(Callee::decode(call)?),
            ("write_first", &[call]) => Rewrite::WriteFirst(Callee::decode(call)?),
            ("undo_write", &[store]) => Rewrite::UndoWrite { store },
            ("reserve", &[store]) => Rewrite::Reserve { store },
            ("call_last", _) => Rewrite::CallLast,
            ("lock_order", _) => Rewrite::LockOrder,
            ("shallow", _) => Rewrite::Shallow,
            _ => return None,
        })
    }
}
