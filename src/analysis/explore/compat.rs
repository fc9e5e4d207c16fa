//! Former names, for programs written against earlier releases. Each module here is re-exported by
//! the module of the same name.

use crate::configuration::Machine;
use pattern::Pattern;

pub mod breadth_first {
    /// Renamed to `StopReason`.
    #[deprecated(note = "use `StopReason`")]
    pub use crate::breadth_first::StopReason as Outcome;

    /// Renamed to `ErrorTrace`.
    #[deprecated(note = "use `ErrorTrace`")]
    pub type CounterExample<M> = crate::breadth_first::ErrorTrace<M>;
}

impl<P: Pattern> Machine<P> {
    /// Renamed to `update_fingerprint`.
    #[deprecated(note = "use `update_fingerprint`")]
    pub fn sign(&mut self) {
        self.update_fingerprint();
    }
}
