//! Leaky bucket: admitted requests wait in a queue that is emptied at a steady rate. So the output
//! is even, however uneven the input is. Requests that find the queue full are rejected.
//!
//! As in Uber's `ratelimit`, unused time may be saved up, which is called slack; the limiter here
//! has none. Time is an argument.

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
    /// The saved time, in the same units.
    slack: i64,
}

/// The configuration.
#[derive(Clone, Copy, Debug)]
pub struct Leak {
    /// The rate of the output.
    pub rate: Rate,
    /// The maximum number of waiting requests, without the one that is leaving; `None` for no
    /// limit.
    pub room: Option<u32>,
    /// How many requests may use saved time.
    pub slack: u32,
}

impl LeakyBucket {
    /// When a request that arrives now leaves the bucket; `None` if there is no space. As in Uber's
    /// limiter, the interval between requests is rounded down, so the rate may be slightly too high.
    pub fn take(&mut self, leak: &Leak, now: Time) -> Option<Time> {
        self.take_after(leak.rate.units_in(leak.rate.interval()), leak, now)
    }

    /// Like [`LeakyBucket::take`], but at the exact rate: the interval is not rounded down.
    pub fn take_exact(&mut self, leak: &Leak, now: Time) -> Option<Time> {
        self.take_after(leak.rate.units(1), leak, now)
    }

    /// Like [`LeakyBucket::take`], with the interval between requests given in the units of [`Rate`].
    fn take_after(&mut self, interval: i64, leak: &Leak, now: Time) -> Option<Time> {
        let rate = &leak.rate;
        let Some(last) = self.last else {
            self.last = Some(now);
            return Some(now);
        };
        // How far the last departure is in the future. It is negative if that departure is in the past.
        let ahead = rate.units_in(last.since(now)) - rate.units_in(now.since(last));
        // How long it is until the next request is due. Saved time reduces that, and unused time is saved.
        let due = ahead - self.rounding + interval - self.slack;
        let wait = due.max(0);
        if leak.room.is_some_and(|room| wait > interval * i64::from(room)) {
            return None;
        }
        let delay = rate.time_for(wait);
        self.rounding = rate.units_in(delay) - wait;
        self.slack = (wait - due).min(interval * i64::from(leak.slack));
        self.last = Some(now + delay);
        self.last
    }

    /// Delays all waiting requests.
    pub fn postpone(&mut self, late: Duration) {
        self.last = self.last.map(|last| last + late);
    }
}
