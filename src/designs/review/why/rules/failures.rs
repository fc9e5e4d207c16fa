//! Follows an error down the calls of a request, to where it began.

use kernel::time::{Duration, Time};
use language::input::{Fault, Input};
use pattern::telemetry::{Activity, Reason};

use crate::why::evidence::{Calls, Finding, Impairment, Share, Wait, Window};
use crate::why::graph::{Answer, Question};
use crate::why::recording::Run;
use crate::why::recording::waits::Piece;
use crate::why::traces::{Attempt, Kind, SpanRef};

/// How many of the last attempts of a call are compared. A saga repeats one without end.
const ATTEMPTS: usize = 64;

/// Whether an attempt was sent, and has failed by a time.
fn has_failed(attempt: &Attempt, by: Time) -> bool {
    let is_error = attempt.error.is_some_and(|error| error != Reason::Redirected);
    attempt.to.is_some() && attempt.end <= by && is_error
}

/// The last attempt of a call that has failed by a time with the error that has cost most time. A rate limit counts
/// least: it is mostly the retries of other failures that reach it.
pub fn costliest(call: SpanRef, by: Time) -> Option<usize> {
    let recent = call.attempts.iter().enumerate().rev().take(ATTEMPTS);
    let failed: Vec<(usize, &Attempt)> =
        recent.filter(|(_, attempt)| has_failed(attempt, by) && !attempt.is_hedged).collect();
    let cost = |error: Option<Reason>| {
        let alike = failed.iter().filter(|(_, attempt)| attempt.error == error);
        let micros: u64 = alike.map(|(_, attempt)| attempt.end.since(attempt.start).0).sum();
        (error != Some(Reason::RateLimited), micros)
    };
    let worst = failed.iter().max_by_key(|(index, attempt)| (cost(attempt.error), *index));
    worst.map(|(index, _)| *index)
}

/// Asks about the last attempt, of a request or a health check, that has failed between the same node and block as a call.
pub fn last_failure<'a>(run: &Run<'a>, call: SpanRef<'a>, by: Time) -> Option<Question<'a>> {
    let calls = run.at_node(call.node).filter(|other| other.callee() == call.callee());
    let attempts = calls.flat_map(|call| (0..call.attempts.len()).map(move |index| (call, index)));
    let failed = attempts.filter(|(call, index)| has_failed(&call.attempts[*index], by));
    let (call, attempt) = failed.max_by_key(|(call, index)| call.attempts[*index].end)?;
    Some(Question::FailedAttempt { call, attempt })
}

/// The last call that a span has waited for and that has failed, perhaps only with a certain error.
fn failed_call<'a>(span: SpanRef<'a>, error: Option<Reason>) -> Option<SpanRef<'a>> {
    span.children().rfind(|call| {
        matches!(call.kind, Kind::Call { is_awaited: true, .. })
            && call.has_failed(span.end)
            && (error.is_none() || call.error == error)
    })
}

/// Whether a span has ended because its own process or machine has.
pub fn has_died(run: &Run, span: SpanRef) -> bool {
    span.error == Some(Reason::Crashed)
        || span.error == Some(Reason::Reset) && run.stops_at(span.node, span.end)
}

/// An operation fails with the error of one of its calls.
pub fn passed_on<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Failure(span) = question else { return None };
    let call = failed_call(span, span.error).filter(|_| !has_died(run, span))?;
    Some(Question::FailedCall(call).into())
}

