//! The playback clock: it converts wall time into virtual time.
//!
//! It only sees the timestamps of animation frames. The cursor that it moves belongs to the
//! session.

pub mod frame;
#[cfg(test)]
mod pace_tests;
pub mod update;

use kernel::time::{Duration, Time};
use view::geometry::clamp;

/// The speeds in virtual seconds per second, with their labels.
pub const SPEEDS: [(f64, &str); 13] = [
    (0.01, "0.01×"),
    (0.02, "0.02×"),
    (0.05, "0.05×"),
    (0.1, "0.1×"),
    (0.2, "0.2×"),
    (0.5, "0.5×"),
    (1.0, "1×"),
    (2.0, "2×"),
    (5.0, "5×"),
    (10.0, "10×"),
    (20.0, "20×"),
    (50.0, "50×"),
    (100.0, "100×"),
];

/// The index of the initial speed, at which messages are easy to follow.
pub const OPENING_SPEED: usize = 3;

/// The index of real time.
pub const REAL_TIME: usize = 6;

/// The longest interval between two frames that is counted, in milliseconds. After a longer one,
/// the page was hidden.
const LONGEST_FRAME_MS: f64 = 100.0;

/// How automatic slow motion changes the speed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Pace {
    /// Not at all.
    #[default]
    Even,
    /// Slower, near an interesting moment.
    Slow,
    /// Faster, far from interesting moments.
    Quick,
}

/// The factor of the speed at an interesting moment.
const SLOWEST: f64 = 0.3;

/// The wall time within which a live run gets from its aftermath to its point.
const LONGEST_WAIT_S: f64 = 6.0;

/// The factor of the speed far from interesting moments.
const QUICKEST: f64 = 4.0;

/// How long time is slowed down before and after an interesting moment, in seconds of wall time at
/// the chosen speed.
const NEAR: (f64, f64) = (0.7, 0.5);

/// The distance in the same unit at which time begins to speed up, and the one at which it is
/// fastest.
const FAR: (f64, f64) = (1.4, 3.4);

/// The least wall time between two steps of a story in seconds, and the most that all steps together get this way.
const STEP_S: f64 = 0.6;
const ALL_STEPS_S: f64 = 9.0;

/// How fast a story leaves a step and nears the next: its speed grows by this multiple of the distance. So a wait that is
/// ten times as long takes about one second more.
const RUSH: f64 = 4.0;

/// How long a user waits for the point of a story, in seconds of wall time.
const MAX_WAIT_S: f64 = 25.0;

/// How long they wait in addition to reading the captions, if that takes longer.
const BEYOND_READING_S: f64 = 8.0;

/// The step in which [`Playback::suit`] tries a speed, in milliseconds.
const TRIAL_MS: f64 = 50.0;

/// The state of the playback.
#[derive(Clone, Debug)]
pub struct Playback {
    /// Whether the run plays.
    playing: bool,
    /// The index of the chosen speed in [`SPEEDS`].
    speed: usize,
    /// A speed in virtual seconds per second that replaces the chosen one, while a presentation
    /// plays to its next slide.
    pace: Option<f64>,
    /// The time at which it pauses again, while it plays a request at that pace.
    stops_at: Option<Time>,
    /// Whether time slows down around interesting moments and speeds up between them.
    auto: bool,
    /// The index of the speed at which the scenario opened.
    suited: usize,
    /// The current factor of the chosen speed.
    factor: f64,
    last_ms: Option<f64>,
    /// Virtual time in microseconds by which the cursor lags. It is less than one microsecond,
    /// unless the cursor moves from event to event.
    owed_us: f64,
    /// When an animation frame last made a frame of the run, took a snapshot, looked at the figures, and rendered.
    framed_ms: f64,
    snapshot_ms: f64,
    figures_polled_ms: f64,
    rendered_ms: f64,
}

