//! Handles animation frames, and changes of the sizes of elements.
use crate::command::Measures;
use crate::model::Model;
use std::rc::Rc;

/// The minimum wall time between two updates of the panels while the run plays.
const SNAPSHOT_MS: f64 = 250.0;

/// The same interval while the run has no new records.
const QUIET_MS: f64 = 1_000.0;

/// The minimum wall time between two frames of the run while it plays. In between, only what moves is
/// drawn.
const FRAME_MS: f64 = 30.0;

/// The same interval per node. It only exceeds [`FRAME_MS`] in clusters of thousands of nodes.
const FRAME_OF_NODE_MS: f64 = 0.01;

/// The same interval on the way to a distant time, where drawing a state costs more than computing the next ones.
const PROGRESS_MS: f64 = 250.0;

/// The minimum wall time between two renderings, if nothing but the run has changed. What happens after
/// a longer break is visible at once.
const RENDER_MS: f64 = 100.0;

impl Model {
    /// Makes a new frame of the run if there is more to show, and enough time has passed since the
    /// last one; true if it has.
    pub fn make_due_frame(&mut self, stamp_ms: f64) -> bool {
        let nodes = self.panes.active().session.frame().nodes.len();
        let least = if self.is_on_long_seek() { PROGRESS_MS } else { FRAME_MS };
        let due = stamp_ms - self.playback.framed_ms >= least.max(nodes as f64 * FRAME_OF_NODE_MS);
        if due && self.panes.active_mut().session.refresh() {
            self.playback.framed_ms = stamp_ms;
        }
        due
    }

    /// Whether a figure looks different. Only drawing it shows that, so this looks no more often than the stage
    /// may be rendered.
    pub fn poll_figures(&mut self, stamp_ms: f64) -> bool {
        if stamp_ms - self.playback.figures_polled_ms < RENDER_MS {
            return false;
        }
        self.playback.figures_polled_ms = stamp_ms;
        self.panes.iter_mut().any(|pane| pane.draw_figure())
    }

    /// An animation frame: moves the cursor and continues animations. True if the page has to be
    /// rendered. For most events it does not, because only the motion layer changes.
    pub fn frame(&mut self, stamp_ms: f64) -> bool {
        let before = Rc::clone(self.panes.active().session.frame());
        let played = self.playback.playing;
        let pace = self.adapt_speed();
        if self.other_lags() {
            self.playback.wait(stamp_ms);
        } else {
            self.advance(stamp_ms);
        }
        let due = self.make_due_frame(stamp_ms);
        // Computing a portion and drawing the progress together would make a long task.
        let shows_progress =
            self.is_on_long_seek() && !Rc::ptr_eq(&before, self.panes.active().session.frame());
        let arrived = !shows_progress && self.continue_seek(stamp_ms);
        let found = self.continue_until() | self.draw_slides() | self.draw_thumbnails();
        let found = found | self.compare_with_before() | self.compute_future();
        let found = found | self.continue_to_transition();
        let glided = self.panes.active_mut().picture.tick(stamp_ms) | self.tick_gestures(stamp_ms);
        if !Rc::ptr_eq(&before, self.panes.active().session.frame()) {
            self.panes.active_mut().follow();
        } else if due {
            // While nothing happens, the cursor still moves on, and the end of the timeline with it.
            self.panes.active_mut().draw_chart();
        }
        let turned = {
            let playing = self.playback.playing;
            self.panes.active_mut().follow_cursor(playing)
        };
        let beside = self.tick_other(stamp_ms);
        let mut changed =
            turned || pace != self.playback.auto_pace() || arrived || found || glided || beside;
        changed |= played != self.playback.playing;
        changed |= due && self.narrate();
        // The panels wait for the stage, so that the page is rendered once for both.
        let may_render = due && stamp_ms - self.playback.rendered_ms >= RENDER_MS;
        let old_ms = stamp_ms - self.playback.snapshot_ms;
        if self.playback.playing && (may_render || changed) && old_ms >= SNAPSHOT_MS {
            let records = self.panes.active().session.frame().records;
            let has_changed = self.panes.are_two() || self.snapshot.frame.records != records;
            if has_changed || old_ms >= QUIET_MS {
                self.playback.snapshot_ms = stamp_ms;
                self.announce(stamp_ms);
                self.events.follow_playback();
                self.take_snapshot();
                changed = true;
            }
        }
        // On a long seek, the table of events waits for the arrival.
        if !self.playback.playing && !self.is_on_long_seek() && self.events.is_busy() {
            self.take_snapshot();
            changed = true;
        }
        if may_render {
            changed |= self.panes.iter_mut().any(|pane| !pane.is_shown());
            changed |= self.poll_figures(stamp_ms);
            changed |= self.browser.embedded && self.playback.playing;
        }
        if changed {
            self.playback.rendered_ms = stamp_ms;
        }
        changed
    }

    /// Handles the sizes of elements; true if one has changed.
    pub fn measured(&mut self, measures: &Measures) -> bool {
        self.events.measure_again();
        let mut changed = false;
        for (pane, measure) in self.panes.iter_mut().zip(measures.sides) {
            pane.timeline.set_page_height(measures.page_height);
            changed |= pane.measured(measure);
        }
        changed
    }

    /// Updates both panes after a command.
    pub fn after_command(&mut self) {
        self.panes.active_mut().show_selected();
        self.panes.active_mut().draw_chart();
        self.follow_clock();
        if let Some((active, other)) = self.panes.active_and_other() {
            other.timeline.imitate(&active.timeline);
            other.show_selected();
            other.follow();
        }
    }
}
