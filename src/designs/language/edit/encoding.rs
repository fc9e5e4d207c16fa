//! An edit as four words, which reports show and web workers exchange: subject, key, value and text.
//!
//! Names have no spaces, dots or colons, and are told from keywords by their position. So any name is decoded as itself.

use std::fmt;

use kernel::time::Duration;

use super::{Alteration, Callee, Edit, Effect, OperationPath, Rewrite, Setting, Target};
use crate::text::tree::Kind;

/// The keys of the edits of a block that are not settings.
const TRAFFIC: &str = "traffic";
const ALTERATION: &str = "alteration";

impl Edit {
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
            Effect::Traffic { percent, .. } => (TRAFFIC, percent.to_string()),
            Effect::Alter { alteration, .. } => (ALTERATION, alteration.encode()),
        }
    }
}

impl From<Edit> for [String; 4] {
    fn from(edit: Edit) -> [String; 4] {
        let (key, value) = edit.key_and_value();
        [edit.subject(), key.into(), value, edit.text]
    }
}

impl TryFrom<[String; 4]> for Edit {
    type Error = &'static str;

    fn try_from([subject, key, value, text]: [String; 4]) -> Result<Edit, Self::Error> {
        let effect = decode(&subject, &key, &value).ok_or("These words are not an edit")?;
        Ok(Edit { effect, text })
    }
}

fn decode(subject: &str, key: &str, value: &str) -> Option<Effect> {
    let head = subject.strip_suffix(':');
    Some(match (Target::decode(head.unwrap_or(subject))?, key) {
        (Target::Operation(path), _) if head.is_some() => {
            Effect::Rewrite(path, Rewrite::decode(key, value)?)
        }
        // A balancer has a setting with this key.
        (Target::Block(Kind::Load, load), TRAFFIC) => {
            Effect::Traffic { load, percent: value.parse().ok()? }
        }
        (Target::Block(kind, block), ALTERATION) => {
            Effect::Alter { kind, block, alteration: Alteration::decode(value)? }
        }
        (target, _) => Effect::Set(target, Setting { key: key.into(), value: value.into() }),
    })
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

impl Target {
    fn decode(subject: &str) -> Option<Self> {
        let operation = |keyword, block, name| {
            Some(Target::Operation(OperationPath::named(Kind::of(keyword)?, block, name)))
        };
        match subject.split(' ').collect::<Vec<_>>()[..] {
            ["edge", from, _, to] => Some(Target::Edge { from: from.into(), to: to.into() }),
            [keyword, name] => Some(Target::Block(Kind::of(keyword)?, name.into())),
            [keyword, block, "do"] => operation(keyword, block, ""),
            [keyword, block, "on", name] => operation(keyword, block, name),
            _ => None,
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
        let (broker, name) = match Callee::decode(name) {
            Some(event) => (Some(event.block), event.operation),
            None => (None, name.into()),
        };
        OperationPath { kind, block: block.into(), broker, name }
    }
}

impl fmt::Display for Callee {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.block, self.operation)
    }
}

impl Callee {
    fn decode(word: &str) -> Option<Self> {
        let (block, operation) = word.split_once('.')?;
        Some(Callee { block: block.into(), operation: operation.into() })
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

    fn decode(key: &str, value: &str) -> Option<Self> {
        let words: Vec<&str> = value.split(' ').collect();
        Some(match (key, &words[..]) {
            ("transaction", _) => {
                Rewrite::Transaction { stores: words.iter().copied().map(String::from).collect() }
            }
            ("conditional", &[store]) => Rewrite::Conditional { store: store.into() },
            ("atomic", &[store]) => Rewrite::Atomic { store: store.into() },
            ("outbox", &[store, event]) => {
                Rewrite::Outbox { store: store.into(), event: Callee::decode(event)? }
            }
            ("invalidate", &[store, cache]) => {
                Rewrite::Invalidate { store: store.into(), cache: cache.into() }
            }
            ("primary", &[store]) => Rewrite::Primary { store: store.into() },
            ("read_back", &[store]) => Rewrite::ReadBack { store: store.into() },
            ("call_first", &[call]) => Rewrite::CallFirst(Callee::decode(call)?),
            ("read_first", &[store]) => Rewrite::ReadFirst { store: store.into() },
            ("lock_order", _) => Rewrite::LockOrder,
            ("shallow", _) => Rewrite::Shallow,
            ("sweeper", &[store, micros]) => {
                Rewrite::Sweeper { store: store.into(), age: Duration(micros.parse().ok()?) }
            }
            _ => return None,
        })
    }
}

impl Alteration {
    fn encode(&self) -> String {
        match self {
            Alteration::SingleCall(callee) => format!("single-call {callee}"),
            Alteration::NoFail => "no-fail".into(),
            Alteration::NoReject => "no-reject".into(),
            Alteration::NoCrash => "no-crash".into(),
            Alteration::NoLocks => "no-locks".into(),
            Alteration::NoWork => "no-work".into(),
            Alteration::LastingLeases => "lasting-leases".into(),
            Alteration::NoMarker(store) => format!("no-marker {store}"),
            Alteration::Rewrite(rewrite) => {
                let (key, value) = rewrite.words();
                format!("{key} {value}")
            }
        }
    }

    fn decode(value: &str) -> Option<Self> {
        Some(match value.split(' ').collect::<Vec<_>>()[..] {
            ["single-call", callee] => Alteration::SingleCall(callee.into()),
            ["no-fail"] => Alteration::NoFail,
            ["no-reject"] => Alteration::NoReject,
            ["no-crash"] => Alteration::NoCrash,
            ["no-locks"] => Alteration::NoLocks,
            ["no-work"] => Alteration::NoWork,
            ["lasting-leases"] => Alteration::LastingLeases,
            ["no-marker", store] => Alteration::NoMarker(store.into()),
            [key, ref words @ ..] => Alteration::Rewrite(Rewrite::decode(key, &words.join(" "))?),
            [] => return None,
        })
    }
}
