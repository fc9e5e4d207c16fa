//! Brings everything that depends on the model up to date, and decides whether to render and to ask for another frame.
//!
//! No step here knows what has changed: a derived value is [`Cached`](crate::cached::Cached) by its inputs. Where the
//! order of two steps matters, a comment says why.

use crate::effect::Effect;
use crate::model::Model;
use crate::pane::Pane;
use crate::startup::first_visit;

/// Settles the model after a command or a change from outside, and returns the effects for the browser. `changed` says
/// whether that change alone needs a render.
pub fn settle(model: &mut Model, changed: bool, is_frame: bool) -> Vec<Effect> {
    let has_followed = model.follow_change(is_frame);
    let is_seeking = model.is_seeking();
    let needs_render = changed || has_followed || !is_seeking && model.has_stale_account();
    let is_moving = is_seeking || first_visit::moves(model) || model.other_moves();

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
    /// Makes the transitions that a change has made due; true if any of them is visible.
    fn follow_change(&mut self, is_frame: bool) -> bool {
        // These two can stop the playback, on which the rest depends. A request also has to notice an edit before
        // `follow_requests` takes it in.
        let mut changed =
            self.sync_presentation() | self.pause_after_request() | self.follow_view();
        self.fit_timelines();
        // While the cursor moves, animation frames draw and narrate in their own time.
        let is_paced = is_frame && (self.playback.is_playing() || self.is_on_long_seek());
        if !is_paced && !self.playback.is_playing() {
            self.panes.active_mut().catch_up();
        }

        // Results and jobs that are about something else by now are dropped, in any order.
        self.thumbnails.match_look(self.browser.dark);
        self.drop_outdated_before();
        if !is_frame {
            self.drop_outdated_reruns();
            self.drop_outdated_search();
            self.after_command();
        }

        changed |= self.guard_unsaved_work();

        // The review hands the panes their chains, which the captions show.
        changed |= self.reviewer.is_some_and(|reviewer| (reviewer.follow)(self));
        changed |= self.match_chart_scales();
        // Captions quote the responses.
        self.panes.iter_mut().for_each(Pane::follow_requests);
        if !is_paced {
            changed |= self.narrate();
        }
        // Only the script of the captions tells the user's faults from those of the story.
        changed | self.follow_whatif()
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
        // All that follows reads the accounts. They have a budget of time, so they are renewed here and not on demand.
        self.ensure_accounts();
        self.panes.iter_mut().for_each(Pane::prepare_render);
        if let Some(reviewer) = self.reviewer {
            (reviewer.prepare_render)(self);
        }
        self.follow_arrows();
        self.draw_diagrams();
    }
}
