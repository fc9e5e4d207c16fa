//! Keeps the captions up to date with the runs, and makes the playback wait for the reader.

use crate::docs::Docs;
use crate::model::Model;
use crate::narration::live::Live;
use crate::narration::reading::Reading;
use crate::narration::script::{Inputs, Script, Story};
use crate::narration::truth::Truth;
use crate::narration::{Caption, Narration, Progress, Source};
use crate::pane::Pane;
use crate::shared::ByAddress;
use kernel::time::Time;
use view::narration::tested_reason;
use view::timeline::MomentKind;

impl Model {
    /// Updates the captions; true if the page has to be rendered.
    pub fn narrate(&mut self) -> bool {
        let playing_ms = self.playback.playing_ms();
        let mut changed = self.has_stale_account();
        self.ensure_accounts();
        changed |= self.follow_race();
        if changed {
            self.panes.iter_mut().for_each(Pane::follow);
        }
        let can_drag = !self.is_watched();
        for pane in self.panes.iter_mut() {
            changed |= pane.read_script(&self.docs) | pane.narrate(playing_ms, can_drag);
        }
        changed
    }

    /// Limits how far an animation frame moves the cursor, so that every caption is shown, and can be read.
    pub fn held_for_reading(&mut self, (from, to): (Time, Time), stamp_ms: f64) -> Time {
        if !self.playback.waits_for_reader() {
            return to;
        }
        let haste = self.playback.haste();
        let limits = self.panes.iter_mut().map(|it| it.narration.limit(from, stamp_ms, haste));
        limits.fold(to, Time::min).max(from)
    }
}

impl Narration {
    fn limit(&mut self, now: Time, stamp_ms: f64, haste: f64) -> Time {
        let Some(script) = self.script.as_ref().filter(|it| now < it.changed_at) else {
            return Time::NEVER;
        };
        let beats = script.trusted();
        let begun = beats.partition_point(|it| it.at <= now);
        if begun.checked_sub(1) != self.truth.as_ref().map(|it| it.beat) {
            // The beat has not been shown yet.
            return now;
        }
        let unread = self.reading.as_mut().map_or(Time::NEVER, |it| it.limit(stamp_ms, haste));
        beats.get(begun).map_or(unread, |next| unread.min(next.at))
    }
}

