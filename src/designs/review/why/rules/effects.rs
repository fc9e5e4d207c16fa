//! Explains why an effect of a request has happened twice, or not at all.

use kernel::time::Time;
use pattern::architecture::Kind as Block;
use pattern::telemetry::{Activity, Effect, OperationKind, Reason};

use super::failures::has_died;
use super::rows::lost_writes;
use crate::findings::coverage;
use crate::why::evidence::{
    BlockId, Edge, Effects, Events, Finding, Flaw, Goal, InDoubt, Interruption, Repetition,
};
use crate::why::graph::{Answer, Question};
use crate::why::recording::{MarkRef, Run};
use crate::why::traces::{Kind, SpanRef, Trace};

pub fn done(effect: MarkRef) -> Finding {
    let (node, request) = (effect.mark.node, effect.request());
    Effects::Done { node, request, effect: effect.mark.effect.clone() }.at(effect.mark.at)
}

/// The paths from the request to two equal effects part where something is repeated.
pub fn twice<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Twice { first, second } = question else { return None };
    let (trace, request) = (first.trace, first.request());
    let path = |span: SpanRef<'a>| span.ancestors().collect::<Vec<_>>().into_iter().rev();
    let (one, other) = (first.span()?, second.span()?);
    let repeated = |edge, how, at| Answer::from(Effects::Repeated { edge, request, how }.at(at));

    let fork = path(one).zip(path(other)).find(|(one, other)| one.index != other.index);
    // A new leader of a broker has no span of the publish, so its deliveries hang from the root.
    let fork = fork.map(|(a, b)| {
        let twin = |of: SpanRef, end| {
            path(end).find(|span| {
                span.is_consumption() && (span.kind, &span.operation) == (of.kind, &of.operation)
            })
        };
        (twin(b, one).unwrap_or(a), twin(a, other).unwrap_or(b))
    });
    let answer = match fork.map(|(a, b)| if a.index < b.index { (a, b) } else { (b, a) }) {
        None if one.index == other.index
            && matches!(first.mark.effect, Effect::Published { .. }) =>
        {
            repeated(run.edge_to(one), Repetition::Publish, second.mark.at)
        }
        None => {
            repeated(run.edge_of(one), Repetition::Steps(one.operation.clone()), second.mark.at)
        }
        Some((a, b)) if a.is_consumption() && a.operation == b.operation => {
            let events = run.subscriptions(trace, b.start).into_iter();
            let its =
                events.filter(|event| run.consumptions(*event).any(|span| span.index == a.index));
            match its.map(|event| event.published).collect::<Vec<_>>()[..] {
                [first, second, ..] => return Some(Question::Twice { first, second }.into()),
                _ => Question::Redelivery { span: a, at: second.mark.at }.into(),
            }
        }
        Some((a, b)) if matches!(a.kind, Kind::Service { .. }) && a.parent == b.parent => {
            repeated_call(run, [a, b], first)?
        }
        Some((a, b)) if a.callee().is_some() => {
            let pauses = a.parent()?.get().activities.iter();
            let mut between = pauses.filter(|(at, _)| (a.start..=b.start).contains(at));
            let how = match between.any(|(_, activity)| *activity == Activity::BackingOff) {
                true => Repetition::Transaction,
                false if is_broadcast(a, b) => Repetition::Broadcast(a.operation.clone()),
                false => Repetition::Calls(a.operation.clone(), b.operation.clone()),
            };
            let doubt = in_doubt(run, a.index, first, true).unwrap_or_default();
            repeated(run.edge_of(a), how, b.start).and(doubt)
        }
        // A saga that an event has begun resumes without a caller.
        Some((a, b)) if has_died(run, a) && a.node == b.node => resumed(run, b),
        _ => return None,
    };

    let decision = Question::Decision { trace, span: None, until: second.mark.at };
    Some(answer.shows([done(first)]).asks([decision]))
}

fn is_broadcast(one: SpanRef, other: SpanRef) -> bool {
    let server = |call: SpanRef| call.children().next().map(|served| served.node);
    (one.start, &one.operation) == (other.start, &other.operation) && server(one) != server(other)
}

/// A saga begins again with the step that a crash has interrupted.
fn resumed<'a>(run: &Run<'a>, saga: SpanRef<'a>) -> Answer<'a> {
    let edge = run.edge_of(saga.children().next().unwrap_or(saga));
    let how = Repetition::Saga(saga.node);
    Effects::Repeated { edge, request: saga.request(), how }.at(saga.start).into()
}

