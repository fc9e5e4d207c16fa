//! The gallery of patterns: its search, and navigation by arrow keys.

pub mod advice;
pub mod find;
pub mod thumbnails;
pub mod update;
pub mod walk;

/// The id of its dialog.
pub const GALLERY: &str = "gallery";
