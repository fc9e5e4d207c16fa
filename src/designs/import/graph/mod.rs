//! A system as the readers describe it: components, and arrows between them.
//!
//! An arrow says only that one component uses another. A reader that knows what happens in which order writes
//! [`Operation`]s with steps instead, or as well.

mod evidence;
mod merge;
mod operation;
mod setting;
mod stated;

use std::collections::BTreeMap;
use std::fmt::Display;

use kernel::action::Ppm;
use kernel::lists::PushNew;
use kernel::time::Duration;
use language::keys::{self, Key};
use language::quantity::{Autoscale, Rate};

use crate::connection::ArrowKind;
use crate::kind::{Guess, Kind};
use crate::names::one_line;
use crate::place::{Place, Places};

pub use evidence::{Access, Build, Probe, Program, Volatile};
pub use merge::merge;
pub use operation::{Act, Call, Operation, Step, Target, fails, raises, visit};
pub use setting::{Setting, Settings};
pub use stated::Stated;

/// The maximum number of components that are read.
pub const MAX_COMPONENTS: usize = 1_000;
/// The maximum number of arrows that are read.
pub const MAX_ARROWS: usize = 4_000;

/// Components and arrows.
#[derive(Default)]
pub struct Graph {
    pub title: String,
    /// What the absolute paths of the files have in common, which the design leaves out.
    pub folder: String,
    pub components: Vec<Component>,
    pub arrows: Vec<Arrow>,
    /// For a component and one whose address it has: the keys of these settings.
    pub mentions: BTreeMap<(usize, usize), Vec<String>>,
    /// The keys of the settings whose addresses are taken for no calls.
    pub ignored_settings: Vec<String>,
    /// What the user says about arrows.
    pub corrections: Vec<Correction>,
    /// The regions that settings name, each with its number of zones. The first is the default.
    pub regions: Vec<(String, u16)>,
    /// The one-way network latency, if it is known.
    pub network: Option<Duration>,
    pub remarks: Vec<String>,
    /// The choices that [`crate::Report`] offers.
    pub diagrams: Vec<String>,
    pub diagram: Option<usize>,
    pub profiles: Vec<String>,
    /// Whether components or arrows beyond the limits were given.
    pub is_too_large: bool,
}

/// A component of a system.
#[derive(Clone, Default)]
pub struct Component {
    /// What identifies it in its file.
    pub id: String,
    /// Its name for people. What follows the first line explains it.
    pub label: String,
    /// What other files may call it: host names, or its product.
    pub aliases: Vec<String>,
    pub guess: Guess,
    pub stated: Stated,
    /// Whether the system has no such nodes, as far as the files say.
    pub is_invented: bool,
    /// Phrases for the comment on its line, such as guesses about its settings.
    pub notes: Vec<String>,
    /// What it runs, if it is a container.
    pub program: Option<Program>,
    /// Whether it comes from Kubernetes manifests.
    pub is_in_cluster: bool,
    /// Whether a diagram has regions, and draws it in none of them.
    pub is_outside_regions: bool,
    pub replicas: Option<u16>,
    pub autoscale: Option<Autoscale>,
    /// Whether it can be called from outside.
    pub is_exposed: bool,
    /// How often a scheduler starts it.
    pub period: Option<Duration>,
    /// How many requests it sends as a load.
    pub rate: Option<Rate>,
    /// The time between these requests, if it is always the same.
    pub interval: Option<Duration>,
    /// Further settings of its block. Those that its final kind lacks are dropped.
    pub settings: Settings,
    pub places: Places,
    /// The settings of all edges to it.
    pub inbound: Policy,
    /// A load has one, without a name. Those of stores, caches and brokers only have work and errors.
    pub operations: Vec<Operation>,

    // The others are for `complete` to set.
    /// Its name in the design, and for corrections. A reader sets it if its file comes from a design.
    pub name: String,
    /// The name of its block, if that stands for numbered siblings.
    pub block_name: Option<String>,
    /// The component whose block stands for this one too.
    pub part_of: Option<usize>,
    /// Whether it is in no file.
    pub is_added: bool,
}

/// Settings of an edge.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Policy {
    /// The timeout of each attempt.
    pub timeout: Option<Duration>,
    /// The deadline of all attempts together.
    pub deadline: Option<Duration>,
    /// The others, which are only printed.
    pub settings: Settings,
    pub places: Places,
    /// Whether a file gives the number of retries, which may be none.
    pub states_retries: bool,
    /// Whether another policy may be the one that applies.
    pub has_rival: bool,
    /// Where they come from: `VirtualService reviews`.
    pub why: String,
}

