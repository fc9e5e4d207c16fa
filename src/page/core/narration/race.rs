//! Opens the space-time diagram for a story about a race, fitted to its messages.

use crate::model::Model;
use crate::narration::script;
use crate::pane::Pane;
use crate::timeline::update::LONGEST;
use kernel::time::Time;
use run::frame::PropertyStatus;
use scenario::same_run_until;
use view::spacetime;
use view::timeline::window::Window;

impl Model {
    /// Opens the diagram when such a story is opened, and closes it when the story is left; true if either happened.
    /// A comparison and an embedded page have no room for it.
    pub fn follow_race(&mut self) -> bool {
        let has_room = !self.panes.are_two() && !self.browser.embedded;
        self.panes.iter_mut().fold(false, |changed, pane| pane.follow_race(has_room) | changed)
    }
}

impl Pane {
    fn follow_race(&mut self, has_room: bool) -> bool {
        let script = &self.narration.script;
        let is_current =
            script.key().is_some_and(|inputs| inputs.edition == self.session.edition());
        if self.overtaken.is_edited
            || is_current && script.as_ref().is_some_and(|script| script.changed_at < Time::NEVER)
        {
            self.timeline.leave_race();
        }
        let raced = Some((self.session.document_id(), has_room));
        if std::mem::replace(&mut self.narration.raced, raced) == raced {
            return false;
        }
        self.load_stories();
        let race = has_room.then(|| self.race()).flatten();
        self.timeline.show_race(race)
    }

    /// The time range of the race, if the scenario is a story about one.
    fn race(&mut self) -> Option<Window> {
        let story = self.story()?;
        let is_unchanged = same_run_until(story.scenario(), self.session.scenario()) == Time::NEVER;
        story.attributes().filter(|it| it.is_race && is_unchanged)?;
        let story = story.scenario().clone();
        let mut copy = self.session.sim().fork();
        copy.seek(story.until).ok()?;
        let violations = copy.properties().into_iter().filter_map(|it| match it.status {
            PropertyStatus::Violated(violation) => Some(violation.at),
            _ => None,
        });
        // What happens after a violation is no part of the race.
        let to = violations.min().unwrap_or_else(|| script::point(&story, None));
        copy.seek(to).ok()?;
        let from = story.setup.actions.first().map_or(Time::ZERO, |it| it.at).min(to);
        let range = Window { from: from.max(to - LONGEST), to };
        Some(spacetime::fitted(copy.records(), copy.info(), range))
    }
}
