//! The promises that an editor offers.

use std::collections::BTreeSet;

use pattern::editor::Promises;

use super::graph::{self, distinct};
use crate::keys;
use crate::text::print;
use crate::text::tree::{Act, Block, Kind, Operation, Request, Tree, Write};

/// The maximum number of offered promises.
const OFFERED: usize = 60;

/// The promises of a design, and those that it could make. If these are too many, each kind gets an equal share.
pub fn promises(tree: &Tree) -> Promises {
    let made: Vec<String> = tree.promises.iter().map(|it| print::claim(&it.claim)).collect();
    let mut kinds = [about_stores(tree), about_facts(tree), about_requests(tree)].concat();
    for kind in &mut kinds {
        *kind = distinct(kind.drain(..).filter(|it| !made.contains(it)));
    }
    let fits =
        |share: &usize| kinds.iter().map(|it| it.len().min(*share)).sum::<usize>() <= OFFERED;
    let share = (1..=OFFERED).rfind(fits).unwrap_or(1);
    Promises {
        made,
        offered: kinds.into_iter().flat_map(|it| it.into_iter().take(share)).collect(),
    }
}

/// A promise for each name, which replaces the `_` of the form.
fn each<'a>(names: impl IntoIterator<Item = &'a str>, form: &str) -> Vec<String> {
    names.into_iter().map(|name| form.replace('_', name)).collect()
}

/// The names of the blocks of a kind that pass a test.
fn blocks(tree: &Tree, kind: Kind, test: impl Fn(&Block) -> bool) -> Vec<&str> {
    tree.blocks
        .iter()
        .filter(|it| it.kind == kind && test(it))
        .map(|it| it.name.text.as_str())
        .collect()
}

fn operations(tree: &Tree) -> impl Iterator<Item = &Operation> {
    tree.blocks.iter().flat_map(|it| &it.operations)
}

fn about_stores(tree: &Tree) -> Vec<Vec<String>> {
    let stores = blocks(tree, Kind::Store, |_| true);
    let is_store: BTreeSet<&str> = stores.iter().copied().collect();
    let (mut updated, mut valued, mut sums, mut views) =
        (Vec::new(), Vec::new(), Vec::new(), Vec::new());
    let mut copied = blocks(tree, Kind::Store, |it| it.settings.optional(keys::REPLICAS) > Some(1));
    let replicated = copied.clone();
    let mut has_leader = tree.blocks.iter().any(|it| it.settings.find(keys::LEADER).is_some());
    for operation in operations(tree) {
        let (mut read, mut changed) = (Vec::new(), Vec::new());
        for step in operation.all_steps() {
            has_leader |= matches!(step.act, Act::Lease(..));
            for request in step.act.requests() {
                let store = request.block().text.as_str();
                match request {
                    _ if !is_store.contains(store) => {}
                    Request::Read(..) => {
                        read.push(store);
                        copied.extend(
                            matches!(step.act, Act::Call { via: Some(_), .. }).then_some(store),
                        );
                    }
                    Request::Write(Write { value, .. }) => {
                        updated.extend(read.contains(&store).then_some(store));
                        changed.extend(value.is_some().then_some(store));
                        let event = operation.broker.iter().filter(|_| value.is_some());
                        views.extend(event.map(|it| {
                            format!("{store} follows {}.{} within 5s", it.text, operation.name.text)
                        }));
                    }
                    _ => {}
                }
            }
        }
        if changed.len() > 1 {
            sums.push(format!(
                "sum of {} is constant",
                distinct(changed.iter().copied()).join(" and ")
            ));
        }
        valued.append(&mut changed);
    }
    vec![
        each(stores.into_iter().filter(|_| has_leader), "no old leader overwrites _"),
        each(copied.iter().copied(), "own writes are read from _"),
        each(updated, "no lost update in _"),
        each(replicated, "acknowledged writes stay in _"),
        each(copied, "reads from _ are at most 1s stale"),
        each(valued, "_ >= 0"),
        sums,
        views,
    ]
}

fn about_facts(tree: &Tree) -> Vec<Vec<String>> {
    let facts = graph::facts(tree);
    let pairs = |ordered: bool, form: fn(&str, &str) -> String| {
        let all = (0..facts.len()).flat_map(|a| (0..facts.len()).map(move |b| (a, b)));
        let all = all.filter(|(a, b)| a < b || (ordered && a > b));
        all.map(|(a, b)| form(facts[a], facts[b])).take(OFFERED + tree.promises.len()).collect()
    };
    let consumers = operations(tree).filter(|it| it.broker.is_some());
    let consumed = consumers
        .flat_map(Operation::all_steps)
        .flat_map(|it| it.facts())
        .map(|it| it.text.as_str());
    let consumed: Vec<&str> = consumed.collect();
    vec![
        each(facts.iter().copied(), "_ at most once"),
        each(consumed.iter().copied(), "_ exactly once"),
        each(consumed, "_ in order for each key"),
        pairs(true, |a, b| format!("{a} => {b} within 5s")),
        pairs(false, |a, b| format!("{a} = {b} within 5s")),
        pairs(false, |a, b| format!("never {a} and {b}")),
    ]
}

fn about_requests(tree: &Tree) -> Vec<Vec<String>> {
    let loads = || blocks(tree, Kind::Load, |_| true);
    let brokers = operations(tree).filter_map(|it| Some(it.broker.as_ref()?.text.as_str()));
    vec![
        each(loads(), "_ answered within 1s for 99%"),
        each(loads(), "99.9% of _ succeed"),
        each(loads(), "p99 of _ < 300ms"),
        each(loads(), "RTO of _ < 20s"),
        each(brokers, "lag of _ < 5s"),
        each(blocks(tree, Kind::Service, |_| true), "queue of _ < 50"),
        vec!["recovers within 5s".into()],
    ]
}
