//! Finds what a change has renamed, and gives the earlier version the new names.
//!
//! `blocks` come first, because regions, events and facts are recognised by their `uses` in blocks.
//!
//! **Renamed blocks and loads** get their new names in the base too, and the comment lists them. A removed and an added
//! block count as one if they are of the same kind and have the same callers or the same callees; among several, equal
//! operations decide, and then their order. So replacing one dependency with another also counts as a rename. A block
//! is new if its kind changes, or if both its callers and its callees do, unless its settings and steps stay the same.
//!
//! **Renamed facts, events, regions and branches** are followed too: a fact by the operation that states it or by its
//! promises, an event by its broker and consumers, a region with its zones by its blocks or its position, and a branch
//! by its actions.

mod blocks;
mod uses;

use super::seeds;
use pattern::editor::Change;
use scenario::Scenario;
use uses::Sort;

/// The earlier version with the later one's names, and a sentence that says so; `None` if nothing is renamed.
pub fn apply(before: &Scenario, after: &Scenario) -> Option<(Scenario, String)> {
    let mut renamed = before.clone();
    let mut renames = Vec::new();

    // Each rename makes the places of its neighbours more distinct.
    for _ in before.architecture()?.blocks {
        let Some((old, new)) = blocks::surest(&renamed, after) else { break };
        renames.push(format!("{old} is now {new}"));
        renamed.change_design(&Change::Rename(old, new)).ok()?;
    }

    for sort in [Sort::Region, Sort::Event, Sort::Fact] {
        for (old, new) in sort.pairs(&renamed, after) {
            if let Some(changed) = sort.rename(&renamed, &old, &new) {
                renames.push(format!("{} {old} is now {new}", sort.word()));
                renamed = changed;
            }
        }
    }

    let list = renames.join(", ");
    let note = format!("Taken as renamed: {list}. The base is compared under the new names.");
    (!renames.is_empty() && seeds::sample(&renamed, 0).is_ok()).then_some((renamed, note))
}
