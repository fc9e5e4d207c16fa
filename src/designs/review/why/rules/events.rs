//! Explains what has become of an event: why it is late, lost, or delivered again.

use std::ops::Range;

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use language::model::Storage;
use pattern::statistics::Phase;
use pattern::telemetry::{Change, Effect, OperationKind, Reason};

use super::failures::has_died;
use super::processes::one_off;
use super::{HOG, is_slower, skew};
use crate::why::evidence::{
    Consumers, Crowding, Delivery, Edge, Events, Fate, Flow, Impairment, Tally, Wait, Window,
    percent,
};
use crate::why::graph::{Answer, Question};
use crate::why::recording::waits::{self, Piece};
use crate::why::recording::{Run, Subscription, heaviest, median};
use crate::why::traces::SpanRef;

/// An event is given up, lost, held up, or still at work.
pub fn late_event<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::LateEvent { event, at } = question else { return None };
    let (edge, request) = (event.edge, event.published.request());
    let spans: Vec<SpanRef> = run.consumptions(event).filter(|span| span.start <= at).collect();
    let last = spans.last().copied();
    let trouble = last.map(|last| Question::trouble(last, at));

    match run.commit(event, at) {
        Some(commit) if commit.is_dead_letter => {
            let deliveries = run.deliveries(event).filter(|(time, _)| *time <= commit.at).count();
            let finding = Events::DeadLetter { edge, request, deliveries }.at(commit.at);
            let waiting = Question::Backlog { event, at: commit.at - Duration(1) };
            return Some(Answer::from(finding).asks([trouble.unwrap_or(waiting)]));
        }
        Some(commit) if last.is_none_or(|last| last.has_failed(at) && last.end >= commit.at) => {
            let finding = Events::CommittedEarly { edge, request }.at(commit.at);
            // The commit of a leader that was cut off is lost together with the event.
            let lost = lost_in_failover(run, event, at).unwrap_or_default();
            return Some(Answer::from(finding).and(lost).asks(trouble));
        }
        _ => {}
    }
    if is_erased(run, event, at) {
        return Some(Answer::new());
    }
    if let Some(answer) = poll_timeout(run, edge, None, Window::new(event.since(), at)) {
        return Some(answer);
    }

    Some(match last {
        Some(last) if last.has_failed(at) && !last.error.is_some_and(Reason::is_final) => {
            Question::Redelivery { span: spans[0], at }.into()
        }
        // The rest of its batch keeps it from being committed.
        Some(last) if last.end <= at => slowest_open(run, edge, at)?.into(),
        Some(last) if spans.len() > 1 && last.start.since(spans[0].start) > last.length(at) => {
            Question::Redelivery { span: spans[0], at }.into()
        }
        Some(last) if last.start.since(event.since()) <= last.length(at) => {
            Answer::new().asks(trouble)
        }
        Some(_) => Question::Backlog { event, at: spans[0].start }.into(),
        None => lost_in_failover(run, event, at)
            .or_else(|| stranded(run, event, at))
            .unwrap_or_else(|| Question::Backlog { event, at }.into()),
    })
}

/// Whether all nodes of a broker have lost their data since they got an event, so that it waits nowhere.
fn is_erased(run: &Run, event: Subscription, at: Time) -> bool {
    let storage = run.system.storage(event.edge.from);
    let erases = |change| match change {
        Change::Down => storage != Storage::Durable,
        change => storage == Storage::Memory && change == Change::Process(Phase::Crashed),
    };
    run.system.nodes(event.edge.from).all(|node| {
        run.changes(node, at).any(|(time, change)| time >= event.since() && erases(change))
    })
}

/// Asks about the event of an edge that is at work for longest at a time.
fn slowest_open<'a>(run: &Run<'a>, edge: Edge, at: Time) -> Option<Question<'a>> {
    let oldest =
        run.consumed(edge).filter(|span| span.is_open(at)).min_by_key(|span| span.start)?;
    Some(Question::delay(oldest, oldest.start, at))
}

/// The node that has stored an event no longer leads, and the new leader delivers only later ones.
fn lost_in_failover<'a>(run: &Run<'a>, event: Subscription<'a>, at: Time) -> Option<Answer<'a>> {
    let (edge, old) = (event.edge, event.published.mark.node);
    let (since, leader) = run.last_takeover(old, at).filter(|(_, leader)| *leader != old)?;
    let is_newer = |other: Subscription<'a>| {
        other.edge == edge && other.published.mark.node == leader && run.is_processed(other, at)
    };
    let is_lost = run.consumptions(event).next().is_none() && run.events(at).any(is_newer);
    is_lost.then(|| {
        Events::LostInFailover { edge, request: event.published.request(), leader }.at(since).into()
    })
}

