//! Presentations: the notes of a scenario as slides, next to its run.
//!
//! The run plays from the time of one slide to that of the next. Actions in between create a
//! what-if branch, and the next slide returns to the original one. For a comparison, both panes are
//! shown with the notes of both. A note that only one of them has names its pane. [`slides`]
//! creates the slides.

use crate::command::{Command, Selection};
use crate::effect::Effect;
use crate::model::Model;
use crate::notices::Notice;
use crate::present;
use crate::present::command::PresentCommand;
use crate::present::pictures::{FRAME_MS, SlidePictures};
use crate::present::slides::Slide;
use crate::present::{Present, ShownState, slides};
use crate::share::command::Copied;
use crate::stage::pointer::{PointerInput, Target};
use compare::Side;
use kernel::time::Time;
use scenario::{BranchId, link};
use std::rc::Rc;
use view::geometry::{Point, clamp};
use view::stage::zoom::Zoom;

/// The preferred speed between two slides, in virtual seconds per second.
const RATE: f64 = 0.25;

/// The minimum and maximum wall time between two slides, in seconds.
const TRANSITION_S: (f64, f64) = (1.2, 6.0);

/// A pointer that moves further than this between press and release, in pixels, has swiped.
const SWIPE: f64 = 40.0;

impl Model {
    /// Carries out a command for presentations.
    pub fn execute_present(&mut self, command: PresentCommand) {
        if command == PresentCommand::Start {
            self.emit(Effect::FullScreen(true));
            return self.start_presenting(Time::ZERO);
        }
        if let PresentCommand::FullScreenChanged(full) = command {
            self.browser.set_full_screen(full);
        }
        let Some(present) = &mut self.present.running else { return };
        let (at, last) = (present.at, present.slides.len() - 1);
        match command {
            PresentCommand::Start => {}
            PresentCommand::Leave => self.stop_presenting(),
            // Pressing the key again skips the playback.
            PresentCommand::Next if present.playing_to.is_some() => self.show_slide(at, false),
            PresentCommand::Next | PresentCommand::Previous | PresentCommand::Return
                if present.is_aside() =>
            {
                self.show_slide(at, false);
            }
            PresentCommand::Next if at < last => self.show_slide(at + 1, true),
            PresentCommand::Previous if at > 0 => self.show_slide(at - 1, false),
            PresentCommand::Next | PresentCommand::Previous | PresentCommand::Return => {}
            PresentCommand::First => self.show_slide(0, false),
            PresentCommand::Last => self.show_slide(last, false),
            PresentCommand::Go(index) => self.show_slide(index.min(last), false),
            PresentCommand::Play => {
                present.playing_to = None;
                self.playback.set_pace(None);
                self.set_playing(!self.playback.is_playing());
            }
            PresentCommand::Overview => {
                present.overview = !present.overview;
                present.copied = None;
                if present.overview {
                    self.effects.push(Effect::Focus(present::DECK_CURRENT.into()));
                    if present.pictures.as_ref().is_none_or(|it| it.is_dark() != self.browser.dark)
                    {
                        let shown = Side::BOTH.map(|side| {
                            let document = self.panes.on(side)?.session.document();
                            document.branch(present.branch_ids[side.index()])
                        });
                        present.pictures = Some(SlidePictures::of(shown, self.browser.dark));
                    }
                }
            }
            PresentCommand::FullScreen => {
                present.full = !self.browser.full_screen;
                let full = present.full;
                self.emit(Effect::FullScreen(full));
            }
            // In full screen, Escape is handled by the browser. The user meant to end the
            // presentation.
            PresentCommand::FullScreenChanged(full) if present.full && !full => {
                self.stop_presenting()
            }
            PresentCommand::FullScreenChanged(full) => present.full = full,
            PresentCommand::Press(x) => present.pressed = Some(x),
            PresentCommand::Release(x) => {
                let Some(from) = present.pressed.take() else { return };
                self.execute_present(if x - from > SWIPE {
                    PresentCommand::Previous
                } else {
                    PresentCommand::Next
                });
            }
            PresentCommand::CopyLink => self.copy_deck(),
            PresentCommand::Copied(copied) => present.copied = Some(copied),
        }
    }

    /// Starts a presentation if the link asks for it.
    pub fn present_linked(&mut self, fragment: &str) {
        if self.sharing.is_linked() && link::is_presented(fragment) {
            self.start_presenting(self.panes.active().session.now());
        }
    }

    /// Handles commands that have another meaning during a presentation; `None` if the page handles
    /// the command as usual.
    pub fn intercept_while_presenting(&mut self, command: &Command) -> Option<bool> {
        let present = self.present.running.as_mut()?;
        let idle = self.menu.target().is_none()
            && self.panes.active_mut().selection() == Selection::Nothing;
        match command {
            // A click on the background.
            Command::Unselect if idle && !present.is_aside() => {
                self.execute_present(PresentCommand::Next)
            }
            Command::Escape if present.overview => present.overview = false,
            _ => return None,
        }
        Some(true)
    }

