//! The edits of repairs: a setting gets another value, or the steps of an operation are rewritten.
//!
//! Tactics describe an edit with a [`Target`], and a setting or a [`Rewrite`]. It travels as an [`Edit`], whose string
//! fields are released, in the library and as JSON. Only `encoding` knows what is in those strings. An [`Alteration`]
//! travels the same way, for an experiment of `why`.

mod adviser;
mod alteration;
mod apply;
mod encoding;
mod locks;
mod steps;

#[cfg(test)]
mod tests;

pub use adviser::{Advice, Adviser, Appraisal, Approach, Hazard, Price};
pub use alteration::Alteration;
pub use apply::apply;
pub use locks::calls_under_lock;
pub use steps::uses;

use pattern::tactics::Edit;

use crate::editor::forms::assign;
use crate::text::settings::Settings;
use crate::text::tree::{Block, Call, Isolation, Kind, Operation, Step, Tree};
use crate::text::values;

/// The key of the edit that scales the requests of a load. It is no setting.
const TRAFFIC: &str = "traffic";

/// What an edit changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target<'a> {
    /// The settings of an edge.
    Edge { from: &'a str, to: &'a str },
    /// The settings of a block.
    Block(Kind, &'a str),
    /// The settings of an operation.
    Operation(OperationPath<'a>),
    /// The steps of an operation.
    Steps(OperationPath<'a>),
}

/// Where an operation is declared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OperationPath<'a> {
    kind: Kind,
    block: &'a str,
    /// The broker, if it consumes events.
    broker: Option<&'a str>,
    /// Empty for the `do` of a load.
    name: &'a str,
}

/// An operation that a step calls, or an event that it publishes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Callee<'a> {
    pub block: &'a str,
    pub operation: &'a str,
}

/// A change to the steps of an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Rewrite<'a> {
    Transaction { stores: Vec<&'a str> },
    Isolation(Isolation),
    Conditional { store: &'a str },
    Atomic { store: &'a str },
    Outbox { store: &'a str, event: Callee<'a> },
    Undo { call: Callee<'a>, compensation: Callee<'a> },
    Invalidate { store: &'a str, cache: &'a str },
    Through { store: &'a str, cache: &'a str },
    Primary { store: &'a str },
    Attempts(u16),
    Catch,
    CallFirst(Callee<'a>),
    WriteFirst(Callee<'a>),
    UndoWrite { store: &'a str },
    Reserve { store: &'a str },
    CallLast,
    LockOrder,
    Shallow,
}

impl<'a> OperationPath<'a> {
    pub fn of(block: &'a Block, operation: &'a Operation) -> Self {
        OperationPath {
            kind: block.kind,
            block: &block.name.text,
            broker: operation.broker.as_ref().map(|broker| broker.text.as_str()),
            name: &operation.name.text,
        }
    }

    /// The name of its block.
    pub fn block(self) -> &'a str {
        self.block
    }

    /// Its block and its declaration.
    pub fn find(self, tree: &Tree) -> Option<(&Block, &Operation)> {
        let block = tree.block(self.block)?;
        let is_meant = |operation: &&Operation| OperationPath::of(block, operation) == self;
        Some((block, block.operations.iter().find(is_meant)?))
    }
}

impl<'a> Callee<'a> {
    pub fn of(call: &'a Call) -> Self {
        Callee { block: &call.block.text, operation: &call.operation.text }
    }
}

/// The edit that gives a key a value; `None` if the key has it already, or cannot have it.
pub fn setting(target: Target, settings: &Settings, key: &str, value: &str) -> Option<Edit> {
    let written =
        |settings: &Settings| settings.find(key).map(|it| values::print(it.spec.syntax, &it.value));
    let mut changed = settings.clone();
    assign(&mut changed, key, value).ok()?;
    let text = match value {
        "" => format!("without {key}"),
        "on" => key.into(),
        _ => format!("{key}={}", written(&changed).as_deref().unwrap_or(value)),
    };
    let edit = Edit { subject: target.to_string(), key: key.into(), value: value.into(), text };
    (written(&changed) != written(settings)).then_some(edit)
}

/// The edit of an operation's steps, if the rewrite finds something to change.
pub fn rewrite(block: &Block, operation: &Operation, rewrite: &Rewrite) -> Option<Edit> {
    let text = steps::rewrite(&mut operation.steps.clone(), rewrite)?;
    let subject = Target::Steps(OperationPath::of(block, operation)).to_string();
    let (key, value) = rewrite.encode();
    Some(Edit { subject, key: key.into(), value, text })
}

/// Whether an edit changes steps, and not a setting.
pub fn changes_steps(edit: &Edit) -> bool {
    matches!(Target::decode(edit), Some(Target::Steps(_)))
}

/// The steps of an operation after a rewrite, if that finds something to change.
pub fn rewritten(operation: &Operation, rewrite: &Rewrite) -> Option<Vec<Step>> {
    let mut steps = operation.steps.clone();
    steps::rewrite(&mut steps, rewrite).map(|_| steps)
}

/// The edit that gives a load this percentage of its rates, or of its users.
pub fn traffic(load: &str, percent: u64) -> Edit {
    let subject = Target::Block(Kind::Load, load).to_string();
    let text = format!("at {percent}% of its traffic");
    Edit { subject, key: TRAFFIC.into(), value: percent.to_string(), text }
}

/// What an edit decides. Of two edits with the same place, the later one replaces the other. An operation can have a
/// rewrite of one kind for each of its calls and stores.
pub fn place(edit: &Edit) -> [&str; 3] {
    let object = match Rewrite::decode(edit).filter(|_| changes_steps(edit)) {
        None | Some(Rewrite::Isolation(_) | Rewrite::Attempts(_)) => "",
        Some(Rewrite::Undo { .. }) => edit.value.split(' ').next().unwrap_or_default(),
        Some(_) => &edit.value,
    };
    [&edit.subject, &edit.key, object]
}
