//! What the review puts on a pane.

use review::why::Chain;
use std::rc::Rc;
use view::architecture::marks::Marks;

#[derive(Default)]
pub struct ReviewOverlay {
    /// Why the run of a design breaks a promise, once a worker has found out. It is dropped when the run changes.
    pub(super) chain: Option<Rc<Chain>>,
    pub(super) marks: Marks,
}

impl ReviewOverlay {
    pub fn chain(&self) -> Option<&Rc<Chain>> {
        self.chain.as_ref()
    }

    pub(crate) fn marks(&self) -> &Marks {
        &self.marks
    }
}
