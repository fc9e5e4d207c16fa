//! Changes to the steps of an operation. Steps that move keep their comments.

use super::{Callee, Rewrite, locks};
use crate::editor::sweeper;
use crate::model::steps_under_lock;
use crate::quantity::Span;
use crate::text::print;
use crate::text::tree::{
    Act, Call, Condition, Expression, Name, Request, Row, Source, Step, Verb, Write,
};
use crate::text::walk::{each_step, flatten};

/// Changes steps, and says what it did; `None` if the rewrite does not apply.
pub fn rewrite(steps: &mut Vec<Step>, rewrite: &Rewrite) -> Option<String> {
    match rewrite {
        Rewrite::Transaction { stores } => transaction(steps, stores),
        Rewrite::Conditional { store } => conditional(steps, store),
        Rewrite::Atomic { store } => atomic(steps, store),
        Rewrite::Outbox { store, event } => outbox(steps, store, event),
        Rewrite::Invalidate { store, cache } => invalidate(steps, store, cache),
        Rewrite::Primary { store } => primary(steps, store),
        Rewrite::ReadBack { store } => read_back(steps, store),
        Rewrite::CallFirst(call) => {
            before_locks(steps, &format!("call {call}"), &|step| is_call(step, call))
        }
        // A read that a write of the same store relies on has to stay under the lock.
        Rewrite::ReadFirst { store } if steps.iter().any(|step| writes(step, store)) => None,
        Rewrite::ReadFirst { store } => {
            before_locks(steps, &format!("read {store}"), &|step| reads(step, store))
        }
        Rewrite::LockOrder => locks::order(steps),
        Rewrite::Shallow => shallow(steps),
        // The job is outside these steps, so `apply` makes the whole change.
        Rewrite::Sweeper { store, age } => sweeper::beginning(steps, store).map(|_| {
            format!(
                "let a job complete the requests that are unfinished {} after writing {store}",
                Span(*age)
            )
        }),
    }
}

/// Changes the first list of steps to which `change` applies, the inner ones first. It is told whether the list is
/// inside a transaction.
pub(super) fn in_some_list<T>(
    steps: &mut Vec<Step>,
    is_inside: bool,
    change: &mut dyn FnMut(&mut Vec<Step>, bool) -> Option<T>,
) -> Option<T> {
    let inner = steps.iter_mut().find_map(|step| {
        let is_inside = is_inside || matches!(step.act, Act::Transaction(..));
        step.act.bodies_mut().into_iter().find_map(|body| in_some_list(body, is_inside, change))
    });
    inner.or_else(|| change(steps, is_inside))
}

/// Changes each step, and says whether `change` has applied to any.
pub(super) fn in_each_step(steps: &mut [Step], mut change: impl FnMut(&mut Step) -> bool) -> bool {
    let mut has_changed = false;
    each_step(steps, &mut |step| has_changed |= change(step));
    has_changed
}

fn in_each_request(steps: &mut [Step], mut change: impl FnMut(&mut Request) -> bool) -> bool {
    in_each_step(steps, |step| {
        step.act.requests_mut().into_iter().map(&mut change).filter(|it| *it).count() > 0
    })
}

/// The requests of a step and of those inside it.
pub(super) fn requests(step: &Step) -> Vec<&Request> {
    flatten(std::slice::from_ref(step)).into_iter().flat_map(|it| it.act.requests()).collect()
}

/// The request of a step that has only one, without a cache or a compensation.
fn sole(step: &Step) -> Option<&Request> {
    match &step.act {
        Act::Call { requests, via: None, undo: None, .. } if requests.len() == 1 => {
            requests.first()
        }
        _ => None,
    }
}

fn sole_write(step: &mut Step) -> Option<&mut Write> {
    sole(step)?;
    if let Request::Write(write) = step.act.requests_mut().pop()? { Some(write) } else { None }
}

fn writes(step: &Step, store: &str) -> bool {
    requests(step).iter().any(|it| matches!(it, Request::Write(_)) && it.block().text == store)
}

fn reads(step: &Step, store: &str) -> bool {
    requests(step).iter().any(|it| matches!(it, Request::Read(..)) && it.block().text == store)
}

/// Whether a step is this call, and nothing else.
fn is_call(step: &Step, callee: &Callee) -> bool {
    matches!(sole(step), Some(Request::Operation(call)) if Callee::of(call) == *callee)
}

