//! Notes are written in a form over the stage, shown below the headline, and listed with the actions.
//!
//! Only *Cancel* and *Delete* discard what was typed. Whatever else closes the form saves it.

use crate::command::{Edit, Selection};
use crate::effect::Effect;
use crate::model::Model;
use crate::notes::command::{NoteCommand, NoteEdit};
use crate::notes::form::Form;
use crate::storage::settings;
use scenario::Note;

impl Model {
    /// Carries out a command for notes; true if the page has to be rendered.
    pub fn execute_notes(&mut self, command: NoteCommand) -> bool {
        match command {
            NoteCommand::Write(node) => {
                let node = node.or(match self.panes.active_mut().selection() {
                    Selection::Node(id) => Some(id),
                    // A note can refer to a single node only.
                    _ => None,
                });
                let at = self.panes.active().session.now();
                self.open_form(None, Note { at, node, text: String::new() });
            }
            NoteCommand::Open(index) => {
                if self.edited_note() != Some(index)
                    && let Some(note) = self.shown_notes().get(index).cloned()
                {
                    self.open_form(Some(index), note);
                }
            }
            NoteCommand::Type(fields) => {
                if let Some(form) = &mut self.notes.form {
                    form.fields = fields;
                }
                return false;
            }
            NoteCommand::Save => self.save_form(),
            NoteCommand::Close => _ = self.close_note(),
            NoteCommand::Cancel => self.discard_form(),
            NoteCommand::Delete => {
                if let Some(index) = self.edited_note() {
                    self.change_note(NoteEdit::Remove(index));
                }
                self.notes.form = None;
            }
            NoteCommand::Remove(index) => {
                if self.edited_note() == Some(index) {
                    self.notes.form = None;
                }
                self.change_note(NoteEdit::Remove(index));
            }
        }
        true
    }

    /// Keeps what was typed and closes the form; false if it was not open. It stays open if its text is refused.
    pub fn close_note(&mut self) -> bool {
        let is_open = self.notes.form.is_some();
        if self.keep_typed() {
            self.discard_form();
        }
        is_open
    }

    fn shown_notes(&self) -> &[Note] {
        &self.panes.active().session.scenario().notes
    }

    /// The index of the note in the form, unless that is new or gone.
    fn edited_note(&self) -> Option<usize> {
        self.notes.form.as_ref()?.place(self.shown_notes())
    }

    fn open_form(&mut self, index: Option<usize>, note: Note) {
        if !self.keep_typed() {
            return;
        }
        self.close_menu();
        let mut form = Form::of(index, note, self.panes.active().names(), &self.notes.author);
        // The playback pauses while a note is written.
        let playing = self.playback.is_playing();
        self.set_playing(false);
        form.resume = self.notes.form.take().map_or(playing, |before| before.resume);
        self.notes.form = Some(form);
        self.notes.opened += 1;
    }

    fn discard_form(&mut self) {
        if self.notes.form.take().is_some_and(|form| form.resume) {
            self.set_playing(true);
        }
    }

    fn save_form(&mut self) {
        let Some(form) = &self.notes.form else { return };
        let note = form.read(self.panes.active().names());
        let at = note.as_ref().map(|note| note.at).ok();
        if self.put_note(note) {
            self.discard_form();
            // Makes the changed note visible.
            let now = self.panes.active().session.now();
            at.filter(|at| *at != now).into_iter().for_each(|at| self.seek(at));
        }
    }

    /// Saves the form, if anything was typed; false if its text is refused.
    fn keep_typed(&mut self) -> bool {
        let Some(form) = &self.notes.form else { return true };
        let names = self.panes.active().names();
        let typed = form.read(names);
        if form.fields.text.trim().is_empty() || typed.as_ref() == Ok(&form.note) {
            return true;
        }
        // A mistyped time or node, or a signature that is too long, must not cost the text.
        let node = form.node().filter(|node| node.index() < names.0.0.len());
        let bare = Note { at: form.note.at, node, text: form.fields.text.clone() };
        self.put_note(typed) || self.put_note(Ok(bare))
    }

    /// Puts the form's note into the scenario. On failure the form shows the reason, and this returns false.
    fn put_note(&mut self, note: Result<Note, String>) -> bool {
        let Some(mut form) = self.notes.form.take() else { return false };
        let edit = note.map(|note| form.edit(note, self.shown_notes()));
        let refusal = edit.and_then(|edit| self.change_here(Edit::Note(edit))).err();
        form.error = refusal.map(|sentence| format!("{}.", sentence.trim_end_matches('.')));
        let is_saved = form.error.is_none();
        if is_saved {
            let author = form.fields.author.trim();
            if form.index.is_none() && self.notes.author != author {
                self.notes.author = author.into();
                self.emit(Effect::Store(settings::AUTHOR, author.into()));
            }
            self.changed();
        }
        self.notes.form = Some(form);
        is_saved
    }

    pub(crate) fn change_note(&mut self, edit: NoteEdit) {
        let result = self.change_here(Edit::Note(edit));
        self.finish_change(result);
    }
}
