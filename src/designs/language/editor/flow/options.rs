//! Sets the picked values of a step.

use kernel::time::Duration;

use super::shape::{Shape, UNFIT, call_of, change_request, change_write, core_mut, plain_requests};
use super::{address, effects, steps};
use crate::editor::operations::{call, first_operation};
use crate::editor::{Done, find, free_name, sweeper};
use crate::flow::{Access, Fallback, NewStep, StepId, StepOption};
use crate::keys;
use crate::text::print;
use crate::text::tree::{
    Act, Call, Comparison, Condition, Expression, Isolation, Kind, Name, Request, Step, Tree, Verb,
};
use crate::text::walk::flatten;

/// The age and the period of a new sweeper. Two of them fit into the deadline of a new promise.
const SWEEP_AGE: Duration = Duration::secs(1);

pub fn set(tree: &mut Tree, id: &StepId, option: &StepOption) -> Done {
    let old = &address::step_mut(tree, id)?.clone();
    let request = Shape::of(old).request(tree).ok_or(UNFIT);
    match option {
        StepOption::Access(access) => set_access(tree, id, request?, *access),
        StepOption::Locked(is_locked) => match (lock_before(tree, id), is_locked) {
            (Some(lock), false) => steps::take(tree, &lock).map(drop),
            (None, true) => {
                let lock = steps::request(Access::Lock, request?.row().ok_or(UNFIT)?.clone());
                steps::insert(tree, id, call(lock, None))
            }
            _ => Ok(()),
        },
        StepOption::IfUnchanged(is_on) => {
            change_write(tree, id, &|write| write.if_unchanged = *is_on)
        }
        StepOption::Transaction(level) => match &mut address::step_mut(tree, id)?.act {
            Act::Transaction(old, _) => {
                *old = *level;
                Ok(())
            }
            _ => begin_transaction(tree, id, &request?.block().text, *level),
        },
        StepOption::NoTransaction => match &old.act {
            Act::Transaction(_, body) => replace(tree, id, body.clone()),
            _ => Err(UNFIT.into()),
        },
        StepOption::RejectIfZero(is_zero) => add_check(tree, id, *is_zero),
        StepOption::Fallback(fallback) => set_fallback(tree, id, old, fallback),
        StepOption::Cache(cache) => {
            let cache = cache.as_deref().map(Name::new);
            match (request?, &mut core_mut(tree, id)?.act) {
                (Request::Write(_), _) => {
                    change_write(tree, id, &|write| write.through.clone_from(&cache))?
                }
                (_, Act::Call { via, .. }) => *via = cache,
                _ => return Err(UNFIT.into()),
            }
            Ok(())
        }
        StepOption::Awaited(is_awaited) => {
            let request =
                request.ok().filter(|_| can_be_sent(Shape::of(old))).ok_or(UNFIT)?.clone();
            core_mut(tree, id)?.act =
                if *is_awaited { call(request, None).act } else { Act::Send(request) };
            Ok(())
        }
        StepOption::Parallel(true) => {
            let requests = joined(tree, id).ok_or(UNFIT)?;
            let comments = steps::take(tree, id)?.comments;
            let before = address::step_mut(tree, &id.at(id.index - 1))?;
            before.act = Act::Call { into: None, requests, via: None, undo: None };
            before.comments.append(comments);
            Ok(())
        }
        StepOption::Parallel(false) => {
            let requests = plain_requests(old).ok_or(UNFIT)?.iter().cloned();
            replace(tree, id, requests.map(|request| call(request, None)).collect())
        }
        StepOption::Outbox(broker) => set_outbox(tree, id, request?, broker.as_deref()),
        StepOption::ThroughOutbox(store) => {
            let write = outbox_write(tree, id, store).ok_or(UNFIT)?;
            let event = call_of(request?);
            change_write(tree, &write, &|write| write.publish = event.cloned())?;
            address::step_mut(tree, &write)?.comments.append(old.comments.clone());
            steps::take(tree, id).map(drop)
        }
        StepOption::Sweeper => {
            let (block, store) = (find(tree, &id.operation.block)?, &request?.block().text);
            let operation = id.operation.index.ok_or(UNFIT)?;
            Ok(sweeper::add(tree, block, operation, store, SWEEP_AGE)
                .ok_or("A job sweeps these requests already")?)
        }
        StepOption::FinishedBy(fact, is_on) => {
            let Act::Sweep(sweep, _) = &mut core_mut(tree, id)?.act else {
                return Err(UNFIT.into());
            };
            sweep.finished.retain(|known| known.text != *fact);
            sweep.finished.extend(is_on.then(|| Name::new(fact)));
            Ok((!sweep.finished.is_empty())
                .ok_or("A sweep needs an effect that finishes a request")?)
        }
        StepOption::Promise(promise, is_made) => effects::promise(tree, id, promise, *is_made),
    }
}

