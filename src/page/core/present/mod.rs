//! A presentation: the notes of a scenario as slides.

pub mod command;
pub mod keys;
pub(crate) mod own_run;
pub mod pictures;
pub mod slides;
#[cfg(test)]
mod tests;
pub mod update;

use crate::present::pictures::SlidePictures;
use crate::present::slides::Slide;
use crate::shared::readable;
use compare::Side;
use kernel::ids::NodeId;
use kernel::time::Time;
use scenario::BranchId;
use view::geometry::Point;

/// The presentation, while one is running.
#[derive(Default)]
pub struct Presentation {
    running: Option<Present>,
}

readable!(Presentation.running: Option<Present>);

/// The state of a presentation.
pub struct Present {
    /// The slides, beginning with the title.
    pub slides: Vec<Slide>,
    /// The index of the current slide, or of the one that the run is playing to.
    pub at: usize,
    /// The slide with which the presentation began, and the time of the run before that.
    pub began: (usize, Time),
    /// The branches whose notes are shown, for the left and the right pane.
    pub branch_ids: [BranchId; 2],
    /// What the panes showed at the last check, to notice changes.
    pub shown_state: ShownState,
    /// The time up to which the run plays, on its way to the next slide.
    pub playing_to: Option<Time>,
    /// Whether the overview of all slides is open.
    pub overview: bool,
    /// Small pictures of the slides, once the overview has been opened.
    pub pictures: Option<SlidePictures>,
    /// Whether the presentation has entered full screen.
    pub full: bool,
    /// The x coordinate at which the text was pressed.
    pub pressed: Option<f64>,
    /// The finger on the background of the stage, and where it was pressed.
    pub finger: Option<(i32, Point)>,
    /// Whether the browser has copied the link.
    pub copied: Option<bool>,
    /// The nodes that the slide is about, for each pane.
    pub about: [Vec<NodeId>; 2],
}

/// For each pane the shown branch and the run's edition.
pub type ShownState = [(BranchId, u32); 2];

impl Present {
    /// The current slide, or the one that the run is playing to.
    pub fn slide(&self) -> &Slide {
        &self.slides[self.at.min(self.slides.len() - 1)]
    }

    /// Whether a what-if branch is shown instead of the slide.
    pub fn is_aside(&self) -> bool {
        self.shown_state.map(|it| it.0) != self.branch_ids
    }

    /// The nodes to highlight in a pane.
    pub fn about(&self, side: Side) -> &[NodeId] {
        if self.is_aside() || self.playing_to.is_some() { &[] } else { &self.about[side.index()] }
    }

    /// Whether only the title is shown.
    pub fn is_title(&self) -> bool {
        self.at == 0 && self.playing_to.is_none() && !self.is_aside()
    }
}

/// The id of the element with the slides. It gets the focus.
pub const DECK: &str = "deck";

/// The id of the current slide in the overview.
pub const DECK_CURRENT: &str = "deck-current";

/// The id of the button that starts a presentation. It gets the focus back at the end.
pub const PRESENT_BUTTON: &str = "more-button";
