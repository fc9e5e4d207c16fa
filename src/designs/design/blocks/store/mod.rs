//! A node of a store: one replica of one shard.
//!
//! A statement waits for a connection, then for its locks, takes its time, is executed, and is acknowledged when its
//! commit is durable. This file has that path. `execute` has what statements do, `transactions` their ends,
//! `replication` the primary and its backups, `failover` and `arbiter` how it is replaced, `quorum` the stores without
//! one, and `outbox` what follows a commit.

mod arbiter;
mod connections;
mod data;
mod execute;
mod failover;
mod locking;
mod locks;
mod outbox;
mod quorum;
mod replication;
mod ssi;
mod transactions;

pub use arbiter::{Arbiter, Arbitration, Rulings, backed};
pub use data::Data;
pub use quorum::Quorum;
pub use replication::Replication;

use std::collections::{BTreeMap, VecDeque};

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::declare::Tone;
use pattern::statistics::NodeStatus;
use pattern::telemetry::{Activity, Pool};
use pattern::view::NodeView;
use pattern::widget::QueueView;

use super::{Boot, Event, Kept};
use crate::input::Input;
use crate::model::{self, Block, EdgeId, Fails, Model, Order};
use crate::runtime::calls::Calls;
use crate::runtime::context::Context;
use crate::runtime::failure::Reason;
use crate::runtime::faults::Faults;
use crate::runtime::message::{Body, Caller, Message, Origin, Outcome, Reply, Request};
use crate::runtime::observation::Observation;
use crate::runtime::slots::{Handle, Slots};
use crate::runtime::statement::{Statement, TransactionId, Verb};
use crate::runtime::timers::Timer;
use crate::runtime::workers::{Offer, ServerState, Workers};
use connections::{ClientPool, Connections};
use locks::{Holder, Locks};

/// The operations of a store, as faults name them.
const READ: u8 = 0;
const WRITE: u8 = 1;

#[derive(Clone, Debug, Hash)]
pub struct Store {
    sessions: Slots<Session>,
    workers: Workers,
    pub(super) faults: Faults,
    is_read_only: bool,
    /// The statements that can go on.
    ready: VecDeque<Handle>,
    /// The statements whose responses wait until the entry with this index is durable.
    unacknowledged: VecDeque<(u64, Handle, Reply)>,
    locks: Locks,
    /// The committed transactions that keep their locks until the entry with this index is durable.
    committing: VecDeque<(u64, TransactionId)>,
    certifier: ssi::Certifier,
    connections: Connections,
    transactions: BTreeMap<TransactionId, transactions::Transaction>,
    ended: transactions::Ended,
    role: replication::Role,
    /// When it has last heard of the primary.
    heard: Time,
    /// The calls to brokers.
    calls: Calls,
    /// The number of events of the outbox that are on their way.
    publishing: usize,
    /// The number of writes with a stale fencing token that it has rejected.
    fenced: u32,
}

/// A statement that the node has.
#[derive(Clone, Debug, Hash)]
struct Session {
    caller: Caller,
    edge: EdgeId,
    origin: Origin,
    statement: Statement,
    since: Time,
    deadline: Time,
    /// Its connection, unless its transaction has that.
    worker: Option<u16>,
    stage: Stage,
    /// Whether it waits for a lock.
    is_blocked: bool,
    /// Whether it has asked for locks of its own, outside a transaction.
    has_locks: bool,
    gathering: Option<Box<quorum::Gathering>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Stage {
    Queued,
    Locking,
    Working,
    Executing,
    /// It waits for other replicas.
    Replicating,
}

/// A node while it handles an event.
struct Handler<'a, 'b, 'w> {
    it: &'a mut Store,
    declared: &'a model::Store,
    data: &'a mut Data,
    term: &'a mut u32,
    cx: &'a mut Context<'b, 'w>,
}

impl Session {
    fn transaction(&self) -> Option<TransactionId> {
        self.statement.transaction.map(|it| it.id)
    }

    /// Who has its connection and its locks.
    fn holder(&self, handle: Handle) -> Holder {
        self.transaction().map_or(Holder::Statement(handle), Holder::Transaction)
    }

