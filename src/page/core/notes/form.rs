//! The form for a note: its text, its node and its time. Invalid input stays in the form, with an
//! error message.

use crate::notes::command::NoteEdit;
use kernel::ids::{Names, NodeId};
use kernel::time::Time;
use run::syntax::quoted;
use scenario::Note;

/// The text that stands for no node.
pub const NONE: &str = "-";

/// A note that is being written.
pub struct Form {
    /// The index of the edited note; `None` for a new one.
    pub index: Option<usize>,
    /// The node next to which the form opened.
    pub node: Option<NodeId>,
    /// The content of the fields: time, node or `-`, text.
    pub words: [String; 3],
    /// Why the input is invalid.
    pub error: Option<String>,
    /// Whether closing the form resumes the playback.
    pub resume: bool,
}

impl Form {
    /// A form with the content of a note.
    pub fn of(index: Option<usize>, note: Note) -> Form {
        let words = [note.at.to_string(), String::new(), note.text];
        Form { index, node: note.node, words, error: None, resume: false }
    }

    /// The node next to which the form opened.
    pub fn node(&self) -> Option<NodeId> {
        self.node
    }

    /// Parses the fields into an edit; the error says what is wrong.
    pub fn read(&self, words: &[String; 3], names: &Names) -> Result<NoteEdit, String> {
        let [at, about, text] = words.each_ref().map(|it| it.trim());
        let at = time(at)?;
        let node = match about {
            "" | NONE => None,
            name => {
                let found = names.find(name);
                Some(found.ok_or_else(|| format!("There is no node {}", quoted(name)))?)
            }
        };
        let note = Note { at, node, text: text.into() };
        Ok(match self.index {
            Some(index) => NoteEdit::Rewrite(index, note),
            None => NoteEdit::Write(note),
        })
    }

    /// Keeps the input and shows an error.
    pub fn refuse(&mut self, words: &[String; 3], sentence: String) {
        self.words = words.clone();
        self.error = Some(format!("{}.", sentence.trim_end_matches('.')));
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
        let form = Form::of(None, Note { at: Time::ZERO, node: None, text: String::new() });
        match form.read(&[at.into(), about.into(), "Words".into()], &names)? {
            NoteEdit::Write(note) => Ok((note.at, note.node)),
            other => panic!("{other:?}"),
        }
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
