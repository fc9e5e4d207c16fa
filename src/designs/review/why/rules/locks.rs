//! Explains a wait for a lock by what its holder does, and the errors of statements that contend.

use kernel::time::{Duration, Time};
use pattern::telemetry::{Activity, OperationKind, Reason};

use super::demand;
use super::failures::rejected;
use crate::why::evidence::{Detection, Edge, Holding, LockWait, Locks, Wait, Window};
use crate::why::graph::{Answer, Question};
use crate::why::recording::Run;
use crate::why::recording::waits::{self, Piece};
use crate::why::traces::SpanRef;

/// Through how many waiters the holder of a lock is sought.
const QUEUE: usize = 64;

/// A statement waits for a lock that another request has, or has asked for first.
pub fn lock_wait<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Wait(Piece { wait: Wait::Lock, span, from, to }) = question else { return None };
    let (Activity::Locked { behind, is_table, is_exclusive }, since, end) = locked(span, from)?
    else {
        return None;
    };
    let (edge, request) = (run.edge_to(span), span.request());
    let (waited, is_open) = (end.min(run.horizon).since(since), end > run.horizon);
    let wait = LockWait { request, waited, is_open, is_table, is_exclusive };

    let statement = ahead_of(run, span, behind?, since)?;
    let holder = run.edge_to(statement).from;
    if let Some((Activity::Locked { is_exclusive: true, .. }, asked, granted)) =
        locked(statement, since)
        && !is_exclusive
        && asked <= since
    {
        let ahead =
            Piece { wait: Wait::Lock, span: statement, from: asked.max(from), to: granted.min(to) };
        let finding = Locks::Behind { edge, wait, ahead: holder }.at(since);
        return Some(Answer::from(finding).asks([Question::Wait(ahead)]));
    }

    let answer = Answer::from(Locks::Waits { edge, wait, holder }.at(since));
    let window = Window::new(since, end.min(run.horizon));
    let is_aborted =
        |other: &SpanRef| other.error == Some(Reason::Deadlock) && window.contains(other.end);
    let is_delayed = run.system.store(edge.to)?.deadlock_timeout.is_some();
    if let Some(closed) = distributed_deadlock(run, span, to - Duration(1)) {
        return Some(
            answer.shows([deadlock(run, closed, Detection::Never).at(locked(closed, from)?.1)]),
        );
    } else if let Some(victim) = run.at_node(span.node).find(is_aborted).filter(|_| is_delayed) {
        return Some(answer.shows([deadlock(run, victim, Detection::Delayed).at(since)]));
    }

    let hot = span.key.filter(|_| !is_table).map(|key| Question::HotRow {
        store: edge.to,
        key,
        window: run.since_calm(to),
    });
    let held = holder_of(run, statement, span.key, since).and_then(|(statement, since)| {
        holding(run, statement, Window::new(since, to.max(since + Duration(1))))
    });
    Some(answer.and(held.unwrap_or_default()).asks(hot))
}

/// The last statement of a request at the node of a waiter until a time. A retry can wait for its own first attempt.
fn ahead_of<'a>(run: &Run<'a>, waiter: SpanRef<'a>, request: u32, at: Time) -> Option<SpanRef<'a>> {
    let owner = |statement: SpanRef| statement.parent().and_then(|call| call.parent);
    let trace = run.traces.of(request)?;
    let there = trace.refs().filter(|other| other.node == waiter.node && other.start <= at);
    let others = there.filter(|other| !waiter.is_in(trace) || other.index != waiter.index);
    others.max_by_key(|other| !waiter.is_in(trace) || owner(*other) != owner(waiter))
}

