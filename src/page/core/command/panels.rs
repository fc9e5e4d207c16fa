//! Commands for the side panel and its table of events.

use crate::command::tab::Tab;
use crate::panels::layout::Panel;
use kernel::ids::RecordId;
use view::events::Filter;

/// What a user does with the side panel.
#[derive(Clone, Debug, PartialEq)]
pub enum PanelCommand {
    /// Collapses or expands a panel; the flag says whether with a pointer.
    Fold(Panel, bool),
    /// Adds a panel to the tab Watch (`true`), or removes it.
    Keep(Panel, bool),
    /// Moves a panel in Watch down (`true`) or up by one.
    Shift(Panel, bool),
    /// Presses a panel's heading at this y coordinate; the flag says whether it can be dragged.
    Press(Panel, i32, bool),
    /// Drags the panel to this y coordinate. The list has the panels from the top, with the y
    /// coordinates of their centres.
    Drag(i32, Vec<(Panel, f64)>),
    /// Drops the panel.
    Drop,
    /// Shows a tab and focuses it.
    Turn(Tab),
    /// Sets the width of the side panel, in pixels.
    Width(f64),
    /// Restores the default width.
    UsualWidth,
    /// Hides or shows the side panel.
    Toggle,
    /// Restores the default layout.
    Reset,
    /// Whether screen readers announce events while the run plays.
    Announce(bool),
    /// Does something with the table of events.
    Events(EventsCommand),
}

/// What a user does with the table of events.
#[derive(Clone, Debug, PartialEq)]
pub enum EventsCommand {
    /// Sets the filter.
    Filter(Filter),
    /// Lists only records of the selected node, and follows the selection.
    OfSelected,
    /// Searches for a text.
    Seek(String),
    /// Whether only the matching rows are listed.
    Only(bool),
    /// Moves to the next (`true`) or previous match.
    Next(bool),
    /// Focuses the search field.
    Find,
    /// The table was scrolled to this offset, and has this height.
    Scrolled(f64, f64),
    /// The table has come onto the screen, or has left it.
    InSight(bool),
    /// Moves the focus by so many rows.
    Move(i64),
    /// The pointer is over this row, or over none.
    Point(Option<RecordId>),
    /// Moves to the time of a record.
    Show(RecordId),
    /// Scrolls along with the cursor again.
    Follow,
}
