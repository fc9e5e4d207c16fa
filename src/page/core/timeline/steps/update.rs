//! Gathers the steps of a pane again, whenever their sources have changed.

use crate::pane::Pane;
use crate::shared::ByAddress;
use kernel::time::Time;
use view::steps::{Evidence, Steps};

impl Pane {
    /// Brings the steps up to date.
    pub fn follow_steps(&mut self) {
        let session = &self.session;
        let counts = [
            self.timeline.moments().len(),
            session.samples().len(),
            self.narration.beats().len(),
            session.run().misses().len(),
        ];
        let inputs = Some((session.edition(), session.scenario().until, counts));

        // The result stays on the timeline when the cursor goes back before it.
        self.steps.result.take_if(|(edition, ..)| *edition != session.edition());
        let story = self.account.story.as_ref();
        let decided = story.and_then(|story| Some((story, story.subject(session.run())?.0)));
        let news = decided
            .filter(|(_, at)| self.steps.result.as_ref().is_none_or(|(_, known, _)| known != at));
        if let Some((story, at)) = news {
            self.steps.result = Some((session.edition(), at, story.result_step(session.run())));
        }

        if self.steps.outcomes.follow(session) || self.steps.inputs != inputs || news.is_some() {
            let steps = self.gather_steps();
            if steps != *self.steps.shown {
                self.steps.shown = ByAddress::new(steps);
            }
            self.steps.inputs = inputs;
        }
        self.steps.reached = self.steps.shown.reached(self.session.now());
    }

    fn gather_steps(&self) -> Steps {
        let script = self.narration.script.as_ref();
        let evidence = Evidence {
            scenario: self.session.scenario(),
            sim: self.session.run(),
            design: self.session.architecture().map(|design| &**design),
            moments: self.timeline.moments(),
            properties: &self.session.frame().properties,
            outcomes: &self.steps.outcomes.known,
            result: self.steps.result.as_ref().map(|(_, at, words)| (*at, words.as_str())),
            beats: script.map_or(&[], |script| script.trusted()),
            changed_at: script.map_or(Time::ZERO, |script| script.changed_at),
            is_own_note: &|index| self.narration.is_own_note(index),
        };
        evidence.steps()
    }
}
