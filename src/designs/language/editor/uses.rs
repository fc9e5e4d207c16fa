//! Which operations of a caller use an edge, and for a store whether they read or write.

use std::collections::BTreeSet;

use pattern::macros::choices;

use super::connect::{call, call_operation, called_operation, unused_operation};
use super::operations::extend;
use super::{Done, caches, graph, remove};
use crate::text::tree::{Act, Block, Kind, Name, Operation, Request, Row, Tree, Verb, Write};

choices! {
    /// What an operation does with a block.
    pub enum Use {
        /// Nothing.
        Unused = "none";
        /// It calls it, or publishes to it.
        Call = "call";
        /// It reads a row.
        Read = "read";
        /// It writes a row.
        Write = "write";
        /// It reads a row, and then writes it.
        Both = "both";
    }
}

/// Whether an operation handles requests or events, and is not part of the life of its process.
pub fn serves_requests(operation: &Operation) -> bool {
    !operation.settings.flag("startup") && !operation.settings.flag("liveness")
}

/// Each operation of a service, with its use of another block.
pub fn entries(caller: &Block, called: &Block) -> Option<Vec<String>> {
    let has_choice = called.kind == Kind::Store || caller.operations.len() > 1;
    let entry = |operation: &Operation| {
        format!("{}={}", operation.name.text, Use::WORDS[use_of(operation, called) as usize])
    };
    (caller.kind == Kind::Service && called.kind != Kind::Cache && has_choice)
        .then(|| caller.operations.iter().map(entry).collect())
}

/// Adds the usual steps of a new edge.
pub fn connect(tree: &mut Tree, from: usize, to: usize) {
    let operations = tree.blocks[from].operations.clone();
    let mut serving: Vec<usize> =
        (0..operations.len()).filter(|index| serves_requests(&operations[*index])).collect();
    if serving.is_empty() {
        serving.push(0);
    }

    // Until an operation writes, the last one is taken to change something.
    let writes = |index: &usize| {
        operations[*index].all_steps().iter().any(|step| step.act.writes().next().is_some())
    };
    let mut changing: Vec<usize> = serving.iter().copied().filter(writes).collect();
    if changing.is_empty() {
        changing.extend(serving.last());
    }

    let names = serving.iter().map(|index| operations[*index].name.text.as_str());
    mirror(tree, to, &graph::distinct(names));

    let mut has_edge = false;
    for &index in &serving {
        let wanted = match (tree.blocks[to].kind, changing.contains(&index)) {
            (Kind::Store, true) => Use::Write,
            (Kind::Store, false) => Use::Read,
            (Kind::Broker | Kind::External, false) => Use::Unused,
            _ if callee(tree, from, index, to).is_none() => Use::Unused,
            _ => Use::Call,
        };
        has_edge |= wanted != Use::Unused;
        add(tree, from, index, to, wanted);
    }

    // If this call closes a cycle too, the check of the design names that.
    if !has_edge {
        add(tree, from, serving[0], to, Use::Call);
    }
}

/// What an operation can call at another block without closing a cycle: the operation of the same name, or else the first.
fn callee(tree: &mut Tree, from: usize, index: usize, to: usize) -> Option<String> {
    let first = called_operation(tree, to);
    let offered = graph::operations(tree).remove(&tree.blocks[to].name.text).unwrap_or_default();
    let (caller, called) = (&tree.blocks[from], tree.blocks[to].name.text.as_str());
    let own = &caller.operations[index];

    // Nothing waits for the consumer of an event.
    let waiting = match own.broker {
        Some(_) => BTreeSet::new(),
        None => graph::waiting_for(tree, (&caller.name.text, &own.name.text)),
    };
    let namesake = offered.into_iter().find(|name| *name == own.name.text);
    namesake.into_iter().chain([first]).find(|name| !waiting.contains(&(called, name.as_str())))
}

/// Replaces what one operation does with a block.
pub fn set(tree: &mut Tree, from: usize, index: usize, to: usize, word: &str) -> Done {
    let called = tree.blocks[to].clone();
    let fits = |wanted: &Use| {
        *wanted == Use::Unused || (*wanted == Use::Call) != (called.kind == Kind::Store)
    };
    let wanted = Use::WORDS.iter().position(|known| *known == word).map(|at| Use::ALL[at]);
    let wanted = wanted.filter(fits);
    let wanted = wanted.ok_or_else(|| format!("“{word}” does not fit {}", called.name.text))?;
    let operation = tree.blocks[from].operations.get_mut(index);
    let operation = operation.ok_or("There is no such operation any more")?;

    let missing = match (use_of(operation, &called), wanted) {
        (current, _) if current == wanted => Use::Unused,
        (Use::Read, Use::Both) => Use::Write,
        _ => {
            remove::drop_calls(operation, &called.name.text);
            wanted
        }
    };
    add(tree, from, index, to, missing);
    graph::prune_edges(tree);
    Ok(())
}

/// Gives a service that does nothing yet the operations of its first caller, so that reads and writes stay apart behind it.
fn mirror(tree: &mut Tree, service: usize, names: &[&str]) {
    if names.len() < 2 {
        return;
    }
    called_operation(tree, service);
    let Some(only) = unused_operation(tree, service).cloned() else { return };

    if only.steps.iter().all(|step| matches!(step.act, Act::Work(_))) {
        let named = |name: &&str| Operation { name: Name::new(name), ..only.clone() };
        tree.blocks[service].operations = names.iter().map(named).collect();
    }
}

fn add(tree: &mut Tree, from: usize, index: usize, to: usize, wanted: Use) {
    let called = tree.blocks[to].name.clone();
    let mut steps = tree.blocks[from].operations[index].steps.clone();
    let row = || Row { block: called.clone(), key: None };

    let mut new = Vec::new();
    match wanted {
        Use::Unused => {}
        Use::Call => {
            let operation =
                callee(tree, from, index, to).unwrap_or_else(|| called_operation(tree, to));
            new.push(call_operation(&called, &operation));
        }
        Use::Read | Use::Write | Use::Both => {
            let is_read = caches::fill_from(tree, &mut steps, &called);
            if wanted != Use::Write && !is_read {
                new.push(call(Request::Read(row(), None), None));
            }
            if wanted != Use::Read {
                new.push(call(Request::Write(Write::new(Verb::Write, row())), None));
            }
        }
    }

    extend(&mut steps, new);
    tree.blocks[from].operations[index].steps = steps;
}

fn use_of(operation: &Operation, called: &Block) -> Use {
    let requests = operation.all_steps().into_iter().flat_map(|step| step.act.requests());
    let (writes, others): (Vec<&Request>, Vec<&Request>) = requests
        .filter(|request| request.block().text == called.name.text)
        .partition(|request| matches!(request, Request::Write(_)));

    match (others.is_empty(), writes.is_empty()) {
        (true, true) => Use::Unused,
        _ if called.kind != Kind::Store => Use::Call,
        (false, true) => Use::Read,
        (true, false) => Use::Write,
        (false, false) => Use::Both,
    }
}
