//! Where the bubbles of notes are. The stage draws them there, and the arrows keep away.

use crate::notes::NoteShown;
use pattern::labels::Labels;
use view::layout::Layout;
use view::stage::bubble::{self, Bubble};

pub fn bubbles(layout: &Layout, notes: &[NoteShown], labels: &Labels) -> Vec<Bubble> {
    let label = |note: &NoteShown| note.node.map_or("", |id| labels.of(id));
    let texts: Vec<String> = notes.iter().map(|note| labels.substitute(&note.text)).collect();
    let notes =
        notes.iter().zip(&texts).map(|(note, text)| (note.node, label(note), text.as_str()));
    bubble::place(layout, notes)
}
