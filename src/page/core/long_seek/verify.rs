//! Compares a run with the digest in its link or its saved value, once their time has been reached.

use crate::pane::Pane;

impl Pane {
    /// Returns a warning if the run differs from the one that was recorded.
    pub fn warning(&mut self) -> Option<String> {
        let (edition, at, stamp) = self.long_seek.promised.take()?;
        let arrived = (edition, at) == (self.session.edition(), self.session.now());
        stamp.warning(self.session.settle()).filter(|_| arrived)
    }
}
