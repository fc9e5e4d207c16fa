//! Why a note may no longer be true, and how it says so.

use crate::cached::Cached;
use crate::shared::readable;

/// Why a note may no longer be true.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outdated {
    /// The scenario was changed before the note's time.
    Edited,
    /// At the note's time, the run is not known to be the one that was shared or saved.
    Unverified,
}

impl Outdated {
    /// The reason as a sentence, for a tooltip.
    pub fn explanation(self) -> &'static str {
        match self {
            Outdated::Edited => {
                "Something before this moment was changed after the note was written"
            }
            Outdated::Unverified => {
                "At this moment, the run may differ from the one that the note was written for"
            }
        }
    }
}

/// The text of a note, which says so if it is outdated.
pub fn words(text: &str, outdated: Option<Outdated>) -> String {
    match outdated {
        None => text.into(),
        Some(Outdated::Edited) => format!("From before a change: {text}"),
        Some(Outdated::Unverified) => format!("May no longer be true: {text}"),
    }
}

/// What the changes of a run have done to its notes and its title.
#[derive(Default)]
pub struct Overtaken {
    /// For each note, why it may no longer be true.
    pub notes: Vec<Option<Outdated>>,
    /// Whether the title is that of a story whose run was changed.
    pub is_edited: bool,
}

#[derive(Default)]
pub struct NoteCheck {
    /// By the edition of the run.
    pub(super) found: Cached<u32, Overtaken>,
}

readable!(NoteCheck.found: Overtaken);
