//! The calls of a node to other blocks, with the policies of their edges: timeouts, deadlines, retries, budgets,
//! circuit breakers, bulkheads, connection pools, rate limits, hedging and health checks.
//!
//! A call never ends inside the function that starts it. Its owner takes the result from [`Calls::next_ended`].

mod attempts;
mod checks;
mod circuit;

use std::collections::VecDeque;

use common::breaker::Permit;
use common::budget::Budget;
use kernel::rng::Rng;
use kernel::time::{Duration, Time};
use pattern::view::NodeView;

use super::context::Context;
pub use super::endpoints::Aim;
use super::endpoints::Endpoints;
use super::failure::{Failure, Reason};
use super::faults::Limiter;
use super::message::{Body, Origin, Outcome};
use super::slots::{Handle, Slots};
use super::statement::TransactionId;
use super::timers::Timer;
use super::workers::Workers;
use crate::model::{Block, Capacity, EdgeId, Model, Policy};
use circuit::Circuit;

/// How many retries a caller has in reserve, if they have a budget.
const RESERVE: u16 = 10;

#[derive(Clone, Debug, Hash)]
pub struct Calls {
    open: Slots<Call>,
    /// For each edge of the block.
    clients: Vec<Client>,
    ended: VecDeque<Ended>,
    /// The calls that have got the connection that they waited for.
    connected: VecDeque<Handle>,
    /// If it is a load: the timeouts of the attempts that were retried since this list was emptied.
    pub timeouts: Vec<Duration>,
}

/// A call to make.
#[derive(Clone, Debug, Hash)]
pub struct Outgoing {
    pub owner: Owner,
    pub edge: EdgeId,
    pub aim: Aim,
    pub origin: Origin,
    pub body: Body,
    pub deadline: Time,
    /// When nobody waits for it any more. Unlike a deadline, this is not passed on, and is no fault of the callee.
    pub abandoned: Time,
    pub persistence: Persistence,
    pub connection: Connection,
}

/// What waits for a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Owner {
    Nobody,
    /// A request, with the index of the call in its step.
    Task(Handle, u8),
    /// A request that needs the call to end, but not to succeed.
    Aside(Handle),
    /// A request that waits for its idempotency key.
    Claim(Handle),
    /// The second phase of a commit.
    Decision(TransactionId),
    Outbox,
    HealthCheck,
}

/// How often a call is retried.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Persistence {
    Never,
    /// As its edge says.
    Policy,
    /// The same, and further while its outcome is unknown. That may be so from the start.
    UntilKnown(bool),
    /// Until it succeeds or is rejected.
    Always,
}

/// How a call uses the connection pool of its edge.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Connection {
    ForEachAttempt,
    /// It passes its connection on to its transaction.
    Kept,
    /// It needs none, or its transaction has one.
    Unneeded,
}

/// A call that has ended.
#[derive(Clone, Debug, Hash)]
pub struct Ended {
    pub owner: Owner,
    pub edge: EdgeId,
    pub result: Outcome,
    /// The connection that it has kept.
    pub connection: Option<u16>,
}

#[derive(Clone, Debug, Hash)]
struct Call {
    out: Outgoing,
    began: Time,
    attempt: u16,
    phase: Phase,
    /// The nodes that have this attempt.
    asked: [Option<u16>; 2],
    /// The node at which the last attempt has failed.
    failed_at: Option<u16>,
    /// The nodes that it must not try again.
    excluded: Vec<u16>,
    /// When this attempt was sent.
    sent: Time,
    /// Whether this attempt has gone on to another node.
    is_redirected: bool,
    in_doubt: bool,
    /// Whether it counts among the concurrent retries of its edge.
    is_retrying: bool,
    /// The last back-off.
    waited: Duration,
    permit: Option<Permit>,
    connection: Option<u16>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Phase {
    /// No timer is set.
    Idle,
    Pooling,
    Sent,
    BackingOff,
}

/// What a node keeps for one edge.
#[derive(Clone, Debug, Hash)]
struct Client {
    endpoints: Endpoints,
    breaker: Option<Circuit>,
    budget: Budget,
    limiter: Limiter,
    throttle: Throttle,
    pool: Option<Workers>,
    /// The number of open calls, for the bulkhead.
    open: u32,
    /// The number of open calls that are past their first attempt.
    retrying: u32,
}

impl Client {
    fn has_open_breaker(&self) -> bool {
        self.breaker.as_ref().is_some_and(|breaker| !breaker.is_closed())
    }
}

/// Adaptive throttling: *Site Reliability Engineering* (2016), chapter 21. The counts are halved every minute.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct Throttle {
    made: u64,
    accepted: u64,
    halved: Time,
}

