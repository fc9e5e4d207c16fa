//! Removes blocks and edges, with everything that needs them.

use std::collections::BTreeSet;
use std::mem::take;

use super::operations::{delay, work};
use super::{Done, balancers, find, graph};
use crate::keys::{self, key_name};
use crate::text::tree::{
    Act, Block, Condition, Expression, Kind, Name, Operation, Request, Step, Tree, Verb,
};
use crate::text::walk::flatten;

/// The work of an operation that has lost all its steps.
const STAND_IN_MILLIS: u64 = 1;

pub fn is_stand_in(step: &Step) -> bool {
    step.comments.is_empty()
        && matches!(step.act, Act::Work(time) if time == delay(STAND_IN_MILLIS))
}

/// Removes all calls from a block to another.
pub fn disconnect(tree: &mut Tree, from: usize, to: usize) -> Done {
    let [from, to] = [from, to].map(|it| tree.blocks[it].name.text.clone());
    cut(tree, None, &|caller, called| caller == from && called == to)
}

/// Removes a block, and all calls from it and to it. The callers of a balancer call its backends instead, and a balancer
/// goes with its last backend.
pub fn remove(tree: &mut Tree, block: usize) -> Done {
    let gone = tree.blocks[block].name.text.clone();
    let backends = tree.blocks[block].backends();
    for outer in tree.blocks.iter_mut().filter(|_| !backends.is_empty()) {
        if outer.backends().iter().any(|backend| backend.text == gone) {
            backends.iter().try_for_each(|backend| balancers::add_backend(outer, &backend.text))?;
        }
    }

    let serves_only_it =
        |block: &Block| matches!(&block.backends()[..], [only] if only.text == gone);
    while let Some(balancer) = tree.blocks.iter().position(serves_only_it) {
        remove(tree, balancer)?;
    }

    balancers::bypass(tree, find(tree, &gone)?);
    cut(tree, Some(&gone), &|caller, called| caller == gone || called == gone)
}

pub fn remove_all(tree: &mut Tree, names: &[String]) -> Done {
    names.iter().try_for_each(|name| find(tree, name).map(drop))?;
    // A balancer may have gone with its backend.
    names.iter().try_for_each(|name| find(tree, name).map_or(Ok(()), |block| remove(tree, block)))
}

/// Whether the edge between two blocks is removed.
pub type IsCut<'a> = dyn Fn(&str, &str) -> bool + 'a;

/// Removes edges and perhaps a block, and the promises about what is gone.
fn cut(tree: &mut Tree, gone: Option<&str>, is_cut: &IsCut) -> Done {
    let unserved = cut_backends(tree, gone, is_cut)?;
    for block in &mut tree.blocks {
        let name = &block.name.text;
        let outbox = block.settings.optional(keys::OUTBOX);
        if outbox.is_some_and(|(broker, _)| is_cut(name, &broker.text)) {
            block.settings.remove(key_name::OUTBOX);
        }

        let is_unsubscribed = |operation: &Operation| {
            operation.broker.as_ref().is_some_and(|broker| is_cut(&broker.text, name))
        };
        block.operations.retain(|operation| !is_unsubscribed(operation));
        for operation in &mut block.operations {
            let (lost, assigned) = Default::default();
            Pruner { caller: name, is_cut, unserved: &unserved, lost, assigned }
                .operation(operation);
        }
    }
    graph::prune_edges(tree);
    let mut promises = take(&mut tree.promises);
    let facts: BTreeSet<&str> = graph::facts(tree).into_iter().collect();
    promises.retain_mut(|it| {
        let mut stays = it.claim.facts().iter().all(|fact| facts.contains(fact.text.as_str()));
        it.claim.references(&mut |block, _| stays &= Some(block.text.as_str()) != gone);
        stays
    });
    tree.promises = promises;
    Ok(())
}

/// An operation that a balancer can no longer pass on.
struct Unserved {
    balancer: String,
    operation: String,
}

/// Removes a block and the backends whose edges are cut.
fn cut_backends(tree: &mut Tree, gone: Option<&str>, is_cut: &IsCut) -> Done<Vec<Unserved>> {
    let mut offered = graph::operations(tree);
    tree.blocks.retain(|block| Some(block.name.text.as_str()) != gone);
    tree.blocks.iter_mut().try_for_each(|block| balancers::cut_backends(block, is_cut))?;

    let mut unserved = Vec::new();
    for balancer in tree.blocks.iter().filter(|block| block.kind == Kind::Balancer) {
        for operation in offered.remove(&balancer.name.text).unwrap_or_default() {
            if tree.backend_for(balancer, &operation).is_none() {
                unserved.push(Unserved { balancer: balancer.name.text.clone(), operation });
            }
        }
    }
    Ok(unserved)
}

/// Removes requests from one operation, and the uses of variables that have lost their value. Where a condition
/// has such a variable, the path stays on which the operation goes on.
struct Pruner<'a> {
    caller: &'a str,
    is_cut: &'a IsCut<'a>,
    unserved: &'a [Unserved],
    /// The variables of removed steps.
    lost: BTreeSet<String>,
    /// The variables of the steps that stay, so far.
    assigned: BTreeSet<String>,
}

fn is_empty(steps: &[Step]) -> bool {
    flatten(steps).iter().all(|step| matches!(step.act, Act::Skip | Act::Alternative(..)))
}

/// The variable that a step assigns.
pub fn variable(step: &Step) -> Option<String> {
    match &step.act {
        Act::Call { into: Some(name), .. } | Act::Assign(name, _) => Some(name.text.clone()),
        _ => None,
    }
}

