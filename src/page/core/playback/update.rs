//! Moves to interesting moments, slows time down around them, and chooses the speed at which a
//! scenario opens.

use crate::effect::Effect;
use crate::model::Model;
use crate::playback::{Pace, REAL_TIME};
use crate::storage::settings;
use kernel::time::{Duration, Time};

/// How long before its first event a story begins, in wall time at the speed at which it opens.
const LEAD_MS: f64 = 500.0;

/// A design that lasts so long is about rates and queues, not about single messages, so it is not slowed down.
const WATCHED_IN_REAL_TIME: Time = Time(3_000_000);

impl Model {
    /// Adapts the playback speed to the interesting moments next to the cursor. Returns the
    /// previous pace.
    pub fn adapt_speed(&mut self) -> Pace {
        let before = self.playback.auto_pace();
        if self.playback.auto && self.playback.playing {
            let pane = self.panes.active();
            let now = pane.session.now();
            self.playback.adapt_speed(now, pane.interesting(now));
        }
        before
    }

    /// Chooses a speed at which the last note comes soon enough.
    pub fn suit_speed(&mut self) {
        let pane = self.panes.active();
        let last = pane.session.scenario().notes.iter().map(|it| it.at).max();
        let way = (pane.session.now(), last.unwrap_or_default());
        self.playback.suit(way, |now| pane.interesting(now));
        let length = last.unwrap_or(pane.session.scenario().until);
        if pane.session.architecture().is_some() && length >= WATCHED_IN_REAL_TIME {
            self.playback.speed = self.playback.speed.max(REAL_TIME);
        }
    }

    /// Moves to just before the first event, so that something moves at once.
    pub fn skip_to_first_event(&mut self) {
        if let Some(first) = self.next_event() {
            let lead = Duration((LEAD_MS * 1_000.0 * self.playback.rate()) as u64);
            self.seek(Time(first.0.saturating_sub(lead.0)));
        }
    }

    /// Switches automatic slow motion on or off.
    pub fn set_auto(&mut self, auto: bool) {
        self.playback.auto = auto;
        self.playback.adapt_speed(Time::ZERO, [None, None]);
        self.emit(Effect::Store(settings::PACE, if auto { "auto" } else { "even" }.into()));
    }

    /// Moves to the next or previous interesting moment.
    pub fn go_to_moment(&mut self, forward: bool) {
        let moments = self.panes.iter();
        let times = moments.filter_map(|it| it.interesting(it.session.now())[usize::from(forward)]);
        if let Some(at) = if forward { times.min() } else { times.max() } {
            self.seek(at);
        }
    }
}
