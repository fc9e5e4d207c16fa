//! Leases that end at a time of day, which the holder and the server both compare with TrueTime's interval.

use std::convert::Infallible;

use super::Lease;
use common::truetime::{Interval, beyond_uncertainty};
use kernel::action::Action;
use pattern::prelude::*;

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

impl Options {
    pub(super) fn has_truetime(&self) -> bool {
        self.clock == Clock::TrueTime
    }

    /// The error that nodes allow for in their time of day.
    fn epsilon(&self) -> Duration {
        if self.has_truetime() && self.uses_interval { self.uncertainty } else { Duration::ZERO }
    }

    /// What a node knows of the time, given its monotonic clock and its time of day. The holder goes by the
    /// latest possible time and the server by the earliest, so the holder always stops first.
    fn read(&self, monotonic: Time, time_of_day: impl FnOnce() -> Time) -> Interval {
        let reading = if self.has_truetime() { time_of_day() } else { monotonic };
        Interval::around(reading, self.epsilon())
    }

    /// By how much the server can outwait the holder: the widths of both their intervals.
    pub(super) fn longest_gap(&self) -> Duration {
        if self.has_truetime() { self.uncertainty * 4 } else { Duration::ZERO }
    }
}

/// What the node of an event knows of the time.
pub(super) fn now(cx: &Cx<Lease>) -> Interval {
    cx.options().read(cx.monotonic(), || cx.now())
}

/// What a node would know of the time if it read its clock now.
pub(super) fn now_at(cluster: &Cluster<Lease>, id: NodeId) -> Interval {
    cluster.options().read(cluster.monotonic(id), || cluster.clock(id))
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
