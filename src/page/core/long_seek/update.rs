//! Moves the cursor to a time whose state takes long to compute. Each frame either computes portions or shows the state
//! that has been reached, so the page stays responsive. A notice names the goal, and lets the user stop.

use crate::command::Command;
use crate::model::Model;
use crate::notices::Notice;
use kernel::time::Time;
use view::text;

/// The time for computing within one frame, in milliseconds. A portion in progress is always
/// finished.
const FRAME_MS: f64 = 6.0;

/// Shorter moves, in milliseconds, are not reported.
const NOTICED_MS: f64 = 300.0;

impl Model {
    /// Computes the next portions; true if the cursor has arrived.
    pub fn continue_seek(&mut self, stamp_ms: f64) -> bool {
        let Some(goal) = self.panes.active().session.goal() else { return false };
        let began = *self.panes.active_mut().long_seek.began_ms.get_or_insert(stamp_ms);
        let late = self.deadline_after(FRAME_MS);
        let mut result = Ok(());
        while result.is_ok() && self.panes.active().session.goal().is_some() && !late() {
            result = self.panes.active_mut().session.resume();
        }
        if let Err(sentence) = result {
            self.notify(Notice::alert(sentence));
        }
        if self.panes.active().session.goal().is_some() {
            if stamp_ms - began >= NOTICED_MS {
                self.notify(seek_notice(goal));
            }
            return false;
        }
        self.arrived();
        true
    }

    /// Whether the cursor is still moving to its goal.
    pub fn is_seeking(&mut self) -> bool {
        let seeking = self.panes.active().session.goal().is_some();
        if !seeking && self.panes.active_mut().long_seek.began_ms.is_some() {
            // The user has moved the cursor elsewhere.
            self.arrived();
        }
        seeking
    }

    /// Whether the cursor of a paused run is on its way to a distant time.
    pub fn is_on_long_seek(&self) -> bool {
        !self.playback.is_playing() && self.panes.active().session.goal().is_some()
    }

    /// Stops moving to the goal.
    pub fn cancel_seek(&mut self) {
        self.panes.active_mut().session.cancel_seek();
        self.arrived();
    }

    /// Ends the move, and warns if the run differs from the one that a link described.
    fn arrived(&mut self) {
        self.panes.active_mut().long_seek.began_ms = None;
        self.notices.withdraw(|notice| notice.offers(&Command::CancelSeek));
        let warning = self.panes.active_mut().warning();
        warning.into_iter().for_each(|warning| self.notify(warning));
    }
}

fn seek_notice(goal: Time) -> Notice {
    let text = format!("Simulating up to {}", text::clock(goal));
    Notice::info(&text, Some(("Stop here", Command::CancelSeek)))
}