/// The last delivery of an event has gone to a consumer that does not serve.
fn stranded<'a>(run: &Run<'a>, event: Subscription<'a>, at: Time) -> Option<Answer<'a>> {
    let (sent, member) = run.deliveries(event).filter(|(sent, _)| *sent <= at).last()?;
    let has_others = run.system.peers(member).any(|peer| run.is_serving(peer, at));
    let request = event.published.request();
    (has_others && !run.is_serving(member, sent))
        .then(|| Events::Stranded { edge: event.edge, request, member }.at(sent).into())
}

/// An event waits behind others, because consumers fail, are slow, are missing, or get too many.
pub fn backlog<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Backlog { event, at } = question else { return None };
    let (edge, since) = (event.edge, event.since());
    // An event that is committed before it is processed has left the broker by then.
    let at = run.commit(event, at).map_or(at, |commit| commit.at - Duration(1));
    if at <= since {
        return None;
    }

    let events: Vec<Subscription> =
        run.events(run.horizon).filter(|other| other.edge == edge).collect();
    let consumed: Vec<SpanRef> = run.consumed(edge).collect();

    let window = run.around(at, Window::new(since, at));
    let processed = consumed.iter().filter(|span| span.error.is_none_or(Reason::is_final));
    let flow = Flow {
        arrived: Tally::of(events.iter().map(|other| other.since()), window),
        completed: Tally::of(processed.map(|span| span.end), window),
    };
    let backlog =
        events.iter().filter(|other| other.since() <= at && run.is_waiting(**other, at)).count();
    let (request, waited) = (event.published.request(), at.since(since));
    let answer = Answer::from(Events::Backlog { edge, request, waited, backlog, flow }.at(since));

    let meanwhile: Vec<SpanRef> =
        consumed.into_iter().filter(|span| span.end > since && span.start < at).collect();
    if let Some(span) = blocker(&meanwhile, at) {
        return Some(answer.asks([Question::Redelivery { span, at }]));
    }

    let node = run.system.nodes(edge.to).next()?;
    let answer = answer.shows(skew::hot_partition(run, &events, at));
    let supply = Question::Supply { node, at, is_overloaded: true };
    let from = run.recent(at, since);
    let pieces: Vec<Piece> =
        meanwhile.iter().flat_map(|span| waits::pieces(*span, from, at)).collect();
    let crowding = crowding(run, event, &meanwhile, Window::new(from, at));
    let is_busy = pieces.iter().map(Piece::micros).sum::<u64>() * 2 >= at.since(from).0;
    let Some(most) = waits::dominant(pieces).filter(|_| is_busy) else {
        return Some(answer.asks([supply]));
    };

    let piece = most.pieces[most.pieces.len() / 4];
    let consumers = consumers(run, edge, piece, &meanwhile, at);
    let is_plain = consumers.as_ref().is_some_and(|consumers| !consumers.is_slower)
        && waits::share(&waits::leaves(&most.pieces), &|leaf| {
            matches!(leaf.wait, Wait::Queue(_) | Wait::Lock)
        }) < 50;
    let demand =
        Question::Demand { block: edge.from, loaded: edge.to, window, only_retries: !is_plain };
    let began = piece.span.start.min(since).max(run.calm());
    let busy = consumers.map(|consumers| Events::Consumers(Box::new(consumers)).at(began));
    // Jobs that a fault has slowed down are its victims.
    let crowding = if is_plain || !run.has_causes() { crowding } else { None };
    Some(
        answer
            .shows(busy)
            .shows(crowding.map(|crowding| Events::Crowded(Box::new(crowding)).at(began)))
            .asks((!is_plain).then_some(Question::Wait(piece)))
            .asks([demand, supply]),
    )
}

/// The other event whose jobs take most of the consumers' time in a window, while one waits.
fn crowding(
    run: &Run,
    waiting: Subscription,
    jobs: &[SpanRef],
    window: Window,
) -> Option<Crowding> {
    let micros = |job: &SpanRef| window.clip(job.start, job.end).length().0;
    let event_of = |job: &SpanRef| match job.operation.kind() {
        OperationKind::Event(event) => Some(u32::from(event)),
        _ => None,
    };
    let (event, time) =
        heaviest(jobs.iter().filter_map(|job| Some((event_of(job)?, micros(job)))))?;
    let percent = percent(time, jobs.iter().map(micros).sum());
    if event == u32::from(waiting.event) || percent < HOG {
        return None;
    }

    let mut bulk = jobs.iter().filter(|job| event_of(job) == Some(event));
    let first = bulk.next()?;
    let load = run.load_of(first.trace).filter(|load| {
        run.load_of(waiting.published.trace) != Some(*load)
            && bulk.all(|job| run.load_of(job.trace) == Some(*load))
    });
    Some(Crowding { edge: waiting.edge, operation: first.operation.clone(), load, percent, window })
}

