//! Compares the settings of two scenarios: pattern, parameters, safeguards, network and seed.
//!
//! Actions are not compared here; the crate `compare` finds the differences that they cause.

use std::sync::Arc;

use super::requirements::{self, other_statements};
use super::{Scenario, import_base};
use kernel::action::Action;
use kernel::ids::Names;
use kernel::prose::list;

/// A setting in which two scenarios differ.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference {
    /// The setting: `seed`, the key of a parameter, or the id of a safeguard.
    pub what: String,
    /// Both values; `on` and `off` for a safeguard.
    pub sides: [String; 2],
}

/// The settings in which two scenarios differ, in the order of the header. For two patterns,
/// parameters and safeguards are not compared.
pub fn differences(a: &Scenario, b: &Scenario) -> Vec<Difference> {
    let whole = a.pattern.info.id == b.pattern.info.id;
    let pairs = settings(a, whole).into_iter().zip(settings(b, whole));
    let different = pairs.filter(|(a, b)| a != b);
    different.map(|((what, a), (_, b))| Difference { what, sides: [a, b] }).collect()
}

/// Describes how a scenario differs from the one that it was derived from, with a sentence for the
/// nodes and one for each setting.
pub fn changes(before: &Scenario, after: &Scenario) -> Vec<String> {
    let (old, new) = (before.names().unwrap_or_default(), after.names().unwrap_or_default());
    let lacking = |all: &Names, others: &Names| -> Vec<String> {
        let lacks = |name: &&Arc<str>| others.find(name).is_none();
        all.0.iter().filter(lacks).map(|name| name.to_string()).collect()
    };
    let mut sentences = Vec::new();
    for (nodes, verb) in [(lacking(&old, &new), "removed"), (lacking(&new, &old), "added")] {
        match nodes.as_slice() {
            [] => {}
            [node] => sentences.push(format!("{node} was {verb}.")),
            [first, .., last] if nodes.len() > 4 => {
                sentences.push(format!("{} nodes were {verb}, {first} to {last}.", nodes.len()));
            }
            _ => sentences.push(format!("{} were {verb}.", list(&nodes))),
        }
    }
    if other_statements(before) != other_statements(after) {
        sentences.push("The design has only what the violation needs.".into());
    }
    let quiet = before.pattern.info.workload.split_once('=');
    let inputs = after.setup.actions.iter().filter(|it| matches!(it.action, Action::Input(..)));
    let inputs = inputs.count();
    let others = differences(before, after).into_iter().filter(|it| it.what != "design");
    sentences.extend(others.map(|Difference { what, sides }| {
        match sides.each_ref().map(|it| it.as_str()) {
            [_, off] if quiet == Some((&*what, off)) => {
                let listed = if inputs == 1 { "one is" } else { &format!("{inputs} are") };
                format!("No requests are made automatically; {listed} listed as inputs.")
            }
            [_, seed] if what == "seed" => format!("The seed is {seed}."),
            [_, "off"] => format!("{what} is switched off."),
            ["off", _] => format!("{what} is switched on."),
            [was, is] => format!("{what} is {is} instead of {was}."),
        }
    }));
    sentences
}

/// All settings with their values. Parameters and safeguards are included only if `whole`.
fn settings(scenario: &Scenario, whole: bool) -> Vec<(String, String)> {
    let Scenario { pattern, setup, .. } = scenario;
    let mut settings = vec![("pattern".to_string(), pattern.info.id.to_string())];
    if whole {
        settings.extend((pattern.params)().iter().map(|param| {
            let given = setup.params.iter().find(|(key, _)| *key == param.key);
            let value = given.map_or(param.default, |(_, value)| *value);
            (param.key.to_string(), value.to_string())
        }));
        let mut design = other_statements(scenario).to_vec();
        design.retain(|line| !import_base::is_line(line));
        settings.push(("design".to_string(), design.join("; ")));
        settings.push((requirements::KEYWORD.to_string(), requirements::write(scenario)));
        settings.extend((pattern.safeguards)().iter().map(|guard| {
            let off = setup.without.contains(&guard.id);
            (guard.id.to_string(), if off { "off" } else { "on" }.to_string())
        }));
    }
    let network = setup.network;
    settings.extend([
        ("latency".to_string(), network.latency.to_string()),
        ("loss".to_string(), network.loss.to_string()),
        ("duplication".to_string(), network.duplication.to_string()),
        ("order".to_string(), network.order.to_string()),
        ("seed".to_string(), setup.seed.to_string()),
    ]);
    settings
}
