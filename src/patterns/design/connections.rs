//! Changes of the calls between the blocks of a design, for its editor.

use crate::blueprint::{Act, Block, BlockKind, Blueprint, Operation, Promise, Step, Target};
use crate::editor::{LITTLE, WORK};
use crate::parse::{always, work};

/// Adds a call, to the first operation of the calling block.
pub fn connect(design: &mut Blueprint, from: usize, to: usize) -> Result<(), String> {
    use BlockKind::{Broker, Cache, External, Load, Service, Store};
    let names = [from, to].map(|it| design.blocks[it].name.clone());
    let [caller, called] = &names;
    if from == to {
        return Err(format!("{caller} cannot call itself"));
    }
    match (design.blocks[from].kind, design.blocks[to].kind) {
        (_, Load(_)) => return Err(format!("{called} is a load, and takes no calls")),
        (Broker(latency), Service) => {
            let events = &mut design.blocks[from].operations;
            if events.is_empty() {
                events.push(work("sent", latency, None));
            }
            let name = format!("{caller}.{}", events[0].name);
            design.blocks[to].operations.push(Operation { name, steps: vec![always(WORK)] });
        }
        (Store(..), Broker(_)) => {
            let event = operation_of(design, to);
            design.blocks[from].operations[1].steps.push(always(Act::Post(vec![event])));
        }
        (Load(_) | Service, Cache { .. }) => {
            let stores: Vec<bool> =
                design.blocks.iter().map(|it| matches!(it.kind, Store(..))).collect();
            let get = Target { block: to as u8, operation: 0, edge: 0 };
            let cache = Some((get, Target { operation: 1, ..get }));
            // It answers reads of a store rather than other calls. What is only written is read as well
            // from now on.
            for (stored, writes) in [(true, false), (true, true), (false, false)] {
                for steps in design.blocks[from].operations.iter_mut().map(|it| &mut it.steps) {
                    let called = |step: &Step| match &step.act {
                        Act::Call(targets) if step.cache.is_none() => {
                            let [target] = targets[..] else { return None };
                            let is_stored = stores[usize::from(target.block)];
                            let kind = (is_stored, is_stored && target.operation > 0);
                            (kind == (stored, writes)).then_some(target)
                        }
                        _ => None,
                    };
                    let found =
                        steps.iter().enumerate().find_map(|(at, it)| Some((at, called(it)?)));
                    let Some((at, target)) = found else { continue };
                    if writes {
                        let read = Target { operation: 0, ..target };
                        steps.insert(at, always(Act::Call(vec![read])));
                    }
                    steps[at].cache = cache;
                    return Ok(());
                }
            }
            return Err(format!("{caller} makes no call that {called} could answer"));
        }
        (Load(_) | Service, Service | Store(..) | External(..) | Broker(_)) => {
            let target = operation_of(design, to);
            let load = design.blocks[from].is_load();
            let operations = &mut design.blocks[from].operations;
            if operations.is_empty() {
                let name = if load { "" } else { "ask" }.into();
                operations.push(Operation { name, steps: Vec::new() });
            }
            operations[0].steps.push(always(Act::Call(vec![target])));
        }
        (Store(..) | External(..) | Cache { .. } | Broker(_), _) => {
            return Err(format!(
                "{caller} does not call {called}: only services and loads make calls"
            ));
        }
    }
    Ok(())
}

/// The operation of a block that others call: its first one, which is added if there is none. Stores are
/// written to.
fn operation_of(design: &mut Blueprint, block: usize) -> Target {
    let Block { kind, operations, .. } = &mut design.blocks[block];
    let index = match kind {
        BlockKind::Store(..) => Some(1),
        _ => operations.iter().position(|it| !it.name.contains('.')),
    };
    let index = index.unwrap_or_else(|| {
        let name = match kind {
            BlockKind::Broker(_) => "sent",
            _ => "ask",
        };
        operations.push(Operation { name: name.into(), steps: vec![always(WORK)] });
        operations.len() - 1
    });
    Target { block: block as u8, operation: index as u8, edge: 0 }
}

