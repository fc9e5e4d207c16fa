//! Commands for the table of events.

use kernel::ids::RecordId;
use view::events::Filter;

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
