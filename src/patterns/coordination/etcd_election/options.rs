//! A parameter that is declared apart from the others, because the released [`EtcdElection`] cannot gain a field.

use std::convert::Infallible;

use super::EtcdElection;
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<EtcdElection>;

params! {
    /// The parameters of keep-alives.
    pub struct Options {
        /// How often a candidate renews its lease; with 0ms, after a third of the TTL, like etcd's clients.
        keep_alive: Duration = Duration::ZERO, "Keep-alive interval", in Duration::ZERO..=secs(60);
    }
    safeguards {}
}

impl Extensible for EtcdElection {
    type Options = Options;
    type AddedMsg = Infallible;
    type AddedTimer = Infallible;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;
}
