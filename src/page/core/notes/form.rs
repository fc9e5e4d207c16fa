//! The form for a note: its text, its node and its time. Invalid input stays in the form, with an
//! error message.

use crate::notes::command::{Fields, NoteEdit};
use kernel::ids::{Names, NodeId};
use kernel::time::Time;
use run::syntax::quoted;
use scenario::Note;

/// The text that stands for no node.
pub const NONE: &str = "-";

/// A note that is being written.
pub struct Form {
    /// The index that the edited note had when the form opened; `None` for a new one.
    pub index: Option<usize>,
    /// The note as it was then.
    pub(super) note: Note,
    pub fields: Fields,
    /// Why the input is invalid.
    pub error: Option<String>,
    /// Whether closing the form resumes the playback.
    pub(super) resume: bool,
}

impl Form {
    /// A form with the content of a note.
    pub fn of(index: Option<usize>, note: Note, names: &Names, author: &str) -> Form {
        let fields = Fields {
            at: note.at.to_string(),
            about: note.node.map_or(NONE, |node| names.of(node)).into(),
            text: note.text.clone(),
            author: author.into(),
        };
        Form { index, note, fields, error: None, resume: false }
    }

    /// The node next to which the form opened.
    pub fn node(&self) -> Option<NodeId> {
        self.note.node
    }

    /// Where the edited note is now. The form is not modal, so notes may have been added, moved or removed.
    pub(super) fn place(&self, notes: &[Note]) -> Option<usize> {
        let index = self.index?;
        if notes.get(index) == Some(&self.note) {
            return Some(index);
        }
        notes.iter().position(|note| *note == self.note)
    }

    /// Parses the fields into a note; the error says what is wrong.
    pub(super) fn read(&self, names: &Names) -> Result<Note, String> {
        let Fields { at, about, text, author } = &self.fields;
        let [about, text, author] = [about, text, author].map(|field| field.trim());
        let at = time(at)?;
        let node = match about {
            "" | NONE => None,
            name => {
                let found = names.find(name);
                Some(found.ok_or_else(|| format!("There is no node {}", quoted(name)))?)
            }
        };
        let is_signed = self.index.is_none() && !author.is_empty() && !text.is_empty();
        let text = if is_signed { format!("{text} — {author}") } else { text.into() };
        Ok(Note { at, node, text })
    }

    /// The edit that puts a note in the place of the edited one, or adds it if that is gone.
    pub(super) fn edit(&self, note: Note, notes: &[Note]) -> NoteEdit {
        match self.place(notes) {
            Some(index) => NoteEdit::Rewrite(index, note),
            None => NoteEdit::Write(note),
        }
    }
}

/// Parses a typed time. A number without a unit is in seconds, as on the clock.
pub fn time(text: &str) -> Result<Time, String> {
    let text = text.trim();
    let seconds = text.trim_end_matches(" s");
    let read = text.parse().or_else(|_| format!("{seconds}s").parse());
    read.map_err(|_| format!("{} is not a time such as 1.3s", quoted(text)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(at: &str, about: &str) -> Result<(Time, Option<NodeId>), String> {
        let names = Names(vec!["n0".into(), "n1".into()]);
        let mut form =
            Form::of(None, Note { at: Time::ZERO, node: None, text: "Words".into() }, &names, "");
        form.fields = Fields { at: at.into(), about: about.into(), ..form.fields };
        form.read(&names).map(|note| (note.at, note.node))
    }

    #[test]
    fn a_note_is_about_a_node_or_about_the_moment_alone() {
        assert_eq!(read("1.3s", "n1"), Ok((Time(1_300_000), Some(NodeId(1)))));
        assert_eq!(read(" 1.3 ", "-"), Ok((Time(1_300_000), None)));
        assert_eq!(read("250ms", ""), Ok((Time(250_000), None)));
        assert_eq!(read("1.300 s", ""), Ok((Time(1_300_000), None)));
    }

    #[test]
    fn unreadable_text_gives_an_error() {
        assert_eq!(read("soon", "-"), Err("“soon” is not a time such as 1.3s".into()));
        assert_eq!(read("1s", "n9"), Err("There is no node “n9”".into()));
        assert!(read("", "-").is_err());
    }
}
