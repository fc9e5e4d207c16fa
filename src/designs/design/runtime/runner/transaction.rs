//! The coordinator of a transaction.
//!
//! A task enters a transaction at its `transaction` step. Each statement to a primary then makes that shard a *participant*
//! ([`enlist`]). At the end of the steps:
//!
//! | participants | what happens |
//! |---|---|
//! | none | nothing |
//! | one | a commit in one phase: the participant decides. If its response is lost, the outcome is *in doubt* |
//! | several | two-phase commit with presumed abort: the decision to commit stays on the coordinator's disk until all have it |
//!
//! Statements are not retried. If one fails, the policy of its edge retries the whole transaction under a new id. After a
//! commit in doubt, the store may answer that it knows the idempotency key; the task then goes on from its [`Continuation`].

use std::mem::take;

use kernel::time::{Duration, Time};
use pattern::telemetry::Activity;

use super::task::{Frame, Phase, Step, Task, Undo};
use super::{Decision, Journal, Runner};
use crate::declaration::Metric;
use crate::model::{Address, BlockId, Call, EdgeId, Instruction, Isolation, Query};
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
    start: Address,
    end: Address,
    participants: Vec<Participant>,
    /// The connections that it holds, each with its edge.
    connections: Vec<(EdgeId, u16)>,
    attempt: u16,
    last_backoff: Duration,
}

/// What a task had computed when it asked for a commit in one phase. A later attempt that finds the transaction
/// committed skips its steps, and takes their results from here.
#[derive(Clone, Debug, Hash)]
pub struct Continuation {
    /// The first instruction of the transaction, which identifies it over all attempts.
    start: Address,
    after_commit: Address,
    variables: Vec<i64>,
    response: Reply,
    undos: Vec<Undo>,
}

/// A shard of a store.
#[derive(Clone, Copy, Debug, Hash)]
struct Participant {
    edge: EdgeId,
    shard: u16,
    /// How many were sent to it, so that it notices if it has lost any.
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
        // If a sweep makes one of its writes too, the first such write gives it the key.
        let steps = &task.declared(cx).program[task.address.into()..end.into()];
        let mut requests =
            steps.iter().filter_map(Instruction::call).flat_map(|call| &call.requests);
        let shared = requests
            .find(|request| request.shared.is_some() && matches!(request.query, Query::Write(_)));
        let origin = shared.map_or(task.origin_of(0), |write| task.origin_of_request(write, 0));
        Transaction {
            membership: Membership { id, isolation, key: origin.idempotency_key() },
            only,
            start: task.address + 1,
            end,
            participants: Vec::new(),
            connections: Vec::new(),
            attempt: 1,
            last_backoff: Duration::ZERO,
        }
    }

    pub(super) fn serial(&self) -> u32 {
        self.membership.id.serial
    }

    fn has_participant_at(&self, edge: EdgeId) -> bool {
        self.participants.iter().any(|participant| participant.edge == edge)
    }

    fn is_one_phase(&self) -> bool {
        self.participants.len() == 1
    }

    fn count_statement(&mut self, edge: EdgeId, shard: u16) {
        let mut participants = self.participants.iter_mut();
        match participants.find(|known| known.edge == edge && known.shard == shard) {
            Some(known) => known.statements += 1,
            None => self.participants.push(Participant { edge, shard, statements: 1 }),
        }
    }

    /// Makes this the next attempt, and returns the failed one. The id is new, so that a late rollback cannot hit it.
    fn restart(&mut self, backoff: Duration, cx: &mut Context) -> Transaction {
        let failed = Transaction {
            participants: take(&mut self.participants),
            connections: take(&mut self.connections),
            ..*self
        };
        self.membership.id.serial = cx.next_serial();
        self.attempt = self.attempt.saturating_add(1);
        self.last_backoff = backoff;
        failed
    }
}

/// The innermost transaction of a task that the store at the end of an edge takes part in.
fn around<'a>(task: &'a mut Task, edge: EdgeId, cx: &Context) -> Option<&'a mut Transaction> {
    let store = cx.model.edge(edge).to;
    task.frames.iter_mut().rev().find_map(|frame| match frame {
        Frame::Transaction(open) if open.only.is_none_or(|only| only == store) => Some(&mut **open),
        _ => None,
    })
}

/// Makes a call a statement of the task's transaction, if it has one and the call goes to a primary.
pub(super) fn enlist(task: &mut Task, out: &mut Outgoing, cx: &Context) {
    let Body::Statement(statement) = &mut out.body else { return };
    let Aim::Primary(shard) = out.aim else { return };
    // A scan touches no particular row, so there is nothing to commit.
    if matches!(statement.verb, Verb::Scan { .. }) {
        return;
    }
    let Some(transaction) = around(task, out.edge, cx) else { return };

    transaction.count_statement(out.edge, shard);
    statement.transaction = Some(transaction.membership);
    out.persistence = Persistence::Never;

    // The first statement on an edge takes a connection from its pool, and the transaction keeps that to its end.
    let is_connected = transaction.connections.iter().any(|(edge, _)| *edge == out.edge);
    out.connection = if is_connected { Connection::Unneeded } else { Connection::Kept };
}

