//! Turns the violation of a promise about a queue, facts or sums into questions about one request.

use kernel::order::by_key;
use kernel::time::{Duration, Time};
use pattern::architecture::Kind as Block;
use pattern::language::Subject;
use pattern::telemetry::{Activity, Effect};

use super::effects::{done, in_doubt};
use super::rows::{lost_writes, repeated_write};
use crate::why::evidence::{BlockId, Data, Effects, Finding, Goal, Wait};
use crate::why::graph::{Answer, Question};
use crate::why::recording::waits::Piece;
use crate::why::recording::{Fact, MarkRef, Run, Write};
use crate::why::traces::Trace;

/// What the promise is about, if the question is its violation.
pub fn subject<'a>(run: &Run<'a>, question: &Question) -> Option<&'a Subject> {
    matches!(question, Question::Violation).then_some(&run.symptom.subject)
}

/// The trace of the request that the violation blames.
pub fn witness<'a>(run: &Run<'a>) -> Option<&'a Trace> {
    run.traces.of(run.symptom.witness.request?)
}

/// A queue or a lag is explained by what has waited longest.
pub fn level<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Subject::Level(block) = subject(run, question)? else { return None };
    let at = run.symptom.at;
    if run.system.kind(block) == Block::Broker {
        let open = run
            .events(at)
            .filter(|event| event.edge.from == block && run.commit(*event, at).is_none());
        let event = open.min_by_key(|event| (run.is_processed(*event, at), event.since()))?;
        return Some(
            Answer::from(Question::LateEvent { event, at }).follows(event.published.request()),
        );
    }

    let node = run.symptom.node?;
    let pool = run.system.main_pool(node);
    let oldest = run.at_node(node).find_map(|span| {
        let mut phases = span.get().phases();
        let (_, from, _) = phases.find(|(activity, from, to)| {
            *activity == Activity::Queued(pool) && (*from..*to).contains(&at)
        })?;
        Some(Piece { wait: Wait::Queue(pool), span, from, to: at + Duration(1) })
    })?;
    Some(Answer::from(Question::Wait(oldest)).follows(oldest.span.request()))
}

/// A request has a fact twice, has facts that exclude each other, or lacks one.
pub fn facts<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let Subject::Facts { first, second, within } = subject(run, question)? else { return None };
    let (trace, at) = (witness(run)?, run.symptom.at);
    let firsts = first.as_ref().map(|first| run.facts(trace, first, at)).unwrap_or_default();
    let seconds = run.facts(trace, second, at);

    let sum = |facts: &[Fact]| facts.iter().map(|fact| fact.amount).fold(0, i64::saturating_add);
    let overdrawn = [&firsts, &seconds].into_iter().find(|facts| sum(facts) < 0);
    if let Some(facts) = overdrawn.filter(|_| within.is_some() && sum(&firsts) != sum(&seconds)) {
        return Some(excess_compensation(run, trace, facts));
    }

    let is_now = seconds.last().is_some_and(|fact| fact.effect.mark.at == at);
    let (more, had, lacking) = match first {
        Some(first) if sum(&seconds) > sum(&firsts) || is_now => (&seconds, Some(second), first),
        None if is_now => (&seconds, None, second),
        _ => (&firsts, first.as_ref(), second),
    };
    if let [.., one, other] = more[..]
        && one.amount.signum() == other.amount.signum()
        && (is_now || !firsts.is_empty() && !seconds.is_empty())
        && (within.is_some() || first.as_ref() == Some(second))
    {
        return Some(Question::Twice { first: one.effect, second: other.effect }.into());
    }

    let Some(within) = within else {
        let mut both: Vec<MarkRef> =
            firsts.last().into_iter().chain(seconds.last()).map(|fact| fact.effect).collect();
        by_key(&mut both, |effect| effect.mark.at.0);
        both.dedup_by_key(|effect| std::ptr::from_ref(effect.mark));
        return forbidden(run, trace, &both);
    };
    // A fact that the request has, only with another amount, is not missing.
    if !is_now && sum(&firsts) != 0 && sum(&seconds) != 0 {
        return Some(Question::Decision { trace, span: None, until: at }.into());
    }

    let after = more.last().map(|fact| fact.effect);
    let missing = Question::Missing { trace, after, goal: Goal::Fact(lacking.clone()) };
    Some(
        Answer::from(missing)
            .shows(had.and_then(|had| recurrence(run, trace, [had, lacking], *within))),
    )
}

/// A request takes back more than it has had: twice, or after a call that has failed without any effect.
fn excess_compensation<'a>(run: &Run<'a>, trace: &'a Trace, facts: &[Fact<'a>]) -> Answer<'a> {
    let undone: Vec<MarkRef> =
        facts.iter().filter(|fact| fact.amount < 0).map(|fact| fact.effect).collect();
    if let [.., first, second] = undone[..] {
        return Question::Twice { first, second }.into();
    }

    let unmatched = undone.first().filter(|_| facts.len() == 1).map(|undo| {
        let (node, request, effect) = (undo.mark.node, undo.request(), undo.mark.effect.clone());
        Effects::Unmatched { node, request, effect }.at(undo.mark.at)
    });
    let failed =
        trace.refs().find(|call| call.callee().is_some() && call.has_failed(run.symptom.at));
    Answer::new().shows(unmatched).asks(failed.map(Question::FailedCall))
}

