//! The last announcement for screen readers.

pub mod update;

/// The last announcement for screen readers while the run played.
#[derive(Default)]
pub struct Announced {
    /// The number of records that have been taken into account.
    position: u32,
    /// The edition of the run that `position` refers to.
    edition: u32,
    /// The wall time of the announcement.
    at_ms: f64,
    /// Its text.
    words: String,
    /// The last story whose headline was announced.
    story: Option<observer::Story>,
}

impl Announced {
    pub(crate) fn words(&self) -> &str {
        &self.words
    }
}
