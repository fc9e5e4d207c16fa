//! Follows a delay down the calls of a request, to where the time goes.

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::architecture::Kind as Block;
use pattern::language::Subject;
use pattern::statistics::Phase;
use pattern::telemetry::{Activity, Change, OperationKind, Reason};

use super::failures::{costliest, has_died, last_failure};
use super::{MANY, demand, is_slower};
use crate::why::evidence::{
    Calls, Edge, Finding, Impairment, Leg, Outage, Pace, Share, Slowness, Wait, Window,
};
use crate::why::graph::{Answer, Question};
use crate::why::recording::waits::{self, Piece};
use crate::why::recording::{Run, median};
use crate::why::traces::{Attempt, Kind, SpanRef};

/// From so many calls in a row on, their number helps to understand a delay.
const SEVERAL: usize = 3;

/// A wait in a queue matters if it takes one part in this many of the promised latency.
const QUEUE_SHARE: u64 = 4;

/// The wait to which most of the time goes explains a delay.
pub fn delay<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Delay { span, window } = question else { return None };
    let mut pieces = waits::pieces(span, window.from, window.to);
    // Without a fault, work takes as long as it always has. If others are in time with it, a queue makes the difference.
    let is_queue = |piece: &Piece| matches!(piece.wait, Wait::Queue(_));
    let queued: u64 = pieces.iter().filter(|piece| is_queue(piece)).map(Piece::micros).sum();
    if let Subject::Objective { within: Some(limit), .. } = run.symptom.subject
        && !run.has_causes()
        && queued * QUEUE_SHARE > limit.0
    {
        pieces.retain(is_queue);
    }
    let most = waits::dominant(pieces)?;
    let longest = most.pieces[0];

    let many = matches!(longest.wait, Wait::Call(_)).then(|| {
        let alike = span.children().filter(|call| call.callee() == longest.span.callee());
        let together = alike.filter(|call| call.start == longest.span.start).count();
        let pace = match (most.pieces.len(), together) {
            (MANY.., _) => Pace::Serial,
            (_, MANY..) => Pace::Parallel,
            (SEVERAL.., _) if !run.has_causes() => Pace::Serial,
            _ => return None,
        };
        Some(many_calls(run, span, longest.span, pace))
    });
    Some(Answer::from(Question::Wait(longest)).shows(many.flatten()))
}

/// Counts the calls of a span that go where one of them does.
pub fn many_calls(run: &Run, span: SpanRef, call: SpanRef, pace: Pace) -> Finding {
    let alike = span.children().filter(|other| other.callee() == call.callee());
    let calls = alike.filter(|other| pace != Pace::Parallel || other.start == call.start).count();
    Calls::Many { edge: run.edge_of(call), request: span.request(), calls, pace }.at(span.start)
}

/// A repeated request has done nothing yet, or claims its idempotency key, while the first one runs. The claim of an
/// attempt that has crashed stays until it expires.
pub fn awaits_original<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Wait(Piece { wait, span, from, to }) = question else { return None };
    let is_claim = |call: SpanRef| call.operation.kind() == OperationKind::ClaimKey;
    let repeated = match wait {
        Wait::Call(_) if is_claim(span) => span.parent()?,
        Wait::Work if span.activities.is_empty() => span,
        _ => return None,
    };

    let block = run.block_of(repeated);
    run.system.service(block)?;
    let earlier = || {
        let spans = span.trace.refs().take(repeated.index);
        spans.filter(|other| other.callee().is_none() && other.operation == repeated.operation)
    };
    let waits_too =
        |other: &SpanRef| other.children().any(|call| is_claim(call) && call.is_open(from));
    let holder = earlier().find(|other| other.is_open(from) && !waits_too(other));
    let crashed = earlier().find(|other| has_died(run, *other) && other.end <= from);

    let (is_orphaned, next) = match crashed.filter(|_| is_claim(span) && holder.is_none()) {
        Some(crashed) => (true, Question::Failure(crashed)),
        None => {
            let original = holder.or_else(|| earlier().find(|other| other.is_open(from)))?;
            (false, Question::delay(original, from, to))
        }
    };
    let finding = Calls::AwaitsOriginal { block, request: span.request(), is_orphaned };
    Some(Answer::from(finding.at(repeated.start)).asks([next]))
}

/// A lookup in a cache with a single flight lasts as long as the call of another that has missed.
pub fn awaits_fill<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Wait(Piece { wait: Wait::Work, span, from, to }) = question else { return None };
    let (cache, key) = (run.block_of(span), span.key?);
    if !run.system.cache(cache)?.is_single_flight || !span.serves(OperationKind::Get) {
        return None;
    }

    let middle = Time(from.0.midpoint(to.0));
    let misses = run.at_node(span.node).rev().filter(|miss| miss.is_miss && miss.key == span.key);
    let mut fills = misses.filter(|miss| miss.end <= middle).filter_map(|miss| {
        let lookup = miss.parent()?;
        lookup.parent()?.children().find(|call| call.index > lookup.index)
    });
    let fill = fills.next().filter(|fill| fill.is_open(middle))?;
    let finding = Calls::AwaitsFill { cache, key }.at(span.start);
    Some(Answer::from(finding).asks([Question::delay(fill, fill.start, fill.end.min(to))]))
}

