//! A scenario with a changed design, under the same faults.

use kernel::action::{Action, Timed};
use pattern::tactics::{Edit, Tactics};
use scenario::Scenario;

/// The tactics of a scenario's language.
pub fn tactics(scenario: &Scenario) -> Result<&'static dyn Tactics, String> {
    let tactics = scenario.pattern.language().and_then(|it| it.tactics());
    tactics.ok_or_else(|| {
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
    let mut changed = scenario.clone();
    changed.set_statements(&tactics(scenario)?.apply(&lines(scenario), edits)?.join("\n"))?;
    let (before, after) = (scenario.names()?, changed.names()?);
    if before.0 == after.0 {
        return Ok(changed);
    }
    let blocks = changed.architecture().unwrap_or_default().blocks;
    let successor = |name: &str| {
        before.find(name)?;
        after.find(name).or_else(|| blocks.iter().find(|it| it.name == name)?.ids().next())
    };
    let mut actions = Vec::new();
    for (at, mut line) in scenario.write_actions(&scenario.setup.actions) {
        let own = scenario.read_actions(&line).map_err(|it| it.message)?;
        if let [action] = &own[..]
            && !matches!(
                action,
                Action::Input(..) | Action::Shape(..) | Action::Cut(_) | Action::Heal(_)
            )
            && let Some((verb, rest)) = line.split_once(' ')
        {
            let words = rest.split(' ').map(|word| successor(word).map_or(word, |it| after.of(it)));
            line = format!("{verb} {}", words.collect::<Vec<_>>().join(" "));
        }
        let read = changed.read_actions(&line).map_err(|it| it.message)?;
        actions.extend(read.into_iter().map(|action| Timed { at, action }));
    }
    changed.setup.actions = actions;
    changed.notes.clone_from(&scenario.notes);
    changed
        .notes
        .iter_mut()
        .for_each(|it| it.node = it.node.and_then(|id| successor(before.of(id))));
    Ok(changed)
}