/// Puts the accesses to some stores into one transaction that locks what it will write.
fn transaction(steps: &mut Vec<Step>, stores: &[String]) -> Option<String> {
    let accesses =
        |step: &Step| requests(step).iter().filter(|it| stores.contains(&it.block().text)).count();
    let all: usize = steps.iter().map(accesses).sum();
    in_some_list(steps, false, &mut |list, is_inside| {
        let first = list.iter().position(|it| accesses(it) > 0)?;
        let last = list.iter().rposition(|it| stores.iter().any(|store| writes(it, store)))?;
        (first < last && list.iter().map(accesses).sum::<usize>() == all).then_some(())?;
        let has_bare_lock = stores.len() == 1 && steps_under_lock(&list[first..]) > last - first;
        let span = &mut list[first..=last];
        let is_written = |store: &&str| span.iter().any(|it| writes(it, store));
        let written: Vec<&str> = stores.iter().map(String::as_str).filter(is_written).collect();
        let locks = in_each_step(span, |step| {
            let Act::Call { requests, via, .. } = &mut step.act else { return false };
            let [Request::Read(row, _)] = &requests[..] else { return false };
            let is_locked = written.contains(&row.block.text.as_str());
            if is_locked {
                (*requests, *via) = (vec![Request::Lock { row: row.clone(), shared: false }], None);
            }
            is_locked
        });
        if !locks && (is_inside || has_bare_lock) {
            return None;
        }
        if !is_inside {
            let mut body = list.drain(first..=last).collect();
            let facts = take_facts_of_writes(&mut body, stores);
            list.insert(first, Step::new(Act::Transaction(None, body)));
            list.splice(first + 1..first + 1, facts);
        }
        let stores = written.join(" and ");
        Some(match (is_inside, locks) {
            (true, _) => format!("lock {stores} instead of reading it"),
            (false, true) => format!("lock and write {stores} in one transaction"),
            (false, false) => format!("write {stores} in one transaction"),
        })
    })
}

/// Removes the `fact` steps that follow a write. They have to wait for the commit, because no rollback takes them back.
fn take_facts_of_writes(body: &mut Vec<Step>, stores: &[String]) -> Vec<Step> {
    let mut facts = Vec::new();
    for index in (0..body.len()).rev() {
        let own = &body[index..=index];
        let is_fact =
            flatten(own).iter().all(|step| matches!(step.act, Act::Fact(_) | Act::If(..)));
        let follows_write =
            body[..index].iter().any(|step| stores.iter().any(|store| writes(step, store)));
        // After the commit, such a fact would see another value.
        let is_overwritten = flatten(&body[index..]).iter().any(|step| match &step.act {
            Act::Assign(name, _) | Act::Call { into: Some(name), .. } => uses(own, &name.text) > 0,
            _ => false,
        });
        if is_fact && follows_write && !is_overwritten {
            facts.insert(0, body.remove(index));
        }
    }
    facts
}

/// Makes the writes after a read of a store conditional.
fn conditional(steps: &mut [Step], store: &str) -> Option<String> {
    let mut has_read = false;
    let changed = in_each_request(steps, |request| match request {
        _ if request.block().text != store => false,
        Request::Write(write) if has_read && write.verb == Verb::Write => {
            !std::mem::replace(&mut write.if_unchanged, true)
        }
        _ => {
            has_read |= matches!(request, Request::Read(..));
            false
        }
    });
    changed.then(|| format!("write {store} if unchanged"))
}

/// How often these steps use a variable.
pub fn uses(steps: &[Step], variable: &str) -> usize {
    fn compared(condition: &Condition) -> Vec<&Expression> {
        match condition {
            Condition::Compare(left, _, right) => vec![left, right],
            Condition::AnyOf(all) => all.iter().flatten().flat_map(compared).collect(),
            _ => Vec::new(),
        }
    }
    let mut all: Vec<&Expression> = Vec::new();
    for step in flatten(steps) {
        all.extend(step.guard.iter().flat_map(compared));
        match &step.act {
            Act::If(condition, ..) => all.extend(compared(condition)),
            Act::Assign(_, value) | Act::Return(Some(value)) => all.push(value),
            Act::Fact(fact) => all.extend(&fact.amount),
            Act::Lease(row, ..) => all.extend(&row.key),
            _ => {}
        }
        for request in step.act.requests() {
            all.extend(request.row().and_then(|row| row.key.as_ref()));
            match request {
                Request::Operation(call) | Request::Broadcast(call) => all.extend(&call.with),
                Request::Write(Write { value, fact, publish, .. }) => {
                    all.extend(value);
                    all.extend(fact.iter().flat_map(|it| &it.amount));
                    all.extend(publish.iter().flat_map(|it| &it.with));
                }
                _ => {}
            }
        }
    }
    all.iter().flat_map(|it| &it.variables).filter(|it| it.1.text == variable).count()
}

