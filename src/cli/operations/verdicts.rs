//! A run as text: the results of its properties, its ending, and the actions without effect.

use kernel::prose;
use kernel::time::Time;
use pattern::labels::Labels;
use run::Sim;
use run::assessment::{Assessment, PropertyResult, count};
use scenario::Scenario;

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
        let mut outcome = export::verdict::outcome(assessment);
        if assessment.result == PropertyResult::Stuck && assessment.property.over {
            outcome += ", now over";
        }
        if let Some(blockage) = export::verdict::blockage(assessment, sim) {
            outcome += &format!(" {}", labels.substitute(&blockage));
        }
        Wording {
            id: assessment.property.id,
            name: assessment.property.name,
            result: assessment.result,
            outcome,
            reasons: message
                .chain(&assessment.reason)
                .map(|text| labels.substitute(text))
                .collect(),
        }
    }
}

/// The results of all properties in one line. It says “no violation” only if nothing that the pattern
/// guarantees is broken, and counts only the properties that were exercised.
pub fn summary(assessments: &[Assessment], now: Time) -> String {
    let count = |result| count(assessments, result);
    let properties = |count: usize| prose::count(count, "property");
    let holding = count(PropertyResult::Holds);
    let weak = assessments.iter().filter(|found| found.is_weak_configuration).count();
    let failures = [
        (count(PropertyResult::Violated), "violated"),
        (count(PropertyResult::Stuck), "stuck"),
        (weak, "broken by a weak configuration"),
        (count(PropertyResult::OutsideFaultModel) - weak, "broken outside the fault model"),
    ];
    let failures = failures.into_iter().filter(|(count, _)| *count > 0);
    let failures: Vec<String> =
        failures.map(|(count, words)| format!("{} {words}", properties(count))).collect();
    let is_late = assessments.iter().any(|found| found.broken_at() > Some(now));
    let period = if is_late { "by the requests up to" } else { "up to" };
    let mut parts = match (failures.is_empty(), holding) {
        (true, 0) => vec![format!("no property is shown to hold up to {now}")],
        (true, _) => vec![format!("no violation of {} up to {now}", properties(holding))],
        (false, 1) => vec![format!("{} {period} {now}", failures.join(", ")), "1 holds".into()],
        (false, _) => {
            vec![format!("{} {period} {now}", failures.join(", ")), format!("{holding} hold")]
        }
    };
    let others = [
        (
            PropertyResult::Limitation,
            &*prose::noun(count(PropertyResult::Limitation), "known limitation"),
        ),
        (PropertyResult::Pending, "pending"),
        (PropertyResult::NotExercised, "not exercised"),
        (PropertyResult::NotApplicable, "not applicable"),
    ];
    let others = others.into_iter().filter(|(result, _)| count(*result) > 0);
    parts.extend(others.map(|(result, words)| format!("{} {words}", count(result))));
    parts.join("; ")
}

/// A line for each parameter that the pattern had to adjust, or for each warning and caveat about a design.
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
    let caveats = caveats(sim, scenario).into_iter().map(|caveat| format!("caveat: {caveat}"));
    remarks.chain(in_vain).chain(caveats)
}

/// The differences between profiles and their products that a run has touched.
pub(crate) fn caveats(sim: &dyn Sim, scenario: &Scenario) -> Vec<String> {
    let model = language::model_of(scenario.pattern, &scenario.setup);
    model.map_or_else(Vec::new, |model| language::caveats::of_run(&model, scenario.pattern, sim))
}

/// The actions that had no effect, in a line for each.
pub fn idle(sim: &dyn Sim, scenario: &Scenario) -> Vec<String> {
    let idle = run::idle::idle(sim, scenario.until);
    idle.iter().map(|it| format!("no effect: {}", it.sentence(sim))).collect()
}
