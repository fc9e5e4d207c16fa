//! Compares a run with the digests in its link or its saved value, once the cursor has stopped.

use crate::notices::Notice;
use crate::pane::Pane;

impl Pane {
    /// Returns a warning if the run differs from the one that was recorded.
    pub fn warning(&mut self) -> Option<Notice> {
        let (edition, at, expected) = self.long_seek.promised.take()?;
        // After an edit, the run is expected to differ.
        if edition != self.session.edition() {
            return None;
        }
        let arrived = at == self.session.now();
        let warning = expected.verify(&mut self.session, arrived)?;
        self.follow();
        Some(warning)
    }
}
