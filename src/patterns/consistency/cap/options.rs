//! The further parameter of the CAP theorem: which side of it the register takes.

use std::convert::Infallible;

use super::Cap;
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<Cap>;

choices! {
    /// What the register promises during a partition.
    pub enum Mode {
        /// Consistency.
        Cp = "cp";
        /// Availability.
        Ap = "ap";
    }
}

params! {
    /// The further parameters.
    pub struct Options {
        /// With cp, a node waits for a majority and promises linearizability. With ap, it responds from its own
        /// copy and promises availability.
        mode: Mode = Mode::Cp, "Mode";
    }
    safeguards {}
}

impl Extensible for Cap {
    type Options = Options;
    type AddedMsg = Infallible;
    type AddedTimer = Infallible;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;

    /// The protocol runs as AP when the safeguard `majority` is off. The mode also selects the properties.
    fn adjust_with(&mut self, options: &mut Options) -> Vec<String> {
        self.majority &= options.mode == Mode::Cp;
        Vec::new()
    }
}
