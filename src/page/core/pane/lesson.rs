//! What follows the last note of a story: its lesson, and the next story.

use crate::docs::Docs;
use crate::pane::Pane;
use crate::shared::ByAddress;
use kernel::time::Time;
use scenario::{Scenario, stories};
use std::rc::Rc;
use view::timeline::MomentKind;

/// The end of a story.
#[derive(PartialEq)]
pub struct Lesson {
    story: ByAddress<Scenario>,
    docs: Docs,
    /// The next story of the pattern.
    pub next: Option<ByAddress<Scenario>>,
}

impl Lesson {
    /// One sentence; empty while the documentation is being loaded. Finding it takes as long as
    /// rendering the stage.
    pub fn words(&self) -> String {
        let document = self.docs.of(self.story.pattern.info.id);
        document.and_then(|it| stories::lesson(it, &self.story.title)).unwrap_or_default()
    }
}

impl Pane {
    /// The lesson of the story that is shown, once its last note, its first violation and half of the run are
    /// past.
    /// A scenario that was changed has none, because it may show something else.
    pub fn lesson(&self, docs: &Docs) -> Option<Lesson> {
        let scenario = self.session.scenario();
        let index = self.stories.iter().position(|it| it.title == scenario.title)?;
        let moments = self.timeline.moments().iter();
        let verdict = moments.filter(|it| matches!(it.kind, MomentKind::Violated(_))).take(1);
        let points = scenario.notes.iter().map(|it| it.at).chain(verdict.map(|it| it.at));
        let point = points.max()?.max(Time(scenario.until.0 / 2));
        (!self.edited && self.session.now() >= point).then(|| Lesson {
            story: ByAddress(Rc::clone(scenario)),
            docs: docs.clone(),
            next: self.stories.get(index + 1).cloned().map(ByAddress),
        })
    }
}
