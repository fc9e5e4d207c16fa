//! A run as text: the results of its properties, its ending, and the actions without effect.

use kernel::time::Time;
use pattern::labels::Labels;
use run::Sim;
use run::assessment::{Assessment, PropertyResult, count};
use run::frame::{PropertyFrame, PropertyStatus};
use scenario::{End, Ending, Scenario};

/// A property and its result, in one line, with the names that the scenario gives to nodes.
pub fn named_result(assessment: &Assessment, sim: &dyn Sim, scenario: &Scenario) -> String {
    Labels::given(sim.names(), &scenario.given_names).substitute(&result(assessment))
}

/// A property and its result, in one line.
pub fn result(assessment: &Assessment) -> String {
    let Assessment { property, result, violation, reason, .. } = assessment;
    let (name, word) = (property.name, result.name());
    let when = match (assessment.broken_at(), result) {
        (None, _) => String::new(),
        (Some(since), PropertyResult::Stuck) => format!(" since {since}"),
        (Some(since), _) if assessment.is_stuck() => format!(", stuck since {since}"),
        (Some(at), PropertyResult::OutsideFaultModel) => format!(", at {at}"),
        (Some(at), _) => format!(" at {at}"),
    };
    match (violation.as_ref().map(|it| &it.message), reason) {
        (None, None) => format!("{word}: {name} ({})", property.source),
        (Some(text), None) | (None, Some(text)) => format!("{word}{when}: {name}: {text}"),
        (Some(message), Some(reason)) => format!("{word}{when}: {name}: {message} ({reason})"),
    }
}

/// The results of all properties in one line. It says “no violation” only if nothing that the pattern
/// guarantees is broken, and counts only the properties that were exercised.
pub(crate) fn summary(assessments: &[Assessment], now: Time) -> String {
    let count = |result| count(assessments, result);
    let properties =
        |count| format!("{count} {}", if count == 1 { "property" } else { "properties" });
    let holding = count(PropertyResult::Holds);
    let failures = [
        (PropertyResult::Violated, "violated"),
        (PropertyResult::Stuck, "stuck"),
        (PropertyResult::OutsideFaultModel, "broken outside the fault model"),
    ];
    let failures = failures.into_iter().filter(|(result, _)| count(*result) > 0);
    let failures: Vec<String> =
        failures.map(|(result, words)| format!("{} {words}", properties(count(result)))).collect();
    let mut parts = match (failures.is_empty(), holding) {
        (true, 0) => vec![format!("no property is shown to hold up to {now}")],
        (true, _) => vec![format!("no violation of {} up to {now}", properties(holding))],
        (false, 1) => vec![format!("{} up to {now}", failures.join(", ")), "1 holds".into()],
        (false, _) => {
            vec![format!("{} up to {now}", failures.join(", ")), format!("{holding} hold")]
        }
    };
    let others = [
        (PropertyResult::Limitation, "broken by design"),
        (PropertyResult::Pending, "pending"),
        (PropertyResult::NotExercised, "not exercised"),
        (PropertyResult::NotApplicable, "not applicable"),
    ];
    let others = others.into_iter().filter(|(result, _)| count(*result) > 0);
    parts.extend(others.map(|(result, words)| format!("{} {words}", count(result))));
    parts.join("; ")
}

/// A line for each parameter that the pattern had to adjust, or for each warning about a design.
pub fn remarks<'a>(
    sim: &'a dyn Sim,
    scenario: &Scenario,
) -> impl Iterator<Item = String> + use<'a> {
    let kind = if scenario.pattern.statements.is_empty() { "changed" } else { "warning" };
    sim.remarks().iter().map(move |remark| format!("{kind}: {remark}"))
}

/// The ending of a run, if its scenario expects one.
pub fn ending(scenario: &Scenario, end: &End, ending: &Ending) -> Option<String> {
    let goal = scenario.condition_in_words(&end.goal?);
    match ending {
        Ending::InTime => None,
        Ending::Reached(_) => Some(format!("ended: {goal}")),
        Ending::Missed => Some(format!("ended before: {goal}")),
    }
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
