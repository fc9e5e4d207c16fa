//! Explains a wait for a worker, a core or a connection by what its holders do.

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::architecture::Kind as Block;
use pattern::telemetry::{Pool, Reason};

use super::calls::{is_slowed_by_fault, slowness};
use super::{HOG, is_slower};
use crate::need;
use crate::why::evidence::{
    BlockId, Finding, Flow, FullPool, Holders, Members, Occupant, Pools, Saturation, Share, Tally,
    Wait, Window, percent,
};
use crate::why::graph::{Answer, Question};
use crate::why::recording::waits::{self, Dominant, Leaf, Piece};
use crate::why::recording::{Run, Tenure, heaviest, median};
use crate::why::traces::SpanRef;

/// From this percentage of the holders' time on, calls at their usual speed are said to hold a pool. Below it, the
/// pool would be about as full without them.
const MOSTLY: u64 = 75;
/// A queue drains if at most this percentage of what is completed arrives.
const DRAINING: u64 = 90;
/// Through how many full pools in a row the block at their end is sought. They can form a circle.
const DEPTH: usize = 8;

/// A request waits for a pool, or finds its queue full.
pub fn full_pool<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Wait(Piece { wait: Wait::Queue(pool), span: waiter, from, to }) = question
    else {
        return None;
    };
    let (node, block) = (waiter.node, run.block_of(waiter));
    let seen = if from < to { to - Duration(1) } else { to };
    let queue = run.queue(node, pool, seen);
    let members = run.members(node, pool, seen);

    let held = Window::new(run.recent(seen, queue.stretch.from), seen + Duration(1));
    let tenures = run.tenures(node, pool, held);
    let pieces: Vec<Piece> = tenures.iter().flat_map(|tenure| run.holding(*tenure, pool)).collect();
    let most = waits::dominant(pieces.clone())?;
    let holder = waits::typical(&most.pieces);
    let holders = Holders {
        block: run.block_of(holder.span),
        wait: holder.wait,
        percent: most.share,
        window: held,
    };

    let window = run.around(seen, queue.stretch);
    let (flow, hold, wasted) = throughput(run, members, window);
    let state = match saturation(run, members, &pieces, &most, queue.stretch.from, 0) {
        Saturation::Overloaded if is_draining(run, flow) => Saturation::Draining,
        state => state,
    };
    let full =
        FullPool { members, seen, waiting: queue.waiting, holders, state, flow, hold, wasted };
    let since = queue.stretch.from;
    let mut answer = Answer::from(Pools::Full(Box::new(full)).at(since));

    // What has become slower explains a pool. If nothing has, it is what comes in, or what is missing.
    let is_at_usual_speed = match state {
        Saturation::Held { is_plain, .. } => is_plain,
        state => matches!(state, Saturation::Overloaded | Saturation::Draining),
    };
    if is_at_usual_speed {
        answer = answer.shows(neighbour(run, waiter, members, &tenures, held));
    }
    if matches!(state, Saturation::Held { .. }) {
        answer = answer.shows(bystander(run, waiter, members, holders, since));
    }
    if matches!(state, Saturation::SlowWork | Saturation::Held { is_plain: false, .. }) {
        answer = answer.asks([Question::Wait(holder)]);
    }
    if is_at_usual_speed && matches!(holder.wait, Wait::Call(_)) {
        let edge = run.edge_of(holder.span);
        answer = answer.asks([Question::Calls { edge, loaded: Some(block), window }]);
    }

    let demand =
        Question::Demand { block, loaded: block, window, only_retries: !is_at_usual_speed };
    let is_overloaded = is_at_usual_speed || state == Saturation::SlowWork;
    let skew = is_at_usual_speed.then_some(Question::Skew { node, window });
    Some(answer.asks(skew).asks([demand, Question::Supply { node, at: seen, is_overloaded }]))
}