/// How long a node has worked or slept for a span.
fn work_of(run: &Run, span: SpanRef) -> Duration {
    if span.activities.is_empty() {
        return span.length(run.horizon);
    }
    let phases = span.phases();
    let own =
        phases.filter(|(activity, ..)| matches!(activity, Activity::Working | Activity::Sleeping));
    Duration(own.map(|(_, from, to)| to.min(run.horizon).since(from).0).sum())
}

/// The median work for the operation of a span before the first cause, or else in the first second.
fn usual_work(run: &Run, span: SpanRef) -> Option<Duration> {
    let calm = if run.has_causes() { run.calm() } else { Time(1_000_000) };
    let earlier = run.served(run.block_of(span)).filter(|other| {
        other.end < calm && other.error.is_none() && other.operation == span.operation
    });
    median(earlier.map(|other| work_of(run, other)))
}

/// Whether a fault makes a piece of work slow. One that sets the usual latency again does not.
pub fn is_slowed_by_fault(run: &Run, piece: Piece) -> bool {
    let Piece { span, .. } = piece;
    let began =
        span.phases().find(|(_, _, to)| *to > piece.from).map_or(span.start, |(_, from, _)| from);
    let window = Window::new(began, piece.to);
    let is_slow = || usual_work(run, span).is_none_or(|usual| is_slower(work_of(run, span), usual));
    let is_in_force = |how| run.impaired(span.node, window, how).is_some();
    is_in_force(Impairment::Paused) || is_in_force(Impairment::Slow) && is_slow()
}

/// Why the design itself makes the work of a span slower than usual, if it does.
pub fn slowness(run: &Run, span: SpanRef) -> Option<Slowness> {
    let service = run.system.service(run.block_of(span))?;
    let ready = run.phases(span.node, span.end).find(|(_, phase)| *phase == Phase::Ready);
    let is_cold = ready
        .zip(service.warmup)
        .is_some_and(|((since, _), length)| since > Time::ZERO && span.start < since + length);
    if !is_cold && service.slowdown.0 == 0 {
        return None;
    }

    let usual = usual_work(run, span).filter(|usual| is_slower(work_of(run, span), *usual))?;
    Some(if is_cold { Slowness::WarmUp(usual) } else { Slowness::Crowded(usual) })
}

/// The work of a node takes long: by a fault, by the node's state, or as the design says.
pub fn slow_work<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Wait(piece @ Piece { wait: Wait::Work, span, to, .. }) = question else {
        return None;
    };
    let (node, request) = (span.node, span.request());

    if is_slowed_by_fault(run, piece) {
        let awaited = span
            .ancestors()
            .take_while(|above| !matches!(above.kind, Kind::Call { is_awaited: false, .. }));
        let mut path = Vec::new();
        for above in awaited.filter(|above| above.callee().is_none()) {
            path.insert(0, run.block_of(above));
            if above.is_consumption() {
                break;
            }
        }
        let waits = (path.len() > 1).then(|| Calls::WaitsFor { path, request }.at(piece.from));
        let call = span.parent().filter(|call| call.callee().is_some());
        let routing = call.map(|call| Question::Routing { call, node, at: to });
        return Some(Answer::new().shows(waits).asks(routing));
    }

    let why = slowness(run, span).unwrap_or(Slowness::Declared);
    let (operation, took) = (span.operation.clone(), work_of(run, span));
    Some(Calls::Work { node, request, operation, took, why }.at(span.start).into())
}

/// A call takes long because its current attempt does, or because earlier ones have failed.
pub fn slow_call<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Wait(Piece { wait: Wait::Call(_), span: call, from, to }) = question else {
        return None;
    };
    // A call that hangs until its caller dies has not failed at the callee.
    let to = if has_died(run, call) { to.min(call.end - Duration(1)) } else { to };

    // A hedged request is only a second chance for the attempt that is slow.
    let last = call.attempts.iter().rposition(|sent| sent.start < to && !sent.is_hedged)?;
    let current = call.attempts[last];
    let is_most = current.end.min(to).since(current.start.max(from)).0 * 2 >= to.since(from).0;
    let has_failed =
        current.end <= to && current.error.is_some_and(|error| error != Reason::Redirected);

    let next = match costliest(call, to) {
        Some(attempt) if has_failed || !is_most => Question::FailedAttempt { call, attempt },
        _ if current.to.is_some() => Question::NoResponse { call, attempt: last, until: to },
        _ => last_failure(run, call, to)?,
    };
    let misses = demand::lookup_before(run, call).map(|_| {
        let window = run.around(call.start, Window::new(run.calm(), Time::NEVER));
        Question::Calls { edge: run.edge_of(call), loaded: None, window }
    });
    Some(Answer::from(next).asks(misses))
}

