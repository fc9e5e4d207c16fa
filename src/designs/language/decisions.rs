//! What a team has decided about the findings of a review. Decisions are lines of the design, and change no run.
//!
//! ```text
//! accept single-node/db/users single-node/api/users "An internal tool can be down for an hour"
//! comment duplicate/api/bank:charged "Ask the bank about idempotency keys"
//! ```
//!
//! The names in an id follow renames, but are not resolved: a design stays valid when a finding or its block is gone.

use std::fmt;

use crate::limits;

/// Identifies a finding at one place: `mechanism/block/block:fact`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct FindingId {
    pub mechanism: String,
    pub blocks: Vec<String>,
    pub facts: Vec<String>,
}

pattern::macros::choices! {
    pub enum DecisionKind {
        Accept = "accept";
        /// A note, which leaves its finding open.
        Comment = "comment";
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decision {
    pub kind: DecisionKind,
    pub ids: Vec<FindingId>,
    /// The reason or the note.
    pub text: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DecisionEdit {
    Add(Decision),
    /// Takes the ids of each out of the lines with its kind and text.
    Withdraw(Vec<Decision>),
}

impl fmt::Display for FindingId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.mechanism)?;
        self.blocks.iter().try_for_each(|block| write!(f, "/{block}"))?;
        self.facts.iter().try_for_each(|fact| write!(f, ":{fact}"))
    }
}

/// Ids as a statement lists them.
pub fn spell(ids: &[FindingId]) -> String {
    pattern::view::join(ids.iter(), " ")
}

impl fmt::Display for Decision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Doubled quotation marks stay paired, which the search for a line's comment relies on.
        let text = self.text.replace('"', "\"\"");
        write!(f, "{} {} \"{text}\"", self.kind.word(), spell(&self.ids))
    }
}

/// A reason or a note as one line. Line breaks and invisible characters become spaces.
pub(crate) fn one_line(text: &str) -> Result<String, String> {
    let is_gap = |letter: char| letter.is_control() || run::syntax::refused(letter);
    let line = text.replace(is_gap, " ").trim().to_string();
    match line.chars().count() {
        1..=limits::REASON => Ok(line),
        _ => Err(format!("Write a reason or a note of 1 to {} characters", limits::REASON)),
    }
}
