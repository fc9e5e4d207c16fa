//! Switches between the views.

use kernel::time::Time;

use super::View;
use crate::command::Command;
use crate::model::Model;

impl Model {
    /// Slides, embedded pages and two panes show only runs.
    pub fn has_views(&self) -> bool {
        self.panes.active().stage().is_design() && !self.is_watched() && !self.panes.are_two()
    }

    pub fn view(&self) -> View {
        if self.has_views() { self.views.shown } else { View::Break }
    }

    pub(crate) fn show_view(&mut self, view: View) {
        let left = self.view();
        if left == view || !self.has_views() {
            return;
        }
        self.execute(Command::Unselect);
        self.panes.active_mut().picture.set_cutting(false);
        self.set_playing(false);
        self.withdraw_question_notices();

        let session = &self.panes.active().session;
        let has_actions = !session.scenario().setup.actions.is_empty();
        if view == View::Design {
            // Each edit replays the run up to the cursor.
            self.views.left_at = session.now();
            self.seek(Time::ZERO);
        } else if left == View::Design {
            self.close_canvas_panels();
            if has_actions {
                self.seek(self.views.left_at);
            }
        }
        self.views.shown = view;

        // A run without faults has nothing to look at but its traffic.
        if view == View::Break && !has_actions {
            self.show_traffic();
        }
        self.show_address();
        self.remember_tab();
    }

    fn show_traffic(&mut self) {
        /// By this time the cards have rates.
        const FIRST_METRICS: Time = Time(2_000_000);

        if !self.browser.reduced_motion {
            self.set_playing(true);
        } else if self.panes.active().session.now() == Time::ZERO {
            self.seek(FIRST_METRICS);
        }
    }

    /// Whatever plays the run, or moves its cursor on the canvas, shows it. True if the view has changed.
    pub(crate) fn follow_view(&mut self) -> bool {
        let has_moved =
            self.view() == View::Design && self.panes.active().session.now() > Time::ZERO;
        let is_running = self.view() != View::Break && (has_moved || self.playback.is_playing());
        if is_running {
            self.views.shown = View::Break;
        }
        is_running
    }
}
