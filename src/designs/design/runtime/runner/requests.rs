//! The steps that call other blocks: their requests, the cache in front of them, and their results.

use std::sync::Arc;

use common::unhashed::Unhashed;
use kernel::time::{Duration, Time};

use super::task::{Frame, Phase, Step, Task, Undo};
use super::{Journal, Runner, transaction};
use crate::blocks::cache::{self, Source as CacheSource};
use crate::model::{
    Call, EdgeId, Expression, Instruction, Key, Kind, Operand, Query, Request, Source,
};
use crate::runtime::calls::{Aim, Calls, Connection, Ended, Outgoing, Owner, Persistence};
use crate::runtime::context::Context;
use crate::runtime::failure::Reason;
use crate::runtime::message::{Body, Event, Message, Origin, Reply, Status};
use crate::runtime::observation::Observation;
use crate::runtime::slots::Handle;
use crate::runtime::statement::{Change, Fence, Statement, Verb, Write};
use crate::text::tree;

/// What tells the compensation of a step, and its calls of a cache, from its requests.
const UNDO: u8 = u8::MAX;
const ASIDE: u8 = u8::MAX - 1;

impl Runner {
    /// Begins a step that calls other blocks.
    pub(super) fn call(&mut self, handle: Handle, call: &Call, cx: &mut Context) {
        let Some(task) = self.tasks.get_mut(handle) else { return };
        task.step = Step::default();
        let Some(cache) = call.via else { return self.call_sources(handle, call, cx) };
        (task.phase, task.step.outstanding) = (Phase::LookingUp, 1);
        let query = cache_query(task, &call.requests[0], cache::Verb::LookUp, cx);
        self.calls.start(plain(task, Owner::Task(handle, 0), cache, Body::Cache(query)), cx);
    }

    fn call_sources(&mut self, handle: Handle, call: &Call, cx: &mut Context) {
        let Some(task) = self.tasks.get_mut(handle) else { return };
        (task.phase, task.step.failure, task.step.has_success) = (Phase::Calling, None, false);
        let is_persistent = task.declared(cx).is_saga && !task.is_in_transaction();
        for (nth, request) in (0..).zip(&call.requests) {
            let mut out = outgoing(task, Owner::Task(handle, nth), request, nth, cx);
            if is_persistent {
                out.persistence = Persistence::UntilKnown(task.in_doubt);
            }
            transaction::enlist(task, &mut out, cx);
            task.step.outstanding += start(out, &request.query, &mut self.calls, cx);
        }
    }

    /// Asks a store for a lease.
    pub(super) fn acquire(
        &mut self,
        handle: Handle,
        edge: EdgeId,
        key: &Expression,
        length: Duration,
        cx: &mut Context,
    ) {
        let Some(task) = self.tasks.get_mut(handle) else { return };
        (task.phase, task.step) = (Phase::Acquiring, Step { outstanding: 1, ..Step::default() });
        let (owner, key) = (Owner::Task(handle, 0), task.key(key));
        let out = lease_call(task, owner, edge, key, Verb::Acquire(length), cx);
        self.calls.start(out, cx);
    }

    /// A call of a task has ended. If it was the last of its step, the task goes on.
    pub(super) fn on_result(
        &mut self,
        handle: Handle,
        ended: Ended,
        journal: &mut Journal,
        cx: &mut Context,
    ) {
        let Ended { owner, edge, mut result, connection } = ended;
        let Some(task) = self.tasks.get_mut(handle) else {
            return connection.into_iter().for_each(|kept| self.calls.release(edge, kept, cx));
        };
        let is_statement = transaction::adopt(task, edge, connection, cx);
        task.step.outstanding -= 1;
        if task.phase == Phase::Filling && result.is_err() {
            abandon_fill(task, cx);
        }
        if let Owner::Task(_, nth) = owner {
            if task.phase == Phase::Calling && cx.policy(edge).has_fallback && !is_statement {
                // Without a cache the response is only slower, and a rejection is a real response.
                task.response.is_degraded.0 |= result
                    .is_err_and(|failure| !failure.reason.is_final())
                    && !matches!(cx.callee(edge).kind, Kind::Cache(_));
                result = result.or(Ok(Reply::default()));
            }
            task.response.is_degraded.0 |= result.is_ok_and(|reply| reply.is_degraded.0);
            match (result, task.instruction(cx)) {
                (Err(failure), _) => _ = task.step.failure.get_or_insert((failure, edge)),
                (Ok(reply), Some(Instruction::Call(call))) if task.phase == Phase::Calling => {
                    let request = &call.requests[usize::from(nth)];
                    take(task, handle, request, reply, &mut self.calls, cx);
                }
                (Ok(reply), _) => (task.step.reply, task.step.has_success) = (reply, true),
            }
        }
        if task.step.outstanding > 0 {
            return;
        }
        match (task.phase, task.instruction(cx)) {
            (Phase::Undoing(_), _) => {
                task.undos.pop();
                self.ready.push_back(handle);
            }
            (Phase::Committing, _) => self.on_voted(handle, journal, cx),
            (Phase::Acquiring, Some(Instruction::Acquire(edge, key, _))) => {
                if let Some((failure, _)) = task.step.failure {
                    return self.fail(handle, failure, None, cx);
                }
                let of = (cx.model.edge(*edge).to, task.key(key));
                let fence = Fence { of, token: task.step.reply.value as u32 };
                task.frames.push(Frame::Lease(*edge, fence, task.origin.fence.replace(fence)));
                task.advance();
                self.ready.push_back(handle);
            }
            (_, Some(Instruction::Call(call))) => self.on_step_done(handle, call, cx),
            _ => cx.kernel.bug("a call has ended for a step that makes none"),
        }
    }

