//! The clock of an animated picture, and keyframes.
//!
//! Virtual time runs evenly, but it pauses while nodes on the stage move to new positions. At the
//! end the picture pauses, and then repeats. Animations are written as SMIL elements, which
//! browsers also play in images.

use std::fmt::Write;

use crate::geometry::clamp;
use crate::text::decimal::decimal;
use kernel::time::{Duration, Time};

/// The maximum factor by which the animation is slower than virtual time, so that messages can be
/// followed by eye.
const SLOWEST: f64 = 10.0;
/// If the animation would be longer than this, it plays faster.
const LONGEST_MS: f64 = 40_000.0;
/// If the animation would be shorter than this, it plays more slowly.
const SHORTEST_MS: f64 = 2_500.0;
/// The length of a pause in virtual time.
pub const MOVE_PAUSE_MS: f64 = 900.0;
/// The pause at the end.
const PAUSE_MS: f64 = 2_000.0;

/// Converts virtual time to the time of the animation.
#[derive(Clone, Debug)]
pub struct PlaybackTime {
    from: Time,
    to: Time,
    /// Milliseconds of the animation per virtual microsecond.
    rate: f64,
    /// The virtual times at which the run pauses.
    pauses: Vec<Time>,
}

/// A value over time, by keyframes in milliseconds of the animation. Between two keyframes it
/// either jumps or changes evenly.
#[derive(Clone, Debug, Default)]
pub struct Keyframes<T> {
    /// The keyframes, in order of time.
    pub keys: Vec<(f64, T)>,
}

impl PlaybackTime {
    /// The clock for a range of virtual time.
    pub fn of(from: Time, to: Time) -> PlaybackTime {
        let us = to.since(from).0.max(1) as f64;
        let ms = clamp(us / 1_000.0 * SLOWEST, SHORTEST_MS, LONGEST_MS);
        PlaybackTime { from, to, rate: ms / us, pauses: Vec::new() }
    }

    /// Pauses the run at a time.
    pub fn pause(&mut self, at: Time) {
        self.pauses.push(at);
    }

    /// When a virtual time is reached, in milliseconds. If the run pauses there, the end of the
    /// pause.
    pub fn at(&self, at: Time) -> f64 {
        let pauses = self.pauses.iter().filter(|held| **held <= at).count();
        at.since(self.from).0 as f64 * self.rate + pauses as f64 * MOVE_PAUSE_MS
    }

    /// The same, but the beginning of the pause.
    pub fn before(&self, at: Time) -> f64 {
        self.at(at) - self.pauses.iter().filter(|held| **held == at).count() as f64 * MOVE_PAUSE_MS
    }

    /// If a pause of the run ends at this time of the animation, its length.
    pub fn pause_until(&self, at: f64) -> Option<f64> {
        let held = self.pauses.iter().find(|held| self.at(**held) == at)?;
        Some(at - self.before(*held))
    }

    /// When the animation repeats.
    pub fn end(&self) -> f64 {
        self.at(self.to) + PAUSE_MS
    }

    /// When the last moment of the run is reached.
    pub fn last(&self) -> f64 {
        self.at(self.to)
    }

    /// The factor by which the animation is slower than virtual time.
    pub fn slowness(&self) -> f64 {
        self.rate * 1_000.0
    }

    /// The elapsed share of the range, by the time of the animation.
    pub fn progress(&self) -> Vec<(f64, f64)> {
        let whole = self.to.since(self.from).0.max(1) as f64;
        let share = |at: Time| at.since(self.from).0 as f64 / whole;
        let mut progress = vec![(0.0, 0.0)];
        for held in &self.pauses {
            progress.extend([self.before(*held), self.at(*held)].map(|at| (at, share(*held))));
        }
        progress.push((self.last(), 1.0));
        progress
    }

    /// The interval at which the displayed time changes: about a hundred times.
    pub fn tick(&self) -> Duration {
        let us = self.to.since(self.from).0;
        let mut tick = 1_000;
        for factor in [2, 5, 10, 20, 50, 100, 200, 500, 1_000, 10_000] {
            if us / tick <= 120 {
                break;
            }
            tick = factor * 1_000;
        }
        Duration(tick)
    }
}

impl<T: Clone + PartialEq> Keyframes<T> {
    /// Sets the value from a time on.
    pub fn set(&mut self, at: f64, value: T) {
        if self.keys.last().is_none_or(|last| last.1 != value) {
            self.keys.push((at, value));
        }
    }

