//! Gathers the steps of a pane again, whenever their sources have changed.

use crate::pane::Pane;
use crate::playback::SPEEDS;
use crate::shared::ByAddress;
use crate::timeline::steps::outcomes::Lookahead;
use kernel::time::Time;
use view::steps::{Evidence, Steps};

/// The timeline of a live run first has room for this many seconds of playback.
const FIRST_HORIZON_S: f64 = 15.0;

impl Pane {
    /// Brings the steps up to date.
    pub fn follow_steps(&mut self) {
        let horizon = self.follow_horizon().max(self.steps.horizon_beside);
        let session = &self.session;
        let edition = session.edition();
        let counts = [
            self.timeline.moments().len(),
            session.samples().len(),
            self.narration.beats().len(),
            session.run().misses().len(),
        ];

        if let Some(story) = &self.account.story
            && let Some((at, ..)) = story.subject(session.run())
        {
            self.steps.result.get((edition, at), || story.result_step(session.run()));
        }
        // The result stays on the timeline when the cursor goes back before it.
        let decided_at =
            self.steps.result.key().filter(|(of, _)| *of == edition).map(|(_, at)| *at);

        let inputs = (edition, session.scenario().until, counts, decided_at, horizon);
        let has_news = self.steps.outcomes.get(edition, Lookahead::default).follow(session);
        if has_news || !self.steps.shown.is_for(&inputs) {
            let steps = self.gather_steps(decided_at, horizon);
            let known = self.steps.shown.clone();
            let shown = if steps == *known { known } else { ByAddress::new(steps) };
            self.steps.shown.set(inputs, shown);
        }
        self.steps.reached = self.steps.shown.reached(self.session.now());
    }

    /// A live run has no end to show. Its timeline doubles whenever the cursor or an action gets beyond it.
    pub(crate) fn follow_horizon(&mut self) -> Option<Time> {
        let document = self.session.document_id();
        let known = self.steps.horizon.filter(|(of, _)| *of == document && self.is_live());
        let first = || Some(Time((SPEEDS[self.live_speed()?].0 * FIRST_HORIZON_S * 1e6) as u64));
        let mut horizon = known.map(|(_, horizon)| horizon).or_else(first);
        let last_action = self.session.scenario().setup.actions.last().map(|timed| timed.at);
        let reached = self.session.now().max(last_action.unwrap_or_default());
        while let Some(passed) = horizon.filter(|horizon| *horizon <= reached) {
            horizon = Some(Time(2 * passed.0));
        }
        self.steps.horizon = horizon.map(|horizon| (document, horizon));
        horizon
    }

    fn gather_steps(&self, decided_at: Option<Time>, horizon: Option<Time>) -> Steps {
        let script = self.narration.script();
        let evidence = Evidence {
            scenario: self.session.scenario(),
            sim: self.session.run(),
            design: self.session.architecture().map(|design| &**design),
            moments: self.timeline.moments(),
            properties: &self.session.frame().properties,
            outcomes: &self.steps.outcomes.known,
            result: decided_at.map(|at| (at, self.steps.result.as_str())),
            beats: script.map_or(&[], |script| script.trusted()),
            horizon,
            changed_at: script.map_or(Time::ZERO, |script| script.changed_at),
            is_own_note: &|index| self.narration.is_own_note(index),
        };
        evidence.steps()
    }
}
