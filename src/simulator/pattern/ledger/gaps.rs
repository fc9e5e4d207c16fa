//! The times in which users asked, and no request of a class was served.
//!
//! A gap begins with a request and ends with the next success. If all requests have failed, and the next one succeeds,
//! it ends with the last failure, since nobody knows what happened in between. A request that a later one has overtaken
//! keeps no gap open: it waits, but the system is up.

use kernel::time::{Duration, Time};

use crate::statistics::Histogram;

/// One gap.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stretch {
    pub from: Time,
    pub to: Time,
    pub has_failure: bool,
}

impl Stretch {
    pub fn length(&self) -> Duration {
        self.to.since(self.from)
    }
}

/// The gaps of one class of requests.
#[derive(Clone, Debug, Default)]
pub struct Gaps {
    /// The serial number of the newest request, while it waits.
    newest: Option<u64>,
    /// Since when requests have waited without a break or a success.
    waiting_since: Option<Time>,
    last_served: Time,
    /// From the first request after the last success to the last failure.
    failing: Option<Stretch>,
    /// The longest gap that has ended.
    pub longest: Option<Stretch>,
    /// The lengths of the others.
    pub others: Histogram,
}

impl Gaps {
    /// When the current gap began, if there is one.
    pub fn unserved_since(&self) -> Option<Time> {
        self.failing.map(|failing| failing.from).or(self.waiting_since)
    }

    /// These gaps if the current one ended now.
    pub fn up_to(&self, now: Time) -> Gaps {
        let mut gaps = self.clone();
        // A client pauses between a failure and its next request, which has not succeeded either.
        gaps.waiting_since = self.waiting_since.and(self.unserved_since());
        gaps.close(now);
        gaps
    }

    /// A request begins.
    pub fn want(&mut self, since: Time, serial: u64) {
        self.newest = Some(serial);
        self.waiting_since.get_or_insert(since.max(self.last_served));
    }

    /// A request ends.
    pub fn end(&mut self, now: Time, serial: u64, is_served: bool) {
        if is_served {
            self.close(now);
            self.last_served = now;
            self.waiting_since = Some(now);
        } else {
            let from = self.waiting_since.unwrap_or(now);
            self.failing.get_or_insert(Stretch { from, to: now, has_failure: true }).to = now;
        }

        self.newest.take_if(|newest| *newest == serial);
        if self.newest.is_none() {
            self.waiting_since = None;
        }
    }

    fn close(&mut self, to: Time) {
        match (self.failing.take(), self.waiting_since.take()) {
            (Some(failing), Some(since)) if since <= failing.to => {
                self.add(Stretch { to, ..failing })
            }
            (failing, since) => {
                let waiting = since.map(|from| Stretch { from, to, has_failure: false });
                failing.into_iter().chain(waiting).for_each(|stretch| self.add(stretch));
            }
        }
    }

    fn add(&mut self, stretch: Stretch) {
        let is_longest = self.longest.is_none_or(|longest| longest.length() <= stretch.length());
        let other = if is_longest { self.longest.replace(stretch) } else { Some(stretch) };
        if let Some(other) = other {
            self.others.record(other.length());
        }
    }
}
