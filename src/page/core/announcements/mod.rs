//! The last announcement for screen readers.

pub mod update;

/// The last announcement for screen readers while the run played.
#[derive(Default)]
pub struct Announced {
    /// The number of records that have been taken into account.
    pub position: u32,
    /// The edition of the run that `position` refers to.
    pub edition: u32,
    /// The wall time of the announcement.
    pub at_ms: f64,
    /// Its text.
    pub words: String,
    /// The last story whose headline was announced.
    pub story: Option<observer::Story>,
}
