//! Notes: texts that are pinned to a time of the run, and to a node if wanted.

pub mod command;
mod find_outdated;
pub mod form;
pub mod outdated;
#[cfg(test)]
mod tests;
pub mod update;

use crate::command::Command;
use crate::loading;
use crate::notes::form::Form;
use crate::pane::Pane;
use crate::storage::command::StorageCommand;
use kernel::time::Time;
use scenario::Note;
use scenario::opening::CAPTIONS;

/// A user's note, as the row below the headline has it.
#[derive(Clone, Debug, PartialEq)]
pub struct NoteShown {
    /// Its index in the scenario.
    pub index: usize,
    pub at: Time,
    /// The label of its node.
    pub subject: Option<String>,
    pub text: String,
    /// Whether it was written for another run.
    pub outdated: bool,
    /// Whether the row shows it now.
    pub is_current: bool,
    /// Whether the cursor has yet to reach it.
    pub is_ahead: bool,
}

/// The state of notes apart from the scenario.
#[derive(Default)]
pub struct Notes {
    /// The form, while it is open.
    form: Option<Form>,
    /// How many forms have been opened.
    opened: u32,
    /// The name with which the user signs notes; it may be empty.
    author: String,
}

impl Notes {
    pub(crate) fn new(author: &str) -> Notes {
        Notes { form: None, opened: 0, author: author.into() }
    }

    pub fn form(&self) -> Option<&Form> {
        self.form.as_ref()
    }

    /// Tells one form from the next.
    pub fn form_number(&self) -> u32 {
        self.opened
    }

    /// Whether the form has to be closed, and its text saved, before a command that sends or leaves the scenario.
    pub fn closes_before(&self, command: &Command) -> bool {
        use StorageCommand::{Download, Leave};
        self.form.is_some()
            && (matches!(command, Command::Share | Command::Storage(Download | Leave))
                || loading::opens(command))
    }
}

impl Pane {
    /// The notes that are not captions, in order of time. A note stays until the next one, and the first is there from the start.
    pub fn notes(&self) -> Vec<NoteShown> {
        let (labels, now) = (&self.session.frame().labels, self.session.now());
        let current =
            self.own_notes().take(self.notes_reached().max(1)).last().map(|(_, note)| note.at);
        let shown = |(index, note): (usize, &Note)| {
            let outdated = self.overtaken.notes.get(index).copied().flatten();
            NoteShown {
                index,
                at: note.at,
                subject: note.node.map(|node| labels.of(node).into()),
                text: labels.substitute(&outdated::words(&note.text, outdated)),
                outdated: outdated.is_some(),
                is_current: Some(note.at) == current,
                is_ahead: note.at > now,
            }
        };
        self.own_notes().map(shown).collect()
    }

    /// How many of them the cursor has reached.
    pub(crate) fn notes_reached(&self) -> usize {
        self.own_notes().take_while(|(_, note)| note.at <= self.session.now()).count()
    }

    pub(crate) fn own_notes(&self) -> impl Iterator<Item = (usize, &Note)> {
        // The row must have its height before the stories are parsed. Until then, a caption is known by its words.
        let is_own = |(index, note): &(usize, &Note)| match self.narration.script() {
            Some(_) => self.narration.is_own_note(*index),
            None => {
                !self.session.info().doc.contains(&note.text)
                    && CAPTIONS.iter().all(|(.., caption)| *caption != note.text)
            }
        };
        self.session.scenario().notes.iter().enumerate().filter(is_own)
    }
}
