//! Superseded methods of released types. Rust keeps them in the crate of their type; other superseded items are in
//! `src/facade/released`.

use crate::configuration::Machine;
use pattern::Pattern;

impl<P: Pattern> Machine<P> {
    /// Renamed to `update_fingerprint`.
    #[deprecated(note = "use `update_fingerprint`")]
    pub fn sign(&mut self) {
        self.update_fingerprint();
    }
}