/// An arrow from a component to another.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Arrow {
    pub from: usize,
    pub to: usize,
    pub label: String,
    pub meaning: Meaning,
    pub stated: Stated,
    /// Why it is there, if that is a guess: a phrase that can follow "because".
    pub why: String,
    /// Its weight among the arrows from a router; 1 by default.
    pub weight: Option<u32>,
    /// Of the arrows from a component that have the same number here, each request follows one, by their weights.
    pub choice: Option<usize>,
    /// The share of its requests that a router has checked at the end, before it passes them on.
    pub check: Option<Ppm>,
    /// Unless it is empty, it replaces [`Component::inbound`].
    pub policy: Policy,
    /// Whether its start waits for its end to be started, which need not mean a call.
    pub is_awaited: bool,
    /// Whether its start goes on if the call fails.
    pub is_optional: bool,
    /// Whether it is drawn with a head at both ends, or at neither.
    pub is_undirected: bool,
    /// If there are any, its start follows it only after a call of one of these components has failed.
    pub standby_for: Vec<usize>,
    /// The consumer group that its start shares with others.
    pub group: Option<String>,
}

/// What the user says about the arrow from a component to another.
#[derive(Clone, Copy)]
pub struct Correction {
    pub from: usize,
    pub to: usize,
    pub kind: ArrowKind,
    /// Whether it comes from an earlier import, so that it may no longer apply.
    pub is_earlier: bool,
}

/// What an arrow says about its start.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Meaning {
    /// It calls the end, or data flows there, as in a diagram.
    #[default]
    Unknown,
    /// It is a client of the end. With a broker, it may be a producer or a consumer.
    Uses,
    /// It calls the end without waiting, or publishes to it.
    Sends,
    /// It consumes the events of the end.
    Consumes,
    /// The end is another replica of it.
    Replicates,
}

impl Policy {
    /// Sets what a file states, in place of any earlier value.
    pub fn state<T>(&mut self, key: Key<T>, value: impl Display, place: Place) {
        self.states_retries |= key.name == keys::RETRIES.name;
        self.settings.insert(0, Setting::new(key, value));
        self.places.set(key, place);
    }

    pub fn number(&self, key: Key<u16>) -> Option<u16> {
        self.settings.iter().find(|setting| setting.is(key))?.value.parse().ok()
    }

    /// Adds a phrase to its reasons.
    pub fn explain(&mut self, phrase: &str) {
        self.why += if self.why.is_empty() || phrase.is_empty() { "" } else { "; " };
        self.why += phrase;
    }

    /// Whether it sets nothing.
    pub fn is_empty(&self) -> bool {
        self.has_effect_of(&Policy::default())
    }

    /// Whether it sets the same as another, for whatever reason.
    pub fn has_effect_of(&self, other: &Policy) -> bool {
        self.timeout == other.timeout
            && self.deadline == other.deadline
            && self.settings == other.settings
    }
}

impl Arrow {
    /// An arrow without a label.
    pub fn new(from: usize, to: usize, meaning: Meaning) -> Arrow {
        Arrow { from, to, meaning, ..Arrow::default() }
    }
}

impl Component {
    /// A service that is known only by its id.
    pub fn new(id: &str) -> Component {
        Component { id: id.into(), label: id.into(), ..Component::default() }
    }

    /// Its name in remarks.
    pub fn title(&self) -> String {
        let line = self.label.lines().chain([&*self.id]).find(|line| !line.trim().is_empty());
        one_line(line.unwrap_or_default(), language::limits::NAME)
    }

    /// The note for a component that resembles this one. It is withdrawn if the two become one block.
    pub fn no_replica_note(&self) -> String {
        format!("guess: it is no replica of {}", self.title())
    }

    /// Makes a cache a store in memory, since the nodes of a cache are shards.
    pub fn keep_replicas(&mut self) {
        self.guess.kind = Kind::Store;
        self.set(keys::STORAGE, "memory");
        self.note("guess: a store in memory, since a cache has no replicas");
    }

    /// Adds a phrase to the comment on its line.
    pub fn note(&mut self, phrase: impl Into<String>) {
        self.notes.push(phrase.into());
    }

    pub fn note_once(&mut self, phrase: &str) {
        if self.notes.iter().all(|known| known != phrase) {
            self.note(phrase);
        }
    }

    /// Adds a setting. If it has that one already, the earlier value counts.
    pub fn set<T>(&mut self, key: Key<T>, value: impl Display) {
        self.settings.push(Setting::new(key, value));
    }