/// Why a pool is full, if its holders spend their time in these pieces.
fn saturation(
    run: &Run,
    members: Members,
    pieces: &[Piece],
    most: &Dominant,
    since: Time,
    depth: usize,
) -> Saturation {
    let block = run.system.block_of(members.node);
    let is_same_pool =
        |leaf: &Leaf| leaf.wait == Wait::Queue(members.pool) && run.block_of(leaf.span) == block;
    if waits::share(&waits::leaves(pieces), &is_same_pool) >= 50 {
        return Saturation::Deadlocked;
    }

    let longest = most.pieces[0];
    if longest.wait == Wait::Work {
        let is_slow = is_slowed_by_fault(run, longest) || slowness(run, longest.span).is_some();
        return if is_slow { Saturation::SlowWork } else { Saturation::Overloaded };
    }

    let leaves = waits::leaves(&most.pieces);
    let place = |leaf: &Leaf| match leaf.wait {
        Wait::Call(role) | Wait::Queue(Pool::Connections(role)) => run.system.block_of_role(role),
        _ => run.block_of(leaf.span),
    };
    let top = heaviest(leaves.iter().map(|leaf| (place(leaf) as u32, leaf.micros)));
    let top = top.map(|(last, _)| last as usize);
    let top = top.filter(|last| waits::share(&leaves, &|leaf| place(leaf) == *last) >= 50);
    let last = top.unwrap_or(run.edge_of(longest.span).to);
    let queued = leaves
        .iter()
        .filter(|leaf| place(leaf) == last && matches!(leaf.wait, Wait::Queue(_)))
        .max_by_key(|leaf| leaf.micros);
    let further = queued
        .filter(|_| depth < DEPTH)
        .and_then(|leaf| behind(run, leaf, longest.to - Duration(1), depth));
    let last = further.unwrap_or(last);

    let is_stuck = |leaf: &Leaf| match leaf.wait {
        Wait::Work => false,
        Wait::Call(_) => {
            leaf.span.attempts.iter().any(|sent| sent.error.is_some() || sent.end == Time::NEVER)
        }
        _ => true,
    };
    let is_plain = matches!(longest.wait, Wait::Call(_))
        && waits::share(&leaves, &is_stuck) < 50
        && !are_calls_slower(run, most, since);
    match is_plain && (most.share < MOSTLY || run.has_causes()) {
        true => Saturation::Overloaded,
        false => Saturation::Held { last, is_plain },
    }
}

/// The block for which the holders of a pool wait at a time, if a leaf is a wait for that pool and they are held up.
fn behind(run: &Run, leaf: &Leaf, at: Time, depth: usize) -> Option<BlockId> {
    let (Wait::Queue(pool), node) = (leaf.wait, leaf.span.node) else { return None };
    let queue = Some(run.queue(node, pool, at)).filter(|queue| queue.waiting > 0)?;
    let held = Window::new(run.recent(at, queue.stretch.from), at + Duration(1));
    let tenures = run.tenures(node, pool, held);
    let pieces: Vec<Piece> = tenures.iter().flat_map(|tenure| run.holding(*tenure, pool)).collect();

    let most = waits::dominant(pieces.clone())?;
    let members = run.members(node, pool, at);
    match saturation(run, members, &pieces, &most, queue.stretch.from, depth + 1) {
        Saturation::Held { last, is_plain: false } => Some(last),
        _ => None,
    }
}

/// Whether the calls of some pieces take longer than they did before the pool was full.
fn are_calls_slower(run: &Run, most: &Dominant, since: Time) -> bool {
    let call = most.pieces[0].span;
    let usual = run.usual(since).and_then(|window| {
        let alike = run.calls(run.edge_of(call)).filter(|other| other.operation == call.operation);
        let earlier = alike.filter(|other| window.contains(other.end));
        median(earlier.map(|other| other.length(run.horizon)))
    });
    // The longer half of the pieces has most of their time.
    let longer = most.pieces.iter().take(most.pieces.len().div_ceil(2));
    let alike = longer.filter(|piece| piece.span.operation == call.operation);
    let now = median(alike.map(|piece| piece.span.length(run.horizon)));
    match usual.zip(now) {
        Some((usual, now)) => run.has_causes() && is_slower(now, usual),
        None => run.case.causes.iter().any(|fault| fault.impairment().is_some()),
    }
}