    fn on_step_done(&mut self, handle: Handle, call: &Call, cx: &mut Context) {
        let Some(task) = self.tasks.get_mut(handle) else { return };
        let Step { reply, failure, has_success, stale, .. } = task.step;
        match task.phase {
            Phase::LookingUp if has_success && reply.status == Status::Done => {
                remember(task, reply)
            }
            // It is not cached, or the cache does not respond.
            Phase::LookingUp => {
                task.step.stale = (reply.status == Status::Stale).then_some(reply);
                return self.call_sources(handle, call, cx);
            }
            Phase::Calling if reply.status == Status::Repeated => {
                abandon_fill(task, cx);
                return self.skip_transaction(handle, cx);
            }
            Phase::Calling => {
                // A call without a response may have been carried out.
                let may_have_effect =
                    failure.is_some_and(|(it, _)| it.in_doubt && it.reason != Reason::Error);
                if let Some(undo) = call.undo.as_ref().filter(|_| has_success || may_have_effect) {
                    let mut undo = Outgoing {
                        deadline: Time::NEVER,
                        ..outgoing(task, Owner::Nobody, undo, UNDO, cx)
                    };
                    if task.declared(cx).is_saga {
                        undo.persistence = Persistence::Always;
                    }
                    let transaction = transaction::covering(task, call, cx);
                    task.undos.push(Undo { call: undo, transaction });
                }
                if failure.is_some() {
                    abandon_fill(task, cx);
                }
                match (failure, stale, call.via) {
                    (Some((failure, edge)), None, _) => {
                        return self.fail(handle, failure, Some(edge), cx);
                    }
                    (Some(_), Some(stale), _) => {
                        task.step.reply = stale;
                        task.response.is_degraded.0 = true;
                        remember(task, stale);
                        let (request, gathered) = (task.origin.request, Duration::ZERO);
                        stale.seen.into_iter().for_each(|seen| {
                            cx.observe(Observation::Read { request, seen, gathered })
                        });
                    }
                    (None, _, Some(cache)) => {
                        (task.phase, task.step.outstanding) = (Phase::Filling, 1);
                        let query =
                            cache_query(task, &call.requests[0], cache::Verb::Put(reply), cx);
                        let mut fill = plain(task, Owner::Aside(handle), cache, Body::Cache(query));
                        // Those that wait for the entry may hold all other connections.
                        if is_single_flight(cache, cx) {
                            fill.connection = Connection::Unneeded;
                        }
                        return self.calls.start(fill, cx);
                    }
                    (None, _, None) => {}
                }
            }
            _ => {}
        }
        if let Some(variable) = call.into {
            cx.trace_loaded(handle, variable, &task.step.reply);
            task.assign(variable, task.step.reply.value);
        }
        task.in_doubt &= task.is_in_transaction();
        task.advance();
        self.ready.push_back(handle);
    }
}

fn is_single_flight(edge: EdgeId, cx: &Context) -> bool {
    matches!(&cx.callee(edge).kind, Kind::Cache(cache) if cache.is_single_flight)
}

/// Tells a cache that others need not wait for the current step of a task. No policy may hold that back.
pub(super) fn abandon_fill(task: &Task, cx: &mut Context) {
    let Some(Instruction::Call(call)) = task.instruction(cx) else { return };
    let Some(edge) = call.via.filter(|edge| is_single_flight(*edge, cx)) else { return };
    let query = cache_query(task, &call.requests[0], cache::Verb::LookUp, cx);
    let fill = cache::Unfilled { slot: (query.key, query.source), request: task.origin.request };
    cx.callee(edge).ids().for_each(|node| cx.send(node, Message::Unfilled(fill)));
}