/// Why two spans have served one call, of which one has had this effect.
fn repeated_call<'a>(
    run: &Run<'a>,
    [a, b]: [SpanRef<'a>; 2],
    effect: MarkRef<'a>,
) -> Option<Answer<'a>> {
    let (call, first, second) = (a.parent()?, a.attempt()?, b.attempt()?);
    let (edge, request, again) =
        (run.edge_of(call), call.request(), call.attempts[first.max(second)]);
    let repeated = |how, at| Answer::from(Effects::Repeated { edge, request, how }.at(at));

    Some(if first == second && has_died(run, a) {
        resumed(run, b)
    } else if first == second {
        repeated(Repetition::Duplicate, b.start)
    } else if again.is_hedged {
        repeated(Repetition::Hedge, again.start)
    } else {
        let earlier = if first < second { a } else { b };
        let is_its = effect.span()?.is_within(earlier);
        let effect = if is_its { Some(effect) } else { like_below(effect, earlier) };
        let doubt =
            effect.and_then(|effect| lost_response(run, call, first.min(second), effect, true));
        repeated(Repetition::Retry, again.start).and(doubt.unwrap_or_default())
    })
}

/// An effect of the same kind as one that has happened in a span or below it.
fn like_below<'a>(effect: MarkRef<'a>, top: SpanRef<'a>) -> Option<MarkRef<'a>> {
    let kind = std::mem::discriminant(&effect.mark.effect);
    let mut alike = MarkRef::all(effect.trace)
        .filter(|other| std::mem::discriminant(&other.mark.effect) == kind);
    alike.find(|other| other.span().is_some_and(|span| span.is_within(top)))
}

/// An attempt has failed for its caller, and has had an effect all the same.
fn lost_response<'a>(
    run: &Run<'a>,
    call: SpanRef<'a>,
    attempt: usize,
    effect: MarkRef<'a>,
    is_retried: bool,
) -> Option<Answer<'a>> {
    let sent = call.attempts[attempt];
    let doubt = InDoubt {
        edge: run.edge_of(call),
        request: call.request(),
        attempt: sent.number,
        reason: sent.error?,
        after: sent.end.since(call.began(attempt)),
        is_later: effect.mark.at > sent.end,
        is_retried,
    };
    let finding = Effects::InDoubt(Box::new(doubt)).at(sent.end);
    Some(Answer::from(finding).asks([Question::FailedAttempt { call, attempt }]))
}

/// The outermost attempt on the way from the span with an index to an effect that has left its caller in doubt.
pub fn in_doubt<'a>(
    run: &Run<'a>,
    top: usize,
    effect: MarkRef<'a>,
    is_repeated: bool,
) -> Option<Answer<'a>> {
    let below = effect.span()?.ancestors().take_while(|above| above.index > top);
    let attempts = below.filter_map(|served| Some((served, served.parent()?, served.attempt()?)));
    let failed = attempts.filter(|(served, call, attempt)| {
        let sent = call.attempts[*attempt];
        let is_unknown =
            sent.error.is_some_and(|error| error.is_timeout() || error == Reason::Error);
        // An error that is only passed on begins further down.
        let is_passed_on =
            served.end <= sent.end && served.children().any(|inner| inner.error == sent.error);
        is_unknown && !is_passed_on && sent.end <= run.symptom.at
    });
    let (_, call, attempt) = failed.last()?;
    // If all attempts fail, the doubt comes from giving up, and would be the same without retries.
    let has_succeeded_later = attempt + 1 < call.attempts.len() && call.error.is_none();
    lost_response(run, call, attempt, effect, is_repeated || has_succeeded_later)
}

