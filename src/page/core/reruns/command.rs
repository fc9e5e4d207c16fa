//! Commands for reruns with other seeds.

use crate::reruns::Question;
use crate::workers::pool::WorkerEvent;

/// What a user wants to find out, and what the workers report.
#[derive(Clone, Debug, PartialEq)]
pub enum RerunsCommand {
    /// Begins to answer a question about the shown scenario.
    Ask(Question),
    /// Stops the workers, and forgets the answer.
    Stop,
    /// Opens the scenario of a cell as a branch, by its index.
    Open(usize),
    /// An event of the workers.
    Workers(WorkerEvent),
}
