//! Commands for charts of many runs.

use crate::workers::pool::WorkerEvent;

/// What a user wants to see in the charts, and what the workers report.
#[derive(Clone, Debug, PartialEq)]
pub enum ChartsCommand {
    /// Runs the shown scenario under many seeds.
    Run,
    /// Stops the workers, and removes the bands.
    Stop,
    /// Opens the run that is the least usual in a chart, by the chart's index.
    OpenUnusual(usize),
    /// An event of the workers.
    Workers(WorkerEvent),
}
