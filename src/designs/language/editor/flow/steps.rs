//! Adds, moves and removes steps.

use kernel::action::Ppm;

use super::shape::is_vacant;
use super::{address, reading};
use crate::editor::operations::{
    call, call_operation, called_operation, delay, ensure_operation, serves_requests, work,
};
use crate::editor::{Done, find, free_name, graph, mix};
use crate::flow::{Access, NewStep, OperationId, RequestId, StepId};
use crate::text::tree::{
    Act, Condition, Expression, Fact, Name, Request, Row, Step, Tree, Verb, Write,
};

/// The ends of a block's operations in a request, or in all requests. There is at least one: a block that no request
/// reaches has that of its first operation.
pub fn ends(tree: &mut Tree, block: usize, request: Option<&RequestId>) -> Done<Vec<StepId>> {
    ensure_operation(tree, block);
    let block = &tree.blocks[block];
    let name = &block.name.text;

    let mut flows = reading::flows(tree);
    flows.sort_by_key(|flow| flow.share.0 == 0);
    let has_traffic = flows.iter().any(|flow| flow.reaches(name));
    if let Some(request) = request.filter(|chosen| !block.kind.is_load() || chosen.load == *name) {
        flows.retain(|flow| flow.id == *request);
        let chosen = flows.first().ok_or(mix::UNKNOWN)?;
        if has_traffic && !chosen.reaches(name) {
            return Err(format!(
                "{} does not reach {name}: choose another request, or call {name} first",
                chosen.name
            ));
        }
    }

    let all = flows.into_iter().flat_map(|flow| flow.handlers).map(|handler| handler.end);
    let mut ends: Vec<StepId> = all.filter(|end| end.operation.block == *name).collect();
    if ends.is_empty() {
        let first = block.operations.iter().position(serves_requests).unwrap_or(0);
        ends.push(address::end(tree, &OperationId::of(block, first).start()));
    }
    Ok(ends)
}

pub fn add(tree: &mut Tree, at: &StepId, new: &NewStep) -> Done {
    let step = make(tree, &at.operation, new)?;
    insert(tree, at, step)
}

/// A new step for an operation. A service that it calls gets an operation if it has none.
pub fn make(tree: &mut Tree, caller: &OperationId, new: &NewStep) -> Done<Step> {
    let row = |block: &str| Row { block: Name::new(block), key: None };
    Ok(match new {
        NewStep::Work => work(5),
        NewStep::Wait => Step::new(Act::Wait(delay(100))),
        NewStep::Effect => {
            let facts = graph::facts(tree);
            effect(&free_name("done", &|name| facts.contains(&name))?)
        }
        NewStep::Reject => {
            Step { guard: Some(Condition::Chance(Ppm(mix::PER_CENT))), ..Step::new(Act::Reject) }
        }
        NewStep::Call(block) => call_operation(&Name::new(block), &callee(tree, caller, block)?),
        NewStep::Row(access, block) => call(request(*access, row(block)), None),
        NewStep::Invalidate(cache) => call(Request::Invalidate(row(cache)), None),
    })
}

pub fn effect(name: &str) -> Step {
    Step::new(Act::Fact(Fact { name: Name::new(name), amount: None }))
}

pub fn request(access: Access, row: Row) -> Request {
    match access {
        Access::Read => Request::Read(row, None),
        Access::Lock => Request::Lock { row, shared: false },
        Access::Change(verb) => {
            let value = (verb == Verb::Add).then(|| Expression::number(1));
            Request::Write(Write { value, ..Write::new(verb, row) })
        }
    }
}

/// The first operation of a block that closes no cycle. If all do, the check of the design names the cycle.
fn callee(tree: &mut Tree, caller: &OperationId, block: &str) -> Done<String> {
    let first = called_operation(tree, find(tree, block)?);
    let offered = graph::operations(tree).remove(block).unwrap_or_default();
    let waiting = graph::waiting_for(tree, (&caller.block, &caller.name));
    let is_probe = |name: &str| {
        let mut declared =
            tree.with_backends(block).into_iter().flat_map(|block| &block.operations);
        declared.any(|own| own.name.text == name && !serves_requests(own))
    };
    let fits = |name: &&String| !waiting.contains(&(block, name.as_str())) && !is_probe(name);
    Ok(offered.iter().find(fits).cloned().unwrap_or(first))
}

pub fn insert(tree: &mut Tree, at: &StepId, step: Step) -> Done {
    let steps = address::list_mut(tree, at)?;
    if is_vacant(steps) {
        steps.clear();
    }
    steps.insert(at.index.min(steps.len()), step);
    Ok(())
}

/// Removes a step and returns it. The other alternatives of a mix take over the share of one.
pub fn take(tree: &mut Tree, id: &StepId) -> Done<Step> {
    let run = mix::around(address::list(tree, id), id.index);
    let step = lift(tree, id)?;
    if run.len() > 1 {
        mix::divide(&mut address::list_mut(tree, id)?[run.start..run.end - 1], Ppm::ONE.0);
    }
    Ok(step)
}

fn lift(tree: &mut Tree, id: &StepId) -> Done<Step> {
    address::step(tree, id)?;
    let steps = address::list_mut(tree, id)?;
    let step = steps.remove(id.index);
    // Only an `else` can be left out.
    if steps.is_empty() && !id.within.last().is_some_and(|body| body.is_else) {
        steps.push(Step::new(Act::Skip));
    }
    Ok(step)
}

pub fn relocate(tree: &mut Tree, id: &StepId, to: &StepId) -> Done {
    if id.operation != to.operation {
        return Err("A step can only be moved within its operation".into());
    }

    // Lifting the step shifts what comes after it in its list.
    let mut to = to.clone();
    if to.within.starts_with(&id.within) {
        let index = match to.within.get_mut(id.within.len()) {
            Some(body) if body.step == id.index => {
                return Err("A step cannot be moved into itself".into());
            }
            Some(body) => &mut body.step,
            None => &mut to.index,
        };
        *index -= usize::from(*index > id.index);
    }
    let step = lift(tree, id)?;
    insert(tree, &to, step)
}
