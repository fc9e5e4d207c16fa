//! Narration: the line below the headline.
//!
//! It tells a story beat by beat, from the set-up to the lesson. A beat leaves when the next one comes, when the user
//! changes the run, or when one of its facts stops holding. Then the line says why the run is as it is.

#[cfg(test)]
mod edited_tests;
mod live;
pub mod race;
pub mod reading;
pub mod script;
#[cfg(test)]
mod tests;
mod truth;
pub mod update;

use crate::cached::Cached;
use crate::narration::live::Live;
use crate::narration::reading::Reading;
use crate::narration::script::Script;
use crate::narration::truth::Truth;
use crate::shared::ByAddress;
use kernel::ids::NodeId;
use kernel::time::Time;
use scenario::Scenario;

/// The state of a pane's narration.
#[derive(Default)]
pub struct Narration {
    /// The story; `None` until the page is interactive.
    script: Cached<script::Inputs, Option<Script>>,
    /// What the line shows.
    caption: Caption,
    /// The document whose captions the user has read, so that a replay does not wait for them.
    read: Option<u32>,
    /// How long the current beat holds.
    truth: Option<Truth>,
    /// The time that the user still needs for it.
    reading: Option<Reading>,
    /// The sentence about the state.
    live: Live,
    /// The document for which the space-time diagram was last opened or closed, and whether there was room for it.
    raced: Option<(u32, bool)>,
}

/// What the caption line shows.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Caption {
    /// The sentence, with the labels of nodes.
    pub text: String,
    /// Where it is from.
    pub source: Source,
    /// The node that it is about.
    pub node: Option<NodeId>,
    /// The place in the story; `None` if there is none, or the user has changed it.
    pub progress: Option<Progress>,
    /// Whether the story has ended, and has a remedy.
    pub has_remedy: bool,
    /// The pattern's next story, once this one has ended.
    pub next_story: Option<ByAddress<Scenario>>,
    /// The index of this story in the path for beginners, once it has ended.
    pub finished_step: Option<usize>,
}

/// Where a caption is from.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Source {
    /// The state of the run.
    #[default]
    Live,
    /// A note of the story, or the invitation of a live run.
    Note,
    /// The quotation below the story.
    Lesson,
}

/// A place in a story.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// The number of beats that have begun.
    pub begun: usize,
    /// The number of all beats.
    pub count: usize,
    /// The time of the previous caption.
    pub previous: Option<Time>,
    /// The time of the next one.
    pub next: Option<Time>,
}

impl Narration {
    pub(crate) fn script(&self) -> Option<&Script> {
        self.script.as_ref()
    }

    pub fn caption(&self) -> &Caption {
        &self.caption
    }

    pub(crate) fn mark_read(&mut self, document: u32) {
        self.read = Some(document);
    }

    /// The beats of the story in order of time.
    pub fn beats(&self) -> &[script::Beat] {
        self.script.as_ref().map_or(&[], |it| &it.beats)
    }

    /// Forgets the current beat, because the story is told again.
    pub fn rewind(&mut self) {
        (self.truth, self.reading) = (None, None);
    }

    /// Whether a note is a user's, by its index. None is until it is known which of them are captions.
    pub fn is_own_note(&self, note: usize) -> bool {
        self.script.is_some() && self.beats().iter().all(|it| it.note != Some(note))
    }
}
