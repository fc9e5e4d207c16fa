//! Recognises a renamed region, event or fact by where it is used, and renames it.

use std::cmp::Reverse;
use std::mem::{Discriminant, discriminant};

use crate::change::structure::Structure;
use language::text::print;
use language::text::tree::{Claim, Kind, Name, Tree};
use pattern::editor::Change;
use pattern::macros::choices;
use scenario::Scenario;

choices! {
    /// What a name stands for.
    pub enum Sort {
        Region = "region";
        /// Its name includes its broker: `bus.joined`.
        Event = "event";
        Fact = "fact";
    }
}

/// A place at which a name is used.
#[derive(PartialEq)]
enum Use {
    /// It is the region with this index.
    Position(usize),
    /// A block runs in the region, or carries or consumes the event.
    Block(String),
    /// The operation with this index of a block states the fact, or consumes the event.
    Operation(String, usize),
    /// A promise of this form has the fact at this index.
    Promise(Discriminant<Claim>, usize),
}

/// The names of one sort with their uses, in the order of the text.
#[derive(Default)]
struct Uses(Vec<(String, Vec<Use>)>);

impl Uses {
    fn add(&mut self, name: &str, place: Use) {
        match self.0.iter_mut().find(|(known, _)| known == name) {
            Some((_, places)) if places.contains(&place) => {}
            Some((_, places)) => places.push(place),
            None => self.0.push((name.into(), vec![place])),
        }
    }

    fn has(&self, name: &str) -> bool {
        self.0.iter().any(|(known, _)| known == name)
    }
}

impl Sort {
    /// Pairs removed names with added ones that share a use: those that share most first, and equals in their order.
    pub fn pairs(self, before: &Scenario, after: &Scenario) -> Vec<(String, String)> {
        let [earlier, later] = [before, after].map(|version| self.uses(version));

        let mut candidates = Vec::new();
        for (old, old_uses) in earlier.0.iter().filter(|(name, _)| !later.has(name)) {
            for (new, new_uses) in later.0.iter().filter(|(name, _)| !earlier.has(name)) {
                let shared = old_uses.iter().filter(|place| new_uses.contains(place)).count();
                candidates.push((shared, old, new));
            }
        }
        candidates.sort_by_key(|(shared, ..)| Reverse(*shared));

        let mut pairs: Vec<(String, String)> = Vec::new();
        for (shared, old, new) in candidates {
            if shared > 0 && pairs.iter().all(|(from, to)| from != old && to != new) {
                pairs.push((old.clone(), new.clone()));
            }
        }
        pairs
    }

    fn uses(self, scenario: &Scenario) -> Uses {
        match self {
            Sort::Region => regions(scenario),
            Sort::Event => events(tree(scenario)),
            Sort::Fact => facts(&tree(scenario)),
        }
    }

    /// The scenario with another name, if it can still run.
    pub fn rename(self, scenario: &Scenario, old: &str, new: &str) -> Option<Scenario> {
        let mut renamed = scenario.clone();
        let mut tree = tree(scenario);
        match self {
            Sort::Region => {
                renamed.change_design(&Change::Rename(format!("region {old}"), new.into())).ok()?;
                return Some(renamed);
            }
            Sort::Event => {
                let (broker, old) = old.split_once('.')?;
                let new = new.strip_prefix(broker)?.strip_prefix('.')?;
                tree.references(&mut |block, event| {
                    if let Some(event) = event.filter(|_| block.text == broker) {
                        replace(event, old, new);
                    }
                });
                // A fact that no step states is the event of that name.
                if !facts(&tree).has(old) {
                    tree.each_fact(&mut |fact| replace(fact, old, new));
                }
            }
            Sort::Fact => tree.each_fact(&mut |fact| replace(fact, old, new)),
        }

        renamed.setup.statements = print(&tree);
        renamed.start().is_ok().then_some(renamed)
    }
}

fn tree(scenario: &Scenario) -> Tree {
    Structure::of(scenario.setup.statements.iter().map(String::as_str)).tree
}

fn replace(name: &mut Name, old: &str, new: &str) {
    if name.text == old {
        name.text = new.into();
    }
}

fn regions(scenario: &Scenario) -> Uses {
    let design = scenario.architecture().unwrap_or_default();
    let mut uses = Uses::default();
    for (index, region) in design.regions.iter().enumerate() {
        uses.add(&region.whole.name, Use::Position(index));
        for block in &design.blocks {
            if block.ids().any(|node| region.whole.nodes.contains(&node)) {
                uses.add(&region.whole.name, Use::Block(block.name.clone()));
            }
        }
    }
    uses
}

fn events(mut tree: Tree) -> Uses {
    let brokers = tree.blocks.iter().filter(|block| block.kind == Kind::Broker);
    let brokers: Vec<String> = brokers.map(|block| block.name.text.clone()).collect();
    let qualified = |broker: &Name, event: &Name| format!("{}.{}", broker.text, event.text);

    let mut uses = Uses::default();
    tree.references(&mut |block, event| {
        if let Some(event) = event.filter(|_| brokers.contains(&block.text)) {
            uses.add(&qualified(block, event), Use::Block(block.text.clone()));
        }
    });
    for block in &tree.blocks {
        for (index, operation) in block.operations.iter().enumerate() {
            let Some(broker) = &operation.broker else { continue };
            let event = qualified(broker, &operation.name);
            uses.add(&event, Use::Block(block.name.text.clone()));
            uses.add(&event, Use::Operation(block.name.text.clone(), index));
        }
    }
    uses
}

/// The facts that steps state.
fn facts(tree: &Tree) -> Uses {
    let mut uses = Uses::default();
    for block in &tree.blocks {
        for (index, operation) in block.operations.iter().enumerate() {
            for fact in operation.all_steps().into_iter().flat_map(|step| step.facts()) {
                uses.add(&fact.text, Use::Operation(block.name.text.clone(), index));
            }
        }
    }
    for promise in &tree.promises {
        for (index, fact) in promise.claim.facts().into_iter().enumerate() {
            if uses.has(&fact.text) {
                uses.add(&fact.text, Use::Promise(discriminant(&promise.claim), index));
            }
        }
    }
    uses
}
