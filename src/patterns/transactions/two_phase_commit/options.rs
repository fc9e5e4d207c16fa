//! A further safeguard of two-phase commit.

use std::convert::Infallible;

use super::TwoPhaseCommit;
use pattern::prelude::*;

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