/// A transaction waits before it is repeated.
pub fn back_off<'a>(_: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Wait(Piece { wait: Wait::Backoff, span, from, .. }) = question else {
        return None;
    };
    span.children()
        .rfind(|call| call.has_failed(from))
        .map(|call| Question::FailedCall(call).into())
}

pub fn replication<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Wait(Piece { wait: Wait::Replication, span, from, .. }) = question else {
        return None;
    };
    let (_, since, end) = span.phases().find(|(_, _, to)| *to > from)?;
    let (waited, is_open) = (end.min(run.horizon).since(since), end > run.horizon);
    let (node, request) = (span.node, span.request());
    Some(Calls::Replication { node, request, waited, is_open }.at(since).into())
}

/// The node of an attempt is down, paused or cut off, and does not take it in time.
pub fn silent_node<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::NoResponse { call, attempt, until } = question else { return None };
    let Attempt { to: Some(node), start, end, .. } = call.attempts[attempt] else { return None };
    let (edge, until, served) = (run.edge_of(call), until.min(end), call.served(attempt));

    if let Some(served) = served.filter(|served| served.start < until) {
        let is_lost = served.error == Some(Reason::Crashed) && served.end <= until;
        return is_lost.then(|| Calls::DownMidCall { edge, node }.at(served.end).into());
    }

    let window = Window::new(start, until);
    let down = run.down_since(node, until).or_else(|| run.down_since(node, start));
    // It can also crash while the call is on its way, and be back before the timeout.
    let crashes =
        run.changes(node, until).filter(|(at, change)| *at >= start && *change == Change::Down);
    let down = down.or(crashes.last().map(|(at, _)| at).filter(|_| served.is_none()));
    // Health checks and claims of idempotency keys have no spans at their node, even if they arrive.
    let has_spans = !matches!(
        call.operation.kind(),
        OperationKind::Housekeeping | OperationKind::ClaimKey | OperationKind::FinishKey
    );
    let is_cut_off = || run.impaired(node, window, Impairment::Unreached).is_some();
    let (state, since) = match (down, run.impaired(node, window, Impairment::Paused)) {
        (Some(since), _) => (Impairment::Down, since),
        (_, Some(since)) => (Impairment::Paused, since),
        _ if served.is_none() && run.is_lossy(window) && (has_spans || is_cut_off()) => {
            (Impairment::Unreached, start)
        }
        _ => return None,
    };

    // A long timeout outlasts the fault.
    let seen = since.max(start);
    let moments = [until, until.min(seen + Duration::secs(1)), seen];
    if let Some(finding) = moments.into_iter().find_map(|at| routed(run, call, node, at)) {
        return Some(finding.into());
    }

    let mut others = run.system.nodes(edge.to).filter(|other| run.has_run(*other, seen));
    let is_declared = run.system.nodes(edge.to).any(|declared| declared == node);
    let outage = if is_declared && others.all(|other| run.down_since(other, seen).is_some()) {
        Outage::Whole(seen)
    } else if is_declared && state != Impairment::Unreached {
        failover(run, node, seen)
    } else {
        Outage::Partial
    };
    let sent = run.calls(edge).flat_map(|other| &other.get().attempts);
    let unanswered = sent.filter(|sent| sent.to == Some(node) && sent.start >= since);
    let first = unanswered.map(|sent| sent.start).min().map_or(seen, |first| first.min(seen));
    let is_detour =
        outage == Outage::Partial && run.system.has_leader(edge.to) && !run.leads(node, seen);
    let origin = is_detour.then(|| timeout_at_leader(run, edge, start)).flatten();
    Some(Answer::from(Calls::Silent { edge, node, state, outage }.at(first)).asks(origin))
}

/// Asks about the last attempt until a time that a leader has taken and not answered, after which callers try its peers.
fn timeout_at_leader<'a>(run: &Run<'a>, edge: Edge, by: Time) -> Option<Question<'a>> {
    let attempts =
        run.calls(edge).flat_map(|call| (0..call.attempts.len()).map(move |nth| (call, nth)));
    let unanswered = attempts.filter(|(call, nth)| {
        let Attempt { end, error, .. } = call.attempts[*nth];
        (run.calm()..=by).contains(&end)
            && error == Some(Reason::Timeout)
            && call.served(*nth).is_some_and(|served| run.leads(served.node, by))
    });
    let (call, attempt) = unanswered.max_by_key(|(call, nth)| call.attempts[*nth].end)?;
    Some(Question::FailedAttempt { call, attempt })
}

