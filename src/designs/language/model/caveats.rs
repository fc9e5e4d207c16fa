//! Finds the differences of profiles from their products that the settings of a design touch.

use super::{Block, BlockId, Edge};
use crate::profiles::{OWN, Scope, Trigger, named_by};
use crate::text::settings::Settings;
use crate::text::tree::Tree;

/// A difference that matters for a block or an edge, if a run shows its sign.
#[derive(Debug)]
pub struct Caveat {
    pub product: &'static str,
    pub trigger: &'static Trigger,
    /// The index among the declared blocks and then the declared edges, as in the metrics of a run.
    pub part: usize,
    /// Only for an edge.
    pub caller: Option<BlockId>,
    pub block: BlockId,
}

pub fn of(tree: &Tree, blocks: &[Block], edges: &[Edge]) -> Vec<Caveat> {
    let mut caveats = Vec::new();
    for (block, declared) in (0..).zip(&tree.blocks) {
        let found = triggers(&declared.settings, Scope::Block(declared.kind), &declared.settings);
        caveats.extend(found.map(|(product, trigger)| Caveat {
            product,
            trigger,
            part: block.into(),
            caller: None,
            block,
        }));
    }

    for (part, edge) in (tree.blocks.len()..).zip(edges) {
        let [from, to] = [edge.from, edge.to].map(usize::from);
        let settings = tree.edge_settings(&blocks[from].name, &blocks[to].name);
        let found = triggers(&tree.blocks[to].settings, Scope::EdgeIn, &settings)
            .chain(triggers(&tree.blocks[from].settings, Scope::EdgeOut, &settings))
            .chain(triggers(&settings, Scope::Edge, &settings));
        caveats.extend(found.map(|(product, trigger)| Caveat {
            product,
            trigger,
            part,
            caller: Some(edge.from),
            block: edge.to,
        }));
    }
    caveats
}

/// The products that `naming` is like, with each of their triggers whose settings `subject` has.
fn triggers(
    naming: &Settings,
    scope: Scope,
    subject: &Settings,
) -> impl Iterator<Item = (&'static str, &'static Trigger)> {
    let has = move |&(key, value): &(&str, Option<&str>)| match value {
        None => subject.find(key).is_some(),
        Some(OWN) => subject.written(key).is_some(),
        Some("off") => subject.find(key).is_none(),
        Some(value) => subject.stated(key).is_some_and(|setting| setting.printed() == value),
    };
    named_by(naming)
        .iter()
        .flat_map(|&profile| profile.triggers.iter().map(|trigger| (profile.product, trigger)))
        .filter(move |(_, trigger)| trigger.scope == scope && trigger.settings.iter().all(has))
}