impl Pruner<'_> {
    /// An operation that loses all its steps still takes a moment, so that users who wait for it let time pass.
    fn operation(mut self, operation: &mut Operation) {
        let was_empty = is_empty(&operation.steps);
        operation.steps = self.steps(take(&mut operation.steps));
        if operation.steps.is_empty() || is_empty(&operation.steps) && !was_empty {
            operation.steps = vec![work(STAND_IN_MILLIS)];
        }
    }

    fn steps(&mut self, steps: Vec<Step>) -> Vec<Step> {
        steps.into_iter().flat_map(|step| self.step(step)).collect()
    }

    /// What remains of a step.
    fn step(&mut self, mut step: Step) -> Vec<Step> {
        let is_unguarded = step.guard.take_if(|it| self.is_undecided(it)).is_some();
        let mut stays = !(is_unguarded && step.ends_operation());
        match &mut step.act {
            Act::Call { requests, via, undo, .. } => {
                // `read db via cache` becomes `read cache` when it loses its store.
                if let [Request::Read(row, source)] = &mut requests[..]
                    && let Some(cache) = via.take_if(|_| self.cuts(&row.block))
                {
                    row.block = cache;
                    *source = None;
                }
                requests.retain_mut(|it| self.request(it));
                via.take_if(|cache| self.cuts(cache));
                undo.take_if(|it| !self.request(it));
                stays = !requests.is_empty();
            }
            Act::Send(request) => stays = self.request(request),
            Act::Unlock(store) => stays = !self.cuts(store),
            Act::Assign(_, value) => stays = !self.is_lost(value),
            Act::Fact(fact) => self.clear(&mut fact.amount),
            Act::Return(value) => self.clear(value),
            Act::If(condition, body, otherwise) if self.is_undecided(condition) => {
                if body.last().is_some_and(Step::ends_operation) {
                    std::mem::swap(body, otherwise);
                }
                self.forget(otherwise);
                return self.steps(take(body));
            }
            Act::If(_, body, otherwise) => {
                (*body, *otherwise) = (self.steps(take(body)), self.steps(take(otherwise)));
                stays = !body.is_empty() || !otherwise.is_empty();
                if body.is_empty() {
                    body.push(Step::new(Act::Skip));
                }
            }
            // The other alternatives keep their shares.
            Act::Alternative(_, body) => {
                *body = self.steps(take(body));
                if body.is_empty() {
                    body.push(Step::new(Act::Skip));
                }
            }
            Act::Try(body, otherwise) => {
                *body = self.steps(take(body));
                stays = !body.is_empty();
                if stays {
                    *otherwise = self.steps(take(otherwise));
                }
            }
            Act::Lease(row, _, body) => {
                self.clear(&mut row.key);
                *body = self.steps(take(body));
                if self.cuts(&row.block) {
                    return take(body);
                }
                stays = !body.is_empty();
            }
            Act::Sweep(sweep, body) => {
                *body = self.steps(take(body));
                stays = !body.is_empty() && !self.cuts(&sweep.store);
            }
            Act::Repeat(_, body) | Act::Transaction(_, body) => {
                *body = self.steps(take(body));
                stays = !body.is_empty();
            }
            Act::Work(_) | Act::Wait(_) | Act::Fail | Act::Reject | Act::Crash | Act::Skip => {}
        }
        if !stays {
            self.forget(&[step]);
            return Vec::new();
        }
        self.assigned.extend(variable(&step));
        vec![step]
    }

    /// Removes the parts of a request that need what is gone, and says whether the request stays.
    fn request(&mut self, request: &mut Request) -> bool {
        match request {
            Request::Operation(call) | Request::Broadcast(call) => {
                let is_called = |unserved: &Unserved| {
                    unserved.balancer == call.block.text
                        && unserved.operation == call.operation.text
                };
                if self.unserved.iter().any(is_called) {
                    return false;
                }
                self.clear(&mut call.with);
            }
            Request::Read(row, _) | Request::Lock { row, .. } | Request::Invalidate(row) => {
                self.clear(&mut row.key)
            }
            Request::Scan(..) | Request::LockTable(_) => {}
            Request::Write(write) => {
                write.through.take_if(|cache| self.cuts(cache));
                write.publish.take_if(|it| (self.is_cut)(&write.row.block.text, &it.block.text));
                write.publish.iter_mut().for_each(|it| self.clear(&mut it.with));
                write.fact.iter_mut().for_each(|it| self.clear(&mut it.amount));
                self.clear(&mut write.row.key);
                self.clear(&mut write.value);
                if write.verb == Verb::Add {
                    write.value.get_or_insert(Expression::number(1));
                }
            }
        }
        !self.cuts(request.block())
    }

    /// Whether a block is no longer called.
    fn cuts(&self, block: &Name) -> bool {
        (self.is_cut)(self.caller, &block.text)
    }

    /// Notes the variables of removed steps.
    fn forget(&mut self, steps: &[Step]) {
        self.lost.extend(flatten(steps).into_iter().filter_map(variable));
    }

    fn is_lost(&self, value: &Expression) -> bool {
        value
            .variables
            .iter()
            .any(|(_, it)| self.lost.contains(&it.text) && !self.assigned.contains(&it.text))
    }

    fn is_undecided(&self, condition: &Condition) -> bool {
        match condition {
            Condition::Compare(a, _, b) => self.is_lost(a) || self.is_lost(b),
            Condition::AnyOf(parts) => parts.iter().flatten().any(|it| self.is_undecided(it)),
            Condition::Chance(_) | Condition::Share(_) => false,
        }
    }

    fn clear(&self, value: &mut Option<Expression>) {
        value.take_if(|it| self.is_lost(it));
    }
}