impl Playback {
    /// A clock with the initial speed, running or paused.
    pub fn new(playing: bool) -> Playback {
        Playback {
            playing,
            speed: OPENING_SPEED,
            pace: None,
            stops_at: None,
            auto: false,
            suited: OPENING_SPEED,
            factor: 1.0,
            last_ms: None,
            owed_us: 0.0,
            framed_ms: 0.0,
            snapshot_ms: 0.0,
            figures_polled_ms: 0.0,
            rendered_ms: 0.0,
        }
    }

    /// Sets whether time slows down around interesting moments.
    pub fn with_auto(self, auto: bool) -> Playback {
        Playback { auto, ..self }
    }

    pub fn is_playing(&self) -> bool {
        self.playing
    }

    pub fn is_auto(&self) -> bool {
        self.auto
    }

    pub fn speed(&self) -> usize {
        self.speed
    }

    /// Whether the user has changed the speed at which the scenario opened.
    pub(crate) fn is_speed_chosen(&self) -> bool {
        self.speed != self.suited
    }

    pub(crate) fn stops_at(&self) -> Option<Time> {
        self.stops_at
    }

    /// While the run plays, the timestamp of its latest frame.
    pub(crate) fn playing_ms(&self) -> Option<f64> {
        self.playing.then_some(self.framed_ms)
    }

    /// Whether captions may hold the cursor back.
    pub(crate) fn waits_for_reader(&self) -> bool {
        self.auto && self.pace.is_none()
    }

    /// Replaces the chosen speed by a rate; `None` returns to it.
    pub(crate) fn set_pace(&mut self, rate: Option<f64>) {
        self.pace = rate;
    }

    /// Goes on at a rate, and pauses at a time.
    pub(crate) fn head_for(&mut self, stop: Time, rate: f64) {
        (self.stops_at, self.pace) = (Some(stop), Some(rate));
    }

    pub(crate) fn choose_speed(&mut self, index: usize) {
        self.speed = index.min(SPEEDS.len() - 1);
    }

    /// Starts or pauses the clock.
    pub fn set_playing(&mut self, playing: bool) {
        self.playing = playing;
        if self.stops_at.take().is_some() {
            self.pace = None;
        }
        self.last_ms = None;
        self.owed_us = 0.0;
    }

    /// Takes the next faster or slower speed, if there is one.
    pub fn shift_speed(&mut self, faster: bool) {
        self.choose_speed(if faster { self.speed + 1 } else { self.speed.saturating_sub(1) });
    }

    /// The chosen speed in virtual seconds per second.
    pub fn rate(&self) -> f64 {
        self.pace.unwrap_or(SPEEDS[self.speed].0)
    }

    /// By how much the user has made the run faster than it opened. They read faster by as much.
    pub fn haste(&self) -> f64 {
        SPEEDS[self.speed.max(self.suited)].0 / SPEEDS[self.suited].0
    }

    /// How the speed differs from the one that was chosen.
    pub fn auto_pace(&self) -> Pace {
        match self.factor {
            _ if !self.auto || !self.playing => Pace::Even,
            slow if slow < 0.8 => Pace::Slow,
            quick if quick > 1.3 => Pace::Quick,
            _ => Pace::Even,
        }
    }

    /// Adapts the speed to the distance of the interesting moments before and after the cursor, if
    /// there are any. This never changes what happens in the run.
    pub fn adapt_speed(&mut self, now: Time, [last, next]: [Option<Time>; 2]) {
        self.factor = 1.0;
        if !self.auto || self.pace.is_some() {
            return;
        }
        let seconds = |us: u64| us as f64 / 1e6 / self.rate();
        let since = last.map_or(f64::INFINITY, |at| seconds(now.since(at).0));
        let Some(until) = next.map(|at| seconds(at.since(now).0)) else {
            // There is nothing to speed up to.
            self.factor = 1.0 - (1.0 - SLOWEST) * ease(1.0 - since / NEAR.1);
            return;
        };
        let nearness = ease(1.0 - until / NEAR.0).max(ease(1.0 - since / NEAR.1));
        let farness = ease((until.min(since + NEAR.0) - FAR.0) / (FAR.1 - FAR.0));
        self.factor = 1.0 - (1.0 - SLOWEST) * nearness + (QUICKEST - 1.0) * farness;
    }

