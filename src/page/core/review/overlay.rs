//! What the review puts on a pane.

use review::why::Chain;
use std::rc::Rc;

#[derive(Default)]
pub struct ReviewOverlay {
    /// Why the run of a design breaks a promise, once a worker has found out. It is dropped when the run changes.
    pub(super) chain: Option<Rc<Chain>>,
    /// The index of the block that limits the capacity.
    pub(super) bottleneck: Option<usize>,
}

impl ReviewOverlay {
    pub fn chain(&self) -> Option<&Rc<Chain>> {
        self.chain.as_ref()
    }

    pub(crate) fn bottleneck(&self) -> Option<usize> {
        self.bottleneck
    }
}