impl Throttle {
    fn holds_back(&mut self, factor: u16, now: Time, rng: &mut Rng) -> bool {
        if now.since(self.halved) > Duration::secs(60) {
            *self = Throttle { made: self.made / 2, accepted: self.accepted / 2, halved: now };
        }
        let excess = self.made.saturating_sub(u64::from(factor) * self.accepted);
        self.made += 1;
        rng.below(self.made) < excess
    }
}

impl Outgoing {
    /// A call that has to arrive, and belongs to the protocol of a block rather than to a step.
    pub fn reliable(owner: Owner, edge: EdgeId, aim: Aim, origin: Origin, body: Body) -> Outgoing {
        let (persistence, connection) = (Persistence::Always, Connection::Unneeded);
        Outgoing {
            owner,
            edge,
            aim,
            origin,
            body,
            deadline: Time::NEVER,
            abandoned: Time::NEVER,
            persistence,
            connection,
        }
    }
}

impl Call {
    /// The time after which it makes no attempt, and waits for none.
    fn expiry(&self, policy: &Policy) -> Time {
        let is_limited = policy.times_whole_call && !self.is_persistent();
        let timeout = if is_limited { self.began + policy.timeout } else { Time::NEVER };
        timeout.min(self.out.deadline).min(self.out.abandoned)
    }

    fn is_persistent(&self) -> bool {
        match self.out.persistence {
            Persistence::Always => true,
            Persistence::UntilKnown(_) => self.in_doubt,
            Persistence::Never | Persistence::Policy => false,
        }
    }
}

impl Calls {
    /// No calls. Health checks begin.
    pub fn new(cx: &mut Context) -> Calls {
        let block = cx.block;
        let client = |(slot, edge): (usize, &EdgeId)| {
            let (policy, now) = (cx.policy(*edge), cx.now);
            if let Some(checks) = policy.check {
                cx.set_timer(Timer::HealthCheck(*edge), checks.interval);
            }
            let pool = |(workers, _)| Capacity { workers, ..Capacity::UNLIMITED };
            Client {
                endpoints: Endpoints::new(cx.callee(*edge), cx.index(), now),
                breaker: policy.breaker.map(|breaker| Circuit::new(&breaker, now)),
                budget: Budget::full(RESERVE),
                limiter: Limiter::default(),
                throttle: Throttle::default(),
                pool: policy
                    .pool
                    .map(|it| Workers::new(pool(it), &mut cx.meters.edges[slot].usage, now)),
                open: 0,
                retrying: 0,
            }
        };
        let (open, ended, connected, timeouts) = Default::default();
        Calls {
            clients: block.edges.iter().enumerate().map(client).collect(),
            open,
            ended,
            connected,
            timeouts,
        }
    }

    /// The indexes of the nodes at the end of an edge that take requests.
    pub fn ready(&self, edge: EdgeId, cx: &Context) -> Vec<u16> {
        self.clients[cx.model.edge(edge).slot].endpoints.ready().collect()
    }

    pub fn start(&mut self, mut out: Outgoing, cx: &mut Context) {
        let (slot, policy) = (cx.model.edge(out.edge).slot, cx.policy(out.edge));
        let client = &mut self.clients[slot];
        if let Some(share) = policy.budget {
            client.budget.deposit(share);
        }
        if let Some(deadline) = policy.deadline {
            out.deadline = out.deadline.min(cx.now + deadline);
        }
        cx.meters.edges[slot].begin(cx.now);
        client.open += 1;
        // The calls in the bulkhead may be waiting for this one: it fills the entry of a single flight.
        let is_awaited =
            out.connection == Connection::Unneeded && matches!(out.body, Body::Cache(_));
        let is_full = !is_awaited && policy.bulkhead.is_some_and(|most| client.open > most.into());
        let handle = self.insert(out, cx);
        if is_full && self.open.get(handle).is_some_and(|call| !call.is_persistent()) {
            return self.end(handle, Err(Reason::BulkheadFull.into()), cx);
        }
        self.attempt(handle, cx);
    }

    fn insert(&mut self, out: Outgoing, cx: &mut Context) -> Handle {
        let call = Call {
            began: cx.now,
            attempt: 0,
            phase: Phase::Idle,
            asked: [None; 2],
            failed_at: None,
            excluded: Vec::new(),
            sent: cx.now,
            is_redirected: false,
            is_retrying: false,
            in_doubt: out.persistence == Persistence::UntilKnown(true),
            waited: cx.policy(out.edge).backoff.base,
            permit: None,
            connection: None,
            out,
        };
        let handle = self.open.insert(cx.next_serial(), call);
        if let Some(call) = self.open.get(handle) {
            cx.trace_call(handle, &call.out);
            cx.watch_call(handle, &call.out);
        }
        handle
    }