    /// Speeds up so that a time passes within a few seconds, at the speed at which the run has opened.
    fn hurry_through(&mut self, wait: Duration) {
        let seconds = wait.0 as f64 / 1e6 / SPEEDS[self.suited].0;
        self.factor = if self.pace.is_some() { 1.0 } else { (seconds / LONGEST_WAIT_S).max(1.0) };
    }

    /// Adapts the speed between two steps of a story that has `count` of them, so that the way takes a similar wall
    /// time whether it is a millisecond or a minute long.
    pub fn adapt_to_story(&mut self, now: Time, [last, next]: [Time; 2], count: usize) {
        let seconds = |from: Time, to: Time| to.since(from).0 as f64 / 1e6 / SPEEDS[self.suited].0;
        let distance = seconds(last, now).min(seconds(now, next));
        let least_s = STEP_S.min(ALL_STEPS_S / count as f64);
        self.factor = (SLOWEST + RUSH * distance).min(seconds(last, next) / least_s);
    }

    /// Chooses the slowest speed, beginning with `slowest`, that gets from one time to another within 25
    /// seconds. `around` finds the interesting moments before and after a time. `captions` has the times at which
    /// captions leave, each with the milliseconds that reading it takes.
    pub fn suit(
        &mut self,
        (from, to): (Time, Time),
        slowest: usize,
        captions: &[(Time, f64)],
        around: impl Fn(Time) -> [Option<Time>; 2],
    ) {
        let captions = if self.auto { captions } else { &[] };
        let reading_s = captions.iter().map(|it| it.1).sum::<f64>() / 1_000.0;
        let frames = (MAX_WAIT_S.max(reading_s + BEYOND_READING_S) * 1_000.0 / TRIAL_MS) as u32;
        let arrives = |speed: &usize| {
            let mut trial = Playback { speed: *speed, ..Playback::new(true).with_auto(self.auto) };
            let (mut now, mut unread, mut since_ms) = (from, captions, 0.0);
            for stamp_ms in (0..=frames).map(|it| f64::from(it) * TRIAL_MS) {
                trial.adapt_speed(now, around(now));
                now = trial.tick(stamp_ms, now);
                if let Some((leaves, takes_ms)) = unread.first().filter(|it| now >= it.0) {
                    now = *leaves;
                    if stamp_ms - since_ms >= *takes_ms {
                        (unread, since_ms) = (&unread[1..], stamp_ms);
                    }
                }
            }
            now >= to
        };
        self.open_at((slowest..SPEEDS.len()).find(arrives).unwrap_or(SPEEDS.len() - 1));
    }

    /// Opens at a speed, by its index.
    pub fn open_at(&mut self, speed: usize) {
        (self.speed, self.suited) = (speed, speed);
    }

    /// An animation frame: returns the new time of the cursor, which is at `now`.
    pub fn tick(&mut self, stamp_ms: f64, now: Time) -> Time {
        let passed = self.last_ms.map_or(0.0, |last| clamp(stamp_ms - last, 0.0, LONGEST_FRAME_MS));
        self.last_ms = Some(stamp_ms);
        if !self.playing {
            return now;
        }
        self.owed_us += passed * 1_000.0 * self.rate() * self.factor;
        let whole = self.owed_us.floor();
        self.owed_us -= whole;
        Time(now.0.saturating_add(whole as u64))
    }

    /// An animation frame in which time does not move on, because the other pane has to catch up.
    pub fn wait(&mut self, stamp_ms: f64) {
        self.last_ms = Some(stamp_ms);
    }

    /// Returns virtual time that the cursor has not used. With reduced motion the cursor moves from
    /// event to event and waits in between.
    pub fn give_back(&mut self, from: Time, to: Time) {
        self.owed_us += to.since(from).0 as f64;
    }
}

