//! Finds the blocks that a change has renamed, and gives the earlier version their new names.

use std::collections::BTreeSet;

use super::seeds;
use language::text::tree::Tree;
use language::text::{self, print};
use pattern::architecture::{Architecture, Kind};
use pattern::editor::Change;
use scenario::Scenario;

/// A block that only one version has.
struct Unpaired {
    name: String,
    kind: Kind,
    /// Its callers and its callees: the names of those that both versions have, and the kinds of the others.
    neighbours: [BTreeSet<String>; 2],
    /// The lines of its operations.
    body: Vec<String>,
}

/// The earlier version with the later one's names, and a sentence that says so; `None` if nothing is renamed.
pub fn apply(before: &Scenario, after: &Scenario) -> Option<(Scenario, String)> {
    let (mut renamed, mut renames) = (before.clone(), Vec::new());
    // Each rename makes the places of its neighbours more distinct.
    for _ in before.architecture()?.blocks {
        let Some((old, new)) = surest(&unpaired(&renamed, after)?, &unpaired(after, &renamed)?)
        else {
            break;
        };
        renames.push(format!("{old} is now {new}"));
        renamed.change_design(&Change::Rename(old, new)).ok()?;
    }
    let list = renames.join(", ");
    let note = format!("Taken as renamed: {list}. The base is compared under the new names.");
    (!renames.is_empty() && seeds::sample(&renamed, 0).is_ok()).then_some((renamed, note))
}

/// The names of a removed and an added block of the same kind in the same place. Among equals, the first ones.
fn surest(removed: &[Unpaired], added: &[Unpaired]) -> Option<(String, String)> {
    let likeness = |old: &Unpaired, new: &Unpaired| {
        let is_same = |side: &usize| old.neighbours[*side] == new.neighbours[*side];
        let is_placed = (0..2).filter(is_same).any(|side| !old.neighbours[side].is_empty());
        let sides = (0..2).filter(is_same).count();
        (old.kind == new.kind && (is_placed || sides == 2)).then(|| (sides, old.body == new.body))
    };
    let pairs = removed.iter().flat_map(|old| added.iter().map(move |new| (old, new)));
    let candidates = pairs.filter_map(|(old, new)| Some((likeness(old, new)?, old, new)));
    let (_, old, new) = candidates.rev().max_by_key(|it| it.0)?;
    Some((old.name.clone(), new.name.clone()))
}

/// The blocks of a version that the other lacks; `None` unless both are designs.
fn unpaired(scenario: &Scenario, other: &Scenario) -> Option<Vec<Unpaired>> {
    let (Architecture { blocks, edges, .. }, other) =
        (scenario.architecture()?, other.architecture()?);
    let lines: Vec<&str> = scenario.setup.statements.iter().map(String::as_str).collect();
    let (tree, _) = text::parse(&lines, &[]);

    let is_shared = |index: usize| other.blocks.iter().any(|it| it.name == blocks[index].name);
    let neighbour = |index: usize| match is_shared(index) {
        true => blocks[index].name.clone(),
        false => format!("a {:?}", blocks[index].kind),
    };
    let describe = |index: usize| {
        let callers = edges.iter().filter(|it| it.to == index).map(|it| neighbour(it.from));
        let callees = edges.iter().filter(|it| it.from == index).map(|it| neighbour(it.to));
        let name = blocks[index].name.clone();
        let (kind, body) = (blocks[index].kind, body(&tree, &name));
        Unpaired { name, kind, neighbours: [callers.collect(), callees.collect()], body }
    };
    Some((0..blocks.len()).filter(|it| !is_shared(*it)).map(describe).collect())
}

/// The operations of a block in their canonical form.
fn body(tree: &Tree, name: &str) -> Vec<String> {
    let block = tree.blocks.iter().find(|block| block.name.text == name);
    block.map_or_else(Vec::new, |block| print::operations(tree, block))
}
