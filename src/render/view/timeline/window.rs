//! The visible time range: zooming around a time, scrolling, and following the cursor.

use crate::geometry::clamp;
use kernel::time::{Duration, Time};

/// A time range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Window {
    /// Its beginning.
    pub from: Time,
    /// Its end, later than the beginning.
    pub to: Time,
}

/// The minimum length. Messages take milliseconds, so a shorter range would show nothing more.
pub const SHORTEST: Duration = Duration(2_000);
/// While the run plays, the cursor stays to the left of this share of the range.
const AHEAD: f64 = 0.62;
/// After a jump, the cursor is at least this share away from the ends.
const EDGE: f64 = 0.08;

impl Window {
    /// A range of this length around the cursor, but not before the start of the run.
    pub fn about(now: Time, span: Duration) -> Window {
        let before = Duration((span.0 as f64 * AHEAD) as u64);
        Window::starting(now - before, span)
    }

    fn starting(from: Time, span: Duration) -> Window {
        Window { from, to: from + span }
    }

    /// Its length.
    pub fn span(&self) -> Duration {
        self.to.since(self.from)
    }

    /// Whether it contains a time.
    pub fn has(&self, at: Time) -> bool {
        self.from <= at && at <= self.to
    }

    /// Whether it contains another range.
    pub fn covers(&self, other: &Window) -> bool {
        self.from <= other.from && other.to <= self.to
    }

    /// Changes the length by a factor, up to `longest`. The time `about` stays at its position in
    /// the range.
    pub fn zoomed(&self, about: Time, times: f64, longest: Duration) -> Window {
        let old = self.span().0.max(1) as f64;
        let new = clamp(old * times, SHORTEST.0 as f64, longest.0 as f64);
        let about = about.max(self.from).min(self.to);
        let share = about.since(self.from).0 as f64 / old;
        Window::starting(about - Duration((new * share) as u64), Duration(new as u64))
    }

    /// Scrolls by a multiple of its length, back if negative, but not before the start of the run.
    pub fn panned(&self, lengths: f64) -> Window {
        let by = Duration((self.span().0 as f64 * lengths.abs()) as u64);
        let from = if lengths < 0.0 { self.from - by } else { self.from + by };
        Window::starting(from, self.span())
    }

    /// Scrolls back so that it ends no later than `end`, if possible.
    pub fn until(&self, end: Time) -> Window {
        let over = self.to.since(end);
        Window::starting(self.from - over, self.span())
    }

    /// The range while the run plays: it stays until the cursor has come far enough, and then moves
    /// with it.
    pub fn following(&self, now: Time) -> Window {
        let far = Duration((self.span().0 as f64 * AHEAD) as u64);
        if now < self.from || now > self.to {
            return Window::about(now, self.span());
        }
        if now > self.from + far { Window::starting(now - far, self.span()) } else { *self }
    }

    /// The range after a jump of the cursor: it only moves if the cursor is not well inside.
    pub fn showing(&self, now: Time) -> Window {
        let edge = Duration((self.span().0 as f64 * EDGE) as u64);
        let left = now < self.from + edge && self.from > Time::ZERO;
        if left || now + edge > self.to { Window::about(now, self.span()) } else { *self }
    }

    /// Extends the range by a share of its length on both sides.
    pub fn widened(&self, share: f64) -> Window {
        let more = Duration((self.span().0 as f64 * share) as u64);
        Window { from: self.from - more, to: self.to + more }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ms(from: u64, to: u64) -> Window {
        Window { from: Time(from * 1_000), to: Time(to * 1_000) }
    }

    #[test]
    fn zooming_keeps_the_moment_under_the_pointer_in_its_place() {
        let longest = Duration::secs(10);
        assert_eq!(ms(1_000, 2_000).zoomed(Time(1_250_000), 0.5, longest), ms(1_125, 1_625));
        assert_eq!(ms(1_000, 2_000).zoomed(Time(2_000_000), 2.0, longest), ms(0, 2_000));
        assert_eq!(ms(0, 1_000).zoomed(Time(0), 1e-9, longest).span(), SHORTEST);
        assert_eq!(ms(0, 1_000).zoomed(Time(0), 1e9, longest).span(), longest);
    }

    #[test]
    fn nothing_is_before_the_start_or_after_the_end() {
        assert_eq!(ms(300, 1_300).panned(-0.5), ms(0, 1_000));
        assert_eq!(ms(300, 1_300).panned(0.5), ms(800, 1_800));
        assert_eq!(ms(2_500, 3_500).until(Time(3_000_000)), ms(2_000, 3_000));
        assert_eq!(ms(0, 5_000).until(Time(3_000_000)), ms(0, 5_000));
    }

    #[test]
    fn the_window_follows_the_cursor_smoothly() {
        let mut window = ms(0, 1_000);
        for step in 0..3_000 {
            let before = window;
            let now = Time(step * 1_000);
            window = window.following(now);
            assert!(window.has(now));
            assert!(window.from.since(before.from).0 <= 1_000 && before.from <= window.from);
        }
        assert_eq!(window.span(), Duration::secs(1));
    }

    #[test]
    fn the_window_only_moves_if_the_cursor_leaves_it() {
        let window = ms(1_000, 2_000);
        assert_eq!(window.showing(Time(1_500_000)), window);
        assert!(window.showing(Time(5_000_000)).has(Time(5_000_000)));
        assert_eq!(ms(0, 1_000).showing(Time::ZERO), ms(0, 1_000));
    }
}
