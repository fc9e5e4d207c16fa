//! The view state of the timeline: the space-time diagram, the visible range, the selected event,
//! and the height.
//!
//! None of it is part of the scenario. All of it except the selection is stored in the browser.

pub mod branches;
pub mod build_scene;
pub mod chart;
pub mod command;
pub mod drag_marks;
mod draw;
pub mod lanes;
pub mod marks;
pub mod metrics;
pub mod pinch;
pub mod scene;
pub mod steps;
pub mod update;

use crate::cached::Cached;
use crate::shared::{ByAddress, readable};
use crate::timeline::chart::{TimelineView, VisiblePart};
use crate::timeline::marks::Dragged;
use crate::timeline::scene::{Highlight, Scene, SceneKey};
use kernel::time::{Duration, Time};
use view::geometry::{Point, clamp};
use view::timeline::metrics::{Quantity, Subject};
use view::timeline::window::Window;
use view::timeline::{Moment, Timeline};

/// The id of the diagram.
pub const SPACETIME: &str = "spacetime";

/// The share of the page's height that the timeline gets with a diagram: minimum, default and
/// maximum.
pub const SHARE: (f64, f64, f64) = (0.25, 0.45, 0.75);

/// The height of the buttons, the overview and the caption around the diagram, in pixels.
pub const AROUND: f64 = 156.0;

/// The initial time range of the diagram: long enough for some messages and timeouts.
pub const USUAL: Duration = Duration::millis(400);

/// The timeline of a pane.
pub struct PaneTimeline {
    state: TimelineState,
    /// The states of all nodes over time, up to the cursor.
    history: Timeline,
    /// The edition for which that was begun, and the first record that the run had kept then.
    begun: Option<(u32, usize)>,
    chart: Cached<Charted, ByAddress<TimelineView>>,
}

readable!(PaneTimeline.state: TimelineState);

/// All on which the lanes or the charts depend.
#[derive(PartialEq)]
struct Charted {
    edition: u32,
    /// How far the run is known: the number of records, or for a design that of its charts' columns and violations.
    known: (usize, usize),
    until: Time,
    /// The width of the timeline, and the height of the window.
    size: (f64, f64),
    visible: VisiblePart,
    /// The time of the latest verdict that has no record.
    unrecorded: Option<Time>,
    subject: Subject,
    grouped_roles: Vec<u8>,
    divergence: Option<Time>,
    scales_beside: Vec<(Quantity, f64)>,
}

impl PaneTimeline {
    pub(crate) fn new(state: TimelineState) -> PaneTimeline {
        let chart = Cached::new(ByAddress::new(TimelineView::empty()));
        PaneTimeline { state, history: Timeline::new(0), begun: None, chart }
    }

    pub fn history(&self) -> &Timeline {
        &self.history
    }

    pub(crate) fn moments(&self) -> &[Moment] {
        self.history.moments()
    }

    pub fn chart(&self) -> &ByAddress<TimelineView> {
        &self.chart
    }

    /// Sets the width in pixels; true if it is another one.
    pub fn set_width(&mut self, width: f64) -> bool {
        std::mem::replace(&mut self.state.width, width) != width
    }

    pub(crate) fn set_page_height(&mut self, height: f64) {
        self.state.page_height = height;
    }

    /// Lets the lanes show a range, or the whole run; true if that is a change.
    pub(crate) fn show_part(&mut self, part: Option<Window>) -> bool {
        std::mem::replace(&mut self.state.part, part) != part
    }

    /// Takes the range and the folding of the active pane's timeline.
    pub(crate) fn imitate(&mut self, active: &TimelineState) {
        (self.state.part, self.state.is_folded) = (active.part, active.is_folded);
        self.state.diagram &= !active.is_folded;
    }

    /// Takes over the space-time diagram, which only the active pane has; false if there is none.
    pub(crate) fn take_diagram(&mut self, other: &mut PaneTimeline) -> bool {
        let has_diagram = std::mem::take(&mut other.state.diagram);
        if has_diagram {
            (self.state.diagram, self.state.width) = (true, other.width);
        }
        has_diagram
    }

    /// Lets the diagram follow the cursor again.
    pub(crate) fn leave_race(&mut self) {
        self.state.race = None;
    }

    /// Shows the diagram fitted to a race, or closes the one that a story has opened; true if anything changes.
    /// A folded timeline stays so, and has the race ready.
    pub fn show_race(&mut self, race: Option<Window>) -> bool {
        let (changes, is_own) =
            (race.is_some() || self.is_borrowed, self.diagram && !self.is_borrowed);
        let borrows = !is_own && race.is_some() && !self.is_folded;
        (self.state.diagram, self.state.is_borrowed) = (is_own || borrows, borrows);
        (self.state.race, self.state.close) = (race, race.unwrap_or(self.close));
        changes
    }
}

