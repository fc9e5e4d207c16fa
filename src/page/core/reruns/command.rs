//! Commands for runs that are repeated with other random numbers.

use crate::reruns::Question;
use crate::workers::pool::WorkerNews;

/// What a user wants to find out, and what the workers report.
#[derive(Clone, Debug, PartialEq)]
pub enum RepeatsCommand {
    /// Begins to answer a question about the shown scenario.
    Ask(Question),
    /// Stops the workers, and forgets the answer.
    Stop,
    /// Opens the scenario of a cell as a branch, by its index.
    Open(usize),
    /// News about the workers.
    Workers(WorkerNews),
}
