//! The options and questions of a design, and their table ([`review::decision_table`]).
//!
//! Workers run its cells while it is in sight. The canvas needs only one: the shown option without faults. Like the review,
//! all this belongs to the chunk with the tools, and is reached only through [`Reviewer`](crate::model::Reviewer).

pub mod command;
mod follow;
#[cfg(test)]
mod tests;
mod update;

use std::rc::Rc;

use observer::Tone;
use review::decision_table::{Cell, DecisionTable, Words};

use crate::review::crew::Crew;

/// The id of the table's heading.
pub const HEADING: &str = "compare-heading";
/// The id of the field with the name of the option on the canvas.
pub const OPTION_NAME: &str = "option-name";

#[derive(Default)]
pub struct Deciding {
    /// The table that workers fill, and what it was made for.
    current: Option<(Rc<DecisionTable>, Subject)>,
    crew: Crew,
    /// The cells of the last whole table, so that an edit costs only the runs that it changes.
    earlier: Vec<Cell>,
    is_editing: bool,
}

#[derive(Clone, Copy, PartialEq)]
struct Subject {
    document: u32,
    edition: u32,
    is_whole: bool,
}

impl Deciding {
    /// The table of all options and questions, while it is in sight.
    pub fn table(&self) -> Option<&Rc<DecisionTable>> {
        self.current.as_ref().filter(|(_, subject)| subject.is_whole).map(|(table, _)| table)
    }

    pub fn crew(&self) -> &Crew {
        &self.crew
    }

    pub fn is_editing(&self) -> bool {
        self.is_editing
    }

    /// How the design on the canvas breaks without a fault, if it does.
    pub fn flaw(&self) -> Option<Words> {
        let (table, _) = self.current.as_ref().filter(|(_, subject)| !subject.is_whole)?;
        table.cells[0].words().filter(|words| words.is_broken || words.tone <= Tone::Warning)
    }
}
