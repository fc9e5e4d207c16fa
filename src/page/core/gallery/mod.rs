//! The gallery of patterns: its guides, its search, its addresses, its pictures, and navigation by arrow keys.

pub mod address;
pub mod advice;
pub mod consistency;
pub mod find;
mod index;
pub mod listing;
mod navigation;
pub mod story_groups;
mod symptoms;
#[cfg(test)]
mod tests;
pub mod thumbnails;
pub mod update;
pub mod walk;
mod words;

/// The id of its dialog.
pub const GALLERY: &str = "gallery";

/// The id of its search field.
pub const FIELD: &str = "gallery-search";

/// The id of the stage, which gets the focus when the gallery opens a story.
pub const STAGE: &str = "stage";
