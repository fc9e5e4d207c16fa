//! Moves to the time at which a condition becomes true.
use crate::command::{Command, Selection};
use crate::effect::Effect;
use crate::model::Model;
use crate::until::{BUTTON, FIELD, FRAME_MS};

impl Model {
    /// Opens or closes the form, and moves the focus.
    pub fn open_until(&mut self, open: bool) {
        self.until.set_open(open);
        self.emit(Effect::Focus((if open { FIELD } else { BUTTON }).into()));
    }

    /// Moves to the time at which a typed condition becomes true, or starts to search for it.
    pub fn run_until(&mut self, text: String) {
        let side = self.panes.are_two().then(|| self.panes.side());
        if let Some(at) = self.until.begin(&mut self.panes.active_mut().session, side, text) {
            self.open_until(false);
            self.execute(Command::Seek(at));
        }
    }

    /// An animation frame of a search; true if the search is finished.
    pub fn continue_until(&mut self) -> bool {
        if !self.until.is_searching() {
            return false;
        }
        // If the user has switched to the other pane, the result still names the searched one.
        let meant = self.until.search.as_ref().and_then(|search| search.side);
        let pane = meant.and_then(|side| self.panes.on(side)).unwrap_or(self.panes.active());
        let late = self.deadline_after(FRAME_MS);
        let of = (pane.session.document_id(), pane.session.edition());
        if let Some((node, at)) = self.until.look(of, &late) {
            if meant.is_some_and(|side| side != self.panes.side()) {
                self.switch_pane();
            }
            self.open_until(false);
            self.execute(Command::Seek(at));
            self.panes.active_mut().select(Selection::Node(node));
        }
        !self.until.is_searching()
    }
}
