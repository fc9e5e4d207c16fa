//! Brings everything that depends on the model up to date, and decides whether to render and to ask for another frame.

use crate::effect::Effect;
use crate::model::Model;
use crate::pane::Pane;

/// Settles the model after a command or a change from outside, and returns the effects for the browser. `changed` says
/// whether that change alone needs a render.
pub fn settle(model: &mut Model, changed: bool, is_frame: bool) -> Vec<Effect> {
    let has_followed = model.follow_change(is_frame);
    let is_seeking = model.is_seeking();
    let needs_render = changed || has_followed || !is_seeking && model.has_stale_account();
    let is_moving = is_seeking || model.is_moving();

    // While the cursor moves, animation frames take their own snapshots.
    if needs_render && !(is_frame && (model.playback.is_playing() || is_seeking)) {
        model.take_snapshot();
    }
    // This comes after the snapshot, which can leave work for the table of events.
    let is_busy = model.has_unfinished_work();
    model.request_releases();
    if is_moving || is_busy {
        model.emit(Effect::Frame);
    }

    if needs_render {
        model.prepare_render();
        model.emit(Effect::Render);
    }
    std::mem::take(&mut model.effects)
}

impl Model {
    /// Updates what is derived from the scenario and the cursor; true if any of it is visible.
    fn follow_change(&mut self, is_frame: bool) -> bool {
        // These two can stop the playback, on which the rest depends.
        let mut changed = self.sync_presentation();
        changed |= self.pause_after_request();

        self.fit_timelines();
        if !self.playback.is_playing() {
            self.panes.active_mut().catch_up();
        }
        self.thumbnails.match_look(self.browser.dark);
        self.drop_outdated_before();
        if !is_frame {
            self.panes.active_mut().show_selected();
            self.panes.active_mut().draw_chart();
            self.after_command();
            self.drop_outdated_reruns();
            self.drop_outdated_search();
        }

        changed |= self.reviewer.is_some_and(|reviewer| (reviewer.follow)(self));
        changed |= self.match_chart_scales();
        self.panes.iter_mut().for_each(Pane::follow_requests);
        // While the run plays, animation frames narrate in their own time.
        if !(is_frame && self.playback.is_playing()) {
            changed |= self.narrate();
        }
        changed | self.follow_whatif()
    }

    fn is_moving(&self) -> bool {
        let pane = self.panes.active();
        self.playback.is_playing()
            || pane.picture.is_gliding()
            || pane.gestures.is_waiting()
            || self.other_moves()
    }

    /// Whether some work goes on in portions, one in each animation frame.
    fn has_unfinished_work(&self) -> bool {
        self.until.is_searching()
            || self.events.is_busy()
            || self.seeks_transition()
            || self.draws_slides()
            || self.is_comparing_with_before()
            || self.lacks_future()
            || self.thumbnails.is_busy()
    }

    /// Computes what only the views need, so that they can be pure functions of the model.
    fn prepare_render(&mut self) {
        self.ensure_accounts();
        self.panes.iter_mut().for_each(Pane::allow_all_figures);
        self.panes.iter_mut().for_each(Pane::allow_machine);
        self.panes.iter_mut().for_each(Pane::follow_steps);
        self.panes.iter_mut().for_each(Pane::remember);
        self.follow_arrows();
        self.leave_hidden_canvas();
        self.drop_outdated_selection();
        self.follow_flows();

        let is_paused = !self.playback.is_playing();
        let is_on_canvas = self.designs();
        self.panes.iter_mut().for_each(|pane| pane.draw_architecture(is_paused, is_on_canvas));
    }
}
