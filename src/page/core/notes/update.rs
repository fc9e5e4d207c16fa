//! Notes are written in a form over the stage, shown below the headline, and listed with the actions.

use crate::command::{Edit, Selection};
use crate::effect::Effect;
use crate::model::Model;
use crate::notes::command::{NoteCommand, NoteEdit};
use crate::notes::form::Form;
use crate::notices::Notice;
use crate::storage::settings;
use scenario::Note;

impl Model {
    /// Carries out a command for notes.
    pub fn execute_notes(&mut self, command: NoteCommand) {
        match command {
            NoteCommand::Write(node) => {
                let node = node.or(match self.panes.active_mut().selection() {
                    Selection::Node(id) => Some(id),
                    // A note can refer to a single node only.
                    _ => None,
                });
                let note =
                    Note { at: self.panes.active().session.now(), node, text: String::new() };
                self.open_form(Form::of(None, note));
            }
            NoteCommand::Open(index) => {
                let note = self.panes.active().session.scenario().notes.get(index).cloned();
                if let Some(note) = note {
                    self.open_form(Form::of(Some(index), note));
                }
            }
            NoteCommand::Save(words, author) => self.save_note(&words, author.trim()),
            NoteCommand::Remove(index) => {
                self.notes.form = None;
                self.change_note(NoteEdit::Remove(index));
            }
            NoteCommand::Close => self.close_form(),
        }
    }

    /// Closes the form; false if it was not open.
    pub fn close_note(&mut self) -> bool {
        let open = self.notes.form.is_some();
        self.close_form();
        open
    }

    fn open_form(&mut self, mut form: Form) {
        self.close_menu();
        // The playback pauses while a note is written.
        let playing = self.playback.is_playing();
        self.set_playing(false);
        form.resume = self.notes.form.take().map_or(playing, |before| before.resume);
        self.notes.form = Some(form);
    }

    fn close_form(&mut self) {
        if self.notes.form.take().is_some_and(|form| form.resume) {
            self.set_playing(true);
        }
    }

    fn save_note(&mut self, words: &[String; 3], author: &str) {
        let Some(form) = &mut self.notes.form else { return };
        let is_new = form.index.is_none();
        let mut signed = words.clone();
        if is_new && !author.is_empty() && !words[2].trim().is_empty() {
            signed[2] = format!("{} — {author}", words[2].trim());
        }
        let edit = match form.read(&signed, self.panes.active().names()) {
            Ok(edit) => edit,
            Err(sentence) => return form.refuse(words, sentence),
        };
        let at = edit.at();
        match self.change_here(Edit::Note(edit)) {
            Ok(()) => {
                if is_new && self.notes.author != author {
                    self.notes.author = author.into();
                    self.emit(Effect::Store(settings::AUTHOR, author.into()));
                }
                self.close_form();
                self.changed();
                // Rendering again makes the changed note visible.
                let now = self.panes.active().session.now();
                let at = at.filter(|at| *at != now);
                at.into_iter().for_each(|at| self.seek(at));
            }
            Err(sentence) => {
                self.notes.form.iter_mut().for_each(|it| it.refuse(words, sentence.clone()));
            }
        }
    }

    pub(crate) fn change_note(&mut self, edit: NoteEdit) {
        match self.change_here(Edit::Note(edit)) {
            Ok(()) => self.changed(),
            Err(sentence) => self.notify(Notice::alert(sentence)),
        }
    }
}
