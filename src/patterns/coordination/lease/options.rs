//! The parameters of TrueTime. They are declared apart, because the released struct [`Lease`] cannot gain fields.

use std::convert::Infallible;

use super::Lease;
use common::truetime::beyond_uncertainty;
use kernel::action::Action;
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<Lease>;

params! {
    /// The parameters of TrueTime.
    pub struct Options {
        /// Whether each side measures the TTL on its own clock, or both compare one expiry time with TrueTime.
        clock: Clock = Clock::Monotonic, "Clock";
        /// How far a clock may be from the true time, as TrueTime assumes. In Spanner it is a few milliseconds.
        uncertainty: Duration = ms(200), "TrueTime uncertainty (ε)", in ms(1)..=secs(5);
    }
    safeguards {
        /// If both sides treat their time of day as exact, a server with a fast clock grants the lease again
        /// while its holder still uses it.
        uses_interval = "uncertainty-interval", "Uncertainty interval", breaks "leases-disjoint";
    }
}

choices! {
    /// What decides that a lease has expired.
    pub enum Clock {
        /// A clock that is never set, but may drift.
        Monotonic = "monotonic";
        /// The time of day, as an interval that contains the true time.
        TrueTime = "truetime";
    }
}

impl Extensible for Lease {
    type Options = Options;
    type AddedMsg = Infallible;
    type AddedTimer = Infallible;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;

    fn excludes_with(&self, options: &Options, fault: &Action) -> Option<String> {
        match options.clock {
            Clock::Monotonic => self.excludes(fault),
            Clock::TrueTime => beyond_uncertainty(options.uncertainty, fault),
        }
    }
}
