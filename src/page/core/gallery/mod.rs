//! The gallery of patterns: its guides, its search, its addresses, its pictures, and navigation by arrow keys.

pub mod address;
pub mod advice;
pub mod consistency;
pub mod find;
mod navigation;
pub mod story_groups;
#[cfg(test)]
mod tests;
pub mod thumbnails;
pub mod update;
pub mod walk;

use crate::shared::readable;

pub use names::listing;

/// The id of its dialog.
pub const GALLERY: &str = "gallery";

/// The id of its search field.
pub const FIELD: &str = "gallery-search";

/// The id of the stage, which gets the focus when the gallery opens a story.
pub const STAGE: &str = "stage";

/// The id of the element in which the cards scroll.
pub const LIST: &str = "gallery-cards";

#[derive(Default)]
pub struct Gallery {
    open: Option<OpenGallery>,
    /// The text in its search when it was closed.
    last_search: String,
    /// How far its cards were last scrolled, in pixels.
    top: i32,
}

readable!(Gallery.open: Option<OpenGallery>);

/// The gallery while it covers the run.
#[derive(Default)]
pub struct OpenGallery {
    /// The search text, as typed.
    pub query: String,
    /// Whether closing the gallery resumes the playback.
    resume: bool,
    /// The table or the guide that it shows instead of the patterns, by its index.
    pub table: Option<usize>,
    /// Whether its first entry in the browser's history is known to follow that of the run.
    follows_run: bool,
    /// Whether the entry of its table or guide is known to follow that of the patterns.
    follows_cards: bool,
}