    /// Its operation, unless it only ends a transaction.
    fn operation(&self) -> Option<u8> {
        match self.statement.verb {
            Verb::Read { .. }
            | Verb::Scan { .. }
            | Verb::Find(..)
            | Verb::Lock { .. }
            | Verb::LockTable => Some(READ),
            Verb::Write(_) | Verb::Acquire(_) | Verb::Release(_) => Some(WRITE),
            Verb::Commit(_) | Verb::Prepare(..) | Verb::Finish => None,
        }
    }
}

impl Store {
    pub fn boot(declared: &model::Store, kept: &mut Kept, boot: Boot, cx: &mut Context) -> Store {
        if boot.empties(declared.storage) {
            kept.data = Data::default();
            kept.has_lost_data = true;
        }
        // Empty data passes for that of the first term. In any later one, the terms differ.
        let is_wiped =
            boot == Boot::Disk && cx.now > Time::ZERO || kept.has_lost_data && kept.term == 0;

        let (sessions, faults, ready, unacknowledged, locks, transactions, ended, role) =
            Default::default();
        let mut store = Store {
            workers: Workers::new(declared.capacity, &mut cx.meters.own.usage, cx.now),
            calls: Calls::new(cx),
            is_read_only: false,
            publishing: 0,
            fenced: 0,
            heard: cx.now,
            committing: VecDeque::new(),
            certifier: ssi::Certifier::default(),
            connections: Connections::default(),
            sessions,
            faults,
            ready,
            unacknowledged,
            locks,
            transactions,
            ended,
            role,
        };
        let mut handler =
            Handler { it: &mut store, declared, data: &mut kept.data, term: &mut kept.term, cx };
        handler.join(is_wiped);
        handler.settle();
        store
    }

    pub fn handle(
        &mut self,
        event: &Event,
        declared: &model::Store,
        kept: &mut Kept,
        cx: &mut Context,
    ) {
        let mut handler =
            Handler { it: self, declared, data: &mut kept.data, term: &mut kept.term, cx };
        match *event {
            Event::Message(from, Message::Request(ref request)) => handler.receive(from, request),
            Event::Message(from, ref message) => {
                handler.it.calls.on_message(from, message, handler.cx);
                match *message {
                    Message::Abort(id) => handler.on_abort(id),
                    Message::Disconnected { serial } => handler.on_disconnected(from, serial),
                    Message::Replication(ref message) => {
                        handler.on_replication(from, message.clone())
                    }
                    Message::Arbitration(ref message) => handler.on_arbitration(message.clone()),
                    Message::Quorum(ref message) => handler.on_quorum(from, message.clone()),
                    _ => {}
                }
            }
            Event::Timer(timer) => handler.on_timer(timer),
            Event::Input(input) => handler.on_input(input),
            Event::Crash => {}
        }
        handler.settle();
    }

    /// Who waits for a response, and since when.
    pub fn callers(&self) -> impl Iterator<Item = (Caller, Time)> {
        self.sessions.iter().map(|(_, session)| (session.caller, session.since))
    }

    /// How many statements run or wait.
    pub fn requests(&self) -> usize {
        self.sessions.len()
    }

    pub fn state(&self) -> ServerState {
        self.workers.state()
    }

    pub fn view(&self, model: &Model, block: &Block, kept: &Kept, view: &mut NodeView) {
        let data = &kept.data;
        self.workers.view(view);
        self.faults.view(view);
        self.role.view(block, data, view);
        if self.is_read_only {
            view.badge("RO", "it is read-only, and takes no writes");
        }
        if self.fenced > 0 {
            view.badge(
                format_args!("✗{}", self.fenced),
                "writes with a stale fencing token that it has rejected",
            );
        }
        if block.edges.iter().any(|edge| !model.block(model.edge(*edge).to).is_implied()) {
            view.widget(QueueView::new("outbox", [], data.outbox.len()));
            view.field("events in the outbox", data.outbox.len());
        }
        let counts = [
            ("rows written", data.row_count()),
            ("open connections", self.connections.open()),
            ("open transactions", self.transactions.len()),
            ("prepared transactions", data.prepared.len()),
            ("waiting for a lock", self.locks.waiting()),
            ("highest fencing token", data.fences.values().max().map_or(0, |it| *it as usize)),
        ];
        counts.into_iter().filter(|it| it.1 > 0).for_each(|(name, count)| view.field(name, count));
    }