/// Eases a share between 0 and 1 in and out.
fn ease(share: f64) -> f64 {
    let share = clamp(share, 0.0, 1.0);
    share * share * (3.0 - 2.0 * share)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Plays from the start to `end`, with one interesting moment on the way. Returns the
    /// timestamps of the frames at which the cursor reached each tenth of a second.
    fn play(auto: bool, interesting: Time, end: Time) -> Vec<(u64, Pace)> {
        let mut playback = Playback { auto, speed: 6, ..Playback::new(true) };
        let (mut now, mut passed) = (Time::ZERO, Vec::new());
        for frame in 0..2_000 {
            let around = match now < interesting {
                true => [None, Some(interesting)],
                false => [Some(interesting), Some(Time(60_000_000))],
            };
            playback.adapt_speed(now, around);
            let to = playback.tick(f64::from(frame) * 10.0, now);
            assert!(to.since(now).0 <= 40_000, "no more than four times as fast");
            now = to;
            passed.push((now.0, playback.auto_pace()));
            if now >= end {
                break;
            }
        }
        passed
    }

    #[test]
    fn time_slows_down_around_what_is_interesting_and_hurries_to_it() {
        let (at, end) = (Time(8_000_000), Time(10_000_000));
        let passed = play(true, at, end);
        let paces = |from: u64, to: u64| -> Vec<Pace> {
            passed.iter().filter(|it| from <= it.0 && it.0 < to).map(|it| it.1).collect()
        };
        assert!(paces(1_000_000, 4_000_000).iter().all(|it| *it == Pace::Quick));
        assert!(paces(7_700_000, 8_200_000).iter().all(|it| *it == Pace::Slow));
        // The speed changes only a little between two frames.
        let steps: Vec<u64> = passed.windows(2).map(|it| it[1].0 - it[0].0).collect();
        assert!(steps.windows(2).all(|it| it[0].abs_diff(it[1]) < 1_700), "{steps:?}");
        assert!(play(false, at, end).iter().all(|it| it.1 == Pace::Even));
    }

    #[test]
    fn a_story_lingers_on_busy_steps_and_rushes_over_idle_time() {
        for next in [Time(1_000), Time(100_000), Time(60_000_000)] {
            let mut playback = Playback::new(true);
            let (mut now, mut wall_ms) = (Time::ZERO, 0.0);
            while now < next {
                playback.adapt_to_story(now, [Time::ZERO, next], 8);
                now = playback.tick(wall_ms, now);
                wall_ms += 16.0;
            }
            assert!((600.0..4_500.0).contains(&wall_ms), "{next}: {wall_ms}");
        }
    }

    #[test]
    fn a_second_at_a_tenth_of_the_speed_is_a_hundred_milliseconds() {
        let mut playback = Playback::new(true);
        let mut now = Time(5);
        for frame in 0..=60 {
            now = playback.tick(f64::from(frame) * 1_000.0 / 60.0, now);
        }
        assert!(now.0.abs_diff(100_005) <= 1, "{now:?}");
    }

    #[test]
    fn a_hidden_page_does_not_leap_ahead() {
        let mut playback = Playback::new(true);
        playback.speed = 6;
        let now = playback.tick(0.0, Time::ZERO);
        assert_eq!(playback.tick(60_000.0, now), Time(100_000));
    }

    #[test]
    fn time_given_back_is_not_lost() {
        let mut playback = Playback::new(true);
        playback.speed = 6;
        playback.tick(0.0, Time::ZERO);
        let to = playback.tick(10.0, Time::ZERO);
        playback.give_back(Time::ZERO, to);
        assert_eq!(playback.tick(20.0, Time::ZERO), Time(20_000));
    }

    #[test]
    fn the_speed_has_a_minimum_and_a_maximum() {
        let mut playback = Playback::new(false);
        for _ in 0..20 {
            playback.shift_speed(true);
        }
        assert_eq!(SPEEDS[playback.speed].1, "100×");
        for _ in 0..20 {
            playback.shift_speed(false);
        }
        assert_eq!(SPEEDS[playback.speed].1, "0.01×");
    }
}
