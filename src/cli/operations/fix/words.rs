//! A violation and its repairs in plain sentences, which all formats share.

use kernel::prose::time;
use review::fix::{Broken, Figures, Repair, Report};
use scenario::Scenario;

/// What is broken, and under which faults.
pub fn violation(broken: &Broken, report: &Report) -> Vec<String> {
    let Broken { name, reason, at, scenario, .. } = broken;
    let mut lines = vec![format!("“{name}” breaks at {}: {reason}.", time(*at))];
    if !broken.is_as_written {
        let faults: Vec<_> = review::fix::faults(scenario).cloned().collect();
        let actions = scenario.write_actions(&faults);
        let listed: Vec<String> =
            actions.iter().map(|(at, text)| format!("at {at} {text}")).collect();
        lines.push(match listed.len() {
            1..=5 => {
                format!("It holds as written, but not after these faults: {}.", listed.join("; "))
            }
            _ => "It holds as written, but not under random faults.".into(),
        });
    }
    if !report.unjudged.is_empty() {
        let faults = if broken.is_as_written { "a fault that never ends" } else { "random faults" };
        lines.push(format!("Not checked under {faults}: “{}”.", report.unjudged.join("”, “")));
    }
    lines
}

/// The success rates and latencies with and without the faults.
pub fn figures(faulty: Option<&Figures>, calm: &Figures) -> Vec<String> {
    match faulty {
        Some(faulty) => {
            vec![
                format!("With faults: {}", faulty.sentence()),
                format!("Without: {}", calm.sentence()),
            ]
        }
        None => vec![format!("Requests: {}", calm.sentence())],
    }
}

/// What a repair achieves and costs, and how many runs support it.
pub fn price(repair: &Repair) -> Vec<String> {
    let mut lines = figures(repair.faulty.as_ref(), &repair.calm);
    let resources = repair.resources();
    if !resources.is_empty() {
        lines.push(format!("Price: {}", resources.join(" · ")));
    }
    lines.extend(repair.warning().map(|warning| format!("But: {warning}")));

    lines.push(repair.support());
    lines.extend(repair.range());
    lines.extend(repair.limits().iter().map(|limit| format!("Limit: {limit}.")));
    lines.extend(repair.other_faults());

    lines.extend(repair.assumptions.iter().map(|assumption| format!("Assumes: {assumption}")));
    lines.extend(repair.real_settings.iter().cloned());
    lines
}

/// Whether a repair changes the steps of an operation, which its own lines only summarise.
pub fn changes_steps(repair: &Repair) -> bool {
    repair.edits.iter().any(language::edit::Edit::changes_steps)
}

/// The statements that a repair removes, then those that it adds, each after its sign.
pub fn difference(before: &Scenario, after: &Scenario) -> Vec<String> {
    let mut added: Vec<&String> = after.setup.statements.iter().collect();
    let is_gone = |line: &&String| {
        added.iter().position(|it| it == line).map(|it| added.remove(it)).is_none()
    };
    let removed: Vec<String> =
        before.setup.statements.iter().filter(is_gone).map(|it| format!("- {it}")).collect();
    removed.into_iter().chain(added.iter().map(|it| format!("+ {it}"))).collect()
}
