//! Gives a tree the one form of what can be written in several ways.

use std::collections::{BTreeMap, BTreeSet};

use super::settings::{Setting, Settings, Value};
use super::tree::{Act, Call, Edge, Kind, Name, Request, Row, Tree, Verb, Write};
use super::values;
use crate::profiles;

/// Merges the edges of each pair, drops default settings, orders the others, and gives each request the form
/// that fits its block.
pub fn normalise(tree: &mut Tree) {
    resolve(tree);
    let regions = tree.regions.iter_mut().map(|it| &mut it.settings);
    regions.chain(tree.edges.iter_mut().map(|it| &mut it.settings)).for_each(tidy);
    for block in &mut tree.blocks {
        tidy(&mut block.settings);
        block.operations.iter_mut().for_each(|it| tidy(&mut it.settings));
    }
}

/// The part of that which keeps all settings, and adds those of profiles.
pub fn resolve(tree: &mut Tree) {
    tree.edges = merged(std::mem::take(&mut tree.edges));
    profiles::inherit(tree);
    requests(tree);
}

/// One edge for each pair of blocks. Later settings win.
fn merged(all: Vec<Edge>) -> Vec<Edge> {
    let (mut edges, mut known) = (Vec::<Edge>::new(), BTreeMap::new());
    for edge in all {
        let index =
            *known.entry((edge.from.text.clone(), edge.to.text.clone())).or_insert(edges.len());
        let Some(first) = edges.get_mut(index) else {
            edges.push(edge);
            continue;
        };
        first.comments.append(edge.comments);
        for setting in edge.settings.given {
            first.settings.remove(setting.spec.about.key);
            first.settings.given.push(setting);
        }
    }
    edges
}

impl Setting {
    /// The canonical text of its value.
    pub fn printed(&self) -> String {
        values::print(self.spec.syntax, &self.value)
    }

    /// Whether it has its default value, or is a flag that is off.
    pub fn is_default(&self) -> bool {
        // Equal values have the same canonical text.
        let default = self.spec.default_value().unwrap_or(Value::Flag(false));
        self.printed() == values::print(self.spec.syntax, &default)
    }
}

fn tidy(settings: &mut Settings) {
    let mut given = std::mem::take(&mut settings.given);
    given.retain(|setting| !settings.is_redundant(setting));
    given.sort_by_key(|setting| {
        settings.table.iter().position(|spec| spec.about.key == setting.spec.about.key)
    });
    settings.given = given;
}

/// Makes `read orders` of `orders.read` if that is a store, and `bank.read` of `read bank` if that is none.
pub fn requests(tree: &mut Tree) {
    let (mut kinds, mut declared) = (BTreeMap::new(), BTreeSet::new());
    for block in &tree.blocks {
        kinds.entry(block.name.text.clone()).or_insert(block.kind);
        declared.extend(
            block.operations.iter().map(|it| (block.name.text.clone(), it.name.text.clone())),
        );
    }
    let unlocked = |request: &Request| match request {
        Request::Operation(Call { block, operation, with: None })
            if operation.text == "unlock" && kinds.get(&block.text) == Some(&Kind::Store) =>
        {
            Some(block.clone())
        }
        _ => None,
    };
    tree.each_step(&mut |step| {
        if let Act::Call { into, requests, via, undo } = &mut step.act {
            // A failure releases the locks anyway.
            undo.take_if(|it| unlocked(it).is_some());
            if let (None, [only], None, None) = (into, &requests[..], via, undo)
                && let Some(store) = unlocked(only)
            {
                step.act = Act::Unlock(store);
            }
        }
        for request in step.act.requests_mut() {
            let Some(kind) = kinds.get(&request.block().text).copied() else { continue };
            let block = request.block().clone();
            if matches!(kind, Kind::Store | Kind::Cache) {
                let Request::Operation(Call { operation, with: None, .. }) = request else {
                    continue;
                };
                let row = Row { block, key: None };
                *request = match operation.text.as_str() {
                    "read" | "get" => Request::Read(row, None),
                    "write" | "put" => Request::Write(Write::new(Verb::Write, row)),
                    "lock" => Request::Lock { row, shared: false },
                    _ => continue,
                };
            } else if let Some(verb) = bare_verb(request)
                && (matches!(kind, Kind::External | Kind::Broker)
                    || declared.contains(&(block.text.clone(), verb.into())))
            {
                let operation = Name { text: verb.into(), position: block.position };
                *request = Request::Operation(Call { block, operation, with: None });
            }
        }
    });
}

/// The first word of `read a`, `write a` or `lock a`, if the request has nothing more.
fn bare_verb(request: &Request) -> Option<&'static str> {
    match request {
        Request::Read(Row { key: None, .. }, None) => Some("read"),
        Request::Lock { row: Row { key: None, .. }, shared: false } => Some("lock"),
        Request::Write(Write {
            verb: Verb::Write,
            row: Row { key: None, .. },
            value: None,
            if_unchanged: false,
            through: None,
            fact: None,
            publish: None,
        }) => Some("write"),
        _ => None,
    }
}
