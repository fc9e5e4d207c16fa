//! The table “What if” below a design ([`review::decision_table`]).
//!
//! Workers run its cells. Like the review, it belongs to the chunk with the tools, and is reached only through
//! [`Reviewer`](crate::model::Reviewer).

pub mod command;
#[cfg(test)]
mod tests;
mod update;

use std::rc::Rc;

use review::decision_table::{DecisionTable, Head};

use crate::review::crew::Crew;
use crate::shared::readable;

/// The id of the button that folds the table.
pub const HEADING: &str = "what-if-heading";

/// The table, once the design has one or the user has asked for it.
#[derive(Default)]
pub struct Deciding {
    shown: Option<Box<Decision>>,
}

readable!(Deciding.shown: Option<Box<Decision>>);

/// The table of the open design, and where the user is in it.
pub struct Decision {
    pub table: Rc<DecisionTable>,
    pub crew: Crew,
    /// The option whose design is shown.
    pub row: Option<usize>,
    /// The cell whose run is shown.
    pub cell: Option<usize>,
    pub is_folded: bool,
    /// The id of the document, and the edition of its session for which all this holds.
    document: u32,
    edition: u32,
}

impl Decision {
    /// Whether it has no question and no option but the trunk.
    pub fn is_empty(&self) -> bool {
        self.table.cells.len() == 1
    }
}

/// The id of the field with the name of a question or an option.
pub fn field_id(head: &Head) -> String {
    match head.branch {
        scenario::BranchId::Trunk => HEADING.into(),
        scenario::BranchId::Branch(index) => format!("what-if-name-{index}"),
    }
}
