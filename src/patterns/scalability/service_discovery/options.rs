//! A further safeguard of service discovery.

use std::convert::Infallible;

use super::ServiceDiscovery;
use pattern::prelude::*;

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
