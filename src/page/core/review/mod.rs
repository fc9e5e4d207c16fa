//! The review of a design: why its run breaks a promise, which changes keep the promise, which faults break it, and
//! up to which load it holds.
//!
//! Workers do all the simulating. The handlers belong to the chunk with the tools, so the rest of the page reaches them
//! only through [`Reviewer`](crate::model::Reviewer).

mod actions;
pub mod capacity;
pub mod command;
pub mod crew;
#[cfg(test)]
mod decision_tests;
mod decisions;
pub mod faults;
pub mod findings;
pub mod fixes;
mod jobs;
pub mod link;
pub mod overlay;
mod recap;
mod report;
pub mod shown;
pub mod study;
#[cfg(test)]
pub(crate) mod tests;
pub mod update;
pub mod why;
pub mod work;

use crate::review::shown::ReviewPanel;
use crate::review::study::Study;
use crate::review::why::Explanations;
use crate::shared::ByAddress;

/// The state of the review.
#[derive(Default)]
pub struct Review {
    /// What the panel shows; `None` unless the active pane has a design.
    panel: Option<ByAddress<ReviewPanel>>,
    /// The wall time at which that was computed.
    panel_ms: f64,
    /// The panes, the active one first, each with its edition; and whether the findings are in sight, its run is broken and the review is shared. While
    /// these stay the same, so do the questions.
    seen: (Vec<(u32, u32)>, [bool; 3]),
    why: Explanations,
    /// What is known of the active pane's design.
    study: Option<Study>,
    /// The same for the design before it, to which an undo or a press on the other pane returns.
    earlier: Option<Study>,
    recap: Option<Packed>,
    /// Whether the user has unfolded the findings, or folded them.
    is_unfolded: Option<bool>,
}

/// A recap as it has arrived. Only the review's chunk can read it.
struct Packed {
    text: String,
    /// The id of the document that it came with. A stored one has none until a document has its design.
    document: Option<u32>,
}

impl Review {
    /// Begins with the recap that the browser has stored.
    pub fn new(stored: Option<&str>) -> Review {
        let recap = stored.map(|text| Packed { text: text.into(), document: None });
        Review { recap, ..Review::default() }
    }

    pub fn panel(&self) -> Option<&ByAddress<ReviewPanel>> {
        self.panel.as_ref()
    }
}
