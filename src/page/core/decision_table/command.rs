//! Commands for the options and questions of a design.

use review::faults::Cell;
use scenario::{BranchId, OptionId};

#[derive(Clone, Debug, PartialEq)]
pub enum DecisionCommand {
    /// Shows an option under the same faults. Edits go to it from now on.
    Choose(OptionId),
    /// Adds an option that is like the shown one, and puts it on the canvas.
    AddOption,
    /// Makes an option the design, by its index.
    Adopt(usize),
    /// Shows a run in Break that waits for the faults of a new question.
    AddQuestion,
    /// Makes the faults of the shown run a question, and returns to a run without them.
    KeepQuestion,
    /// Keeps the faults of a finding as a question.
    KeepFinding(Cell),
    /// Keeps them too, and the repair of that finding as an option.
    KeepRepair(Cell),
    /// Renames an option or a question.
    Rename(BranchId, String),
    Remove(BranchId),
    /// Recommends an option with this reason, or none.
    Recommend(Option<OptionId>, String),
    /// Shows the run of a cell.
    Open(usize),
    /// Shows or hides the fields of the table.
    Edit(bool),
    /// Copies the table as Markdown.
    Copy,
}
