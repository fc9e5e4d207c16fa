//! What a text editor asks a [`Language`](crate::language::Language) about a text that is being typed, and may be
//! invalid. All positions are in bytes from the start of the text that was passed.

use std::ops::Range;

/// A piece of a line that is highlighted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Token {
    /// Where it is.
    pub range: Range<usize>,
    /// What it is: `keyword`, `name`, `key`, `number`, `string` or `comment`.
    pub class: &'static str,
}

/// An error or a warning.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    /// What it is about, within one line. It is empty where something is missing.
    pub range: Range<usize>,
    /// The sentence, without a full stop.
    pub message: String,
    /// Whether the text cannot run because of it.
    pub is_error: bool,
}

/// Something that can be written at the cursor.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Completion {
    /// What the list shows.
    pub label: String,
    /// Its kind or its default, in a few words.
    pub detail: String,
    /// What it means, in a sentence or two.
    pub help: String,
    /// What it replaces.
    pub range: Range<usize>,
    /// What it writes there.
    pub text: String,
    /// What is selected afterwards, in the changed text.
    pub selection: Range<usize>,
    /// Whether the list opens again afterwards, because more has to follow.
    pub continues: bool,
}
