//! The gallery of patterns, and the pictures in its cards and in the list of recent scenarios.

use crate::effect::Effect;
use crate::gallery::STAGE;
use crate::gallery::advice::FIRST_STEPS;
use crate::gallery::thumbnails::MOST;
use crate::model::Model;
use crate::panels::tab::Tab;
use crate::sandbox;
use crate::session::journal;
use crate::startup::opening;
use kernel::time::Time;
use run::entry::Entry;
use scenario::sandbox::Mode;
use scenario::stories::{self, Attributes, StoryRole};
use scenario::{BranchId, Scenario};
use std::rc::Rc;

/// The time for pictures within one frame, in milliseconds.
const FRAME_MS: f64 = 8.0;

impl Model {
    /// Filters the gallery by words.
    pub fn find_pattern(&mut self, words: String) {
        self.gallery.open.iter_mut().for_each(|it| it.query = words.clone());
    }

    /// The cards have been scrolled, so others may need their pictures.
    pub(crate) fn scroll_gallery(&mut self, top: i32) {
        self.gallery.top = top;
        self.emit(Effect::Frame);
    }

    /// Opens a story of a pattern.
    pub fn open_pattern(&mut self, id: &str, index: usize) {
        self.open_from_gallery(loaded(id).and_then(|entry| opening::nth(entry, index)));
    }

    /// Opens the story, live run or sandbox with an id; the first story if the pattern has none of that id.
    pub fn open_story_by_id(&mut self, pattern: &str, story: &str) {
        match Mode::with_id(story).and_then(|mode| sandbox::open(loaded(pattern)?, mode)) {
            None => self.open_pattern(pattern, story_number(loaded(pattern), |it| it.id == story)),
            unscripted => self.open_from_gallery(unscripted),
        }
    }

    fn open_from_gallery(&mut self, scenario: Option<Scenario>) {
        self.leave_gallery();
        let Some(scenario) = scenario else { return };
        // A comparison is about the run that is left, and Undo brings back both of its panes.
        if self.panes.are_two() {
            self.leave();
        }
        let closed = self.close_other_pane();
        let left_document = self.panes.active().session.document_id();
        self.open_story(Rc::new(scenario));
        if closed.is_some() {
            self.set_aside(left_document, closed);
        }
        // Otherwise the focus returns to the button that opens the gallery, and Space presses it.
        self.emit(Effect::Focus(STAGE.into()));
        if self.panels.tab == Tab::Design {
            // A design is watched first, like any story.
            self.panels.turn_to(Tab::Watch);
        }
    }

    /// Opens a story of the path for beginners.
    pub fn open_first_step(&mut self, index: usize) {
        let Some(step) = FIRST_STEPS.get(index) else { return };
        self.push_history();
        self.follow_link(&format!("#{}/{}", step.pattern, step.story));
        self.emit(Effect::Focus(STAGE.into()));
    }

    /// Begins the picture of a card, unless another one is being made.
    pub fn picture_card(&mut self, id: &str) {
        if self.thumbnails.is_busy() || !self.thumbnails.lacks(id) {
            return;
        }
        let index = story_number(loaded(id), |it| it.role == Some(StoryRole::Breaks));
        self.thumbnails
            .begin_card(id, loaded(id).and_then(|entry| opening::nth(entry, index)).as_ref());
        self.emit(Effect::Frame);
    }

    /// Continues the pictures in an open list; true if one is finished.
    pub fn draw_thumbnails(&mut self) -> bool {
        let recent = self.saved.recent();
        if self.gallery.is_none() && recent.is_none() {
            return false;
        }
        let mut items = recent.iter().flat_map(|it| &it.items).take(MOST);
        let next = items.find(|it| self.thumbnails.lacks(&it.entry.value));
        let scenario = next.filter(|it| !it.crashed).and_then(|it| it.read.as_deref().ok());
        // If its run crashes, the list must still open the next time.
        scenario.into_iter().for_each(|it| journal::record(it, BranchId::Trunk, Time::ZERO));
        if self.thumbnails.is_busy() {
            let is_late = self.deadline_after(FRAME_MS);
            let mut done = self.thumbnails.resume();
            while !done && !is_late() {
                done = self.thumbnails.resume();
            }
            self.emit(Effect::Frame);
            return done;
        }
        if let Some(item) = next {
            self.thumbnails.begin(&item.entry.value, scenario);
            self.emit(Effect::Frame);
        } else if self.gallery.is_some() {
            self.emit(Effect::PictureNextCard);
        }
        false
    }
}

fn loaded(id: &str) -> Option<&'static Entry> {
    catalogue::loaded().iter().copied().find(|entry| entry.info.id == id)
}

/// The number of the first story with some attributes; 0 if there is none.
fn story_number(entry: Option<&Entry>, is_wanted: impl Fn(&Attributes) -> bool) -> usize {
    entry.and_then(|it| stories::attributes(it.info.doc).iter().position(is_wanted)).unwrap_or(0)
}
