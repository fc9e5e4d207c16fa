//! A safeguard that is declared apart from the others, because the released struct [`TwoPhaseCommit`] cannot gain a
//! field. The coordinator reads it from `cx.options()`.

use std::convert::Infallible;

use super::TwoPhaseCommit;
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<TwoPhaseCommit>;

params! {
    /// The further parameters.
    pub struct Options {}
    safeguards {
        /// A coordinator that only reports the error when a vote times out sends neither Commit nor Abort, so the
        /// participants that voted Yes hold their locks forever.
        aborts_on_error = "abort-on-error", "Abort after an error in phase 1", breaks "decided";
    }
}

impl Extensible for TwoPhaseCommit {
    type Options = Options;
    type AddedMsg = Infallible;
    type AddedTimer = Infallible;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;
}
