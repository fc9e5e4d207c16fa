//! The state of the side panel.

pub mod command;
pub mod layout;
pub mod tab;
pub mod update;

use crate::panels::layout::{Panel, PanelLayout};
use crate::panels::tab::Tab;
use crate::shared::readable;
use crate::storage::entry::{self, Entry};
use crate::storage::settings;
use kernel::ids::NodeId;

/// The id of the buttons that hide and show the side panel.
pub const TOGGLE: &str = "panels-toggle";

/// The id of the side panel.
pub const SIDE: &str = "side";

/// The side panel.
pub struct Panels {
    state: PanelState,
    /// The view in which each tab was left, since this scenario was opened.
    left_in: [Option<Tab>; 4],
    /// The panel heading that was pressed last.
    pressed: Option<Pressed>,
}

readable!(Panels.state: PanelState);

/// What the panels around the stage show.
#[derive(Default)]
pub struct PanelState {
    /// The chosen view, which may not exist in this run.
    pub tab: Tab,
    pub layout: PanelLayout,
    /// Whether the legend of the stage is unfolded.
    pub has_legend: bool,
    /// Whether the list of keyboard shortcuts is open.
    pub has_help: bool,
    /// Whether a phone hides the tools for editing; `None` if it has no such switch, which only a link brings.
    pub is_reading: Option<bool>,
    /// The nodes of the row under the pointer.
    pub marked: Vec<NodeId>,
    /// Why the last typed action was invalid.
    pub fault_error: Option<String>,
}

/// A pressed panel heading.
#[derive(Clone, Copy)]
pub struct Pressed {
    /// The panel.
    pub panel: Panel,
    /// The distance from the top of the window, in pixels.
    pub y: i32,
    /// Whether it is still pressed, by a pointer that can drag it.
    pub held: bool,
    /// Whether it has been dragged.
    pub moved: bool,
}

impl Panels {
    /// The state with the stored settings. Without a stored layout, the side panel is closed.
    pub fn read(stored: &[Entry]) -> Panels {
        let closed = || PanelLayout { hidden: true, ..PanelLayout::default() };
        let state = PanelState {
            layout: entry::find(stored, settings::PANELS).map_or_else(closed, PanelLayout::read),
            has_legend: entry::find(stored, settings::LEGEND) == Some("open"),
            ..PanelState::default()
        };
        Panels { state, left_in: [None; 4], pressed: None }
    }

    /// Chooses a view, and leaves the side panel open or closed.
    pub(crate) fn turn_to(&mut self, tab: Tab) {
        self.state.tab = tab;
    }

    pub(crate) fn unfold(&mut self, panel: Panel) {
        self.state.layout.folded.retain(|folded| *folded != panel);
    }

    pub(crate) fn show_help(&mut self, is_open: bool) {
        self.state.has_help = is_open;
    }

    /// Gives a phone the switch that hides the tools, or takes it away.
    pub(crate) fn offer_reading(&mut self, is_offered: bool) {
        self.state.is_reading = is_offered.then_some(true);
    }

    /// Marks the nodes of the row under the pointer; true if those are others.
    pub(crate) fn mark(&mut self, nodes: Vec<NodeId>) -> bool {
        std::mem::replace(&mut self.state.marked, nodes) != self.marked
    }

    /// Another scenario is opened, in which each tab begins with its first view.
    pub(crate) fn forget_views(&mut self) {
        self.left_in = [None; 4];
    }

    /// The other pane has become the active one.
    pub(crate) fn forget_pane(&mut self) {
        self.state.marked.clear();
        self.state.fault_error = None;
    }
}

/// The id of the result of comparing branches. It gets the focus, so that it scrolls into view.
pub const COMPARED: &str = "compared";

/// The id of the dialog with the keyboard shortcuts.
pub const HELP: &str = "help";