/// A request has one or two facts that it must not have: after a call in doubt or a failed one, or by a condition.
fn forbidden<'a>(run: &Run<'a>, trace: &'a Trace, facts: &[MarkRef<'a>]) -> Option<Answer<'a>> {
    let at = run.symptom.at;
    let doubt = facts.iter().rev().find_map(|fact| in_doubt(run, 0, *fact, false));
    let failed = || trace.refs().find(|call| call.callee().is_some() && call.has_failed(at));
    let answer = doubt.or_else(|| failed().map(|call| Question::FailedCall(call).into()));
    let decision = Question::Decision { trace, span: None, until: at };
    Some(answer.unwrap_or_default().shows([done(*facts.first()?)]).asks([decision]))
}

/// How many other requests have one fact and lack the other.
fn recurrence(
    run: &Run,
    trace: &Trace,
    [had, lacking]: [&String; 2],
    within: Duration,
) -> Option<Finding> {
    let until = run.horizon - within;
    let lacks = |other: &&Trace| {
        let sum: i64 = run.facts(other, had, run.horizon).iter().map(|fact| fact.amount).sum();
        sum != 0
            && !run.facts(other, had, until).is_empty()
            && run.facts(other, lacking, run.horizon).is_empty()
    };
    let others: Vec<&Trace> =
        run.traces.all().filter(lacks).filter(|other| other.request != trace.request).collect();

    let key = |trace: &Trace| trace.root().and_then(|root| root.key);
    let has_same_key = others.len() > 1 && others.iter().all(|other| key(other) == key(trace));
    let recurs = Effects::Recurs {
        facts: [had.clone(), lacking.clone()],
        others: others.len(),
        until,
        has_same_key,
    };
    (!others.is_empty() && run.is_complete()).then(|| recurs.at(run.symptom.at))
}

/// A write has lost an update, or has crossed a bound.
pub fn updates<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Subject::Updates(store) = subject(run, question)? else { return None };
    let witness = run.symptom.witness;
    Some(Question::Overwrite { store, request: witness.request?, key: witness.key? }.into())
}

/// The changes of a request to some stores do not add up.
pub fn sum<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let Subject::Sum(stores) = subject(run, question)? else { return None };
    let (trace, at) = (witness(run)?, run.symptom.at);
    let all = stores.iter().flat_map(|store| run.writes(*store, run.horizon));
    let mut all: Vec<Write> = all.filter(|write| write.is_of(trace)).collect();
    by_key(&mut all, |write| write.at().0);

    let (writes, later) = all.split_at(all.partition_point(|write| write.at() <= at));
    let (&last, request) = (writes.last()?, trace.request?);
    let store_of = |write: Write| run.system.block_of(write.effect.mark.node);
    if let Some(twice) = writes.iter().find_map(|write| repeated_write(writes, *write)) {
        return Some(twice.into());
    }

    // Changes that should cancel out, and do not, were computed from values that another request has changed.
    let is_single = writes.len() == 1 || !later.is_empty();
    Some(if !is_single && last.at() == at {
        let overwrite = |write: &Write| Question::Overwrite {
            store: store_of(*write),
            request,
            key: write.key,
        };
        Answer::new().asks(writes.iter().map(overwrite))
    } else if last.at() < at {
        Question::Missing { trace, after: Some(last.effect), goal: Goal::Balance }.into()
    } else {
        let next = later.first().map(|write| (store_of(*write), write.at().since(at)));
        Data::SeparateCommits { edge: run.edge_to(last.effect.span()?), request, next }
            .at(at)
            .into()
    })
}

/// A key of a view has not followed its source: a change is missing, repeated, lost, or applied out of order.
pub fn projection<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Subject::Projection { view, source, within } = subject(run, question)? else {
        return None;
    };
    let (key, at) = (run.symptom.witness.key?, run.symptom.at);
    let mut writes = run.writes(view, at);
    writes.retain(|write| write.key == key);
    let changes = changes_of(run, source, key, at - within);

    let write_of = |change: &MarkRef| writes.iter().rfind(|write| write.is_of(change.trace));
    if let Some(change) = changes.iter().find(|change| write_of(change).is_none()) {
        let missing = Question::Missing {
            trace: change.trace,
            after: Some(*change),
            goal: Goal::Write(view),
        };
        return Some(Answer::from(missing).follows(change.request()));
    }
    for write in writes.iter().rev() {
        if let Some(twice) = repeated_write(&writes, *write) {
            return Some(Answer::from(twice).follows(write.effect.request()));
        }
    }

    let last = *writes.last()?;
    let request = last.effect.request();
    let reordered = || {
        let (newest, older) = changes.split_first()?;
        let gap = last.at().since(write_of(newest)?.at());
        let late = Data::LateWrite { store: view, older: request, newer: newest.request(), gap };
        let has_read = last
            .effect
            .trace
            .loaded
            .iter()
            .any(|loaded| loaded.row.is_some_and(|row| usize::from(row.store) == view));
        (!has_read && older.iter().any(|change| last.is_of(change.trace)))
            .then(|| late.at(last.at()).into())
    };
    let answer = lost_writes(run, last.effect.mark.node).or_else(reordered);
    Some(
        answer
            .unwrap_or_else(|| Question::Overwrite { store: view, request, key }.into())
            .follows(request),
    )
}

/// The writes or events of a key at a block until a time, the last one first.
fn changes_of<'a>(run: &Run<'a>, source: BlockId, wanted: u32, until: Time) -> Vec<MarkRef<'a>> {
    let is_change = |change: &MarkRef| match change.mark.effect {
        Effect::Wrote { key, .. } | Effect::Published { key, .. } => {
            key == wanted
                && change.mark.at <= until
                && run.system.block_of(change.mark.node) == source
        }
        _ => false,
    };
    let mut changes: Vec<MarkRef> =
        run.traces.all().flat_map(MarkRef::all).filter(is_change).collect();
    by_key(&mut changes, |change| u64::MAX - change.mark.at.0);
    changes
}
