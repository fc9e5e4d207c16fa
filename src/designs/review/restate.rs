//! A scenario with a changed design, under the same faults.

use kernel::action::Action;
use kernel::ids::Names;
use language::edit::Edit;
use language::input::Input;
use language::{Toolkit, input_of};
use pattern::language::Group;
use run::syntax::{Groups, Regrouping};
use scenario::Scenario;

/// The toolkit of a scenario that is to be repaired.
pub fn toolkit(scenario: &Scenario) -> Result<&'static Toolkit, String> {
    Toolkit::of(scenario.pattern).ok_or_else(|| {
        format!("Only designs can be repaired, and {} is not one", scenario.pattern.info.id)
    })
}

/// The statements of a scenario.
pub fn lines(scenario: &Scenario) -> Vec<&str> {
    scenario.setup.statements.iter().map(String::as_str).collect()
}

/// The scenario after some edits. A fault of a block, a zone or an edge also hits the nodes that they gain. But where
/// a block had one node, a fault of that machine stays the fault of one machine.
pub fn restate(scenario: &Scenario, edits: &[Edit]) -> Result<Scenario, String> {
    let statements = (toolkit(scenario)?.apply)(&lines(scenario), edits)?;
    with_statements(scenario, &statements)
}

/// The scenario with another design, whose faults are those of [`restate`]. The error names a target that is gone.
pub fn with_statements(scenario: &Scenario, statements: &[String]) -> Result<Scenario, String> {
    let mut changed = scenario.clone();
    changed.set_statements(&statements.join("\n"))?;
    let (before, after) = (scenario.names()?, changed.names()?);
    // A block that moves to other zones keeps the names of its nodes.
    if before.0 == after.0 && members(scenario) == members(&changed) {
        return Ok(changed);
    }

    let regrouping = Regrouping::new(groups(scenario, &before), groups(&changed, &after));
    changed.setup.actions = regrouping.actions(&scenario.setup.actions)?;

    // Inputs go to a whole block, but the death of its only process is that of one replica.
    let mut singles = members(scenario);
    singles.retain(|group| group.nodes.len() == 1);
    let mut grown = members(&changed);
    grown.retain(|group| singles.iter().any(|single| single.name == group.name));
    changed.setup.actions.retain(|timed| {
        let Action::Input(node, text) = &timed.action else { return true };
        let is_spare =
            grown.iter().any(|group| group.nodes.iter().skip(1).any(|spare| spare == node));
        !is_spare || !matches!(input_of(scenario.pattern, text), Some(Input::Kill | Input::Start))
    });
    for timed in &changed.setup.actions {
        if let Action::Input(node, text) = &timed.action {
            (changed.pattern.check_input)(&changed.setup, *node, text)?;
        }
    }

    changed.notes.clone_from(&scenario.notes);
    for note in &mut changed.notes {
        note.node = note.node.and_then(|node| regrouping.successor(node).ok());
    }
    Ok(changed)
}

fn groups<'a>(scenario: &Scenario, names: &'a Names) -> Groups<'a> {
    Groups::new(names, members(scenario), &[])
}

fn members(scenario: &Scenario) -> Vec<Group> {
    scenario
        .pattern
        .language()
        .map(|language| language.groups(&lines(scenario)))
        .unwrap_or_default()
}