/// Takes the successful response to a request of a step.
fn take(
    task: &mut Task,
    handle: Handle,
    request: &Request,
    reply: Reply,
    calls: &mut Calls,
    cx: &mut Context,
) {
    if task.step.reply.status != Status::Repeated {
        (task.step.reply, task.step.has_success) = (reply, true);
    }
    let Query::Write(write) = &request.query else { return remember(task, reply) };
    let row = (cx.model.edge(request.edge).to, task.key(&request.key));
    task.seen.retain(|it| (it.store, it.key) != row);
    if let Some(cache) = write.through {
        task.step.outstanding += 1;
        let query = cache_query(task, request, cache::Verb::Put(reply), cx);
        calls.start(plain(task, Owner::Aside(handle), cache, Body::Cache(query)), cx);
    }
}

/// Notes which version of a row a task has read.
fn remember(task: &mut Task, reply: Reply) {
    let Some(seen) = reply.seen else { return };
    task.seen.retain(|it| (it.store, it.key) != (seen.store, seen.key));
    task.seen.push(seen);
    task.response.seen = Some(seen);
}

/// Makes a call that nobody waits for.
pub(super) fn send(task: &Task, request: &Request, calls: &mut Calls, cx: &mut Context) {
    let out = Outgoing { deadline: Time::NEVER, ..outgoing(task, Owner::Nobody, request, 0, cx) };
    start(out, &request.query, calls, cx);
}

/// Gives a lease back.
pub(super) fn release(
    task: &Task,
    edge: EdgeId,
    fence: Fence,
    calls: &mut Calls,
    cx: &mut Context,
) {
    let out = lease_call(task, Owner::Nobody, edge, fence.of.1, Verb::Release(fence.token), cx);
    calls.start(Outgoing { deadline: Time::NEVER, ..out }, cx);
}

fn lease_call(
    task: &Task,
    owner: Owner,
    edge: EdgeId,
    key: Key,
    verb: Verb,
    cx: &Context,
) -> Outgoing {
    let body = Body::Statement(Statement { verb, key, transaction: None });
    Outgoing { aim: Aim::Primary(cx.callee(edge).shard_of(key)), ..plain(task, owner, edge, body) }
}

/// Starts a call, or one for each shard or replica. Returns their number.
fn start(out: Outgoing, query: &Query, calls: &mut Calls, cx: &mut Context) -> u16 {
    let called = cx.callee(out.edge);
    let aims: Vec<Aim> = match query {
        Query::Scan(source) => {
            (0..called.node_count() / called.replicas()).map(|it| aim_of(*source, it)).collect()
        }
        Query::Broadcast(..) => calls.ready(out.edge, cx).into_iter().map(Aim::Node).collect(),
        _ => Vec::new(),
    };
    if aims.is_empty() {
        calls.start(out, cx);
        return 1;
    }
    for (nth, aim) in (0..).zip(&aims) {
        let nth = if let Aim::Node(index) = aim { *index } else { nth };
        calls.start(Outgoing { aim: *aim, origin: out.origin.then(nth.into()), ..out.clone() }, cx);
    }
    aims.len() as u16
}

fn aim_of(source: Source, shard: u16) -> Aim {
    match source {
        Source::Primary => Aim::Primary(shard),
        Source::Replica => Aim::Replica(shard),
        Source::Any => Aim::Any(shard),
    }
}

/// A call of a task with the policy of its edge.
fn plain(task: &Task, owner: Owner, edge: EdgeId, body: Body) -> Outgoing {
    let (persistence, connection) = (Persistence::Policy, Connection::ForEachAttempt);
    let (origin, deadline) = (task.origin_of(ASIDE), task.deadline);
    Outgoing {
        owner,
        edge,
        aim: Aim::Any(0),
        origin,
        body,
        deadline,
        abandoned: task.abandoned,
        persistence,
        connection,
    }
}

/// The query for the entry in which a cache keeps the result of a request.
fn cache_query(task: &Task, request: &Request, verb: cache::Verb, cx: &Context) -> cache::Query {
    let block = cx.model.edge(request.edge).to;
    let source = match request.query {
        Query::Operation(operation, _) | Query::Broadcast(operation, _) => {
            CacheSource::Operation(block, operation)
        }
        Query::Scan(_) => CacheSource::Scan(block),
        _ => CacheSource::Row(block),
    };
    cache::Query { key: task.key(&request.key), source, verb }
}

