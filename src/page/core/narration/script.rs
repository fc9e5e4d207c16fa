//! The beats of a story, and what follows it.

use crate::docs::Docs;
use crate::gallery::advice;
use crate::notes::outdated::Outdated;
use kernel::time::Time;
use scenario::stories::{self, Attributes, StoryRole};
use scenario::{Scenario, captions, facts};
use std::rc::Rc;
pub use view::steps::story::{Beat, point};
use view::steps::story::{beats, lesson};

/// What repairs a story that breaks.
#[derive(Clone, Debug, PartialEq)]
pub enum Remedy {
    /// The safeguards that it has switched off.
    Safeguards,
    /// What another story does.
    Story(Rc<Scenario>),
}

/// A story as the page tells it. A scenario that is no story has no beats.
#[derive(Default)]
pub struct Script {
    /// The beats in order of time, no two at once.
    pub beats: Vec<Beat>,
    /// From this time on, the run is not that of the story.
    pub changed_at: Time,
    /// The remedy, if it breaks.
    pub remedy: Option<Remedy>,
    /// The pattern's next story.
    pub next: Option<Rc<Scenario>>,
    /// Its index in the path for beginners, if it is on that.
    pub step: Option<usize>,
}

/// What a script depends on.
#[derive(Clone, PartialEq)]
pub struct Inputs {
    /// The edition of the run.
    pub edition: u32,
    /// The time of the first violation, as far as the run is known.
    pub violated_at: Option<Time>,
    /// The documentation, which has the lessons and the facts.
    pub docs: Docs,
}

/// One of the stories of a pattern.
#[derive(Clone, Copy)]
pub struct Story<'a> {
    all: &'a [Rc<Scenario>],
    index: usize,
}

impl<'a> Story<'a> {
    /// The story whose captions a scenario has.
    pub fn told_by(all: &'a [Rc<Scenario>], scenario: &Scenario) -> Option<Story<'a>> {
        captions::told_story(scenario, all).map(|index| Story { all, index })
    }

    /// Its scenario.
    pub fn scenario(self) -> &'a Scenario {
        &self.all[self.index]
    }

    /// The attributes of each story, from the last one. The opening scenario comes before the others, and has none.
    fn all_attributes(self) -> impl Iterator<Item = (usize, Attributes<'static>)> {
        let attributes = stories::attributes(self.scenario().pattern.info.doc);
        (0..self.all.len()).rev().zip(attributes.into_iter().rev())
    }

    /// Its attributes; `None` if it is not from the documentation.
    pub fn attributes(self) -> Option<Attributes<'static>> {
        self.all_attributes().find(|it| it.0 == self.index).map(|it| it.1)
    }

    fn remedy(self, attributes: Attributes) -> Option<Remedy> {
        let fix = self.all_attributes().find(|it| Some(it.1.id) == attributes.fix);
        let breaks = attributes.role.is_none_or(|it| it == StoryRole::Breaks);
        let lacks = breaks && !self.scenario().setup.without.is_empty();
        let fix = fix.map(|(index, _)| Remedy::Story(Rc::clone(&self.all[index])));
        fix.or(lacks.then_some(Remedy::Safeguards))
    }
}

impl Script {
    /// The script of a story, of which `shown` is a version.
    ///
    /// A caption is no beat if another engine computed the run differently, or if another has its time. It stays a note
    /// then, like those that the user has written.
    pub fn of(
        story: Story,
        shown: &Scenario,
        outdated: &[Option<Outdated>],
        inputs: &Inputs,
    ) -> Script {
        let original = story.scenario();
        let (id, title) = (original.pattern.info.id, &original.title);
        let proofs = facts::proofs(inputs.docs.facts(id).unwrap_or_default());
        let is_verified = |index: usize| outdated.get(index) != Some(&Some(Outdated::Unverified));
        let mut beats = beats(original, shown, &is_verified);
        for beat in &mut beats {
            let heading = format!("at {}", beat.at);
            let is_own = |proof: &&facts::Proof| {
                proof.title == title && facts::find(proof.note, &heading) == Some(0)
            };
            let facts = proofs.iter().find(is_own).map_or(&[][..], |proof| &proof.facts);
            beat.facts = facts.iter().map(|fact| fact.to_string()).collect();
        }
        let attributes = story.attributes();
        if attributes.is_some() {
            beats.push(lesson(original, inputs.docs.of(id), inputs.violated_at));
        }
        Script {
            beats,
            changed_at: captions::departure(original, shown),
            remedy: attributes.and_then(|it| story.remedy(it)),
            next: story.all.get(story.index + 1).cloned(),
            step: attributes.and_then(|story| advice::first_step(id, story.id)),
        }
    }

    /// The beats that come before the user's first change.
    pub fn trusted(&self) -> &[Beat] {
        &self.beats[..self.beats.partition_point(|it| it.at < self.changed_at)]
    }
}
