//! Opens the page at the first visit, and plays the run while the interactive chunk is being
//! loaded. The timeline appears with the rest.

use crate::command::{Command, Measures};
use crate::model::{Browser, Model};
use crate::pane::Pane;
use crate::startup::update::StartupSources;
use crate::startup::{PendingStartup, Startup, opening};
use std::rc::Rc;

/// Opens the page with the opening scenario.
pub fn open(sources: &StartupSources, browser: Browser) -> Model {
    Model::new(Startup::first(!browser.reduced_motion), &sources.stored, browser)
}

/// Carries out a command that does not need the interactive chunk; true if the page has to be
/// rendered. `None` if the command has to wait.
pub fn update(model: &mut Model, command: &Command) -> Option<bool> {
    let changed = match command {
        Command::Frame(stamp_ms) => model.play(*stamp_ms),
        Command::Measured(measures) => model.fit_stages(measures),
        _ => return None,
    };
    if changed {
        model.panes.iter_mut().for_each(Pane::remember);
    }
    Some(changed)
}

/// Whether the stage has the same place and size before and after the interactive chunk is loaded.
pub fn has_usual_layout(model: &Model) -> bool {
    let PendingStartup { beside, link, .. } = &model.opening;
    let presents = link.as_deref().is_some_and(scenario::link::is_presented);
    // A notice takes its room from the stage.
    let may_notify = !model.notices.is_empty();
    beside.is_none() && !presents && !may_notify && !model.panes.active().timeline.diagram
}

/// Whether the page says what Faultline is. It does until another scenario is opened, so that the stage keeps its
/// size during the first gestures.
pub fn welcomes(model: &Model) -> bool {
    !model.browser.embedded
        && model.panes.iter().any(|pane| pane.session.opened().title == opening::TITLE)
}

/// Whether something has to be drawn with each frame.
pub fn moves(model: &Model) -> bool {
    let pane = model.panes.active();
    model.playback.is_playing() || pane.picture.is_gliding() || pane.gestures.is_waiting()
}

impl Model {
    /// An animation frame that only moves the run on; true if the page has to be rendered.
    fn play(&mut self, stamp_ms: f64) -> bool {
        let before = Rc::clone(self.panes.active().session.frame());
        self.advance(stamp_ms);
        let due = self.make_due_frame(stamp_ms);
        let pane = self.panes.active_mut();
        let glided = pane.picture.tick(stamp_ms);
        if !Rc::ptr_eq(&before, pane.session.frame()) {
            pane.follow_stage();
        }
        glided || due && (!pane.is_shown() || self.poll_figures(stamp_ms))
    }

    fn fit_stages(&mut self, measures: &Measures) -> bool {
        let mut changed = false;
        for (pane, measure) in self.panes.iter_mut().zip(measures.sides) {
            changed |= pane.timeline.set_width(measure.timeline);
            changed |= measure.stage.is_some_and(|size| pane.fit_stage(size));
        }
        changed
    }
}
