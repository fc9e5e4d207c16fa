//! Commands of the text editor for designs.

use pattern::editor::Part;

/// What a user does in the text editor.
#[derive(Clone, Debug, PartialEq)]
pub enum EditorCommand {
    /// Opens the tab Edit, and focuses the text if there is one.
    Open,
    /// The text has changed to this.
    Typed(String),
    /// The user has paused. If the text is valid, it runs, and this part of it is selected.
    Paused {
        /// Whether it has no errors.
        is_valid: bool,
        /// The part that has the cursor.
        part: Option<Part>,
    },
    /// The cursor has moved to a part.
    Point(Option<Part>),
    /// Returns to the text of the design that runs.
    Revert,
    /// Deletes the draft of another scenario, by its key.
    Discard(String),
}