/// Whether two rows have the same key.
pub(super) fn is_same(a: &Row, b: &Row) -> bool {
    print::row(a) == print::row(b)
}

/// The only step of an `if` without `else`, which means the same as a step with a guard. Any other step is returned as it is.
fn without_if(step: &mut Step) -> &mut Step {
    let is_guard =
        matches!(&step.act, Act::If(_, then, otherwise) if then.len() == 1 && otherwise.is_empty());
    if is_guard { &mut step.act.bodies_mut().swap_remove(0)[0] } else { step }
}

/// Makes `add s 1` of `x = read s; write s x + 1`, if nothing else needs `x`.
fn atomic(steps: &mut Vec<Step>, store: &str) -> Option<String> {
    let all = steps.clone();
    in_some_list(steps, false, &mut |list, _| {
        let locks = |step: &Step| matches!(sole(step), Some(Request::Lock { row, .. }) if row.block.text == store);
        let first = list.iter().position(|step| reads(step, store) || locks(step))?;
        let Act::Call { into: Some(variable), .. } = list[first].act.clone() else { return None };
        let Some(Request::Read(row, _) | Request::Lock { row, .. }) = sole(&list[first]).cloned()
        else {
            return None;
        };
        let last = first + list[first..].iter().position(|it| writes(it, store))?;
        let write = sole_write(without_if(&mut list[last])).filter(|it| it.verb == Verb::Write)?;
        (uses(&all, &variable.text) == 1 && is_same(&row, &write.row)).then_some(())?;
        let terms = &mut write.value.as_mut()?.variables;
        terms.remove(terms.iter().position(|(minus, it)| !minus && it.text == variable.text)?);
        (write.verb, write.if_unchanged) = (Verb::Add, false);
        let read = list.remove(first);
        list[last - 1].comments.append(read.comments);
        Some(format!("add to {store} atomically, without reading it"))
    })
}

/// The call of a step that always makes it and does nothing else, whether or not it waits or ignores a failure.
fn notification<'a>(step: &'a Step, callee: &Callee) -> Option<&'a Call> {
    let is_skip = |step: &Step| matches!(step.act, Act::Skip);
    match (&step.act, sole(step)) {
        _ if step.guard.is_some() => None,
        (Act::Send(Request::Operation(call)), _)
        | (Act::Call { into: None, .. }, Some(Request::Operation(call))) => {
            (Callee::of(call) == *callee).then_some(call)
        }
        (Act::Try(body, otherwise), _) if body.len() == 1 && otherwise.iter().all(is_skip) => {
            notification(&body[0], callee)
        }
        _ => None,
    }
}

/// Moves the publication of an event into the nearest write of a store.
fn outbox(steps: &mut Vec<Step>, store: &str, event: &Callee) -> Option<String> {
    in_some_list(steps, false, &mut |list, _| {
        let index = list.iter().position(|step| notification(step, event).is_some())?;
        let publish = notification(&list[index], event)?.clone();
        let mut nearest = (0..index).rev().chain(index + 1..list.len());
        let writer = nearest.find(|it| writes(&list[*it], store))?;
        let (comments, mut step) = (list[index].comments.clone(), Some(&mut list[writer]));
        // The last write of a transaction commits with all others.
        if let Some(Step { act: Act::Transaction(_, body), .. }) = step {
            step = body.iter_mut().rfind(|it| writes(it, store));
        }
        let step = step.filter(|it| it.guard.is_none())?;
        sole_write(step).filter(|it| it.publish.is_none())?.publish = Some(publish);
        step.comments.append(comments);
        list.remove(index);
        Some(format!("publish {event} through the outbox of {store}"))
    })
}

