//! Comparisons: two scenarios side by side on one clock. This module holds what belongs to neither
//! pane.

pub mod before;
pub mod choose;
pub mod clock;
pub mod command;
pub mod divergence;
pub mod find_divergence;
pub mod linked;
pub mod names;
mod set_aside;
pub mod table;
pub mod update;

use crate::cached::Cached;
use crate::comparison::before::Before;
use crate::comparison::divergence::Divergence;
use crate::pane::Pane;
use crate::session::Session;
use crate::session::compared::Compared;
use crate::share::stamp::Expected;
use compare::Side;
use compare::statistics::RunStatistics;
use std::rc::Rc;

/// The id of the dialog that chooses the second scenario.
pub const CHOOSER: &str = "beside";

/// The state of comparisons.
#[derive(Default)]
pub struct Comparison {
    /// `Some` while the dialog is open; inside, why the last choice was refused, if it was.
    chooser: Option<Option<String>>,
    /// What the two panes share, while there are two.
    pair: Option<Pair>,
    /// The run before the last edit, while there is one pane.
    before: Option<Box<Before>>,
    /// The pane that was closed last.
    closed: Option<Box<ClosedPane>>,
    aside: Option<Box<SetAside>>,
    /// The result of comparing the shown branch with another.
    of_branches: Option<Rc<Compared>>,
}

impl Comparison {
    pub fn chooser(&self) -> Option<&Option<String>> {
        self.chooser.as_ref()
    }

    pub fn pair(&self) -> Option<&Pair> {
        self.pair.as_ref()
    }

    pub fn before(&self) -> Option<&Before> {
        self.before.as_deref()
    }

    pub(crate) fn of_branches(&self, edition: u32) -> Option<Rc<Compared>> {
        self.of_branches.clone().filter(|compared| compared.edition == edition)
    }

    pub(crate) fn close_chooser(&mut self) {
        self.chooser = None;
    }
}

/// What two panes share.
pub struct Pair {
    /// Whether faults are applied to both.
    pub both: bool,
    /// Whether the user has created the comparison, so that it is saved even without a change.
    pub user_created: bool,
    /// The first difference between the runs.
    pub divergence: Option<Divergence>,
    /// The statistics of each run, by its edition.
    statistics: [Cached<u32, RunStatistics>; 2],
}

/// A closed pane that can be reopened.
pub struct ClosedPane {
    /// The pane.
    pub pane: Pane,
    /// The side of the pane that stayed.
    pub side: Side,
    /// What the two panes shared.
    pub pair: Pair,
}

/// The last opening of a scenario that has ended or begun a comparison. Earlier ones are not kept, since a pane holds its run.
struct SetAside {
    /// The pane that has taken the new scenario.
    pane: u32,
    /// The document that it has on this side of the opening, and on the other.
    shown_document: u32,
    hidden_document: u32,
    /// The second pane that belongs to the hidden document.
    beside: Option<ClosedPane>,
}

/// The second pane of an opened comparison.
pub struct SecondPane {
    /// The scenario, at the time of the first pane.
    pub session: Session,
    /// The side of the active pane.
    pub here: Side,
    /// Whether faults are applied to both.
    pub both: bool,
    /// The digest that a link recorded, if the moment is still being computed.
    pub stamp: Option<Expected>,
}