    pub fn leads(&self) -> bool {
        self.role.is_primary()
    }

    pub fn status(&self, block: &Block, status: &mut NodeStatus) {
        let has_backups = matches!(&block.kind, model::Kind::Store(it) if it.has_backups());
        status.leads = has_backups && matches!(self.role, replication::Role::Primary(_));
        status.lock_waits = self.locks.waiting() as u32;
        status.faults.extend(self.is_read_only.then(|| "read-only".into()));
        self.faults.report(block, status);
    }

    pub fn size(&self) -> u64 {
        let transactions: u64 =
            self.transactions.values().map(transactions::Transaction::size).sum();
        self.sessions.size()
            + self.workers.size()
            + self.calls.size()
            + self.role.size()
            + self.ended.size()
            + self.certifier.size()
            + transactions
    }
}

impl Handler<'_, '_, '_> {
    fn on_timer(&mut self, timer: Timer) {
        match self.it.calls.on_timer(timer, self.cx) {
            Some(Timer::Work(handle)) => {
                if let Some(session) = self.it.sessions.get_mut(handle) {
                    session.stage = Stage::Executing;
                }
                self.it.ready.push_back(handle);
            }
            Some(Timer::Lock(handle)) => {
                let is_late =
                    self.it.sessions.get(handle).is_some_and(|it| it.deadline <= self.cx.now);
                self.fail(handle, if is_late { Reason::Deadline } else { Reason::LockTimeout });
            }
            Some(Timer::Deadlock(handle)) => self.on_deadlock_timer(handle),
            Some(Timer::Queue(handle)) => self.fail(handle, Reason::QueueFull),
            Some(Timer::Stream) => self.stream(),
            Some(Timer::Majority(handle)) => self.fail(handle, Reason::Unavailable),
            Some(Timer::Transaction(id)) => self.on_transaction_timer(id),
            Some(Timer::Replicate) => self.send_heartbeats(),
            Some(Timer::Takeover) => self.on_silence(),
            _ => {}
        }
    }

    fn on_input(&mut self, input: &Input) {
        self.it.faults.apply(input, self.cx);
        match input {
            Input::ReadOnly => self.it.is_read_only = true,
            Input::Reset => self.it.is_read_only = false,
            Input::Promote => self.promote(),
            Input::Rebuild => self.rebuild(),
            _ => {}
        }
        self.cx
            .observations
            .push(Observation::Impaired(self.it.is_read_only || self.it.faults.are_set()));
    }

    /// Carries out all that can be done now.
    fn settle(&mut self) {
        loop {
            if let Some(handle) = self.it.ready.pop_front() {
                self.advance(handle);
            } else if let Some(handle) = self.it.workers.shed.pop() {
                self.fail(handle, Reason::QueueFull);
            } else if !self.acknowledge() && !self.relay() {
                return self.cx.report_queue(self.it.workers.waiting());
            }
        }
    }

    fn receive(&mut self, from: NodeId, request: &Request) {
        let (caller, deadline, now) =
            (request.caller(from), request.deadline(self.cx.now), self.cx.now);
        let Request { body: Body::Statement(ref statement), edge, mut origin, .. } = *request
        else {
            return;
        };
        let needs_primary = !matches!(
            statement.verb,
            Verb::Read { at_primary: false } | Verb::Scan { at_primary: false }
        );
        let is_misdirected = needs_primary && !self.it.role.is_primary();
        if is_misdirected && !self.cx.policy(edge).keeps_primary {
            return self.cx.redirect(caller, self.presumed_primary());
        }
        if statement.transaction.is_some_and(|it| self.has_seen(it.id, caller)) {
            return;
        }
        // A caller that cannot be redirected finds a read-only replica where its primary was.
        let only_reads = matches!(statement.verb, Verb::Read { .. } | Verb::Scan { .. })
            && statement.transaction.is_none();
        origin.trace = origin.trace.open(self.cx.kernel, statement.verb.name());
        let session = Session {
            caller,
            edge,
            origin,
            statement: statement.clone(),
            since: now,
            deadline,
            worker: None,
            stage: Stage::Queued,
            is_blocked: false,
            has_locks: false,
            gathering: None,
        };
        let (operation, membership) = (session.operation(), session.statement.transaction);
        let (key, name) = (session.statement.key, session.statement.verb.name());
        let kind = session.statement.verb.kind();
        let handle = self.it.sessions.insert(self.cx.next_serial(), session);
        self.cx.trace_received(handle, (&origin, key), kind, name, caller);
        self.cx.meters.own.begin(self.cx.now);
        if is_misdirected && !only_reads {
            return self.end(handle, Err(Reason::ReadOnly.into()));
        }
        let Some(operation) = operation else { return self.begin_work(handle) };
        let needs_connection = match membership.map(|it| self.enlist(handle, it)) {
            Some(Err(reason)) => return self.fail(handle, reason),
            Some(Ok(is_first)) => is_first,
            None => true,
        };
        if let Err(reason) = self.it.faults.admit(&self.declared.reliability, operation, self.cx) {
            return self.fail(handle, reason);
        }
        if needs_connection {
            self.admit(handle);
        }
    }

    /// Finds a connection for a statement, and a worker or a place in the queue.
    fn admit(&mut self, handle: Handle) {
        let Some(session) = self.it.sessions.get(handle) else { return };
        if let Some(limit) = self.declared.max_connections {
            let node = session.caller.node;
            let pool = self.cx.policy(session.edge).pool.map(|(size, _)| ClientPool { node, size });
            if !self.it.connections.take(session.holder(handle), pool, limit) {
                return self.fail(handle, Reason::TooManyConnections);
            }
        }

        let is_sheddable = self.declared.capacity.order == Order::Priority
            && self.cx.model.is_sheddable(session.origin.request);
        let usage = &mut self.cx.meters.own.usage;
        match self.it.workers.offer(handle, is_sheddable, usage, self.cx.now) {
            Offer::Started(worker) => self.connect(handle, worker),
            Offer::Queued => {
                self.cx.trace_activity(handle, Activity::Queued(Pool::Workers));
                if let Some(timeout) = self.declared.queue_timeout {
                    self.cx.add_timer(Timer::Queue(handle), timeout);
                }
            }
            Offer::Full => self.fail(handle, Reason::QueueFull),
        }
    }

    /// A statement has got a connection, for itself or for its transaction.
    fn connect(&mut self, handle: Handle, worker: u16) {
        let Some(session) = self.it.sessions.get_mut(handle) else { return };
        self.cx.trace_took(handle, Pool::Workers, worker);
        match session.transaction() {
            Some(id) => self.start_transaction(id, worker),
            None => {
                (session.worker, session.stage) = (Some(worker), Stage::Locking);
                self.it.ready.push_back(handle);
            }
        }
    }

    fn disconnect(&mut self, worker: u16) {
        if let Some(next) =
            self.it.workers.release(worker, &mut self.cx.meters.own.usage, self.cx.now)
        {
            if self.declared.queue_timeout.is_some() {
                self.cx.cancel_timer(Timer::Queue(next));
            }
            self.connect(next, worker);
        }
    }

    fn advance(&mut self, handle: Handle) {
        let Some(session) = self.it.sessions.get_mut(handle) else { return };
        let is_late = session.deadline <= self.cx.now;
        let stage = session.stage;
        if std::mem::take(&mut session.is_blocked) {
            self.unblock(handle);
        }
        match stage {
            Stage::Locking if is_late => self.fail(handle, Reason::Deadline),
            Stage::Locking if self.lock(handle) => self.begin_work(handle),
            Stage::Executing if self.lock(handle) => self.execute(handle),
            _ => {}
        }
    }

    fn begin_work(&mut self, handle: Handle) {
        let Some(session) = self.it.sessions.get_mut(handle) else { return };
        let (operation, declared) = match session.operation() {
            Some(READ) => (READ, self.declared.read),
            // The writes of a transaction have taken their time. A vote has to be flushed once more.
            None if !matches!(session.statement.verb, Verb::Prepare(..)) => {
                return self.execute(handle);
            }
            _ => (WRITE, self.declared.write),
        };
        session.stage = Stage::Working;
        self.cx.trace_activity(handle, Activity::Working);
        let time: Duration =
            self.it.faults.latency(Some(operation)).unwrap_or(declared).draw(self.cx.rng());
        self.cx.add_timer(Timer::Work(handle), time);
    }

    /// A statement has been executed. Its response waits until all that it rests on is durable.
    fn succeed_when_durable(&mut self, handle: Handle, reply: Reply) {
        self.it.sessions.get_mut(handle).into_iter().for_each(|it| it.stage = Stage::Replicating);
        self.cx.trace_activity(handle, Activity::Replicating);
        self.it.unacknowledged.push_back((self.data.last.index(), handle, reply));
        if !self.holds_write_locks() {
            self.unlock(Holder::Statement(handle));
        }
    }

    /// Unlocks or acknowledges the next commit that is durable. Returns whether there is one.
    fn acknowledge(&mut self) -> bool {
        let durable = self.durable();
        if let Some((_, id)) = self.it.committing.pop_front_if(|(index, _)| *index <= durable) {
            self.unlock(Holder::Transaction(id));
            return true;
        }
        let next = self.it.unacknowledged.pop_front_if(|(index, ..)| *index <= durable);
        next.map(|(_, handle, reply)| self.succeed(handle, reply)).is_some()
    }

    fn succeed(&mut self, handle: Handle, reply: Reply) {
        let operation = self.it.sessions.get(handle).and_then(Session::operation);
        match operation.is_some_and(|it| {
            self.it.faults.strikes(&self.declared.reliability, it, Fails::After, self.cx)
        }) {
            true => self.fail(handle, Reason::Error),
            false => self.end(handle, Ok(reply)),
        }
    }

    /// A statement fails, and with it its transaction, unless it has only met a unique constraint.
    fn fail(&mut self, handle: Handle, reason: Reason) {
        let transaction = self.it.sessions.get(handle).and_then(Session::transaction);
        if reason == Reason::Fenced {
            self.it.fenced += 1;
            self.cx.observe(Observation::Fenced);
        }
        self.end(handle, Err(reason.into()));
        if let Some(id) = transaction
            && reason != Reason::Duplicate
        {
            self.roll_back(id);
        }
    }

    fn end(&mut self, handle: Handle, result: Outcome) {
        let Some(session) = self.it.sessions.remove(handle) else { return };
        if session.is_blocked {
            self.unblock(handle);
        }
        let cx = &mut *self.cx;
        match session.stage {
            Stage::Queued => {
                cx.cancel_timer(Timer::Queue(handle));
                self.it.workers.withdraw(handle, &mut cx.meters.own.usage, cx.now);
            }
            Stage::Working => cx.cancel_timer(Timer::Work(handle)),
            _ if session.gathering.is_some() => cx.cancel_timer(Timer::Majority(handle)),
            _ => {}
        }
        session.origin.trace.close(cx.kernel, if result.is_ok() { Tone::Good } else { Tone::Bad });
        cx.meters.own.end(session.since, cx.now, result.err().map(|it| it.reason));
        cx.trace_end(handle, &result);
        cx.respond(session.caller, result);
        if session.has_locks {
            self.unlock(Holder::Statement(handle));
        }
        self.it.connections.release(Holder::Statement(handle));
        session.worker.into_iter().for_each(|worker| self.disconnect(worker));
    }
}

impl Verb {
    /// The name of its span.
    pub fn name(&self) -> &'static str {
        match self {
            Verb::Read { .. } => "read",
            Verb::Scan { .. } => "scan",
            Verb::Find(..) => "sweep",
            Verb::Lock { .. } | Verb::LockTable => "lock",
            Verb::Write(_) => "write",
            Verb::Acquire(_) => "acquire",
            Verb::Release(_) => "release",
            Verb::Prepare(..) => "prepare",
            Verb::Commit(_) | Verb::Finish => "commit",
        }
    }
}