/// Takes the calls of other blocks out of a probe.
fn shallow(steps: &mut Vec<Step>) -> Option<String> {
    let is_local = |step: &Step| requests(step).is_empty();
    (!steps.iter().all(is_local)).then_some(())?;

    steps.retain(|step| matches!(step.act, Act::Work(_)));
    if steps.is_empty() {
        steps.push(Step::new(Act::Skip));
    }
    Some("check only the process, and none of its dependencies".into())
}

/// Invalidates a cache after the last write of a store.
fn invalidate(steps: &mut Vec<Step>, store: &str, cache: &str) -> Option<String> {
    let index = steps.iter().rposition(|it| writes(it, store))?;
    let is_known = |it: &Request| matches!(it, Request::Invalidate(row) if row.block.text == cache);
    (!steps[index + 1..].iter().flat_map(requests).any(is_known)).then_some(())?;
    let mut early = Vec::new();
    match &mut steps[index].act {
        Act::Alternative(_, body) => return invalidate(body, store, cache),
        // Before the commit, a reader can put the stale value back.
        Act::Transaction(_, body) => {
            early.extend(body.extract_if(.., |step| sole(step).is_some_and(is_known)))
        }
        _ => {}
    }
    if !early.is_empty() {
        steps.splice(index + 1..index + 1, early);
        return Some(format!("invalidate {cache} after the commit"));
    }

    (!requests(&steps[index]).into_iter().any(is_known)).then_some(())?;
    let key = requests(&steps[index]).into_iter().find_map(|it| match it {
        Request::Write(write) if write.row.block.text == store => Some(write.row.key.clone()),
        _ => None,
    })?;
    let requests = vec![Request::Invalidate(Row { block: Name::new(cache), key })];
    steps.insert(index + 1, Step::new(Act::Call { into: None, requests, via: None, undo: None }));
    Some(format!("invalidate {cache} after writing {store}"))
}

/// Sends the reads of a store to its primary.
fn primary(steps: &mut [Step], store: &str) -> Option<String> {
    let changed = in_each_request(steps, |request| match request {
        Request::Read(row, source) if row.block.text == store => {
            source.replace(Source::Primary) != Some(Source::Primary)
        }
        _ => false,
    });
    changed.then(|| format!("read {store} from primary"))
}

/// Sends a read to the primary if an earlier step has written its row.
fn read_back(steps: &mut [Step], store: &str) -> Option<String> {
    let mut written: Vec<Row> = Vec::new();
    let changed = in_each_request(steps, |request| match request {
        Request::Write(write) if write.row.block.text == store => {
            written.push(write.row.clone());
            false
        }
        Request::Read(row, source) if written.iter().any(|earlier| is_same(earlier, row)) => {
            source.replace(Source::Primary) != Some(Source::Primary)
        }
        _ => false,
    });
    changed.then(|| format!("read {store} from primary after writing it"))
}

/// Makes a call before the locks are taken, unless it depends on what is read with them.
fn before_locks(
    steps: &mut Vec<Step>,
    what: &str,
    is_it: &dyn Fn(&Step) -> bool,
) -> Option<String> {
    let position = |list: &[Step]| {
        let index = list.iter().position(|step| is_it(step) && step.guard.is_none())?;
        let decides = |it: &Step| it.guard.is_some() || !it.act.bodies().is_empty();
        let is_free = matches!(
            sole(&list[index]),
            Some(
                Request::Operation(Call { with: None, .. })
                    | Request::Read(Row { key: None, .. }, _)
            )
        );
        (is_free && !list[..index].iter().any(decides)).then_some(index)
    };
    in_some_list(steps, false, &mut |list, is_inside| {
        let locks = |it: &Step| sole(it).is_some_and(Request::is_lock);
        let first = list.iter().position(|it| locks(it) || matches!(it.act, Act::Transaction(..)));
        let first = first.filter(|_| !is_inside)?;
        let step = match &mut list[first].act {
            Act::Transaction(_, body) if body.len() > 1 => body.remove(position(body)?),
            Act::Transaction(..) => return None,
            _ => list.remove(first + position(&list[first..])?),
        };
        list.insert(first, step);
        Some(format!("{what} before taking locks"))
    })
}
