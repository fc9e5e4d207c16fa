//! The [review of a design](review::report::Report) as a document.
//!
//! `outline` decides what is said and in which order, so [`Document`] and [`comment()`] differ only in their markup and
//! their pictures. Only a [`still`] and the checkpoints of a link need a simulation; callers draw the stills first, on
//! threads or between frames.

mod comment;
mod document;
mod names;
mod outline;
mod pictures;
pub mod recap;

pub use comment::comment;
pub use document::Document;
pub use pictures::{Figure, still};
