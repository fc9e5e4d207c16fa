//! The words for an edit in reports: its subject, its key and its value.

use std::fmt;

use super::{Callee, Edit, Effect, OperationPath, Rewrite, Setting, Target};
use crate::text::tree::Kind;

impl Edit {
    /// The edit of a setting of an edge or a block, from the words of a report. Tests write their edits like this.
    pub fn of_setting([subject, key, value]: [&str; 3]) -> Option<Edit> {
        let target = match subject.split(' ').collect::<Vec<_>>()[..] {
            ["edge", from, "->", to] => Target::Edge { from: from.into(), to: to.into() },
            [keyword, name] => Target::Block(Kind::of(keyword)?, name.into()),
            _ => return None,
        };
        let setting = Setting { key: key.into(), value: value.into() };
        Some(Edit::new(Effect::Set(target, setting), String::new()))
    }

    /// What it changes: `edge api -> pay`, `store orders`, or the steps of `service api on checkout:`.
    pub fn subject(&self) -> String {
        match &self.effect {
            Effect::Set(target, _) => target.to_string(),
            Effect::Rewrite(path, _) => format!("{path}:"),
            Effect::Traffic { load, .. } => format!("load {load}"),
            Effect::Alter { kind, block, .. } => format!("{} {block}", kind.keyword()),
        }
    }

    /// The setting and its value, or the kind of change and what that is about.
    pub fn key_and_value(&self) -> (&str, String) {
        match &self.effect {
            Effect::Set(_, Setting { key, value }) => (key, value.clone()),
            Effect::Rewrite(_, rewrite) => rewrite.words(),
            Effect::Traffic { percent, .. } => ("traffic", percent.to_string()),
            // Only experiments alter a block, and they word that themselves.
            Effect::Alter { .. } => ("alteration", String::new()),
        }
    }
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Target::Edge { from, to } => write!(f, "edge {from} -> {to}"),
            Target::Block(kind, name) => write!(f, "{} {name}", kind.keyword()),
            Target::Operation(path) => path.fmt(f),
        }
    }
}

impl fmt::Display for OperationPath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let OperationPath { kind, block, broker, name } = self;
        write!(f, "{} {block}", kind.keyword())?;
        match broker {
            Some(broker) => write!(f, " on {broker}.{name}"),
            None if kind.is_load() => f.write_str(" do"),
            None => write!(f, " on {name}"),
        }
    }
}

impl OperationPath {
    /// The operation with the name that the text and the model give it: `checkout`, or `events.placed` for a consumer.
    pub fn named(kind: Kind, block: &str, name: &str) -> Self {
        let (broker, name) = match name.split_once('.') {
            Some((broker, event)) => (Some(broker.into()), event),
            None => (None, name),
        };
        OperationPath { kind, block: block.into(), broker, name: name.into() }
    }
}

impl fmt::Display for Callee {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.block, self.operation)
    }
}

impl Rewrite {
    /// Its key and its value, as its edit and the profiles of products write them.
    pub fn words(&self) -> (&'static str, String) {
        match self {
            Rewrite::Transaction { stores } => ("transaction", stores.join(" ")),
            Rewrite::Conditional { store } => ("conditional", store.clone()),
            Rewrite::Atomic { store } => ("atomic", store.clone()),
            Rewrite::Outbox { store, event } => ("outbox", format!("{store} {event}")),
            Rewrite::Invalidate { store, cache } => ("invalidate", format!("{store} {cache}")),
            Rewrite::Primary { store } => ("primary", store.clone()),
            Rewrite::ReadBack { store } => ("read_back", store.clone()),
            Rewrite::CallFirst(call) => ("call_first", call.to_string()),
            Rewrite::ReadFirst { store } => ("read_first", store.clone()),
            Rewrite::LockOrder => ("lock_order", String::new()),
            Rewrite::Shallow => ("shallow", String::new()),
            Rewrite::Sweeper { store, age } => ("sweeper", format!("{store} {}", age.0)),
        }
    }
}