/// The statement of the request that has a lock, and when that is known. One that is ahead may only have asked first.
fn holder_of<'a>(
    run: &Run<'a>,
    ahead: SpanRef<'a>,
    key: Option<u32>,
    at: Time,
) -> Option<(SpanRef<'a>, Time)> {
    let (mut statement, mut at) = (ahead, at);
    for _ in 0..QUEUE {
        let wait =
            locked(statement, at).filter(|(_, asked, _)| *asked <= at && statement.key == key);
        let Some((Activity::Locked { behind, .. }, asked, _)) = wait else {
            return Some((statement, at));
        };
        (statement, at) = (ahead_of(run, statement, behind?, asked)?, asked);
    }
    None
}

fn deadlock(run: &Run, waiter: SpanRef, detection: Detection) -> Locks {
    let mut earlier = waiter.trace.refs().take(waiter.index);
    let has_read = earlier
        .any(|read| (read.node, read.key) == (waiter.node, waiter.key) && read.error.is_none());
    let mut rows = waiter
        .trace
        .refs()
        .filter(|other| other.node == waiter.node && !other.serves(OperationKind::Commit));
    let is_upgrade = has_read && rows.all(|other| other.key == waiter.key);
    Locks::Deadlock {
        store: run.block_of(waiter),
        request: waiter.request(),
        is_upgrade,
        detection,
    }
}

/// The last statement to join a circle of waits at several nodes, if that of a statement leads into one at a time.
fn distributed_deadlock<'a>(
    run: &Run<'a>,
    statement: SpanRef<'a>,
    at: Time,
) -> Option<SpanRef<'a>> {
    let waits = |span: &SpanRef| locked(*span, at).is_some_and(|(_, since, _)| since <= at);
    let mut path = vec![statement];
    loop {
        let (Activity::Locked { behind, .. }, ..) = locked(*path.last()?, at)? else { return None };
        if let Some(start) = path.iter().position(|known| known.trace.request == behind) {
            let circle = &path[start..];
            let is_spread = circle.iter().any(|member| member.node != circle[0].node);
            return circle.iter().copied().max_by_key(|member| member.start).filter(|_| is_spread);
        }
        path.push(run.traces.of(behind?)?.refs().find(waits)?);
    }
}

/// The first wait of a statement for a lock that lasts beyond a time.
fn locked(statement: SpanRef, after: Time) -> Option<(Activity, Time, Time)> {
    let mut phases = statement.phases();
    phases.find(|(activity, _, to)| matches!(activity, Activity::Locked { .. }) && *to > after)
}

/// What the request of a statement does with its lock while another waits for that.
fn holding<'a>(run: &Run<'a>, statement: SpanRef<'a>, window: Window) -> Option<Answer<'a>> {
    let (edge, request) = (run.edge_to(statement), statement.request());
    let owner = statement.parent()?.parent()?;
    let held = |holding, at| Answer::from(Locks::Held { edge, request, holding }.at(at));

    let declared = run.system.declared(run.block_of(owner), &owner.operation);
    let has_transactions = declared.is_some_and(|declared| {
        declared.program.iter().any(|step| matches!(step, language::model::Instruction::Begin(..)))
    });
    let work = statement.phases().find(|(activity, ..)| *activity == Activity::Working);
    if let Some((_, granted, _)) = work.filter(|_| !has_transactions) {
        let end = statement.end.min(run.horizon);
        let write =
            (end == statement.end).then(|| held(Holding::Write(end.since(granted)), granted));
        return Some(write.unwrap_or_default().asks([Question::delay(statement, granted, end)]));
    }

    // A store does not notice that the machine of a caller has crashed.
    let is_gone = owner.end <= window.from && statement.end <= window.from
        || owner.error == Some(Reason::Crashed) && owner.end < window.to;
    if is_gone {
        let mut statements = statement.trace.refs().filter(|other| other.node == statement.node);
        let is_prepared =
            statements.any(|vote| vote.serves(OperationKind::Prepare) && vote.error.is_none());
        let orphaned = held(Holding::Orphaned { is_prepared }, owner.end);
        return Some(orphaned.asks([Question::trouble(owner, owner.end)]));
    }

    // The transaction has the lock from the end of its first statement at the latest, until its last one there.
    let there = || {
        owner.children().flat_map(SpanRef::children).filter(|other| other.node == statement.node)
    };
    let granted = there().find(|first| first.error.is_none())?.end.min(window.from);
    let commit = there().find(|last| last.serves(OperationKind::Commit) && last.end >= window.from);
    let released = commit.map_or(owner.end, |commit| commit.start).min(run.horizon);
    let mut during = waits::pieces(owner, granted, released.max(window.from + Duration(1)));
    // What the holder only begins after the violation has not caused it.
    during.retain(|piece| piece.from <= run.symptom.at);
    let longest = waits::dominant(during)?.pieces[0];

    let callee = run.edge_of(longest.span).to;
    let answer = match longest.wait {
        Wait::Call(_) if callee != edge.to => held(Holding::Calling(callee), longest.from),
        _ => held(Holding::Transaction(released.since(granted)), granted),
    };
    // Its own work is no news, and neither is a wait for another lock, unless that still lasts.
    let is_news = longest.wait != Wait::Work && callee != edge.to;
    let is_slowed = run.case.causes.iter().any(|fault| fault.touches(callee, run.system));
    let next = (is_news || is_slowed && !is_locked_out(longest)).then_some(Question::Wait(longest));
    let blocked = there().find_map(|span| {
        let (_, asked, granted) = locked(span, window.to - Duration(1))?;
        let piece = Piece { wait: Wait::Lock, span, from: asked, to: granted.min(window.to) };
        (asked < window.to).then_some(Question::Wait(piece))
    });
    Some(answer.asks(next.or(blocked)).shows(super::processes::one_off(run, statement.trace)))
}

