//! Changes of a scenario's notes. Each one can be undone.

use kernel::ids::NodeId;
use kernel::time::Time;
use scenario::{BranchId, Note, Scenario};

/// A change of the shown branch's notes.
#[derive(Clone, Debug, PartialEq)]
pub enum NoteEdit {
    /// Adds a note.
    Write(Note),
    /// Replaces a note, by its index.
    Rewrite(usize, Note),
    /// Removes a note, by its index.
    Remove(usize),
}

impl NoteEdit {
    /// The time of the note after the change, if it still exists.
    pub fn at(&self) -> Option<Time> {
        match self {
            NoteEdit::Write(note) | NoteEdit::Rewrite(_, note) => Some(note.at),
            NoteEdit::Remove(_) => None,
        }
    }

    /// Applies the change; the error says why that is impossible.
    pub fn make(mut self, document: &mut Scenario, branch: BranchId) -> Result<(), String> {
        // Pasted text brings invisible characters, which its author could not find and remove.
        if let NoteEdit::Write(note) | NoteEdit::Rewrite(_, note) = &mut self {
            note.text.retain(|c| !run::syntax::refused(c));
        }
        match self {
            NoteEdit::Write(note) => document.write_note(branch, note),
            NoteEdit::Rewrite(index, note) => document.rewrite_note(branch, index, note),
            NoteEdit::Remove(index) => document.remove_note(branch, index),
        }
    }
}

/// The content of the form's fields.
#[derive(Clone, Debug, PartialEq)]
pub struct Fields {
    pub at: String,
    /// The name of a node, or `-`.
    pub about: String,
    pub text: String,
    /// Who signs a new note; it may be empty.
    pub author: String,
}

/// What a user does with notes.
#[derive(Clone, Debug, PartialEq)]
pub enum NoteCommand {
    /// Opens the form for a new note about this node, or about the selected one.
    Write(Option<NodeId>),
    /// Opens the form for an existing note, by its index.
    Open(usize),
    /// The form's fields have this content now.
    Type(Fields),
    /// Saves the form, or shows what is wrong with it.
    Save,
    /// Closes the form, and keeps what was typed.
    Close,
    /// Closes the form, and discards what was typed.
    Cancel,
    /// Removes the form's note.
    Delete,
    /// Removes a note, by its index.
    Remove(usize),
}