/// Passes the connection of a statement to its transaction. Returns whether the edge leads to a participant.
pub(super) fn adopt(task: &mut Task, edge: EdgeId, connection: Option<u16>, cx: &Context) -> bool {
    let Some(transaction) = around(task, edge, cx) else { return false };
    transaction.connections.extend(connection.map(|connection| (edge, connection)));
    transaction.has_participant_at(edge)
}

/// The serial number of the transaction whose rollback undoes all that a step does.
pub(super) fn covering(task: &mut Task, call: &Call, cx: &Context) -> Option<u32> {
    let mut serials = call.requests.iter().map(|request| match request.query {
        Query::Write(_) | Query::Lock { .. } => Some(around(task, request.edge, cx)?.serial()),
        _ => None,
    });
    let first = serials.next()??;
    serials.all(|serial| serial == Some(first)).then_some(first)
}

/// Takes the continuation of a task's innermost transaction, which is the last that it has entered.
fn take_continuation(task: &mut Task) -> Option<Box<Continuation>> {
    let Some(Frame::Transaction(transaction)) = task.frames.last() else { return None };
    task.if_committed.take_if(|continuation| continuation.start == transaction.start)
}

/// Committing.
impl Runner {
    /// Asks the participants of a task's innermost transaction to commit, or to prepare.
    pub(super) fn commit(&mut self, handle: Handle, journal: &mut Journal, cx: &mut Context) {
        let Some(task) = self.tasks.get_mut(handle) else { return };
        let Some(Frame::Transaction(transaction)) = task.frames.last() else { return };
        let count = transaction.participants.len() as u16;
        if count == 0 {
            self.leave(handle, cx);
            if let Some(task) = self.tasks.get_mut(handle) {
                task.advance();
            }
            return self.ready.push_back(handle);
        }

        // The response to a commit in one phase can be lost. The task's results are needed then if a retry finds the
        // idempotency key, or if the steps have to be compensated. A saga must find them after a crash too.
        if let [only] = transaction.participants[..]
            && (cx.policy(only.edge).key_ttl.is_some() || !task.undos.is_empty())
        {
            task.if_committed = Some(Box::new(Continuation {
                start: transaction.start,
                after_commit: task.address + 1,
                variables: task.variables.clone(),
                response: task.response,
                undos: task.undos.clone(),
            }));
            if let Some(logged) = journal.sagas.get_mut(&handle.serial) {
                logged.if_committed.clone_from(&task.if_committed);
            }
        }

        for &Participant { edge, shard, statements } in &transaction.participants {
            let verb = match count {
                1 => Verb::Commit(statements),
                _ => Verb::Prepare(statements, count),
            };
            let body = control_statement(verb, transaction.membership);
            let owner = Owner::Task(handle, 0);
            let mut out = Outgoing::reliable(owner, edge, Aim::Primary(shard), task.origin, body);
            out.persistence = Persistence::Never;
            out.deadline = task.deadline;
            self.calls.start(out, cx);
        }
        task.phase = Phase::Committing;
        task.step = Step { outstanding: count, ..Step::default() };
    }

    /// All participants have responded to [`Runner::commit`], or have failed to.
    pub(super) fn on_voted(&mut self, handle: Handle, journal: &mut Journal, cx: &mut Context) {
        let Some(task) = self.tasks.get_mut(handle) else { return };
        if let Some((failure, edge)) = task.step.failure {
            return self.fail(handle, failure, Some(edge), cx);
        }

        // The outcome is known, so the task needs its continuation no longer.
        take_continuation(task);
        let Some(Frame::Transaction(mut transaction)) = task.frames.pop() else { return };
        task.in_doubt = false;
        task.advance();

        if transaction.is_one_phase() {
            self.ready.push_back(handle);
        } else {
            // A saga logs its progress together with the decision, or it would repeat the transaction after a crash.
            if task.declared(cx).is_saga && !task.is_in_transaction() {
                journal.sagas.insert(handle.serial, task.clone());
            }
            // The task waits until all participants have acknowledged the decision.
            let shards = transaction.participants.iter().map(|known| (known.edge, known.shard));
            let mut decision = Decision {
                origin: task.origin,
                participants: shards.collect(),
                unacknowledged: 0,
                task: Some(handle),
            };
            self.announce(transaction.membership.id, &mut decision, cx);
            journal.decisions.insert(transaction.membership.id, decision);
        }
        self.close(&mut transaction, cx);
    }

    /// The second phase: tells the participants that a transaction commits, until they have acknowledged that.
    pub(super) fn announce(
        &mut self,
        id: TransactionId,
        decision: &mut Decision,
        cx: &mut Context,
    ) {
        decision.unacknowledged = decision.participants.len();
        for &(edge, shard) in &decision.participants {
            // A prepared participant only needs the id.
            let body =
                control_statement(Verb::Finish, Membership { id, isolation: None, key: (0, 0) });
            let aim = Aim::Primary(shard);
            let out = Outgoing::reliable(Owner::Decision(id), edge, aim, decision.origin, body);
            self.calls.start(out, cx);
        }
    }

