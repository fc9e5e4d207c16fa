//! Commands of the canvas that are more than one change of the design.

use crate::design::requests::ChipId;
use crate::stage::pointer::Target;
use language::flow::{FlowEdit, RequestId, StepId};
use view::geometry::Point;

/// What a user does on the canvas.
#[derive(Clone, Debug, PartialEq)]
pub enum CanvasCommand {
    /// Adds a block by its statement, and connects it to the selected one.
    Add(String),
    /// Removes a card or an edge; by default, the selected one.
    Delete(Option<Target>),
    /// Adds a call from the first block to the second.
    Connect(String, String),
    /// Shows one request, or all.
    Choose(Option<RequestId>),
    /// Adds a request to the load with this name, and chooses it.
    AddRequest(String),
    /// Changes a request, a step or a block.
    Edit(Box<FlowEdit>),
    /// Moves a step, by one of its buttons.
    MoveStep(Box<ChipId>, Box<StepId>),
    /// Opens a chip of a step, or closes the open one.
    OpenChip(Option<Box<ChipId>>),
    /// Closes the open chip, unless it says why its change was refused.
    FinishChip,
    /// Shows a section of the popover.
    Show(Section),
    /// Moves a card, by its index, and pins it there.
    Move(usize, Point),
    /// Returns all cards to the automatic layout.
    UnpinAll,
    /// Shows the text, or hides it.
    ToggleText,
}

/// A section of the popover of a card or an edge.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Section {
    /// The usual settings.
    #[default]
    Settings,
    /// All settings.
    Advanced,
}