/// That a node turns away requests like this one, since the first of them.
pub fn rejected(run: &Run, span: SpanRef) -> Option<Finding> {
    let (node, reason) = (span.node, span.error?);
    let alike = run.at_node(node).filter(|other| {
        other.callee().is_none() && other.error == span.error && other.operation == span.operation
    });
    // What a step decides is about one request, and a limit is a state.
    let first = run.first_to_end(alike).filter(|_| !reason.is_decision());
    let at = first.map_or(span.end, |first| first.end.min(span.end));

    let window = Window::new(span.start, span.end);
    let is_injected = match reason {
        Reason::RateLimited => {
            run.is_told(node, window, |input| matches!(input, Input::Fault(Fault::Limit(_), _)))
        }
        Reason::ReadOnly => {
            run.system.stuck_callers(run.system.block_of(node)).next().is_none()
                || run.is_told(node, window, |input| matches!(input, Input::ReadOnly))
        }
        _ => false,
    };
    Some(Calls::Rejected { node, operation: span.operation.clone(), reason, is_injected }.at(at))
}

/// A node fails a request by itself.
pub fn own_failure<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Failure(span) = question else { return None };
    let (node, block, at) = (span.node, run.block_of(span), span.end);

    Some(match span.error? {
        Reason::Crashed => Answer::new(),
        Reason::Reset => Question::Stopped { node, at, call: None }.into(),
        Reason::QueueFull => {
            let queued = span.phases().last().and_then(|(activity, from, _)| match activity {
                Activity::Queued(pool) if from < at => Some((pool, from)),
                _ => None,
            });
            let (pool, from) = queued.unwrap_or((run.system.main_pool(node), at));
            Question::Wait(Piece { wait: Wait::Queue(pool), span, from, to: at }).into()
        }
        Reason::Deadline | Reason::LockTimeout | Reason::PoolTimeout => out_of_time(span)?.into(),
        Reason::Error => errors(run, span),
        Reason::RateLimited => {
            Answer::from(rejected(run, span)?).asks([Question::demand(run, block, at)])
        }
        Reason::TooManyConnections => {
            let open = run.at_node(node).find(|other| other.is_open(at));
            let slow = open.filter(|_| run.has_causes());
            Answer::from(rejected(run, span)?)
                .asks(slow.map(|open| Question::delay(open, open.start, open.end.min(run.horizon))))
        }
        Reason::Failed | Reason::Rejected => {
            let decision =
                Question::Decision { trace: span.trace, span: Some(span.index), until: at };
            Answer::from(rejected(run, span)?)
                .asks([decision])
                .asks(failed_call(span, None).map(Question::FailedCall))
        }
        _ => rejected(run, span)?.into(),
    })
}

/// Asks where the time has gone of a span that had none left, or else that of the nearest one above that had some.
fn out_of_time(span: SpanRef<'_>) -> Option<Question<'_>> {
    let at = span.end;
    let waited = span.ancestors().find(|above| above.start < at && !above.activities.is_empty())?;
    Some(Question::delay(waited, waited.start, at))
}

/// A request gets the error of an injected or a declared rate.
fn errors<'a>(run: &Run<'a>, span: SpanRef<'a>) -> Answer<'a> {
    let (node, block) = (span.node, run.block_of(span));
    let injected = run.impaired(node, Window::new(span.start, span.end), Impairment::Failing);
    let Some(since) = injected else {
        let window = run.since_calm(span.end);
        let ended = || run.served(block).filter(|other| window.contains(other.end));
        let failed = Share::of(ended().map(|other| other.error == span.error), window);
        let first = run.first_to_end(ended().filter(|other| other.error == span.error));
        return Calls::Errors { block, failed }
            .at(first.map_or(span.end, |first| first.end))
            .into();
    };

    let Some(call) = span.parent().filter(|call| call.callee().is_some()) else {
        return Answer::new();
    };
    let routing = Answer::from(Question::Routing { call, node, at: span.end });
    // The calls of probes and of start-up operations are not counted.
    if !call.has_failed(run.symptom.at) || call.trace.request.is_none() {
        return routing;
    }

    let (edge, window) = (run.edge_of(call), run.since_calm(call.end).clip(since, call.end));
    let ended = || run.calls(edge).filter(|other| window.contains(other.end));
    let failed = Share::of(ended().map(|other| other.error.is_some()), window);
    let first = run.first_to_end(ended().filter(|other| other.error.is_some()));
    routing.shows([Calls::Failed { edge, failed }.at(first.map_or(call.end, |first| first.end))])
}

/// A call ends with its caller, or fails because its attempts do.
pub fn sent_call<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::FailedCall(call) = question else { return None };
    if has_died(run, call) {
        let stopped = Question::Stopped { node: call.node, at: call.end, call: None };
        return Some(Answer::new().asks((call.error == Some(Reason::Reset)).then_some(stopped)));
    }

    let last =
        call.attempts.len().checked_sub(1).filter(|last| call.attempts[*last].to.is_some())?;
    let attempt = costliest(call, call.end).unwrap_or(last);
    // The wait for a connection counts towards a deadline.
    let sent = call.began(attempt);
    let is_mostly_queued = attempt == 0 && sent.since(call.start) > call.end.since(sent);
    Some(match call.error {
        Some(Reason::Deadline) if is_mostly_queued => {
            Question::delay(call, call.start, call.end).into()
        }
        _ => Question::FailedAttempt { call, attempt }.into(),
    })
}