/// What a pool gets and completes in a window, for how long that holds a worker, and how much of it comes too late.
fn throughput(run: &Run, members: Members, window: Window) -> (Flow, Option<Duration>, Share) {
    let (block, pool) = (run.system.block_of(members.node), members.pool);
    let is_member = |node: &NodeId| members.is_whole_block || *node == members.node;
    let spans = run.system.nodes(block).filter(is_member).flat_map(|node| run.at_node(node));
    let callee = if let Pool::Connections(role) = pool { Some(role) } else { None };
    let spans: Vec<SpanRef> =
        spans.filter(|span| span.callee() == callee && span.trace.request.is_some()).collect();

    // What is turned away or dropped from the queue never gets a member. A later statement of a transaction needs none.
    let is_done = |span: &&SpanRef| {
        let is_cut_off = matches!(span.error, Some(Reason::Crashed | Reason::Reset));
        window.contains(span.end)
            && (span.error.is_none() || span.took(pool).is_some() && !is_cut_off)
    };
    let done: Vec<&SpanRef> = spans.iter().filter(is_done).collect();
    let arrived = Tally::of(spans.iter().map(|span| span.start), window);
    let flow = Flow { arrived, completed: Tally { count: done.len(), window } };

    let holds = done.iter().filter_map(|span| Some(span.end.since(span.took(pool)?).0));
    let holds: Vec<u64> = holds.collect();
    let is_thread = pool == Pool::Workers && run.system.kind(block) != Block::Store;
    let hold = holds.iter().sum::<u64>().checked_div(holds.len() as u64).filter(|_| is_thread);

    let is_late = |span: &&SpanRef| {
        let attempt = span.attempt().zip(span.parent()).map(|(nth, call)| call.attempts[nth]);
        attempt
            .is_some_and(|sent| sent.error.is_some_and(Reason::is_timeout) && sent.end < span.end)
    };
    (flow, hold.map(Duration), Share::of(done.iter().map(is_late), window))
}

/// Whether the faults are over, and a pool completes clearly more than it gets.
fn is_draining(run: &Run, Flow { arrived, completed }: Flow) -> bool {
    run.case.causes_ended(arrived.window.from).is_some()
        && completed.count > 0
        && percent(arrived.count as u64, completed.count as u64) <= DRAINING
}

/// The span whose steps have asked for a member of a pool.
fn user(span: SpanRef<'_>) -> Option<SpanRef<'_>> {
    if span.callee().is_some() { span.parent() } else { Some(span) }
}

/// Another load than the waiter's takes up the pool, or another operation that few requests have.
fn neighbour(
    run: &Run,
    waiter: SpanRef,
    members: Members,
    tenures: &[Tenure],
    window: Window,
) -> Option<Finding> {
    let time_of = |is: &dyn Fn(SpanRef) -> bool| {
        let such = tenures.iter().filter(|tenure| is(tenure.span));
        let micros = |tenure: &Tenure| tenure.window.length().0;
        percent(such.map(micros).sum(), tenures.iter().map(micros).sum())
    };
    let found =
        |occupant, percent| Pools::Neighbour { members, occupant, percent, window }.at(window.from);

    let victim = run.symptom.load.or(run.load_of(waiter.trace));
    for load in run.system.loads() {
        let share = time_of(&|span| run.load_of(span.trace) == Some(load));
        if share >= HOG && victim != Some(load) {
            return Some(found(Occupant::Load(load), share));
        }
    }

    run.system.service(run.block_of(waiter))?;
    let longest = tenures.iter().max_by_key(|tenure| tenure.window.length())?;
    let operation = user(longest.span)?.operation.clone();
    let is_its = |span: SpanRef| user(span).is_some_and(|user| user.operation == operation);
    let recent = run.since_calm(window.to);
    let requests = run.served(run.block_of(waiter)).filter(|span| recent.contains(span.start));
    let of_requests = Share::of(requests.map(|span| span.operation == operation), recent);
    let share = time_of(&is_its);
    (share >= HOG && of_requests.percent() * 2 <= share)
        .then(|| found(Occupant::Operation(operation), share))
}

/// The operation of a waiter has no use for the block that the holders wait for.
fn bystander(
    run: &Run,
    waiter: SpanRef,
    members: Members,
    holders: Holders,
    since: Time,
) -> Option<Finding> {
    let callee = holders.edge(run.system)?.to;
    let block = run.block_of(waiter);
    let is_store = run.system.kind(block) == Block::Store;
    let user = if is_store { waiter.parent()?.parent()? } else { user(waiter)? };

    let declared = run.system.declared(run.block_of(user), &user.operation)?;
    let is_request = user.trace.request.is_some() && run.system.load(run.block_of(user)).is_none();
    let operation = user.operation.clone();
    (is_request && callee != block && !need::waits_for(&run.system.model, declared, callee))
        .then(|| Pools::Bystander { members, operation, callee }.at(since))
}