    /// Handles a horizontal swipe over the background of the stage, which changes the slide. Only
    /// works if the stage is not zoomed. True if it was a swipe.
    pub fn swiped(&mut self, raw: &PointerInput) -> bool {
        let fits = self.panes.active().gestures.zoom() == Zoom::FIT
            && !self.panes.active().picture.is_cutting();
        let Some(present) = &mut self.present.running else { return false };
        match *raw {
            PointerInput::Down(press) => {
                let alone = press.touch && press.target == Target::Ground && fits;
                present.finger = alone.then_some((press.id, press.at));
                false
            }
            PointerInput::Up(id, at) => {
                let from = present.finger.take().filter(|(it, _)| *it == id).map(|(_, from)| from);
                let by = from.map_or(Point::default(), |from| at - from);
                if by.x.abs() <= SWIPE || by.x.abs() < 1.5 * by.y.abs() {
                    return false;
                }
                self.execute_present(if by.x > 0.0 {
                    PresentCommand::Previous
                } else {
                    PresentCommand::Next
                });
                true
            }
            PointerInput::Cancel(_) => {
                present.finger = None;
                false
            }
            PointerInput::Move(..) | PointerInput::Wheel { .. } | PointerInput::Menu(..) => false,
        }
    }

    /// Handles Escape: returns to the slide, or ends the presentation; false if there is none.
    pub fn escape_presenting(&mut self) -> bool {
        let Some(present) = &self.present.running else { return false };
        self.execute_present(if present.is_aside() {
            PresentCommand::Return
        } else {
            PresentCommand::Leave
        });
        true
    }

