//! The edits of repairs: a setting gets another value, or the steps of an operation are rewritten.
//!
//! Code decides by the [`Effect`] of an [`Edit`]. Its words are for reports, and only `wording` writes them.

mod adviser;
mod alteration;
mod apply;
mod locks;
mod steps;
mod wording;

#[cfg(test)]
mod tests;

pub use adviser::{Adviser, Concern, Cure, Evidence, Problem, Size, Trouble};
pub use alteration::Alteration;
pub use apply::apply;
pub(crate) use apply::edge;
pub use steps::uses;

use kernel::time::Duration;
use serde::{Deserialize, Serialize};

use crate::editor::forms::assign;
use crate::text::settings::Settings;
use crate::text::tree::{Block, Call, Kind, Operation, Tree};

/// A change of one setting or of some steps. It names what it changes, so that edits can be combined in any order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Edit {
    pub effect: Effect,
    /// What readers see after the subject: `bulkhead=24`, or some words about the steps.
    pub text: String,
}

/// What an edit does to a design.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Effect {
    Set(Target, Setting),
    Rewrite(OperationPath, Rewrite),
    /// A load gets this percentage of its rates, or of its users.
    Traffic {
        load: String,
        percent: u64,
    },
    /// All operations of a block are altered, for an experiment of `why`.
    Alter {
        kind: Kind,
        block: String,
        alteration: Alteration,
    },
}

/// What has settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Target {
    Edge { from: String, to: String },
    Block(Kind, String),
    Operation(OperationPath),
}

/// A key with its new value, as it would be written. An empty value restores the default, and `on` sets a flag.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Setting {
    pub key: String,
    pub value: String,
}

/// Where an operation is declared.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OperationPath {
    kind: Kind,
    pub block: String,
    /// The broker, if it consumes events.
    broker: Option<String>,
    /// Empty for the `do` of a load.
    pub name: String,
}

/// An operation that a step calls, or an event that it publishes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Callee {
    pub block: String,
    pub operation: String,
}

/// A change to the steps of an operation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Rewrite {
    Transaction {
        stores: Vec<String>,
    },
    Conditional {
        store: String,
    },
    Atomic {
        store: String,
    },
    Outbox {
        store: String,
        event: Callee,
    },
    Invalidate {
        store: String,
        cache: String,
    },
    Primary {
        store: String,
    },
    ReadBack {
        store: String,
    },
    CallFirst(Callee),
    ReadFirst {
        store: String,
    },
    LockOrder,
    Shallow,
    /// Also adds a cron job, which completes the requests that are unfinished this long after their write.
    Sweeper {
        store: String,
        #[serde(with = "DurationDef")]
        age: Duration,
    },
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "Duration")]
struct DurationDef(u64);

impl Edit {
    pub fn new(effect: Effect, text: String) -> Edit {
        Edit { effect, text }
    }

    /// The caller, the callee and the setting, if it changes an edge.
    pub fn of_edge(&self) -> Option<(&str, &str, &Setting)> {
        let Effect::Set(Target::Edge { from, to }, setting) = &self.effect else { return None };
        Some((from, to, setting))
    }

    /// Whether it changes steps, and not a setting.
    pub fn changes_steps(&self) -> bool {
        matches!(self.effect, Effect::Rewrite(..))
    }

    /// Whether both set the same key of the same target, or else have the same effect.
    pub fn overlaps(&self, other: &Edit) -> bool {
        match (&self.effect, &other.effect) {
            (Effect::Set(target, setting), Effect::Set(other_target, other_setting)) => {
                target == other_target && setting.key == other_setting.key
            }
            (effect, other_effect) => effect == other_effect,
        }
    }
}

impl OperationPath {
    pub fn of(block: &Block, operation: &Operation) -> Self {
        OperationPath {
            kind: block.kind,
            block: block.name.text.clone(),
            broker: operation.broker.as_ref().map(|broker| broker.text.clone()),
            name: operation.name.text.clone(),
        }
    }

    /// Its block and its declaration.
    pub fn find<'a>(&self, tree: &'a Tree) -> Option<(&'a Block, &'a Operation)> {
        let block = tree.block(&self.block)?;
        let is_meant = |operation: &&Operation| OperationPath::of(block, operation) == *self;
        Some((block, block.operations.iter().find(is_meant)?))
    }
}

impl Callee {
    pub fn of(call: &Call) -> Self {
        Callee { block: call.block.text.clone(), operation: call.operation.text.clone() }
    }
}

/// The edit that gives a key a value; `None` if the key has it already, or cannot have it.
pub fn setting(target: Target, settings: &Settings, key: &str, value: &str) -> Option<Edit> {
    let written = |settings: &Settings| settings.find(key).map(|found| found.printed());
    let mut changed = settings.clone();
    assign(&mut changed, key, value).ok()?;
    let text = match value {
        "" => format!("without {key}"),
        "on" => key.into(),
        _ => format!("{key}={}", written(&changed).as_deref().unwrap_or(value)),
    };
    let effect = Effect::Set(target, Setting { key: key.into(), value: value.into() });
    (written(&changed) != written(settings)).then(|| Edit::new(effect, text))
}

/// The keys that a design gives itself, each with what has it.
pub(crate) fn written(tree: &Tree) -> Vec<(Target, &'static str)> {
    let mut all = Vec::new();
    let mut add = |target: Target, settings: &Settings| {
        all.extend(settings.given.iter().map(|given| (target.clone(), given.spec.about.key)));
    };
    for block in &tree.blocks {
        add(Target::Block(block.kind, block.name.text.clone()), &block.settings);
        for operation in &block.operations {
            add(Target::Operation(OperationPath::of(block, operation)), &operation.settings);
        }
    }
    for edge in &tree.edges {
        add(
            Target::Edge { from: edge.from.text.clone(), to: edge.to.text.clone() },
            &edge.settings,
        );
    }
    all
}

/// The edit of an operation's steps, if the rewrite finds something to change.
pub fn rewrite(block: &Block, operation: &Operation, rewrite: &Rewrite) -> Option<Edit> {
    let text = steps::rewrite(&mut operation.steps.clone(), rewrite)?;
    Some(Edit::new(Effect::Rewrite(OperationPath::of(block, operation), rewrite.clone()), text))
}

/// The edit that gives a load this percentage of its rates, or of its users.
pub fn traffic(load: &str, percent: u64) -> Edit {
    let effect = Effect::Traffic { load: load.into(), percent };
    Edit::new(effect, format!("at {percent}% of its traffic"))
}
