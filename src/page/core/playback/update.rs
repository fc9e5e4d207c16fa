//! Moves to steps, slows time down around them, and chooses the speed at which a
//! scenario opens.

use crate::effect::Effect;
use crate::model::Model;
use crate::narration::reading::reading_ms;
use crate::playback::{OPENING_SPEED, Pace, REAL_TIME, SPEEDS};
use crate::storage::settings;
use kernel::time::{Duration, Time};

/// How long before its first event a story begins, in wall time at the speed at which it opens.
const LEAD_MS: f64 = 500.0;

/// A design that lasts so long is about rates and queues, not about single messages, so it is not slowed down.
const WATCHED_IN_REAL_TIME: Time = Time(3_000_000);

/// How long after its last action a live run keeps its pace.
const AFTERMATH: Duration = Duration(1_000_000);

impl Model {
    /// Adapts the playback speed to the steps next to the cursor. Returns the
    /// previous pace.
    pub fn adapt_speed(&mut self) -> Pace {
        let before = self.playback.auto_pace();
        if self.playback.auto && self.playback.playing {
            let pane = self.panes.active();
            let now = pane.session.now();
            let steps = pane.steps.shown();
            let last_beat = pane.narration.script().and_then(|script| script.trusted().last());
            let lesson = last_beat.filter(|beat| beat.note.is_none() && now < beat.at);
            match (lesson, steps.around(now)) {
                // The traffic of a live run keeps one pace, so that a stall stands out. But nobody waits long for its point.
                _ if pane.is_live() => {
                    let last = pane.session.scenario().setup.actions.last();
                    let calm = last.map(|it| it.at + AFTERMATH).filter(|calm| *calm <= now);
                    let wait = calm.zip(self.point()).map(|(calm, point)| point.since(calm));
                    self.playback.hurry_through(wait.unwrap_or_default());
                }
                (Some(lesson), [last, Some(next)]) if self.playback.pace.is_none() => {
                    let way = [last.unwrap_or_default(), next];
                    self.playback.adapt_to_story(now, way, steps.reached(lesson.at));
                }
                (_, around) => self.playback.adapt_speed(now, around),
            }
        }
        before
    }

    /// Chooses a speed at which the last note comes soon enough.
    pub fn suit_speed(&mut self) {
        self.panes.iter_mut().for_each(|pane| _ = pane.read_script(&self.docs));
        self.panes.active_mut().follow_steps();
        let pane = self.panes.active();
        if let Some(speed) = pane.live_speed() {
            return self.playback.open_at(speed);
        }

        let notes = self.panes.iter().flat_map(|it| &it.session.scenario().notes);
        let (now, last) = (pane.session.now(), notes.map(|it| it.at).max());
        let length = last.unwrap_or(pane.session.scenario().until);
        let is_about_rates = pane.stage().is_design() && length >= WATCHED_IN_REAL_TIME;
        let slowest = if is_about_rates { REAL_TIME } else { OPENING_SPEED };
        let way = (now, last.unwrap_or_default());
        let pairs =
            pane.narration.beats().windows(2).filter(|it| now < it[1].at && it[1].at <= way.1);
        let captions: Vec<_> = pairs.map(|it| (it[1].at, reading_ms(&it[0].text))).collect();
        self.playback.suit(way, slowest, &captions, |now| pane.steps.shown().around(now));
    }

    /// Stores the speed of a saved scenario, for the next start of the page.
    pub(crate) fn remember_speed(&mut self) {
        if let Some(setting) = self.speed_setting(self.playback.speed) {
            self.emit(Effect::Store(settings::SPEED, setting));
        }
    }

    /// Returns to the stored speed, if that belongs to the shown scenario.
    pub(crate) fn restore_speed(&mut self, stored: &str) {
        let is_stored = |speed: &usize| self.speed_setting(*speed).as_deref() == Some(stored);
        if let Some(speed) = (0..SPEEDS.len()).find(is_stored) {
            self.playback.choose_speed(speed);
        }
    }

    fn speed_setting(&self, speed: usize) -> Option<String> {
        Some(format!("{} {}", self.saved.of(self.documents())?.key, SPEEDS[speed].1))
    }

    /// Plays a story from its start, at a speed that suits it. With reduced motion it waits there.
    pub fn play_from_start(&mut self) {
        self.seek(Time::ZERO);
        self.follow_clock();
        self.panes.iter_mut().for_each(|pane| pane.narration.rewind());
        self.suit_speed();
        if !self.browser.reduced_motion {
            self.skip_to_first_event();
            self.set_playing(true);
        }
    }

    /// Moves to just before the first event, so that something moves at once, but past no caption.
    fn skip_to_first_event(&mut self) {
        let beats = self.panes.iter().flat_map(|it| it.narration.beats());
        let second = beats.map(|it| it.at).filter(|at| *at > Time::ZERO).min();
        if let Some(first) = self.next_event() {
            let lead = Duration((LEAD_MS * 1_000.0 * self.playback.rate()) as u64);
            self.seek(first.min(second.unwrap_or(first)) - lead);
        }
    }

    /// Switches automatic slow motion on or off.
    pub fn set_auto(&mut self, auto: bool) {
        self.playback.auto = auto;
        self.playback.adapt_speed(Time::ZERO, [None, None]);
        self.emit(Effect::Store(settings::PACE, if auto { "auto" } else { "even" }.into()));
    }

    /// Moves to the next or previous step.
    pub fn go_to_moment(&mut self, forward: bool) {
        let times = self.panes.iter().filter_map(|pane| {
            Some(pane.steps.shown().nearby(pane.session.now())[usize::from(forward)]?.at)
        });
        if let Some(at) = if forward { times.min() } else { times.max() } {
            self.seek(at);
        }
    }
}