/// Whether the peers of a node that is silent at a time lack a leader, and can elect one. Callers try them all.
fn failover(run: &Run, silent: NodeId, seen: Time) -> Outage {
    let block = run.system.block_of(silent);
    let peers = || run.system.peers(silent);
    let up = || peers().filter(|peer| *peer != silent && run.down_since(*peer, seen).is_none());
    let is_leaderless = run.system.has_leader(block) && !up().any(|peer| run.leads(peer, seen));

    if is_leaderless && run.system.needs_majority(block) && 2 * up().count() <= peers().count() {
        Outage::NoMajority { seen, up: up().count() }
    } else if run.leads(silent, seen) {
        Outage::AwaitsFailover(seen)
    } else {
        Outage::Partial
    }
}

/// An attempt arrives, and its time goes to its node or else to the network.
pub fn slow_attempt<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::NoResponse { call, attempt, until } = question else { return None };
    let Attempt { start, end, error, .. } = call.attempts[attempt];
    let (served, until) = (call.served(attempt)?, until.min(end));
    if served.length(until).0 * 2 >= until.since(start).0 {
        return Some(Question::delay(served, served.start, until).into());
    } else if run.impaired(call.node, Window::new(start, until), Impairment::Paused).is_some() {
        return Some(Answer::new());
    }

    let (outbound, inbound) = (served.start.since(start), until.since(served.end));
    let leg = match error {
        _ if outbound >= inbound => Leg::Request(outbound),
        None if end != Time::NEVER => Leg::Response(end.since(served.end)),
        Some(error) if !error.is_timeout() && served.error == Some(error) => {
            Leg::Response(end.since(served.end))
        }
        _ => Leg::NoResponse,
    };
    let regions =
        [call.node, served.node].map(|node| run.system.architecture.region_of(node).unwrap_or(0));
    let crosses_regions = regions[0] != regions[1]
        && leg != Leg::NoResponse
        && !run.is_lossy(Window::new(start, until));
    let finding =
        Calls::Network { edge: run.edge_of(call), request: call.request(), leg, crosses_regions }
            .at(start);
    Some(Answer::from(finding).asks([Question::Routing { call, node: served.node, at: until }]))
}

pub fn routing<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Routing { call, node, at } = question else { return None };
    routed(run, call, node, at).filter(|_| run.symptom.is_statistical()).map(Answer::from)
}

/// What is wrong with a node at a time, and since when.
fn impairment(run: &Run, node: NodeId, at: Time) -> Option<(Impairment, Time)> {
    let dead = run.phases(node, at).next().filter(|(_, phase)| *phase == Phase::Crashed);
    let injected =
        [Impairment::Paused, Impairment::Slow, Impairment::Failing, Impairment::Unreached];
    let injected = injected
        .into_iter()
        .find_map(|how| Some((how, run.impaired(node, Window::new(at, at), how)?)));
    let down = run.down_since(node, at).map(|since| (Impairment::Down, since));
    down.or(dead.map(|(since, _)| (Impairment::Dead, since))).or(injected)
}

/// The share of an edge's attempts that goes to an impaired replica until a time, if sound ones could take them.
pub fn routed(run: &Run, call: SpanRef, node: NodeId, at: Time) -> Option<Finding> {
    let edge @ Edge { to, .. } = run.edge_of(call);
    let (state, since) = impairment(run, node, at)?;
    let is_leaderless_store = run.system.kind(to) == Block::Store && !run.system.has_leader(to);
    let has_choice = match run.system.kind(to) {
        Block::Service | Block::External => !run.system.has_leader(to),
        Block::Store if is_leaderless_store => true,
        Block::Store => call.operation.kind() == OperationKind::Read && !run.leads(node, since),
        _ => false,
    };
    if !has_choice {
        return None;
    }

    let window = run.since_calm(at).clip(since, at);
    let attempts = run.calls(edge).flat_map(|other| &other.get().attempts);
    let sent = attempts.filter(|sent| window.contains(sent.start));
    let sent: Vec<(NodeId, Time)> = sent.filter_map(|sent| Some((sent.to?, sent.start))).collect();
    // Any replica of such a store can coordinate a call, even one in a region that gets none.
    let is_used = |peer| is_leaderless_store || sent.iter().any(|(target, _)| *target == peer);
    let is_sound = |peer: NodeId| is_used(peer) && impairment(run, peer, at).is_none();
    let first = sent.iter().filter(|(target, _)| *target == node).map(|(_, start)| *start).min()?;
    let share = Share::of(sent.iter().map(|(target, _)| *target == node), window);
    run.system
        .peers(node)
        .any(is_sound)
        .then(|| Calls::Routed { edge, node, state, share }.at(first))
}
