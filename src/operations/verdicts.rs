//! A run as text: the results of its properties, its ending, and the actions without effect.

use run::Sim;
use run::frame::{PropertyFrame, PropertyStatus};
use scenario::Scenario;

pub(crate) use export::verdict::summary;
pub use export::verdict::{ending, named_result, result};

/// A line for each parameter that the pattern had to adjust, or for each warning about a design.
pub fn remarks<'a>(
    sim: &'a dyn Sim,
    scenario: &Scenario,
) -> impl Iterator<Item = String> + use<'a> {
    let kind = if scenario.pattern.statements.is_empty() { "changed" } else { "warning" };
    sim.remarks().iter().map(move |remark| format!("{kind}: {remark}"))
}

/// The actions that had no effect, in a line for each.
pub fn idle(sim: &dyn Sim, scenario: &Scenario) -> Vec<String> {
    let idle = run::idle::idle(sim, scenario.until);
    idle.iter().map(|it| format!("no effect: {}", it.sentence(sim))).collect()
}

/// Whether a property is violated.
pub fn is_violated(property: &PropertyFrame) -> bool {
    matches!(property.status, PropertyStatus::Violated(_)) && property.excuse().is_none()
}
