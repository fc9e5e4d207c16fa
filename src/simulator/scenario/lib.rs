//! Scenarios: the only data that Faultline saves and shares.
//!
//! A [`Scenario`] has a pattern, everything that determines its run, and notes. `script` parses it
//! from text and `print` writes it, for files, documentation and tests. A [`link`] encodes it in a
//! URL. Records, frames and pictures follow from the scenario, so they are never stored.
//!
//! ```text
//! faultline 1
//! title Split brain: the minority leader cannot commit
//! pattern raft nodes=5 election_timeout=150..300ms
//! without durable-vote
//! network latency=10..20ms loss=0.5%
//! seed k3f9
//! name n0 payments
//! at 0.8s  input n0 put x=1
//! at 1.2s  partition n0 n1 | n2 n3 n4
//! at 1.3s  note n0 Still believes it leads term 1
//! at 3s    heal
//! until 6s
//! ```
//!
//! The end can be a condition, `until n0 is Leader or 10s`: see [`run::condition`].
//!
//! Branches can follow the trunk. Each lists its own actions and notes, and the header lines that
//! differ:
//!
//! ```text
//! branch No heal from 2s
//! at 2.5s  crash n0
//! until 8s
//! branch Smallest counter-example from 0s
//! pattern raft nodes=3
//! seed 17
//! at 1s    crash n0
//! ```
//!
//! A design can have options and questions instead: see [`proposal`].
//!
//! Parsing any text gives either a scenario within the limits, or its errors, each with a line and a
//! column. This crate reads no files and draws nothing.
//!
//! # Design
//!
//! - **The scenario's parser knows designs only as a `Language`**: defaults, errors, groups and commands. Groups are
//!   expanded to nodes when an action is read and found again when it is written, so the kernel and the digests do not
//!   know them.
//! - **Parsers continue after an error**, and return a list (`scenario::diagnostics`). The actions of an invalid design
//!   are checked against a stand-in with the same nodes. Whatever an earlier error may explain is not reported.
//! - **A branch is a complete scenario**; only its text is a difference from the trunk. So code that runs, checks or
//!   draws scenarios does not know branches. A change to the trunk never changes what a branch shows: the branch starts
//!   earlier instead.
//! - **An open obligation is pending** in `Sim::assess`, so no caller can take it for kept. Final results come from
//!   `scenario::drain`, which continues a copy of the run with its loads stopped. Stopping is an ordinary input, so a
//!   late violation has a scenario that shows it.
//! - **A caption belongs to a run, not to a title** (`scenario::captions`). A session's document never has one that a
//!   change has overtaken, and exports filter them out. In a text it is a `note` line that is matched with its story by
//!   time and words, so old links and edits by hand need no marker. `view::narration` tells the rest of the run.
//!
//! A pattern's deadlines, such as `found-in-time`, are also decided by `drain`, while its workload continues. A
//! liveness property with work in flight at the end holds only if that work finishes in the copy. Otherwise it is
//! pending, or stuck if it is required and no fault is in the way.
//!
//! A run in the page has no end. There, a promise is pending once an obligation has been open for a second, and a
//! liveness property once some work has used an eighth of its allowance.
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

pub mod address;
mod blocks;
mod branch;
pub mod captions;
pub mod carry_over;
pub mod checkpoints;
mod comments;
pub mod diagnostics;
mod differences;
mod doubt;
pub mod drain;
mod edit;
pub mod encoding;
mod end;
pub mod facts;
mod fork;
mod header;
pub mod host;
pub mod import_base;
mod line;
pub mod link;
mod naming;
pub mod network;
mod notes;
pub mod opening;
pub mod percent;
pub mod pins;
pub mod places;
mod print;
pub mod proposal;
pub mod repair;
pub mod requirements;
pub mod salvage;
pub mod sandbox;
mod script;
pub mod sides;
mod statements;
pub mod stories;
pub mod template;
mod timed;
pub mod titles;
pub mod traffic;
mod transfer;
pub mod upgrade;
mod versions;
pub mod wording;