/// The view state of a timeline.
pub struct TimelineState {
    /// Whether the timeline is one line, without lanes, charts or a diagram.
    pub is_folded: bool,
    /// Whether the space-time diagram is shown.
    pub diagram: bool,
    /// Whether a story has opened it, and not the user. Then it is not stored, and closes with the story.
    pub is_borrowed: bool,
    /// The time range of the story's race.
    pub race: Option<Window>,
    /// Whether the timeline has no lanes although there is no diagram, as in slides.
    pub is_slim: bool,
    /// Whether the timeline is below slides.
    pub is_in_slides: bool,
    /// The share of the page's height that the timeline gets with a diagram.
    pub share: f64,
    /// The visible range of the lanes; `None` for the whole run.
    pub part: Option<Window>,
    /// The visible range of the diagram.
    pub close: Window,
    /// The diagram, if it is shown.
    pub scene: Cached<SceneKey, Option<ByAddress<Scene>>>,
    /// The highlighted causes and effects of an event, by its record and the inputs and the range of the scene.
    pub highlight: Cached<(u32, SceneKey, Window), Option<ByAddress<Highlight>>>,
    /// The edition of the run, and a record of the selected event.
    pub chosen: Option<(u32, u32)>,
    /// A record of the event under the pointer.
    pub hovered: Option<u32>,
    /// The marker that is being pressed or dragged.
    pub dragged: Option<Dragged>,
    /// The position at which the pointer was pressed, the visible range at that time, and whether
    /// the pointer has dragged.
    pub held: Option<(Point, Window, bool)>,
    /// The pressed pointers with their positions. Two of them pinch.
    pub fingers: Vec<(i32, Point)>,
    /// Whether the user has scrolled while the run plays. Then the timeline does not follow the
    /// cursor.
    pub loose: bool,
    /// Whether the run was playing in the last frame.
    pub played: bool,
    /// The width of the timeline in pixels.
    pub width: f64,
    /// The time at which the run diverges from the one in the other pane.
    pub divergence: Option<Time>,
    /// The height of the browser's window in pixels.
    pub page_height: f64,
    /// The scales that the charts in the other pane need.
    pub scales_beside: Vec<(Quantity, f64)>,
    /// Whether the state has to be stored.
    pub unsaved: bool,
}

impl TimelineState {
    /// Reads the stored state.
    pub fn read(kept: &str) -> TimelineState {
        let (mode, share) = kept.split_once(' ').unwrap_or_default();
        // The share is stored in hundredths, because parsing fractions would add ten kilobytes to
        // the page.
        let share = share.parse().map_or(SHARE.1, |it: u8| f64::from(it) / 100.0);
        TimelineState {
            is_folded: !matches!(mode, "lanes" | "space-time"),
            diagram: mode == "space-time",
            share: clamp(share, SHARE.0, SHARE.2),
            is_borrowed: false,
            race: None,
            is_slim: false,
            is_in_slides: false,
            part: None,
            close: Window::about(Time::ZERO, USUAL),
            scene: Cached::default(),
            highlight: Cached::default(),
            chosen: None,
            hovered: None,
            dragged: None,
            held: None,
            fingers: Vec::new(),
            loose: false,
            played: false,
            width: 0.0,
            divergence: None,
            page_height: 800.0,
            scales_beside: Vec::new(),
            unsaved: false,
        }
    }

    /// The part of the run that the timeline shows.
    pub fn visible(&self) -> VisiblePart {
        match (self.diagram || self.is_slim, self.part) {
            (true, _) => VisiblePart::Slim,
            (false, _) if self.is_line() => VisiblePart::Steps,
            (false, Some(part)) => VisiblePart::Range(part),
            (false, None) => VisiblePart::Whole,
        }
    }

    /// Whether the timeline is drawn as one line. Slides decide for themselves what they have room for.
    pub fn is_line(&self) -> bool {
        self.is_folded && !self.is_in_slides
    }

    /// A copy for the timeline of a second pane, without the diagram and what belongs to the run.
    pub fn again(&self) -> TimelineState {
        let TimelineState { is_folded, share, page_height, .. } = *self;
        TimelineState { is_folded, share, page_height, ..TimelineState::read("") }
    }

    /// The text to be stored.
    pub fn write(&self) -> String {
        let mode = match self.diagram && !self.is_borrowed {
            true => "space-time",
            false if self.is_folded => "line",
            false => "lanes",
        };
        let share = (self.share * 100.0).round();
        format!("{mode} {share}")
    }

    /// Whether the diagram shows the race. Then it does not follow the cursor.
    pub fn is_fitted(&self) -> bool {
        self.race == Some(self.close)
    }

    /// Scrolls the diagram to a time, unless it shows the race.
    pub fn scroll_to(&mut self, now: Time, scrolled: fn(&Window, Time) -> Window) {
        if !self.is_fitted() {
            self.close = scrolled(&self.close, now);
        }
    }

    /// Selects the event of a record.
    pub fn choose(&mut self, record: Option<u32>, edition: u32) {
        self.chosen = record.map(|record| (record, edition));
        self.hovered = None;
    }
}

/// The highlighted event: the one under the pointer, or else the selected one.
pub fn highlighted(timeline_state: &TimelineState, edition: u32) -> Option<u32> {
    let chosen = timeline_state.chosen.filter(|it| it.1 == edition).map(|it| it.0);
    timeline_state.hovered.or(chosen)
}

impl TimelineState {
    /// The height of the diagram on a page with this width.
    pub fn height(&self, width: f64) -> f64 {
        let height = self.page_height;
        if width < 700.0 {
            (height * 0.36).max(240.0)
        } else {
            (self.share * height - AROUND).max(110.0)
        }
    }
}
