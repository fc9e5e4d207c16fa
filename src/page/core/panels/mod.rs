//! The state of the side panel.

pub mod command;
pub mod layout;
pub mod tab;
pub mod update;

use crate::announcements::Announced;
use crate::events::EventTable;
use crate::inspector::{Past, PastKey};
use crate::panels::layout::{Panel, PanelLayout};
use crate::panels::tab::Tab;
use crate::storage::entry::{self, Entry};
use crate::storage::settings;
use std::rc::Rc;

/// The id of the buttons that hide and show the side panel.
pub const TOGGLE: &str = "panels-toggle";

/// The id of the side panel.
pub const SIDE: &str = "side";

/// The state of the side panel.
pub struct Panels {
    /// The layout.
    pub layout: PanelLayout,
    /// Whether the legend of the stage is unfolded.
    pub has_legend: bool,
    /// Whether a phone hides the tools for editing; `None` if it has no such switch, which only a link brings.
    pub is_reading: Option<bool>,
    /// The view in which each tab was left, since this scenario was opened.
    pub left_in: [Option<Tab>; 4],
    /// The table of events.
    pub table: EventTable,
    /// The last announcement for screen readers.
    pub announced: Announced,
    /// The cached result of `Model::past`.
    pub past: Option<(PastKey, Rc<Past>)>,
    /// The panel heading that was pressed last.
    pub pressed: Option<Pressed>,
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
        Panels {
            layout: entry::find(stored, settings::PANELS).map_or_else(closed, PanelLayout::read),
            has_legend: entry::find(stored, settings::LEGEND) == Some("open"),
            is_reading: None,
            left_in: [None; 4],
            table: EventTable::default(),
            announced: Announced::default(),
            past: None,
            pressed: None,
            fault_error: None,
        }
    }
}

/// The id of the result of comparing branches. It gets the focus, so that it scrolls into view.
pub const COMPARED: &str = "compared";

/// The id of the dialog with the keyboard shortcuts.
pub const HELP: &str = "help";