use std::fmt;

pub use branch::{Branch, BranchId, same_run_until, shared_until};
pub use differences::{Difference, changes, differences};
pub use edit::renamed;
pub use end::{End, Ending};
pub use line::lines;
pub use proposal::{OptionId, Proposal};
pub use script::ScriptError;
pub use timed::Grammar;
pub use transfer::{Counterparts, Transferred};
pub use versions::CURRENT as VERSION;

use kernel::ids::{Names, NodeId};
use kernel::order::by_key;
use kernel::time::Time;
use pattern::declare::Info;
use run::Sim;
use run::condition::Condition;
use run::entry::{Entry, Setup};

/// A pattern with settings, actions and notes.
#[derive(Clone)]
pub struct Scenario {
    /// The title in one line; empty if there is none.
    pub title: String,
    /// The pattern.
    pub pattern: &'static Entry,
    /// The settings and actions, which determine the run.
    pub setup: Setup,
    /// The names that the user gave to nodes, as pairs of the pattern's name and the user's, in the
    /// order of the nodes. Branches with the same pattern have the same ones.
    pub given_names: Vec<(String, String)>,
    /// The notes, in order of time.
    pub notes: Vec<Note>,
    /// The end of the run, unless the user extends it.
    pub until: Time,
    /// A condition that ends the run earlier.
    pub goal: Option<Condition>,
    /// The branches, in order.
    pub branches: Vec<Branch>,
    /// The options and questions of a design.
    pub proposal: Proposal,
}

/// A text that is pinned to a time, and to a node if wanted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// The time to which it is pinned.
    pub at: Time,
    /// The node that it is about, if it is about one.
    pub node: Option<NodeId>,
    /// The text in one line.
    pub text: String,
}

/// The limits of a scenario. They apply to links too.
pub mod limits {
    use kernel::time::Time;

    /// The maximum size of the text in bytes.
    pub const TEXT_BYTES: usize = 256 * 1024;
    /// The maximum length of a title in characters.
    pub const TITLE_CHARS: usize = 120;
    /// The maximum length of a node's name in characters: that of a DNS label. Pictures shorten it.
    pub const NODE_CHARS: usize = 63;
    /// The maximum number of actions. Those that branches share with the trunk count once.
    pub const ACTIONS: usize = 5_000;
    /// The maximum number of nodes that actions name, with repetitions, because a short range can
    /// stand for many nodes. Where groups can be named, each link counts as one.
    pub const NAMED: usize = 200_000;
    /// The maximum number of notes, counted in the same way.
    pub const NOTES: usize = 200;
    /// The maximum length of a note in characters.
    pub const NOTE_CHARS: usize = 280;
    /// The maximum number of branches.
    pub const BRANCHES: usize = 16;
    /// The maximum length of a branch's name in characters.
    pub const BRANCH_CHARS: usize = 60;
    /// The maximum number of a design's options, besides the design as drawn.
    pub const OPTIONS: usize = 12;
    /// The maximum number of its questions.
    pub const QUESTIONS: usize = 30;
    /// The maximum length of a run.
    pub const UNTIL: Time = Time(3_600_000_000);

    /// Fails for a time after the end of the longest run.
    pub(crate) fn check_time(at: Time) -> Result<(), String> {
        if at > UNTIL { Err(format!("A run is at most {UNTIL} long")) } else { Ok(()) }
    }
}

impl Scenario {
    /// A pattern with default settings, without faults, for ten seconds.
    pub fn new(pattern: &'static Entry) -> Scenario {
        // A pattern with its own statements starts with default ones.
        let statements = match pattern.statements {
            [] => Vec::new(),
            _ => (pattern.read)(&[]).unwrap_or_default(),
        };
        Scenario {
            title: String::new(),
            pattern,
            setup: Setup {
                statements,
                network: versions::network(pattern, VERSION),
                ..Setup::default()
            },
            given_names: Vec::new(),
            notes: Vec::new(),
            until: Time(10_000_000),
            goal: None,
            branches: Vec::new(),
            proposal: Proposal::default(),
        }
    }

