//! The coordinator of a transaction.
//!
//! A transaction with one participant commits in one phase. One with several stores or shards uses two-phase commit
//! with presumed abort: the decision to commit is on the coordinator's disk until all participants have it.
//! Statements are not retried. If one fails, the policy of its edge retries the whole transaction.

use kernel::time::{Duration, Time};
use pattern::tracing::Activity;

use super::task::{Frame, Phase, Step, Task, Undo};
use super::{Decision, Journal, Runner};
use crate::declaration::Metric;
use crate::model::{Address, BlockId, Call, EdgeId, Isolation, Query};
use crate::runtime::calls::{Aim, Connection, Outgoing, Owner, Persistence};
use crate::runtime::context::{Context, MIN_DELAY};
use crate::runtime::failure::Failure;
use crate::runtime::message::{Body, Message, Reply};
use crate::runtime::slots::Handle;
use crate::runtime::statement::{Membership, Statement, TransactionId, Verb};
use crate::runtime::timers::Timer;

#[derive(Clone, Debug, Hash)]
pub struct Transaction {
    membership: Membership,
    /// The only store that takes part, if not all do.
    only: Option<BlockId>,
    /// Its first instruction, and the first after it.
    span: (Address, Address),
    participants: Vec<Participant>,
    /// The connections that it holds, each with its edge.
    connections: Vec<(EdgeId, u16)>,
    attempt: u16,
    /// The last back-off.
    waited: Duration,
}

/// What a task had computed when it asked for a commit in one phase. A later attempt that finds the transaction
/// committed skips its steps, and takes their results from here.
#[derive(Clone, Debug, Hash)]
pub struct Continuation {
    /// The first instruction of the transaction, and the one after the commit.
    span: (Address, Address),
    variables: Vec<i64>,
    response: Reply,
    undos: Vec<Undo>,
}

/// A shard of a store.
#[derive(Clone, Copy, Debug, Hash)]
struct Participant {
    edge: EdgeId,
    shard: u16,
    statements: u16,
}

impl Transaction {
    pub(super) fn begin(
        task: &Task,
        isolation: Option<Isolation>,
        only: Option<BlockId>,
        end: Address,
        cx: &mut Context,
    ) -> Transaction {
        let id = TransactionId { coordinator: cx.me(), serial: cx.next_serial() };
        let membership = Membership { id, isolation, key: task.origin_of(0).idempotency_key() };
        let (participants, connections, waited) = Default::default();
        Transaction {
            membership,
            only,
            span: (task.address + 1, end),
            participants,
            connections,
            attempt: 1,
            waited,
        }
    }

    pub(super) fn serial(&self) -> u32 {
        self.membership.id.serial
    }
}

/// The innermost transaction of a task that the store at the end of an edge takes part in.
fn of<'a>(task: &'a mut Task, edge: EdgeId, cx: &Context) -> Option<&'a mut Transaction> {
    let store = cx.model.edge(edge).to;
    task.frames.iter_mut().rev().find_map(|frame| match frame {
        Frame::Transaction(it) if it.only.is_none_or(|only| only == store) => Some(&mut **it),
        _ => None,
    })
}

/// Makes a call a statement of the task's transaction, if it has one and the call goes to a primary.
pub(super) fn enlist(task: &mut Task, out: &mut Outgoing, cx: &Context) {
    let (Body::Statement(statement), Aim::Primary(shard), edge) =
        (&mut out.body, out.aim, out.edge)
    else {
        return;
    };
    let Some(transaction) =
        of(task, edge, cx).filter(|_| !matches!(statement.verb, Verb::Scan { .. }))
    else {
        return;
    };
    match transaction.participants.iter_mut().find(|it| (it.edge, it.shard) == (edge, shard)) {
        Some(known) => known.statements += 1,
        None => transaction.participants.push(Participant { edge, shard, statements: 1 }),
    }
    let is_connected = transaction.connections.iter().any(|it| it.0 == edge);
    statement.transaction = Some(transaction.membership);
    out.persistence = Persistence::Never;
    out.connection = if is_connected { Connection::Unneeded } else { Connection::Kept };
}

/// The serial number of the transaction whose rollback undoes all that a step does.
pub(super) fn covering(task: &mut Task, call: &Call, cx: &Context) -> Option<u32> {
    let mut serials = call.requests.iter().map(|request| match request.query {
        Query::Write(_) | Query::Lock { .. } => of(task, request.edge, cx).map(|it| it.serial()),
        _ => None,
    });
    let first = serials.next()?;
    first.filter(|_| serials.all(|it| it == first))
}