    /// After the last acknowledgement nobody will inquire, so the decision can be forgotten.
    pub(super) fn on_acknowledged(&mut self, id: TransactionId, journal: &mut Journal) {
        let Some(decision) = journal.decisions.get_mut(&id) else { return };
        decision.unacknowledged -= 1;
        if decision.unacknowledged == 0 {
            self.ready.extend(decision.task);
            journal.decisions.remove(&id);
        }
    }

    fn close(&mut self, transaction: &mut Transaction, cx: &mut Context) {
        self.active.remove(&transaction.serial());
        for (edge, connection) in take(&mut transaction.connections) {
            self.calls.release(edge, connection, cx);
        }
    }
}

/// A statement about the transaction itself, and so about no row.
fn control_statement(verb: Verb, membership: Membership) -> Body {
    Body::Statement(Statement { verb, key: 0, transaction: Some(membership) })
}

/// Failing.
impl Runner {
    /// Tells the participants to roll back, once. One that misses this finds out when it inquires.
    pub(super) fn roll_back(&mut self, transaction: &mut Transaction, cx: &mut Context) {
        for Participant { edge, shard, .. } in take(&mut transaction.participants) {
            // Any replica of the shard may be its primary by now.
            let store = cx.callee(edge);
            for replica in 0..store.replicas() {
                let node = store.node(shard * store.replicas() + replica);
                cx.send(node, Message::Abort(transaction.membership.id));
            }
        }
        self.close(transaction, cx);
    }

    /// A step in a task's innermost transaction has failed at `edge`. Returns whether the transaction begins again.
    pub(super) fn retry(
        &mut self,
        handle: Handle,
        failure: &mut Failure,
        edge: Option<EdgeId>,
        cx: &mut Context,
    ) -> bool {
        let Some(task) = self.tasks.get_mut(handle) else { return false };
        let is_saga = task.declared(cx).is_saga;
        let Some(Frame::Transaction(transaction)) = task.frames.last_mut() else { return false };
        // Other calls than statements have had their own retries.
        let Some(edge) = edge.filter(|edge| transaction.has_participant_at(*edge)) else {
            return false;
        };

        // Only a commit in one phase can leave a doubt: anything else is rolled back by this coordinator. A doubt
        // from an earlier attempt stays.
        let was_up_to_participant = task.phase == Phase::Committing && transaction.is_one_phase();
        task.in_doubt |= failure.in_doubt && was_up_to_participant;
        failure.in_doubt = task.in_doubt;

        // A saga must know what to compensate, so it retries beyond the edge's limit while it is in doubt.
        let backoff = cx.policy(edge).backoff;
        let previous = transaction.last_backoff.max(backoff.base);
        let wait = if failure.reason.is_final() {
            None
        } else if is_saga && task.in_doubt {
            Some(backoff.wait(transaction.attempt, previous, cx.rng()).max(MIN_DELAY))
        } else {
            self.calls.back_off(edge, *failure, transaction.attempt, previous, cx)
        };
        let Some(wait) = wait else { return false };
        if task.deadline != Time::NEVER && cx.now + wait >= task.deadline {
            return false;
        }

        // The rollback undoes the steps of the failed attempt, so they need no compensation.
        let mut failed = transaction.restart(wait, cx);
        task.undos.retain(|undo| undo.transaction != Some(failed.serial()));
        self.active.insert(transaction.serial());
        task.address = transaction.start;
        task.phase = Phase::Delayed;
        self.roll_back(&mut failed, cx);

        cx.kernel.measure(Metric::Retries, 1);
        cx.trace_activity(handle, Activity::BackingOff);
        cx.add_timer(Timer::Work(handle), wait);
        true
    }

    /// A task's innermost transaction has failed for good. If an attempt may have committed, it is compensated.
    pub(super) fn give_up(&mut self, handle: Handle, failure: Failure, cx: &mut Context) {
        let continuation = self.tasks.get_mut(handle).and_then(take_continuation);
        self.leave(handle, cx);
        if let Some((task, continuation)) = self.tasks.get_mut(handle).zip(continuation)
            && failure.in_doubt
        {
            task.undos = continuation.undos;
        }
    }

    /// A store knows the idempotency key of a task's transaction, which has therefore committed before.
    pub(super) fn skip_transaction(&mut self, handle: Handle, cx: &mut Context) {
        while let Some(task) = self.tasks.get_mut(handle).filter(|task| task.is_in_transaction()) {
            // Leases and loops inside the transaction end with it.
            let Some(Frame::Transaction(transaction)) = task.frames.last() else {
                self.leave(handle, cx);
                continue;
            };
            task.address = transaction.end;
            task.phase = Phase::Ready;
            task.in_doubt = false;

            // There is no continuation if another task has committed it, for an earlier copy of the request.
            let continuation = take_continuation(task);
            self.leave(handle, cx);
            if let Some((task, continuation)) = self.tasks.get_mut(handle).zip(continuation) {
                task.address = continuation.after_commit;
                task.response = continuation.response;
                task.variables = continuation.variables;
                task.undos = continuation.undos;
            }
            break;
        }
        self.ready.push_back(handle);
    }
}
