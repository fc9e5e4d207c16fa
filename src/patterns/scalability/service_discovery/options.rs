//! A safeguard that is declared apart from the others, because the released struct [`ServiceDiscovery`] cannot gain a
//! field. A directory reads it from `cx.options()`.

use std::convert::Infallible;

use super::ServiceDiscovery;
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<ServiceDiscovery>;

params! {
    /// The further parameters.
    pub struct Options {}
    safeguards {
        /// A “round robin” that picks an instance at random calls some of them repeatedly while others are idle.
        round_robin = "round-robin", "Instances are called in turn", breaks "in-turn";
    }
}

impl Extensible for ServiceDiscovery {
    type Options = Options;
    type AddedMsg = Infallible;
    type AddedTimer = Infallible;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;
}