    /// The run that an exploration of this scenario has found.
    #[cfg(not(target_arch = "wasm32"))]
    pub fn counterexample(&self, trace: &run::exploration::ErrorTrace) -> Scenario {
        Scenario {
            title: format!("The shortest path to a violation of {}", trace.property),
            setup: trace.setup.clone(),
            given_names: self.given_names.clone(),
            until: trace.until.min(limits::UNTIL),
            ..Scenario::new(self.pattern)
        }
    }

    /// Parses a scenario whose pattern is one of `catalog`.
    pub fn parse(text: &str, catalog: &'static [&'static Entry]) -> Result<Scenario, ScriptError> {
        script::parse(text, catalog).map_err(|errors| errors.to_script_error())
    }

    /// The canonical text of the scenario.
    pub fn to_text(&self) -> String {
        self.to_string()
    }

    /// The declaration of the pattern, with the nodes that the scenario declares.
    pub fn info(&self) -> &'static Info {
        match self.pattern.statements {
            [] => self.pattern.info,
            _ => (self.pattern.info_for)(&self.setup),
        }
    }

    /// The blocks and edges, if it is a design.
    pub fn architecture(&self) -> Option<pattern::architecture::Architecture> {
        let language = self.pattern.language()?;
        // Without statements, the pattern has its default ones.
        let statements = match &self.setup.statements[..] {
            [] => (self.pattern.read)(&[]).ok()?,
            stated => stated.to_vec(),
        };
        let lines = Vec::from_iter(statements.iter().map(String::as_str));
        let mut architecture = language.architecture(&lines)?;

        // The card of a block with one node stands for that node, so it has the name that sentences use.
        let names = if self.given_names.is_empty() { None } else { self.names().ok() };
        for (name, given) in &self.given_names {
            let node = names.as_ref().and_then(|names| names.find(name));
            if let Some(index) = node.and_then(|node| architecture.block_of(node))
                && let block = &mut architecture.blocks[index]
                && block.ids().eq(node)
            {
                block.label.clone_from(given);
            }
        }
        Some(architecture)
    }

    /// The names of the nodes; the error says what is wrong with the parameters.
    pub fn names(&self) -> Result<Names, String> {
        (self.pattern.names)(&self.setup)
    }

    /// Starts its run at time zero.
    pub fn start(&self) -> Result<Box<dyn Sim>, String> {
        let mut sim = (self.pattern.start)(&self.setup)?;
        // Labels take time, and most runs of a search never need theirs.
        if !self.given_names.is_empty() || sides::has_partition(&self.setup.actions) {
            sides::label(&mut *sim, self);
        }
        Ok(sim)
    }

    /// The time of the last action or note.
    fn last(&self) -> Time {
        let action = self.setup.actions.last().map(|timed| timed.at);
        let note = self.notes.last().map(|note| note.at);
        action.max(note).unwrap_or_default()
    }

    /// Sorts actions and notes by time. The order of equal times stays.
    fn sort(&mut self) {
        by_key(&mut self.setup.actions, |timed| timed.at.0);
        by_key(&mut self.notes, |note| note.at.0);
    }
}

/// Scenarios are equal if their texts are.
impl PartialEq for Scenario {
    fn eq(&self, other: &Scenario) -> bool {
        self.pattern.info.id == other.pattern.info.id
            && self.title == other.title
            && self.setup == other.setup
            && self.given_names == other.given_names
            && self.notes == other.notes
            && self.end() == other.end()
            && self.branches == other.branches
            && self.proposal == other.proposal
    }
}

impl fmt::Debug for Scenario {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

#[cfg(test)]
mod tests;
