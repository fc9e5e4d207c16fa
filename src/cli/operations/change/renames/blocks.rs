//! Recognises a renamed block by its kind, its neighbours and its operations.

use std::collections::BTreeSet;

use crate::change::structure::{self, Structure};
use language::text::print;
use pattern::architecture::{Architecture, Kind};
use scenario::Scenario;

/// A block that only one version has.
struct Unpaired {
    name: String,
    kind: Kind,
    /// Its callers and its callees: the names of those that both versions have, and the kinds of the others.
    neighbours: [BTreeSet<String>; 2],
    /// The lines of its operations.
    body: Vec<String>,
    /// All its lines, without names.
    shape: Vec<String>,
}

/// The names of a removed and an added block of the same kind in the same place, or with the same settings and steps.
/// Among equals, the first ones.
pub fn surest(before: &Scenario, after: &Scenario) -> Option<(String, String)> {
    let removed = unpaired(before, after)?;
    let added = unpaired(after, before)?;

    let likeness = |old: &Unpaired, new: &Unpaired| {
        let is_same = |side: &usize| old.neighbours[*side] == new.neighbours[*side];
        let is_placed = (0..2).filter(is_same).any(|side| !old.neighbours[side].is_empty());
        let sides = (0..2).filter(is_same).count();
        let is_alike = !old.body.is_empty() && old.shape == new.shape;
        let shared = structure::similarity(&old.shape, &new.shape);
        (old.kind == new.kind && (is_placed || sides == 2 || is_alike))
            .then(|| (sides + usize::from(is_alike), shared, old.body == new.body))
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
    let structure = Structure::of(scenario.setup.statements.iter().map(String::as_str));

    let is_shared = |index: usize| other.blocks.iter().any(|it| it.name == blocks[index].name);
    let neighbour = |index: usize| match is_shared(index) {
        true => blocks[index].name.clone(),
        false => format!("a {:?}", blocks[index].kind),
    };
    let describe = |index: usize| {
        let callers = edges.iter().filter(|it| it.to == index).map(|it| neighbour(it.from));
        let callees = edges.iter().filter(|it| it.from == index).map(|it| neighbour(it.to));
        let name = blocks[index].name.clone();
        let declared = structure.tree.blocks.iter().find(|block| block.name.text == name)?;
        Some(Unpaired {
            name,
            kind: blocks[index].kind,
            neighbours: [callers.collect(), callees.collect()],
            body: print::operations(&structure.tree, declared),
            shape: structure.block(declared),
        })
    };
    Some((0..blocks.len()).filter(|it| !is_shared(*it)).filter_map(describe).collect())
}