impl Pane {
    /// The story that the shown branch tells, at least at its beginning.
    pub fn story(&self) -> Option<Story<'_>> {
        Story::told_by(self.stories(), self.session.scenario())
    }

    /// Makes the script again if what it depends on has changed; true if it did.
    pub fn read_script(&mut self, docs: &Docs) -> bool {
        let edition = self.session.edition();
        let known = self.narration.script.key().filter(|it| it.edition == edition);
        let violated_at = known.and_then(|it| it.violated_at).or_else(|| self.first_violation());
        let inputs = Inputs { edition, violated_at, docs: docs.clone() };
        if known == Some(&inputs) {
            return false;
        }
        // Lessons and facts arrive while a caption is being read.
        let is_same_run = known.is_some();
        self.find_outdated();
        let of_story =
            |story| Script::of(story, self.session.scenario(), &self.overtaken.notes, &inputs);
        let script = self.story().map(of_story).unwrap_or_default();
        self.narration.script.set(inputs, Some(script));
        let truth = self.narration.truth.take().filter(|_| is_same_run);
        self.narration.truth = truth.map(|it| self.examine(it.beat));
        true
    }

    fn first_violation(&self) -> Option<Time> {
        // The timeline is only searched once it is known to have one.
        let moments =
            (self.timeline.history().violations() > 0).then(|| self.timeline.moments())?;
        moments.iter().find(|it| matches!(it.kind, MomentKind::Violated(_))).map(|it| it.at)
    }

    fn examine(&mut self, index: usize) -> Truth {
        let beats = self.narration.beats();
        let next = beats.get(index + 1).map_or(Time::NEVER, |it| it.at);
        Truth::of(index, &beats[index], next, self.session.sim())
    }

    /// Updates the caption; true if it has changed. `playing_ms` is the timestamp while the run plays.
    fn narrate(&mut self, playing_ms: Option<f64>, can_drag: bool) -> bool {
        // Nobody reads the beats on the way to a distant time.
        if self.session.goal().is_some() {
            return false;
        }
        let mut caption = self.story_caption(playing_ms.is_some()).unwrap_or_default();
        if let Some(invitation) = self.invitation().filter(|_| can_drag) {
            caption = Caption { text: invitation.into(), source: Source::Note, ..caption };
        }
        if caption.source == Source::Live {
            caption.text = self.tested_reason().unwrap_or_else(|| {
                self.narration
                    .live
                    .sentence(&mut self.session, self.account.story.as_ref(), playing_ms)
                    .into()
            });
        } else {
            self.narration.live = Live::default();
            caption.text = self.session.frame().labels.sentence(&caption.text);
        }
        caption.text.truncate(caption.text.trim_end_matches('.').len());
        if caption.source == Source::Live && !self.sandbox.response().is_empty() {
            let response = self.session.frame().labels.sentence(self.sandbox.response());
            // A design has no figure, and its sentence would only name the request again.
            caption.text = if self.stage().is_design() || caption.text.is_empty() {
                response
            } else {
                format!("{response}. {}", caption.text)
            };
        }
        std::mem::replace(&mut self.narration.caption, caption) != self.narration.caption
    }

    /// What a review's experiments have shown to break a promise, once that is broken at the cursor. It says more than the
    /// metrics of this run alone.
    fn tested_reason(&mut self) -> Option<String> {
        let chain = self.review.chain().filter(|chain| !chain.cause.is_empty())?;
        let found = self.session.assessments().get(chain.property)?;
        Some(tested_reason(&chain.cause, found.broken_at()?))
    }

    /// The caption without a live sentence; `None` if no story is told at the cursor.
    fn story_caption(&mut self, is_playing: bool) -> Option<Caption> {
        let now = self.session.now();
        let script = self.narration.script.as_ref().filter(|it| now < it.changed_at)?;
        let begun = script.trusted().partition_point(|it| it.at <= now);
        let current = begun.checked_sub(1);
        if current != self.narration.truth.as_ref().map(|it| it.beat) {
            self.begin_beat(current, is_playing);
        }
        let holds = self.narration.truth.as_mut().is_some_and(|it| it.holds(self.session.sim()));
        let script = self.narration.script.as_ref().filter(|it| !it.beats.is_empty())?;
        let beats = script.trusted();
        let shown = current.map(|it| &beats[it]).filter(|it| holds && !it.text.is_empty());
        // A caption that has left is the previous one.
        let before = beats[..begun].iter().rev().skip(usize::from(shown.is_some()));
        let has_ended = begun == script.beats.len();
        Some(Caption {
            text: shown.map(|it| it.text.clone()).unwrap_or_default(),
            source: shown
                .map_or(Source::Live, |it| it.note.map_or(Source::Lesson, |_| Source::Note)),
            node: shown.and_then(|it| it.node),
            progress: Some(Progress {
                begun,
                count: beats.len(),
                previous: before.map(|it| it.at).find(|at| *at < now),
                next: beats.get(begun).map(|it| it.at),
            }),
            has_remedy: has_ended && script.remedy.is_some(),
            next_story: script.next.clone().filter(|_| has_ended).map(ByAddress),
            finished_step: script.step.filter(|_| has_ended),
        })
    }

    /// The cursor has come to another beat. One that appears on pause is read before the run plays on.
    fn begin_beat(&mut self, index: Option<usize>, is_playing: bool) {
        self.narration.truth = index.map(|it| self.examine(it));
        let is_unread = is_playing && self.narration.read != Some(self.session.document_id());
        let leaves = |it: &&Truth| is_unread && it.certain_until < Time::NEVER;
        self.narration.reading = self.narration.truth.as_ref().filter(leaves).map(|it| {
            let text =
                self.session.frame().labels.substitute(&self.narration.beats()[it.beat].text);
            Reading::new(&text, self.session.now(), it.certain_until)
        });
    }
}
