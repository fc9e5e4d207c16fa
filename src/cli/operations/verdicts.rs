//! A run as text: the results of its properties, its ending, and the actions without effect.

use pattern::labels::Labels;
use run::Sim;
use run::assessment::{Assessment, PropertyResult};
use run::frame::{PropertyFrame, PropertyStatus};
use scenario::Scenario;

pub(crate) use export::verdict::summary;
pub use export::verdict::{ending, named_result, result};

/// The parts of what [`named_result`] says, for a layout of several lines.
pub struct Wording {
    /// The id of the property.
    pub id: &'static str,
    /// The property as a sentence.
    pub name: &'static str,
    /// Its result.
    pub result: PropertyResult,
    /// That result in words, with its time.
    pub outcome: String,
    /// What is wrong or missing, and why that has this result.
    pub reasons: Vec<String>,
}

impl Wording {
    /// Words a result, with the names that the scenario gives to nodes.
    pub fn of(assessment: &Assessment, sim: &dyn Sim, scenario: &Scenario) -> Wording {
        let labels = Labels::given(sim.names(), &scenario.given_names);
        let message = assessment.violation.iter().map(|violation| &violation.message);
        Wording {
            id: assessment.property.id,
            name: assessment.property.name,
            result: assessment.result,
            outcome: export::verdict::outcome(assessment),
            reasons: message
                .chain(&assessment.reason)
                .map(|text| labels.substitute(text))
                .collect(),
        }
    }
}

/// A line for each parameter that the pattern had to adjust, or for each warning about a design.
pub fn remarks<'a>(
    sim: &'a dyn Sim,
    scenario: &Scenario,
) -> impl Iterator<Item = String> + use<'a> {
    let is_design = !scenario.pattern.statements.is_empty();
    let in_vain = scenario::requirements::inapplicable(scenario, sim);
    let remarks = sim.remarks().iter().map(move |remark| {
        let kind = if is_design || sim.warnings().contains(remark) { "warning" } else { "changed" };
        format!("{kind}: {remark}")
    });
    remarks.chain(in_vain)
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
