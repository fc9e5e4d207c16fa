//! Superseded methods of released types. Rust keeps them in the crate of their type; other superseded items are in
//! `src/facade/released`.

use crate::history::Operation;

impl Operation {
    /// Renamed to `is_read_only`.
    #[deprecated(note = "use `is_read_only`")]
    pub fn observes(&self) -> bool {
        self.is_read_only()
    }

    /// Renamed to `is_equivalent_to`.
    #[deprecated(note = "use `is_equivalent_to`")]
    pub fn does_the_same_as(&self, other: &Operation) -> bool {
        self.is_equivalent_to(other)
    }
}
