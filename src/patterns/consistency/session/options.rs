//! The further parameter of session guarantees: how long a cache is trusted.

use std::convert::Infallible;

use super::SessionGuarantees;
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<SessionGuarantees>;

params! {
    /// The further parameters.
    pub struct Options {
        /// How long a cached list replaces the servers' responses, if it is not merged with them; 0ms means forever.
        cache_ttl: Duration = Duration::ZERO, "Cache TTL", in Duration::ZERO..=secs(3_600);
    }
    safeguards {}
}

impl Extensible for SessionGuarantees {
    type Options = Options;
    type AddedMsg = Infallible;
    type AddedTimer = Infallible;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;
}
