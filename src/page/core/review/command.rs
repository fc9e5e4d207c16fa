//! Commands for the review of a design.

use crate::decision_table::command::DecisionCommand;
use crate::request::command::RequestCommand;
use crate::traffic::command::TrafficCommand;
use crate::workers::pool::{Job, WorkerEvent};
use language::assumptions::Answer;
use language::decisions::{DecisionEdit, FindingId};
use review::faults::Cell;

/// What a user does with a review, and what its workers report.
#[derive(Clone, Debug, PartialEq)]
pub enum ReviewCommand {
    /// Starts the work of a job, or continues it after it was stopped or has failed.
    Start(Job),
    /// Stops the work of a job. Its results so far stay.
    Stop(Job),
    /// Shows the findings below the table, or folds them.
    Unfold(bool),
    /// Opens the run of a finding.
    Open(Cell),
    /// Records the answer to a question in the design. This can be undone.
    Answer(Answer),
    /// Accepts a finding, adds a note to it, or withdraws either. This can be undone.
    Decide(DecisionEdit),
    /// Adds a note to a finding, signed with today's date and with its author, who may be blank.
    Comment { ids: Vec<FindingId>, text: String, author: String },
    /// A command for options and questions.
    Decision(DecisionCommand),
    /// A command of the traffic bar.
    Traffic(TrafficCommand),
    /// A command for following a request.
    Request(RequestCommand),
    /// An event of the workers of a job.
    Workers(Job, WorkerEvent),
}