/// Whether a call mostly waits for a lock.
fn is_locked_out(piece: Piece) -> bool {
    waits::share(&waits::leaves(&[piece]), &|leaf| leaf.wait == Wait::Lock) >= 50
}

/// A statement fails because of another request: in a deadlock, a write conflict, or for a lease.
pub fn contention<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Failure(span) = question else { return None };
    let (edge, at) = (run.edge_to(span), span.end);
    let store = run.system.store(edge.to)?;
    // A commit has no key, but the last statement of its transaction has.
    let mut statements =
        span.trace.refs().filter(|other| other.index <= span.index && other.node == span.node);
    let key =
        statements.rfind(|other| !other.serves(OperationKind::Commit)).and_then(|other| other.key);
    let hot = key.map(|key| Question::HotRow { store: edge.to, key, window: run.since_calm(at) });

    Some(match span.error? {
        Reason::Deadlock => {
            let detection =
                store.deadlock_timeout.map_or(Detection::Immediate, |_| Detection::Delayed);
            deadlock(run, span, detection).at(at).into()
        }
        Reason::Conflict => {
            let window = run.around(at, Window::new(run.calm(), Time::NEVER));
            Answer::from(demand::conflicts(run, edge, window)?).asks(hot)
        }
        Reason::LeaseHeld => {
            Answer::from(rejected(run, span)?).and(lease(run, span).unwrap_or_default())
        }
        _ => return None,
    })
}

/// What the holder of the lease does that a statement has asked for.
fn lease<'a>(run: &Run<'a>, denied: SpanRef<'a>) -> Option<Answer<'a>> {
    let grants = run.served(run.block_of(denied)).filter(|other| {
        other.serves(OperationKind::Acquire) && other.key == denied.key && other.error.is_none()
    });
    let grant =
        grants.filter(|grant| grant.start <= denied.start).max_by_key(|grant| grant.start)?;
    let owner = grant.parent()?.parent()?;

    let edge = Edge { from: run.block_of(owner), to: run.block_of(grant) };
    let is_gone = owner.end <= denied.end && super::failures::has_died(run, owner);
    let finding = Locks::Leased { edge, request: grant.request(), is_gone }.at(grant.end);
    let next = if is_gone {
        Question::Failure(owner)
    } else {
        Question::delay(owner, grant.end, denied.end)
    };
    Some(Answer::from(finding).asks([next]))
}
