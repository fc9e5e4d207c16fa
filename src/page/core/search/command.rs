//! Commands for the panel that searches for violations.

use crate::workers::pool::WorkerEvent;

/// What a user does in the panel, and what the workers report.
#[derive(Clone, Debug, PartialEq)]
pub enum SearchCommand {
    /// How many schedules to try, as typed.
    Schedules(String),
    /// How long each schedule lasts, as typed.
    Lasts(String),
    /// The id of the property to violate; empty for any.
    Property(String),
    /// Starts a search.
    Begin,
    /// Tries the same number of further schedules.
    More,
    /// Stops the search.
    Stop,
    /// Opens the counter-example.
    Open,
    /// Copies a link to the counter-example.
    Copy,
    /// Whether the browser has copied the link.
    Copied(bool),
    /// An event of the workers.
    Workers(WorkerEvent),
}