/// Takes the continuation of a task's innermost transaction, which is the last that it has entered.
fn continuation(task: &mut Task) -> Option<Box<Continuation>> {
    let Some(Frame::Transaction(transaction)) = task.frames.last() else { return None };
    task.if_committed.take_if(|it| it.span.0 == transaction.span.0)
}

/// Passes the connection of a statement to its transaction. Returns whether the edge leads to a participant.
pub(super) fn adopt(task: &mut Task, edge: EdgeId, connection: Option<u16>, cx: &Context) -> bool {
    let Some(transaction) = of(task, edge, cx) else { return false };
    transaction.connections.extend(connection.map(|it| (edge, it)));
    transaction.participants.iter().any(|it| it.edge == edge)
}

impl Runner {
    /// Asks the participants of a task's innermost transaction to commit, or to prepare.
    pub(super) fn commit(&mut self, handle: Handle, journal: &mut Journal, cx: &mut Context) {
        let Some(task) = self.tasks.get_mut(handle) else { return };
        let Some(Frame::Transaction(transaction)) = task.frames.last() else { return };
        let count = transaction.participants.len() as u16;
        if count == 0 {
            self.leave(handle, cx);
            self.tasks.get_mut(handle).into_iter().for_each(Task::advance);
            return self.ready.push_back(handle);
        }
        if let [only] = transaction.participants[..]
            && (cx.policy(only.edge).key_ttl.is_some() || !task.undos.is_empty())
        {
            task.if_committed = Some(Box::new(Continuation {
                span: (transaction.span.0, task.address + 1),
                variables: task.variables.clone(),
                response: task.response,
                undos: task.undos.clone(),
            }));
            let logged = journal.sagas.get_mut(&handle.serial);
            logged.into_iter().for_each(|it| it.if_committed.clone_from(&task.if_committed));
        }
        for &Participant { edge, shard, statements } in &transaction.participants {
            let verb = if count == 1 {
                Verb::Commit(statements)
            } else {
                Verb::Prepare(statements, count)
            };
            let body = Body::Statement(Statement {
                verb,
                key: 0,
                transaction: Some(transaction.membership),
            });
            let out = Outgoing::reliable(
                Owner::Task(handle, 0),
                edge,
                Aim::Primary(shard),
                task.origin,
                body,
            );
            self.calls.start(
                Outgoing { persistence: Persistence::Never, deadline: task.deadline, ..out },
                cx,
            );
        }
        (task.phase, task.step) =
            (Phase::Committing, Step { outstanding: count, ..Step::default() });
    }

    /// All participants have responded to that, or have failed to.
    pub(super) fn on_voted(&mut self, handle: Handle, journal: &mut Journal, cx: &mut Context) {
        let Some(task) = self.tasks.get_mut(handle) else { return };
        if let Some((failure, edge)) = task.step.failure {
            return self.fail(handle, failure, Some(edge), cx);
        }
        continuation(task);
        let Some(Frame::Transaction(mut transaction)) = task.frames.pop() else { return };
        task.in_doubt = false;
        task.advance();
        if let [_] = transaction.participants[..] {
            self.ready.push_back(handle);
        } else {
            let participants =
                transaction.participants.iter().map(|it| (it.edge, it.shard)).collect();
            let mut decision = Decision {
                origin: task.origin,
                participants,
                unacknowledged: 0,
                task: Some(handle),
            };
            if task.declared(cx).is_saga && !task.is_in_transaction() {
                journal.sagas.insert(handle.serial, task.clone());
            }
            self.announce(transaction.membership.id, &mut decision, cx);
            journal.decisions.insert(transaction.membership.id, decision);
        }
        self.close(&mut transaction, cx);
    }

    /// Tells the participants that a transaction commits, until they have acknowledged that.
    pub(super) fn announce(
        &mut self,
        id: TransactionId,
        decision: &mut Decision,
        cx: &mut Context,
    ) {
        decision.unacknowledged = decision.participants.len();
        for &(edge, shard) in &decision.participants {
            let transaction = Some(Membership { id, isolation: None, key: (0, 0) });
            let body = Body::Statement(Statement { verb: Verb::Finish, key: 0, transaction });
            self.calls.start(
                Outgoing::reliable(
                    Owner::Decision(id),
                    edge,
                    Aim::Primary(shard),
                    decision.origin,
                    body,
                ),
                cx,
            );
        }
    }

