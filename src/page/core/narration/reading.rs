//! Gives the user time to read: the cursor does not reach the end of a caption before it can have been read.

use kernel::time::{Duration, Time};

/// The wall time for noticing a new caption, in milliseconds.
const GLANCE_MS: f64 = 600.0;

/// The wall time for each character. That is about 270 words in a minute.
const CHARACTER_MS: f64 = 38.0;

/// The wall time for reading a caption, in milliseconds.
pub fn reading_ms(text: &str) -> f64 {
    GLANCE_MS + CHARACTER_MS * text.chars().count() as f64
}

/// A caption that is being read.
pub struct Reading {
    /// The cursor's time when the caption appeared, and the last time at which it is certain to be there.
    way: (Time, Time),
    /// The wall time that reading takes.
    takes_ms: f64,
    /// The timestamp of the first animation frame with the caption.
    since_ms: Option<f64>,
}

impl Reading {
    /// A caption has appeared, which may be gone at `end`.
    pub fn new(text: &str, now: Time, end: Time) -> Reading {
        Reading { way: (now, end - Duration(1)), takes_ms: reading_ms(text), since_ms: None }
    }

    /// How far the cursor may have come. `haste` divides the time for reading.
    pub fn limit(&mut self, stamp_ms: f64, haste: f64) -> Time {
        let share = (stamp_ms - *self.since_ms.get_or_insert(stamp_ms)) * haste / self.takes_ms;
        let (from, to) = self.way;
        if share >= 1.0 {
            return Time::NEVER;
        }
        from + Duration((to.since(from).0 as f64 * share) as u64)
    }
}
