//! Changes what a block does.

use kernel::dist::Latency;
use kernel::time::Duration;

use super::{Done, graph, read};
use crate::keys;
use crate::quantity::Delay;
use crate::text::settings::Settings;
use crate::text::tables;
use crate::text::tree::{Act, Block, Call, Comments, Kind, Name, Operation, Request, Step, Tree};

/// An operation without settings.
pub fn new_operation(broker: Option<Name>, name: &str, steps: Vec<Step>) -> Operation {
    let settings = Settings::none(tables::OPERATION);
    Operation { broker, name: Name::new(name), settings, steps, comments: Comments::default() }
}

/// Whether an operation handles requests or events, and is not part of the life of its process.
pub fn serves_requests(operation: &Operation) -> bool {
    !operation.settings.flag(keys::STARTUP) && !operation.settings.flag(keys::LIVENESS)
}

/// The only operation of a service that nothing calls yet.
pub fn unused_operation(tree: &mut Tree, service: usize) -> Option<&mut Operation> {
    let is_unused =
        tree.blocks[service].kind == Kind::Service && graph::callers(tree, service).is_empty();
    match &mut tree.blocks[service].operations[..] {
        [only] if is_unused && serves_requests(only) => Some(only),
        _ => None,
    }
}

/// A step that calls an operation, or publishes an event.
pub fn call_operation(block: &Name, operation: &str) -> Step {
    let called = Call { block: block.clone(), operation: Name::new(operation), with: None };
    call(Request::Operation(called), None)
}

/// A step of work for this many milliseconds.
pub fn work(millis: u64) -> Step {
    Step::new(Act::Work(delay(millis)))
}

pub fn delay(millis: u64) -> Delay {
    Delay::Latency(Latency::Fixed(Duration::millis(millis)))
}

pub fn call(request: Request, via: Option<Name>) -> Step {
    Step::new(Act::Call { into: None, requests: vec![request], via, undo: None })
}

/// The name of the first operation or event of a block, or that of a new one.
pub fn first_operation(tree: &mut Tree, block: usize) -> String {
    let known = graph::operations(tree).remove(&tree.blocks[block].name.text);
    let new = if tree.blocks[block].kind == Kind::Broker { "sent" } else { "ask" };
    known.into_iter().flatten().next().unwrap_or(new.into())
}

/// The same, and a service that lacks it gets it.
pub fn called_operation(tree: &mut Tree, block: usize) -> String {
    let name = first_operation(tree, block);
    let Block { kind, operations, .. } = &mut tree.blocks[block];
    if *kind == Kind::Service && operations.iter().all(|it| it.broker.is_some()) {
        operations.push(new_operation(None, &name, vec![work(5)]));
    }
    name
}

/// Gives a block without operations an empty one.
pub fn ensure_operation(tree: &mut Tree, block: usize) {
    if tree.blocks[block].operations.is_empty() {
        let name = if tree.blocks[block].kind.is_load() {
            String::new()
        } else {
            first_operation(tree, block)
        };
        tree.blocks[block].operations.push(new_operation(None, &name, Vec::new()));
    }
}

/// Reads a text as the operations of a block. Comments at its end stay with the last one.
fn read_operations(block: &Block, text: &str) -> Done<Vec<Operation>> {
    let arrivals = if block.kind.is_load() { "once" } else { "" };
    let head = format!("{} {} {arrivals}", block.kind.keyword(), block.name.text);
    let lines: Vec<&str> = [head.as_str()].into_iter().chain(text.lines()).collect();
    let Tree { regions, distances, mut blocks, edges, promises, comments, .. } = read(&lines)?;
    if regions.len() + distances.len() + blocks.len() + edges.len() + promises.len() > 1 {
        return Err("Write only operations here, which begin with “on” or “do”".into());
    }
    let mut operations = blocks.pop().map(|it| it.operations).unwrap_or_default();
    if let Some(last) = operations.last_mut() {
        last.comments.above.extend(comments);
    }
    Ok(operations)
}

/// Replaces the operations of a block. One that has a new name in the place of an old one is called by it.
pub fn replace(tree: &mut Tree, index: usize, text: &str) -> Done {
    let new = read_operations(&tree.blocks[index], text)?;
    install(tree, index, new);
    Ok(())
}

/// The same with operations that have been read.
pub fn install(tree: &mut Tree, index: usize, new: Vec<Operation>) {
    let block = &mut tree.blocks[index];
    let called = |it: &Operation| {
        (it.broker.as_ref().unwrap_or(&block.name).text.clone(), it.name.text.clone())
    };
    let [before, after] =
        [&block.operations, &new].map(|it| it.iter().map(called).collect::<Vec<_>>());
    block.operations = new;
    for (old, new) in
        before.iter().zip(&after).filter(|it| !after.contains(it.0) && !before.contains(it.1))
    {
        let passes_it_on = |block: &&Block| {
            let behind = tree.with_backends(&block.name.text);
            behind.iter().skip(1).any(|backend| backend.name.text == old.0)
                && tree.backend_for(block, &old.1).is_none()
        };
        let balancers: Vec<String> =
            tree.blocks.iter().filter(passes_it_on).map(|block| block.name.text.clone()).collect();
        tree.references(&mut |block, operation| {
            let Some(operation) = operation.filter(|name| name.text == old.1) else { return };
            if block.text == old.0 {
                (block.text, operation.text) = new.clone();
            } else if balancers.contains(&block.text) {
                operation.text.clone_from(&new.1);
            }
        });
    }
    graph::prune_edges(tree);
}
