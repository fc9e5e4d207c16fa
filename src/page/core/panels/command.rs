//! Commands for the side panel.

use crate::events::command::EventsCommand;
use crate::panels::layout::Panel;
use crate::panels::tab::Tab;

/// What a user does with the side panel.
#[derive(Clone, Debug, PartialEq)]
pub enum PanelCommand {
    /// Collapses or expands a panel; the flag says whether with a pointer.
    Fold(Panel, bool),
    /// Adds a panel to the tab Watch (`true`), or removes it.
    Pin(Panel, bool),
    /// Moves a panel in Watch down (`true`) or up by one.
    Shift(Panel, bool),
    /// Presses a panel's heading at this y coordinate; the flag says whether it can be dragged.
    Press(Panel, i32, bool),
    /// Drags the panel to this y coordinate. The list has the panels from the top, with the y
    /// coordinates of their centres.
    Drag(i32, Vec<(Panel, f64)>),
    /// Drops the panel.
    Drop,
    /// Shows a view, and focuses its button.
    Turn(Tab),
    /// Shows a view, and focuses its tab.
    TurnMain(Tab),
    /// Sets the width of the side panel, in pixels.
    Width(f64),
    /// Restores the default width.
    UsualWidth,
    /// Hides or shows the side panel.
    Toggle,
    /// Folds or unfolds the legend of the stage.
    Legend,
    /// Hides (`true`) or shows the tools for editing on a phone.
    Read(bool),
    /// Restores the default layout.
    Reset,
    /// Whether screen readers announce events while the run plays.
    Announce(bool),
    /// Does something with the table of events.
    Events(EventsCommand),
}
