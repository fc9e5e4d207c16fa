//! The three views of a design: Design is its canvas, Break one of its runs, and Compare its table.

mod update;

use kernel::time::Time;
pub use scenario::link::View;

#[derive(Default)]
pub struct Views {
    shown: View,
    /// Where the cursor was when the user went to Design, which has no time.
    left_at: Time,
}

impl Views {
    pub(crate) fn turn_to(&mut self, view: View) {
        self.shown = view;
    }
}

/// The id of a view's tab.
pub fn tab_id(view: View) -> String {
    format!("to-{}", view.word())
}