/// The caller does not send the last attempt of a call.
pub fn unsent_call<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::FailedCall(call) = question else { return None };
    let (edge, reason, at) = (run.edge_of(call), call.error?, call.end);
    let alike = || run.at_node(call.node).filter(|other| other.callee() == call.callee());

    let next = match reason {
        Reason::PoolTimeout | Reason::Deadline => return Some(out_of_time(call)?.into()),
        Reason::BulkheadFull => {
            let oldest = alike().find(|other| other.is_open(at));
            oldest.map(|open| Question::delay(open, open.start, at.max(open.start + Duration(1))))
        }
        Reason::RateLimited => Some(Question::demand(run, edge.from, at)),
        Reason::CircuitOpen | Reason::Throttled => last_failure(run, call, at),
        _ => return None,
    };
    let first = run.first_to_end(alike().filter(|other| other.error == call.error));
    let since = first.map_or(at, |first| first.end.min(at));
    Some(Answer::from(Calls::HeldBack { edge, reason }.at(since)).asks(next))
}

/// An attempt is refused, finds no primary, gets an error, or times out.
pub fn failed_attempt<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::FailedAttempt { call, attempt } = question else { return None };
    let Attempt { to: Some(node), error: Some(error), end, .. } = call.attempts[attempt] else {
        return None;
    };
    let edge = run.edge_of(call);

    Some(match (error, call.served(attempt)) {
        (Reason::Refused | Reason::Reset, None) => {
            Question::Stopped { node, at: end, call: Some(call) }.into()
        }
        (Reason::Unavailable | Reason::Redirected, None) => {
            Calls::NoPrimary { edge }.at(end).into()
        }
        (_, Some(served)) if served.error == Some(error) && served.end <= end => {
            Question::Failure(served).into()
        }
        (Reason::Reset, Some(_)) => Question::Stopped { node, at: end, call: None }.into(),
        (_, served) if error.is_timeout() => {
            let (after, is_deadline) = (end.since(call.began(attempt)), error == Reason::Deadline);
            let is_taken = served.is_some_and(|served| served.error != Some(Reason::Crashed));
            // A paused caller notices its timeout late.
            let is_due = run.system.policy(edge).is_some_and(|policy| policy.timeout == after);
            let request = call.trace.request.filter(|_| is_taken && (is_due || is_deadline));
            let timeout = |request| Calls::TimedOut { edge, request, after, is_deadline }.at(end);
            Answer::from(Question::NoResponse { call, attempt, until: end })
                .shows(request.map(timeout))
        }
        (_, Some(served)) => Question::trouble(served, end).into(),
        (Reason::Error, None) => {
            run.impaired(node, Window::new(call.start, end), Impairment::Failing)?;
            Answer::new()
        }
        _ => return None,
    })
}
