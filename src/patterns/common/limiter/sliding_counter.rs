//! Sliding window counter: approximates a log by two counters. The requests of the previous window
//! count in proportion to the part of it that a sliding window would still cover.
//!
//! As at Cloudflare: J. Desgats, *How we built rate limiting capable of scaling to millions of
//! domains* (2017).

use kernel::time::{Duration, Time};

/// The counts of the present window and of the one before.
#[derive(Clone, Debug, Default, Hash)]
pub struct SlidingCounter {
    window: u64,
    before: u32,
    count: u32,
}

impl SlidingCounter {
    /// Counts a request, if the estimate stays within the limit.
    pub fn take(&mut self, limit: u32, length: Duration, now: Time) -> bool {
        let estimate = self.estimate(length, now);
        let room = estimate + length.0 <= u64::from(limit) * length.0;
        self.count += u32::from(room);
        room
    }

    /// The estimated number of admitted requests in the window that ends now, multiplied by the
    /// window's length in microseconds to avoid fractions.
    pub fn estimate(&mut self, length: Duration, now: Time) -> u64 {
        let length = length.0.max(1);
        let window = now.0 / length;
        if self.window != window {
            let before = if self.window + 1 == window { self.count } else { 0 };
            *self = SlidingCounter { window, before, count: 0 };
        }
        u64::from(self.before) * (length - now.0 % length) + u64::from(self.count) * length
    }

    /// How many were counted in the present window.
    pub fn count(&self) -> u32 {
        self.count
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_estimate_is_that_of_cloudflare_s_example() {
        // 42 in the minute before, 18 in the first quarter of this one: 42 · 45/60 + 18 = 49.5.
        let minute = Duration::secs(60);
        let mut counter = SlidingCounter { window: 7, before: 42, count: 18 };
        let now = Time(7 * minute.0 + 15_000_000);
        assert_eq!(counter.estimate(minute, now) * 10 / minute.0, 495);
        assert!(counter.clone().take(51, minute, now));
        assert!(!counter.take(50, minute, now));
    }

    #[test]
    fn a_window_without_requests_is_forgotten() {
        let mut counter = SlidingCounter { window: 1, before: 9, count: 9 };
        assert_eq!(counter.estimate(Duration::secs(1), Time(3_500_000)), 0);
    }
}