    /// The next call that has ended.
    pub fn next_ended(&mut self, cx: &mut Context) -> Option<Ended> {
        while let Some(handle) = self.connected.pop_front() {
            self.transmit(handle, cx);
        }
        self.ended.pop_front()
    }

    /// The wait before the retry of an attempt, if the edge's retries and their budget allow one.
    pub fn back_off(
        &mut self,
        edge: EdgeId,
        failure: Failure,
        attempt: u16,
        previous: Duration,
        cx: &mut Context,
    ) -> Option<Duration> {
        let (policy, client) = (cx.policy(edge), &mut self.clients[cx.model.edge(edge).slot]);
        let is_allowed = attempt <= policy.retries
            && policy.retry_on.contains(&failure.class())
            && (policy.budget.is_none() || client.budget.withdraw());
        is_allowed.then(|| policy.backoff.wait(attempt, previous, cx.rng()))
    }

    /// The callee has announced its next message, so the timeout of an attempt counts from when that is due.
    fn extend(&self, handle: Handle, attempt: u16, due_in: Duration, cx: &mut Context) {
        let Some(call) = self.open.get(handle) else { return };
        if call.attempt == attempt && call.phase == Phase::Sent {
            let timeout = due_in + cx.policy(call.out.edge).timeout;
            cx.set_timer(Timer::Attempt(handle), timeout.min(call.out.deadline.since(cx.now)));
        }
    }

    fn end(&mut self, handle: Handle, result: Outcome, cx: &mut Context) {
        let Some(call) = self.open.remove(handle) else { return };
        let Call { out: Outgoing { owner, edge, .. }, began, connection, is_retrying, .. } = call;
        let slot = cx.model.edge(edge).slot;
        self.clients[slot].open -= 1;
        self.clients[slot].retrying -= u32::from(is_retrying);
        cx.trace_end(handle, &result);
        cx.meters.edges[slot].end(began, cx.now, result.err().map(|it| it.reason));
        self.ended.push_back(Ended { owner, edge, result, connection });
    }

    /// Gives a connection back to its pool.
    pub fn release(&mut self, edge: EdgeId, connection: u16, cx: &mut Context) {
        let slot = cx.model.edge(edge).slot;
        let pool = self.clients[slot].pool.as_mut();
        let next =
            pool.and_then(|it| it.release(connection, &mut cx.meters.edges[slot].usage, cx.now));
        if let Some((handle, call)) = next.and_then(|it| Some((it, self.open.get_mut(it)?))) {
            (call.connection, call.phase) = (Some(connection), Phase::Idle);
            cx.trace_took(handle, cx.connections(edge), connection);
            cx.cancel_timer(Timer::Pool(handle));
            self.connected.push_back(handle);
        }
    }

    /// The circuit breaker of the edge in a slot.
    pub fn circuit(&self, slot: usize) -> Option<&Circuit> {
        self.clients.get(slot)?.breaker.as_ref()
    }

    /// The number of open calls along the edge in a slot.
    pub fn open_along(&self, slot: usize) -> u32 {
        self.clients.get(slot).map_or(0, |client| client.open)
    }

    /// Shows the circuit breakers that are not closed, the pools that calls wait for, and the unhealthy replicas.
    pub fn view(&self, model: &Model, block: &Block, now: Time, view: &mut NodeView) {
        let callee = |edge: &EdgeId| &model.block(model.edge(*edge).to).name;
        let clients = || self.clients.iter().zip(block.edges.iter().map(callee));
        for (_, name) in clients().filter(|(client, _)| client.has_open_breaker()) {
            view.badge("open", format_args!("its circuit breaker for {name} is open"));
        }
        let counts = |count: &dyn Fn(&Client) -> usize| -> Vec<String> {
            clients()
                .filter(|(it, _)| count(it) > 0)
                .map(|(it, name)| format!("{name}: {}", count(it)))
                .collect()
        };
        let waiting = |it: &Client| it.pool.as_ref().map_or(0, |pool| pool.waiting() as usize);
        view.list("waiting for a connection", counts(&waiting));
        view.list("unhealthy replicas", counts(&|it| it.endpoints.unhealthy(now)));
    }

    /// About how many bytes they take.
    pub fn size(&self) -> u64 {
        let client =
            |it: &Client| 400 + it.endpoints.size() + it.pool.as_ref().map_or(0, Workers::size);
        self.open.size() + self.clients.iter().map(client).sum::<u64>()
    }
}
