//! The steps of a pane, from [`view::steps`]: for the folded timeline, the buttons beside Play, their keys, and the pace.

mod outcomes;
pub mod requests;
#[cfg(test)]
mod tests;
pub mod track;
mod update;

use crate::cached::Cached;
use crate::shared::ByAddress;
use kernel::time::Time;
pub use view::steps::{RunStep, StepKind, Steps};

/// The steps of a pane, and what is kept to renew them.
#[derive(Default)]
pub struct StepState {
    shown: Cached<Inputs, ByAddress<Steps>>,
    /// How many of them the cursor had reached when the page was rendered.
    reached: usize,
    /// By the run's edition.
    outcomes: Cached<u32, outcomes::Lookahead>,
    /// The id of a live run's document, and how much of it the timeline shows.
    horizon: Option<(u32, Time)>,
    /// The horizon of a live run in the other pane, so that both tracks have one scale.
    pub(super) horizon_beside: Option<Time>,
    /// The words of the story's result, by the run's edition and the time of that result.
    result: Cached<(u32, Time), String>,
}

/// The run's edition and end, the numbers of moments, samples, beats and actions without effect, the time of the
/// result, and the horizon.
type Inputs = (u32, Time, [usize; 4], Option<Time>, Option<Time>);

impl StepState {
    pub fn shown(&self) -> &ByAddress<Steps> {
        &self.shown
    }

    pub fn reached(&self) -> usize {
        self.reached
    }
}
