//! The traffic of a design: a multiplier for all its loads, and a spike.
//!
//! Both are inputs at the cursor, such as `at 9s input users traffic 2x`. So links, branches and undo treat them like
//! faults, the past is not computed again, and the review and the capacity of the design stay valid.

pub mod bar;
pub mod command;
pub mod schedule;
#[cfg(test)]
mod tests;
pub mod update;

use crate::cached::Cached;
use crate::review::capacity::Ceiling;
use language::quantity::Multiplier;
use schedule::Schedule;

/// The state of a pane's traffic bar.
#[derive(Default)]
pub struct Traffic {
    /// The loads of the pane's scenario, by the edition of its run.
    schedule: Cached<u32, Schedule>,
    /// Where the slider is held.
    held: Option<Multiplier>,
    /// What is known of the capacity of this pane's design.
    ceiling: Ceiling,
}

impl Traffic {
    pub(crate) fn show_ceiling(&mut self, ceiling: Ceiling) {
        self.ceiling = ceiling;
    }
}
