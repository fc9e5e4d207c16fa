//! The further parameter of strong consistency: what its history records.

use std::convert::Infallible;

use super::Strong;
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<Strong>;

choices! {
    /// The operations of the history.
    pub enum History {
        /// One for each transfer.
        Transfers = "transfers";
        /// One for each balance that is written.
        Balances = "balances";
    }
}

params! {
    /// The further parameters.
    pub struct Options {
        /// What the history records: each transfer, or each new balance with the one that it was computed from.
        /// The history of balances is checked for linearizability.
        history: History = History::Transfers, "History";
    }
    safeguards {}
}

impl Extensible for Strong {
    type Options = Options;
    type AddedMsg = Infallible;
    type AddedTimer = Infallible;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;
}