/// Replaces a step by others, of which the first gets its comments.
fn replace(tree: &mut Tree, id: &StepId, mut new: Vec<Step>) -> Done {
    let steps = address::list_mut(tree, id)?;
    new[0].comments.append(steps[id.index].comments.clone());
    steps.splice(id.index..=id.index, new);
    Ok(())
}

pub fn access(request: &Request) -> Option<Access> {
    match request {
        Request::Read(..) => Some(Access::Read),
        Request::Lock { .. } => Some(Access::Lock),
        Request::Write(write) => Some(Access::Change(write.verb)),
        _ => None,
    }
}

fn set_access(tree: &mut Tree, id: &StepId, old: &Request, wanted: Access) -> Done {
    let is_cached = matches!(core_mut(tree, id)?.act, Act::Call { via: Some(_), .. });
    match (old, wanted) {
        _ if access(old) == Some(wanted) => Ok(()),
        _ if is_cached => Err("Only a read can ask a cache first: remove the cache from this step".into()),
        (Request::Write(_), Access::Change(verb)) => change_write(tree, id, &|write| {
            write.verb = verb;
            write.value.take_if(|_| verb == Verb::Delete);
            if verb == Verb::Add {
                write.value.get_or_insert(Expression::number(1));
            }
        }),
        (Request::Write(write), _) if write.fact.is_some() || write.publish.is_some() || write.through.is_some() => {
            Err("This write has an effect, an event or a cache: remove that first, or add a read as another step".into())
        }
        _ => change_request(tree, id, &|request| {
            *request = steps::request(wanted, request.row()?.clone());
            Some(())
        }),
    }
}

/// The earlier step of the same list that still holds a lock on the row of this one.
pub fn lock_before(tree: &Tree, id: &StepId) -> Option<StepId> {
    let steps = address::list(tree, id);
    let row = |request: &Request| request.row().map(print::row);
    let own = Shape::of(steps.get(id.index)?).request(tree)?;

    for (index, step) in steps[..id.index].iter().enumerate().rev() {
        match (&step.act, Shape::of(step).requests()) {
            (Act::Unlock(store), _) if store.text == own.block().text => break,
            (_, [write @ Request::Write(_)]) if row(write) == row(own) => break,
            (_, [lock @ Request::Lock { .. }]) if row(lock) == row(own) => {
                return Some(id.at(index));
            }
            _ => {}
        }
    }
    None
}

/// Wraps the steps of a list from its first access of a store to its last. A transaction around a write alone would wait
/// forever for the lock that an earlier step has taken.
fn begin_transaction(tree: &mut Tree, id: &StepId, store: &str, level: Option<Isolation>) -> Done {
    let steps = address::list_mut(tree, id)?;
    let uses_store = |step: &Step| {
        Shape::of(step).requests().iter().any(|request| request.block().text == store)
    };
    let first = steps.iter().position(uses_store).unwrap_or(id.index);
    let last = steps.iter().rposition(uses_store).unwrap_or(id.index);

    let body = steps.drain(first..=last).collect();
    steps.insert(first, Step::new(Act::Transaction(level, body)));
    Ok(())
}

fn add_check(tree: &mut Tree, id: &StepId, is_zero: bool) -> Done {
    let all = flatten(address::list(tree, &id.operation.start()));
    let taken: Vec<String> = all.into_iter().filter_map(crate::editor::remove::variable).collect();
    // In a variable, a hyphen would subtract.
    let free = free_name("row", &|name| taken.contains(&name.replace('-', "_")))?.replace('-', "_");

    let Act::Call { into, .. } = &mut core_mut(tree, id)?.act else { return Err(UNFIT.into()) };
    let variable = into.get_or_insert(Name::new(&free)).clone();
    let value = Expression { variables: vec![(false, variable)], constant: 0 };
    let comparison = if is_zero { Comparison::Equal } else { Comparison::Unequal };
    let guard = Some(Condition::Compare(value, comparison, Expression::number(0)));
    steps::insert(tree, &id.at(id.index + 1), Step { guard, ..Step::new(Act::Reject) })
}

/// Whether the settings of its edge already hide each failure of a step.
fn is_optional(tree: &Tree, id: &StepId, shape: Shape) -> bool {
    let hides = |request: &Request| {
        tree.edge_settings(&id.operation.block, &request.block().text).flag(keys::FALLBACK)
    };
    shape.requests().iter().all(hides)
}