/// What keeps a request from its goal: an interruption, its event, a call that is given up, or its own steps.
pub fn missing<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let Question::Missing { trace, after, goal } = question else { return None };
    let (trace, after, at) = (*trace, *after, run.symptom.at);
    let is_bad = |span: &SpanRef| span.start <= at && (span.error.is_some() || span.end > at);

    // The caller of a call that nobody waits for has nothing more to do with it, nor has the publisher of an event.
    let mut interrupted = None;
    for above in after.and_then(MarkRef::span).into_iter().flat_map(SpanRef::ancestors) {
        if matches!(above.kind, Kind::Call { is_awaited: false, .. }) {
            break;
        } else if above.callee().is_none() && is_bad(&above) {
            interrupted = Some(above);
            break;
        }
    }
    let events = run.subscriptions(trace, at);
    let late = events.iter().find(|event| !run.is_processed(**event, at));
    let is_redelivered = |span: SpanRef| span.is_consumption() && span.end <= at && late.is_some();

    // Once the event that leads to the goal is published, what its publisher does next is beside the point.
    let is_handed_over = late.is_some_and(|event| is_reached_behind(run, event.edge.to, goal));

    let is_before_event = |span: SpanRef| !span.ancestors().any(|above| above.is_consumption());

    let answer = if let Some(answer) = skipped_retry(run, trace).filter(|_| late.is_none()) {
        answer
    } else if let Some(span) = interrupted
        .filter(|span| !(is_redelivered(*span) || is_handed_over && is_before_event(*span)))
    {
        interruption(run, span, after, goal)
    } else if let Some(&event) = late {
        Question::LateEvent { event, at }.into()
    } else if let Some(span) = trace.refs().find(|span| is_discarded(*span, at)) {
        let edge = Edge { from: span.operation.block().into(), to: run.block_of(span) };
        let finding = Events::Discarded { edge, request: span.request() }.at(span.end);
        Answer::from(finding).asks([Question::Failure(span)])
    } else if let Some(answer) =
        after.and_then(|effect| stuck_outbox(run, effect, events.is_empty()))
    {
        answer
    } else if let Some(call) = trace.refs().find(|call| is_bad(call) && is_given_up(*call, at)) {
        // A call that has had the effect all the same has left its caller in doubt.
        let its_effect = after.filter(|it| it.span().is_some_and(|span| span.is_within(call)));
        let doubt = its_effect.and_then(|effect| in_doubt(run, call.index, effect, false));
        doubt.unwrap_or_else(|| dropped(run, call, at))
    } else {
        skipped(run, trace, goal)?
    };

    // The violation itself names a fact.
    let write = after.filter(|effect| matches!(effect.mark.effect, Effect::Wrote { .. }));
    Some(answer.shows(write.map(done)))
}

/// Whether a consumer, or a block that it calls, states the fact or is the store that a request has to reach.
fn is_reached_behind(run: &Run, consumer: BlockId, goal: &Goal) -> bool {
    let model = &run.system.model;
    let behind = coverage::follow(model, &[consumer], &|edge| Some((edge.from, edge.to)));
    match goal {
        Goal::Fact(name) => (0..).zip(&model.facts).any(|(fact, known)| {
            known == name
                && behind.iter().any(|block| coverage::states(&model.blocks[*block], &[fact]))
        }),
        Goal::Write(store) => behind.contains(store),
        Goal::Balance => false,
    }
}

/// An attempt fails after a write, and a later one looks that row up and ends there without an error.
fn skipped_retry<'a>(run: &Run<'a>, trace: &'a Trace) -> Option<Answer<'a>> {
    use OperationKind::{Put, Write};

    let ended =
        || trace.refs().filter(|span| span.callee().is_none() && span.end <= run.symptom.at);
    let has_failed = |span: &SpanRef| span.error.is_some_and(|error| !error.is_final());
    ended().filter(|retry| !has_failed(retry)).find_map(|retry| {
        let check = retry.children().next_back()?;
        let lookup = check.children().next_back()?;
        let mut results = trace.loaded.iter().filter(|loaded| loaded.span == retry.index);
        let decides = results.any(|loaded| loaded.at >= check.end && loaded.branched.is_some());
        if !decides && !check.error.is_some_and(Reason::is_final) {
            return None;
        }

        let is_marker = |write: SpanRef| {
            (write.serves(Write) || write.serves(Put))
                && (run.block_of(write), write.key) == (run.block_of(lookup), lookup.key)
                && write.end <= lookup.end
        };
        let first = ended().filter(has_failed).find(|first| {
            first.operation == retry.operation
                && first.children().flat_map(SpanRef::children).any(is_marker)
        })?;
        let finding = Flaw::EarlyMarker(run.edge_of(check)).at(retry.end);
        Some(Answer::from(finding).asks([Question::Failure(first)]))
    })
}

fn is_discarded(span: SpanRef, by: Time) -> bool {
    span.is_consumption() && span.end <= by && span.error.is_some_and(Reason::is_final)
}

/// Whether a span is a call, and no later one of the same operation has succeeded by a time.
fn is_given_up(call: SpanRef, by: Time) -> bool {
    let mut later = call.trace.refs().skip(call.index + 1).filter(|other| other.callee().is_some());
    call.callee().is_some()
        && !later.any(|other| {
            other.operation == call.operation && other.error.is_none() && other.end <= by
        })
}

