//! Leaky bucket: admitted requests wait in a queue that is emptied at a steady rate. So the output
//! is even, however uneven the input is. Requests that find the queue full are rejected.
//!
//! Unused time is not saved up. Time is an argument.

use super::rate::Rate;
use kernel::time::{Duration, Time};

/// A leaky bucket.
#[derive(Clone, Debug, Default, Hash)]
pub struct LeakyBucket {
    /// When the last request left it, or will; none before the first.
    last: Option<Time>,
    /// By how much that was rounded up to a whole microsecond, in the units of [`Rate`]. The next interval counts
    /// from the exact time, so that rounding errors do not add up.
    rounding: i64,
}

/// The configuration.
#[derive(Clone, Copy, Debug)]
pub struct Leak {
    /// The rate of the output.
    pub rate: Rate,
    /// The maximum number of waiting requests, without the one that is leaving.
    pub room: u32,
}

impl LeakyBucket {
    /// When a request that arrives now leaves the bucket; `None` if there is no space.
    pub fn take(&mut self, leak: &Leak, now: Time) -> Option<Time> {
        let rate = &leak.rate;
        let Some(last) = self.last else {
            self.last = Some(now);
            return Some(now);
        };
        // How far the last departure is in the future. It is negative if that departure is in the past.
        let ahead = rate.units_in(last.since(now)) - rate.units_in(now.since(last));
        // How long it is until the next request is due.
        let wait = (ahead - self.rounding + rate.units(1)).max(0);
        if wait > rate.units(leak.room) {
            return None;
        }
        let delay = rate.time_for(wait);
        self.rounding = rate.units_in(delay) - wait;
        self.last = Some(now + delay);
        self.last
    }

    /// Delays all waiting requests.
    pub fn postpone(&mut self, late: Duration) {
        self.last = self.last.map(|last| last + late);
    }
}