pub fn fallback(tree: &Tree, id: &StepId, shape: Shape) -> Fallback {
    match shape.fallback().map(|step| Shape::of(step).requests()) {
        _ if is_optional(tree, id, shape) => Fallback::Skip,
        Some([request, ..]) => Fallback::Call(request.block().text.clone()),
        _ if shape.otherwise.is_some() => Fallback::Skip,
        _ => Fallback::Fail,
    }
}

fn set_fallback(tree: &mut Tree, id: &StepId, old: &Step, wanted: &Fallback) -> Done {
    let shape = Shape::of(old);
    let request = shape.requests().first().ok_or(UNFIT)?;
    if fallback(tree, id, shape) == *wanted {
        return Ok(());
    }
    if is_optional(tree, id, shape) {
        let (from, to) = (&id.operation.block, &request.block().text);
        return Err(format!(
            "All calls from {from} to {to} are optional: make that edge required first"
        ));
    }

    let otherwise = match wanted {
        Fallback::Fail => None,
        Fallback::Skip => Some(Step::new(Act::Skip)),
        Fallback::Call(block) => Some(fallback_call(tree, id, request, block)?),
    };
    let mut new =
        Shape { otherwise: otherwise.as_ref().map(std::slice::from_ref), ..shape }.replacing(old);
    new.comments.append(otherwise.map(|step| step.comments).unwrap_or_default());
    *address::step_mut(tree, id)? = new;
    Ok(())
}

/// The later step of the same list that calls a block, as the call to a block that was just added does.
pub fn later_call(tree: &Tree, id: &StepId, block: &str) -> Option<StepId> {
    let calls_it =
        |step: &Step| matches!(plain_requests(step), Some([only]) if only.block().text == block);
    let offset = address::list(tree, id).iter().skip(id.index + 1).position(calls_it)?;
    Some(id.at(id.index + 1 + offset))
}

/// The call of a fallback. The next step becomes that if it fits; a later one stays, since it would pass other steps.
fn fallback_call(tree: &mut Tree, id: &StepId, failed: &Request, block: &str) -> Done<Step> {
    if let Some(next) = later_call(tree, id, block).filter(|later| later.index == id.index + 1) {
        return steps::take(tree, &next);
    }
    let new = match address::kind(tree, block) {
        Some(Kind::Store | Kind::Cache) => {
            NewStep::Row(access(failed).unwrap_or(Access::Read), block.into())
        }
        _ => NewStep::Call(block.into()),
    };
    steps::make(tree, &id.operation, &new)
}

/// Whether nothing depends on the response to a step.
pub fn can_be_sent(shape: Shape) -> bool {
    let is_plain = matches!(
        shape.core.act,
        Act::Send(_) | Act::Call { into: None, via: None, undo: None, .. }
    );
    is_plain && shape.requests().len() == 1 && shape.otherwise.is_none()
}

/// The requests of a step and of the one before it, if they can be sent at the same time.
pub fn joined(tree: &Tree, id: &StepId) -> Option<Vec<Request>> {
    let [before, own] = address::list(tree, id).get(id.index.checked_sub(1)?..=id.index)? else {
        return None;
    };
    Some([plain_requests(before)?, plain_requests(own)?].concat())
}

fn set_outbox(tree: &mut Tree, id: &StepId, write: &Request, broker: Option<&str>) -> Done {
    let event = match broker {
        _ if call_of(write).map(|event| &*event.block.text) == broker => return Ok(()),
        Some(broker) => {
            // An event that a later step publishes directly would otherwise be published twice.
            let store = &write.block().text;
            if let Some(direct) = later_call(tree, id, broker)
                && outbox_write(tree, &direct, store).as_ref() == Some(id)
            {
                return set(tree, &direct, &StepOption::ThroughOutbox(store.clone()));
            }
            let operation = Name::new(&first_operation(tree, find(tree, broker)?));
            Some(Call { block: Name::new(broker), operation, with: None })
        }
        None => None,
    };
    change_write(tree, id, &|write| write.publish.clone_from(&event))
}

/// The latest write to a store before a step that could commit an event: it always happens, and has none yet.
pub fn outbox_write(tree: &Tree, before: &StepId, store: &str) -> Option<StepId> {
    let earlier = address::list(tree, before).iter().take(before.index);
    earlier.enumerate().rev().find_map(|(index, step)| match (&step.act, plain_requests(step)) {
        (Act::Transaction(_, body), _) => {
            outbox_write(tree, &before.at(index).inside(false).at(body.len()), store)
        }
        (_, Some([Request::Write(write)]))
            if write.row.block.text == store && write.publish.is_none() =>
        {
            Some(before.at(index))
        }
        _ => None,
    })
}