    /// Adds a setting that a file states.
    pub fn state<T>(&mut self, key: Key<T>, value: impl Display, place: Place) {
        self.set(key, value);
        self.places.set(key, place);
    }

    /// The value of one of its settings.
    pub fn setting<T>(&self, key: Key<T>) -> Option<&str> {
        self.settings.iter().find(|setting| setting.is(key)).map(|setting| setting.value.as_str())
    }

    /// The outermost steps of all its operations.
    pub fn steps(&self) -> impl Iterator<Item = &Step> {
        self.operations.iter().flat_map(|operation| &operation.steps)
    }

    /// The name of its block.
    pub fn block(&self) -> &str {
        self.block_name.as_ref().unwrap_or(&self.name)
    }

    /// Whether it has a block of its own in the design.
    pub fn is_block(&self) -> bool {
        self.guess.kind != Kind::Omitted && self.part_of.is_none()
    }
}

impl Graph {
    /// The index of the component with this id.
    pub fn find(&self, id: &str) -> Option<usize> {
        self.components.iter().position(|component| component.id == id)
    }

    /// The index of the component with this id, which is created on first use.
    pub fn component(&mut self, id: &str) -> usize {
        self.find(id).unwrap_or_else(|| {
            self.is_too_large |= self.components.len() >= MAX_COMPONENTS;
            if self.components.len() < MAX_COMPONENTS {
                self.components.push(Component::new(id));
            }
            self.components.len() - 1
        })
    }

    /// Adds an arrow, unless there is one that says the same.
    pub fn connect(&mut self, arrow: Arrow) {
        let is_same = |it: &Arrow| {
            (it.from, it.to, it.meaning) == (arrow.from, arrow.to, arrow.meaning)
                && it.label == arrow.label
                && it.choice == arrow.choice
                && it.standby_for == arrow.standby_for
        };
        if self.arrows.len() >= MAX_ARROWS {
            self.is_too_large = true;
        } else if let Some(known) = self.arrows.iter().position(is_same) {
            self.arrows[known].stated.extend(arrow.stated);
        } else {
            self.arrows.push(arrow);
        }
    }

    /// Adds a remark, once.
    pub fn remark(&mut self, sentence: String) {
        self.remarks.push_new(one_line(&sentence, usize::MAX));
    }

    /// Adds one remark for all items, if there are any.
    pub fn list(&mut self, head: &str, items: impl IntoIterator<Item = impl AsRef<str>>) {
        let items: Vec<String> = items.into_iter().map(|it| it.as_ref().into()).collect();
        if !items.is_empty() {
            self.remark(format!("{head}: {}", items.join(", ")));
        }
    }

    /// What a component is taken for so far.
    pub fn kind(&self, component: usize) -> Kind {
        self.components[component].guess.kind
    }

    pub fn title(&self, component: usize) -> String {
        self.components[component].title()
    }

    pub fn is_block(&self, component: usize) -> bool {
        self.components[component].is_block()
    }

    /// What the files say about an edge: the policy of its arrow, or else that of its end.
    pub fn policy(&self, from: usize, to: usize) -> &Policy {
        let mut own = self.from(from).filter(|arrow| arrow.to == to).map(|arrow| &arrow.policy);
        own.find(|policy| **policy != Policy::default()).unwrap_or(&self.components[to].inbound)
    }

    /// Whether a component goes on if its calls of another fail.
    pub fn is_optional(&self, from: usize, to: usize) -> bool {
        self.from(from).any(|arrow| arrow.to == to && arrow.is_optional)
    }

    /// Whether the user has given an arrow this kind.
    pub fn is_corrected(&self, from: usize, to: usize, kind: ArrowKind) -> bool {
        self.corrections.iter().any(|known| (known.from, known.to, known.kind) == (from, to, kind))
    }

    /// The indexes of the components that have blocks.
    pub fn blocks(&self) -> Vec<usize> {
        (0..self.components.len()).filter(|it| self.components[*it].is_block()).collect()
    }

    /// The arrows that start at a component.
    pub fn from(&self, component: usize) -> impl Iterator<Item = &Arrow> {
        self.arrows.iter().filter(move |arrow| arrow.from == component)
    }

    /// The arrows that start or end at a component.
    pub fn at(&self, component: usize) -> impl Iterator<Item = &Arrow> {
        self.arrows.iter().filter(move |arrow| arrow.from == component || arrow.to == component)
    }

    /// The arrows that end at a component.
    pub fn to(&self, component: usize) -> impl Iterator<Item = &Arrow> {
        self.arrows.iter().filter(move |arrow| arrow.to == component)
    }
}
