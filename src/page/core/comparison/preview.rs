//! The preview of a fix: a comparison whose right pane can only be watched.
//!
//! That pane has the fix under an injected fault, and is not the user's work. So it never becomes active, is never
//! saved, and closes when the left pane no longer shows what the fix was made for.

use crate::command::{Command, Edit};
use crate::comparison::Preview;
use crate::effect::Effect;
use crate::model::Model;
use crate::notices::Notice;
use crate::pane::Pane;
use crate::review::shown::HEADING;
use crate::session::Session;
use crate::stage::command::StageCommand;
use compare::Side;
use kernel::time::Time;

/// After the run of a finding, the design is shown at this time, when its cards have rates.
const RETURN_AT: Time = Time(2_000_000);

impl Model {
    pub fn preview(&self) -> Option<&Preview> {
        self.comparison.pair.as_ref()?.preview.as_ref()
    }

    /// The right pane, if it is part of the user's work.
    pub(crate) fn own_right_pane(&self) -> Option<&Pane> {
        self.panes.on(Side::B).filter(|_| self.preview().is_none())
    }

    /// Carries out a command from the previewed pane; true if the page has to be rendered.
    pub(super) fn execute_on_preview(&mut self, command: Command) -> bool {
        use StageCommand::{Fit, Push, Show, ZoomIn};
        match command {
            Command::Pointer(input) => self.panes.other_mut().is_some_and(|pane| {
                let before = (pane.gestures.zoom(), pane.gestures.is_pushing());
                pane.gestures.handle(input, false);
                before != (pane.gestures.zoom(), pane.gestures.is_pushing())
            }),
            Command::Stage(zoom @ (ZoomIn(_) | Fit | Push(..) | Show(_))) => {
                self.panes.turn();
                self.execute_stage(zoom);
                self.panes.turn();
                true
            }
            // These name nodes and cards by numbers, which can mean others on the left.
            Command::Stage(_) | Command::Open(..) | Command::Select(_) | Command::Notes(_) => false,
            // The panes share their clock.
            _ => self.execute(command),
        }
    }

    pub(crate) fn open_preview(&mut self, fixed: Session, preview: Preview) {
        self.put_beside(fixed, true, None);
        if let Some(pair) = &mut self.comparison.pair {
            pair.preview = Some(preview);
        }
    }

    /// Closes the previewed pane, if there is one.
    pub(crate) fn close_preview(&mut self) {
        if self.preview().is_some()
            && let Some(closed) = self.close_other_pane()
        {
            self.history.forget(closed.pane.id());
        }
    }

    pub(crate) fn close_outdated_preview(&mut self) {
        if self.preview().is_some_and(|preview| !preview.fits(&self.panes.active().session)) {
            self.close_preview();
        }
    }

    /// Leaves a preview and the run of a finding. Neither stays in the document or in its history.
    pub(crate) fn return_to_design(&mut self) {
        self.close_preview();
        let session = &self.panes.active().session;
        if session.example().is_some() {
            // A finding's run can be longer than the design's, which would be extended to the cursor.
            self.seek(RETURN_AT.min(Time(session.reviewed().until.0 / 2)));

            let pane = self.panes.active_mut();
            match pane.session.edit(Edit::CloseExample) {
                Ok(_) => self.history.forget_examples(pane.id(), &pane.session),
                Err(sentence) => return self.notify(Notice::alert(sentence)),
            }
        }
        self.changed();
        self.emit(Effect::Focus(HEADING.into()));
    }
}