/// A call has failed or hangs, and its caller has gone on.
fn dropped<'a>(run: &Run<'a>, call: SpanRef<'a>, at: Time) -> Answer<'a> {
    let is_awaited = matches!(call.kind, Kind::Call { is_awaited: true, .. });
    let finding = call.error.filter(|_| call.end <= at).map(|reason| {
        let (edge, request, operation) =
            (run.edge_of(call), call.request(), call.operation.clone());
        Effects::Dropped { edge, request, operation, reason, is_awaited }.at(call.end)
    });
    Answer::from(Question::trouble(call, at)).shows(finding)
}

/// An operation has failed or hangs after an effect.
fn interruption<'a>(
    run: &Run<'a>,
    span: SpanRef<'a>,
    after: Option<MarkRef<'a>>,
    goal: &Goal,
) -> Answer<'a> {
    let (node, request, at) = (span.node, span.request(), run.symptom.at);
    let (operation, goal) = (span.operation.clone(), goal.clone());
    if span.end > at {
        let since = after.map_or(span.start, |effect| effect.mark.at.max(span.start));
        let finding =
            Effects::Unfinished { node, request, operation, goal, after: span.length(at) }.at(at);
        return Answer::from(finding).asks([Question::delay(span, since, at)]);
    }

    let has_died = has_died(run, span);
    let mut later = span.trace.refs().skip(span.index + 1);
    let resumed = later
        .find(|other| (other.node, other.parent, other.kind) == (node, span.parent, span.kind));
    if let Some(resumed) = resumed.filter(|resumed| has_died && resumed.start <= at) {
        return interruption(run, resumed, after, &goal);
    }

    let mut calls = span.children().filter(|call| call.callee().is_some() && !has_died);
    let failed = calls.rfind(|call| call.error.is_some() && call.error == span.error);
    let afterwards = || {
        span.children().filter(|call| {
            failed.is_some_and(|failed| call.start >= failed.end && call.index > failed.index)
        })
    };
    let by = match failed.zip(span.error) {
        _ if has_died => Interruption::Death,
        Some((call, reason)) => {
            let (callee, operation) = (run.edge_of(call).to, call.operation.clone());
            Interruption::Call { callee, operation, reason, goes_on: afterwards().next().is_some() }
        }
        None => Interruption::Failure,
    };

    let answer =
        Answer::from(Effects::Interrupted { node, request, operation, goal, by }.at(span.end));
    let compensation =
        afterwards().find(|call| call.has_failed(at)).map(|call| dropped(run, call, at));
    let doubt =
        failed.zip(after).and_then(|(call, effect)| in_doubt(run, call.index, effect, false));
    answer
        .and(compensation.unwrap_or_default())
        .and(doubt.unwrap_or_else(|| Question::Failure(span).into()))
}

/// A commit has put an event into an outbox, and no broker has it.
fn stuck_outbox<'a>(
    run: &Run<'a>,
    effect: MarkRef<'a>,
    is_unpublished: bool,
) -> Option<Answer<'a>> {
    let (node, at) = (effect.mark.node, run.symptom.at);
    let store = run.system.block_of(node);
    if run.system.kind(store) != Block::Store {
        return None;
    }
    let edge = run.system.edges().find(|edge| edge.from == store)?;

    let calls = run.at_node(node).filter(|call| {
        matches!(call.operation.kind(), OperationKind::Event(_))
            && call.end > effect.mark.at
            && call.start < at
    });
    let slowest = calls
        .max_by_key(|call| call.length(at))
        .filter(|call| call.error.is_some() || call.end > at);
    let has_gone = !run.is_serving(node, at) || run.last_takeover(node, at).is_some();
    let finding = Effects::StuckOutbox { edge, request: effect.request(), node }.at(effect.mark.at);
    (is_unpublished && (slowest.is_some() || has_gone)).then(|| {
        match lost_writes(run, node).filter(|_| has_gone) {
            // The outbox is a table like any other, so a failover that drops a commit drops its event.
            Some(loss) => Answer::from(finding).and(loss),
            None => Answer::from(finding).asks(slowest.map(|call| Question::trouble(call, at))),
        }
    })
}

/// All has ended well, so the steps or their conditions leave the goal out.
fn skipped<'a>(run: &Run<'a>, trace: &'a Trace, goal: &Goal) -> Option<Answer<'a>> {
    let at = run.symptom.at;
    let begun = || trace.refs().filter(|span| span.start <= at);
    if begun().any(|span| span.error.is_some() || span.end > at) {
        return None;
    }

    let last = begun()
        .rfind(|span| span.callee().is_none() && run.system.store(run.block_of(*span)).is_none())?;
    let finding =
        Effects::Skipped { block: run.block_of(last), request: last.request(), goal: goal.clone() };
    Some(Answer::from(finding.at(last.end)).asks([Question::Decision {
        trace,
        span: None,
        until: at,
    }]))
}
