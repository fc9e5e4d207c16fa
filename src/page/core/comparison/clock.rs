//! Keeps the cursors of two panes at the same time.
//!
//! A step moves to the next event of either run. Events of both runs at the same time are one step,
//! so two equal runs move together.

use crate::model::Model;

use crate::pane::Pane;
use crate::session::Session;
use kernel::time::Time;
use std::rc::Rc;

/// The time for computing the other pane within one frame, in milliseconds.
const FRAME_MS: f64 = 5.0;

impl Model {
    /// Moves past the next event of either run.
    pub fn step_both(&mut self) {
        let Some((here, there)) = self.panes.active_and_other() else { return };
        let (here, there) = (&mut here.session, &mut there.session);
        here.cancel_seek();
        there.cancel_seek();
        let next = [&mut *here, &mut *there].map(|it| it.sim().next_at().unwrap_or(Time::NEVER));
        match next {
            [a, b] if a <= b => {
                here.step();
                if a == b {
                    there.step();
                }
            }
            _ => drop(there.step()),
        }
        let now = here.now().max(there.now());
        for session in [here, there] {
            if session.now() < now {
                // This run has no event until then.
                let _ = session.seek(now);
            }
        }
        self.follow_both();
    }

    /// Moves to just before the last event of either run.
    pub fn step_both_back(&mut self) {
        let Some((here, there)) = self.panes.active_and_other() else { return };
        let (here, there) = (&mut here.session, &mut there.session);
        let last = [last_event(here), last_event(there)];
        if last[0] >= last[1] {
            here.step_back();
        }
        if last[1] >= last[0] {
            there.step_back();
        }
        // The latest possible time: just before the later of the two last events.
        let passed = [last_event(here), last_event(there)].into_iter().flatten();
        let now = passed.max().unwrap_or_default();
        for session in [here, there] {
            if session.now() != now {
                let _ = session.seek(now);
            }
        }
        self.follow_both();
    }

    /// The time of the next event of either run.
    pub fn next_event(&mut self) -> Option<Time> {
        self.panes.iter_mut().filter_map(|pane| pane.session.sim().next_at()).min()
    }

    /// Moves the other cursor to the time of the active one. If much has to be computed, it arrives
    /// later, and the playback waits for it: see [`Model::tick_other`].
    pub fn follow_clock(&mut self) {
        let now = self.panes.active().session.now();
        let Some(other) = self.panes.other_mut() else { return };
        if other.session.now() != now && other.session.goal() != Some(now) {
            if let Err(sentence) = other.session.seek(now) {
                self.stop_with(&sentence);
            }
            self.align_ends_if_unequal();
        }
    }

    /// An animation frame of the other pane; true if the page has to be rendered.
    pub fn tick_other(&mut self, stamp_ms: f64) -> bool {
        let Some(other) = self.panes.other() else { return false };
        let before = Rc::clone(other.session.frame());
        self.follow_clock();
        let compared = self.find_divergence();
        let late = self.deadline_after(FRAME_MS);
        let Some((active, other)) = self.panes.active_and_other() else { return false };
        let mut result = Ok(());
        while result.is_ok() && other.session.goal().is_some() && !late() {
            result = other.session.resume();
        }
        let glided = other.picture.tick(stamp_ms);
        let turned = other.timeline.show_part(active.timeline.part);
        if turned || !Rc::ptr_eq(&before, other.session.frame()) {
            other.follow();
        }
        let warning = other.session.goal().is_none().then(|| other.warning()).flatten();
        let warned = warning.map(|warning| self.notify(warning)).is_some();
        compared || glided || turned || warned
    }

    /// Whether the other cursor is not at the time of the active one, or something in its pane is
    /// animated.
    pub fn other_moves(&self) -> bool {
        self.panes.other().is_some_and(|other| {
            other.session.goal().is_some()
                || other.picture.is_gliding()
                || self.divergence_is_outdated()
        })
    }

    /// Whether the playback has to wait for the other pane.
    pub fn other_lags(&self) -> bool {
        self.panes.other().is_some_and(|other| other.session.goal().is_some())
    }

    fn align_ends_if_unequal(&mut self) {
        let ends = self.panes.both().map(|both| both.map(|pane| pane.session.scenario().until));
        if ends.is_some_and(|[left, right]| left != right) {
            self.align_ends();
        }
    }

    fn follow_both(&mut self) {
        self.panes.iter_mut().for_each(Pane::follow);
        self.align_ends_if_unequal();
    }
}

/// The time of the last event before the cursor.
fn last_event(session: &mut Session) -> Option<Time> {
    let sim = session.sim();
    let last = sim.position().checked_sub(1)?;
    sim.records().get(last as usize).map(|record| record.at)
}