    pub(super) fn on_acknowledged(&mut self, id: TransactionId, journal: &mut Journal) {
        let Some(decision) = journal.decisions.get_mut(&id) else { return };
        decision.unacknowledged -= 1;
        if decision.unacknowledged == 0 {
            self.ready.extend(journal.decisions.remove(&id).and_then(|it| it.task));
        }
    }

    /// Tells the participants to roll back. One that misses this finds out when it inquires.
    pub(super) fn roll_back(&mut self, transaction: &mut Transaction, cx: &mut Context) {
        for Participant { edge, shard, .. } in std::mem::take(&mut transaction.participants) {
            let store = cx.callee(edge);
            for replica in 0..store.replicas() {
                cx.send(
                    store.node(shard * store.replicas() + replica),
                    Message::Abort(transaction.membership.id),
                );
            }
        }
        self.close(transaction, cx);
    }

    fn close(&mut self, transaction: &mut Transaction, cx: &mut Context) {
        self.active.remove(&transaction.serial());
        for (edge, connection) in std::mem::take(&mut transaction.connections) {
            self.calls.release(edge, connection, cx);
        }
    }

    /// A step in a task's innermost transaction has failed. Returns whether the transaction begins again: as the edge
    /// of a failed statement says, or in a saga while an attempt may have committed.
    pub(super) fn retry(
        &mut self,
        handle: Handle,
        failure: &mut Failure,
        edge: Option<EdgeId>,
        cx: &mut Context,
    ) -> bool {
        let Some(task) = self.tasks.get_mut(handle) else { return false };
        let (is_saga, is_committing) = (task.declared(cx).is_saga, task.phase == Phase::Committing);
        let Some(Frame::Transaction(transaction)) = task.frames.last_mut() else { return false };
        let Some(edge) =
            edge.filter(|edge| transaction.participants.iter().any(|it| it.edge == *edge))
        else {
            return false;
        };
        // Only a commit in one phase is the participant's decision.
        task.in_doubt |= failure.in_doubt && is_committing && transaction.participants.len() == 1;
        failure.in_doubt = task.in_doubt;
        let (attempt, backoff) = (transaction.attempt, cx.policy(edge).backoff);
        let previous = transaction.waited.max(backoff.base);
        let wait = match is_saga && task.in_doubt {
            _ if failure.reason.is_final() => None,
            true => Some(backoff.wait(attempt, previous, cx.rng()).max(MIN_DELAY)),
            false => self.calls.back_off(edge, *failure, attempt, previous, cx),
        };
        let Some(wait) =
            wait.filter(|wait| task.deadline == Time::NEVER || cx.now + *wait < task.deadline)
        else {
            return false;
        };
        let mut failed = (**transaction).clone();
        task.undos.retain(|it| it.transaction != Some(failed.serial()));
        transaction.membership.id.serial = cx.next_serial();
        (transaction.participants, transaction.connections) = Default::default();
        (transaction.attempt, transaction.waited) = (attempt.saturating_add(1), wait);
        self.active.insert(transaction.serial());
        (task.address, task.phase) = (transaction.span.0, Phase::Delayed);
        self.roll_back(&mut failed, cx);
        cx.kernel.measure(Metric::Retries, 1);
        cx.trace_activity(handle, Activity::BackingOff);
        cx.add_timer(Timer::Work(handle), wait);
        true
    }

    /// A task's innermost transaction has failed for good. If an attempt may have committed, it is compensated.
    pub(super) fn give_up(&mut self, handle: Handle, failure: Failure, cx: &mut Context) {
        let attempt = self.tasks.get_mut(handle).and_then(continuation);
        self.leave(handle, cx);
        if let Some((task, attempt)) = self.tasks.get_mut(handle).zip(attempt)
            && failure.in_doubt
        {
            task.undos = attempt.undos;
        }
    }

    /// A store knows the idempotency key of a task's transaction, which has therefore committed before.
    pub(super) fn skip_transaction(&mut self, handle: Handle, cx: &mut Context) {
        while let Some(task) = self.tasks.get_mut(handle).filter(|it| it.is_in_transaction()) {
            let Some(Frame::Transaction(transaction)) = task.frames.last() else {
                self.leave(handle, cx);
                continue;
            };
            (task.address, task.phase, task.in_doubt) = (transaction.span.1, Phase::Ready, false);
            let attempt = continuation(task);
            self.leave(handle, cx);
            if let Some((task, it)) = self.tasks.get_mut(handle).zip(attempt) {
                (task.address, task.response) = (it.span.1, it.response);
                (task.variables, task.undos) = (it.variables, it.undos);
            }
            break;
        }
        self.ready.push_back(handle);
    }
}