/// Removes all calls from a block to another.
pub fn disconnect(design: &mut Blueprint, from: usize, to: usize) -> Result<(), String> {
    let called = format!("{}.", design.blocks[to].name);
    let caller = format!("{}.", design.blocks[from].name);
    // A service no longer receives the events of a broker.
    design.blocks[to].operations.retain(|it| !it.name.starts_with(&caller));
    let block = &mut design.blocks[from];
    let is_load = block.is_load();
    let here = |target: &Target| usize::from(target.block) == to;
    for operation in &mut block.operations {
        for step in &mut operation.steps {
            step.undo = step.undo.filter(|it| !here(it));
            step.cache = step.cache.filter(|(it, _)| !here(it));
            if let Act::Call(targets) | Act::Post(targets) = &mut step.act {
                targets.retain(|it| !here(it));
            }
        }
        let empty = |act: &Act| matches!(act, Act::Call(it) | Act::Post(it) if it.is_empty());
        operation.steps.retain(|step| !empty(&step.act));
        if operation.steps.is_empty() {
            if is_load {
                let (caller, called) = (caller.trim_end_matches('.'), called.trim_end_matches('.'));
                return Err(format!(
                    "{caller} only asks {called}: connect it to another block first"
                ));
            }
            operation.steps.push(always(LITTLE));
        }
    }
    design.edges.retain(|it| (usize::from(it.from), usize::from(it.to)) != (from, to));
    Ok(())
}

/// Removes a block, everything that calls it, and the promises that nothing can keep without it.
pub fn remove(design: &mut Blueprint, gone: usize) -> Result<(), String> {
    for other in (0..design.blocks.len()).filter(|other| *other != gone) {
        disconnect(design, other, gone)?;
        if matches!(design.blocks[gone].kind, BlockKind::Broker(_)) {
            disconnect(design, gone, other)?;
        }
    }
    design.blocks.remove(gone);
    design.edges.retain(|it| ![it.from, it.to].contains(&(gone as u8)));
    let follow = |index: &mut u8| *index -= u8::from(usize::from(*index) > gone);
    for edge in &mut design.edges {
        follow(&mut edge.from);
        follow(&mut edge.to);
    }
    let mut facts = Vec::new();
    let operations = design.blocks.iter_mut().flat_map(|block| &mut block.operations);
    for step in operations.flat_map(|operation| &mut operation.steps) {
        targets(step).into_iter().for_each(|it| follow(&mut it.block));
        if let Act::Fact(fact, _) = step.act {
            facts.push(fact);
        }
    }
    let is_known = |promise: &Promise| match promise {
        Promise::Once(a) => facts.contains(a),
        Promise::Leads(a, b, _) | Promise::Equal(a, b, _) | Promise::Never(a, b) => {
            facts.contains(a) && facts.contains(b)
        }
        Promise::Answered(block, ..) | Promise::OwnWrites(block) | Promise::NoOldLeader(block) => {
            usize::from(*block) != gone
        }
    };
    design.promises.retain(is_known);
    for promise in &mut design.promises {
        if let Promise::Answered(block, ..)
        | Promise::OwnWrites(block)
        | Promise::NoOldLeader(block) = promise
        {
            follow(block);
        }
    }
    Ok(())
}

/// All operations that a step refers to.
fn targets(step: &mut Step) -> Vec<&mut Target> {
    let called = match &mut step.act {
        Act::Call(targets) | Act::Post(targets) => targets.as_mut_slice(),
        Act::Work(_)
        | Act::Fact(..)
        | Act::Insert
        | Act::Fence
        | Act::Replicate(_)
        | Act::Lock
        | Act::Hold
        | Act::Unlock
        | Act::Lookup
        | Act::Fill
        | Act::Fail => &mut [],
    };
    let cache = step.cache.iter_mut().flat_map(|(get, put)| [get, put]);
    called.iter_mut().chain(&mut step.undo).chain(cache).collect()
}

/// Calls the operations of a block by their new names, if they have some.
pub fn rename_operations(block: &str, old: &[String], new: &[String], lines: &mut [String]) {
    let names = |lines: &[String]| -> Vec<String> {
        // What a load does has no name.
        let name = |line: &String| {
            let name = line.strip_prefix("  on ").and_then(|it| it.split([' ', ':']).next());
            name.unwrap_or_default().to_string()
        };
        lines.iter().map(name).collect()
    };
    let (old, new) = (names(old), names(new));
    for (old, new) in old.iter().zip(&new).filter(|it| !new.contains(it.0) && !old.contains(it.1)) {
        // An event has the name of its broker, too.
        let called = |name: &str| match name.contains('.') {
            true => name.to_string(),
            false => format!("{block}.{name}"),
        };
        for line in lines.iter_mut() {
            let words = line.split_inclusive([' ', ';', ':', '=']).map(|word| {
                let name = word.trim_end_matches([' ', ';', ':', '=']);
                let rest = &word[name.len()..];
                if name == called(old) { called(new) + rest } else { word.to_string() }
            });
            *line = words.collect();
        }
    }
}