/// The call for the `nth` request of a task's current step.
fn outgoing(task: &Task, owner: Owner, request: &Request, nth: u8, cx: &Context) -> Outgoing {
    let (called, key, origin) =
        (cx.callee(request.edge), task.key(&request.key), task.origin_of_request(request, nth));
    let statement = |verb, source| {
        let is_leaderless = matches!(&called.kind, Kind::Store(store) if store.is_leaderless());
        let aim = aim_of(if is_leaderless { Source::Any } else { source }, called.shard_of(key));
        (aim, Body::Statement(Statement { verb, key, transaction: None }))
    };
    let cached =
        |verb| (Aim::Any(0), Body::Cache(cache::Query { key, source: CacheSource::Own, verb }));
    // What is done because of an event is not done under the publisher's lease.
    let event = |topic: u8, value: &Expression| Event {
        topic,
        origin: Origin { fence: None, ..origin.then(topic.into()) },
        value: task.evaluate(value),
    };
    let (aim, body) = match &request.query {
        Query::Operation(operation, value) | Query::Broadcast(operation, value) => {
            let has_leader =
                matches!(&called.kind, Kind::Service(service) if service.leader.is_some());
            (
                if has_leader { Aim::Primary(0) } else { Aim::Any(0) },
                Body::Operation(*operation, task.evaluate(value)),
            )
        }
        Query::Publish(topic, value) => {
            let aim = if called.replicas() > 1 { Aim::Primary(0) } else { Aim::Any(0) };
            (aim, Body::Publish([event(*topic, value)].into()))
        }
        Query::Read(source) => {
            statement(Verb::Read { at_primary: *source == Source::Primary }, *source)
        }
        Query::Scan(source) => {
            statement(Verb::Scan { at_primary: *source == Source::Primary }, *source)
        }
        Query::Find(wanted) => {
            let cursor = task.cursor().copied().unwrap_or_default();
            let verb = Verb::Find(wanted.clone(), cursor.next);
            (Aim::Primary(cursor.shard), statement(verb, Source::Primary).1)
        }
        Query::Lock { is_shared } => {
            statement(Verb::Lock { is_shared: *is_shared }, Source::Primary)
        }
        Query::LockTable => statement(Verb::LockTable, Source::Primary),
        Query::Write(write) => {
            let value = write.value.as_ref().map(|it| task.evaluate(it));
            let row = (cx.model.edge(request.edge).to, key);
            // The event of a write is about the row.
            let about_row =
                |event: Event| Event { origin: Origin { key, ..event.origin }, ..event };
            let fact = write.fact.as_ref().filter(|_| !origin.is_probe());
            let events = write.events.iter();
            let write = Write {
                change: match write.verb {
                    tree::Verb::Write => Change::Set(value),
                    tree::Verb::Add => Change::Add(value.unwrap_or(0)),
                    tree::Verb::Insert => Change::Insert(value),
                    tree::Verb::Delete => Change::Delete,
                },
                seen: task.seen.iter().find(|it| (it.store, it.key) == row).map(|it| it.version),
                is_computed: Unhashed(
                    (write.value.iter().flat_map(|it| &it.operands))
                        .any(|(_, operand)| matches!(operand, Operand::Variable(_))),
                ),
                if_unchanged: write.if_unchanged,
                fact: fact.map(|(fact, it)| (*fact, task.evaluate(it))),
                subject: Unhashed(write.is_swept.then(|| task.subject())),
                events: events
                    .map(|(edge, topic, it)| (*edge, about_row(event(*topic, it))))
                    .collect(),
            };
            statement(Verb::Write(Arc::new(write)), Source::Primary)
        }
        Query::Get => cached(cache::Verb::Get),
        Query::Set(tree::Verb::Write, value) => {
            cached(cache::Verb::Put(Reply::of(task.evaluate(value))))
        }
        Query::Set(tree::Verb::Add, value) => cached(cache::Verb::Add(task.evaluate(value))),
        Query::Set(tree::Verb::Insert, value) => cached(cache::Verb::Insert(task.evaluate(value))),
        Query::Set(tree::Verb::Delete, _) | Query::Invalidate => cached(cache::Verb::Invalidate),
    };
    let (persistence, connection) = (Persistence::Policy, Connection::ForEachAttempt);
    Outgoing {
        owner,
        edge: request.edge,
        aim,
        origin,
        body,
        deadline: task.deadline,
        abandoned: task.abandoned,
        persistence,
        connection,
    }
}