    /// Changes the value evenly until a time.
    pub fn reach(&mut self, at: f64, value: T) {
        self.keys.push((at, value));
    }
}

/// Writes the animation of an attribute that jumps between values.
pub fn jumps<T>(
    out: &mut String,
    attribute: &str,
    keys: &[(f64, T)],
    end: f64,
    value: fn(&T) -> String,
) {
    open(out, "animate", attribute, end);
    out.push_str(r#" calcMode="discrete""#);
    list(out, keys, end, value, false);
    out.push_str("/>");
}

/// Writes the animation that shows and hides an element.
pub fn visibility(out: &mut String, keys: &[(f64, bool)], end: f64) {
    jumps(out, "visibility", keys, end, |is_shown| {
        if *is_shown { "visible" } else { "hidden" }.into()
    });
}

/// Writes the animation of an attribute that changes evenly between values.
pub fn changes<T>(
    out: &mut String,
    attribute: &str,
    keys: &[(f64, T)],
    end: f64,
    value: fn(&T) -> String,
) {
    open(out, "animate", attribute, end);
    list(out, keys, end, value, true);
    out.push_str("/>");
}

/// Writes the animation of a position.
pub fn moves<T>(
    out: &mut String,
    keys: &[(f64, T)],
    end: f64,
    even: bool,
    value: fn(&T) -> String,
) {
    open(out, "animateTransform", "transform", end);
    out.push_str(r#" type="translate""#);
    if !even {
        out.push_str(r#" calcMode="discrete""#);
    }
    list(out, keys, end, value, even);
    out.push_str("/>");
}

fn open(out: &mut String, element: &str, attribute: &str, end: f64) {
    let seconds = decimal(end / 1_000.0, 3);
    // Writing to a string cannot fail.
    let _ = write!(
        out,
        r#"<{element} attributeName="{attribute}" dur="{seconds}s" repeatCount="indefinite""#
    );
}

/// The lists of values and times. An even change needs times from 0 to 1.
fn list<T>(out: &mut String, keys: &[(f64, T)], end: f64, value: fn(&T) -> String, even: bool) {
    let (Some(first), Some(last)) = (keys.first(), keys.last()) else { return };
    let led = (first.0 > 0.0).then_some((0.0, &first.1));
    let ended = even.then_some((end, &last.1));
    let all = || led.into_iter().chain(keys.iter().map(|(at, it)| (*at, it))).chain(ended);
    let values = Vec::from_iter(all().map(|(_, it)| value(it))).join(";");
    let times = Vec::from_iter(all().map(|(at, _)| share(at / end))).join(";");
    let _ = write!(out, r#" values="{values}" keyTimes="{times}""#);
}

/// Formats a share as briefly as possible: `0`, `.0125`, `1`.
fn share(share: f64) -> String {
    let text = decimal(clamp(share, 0.0, 1.0), 5).to_string();
    let text = text.trim_end_matches('0').trim_end_matches('.');
    match text.strip_prefix('0') {
        Some("") | None => text.into(),
        Some(rest) => rest.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_run_pauses_during_a_move() {
        let mut clock = PlaybackTime::of(Time(1_000_000), Time(2_000_000));
        clock.pause(Time(1_200_000));
        assert_eq!(clock.at(Time(1_100_000)), 1_000.0);
        assert_eq!(clock.before(Time(1_200_000)), 2_000.0);
        assert_eq!(clock.at(Time(1_200_000)), 2_000.0 + MOVE_PAUSE_MS);
        assert_eq!(clock.end(), 10_000.0 + MOVE_PAUSE_MS + PAUSE_MS);
    }

    #[test]
    fn a_long_range_plays_faster() {
        let clock = PlaybackTime::of(Time::ZERO, Time(60_000_000));
        assert_eq!((clock.last(), clock.tick()), (LONGEST_MS, Duration(500_000)));
        assert!(PlaybackTime::of(Time::ZERO, Time(100_000)).slowness() > 20.0);
    }

    #[test]
    fn keyframes_are_written_from_start_to_end() {
        let mut out = String::new();
        let keys = [(250.0, 3), (500.0, 4)];
        changes(&mut out, "x", &keys, 1_000.0, i32::to_string);
        assert_eq!(
            out,
            "<animate attributeName=\"x\" dur=\"1.000s\" repeatCount=\"indefinite\" \
             values=\"3;3;4;4\" keyTimes=\"0;.25;.5;1\"/>"
        );
    }
}