/// The first try of the event that fails most often, if it does so again and again, or if most events fail.
fn blocker<'a>(spans: &[SpanRef<'a>], at: Time) -> Option<SpanRef<'a>> {
    let has_failed =
        |span: &&SpanRef| span.has_failed(at) && !span.error.is_some_and(Reason::is_final);
    let failed: Vec<&SpanRef> = spans.iter().filter(has_failed).collect();
    let (request, failures) = heaviest(failed.iter().map(|span| (span.request(), 1)))?;
    if failures < 2 && failed.len() * 2 <= spans.len() {
        return None;
    }

    let last = **failed.iter().find(|span| span.request() == request)?;
    last.trace.refs().find(|first| {
        first.kind == last.kind && first.operation == last.operation && first.error.is_some()
    })
}

/// How long consumers work or call for an event, if that is what a piece of their time is.
fn consumers(
    run: &Run,
    edge: Edge,
    piece: Piece,
    meanwhile: &[SpanRef],
    at: Time,
) -> Option<Consumers> {
    let span = piece.span;
    // The response to a paused consumer has long been there, so its callee is not to blame.
    if run.impaired(span.node, piece.window(), Impairment::Paused).is_some() {
        return None;
    }
    let (callee, alike): (_, Vec<SpanRef>) = match piece.wait {
        Wait::Call(_) => (Some(run.edge_of(span).to), run.calls(run.edge_of(span)).collect()),
        Wait::Work => (None, run.consumed(edge).collect()),
        _ => return None,
    };
    let took = span.length(run.horizon);
    let earlier =
        alike.iter().filter(|other| other.end < run.calm() && other.operation == span.operation);
    let usual = median(earlier.map(|other| other.length(run.horizon)));
    let is_hit = || run.case.causes.iter().any(|fault| fault.impairment().is_some());

    let seen = Time(piece.from.0.midpoint(piece.to.0)).min(at);
    let concurrent = meanwhile.iter().filter(|other| other.is_open(seen)).count();
    let is_slower = usual.map_or_else(is_hit, |usual| is_slower(took, usual));
    let consumers =
        Consumers { edge, callee, request: span.request(), took, is_slower, seen, concurrent };
    (span.end <= run.horizon).then_some(consumers)
}

/// Asks why the oldest event that a full broker has is not processed.
fn oldest_event<'a>(run: &Run<'a>, broker: usize, at: Time) -> Option<Question<'a>> {
    let open =
        run.events(at).filter(|event| event.edge.from == broker && run.is_waiting(*event, at));
    open.min_by_key(|event| event.since()).map(|event| Question::Backlog { event, at })
}

/// A broker at its capacity holds a publish before it works on it.
pub fn blocked_producer<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Wait(Piece { wait: Wait::Work, span, from, to }) = question else { return None };
    let (broker, at) = (run.block_of(span), Time(from.0.midpoint(to.0)));
    let capacity = run.system.broker(broker)?.capacity?;

    let open = run
        .events(at)
        .filter(|event| event.edge.from == broker && run.commit(*event, at).is_none());
    let finding = Events::Full { broker, rejects: false }.at(at);
    (open.count() + 1 >= capacity as usize)
        .then(|| Answer::from(finding).asks(oldest_event(run, broker, at)))
}

/// A queue at its maximum length rejects a publish.
pub fn rejected_producer<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Failure(span) = question else { return None };
    let broker = run.block_of(span);
    run.system.broker(broker).filter(|_| span.error == Some(Reason::QueueFull))?;
    let finding = Events::Full { broker, rejects: true }.at(span.end);
    Some(Answer::from(finding).asks(oldest_event(run, broker, span.end)))
}

