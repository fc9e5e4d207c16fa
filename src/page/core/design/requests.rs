//! The requests of the design on the canvas: which one is chosen, and which chip of its steps is open.

use crate::shared::ByAddress;
use language::flow::{Flow, Hop, StepId};
use scenario::Scenario;

/// The id of the field with the name of the chosen request.
pub const NAME_FIELD: &str = "set-request";
/// The id of the control that gets the focus when a chip opens.
pub const CHIP_INPUT: &str = "chip-input";

/// The chip with a step's unused options.
pub const MORE: &str = "Options";
/// The chip at the end of an operation.
pub const ADD: &str = "Add Step";
/// The button that moves a step up.
pub const UP: &str = "Move up";
/// The button that moves a step down.
pub const DOWN: &str = "Move down";

/// A button of a step.
#[derive(Clone, Debug, PartialEq)]
pub struct ChipId {
    pub step: StepId,
    pub name: &'static str,
}

impl ChipId {
    /// The id of its element.
    pub fn element(&self) -> String {
        let StepId { operation, within, index } = &self.step;
        let mut id = format!("step.{}.{}", operation.block, operation.name);
        let bodies = within.iter().flat_map(|body| [body.step, body.is_else.into()]);
        for number in operation.index.into_iter().chain(bodies).chain([*index]) {
            id += &format!(".{number}");
        }
        id + &self.name.replace(' ', "-")
    }
}

/// What the list of steps shows.
#[derive(Clone, PartialEq)]
pub struct StepList {
    pub flow: ByAddress<Flow>,
    pub scenario: ByAddress<Scenario>,
    /// Whether its load sends other requests too.
    pub has_siblings: bool,
    pub open: Option<ChipId>,
    pub refusal: Option<ByAddress<String>>,
}

impl StepList {
    /// Whether neither the design nor a product sets the timeout of an edge.
    pub fn has_default_timeout(&self, hop: &Hop) -> bool {
        language::model_of(self.scenario.pattern, &self.scenario.setup).is_some_and(|model| {
            let mut unset = model.edges.iter().filter(|edge| edge.policy.has_default_timeout);
            unset.any(|edge| {
                model.block(edge.from).name == hop.from && model.block(edge.to).name == hop.to
            })
        })
    }
}
