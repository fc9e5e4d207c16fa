//! Changes the scenario of a session, and returns the former version for undo.

use super::runs::{self, Run};
use super::{LONGEST, Session, Version, journal, trial};
use crate::command::{Edit, Move};
use kernel::time::Duration;
use scenario::BranchId;
use std::rc::Rc;

impl Session {
    /// Changes the scenario. Returns the previous version, or `None` if the edit changes nothing.
    /// The error says why the edit is impossible.
    pub fn edit(&mut self, edit: Edit) -> Result<Option<Version>, String> {
        if edit.acts() {
            // The action happens at the time that is shown, not at the goal.
            self.cancel_seek();
        }
        self.change_to(self.version.after(edit, self.now(), &self.sim.fault_model())?)
    }

    /// [`Session::edit`] for drags before the page has fully loaded. It keeps all other edits out of the chunk `drag`.
    pub(crate) fn gesture(&mut self, moved: Move) -> Result<Option<Version>, String> {
        self.cancel_seek();
        self.change_to(self.version.after_gesture(moved, self.now())?)
    }

    /// Switches to an edited version and returns the one before, unless they are equal.
    fn change_to(&mut self, mut next: Version) -> Result<Option<Version>, String> {
        if next.document == self.version.document && next.branch == self.version.branch {
            return Ok(None);
        }
        if next.document_id == self.version.document_id {
            next.edits += 1;
        }
        let before = self.snapshot();
        self.switch_to(next)?;
        Ok(Some(before))
    }

    /// Returns to an earlier or later version, and returns the current one. On failure nothing
    /// changes.
    pub fn restore(&mut self, version: &Version) -> Result<Version, String> {
        let left = self.snapshot();
        self.switch_to(version.clone())?;
        Ok(left)
    }

    /// The title of the scenario of a version, if returning to it opens another scenario.
    pub fn opens<'a>(&self, version: &'a Version) -> Option<&'a str> {
        (version.document_id != self.version.document_id).then_some(version.document.title.as_str())
    }

    /// The current version, with the time of the cursor.
    pub(super) fn snapshot(&self) -> Version {
        Version { left: self.goal.unwrap_or(self.now()), ..self.version.clone() }
    }

    /// Shows another branch at the same time. The scenario does not change, so there is nothing to
    /// undo.
    pub fn show(&mut self, branch: BranchId) -> Result<(), String> {
        if self.version.document.branch(branch).is_none() || branch == self.version.branch {
            return Ok(());
        }
        let mut next = Version { finding: None, ..self.version.clone() };
        next.branch = trial::of(next.document_mut(), branch)?;
        self.switch_to(next)
    }

    /// Shows another version at the same time; on failure nothing changes.
    pub(super) fn switch_to(&mut self, next: Version) -> Result<(), String> {
        let branch = next.document.branch(next.branch).ok_or("There is no such branch")?;
        let shown = Rc::new(branch.clone());
        // The frame's time can be earlier, because there is no new frame while only time passes.
        let here = self.goal.unwrap_or(self.now());
        // Another document opens at the time at which it was left, or at its start.
        let stays = next.document_id == self.version.document_id;
        let now = if stays { here } else { next.left };
        journal::record(&next.document, next.branch, now);

        // A run that only gets other actions keeps its past. Any other is replaced, and kept in case the user returns.
        if next.branch == self.version.branch && runs::same_start(&self.shown, &shown) {
            if self.shown.setup.actions != shown.setup.actions {
                runs::redirect(&mut *self.sim, &shown.setup.actions)?;
            }
        } else {
            let sim = self.runs.run(&shown, (&self.shown, &*self.sim))?;
            let before = std::mem::replace(&mut self.sim, sim);
            self.runs.keep(Run { scenario: Rc::clone(&self.shown), sim: before });
        }
        scenario::sides::label(&mut *self.sim, &shown);
        self.edition += 1;
        if !runs::same_start(&self.shown, &shown) {
            self.architecture = shown.architecture().map(Rc::new);
            self.design = language::model_of(shown.pattern, &shown.setup);
        }
        self.shown = shown;

        // What was computed ahead belongs to the former version.
        (self.has_discarded, self.ahead_until, self.stopped_ahead) = Default::default();
        self.version = next;
        (self.known_until, self.next_look_ahead) = Default::default();

        if self.seek(now).is_err() {
            // The version is valid, but its run stops before that time. An error here would mean
            // that nothing has changed, so `resume` reports it with the next portion.
            self.goal = Some(now.min(LONGEST));
        }
        // Other settings can change the nodes and no event.
        self.make_frame();
        Ok(())
    }

    /// While a run is presented, it counts as watched to its end, so that every action creates a branch.
    pub fn set_presented(&mut self, is_presented: bool) {
        self.version.is_presented = is_presented;
        if is_presented {
            self.version.watch(self.shown.until + Duration::secs(1));
            self.version.acted = None;
        }
    }

    /// Replaces this session by another one. Returns the last version of this one, unless both have
    /// the same document.
    pub fn replace_with(&mut self, next: Session) -> Option<Version> {
        let edition = self.edition + 1;
        let mut version = next.version;
        let same = version.document == self.version.document;
        let before = (!same).then(|| self.snapshot());
        (version.document_id, version.edits) = match same {
            true => (self.version.document_id, self.version.edits),
            // Edits from before the document was opened do not count.
            false => (version.document_id, 0),
        };
        *self = Session { edition, version, ..next };
        before
    }
}
