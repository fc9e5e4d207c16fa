//! What the files state about a component, an arrow or a step. The design marks all the rest as assumed.

use language::assumptions::{Aspect, Aspects};

/// The aspects that are no guesses. There are none by default.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct Stated(Aspects);

impl Stated {
    pub fn has(self, aspect: Aspect) -> bool {
        self.0.has(aspect)
    }

    pub fn set(&mut self, aspect: Aspect, is_stated: bool) {
        self.0 = if is_stated { self.0.with(aspect) } else { self.0.without(aspect) };
    }

    /// The same with one aspect set.
    pub fn and(mut self, aspect: Aspect, is_stated: bool) -> Stated {
        self.set(aspect, is_stated);
        self
    }

    /// Adds what another file states.
    pub fn extend(&mut self, other: Stated) {
        self.0 = self.0.iter().chain(other.0.iter()).collect();
    }
}

impl From<Aspect> for Stated {
    fn from(aspect: Aspect) -> Stated {
        Stated::default().and(aspect, true)
    }
}
