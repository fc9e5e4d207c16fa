//! Changes notes: adds, replaces, moves and removes them.
//!
//! Notes do not influence a run, so they never create a difference between branches. A note about a
//! time that branches share is changed in all of them.

use super::branch::BranchId;
use super::{Note, Scenario, limits};
use kernel::time::Time;
use run::syntax;

impl Scenario {
    /// Adds a note to a branch, after all others of the same time. If the run ended earlier, it is
    /// extended.
    pub fn write_note(&mut self, branch: BranchId, note: Note) -> Result<(), String> {
        self.change_notes(branch, |it, branch| it.put_note(branch, note))
    }

    /// Replaces a note of a branch, perhaps at another time. At the same time, it keeps its place among the others.
    pub fn rewrite_note(
        &mut self,
        branch: BranchId,
        index: usize,
        note: Note,
    ) -> Result<(), String> {
        self.change_notes(branch, |it, branch| {
            let old = it.note_of(branch, index)?;
            if old.at != note.at {
                it.take_note(branch, index)?;
                return it.put_note(branch, note);
            }
            let new = Note { text: note_text(&note.text)?, ..note };
            it.for_each_copy(branch, index, |notes| notes[index] = new.clone())
        })
    }

    /// Removes a note of a branch, by its index.
    pub fn remove_note(&mut self, branch: BranchId, index: usize) -> Result<(), String> {
        self.change_notes(branch, |it, branch| it.take_note(branch, index))
    }

    /// On failure nothing changes.
    fn change_notes(
        &mut self,
        branch: BranchId,
        change: impl FnOnce(&mut Scenario, BranchId) -> Result<(), String>,
    ) -> Result<(), String> {
        if self.proposal.question(branch).is_some() {
            return self.edit(branch, |run| change(run, BranchId::Trunk));
        }
        let mut changed = self.clone();
        change(&mut changed, branch)?;
        changed.settle()?;
        *self = changed;
        Ok(())
    }

    fn put_note(&mut self, branch: BranchId, note: Note) -> Result<(), String> {
        limits::check_time(note.at)?;
        let text = note_text(&note.text)?;
        let branch_ids = self.branches_with(branch, note.at);
        let first = branch_ids.first().and_then(|it| self.branch(*it));
        let shared = first.ok_or("There is no such branch")?;
        // Branches that share this time also share the notes up to it.
        let index = shared.notes.partition_point(|other| other.at <= note.at);
        for branch in branch_ids {
            if let Some(scenario) = self.branch_mut(branch) {
                scenario.notes.insert(index, Note { text: text.clone(), ..note.clone() });
                scenario.until = scenario.until.max(note.at);
            }
        }
        Ok(())
    }

    fn take_note(&mut self, branch: BranchId, index: usize) -> Result<(), String> {
        self.for_each_copy(branch, index, |notes| drop(notes.remove(index)))
    }

    fn note_of(&self, branch: BranchId, index: usize) -> Result<Note, String> {
        let note = self.branch(branch).and_then(|scenario| scenario.notes.get(index));
        note.cloned().ok_or_else(|| "There is no such note".into())
    }

    /// Changes the notes of each branch that has this note.
    fn for_each_copy(
        &mut self,
        branch: BranchId,
        index: usize,
        change: impl Fn(&mut Vec<Note>),
    ) -> Result<(), String> {
        let note = self.note_of(branch, index)?;
        for other in self.branches_with(branch, note.at) {
            // A branch can have its own note at exactly the time at which it starts.
            if let Some(scenario) = self.branch_mut(other)
                && scenario.notes.get(index) == Some(&note)
            {
                change(&mut scenario.notes);
            }
        }
        Ok(())
    }

    /// The branches that share a time of a branch, the trunk first.
    fn branches_with(&self, branch: BranchId, at: Time) -> Vec<BranchId> {
        if !self.shares(branch, at) {
            return vec![branch];
        }
        self.branch_ids().filter(|it| self.shares(*it, at)).collect()
    }

    /// Whether a branch shares a time with the trunk.
    fn shares(&self, branch: BranchId, at: Time) -> bool {
        match branch {
            BranchId::Trunk => true,
            // A branch that starts at zero shares nothing.
            BranchId::Branch(index) => {
                self.branches.get(index).is_some_and(|it| at <= it.from && it.from > Time::ZERO)
            }
            _ => false,
        }
    }
}

/// The text of a note as it is stored.
pub(super) fn note_text(text: &str) -> Result<String, String> {
    let text = syntax::plain(text, limits::NOTE_CHARS)?;
    if text.is_empty() {
        return Err("A note cannot be empty".into());
    }
    Ok(text)
}