    /// The class of the page during a presentation.
    pub fn presenting(&self) -> Option<&'static str> {
        let title = self.present.as_ref()?.is_title();
        Some(if title { "presenting titled" } else { "presenting" })
    }

    /// Checks for changes of the page: a new what-if branch starts to play, the run may have
    /// arrived at its slide, and changed notes become new slides. True if anything has changed.
    pub fn sync_presentation(&mut self) -> bool {
        let Some(present) = &mut self.present.running else { return false };
        let now = self.panes.active().session.now();
        let arrived =
            present.playing_to.is_some_and(|goal| now >= goal || !self.playback.is_playing());
        if arrived {
            present.playing_to = None;
            self.playback.set_pace(None);
            self.set_playing(false);
        }
        let shown_state = self.shown_state();
        let Some(present) =
            self.present.running.as_mut().filter(|it| it.shown_state != shown_state)
        else {
            return arrived;
        };
        let was_aside = present.is_aside();
        present.shown_state = shown_state;
        present.playing_to = None;
        self.playback.set_pace(None);
        if present.is_aside() && !was_aside && !self.browser.reduced_motion {
            self.set_playing(true);
        }
        self.renew_slides();
        true
    }

    /// Makes the slides again, unless a what-if branch is shown.
    pub fn renew_slides(&mut self) {
        if self.present.as_ref().is_none_or(Present::is_aside) {
            return;
        }
        let slides = self.slides();
        if let Some(present) =
            self.present.running.as_mut().filter(|it| it.slides != slides || !it.overview)
        {
            present.at = present.at.min(slides.len() - 1);
            present.slides = slides;
            present.pictures = None;
        }
    }

    /// Limits the playback to the time of the next slide.
    pub fn held_at_slide(&self, to: Time) -> Time {
        let goal = self.present.as_ref().and_then(|present| present.playing_to);
        goal.map_or(to, |goal| to.min(goal))
    }

    fn shown_state(&self) -> ShownState {
        Side::BOTH.map(|side| {
            let session = self.panes.on(side).map(|pane| &pane.session);
            session.map_or((BranchId::Trunk, 0), |it| (it.branch(), it.edition()))
        })
    }

    fn slides(&mut self) -> Vec<Slide> {
        self.panes.iter_mut().for_each(|pane| _ = pane.read_script(&self.docs));
        let of = |side: Side| {
            let pane = self.panes.on(side).unwrap_or(self.panes.active());
            let session = &pane.session;
            let (scenario, frame) = (session.scenario(), session.frame());
            let story = pane.story().map(|story| story.scenario());
            let mut slides = slides::slides(
                &pane.title(),
                scenario,
                story,
                &pane.overtaken.notes,
                session.run(),
                pane.review.chain().map(Rc::as_ref),
            );
            let beats = pane.narration.script().map_or(&[][..], |it| it.trusted());
            if let Some(lesson) = beats.last().filter(|it| it.note.is_none() && !it.text.is_empty())
            {
                let slide =
                    Slide::new(lesson.at, None, lesson.text.trim_end_matches('.'), &frame.labels);
                slides.insert(slides::nearest(&slides, lesson.at) + 1, slide);
            }
            (slides, !scenario.notes.is_empty())
        };
        match self.panes.are_two() {
            false => of(Side::A).0,
            true => slides::both(Side::BOTH.map(of)),
        }
    }

    fn start_presenting(&mut self, at: Time) {
        self.close_note();
        self.close_menu();
        self.set_playing(false);
        self.panes.active_mut().select(Selection::Nothing);
        for side in Side::BOTH {
            let Some(pane) = self.panes.on_mut(side) else { continue };
            pane.gestures.reset();
            // Finds the interesting moments, from which the slides are made if there are no notes.
            pane.follow();
            // From here on, every action creates a branch.
            pane.session.set_presented(true);
        }
        let slides = self.slides();
        let shown_state = self.shown_state();
        let first = slides::nearest(&slides, at);
        let first = if at == Time::ZERO { 0 } else { first };
        self.present.running = Some(Present {
            slides,
            at: first,
            began: (first, self.panes.active().session.now()),
            branch_ids: shown_state.map(|it| it.0),
            shown_state,
            playing_to: None,
            overview: false,
            pictures: None,
            full: self.browser.full_screen,
            pressed: None,
            finger: None,
            copied: None,
            about: Default::default(),
        });
        self.show_slide(first, false);
        // An embedded page must not take the focus from the page around it.
        if !self.browser.embedded {
            self.emit(Effect::Focus(present::DECK.into()));
        }
    }

    fn stop_presenting(&mut self) {
        let left = self.present.running.take();
        self.panes.iter_mut().for_each(|pane| pane.session.set_presented(false));
        self.playback.set_pace(None);
        self.set_playing(false);
        // A user who has not left the first slide returns to where the cursor was before.
        if let Some(Present { at, began: (first, before), .. }) = left
            && at == first
        {
            self.seek(before);
        }
        self.emit(Effect::FullScreen(false));
        self.emit(Effect::Focus(present::PRESENT_BUTTON.into()));
    }

    /// Goes to a slide. If `plays` and its time lies ahead, the run plays up to it.
    fn show_slide(&mut self, index: usize, plays: bool) {
        self.close_menu();
        self.panes.active_mut().select(Selection::Nothing);
        let Some(present) = &mut self.present.running else { return };
        present.at = index;
        present.overview = false;
        present.playing_to = None;
        self.playback.set_pace(None);
        let (goal, branch_ids) = (present.slide().at, present.branch_ids);
        present.about = present.slide().nodes.map(|it| it.into_iter().collect());
        for (side, branch) in Side::BOTH.into_iter().zip(branch_ids) {
            let Some(pane) = self.panes.on_mut(side) else { continue };
            if pane.session.branch() != branch {
                let outcome = pane.session.show(branch);
                pane.follow();
                outcome.unwrap_or_else(|sentence| self.notify(Notice::alert(sentence)));
            }
        }
        let shown_state = self.shown_state();
        self.present.running.iter_mut().for_each(|present| present.shown_state = shown_state);
        let now = self.panes.active().session.now();
        if !plays || self.browser.reduced_motion || goal <= now {
            return self.seek(goal);
        }
        let span = goal.since(now).0 as f64 / 1e6;
        let lasts = clamp(span / RATE, TRANSITION_S.0, TRANSITION_S.1);
        self.playback.set_pace(Some(span / lasts));
        self.set_playing(true);
        self.present.running.iter_mut().for_each(|present| present.playing_to = Some(goal));
    }

    fn copy_deck(&mut self) {
        self.activate_left_pane();
        let fragment =
            crate::share::link::fragment(&mut self.panes.active_mut().session, Selection::Nothing);
        match fragment.and_then(|it| self.complete_link(it, true)) {
            Ok(fragment) => {
                let address = format!("{}{}", self.link_base(), link::presented(&fragment));
                self.emit(Effect::Copy(address, Copied::Slides));
            }
            Err(error) => self.notify(Notice::alert(error.to_string())),
        }
    }

    /// Whether pictures of slides still have to be drawn.
    pub fn draws_slides(&self) -> bool {
        let present = self.present.as_ref().filter(|present| present.overview);
        present.is_some_and(|it| {
            it.pictures.as_ref().is_some_and(|pictures| pictures.is_busy(&it.slides))
        })
    }

    /// Continues the pictures of slides; true if one is finished.
    pub fn draw_slides(&mut self) -> bool {
        if !self.draws_slides() {
            return false;
        }
        let late = self.deadline_after(FRAME_MS);
        let Some(present) = &mut self.present.running else { return false };
        let slides = &present.slides;
        present.pictures.as_mut().is_some_and(|pictures| pictures.work(slides, &late))
    }
}