/// A broker removes a consumer, or this one, for its slowness during a window.
fn poll_timeout<'a>(
    run: &Run<'a>,
    edge: Edge,
    only: Option<NodeId>,
    window: Window,
) -> Option<Answer<'a>> {
    let evictions =
        run.changes_in(edge.from, run.horizon).filter_map(|(at, _, change)| match change {
            // A member that is down misses the poll timeout too, but not because of a batch.
            Change::Evicted { member, is_slow: true }
                if run.system.block_of(member) == edge.to
                    && run.down_since(member, at).is_none() =>
            {
                Some((at, member))
            }
            _ => None,
        });
    let evictions: Vec<(Time, NodeId)> = evictions.collect();
    let is_meant = |(at, member): &&(Time, NodeId)| {
        window.contains(*at) && only.is_none_or(|only| only == *member)
    };
    let &(at, member) = evictions.iter().rfind(is_meant)?;
    let polled = at - run.system.policy(edge)?.timeout;

    let marks = run.traces.all().flat_map(|trace| &trace.marks);
    let batch =
        marks.filter(|mark| mark.at == polled && mark.effect == Effect::Delivered(member)).count();
    let spans = run.consumed(edge).filter(|span| span.node == member && span.start >= polled);
    let pieces = spans.flat_map(|span| waits::pieces(span, polled, at)).collect();
    let slow = waits::dominant(pieces).map(|most| Question::Wait(most.pieces[0]));

    let rebalanced =
        Events::Rebalanced { edge, times: evictions.len(), until: evictions[0].0 }.at(at);
    let exceeded = Events::PollTimeout { edge, member, batch }.at(at);
    Some(Answer::new().shows([rebalanced, exceeded]).asks(slow))
}

/// The broker gets no commit for a delivery in time.
pub fn redelivery<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Redelivery { span, at } = question else { return None };
    let edge = Edge { from: run.broker_of(span)?, to: run.block_of(span) };
    let (node, request) = (span.node, span.request());

    let mut marks = span.trace.marks.iter().rev();
    let delivery =
        marks.find(|mark| mark.effect == Effect::Delivered(node) && mark.at <= span.start);
    let delivered = delivery.map_or(span.start, |mark| mark.at);
    let later = span.trace.refs().skip(span.index + 1).filter(|other| {
        (other.kind, run.block_of(*other)) == (span.kind, edge.to)
            && other.operation == span.operation
    });
    let later: Vec<SpanRef> = later.filter(|other| other.start <= at).collect();
    let next = later.first().map_or(at, |other| other.start);
    if let Some(answer) = poll_timeout(run, edge, Some(node), Window::new(delivered, next)) {
        return Some(answer);
    }

    let mut since_start = run.changes(node, next).take_while(|(time, _)| *time >= span.start);
    let exit = since_start.find(|(_, change)| {
        matches!(change, Change::Down | Change::Process(Phase::Crashed | Phase::Stopped))
    });
    let expiry = delivered + run.system.policy(edge)?.timeout;
    let is_overdue = span.end > expiry;
    let takeover = delivery.and_then(|mark| run.last_takeover(mark.node, next));
    let fate = match (span.error.filter(|_| span.end <= next), exit) {
        (Some(error), _) if !has_died(run, span) && !error.is_final() => Fate::Failed(error),
        (_, Some((_, Change::Down))) => Fate::Crashed,
        (_, Some(_)) => Fate::Stopped,
        _ if is_duplicated(run, span, edge, delivered..expiry, at) => Fate::Duplicated,
        _ if is_overdue => Fate::Overdue,
        _ if takeover.is_some_and(|(since, _)| since > delivered) => Fate::FailedOver,
        _ => Fate::Uncommitted,
    };
    let cause = match (fate, exit) {
        (Fate::Stopped, Some((at, Change::Process(Phase::Crashed)))) => {
            Some(Question::Death { node, at })
        }
        (Fate::Failed(_), _) => Some(Question::Failure(span)),
        (Fate::Overdue, _) => Some(Question::delay(span, span.start, next)),
        _ => None,
    };

    let (after, times) = (Delivery { node, fate }, later.len());
    let finding = match times {
        1.. => Some(Events::Redelivered { edge, request, times, until: at, after }.at(next)),
        0 => exit
            .filter(|_| matches!(fate, Fate::Crashed | Fate::Stopped))
            .map(|(since, _)| Events::Stranded { edge, request, member: node }.at(since)),
    };
    Some(Answer::new().shows(finding).shows(one_off(run, span.trace)).asks(cause))
}

/// Whether only the queue's own duplicates explain the deliveries of an event up to a time: all came while it should
/// have been invisible, and nothing has happened to the broker.
fn is_duplicated(run: &Run, span: SpanRef, edge: Edge, invisible: Range<Time>, at: Time) -> bool {
    let mut deliveries = span.trace.marks.iter().filter(|mark| {
        mark.at <= at
            && matches!(mark.effect, Effect::Delivered(to) if run.system.block_of(to) == edge.to)
    });
    run.system.broker(edge.from).is_some_and(|broker| broker.duplicates.0 > 0)
        && deliveries.all(|mark| mark.at < invisible.end)
        && run.changes_in(edge.from, at).all(|(time, ..)| time <= invisible.start)
}
