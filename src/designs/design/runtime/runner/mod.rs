//! The interpreter of steps, which loads and services share.
//!
//! A task carries out instructions until one takes time. `requests` turns steps into calls, and `transaction` is the
//! coordinator of transactions. Nothing here is recursive: what can go on is queued, and the block drains the queues
//! with [`Runner::next`] after each event.

mod requests;
mod sweep;
mod task;
mod transaction;

pub use task::{Client, Task};

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use common::unhashed::Unhashed;
use kernel::action::Ppm;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::declare::Tone;
use pattern::statistics::mechanisms::SagaState;
use pattern::telemetry::{Activity, Effect, OperationKind, Pool, Source};
use pattern::view::NodeView;
use pattern::widget::{Row, TableView};

use super::calls::{Calls, Ended, Owner};
use super::context::Context;
use super::failure::{Failure, Reason};
use super::faults::Faults;
use super::keys::IdempotencyKey;
use super::message::{Message, Origin, Outcome};
use super::meter::{Meters, Transition, Usage};
use super::observation::{Deed, Fact, Observation};
use super::slots::{Handle, Slots};
use super::statement::TransactionId;
use super::timers::Timer;
use super::workers::{Offer, Workers};
use crate::model::{Block, Capacity, EdgeId, FactId, Instruction, Kind, Model};
use task::{Frame, Phase};

/// How many times as long work takes right after a start.
const COLD: u64 = 5;

#[derive(Clone, Debug, Hash)]
pub struct Runner {
    pub tasks: Slots<Task>,
    pub calls: Calls,
    pub cores: Workers,
    pub faults: Faults,
    /// Until when work is slow, because the process has just started.
    pub cold_until: Time,
    ready: VecDeque<Handle>,
    events: VecDeque<Event>,
    /// The serial numbers of the transactions that are open and not decided.
    active: BTreeSet<u32>,
    /// The sums of the facts that its steps have stated.
    facts: BTreeMap<FactId, i64>,
}

/// What a block has to handle.
#[derive(Clone, Debug, Hash)]
pub enum Event {
    /// A task has ended. It is still in the table.
    Finished(Handle, Outcome),
    /// A task has got the response to the claim of its idempotency key.
    Claimed(Handle, Outcome),
    /// A step of this task has crashed the process.
    Crashed(Handle),
}

/// What a runner keeps on the disk.
#[derive(Clone, Debug, Default, Hash)]
pub struct Journal {
    /// The sagas, each as it was before its current step.
    sagas: BTreeMap<u32, Task>,
    /// The transactions that it has decided to commit, until all participants know.
    decisions: BTreeMap<TransactionId, Decision>,
}

#[derive(Clone, Debug, Hash)]
struct Decision {
    origin: Origin,
    /// The edge to each participant, and its shard.
    participants: Vec<(EdgeId, u16)>,
    unacknowledged: usize,
    /// The task that waits for them.
    task: Option<Handle>,
}

impl Journal {
    /// The idempotency keys of the sagas.
    pub fn saga_keys(&self) -> Vec<IdempotencyKey> {
        self.sagas.values().map(|task| task.origin.idempotency_key()).collect()
    }

    /// How many sagas carry out their steps, and how many compensate them.
    pub fn count_sagas(&self) -> (u64, u64) {
        let is_compensating = |task: &&Task| matches!(task.phase, Phase::Undoing(_));
        let compensating = self.sagas.values().filter(is_compensating).count();
        ((self.sagas.len() - compensating) as u64, compensating as u64)
    }

    pub fn view(&self, view: &mut NodeView) {
        if !self.sagas.is_empty() {
            view.field("sagas in the log", self.sagas.len());
        }
        if !self.decisions.is_empty() {
            view.field("commits not acknowledged", self.decisions.len());
        }
    }

    /// About how many bytes it takes.
    pub fn size(&self) -> u64 {
        700 * self.sagas.len() as u64 + 200 * self.decisions.len() as u64
    }
}

impl Runner {
    /// A runner that has nothing to do.
    pub fn new(cx: &mut Context) -> Runner {
        let cores = match &cx.block.kind {
            Kind::Service(service) => service.cores,
            _ => Capacity::UNLIMITED,
        };
        let (tasks, faults, ready, events, active, facts) = Default::default();
        let cores = Workers::new(cores, core_usage(cx.block, cx.meters), cx.now);
        Runner {
            calls: Calls::new(cx),
            cold_until: cx.now,
            cores,
            tasks,
            faults,
            ready,
            events,
            active,
            facts,
        }
    }

    /// Goes on with the sagas and the commits that a crash has interrupted.
    pub fn recover(&mut self, journal: &mut Journal, cx: &mut Context) {
        for (id, decision) in &mut journal.decisions {
            decision.task = None;
            self.announce(*id, decision, cx);
        }
        for (_, mut task) in std::mem::take(&mut journal.sagas) {
            (task.worker, task.in_doubt) = (None, true);
            if matches!(task.client, Client::Consumer(_)) {
                task.client = Client::Nobody;
            }
            let handle = self.tasks.insert(cx.next_serial(), task.clone());
            let source =
                if let Client::Caller(it) = task.client { it.into() } else { Source::Load };
            let name = &task.declared(cx).name;
            let kind = OperationKind::Declared(task.operation);
            cx.trace_received(handle, (&task.origin, task.origin.key), kind, name, source);
            journal.sagas.insert(handle.serial, task);
            self.ready.push_back(handle);
        }
    }

    /// Lets a task of the table begin. An injected latency delays one that has no work to slow down.
    pub fn start(&mut self, handle: Handle, cx: &mut Context) {
        let Some(task) = self.tasks.get_mut(handle) else { return };
        let has_work =
            || task.declared(cx).program.iter().any(|it| matches!(it, Instruction::Work(_)));
        match self.faults.latency(Some(task.operation)).filter(|_| !has_work()) {
            Some(latency) => {
                task.phase = Phase::Delayed;
                cx.trace_activity(handle, Activity::Working);
                task.set_running(cx);
                let latency = latency.draw(cx.rng()).min(task.cancelled_at().since(cx.now));
                cx.add_timer(Timer::Work(handle), latency);
            }
            None => self.ready.push_back(handle),
        }
    }

    /// Carries out all that can be done now, up to the next thing that the block has to handle.
    pub fn next(&mut self, journal: &mut Journal, cx: &mut Context) -> Option<Event> {
        loop {
            if let Some(event) = self.events.pop_front() {
                return Some(event);
            } else if let Some(handle) = self.ready.pop_front() {
                self.run(handle, journal, cx);
            } else if let Some(handle) = self.cores.shed.pop() {
                self.fail(handle, Reason::QueueFull.into(), None, cx);
            } else {
                let ended = self.calls.next_ended(cx)?;
                self.on_ended(ended, journal, cx);
            }
        }
    }

    /// Handles the messages about calls and transactions, and ignores the others.
    pub fn on_message(
        &mut self,
        from: NodeId,
        message: &Message,
        journal: &Journal,
        cx: &mut Context,
    ) {
        match *message {
            // A transaction that is neither open nor decided will never commit: presumed abort.
            Message::Inquire(id)
                if self.active.contains(&id.serial) || journal.decisions.contains_key(&id) => {}
            Message::Inquire(id) => cx.send(from, Message::Abort(id)),
            _ => self.calls.on_message(from, message, cx),
        }
    }

    /// Takes a task off its core and out of its transactions, so that it can be removed. Returns false for a saga or a
    /// commit, which have to go on.
    pub fn interrupt(&mut self, handle: Handle, cx: &mut Context) -> bool {
        let Some(task) = self.tasks.get_mut(handle) else { return false };
        if task.phase == Phase::Committing || task.declared(cx).is_saga && task.has_begun() {
            return false;
        }

        requests::abandon_fill(task, cx);
        let frames = std::mem::take(&mut task.frames);
        let usage = core_usage(cx.block, cx.meters);
        match task.phase {
            Phase::Working(None) => self.cores.withdraw(handle, usage, cx.now),
            Phase::Working(Some(core)) => {
                if let Some(next) = self.cores.release(core, usage, cx.now) {
                    self.work(next, core, cx);
                }
            }
            _ => {}
        }
        for frame in frames {
            if let Frame::Transaction(mut transaction) = frame {
                self.roll_back(&mut transaction, cx);
            }
        }
        cx.cancel_timer(Timer::Work(handle));
        true
    }

    pub fn has_open_transactions(&self) -> bool {
        !self.active.is_empty()
    }

    /// Handles the timers of tasks and calls, and returns the others.
    pub fn on_timer(&mut self, timer: Timer, cx: &mut Context) -> Option<Timer> {
        let handle = match self.calls.on_timer(timer, cx)? {
            Timer::Work(handle) => handle,
            other => return Some(other),
        };
        let task = self.tasks.get_mut(handle)?;
        let (phase, is_late) =
            (std::mem::replace(&mut task.phase, Phase::Ready), task.cancelled_at() <= cx.now);
        if phase != Phase::Delayed {
            task.advance();
        }
        if let Phase::Working(Some(core)) = phase
            && let Some(next) = self.cores.release(core, core_usage(cx.block, cx.meters), cx.now)
        {
            self.work(next, core, cx);
        }
        match is_late {
            true => self.fail(handle, Reason::Deadline.into(), None, cx),
            false => self.ready.push_back(handle),
        }
        None
    }

    /// Carries out the instructions of a task, up to one that takes time.
    fn run(&mut self, handle: Handle, journal: &mut Journal, cx: &mut Context) {
        while let Some(task) = self.tasks.get_mut(handle) {
            let (instruction, is_saga) = (task.instruction(cx), task.declared(cx).is_saga);
            let takes_time = matches!(
                instruction,
                Some(
                    Instruction::Work(_)
                        | Instruction::Wait(_)
                        | Instruction::Call(_)
                        | Instruction::Acquire(..)
                        | Instruction::Begin(..)
                )
            );
            let is_undoing = matches!(task.phase, Phase::Undoing(_));
            if is_saga && (takes_time || is_undoing) && !task.is_in_transaction() {
                journal.sagas.insert(handle.serial, task.clone());
            }
            if let Phase::Undoing(failure) = task.phase {
                return self.undo(handle, failure, journal, cx);
            }
            if takes_time && task.cancelled_at() <= cx.now {
                return self.fail(handle, Reason::Deadline.into(), None, cx);
            }
            // A step of work may still have to wait for a core.
            if takes_time && !matches!(instruction, Some(Instruction::Work(_))) {
                task.set_running(cx);
            }
            let Some(instruction) = instruction else {
                let response = task.response;
                cx.meters.completed_sagas += u64::from(is_saga);
                return self.finish(handle, Ok(response), journal);
            };
            match instruction {
                Instruction::Work(_) => {
                    task.phase = Phase::Working(None);
                    let is_sheddable =
                        self.cores.is_limited() && cx.model.is_sheddable(task.origin.request);
                    let usage = core_usage(cx.block, cx.meters);
                    return match self.cores.offer(handle, is_sheddable, usage, cx.now) {
                        Offer::Started(core) => self.work(handle, core, cx),
                        Offer::Queued => cx.trace_activity(handle, Activity::Queued(Pool::Cores)),
                        Offer::Full => self.fail(handle, Reason::QueueFull.into(), None, cx),
                    };
                }
                Instruction::Wait(delay) => {
                    task.phase = Phase::Waiting;
                    cx.trace_activity(handle, Activity::Sleeping);
                    let time = delay.draw(cx.rng()).min(task.cancelled_at().since(cx.now));
                    return cx.add_timer(Timer::Work(handle), time);
                }
                Instruction::Call(call) => return self.call(handle, call, cx),
                Instruction::Acquire(edge, key, length) => {
                    return self.acquire(handle, *edge, key, *length, cx);
                }
                Instruction::Send(request) => requests::send(task, request, &mut self.calls, cx),
                Instruction::Assign(variable, value) => {
                    task.assign(*variable, task.evaluate(value))
                }
                Instruction::Result(value) => task.response.value = task.evaluate(value),
                &Instruction::Fact(fact, ref amount) => {
                    let amount = task.evaluate(amount);
                    let Origin { request, key, order, .. } = task.acting();
                    if !task.origin.is_probe() {
                        let sum = self.facts.entry(fact).or_default();
                        *sum = sum.saturating_add(amount);
                        cx.trace_fact(request, Some(handle), fact, amount);
                        let by = task.origin_of(0).idempotency_key();
                        let is_effect = amount != 0 && !is_repeatable(task, cx);
                        cx.deeds.extend(is_effect.then_some(Deed::Fact { fact, amount, by }));
                        cx.observe(Observation::Fact(Fact { fact, amount, request, key, order }));
                    }
                }
                Instruction::Unless(condition, to) => {
                    let before = &task.declared(cx).program[..usize::from(task.address)];
                    cx.trace_branch(handle, condition, before);
                    if !task.meets(condition, cx) {
                        task.address = *to;
                        continue;
                    }
                }
                Instruction::Jump(to) => {
                    task.address = *to;
                    continue;
                }
                Instruction::Try(handler) => {
                    task.frames.push(Frame::Try(*handler, task.undos.len()))
                }
                Instruction::Repeat(times) => task.frames.push(Frame::Repeat(0, *times)),
                Instruction::Sweep(_) => task.frames.push(Frame::Sweep(Default::default())),
                Instruction::Adopt(shards, end) => {
                    task.adopt(*shards, *end);
                    continue;
                }
                Instruction::Again(first) => {
                    if task.release_subject() {
                        task.address = *first;
                        continue;
                    }
                    if let Some(Frame::Repeat(index, times)) = task.frames.last_mut()
                        && *index + 1 < *times
                    {
                        (*index, task.address) = (*index + 1, *first);
                        continue;
                    }
                }
                Instruction::Begin(isolation, only, end) => {
                    let transaction =
                        transaction::Transaction::begin(task, *isolation, *only, *end, cx);
                    self.active.insert(transaction.serial());
                    task.frames.push(Frame::Transaction(Box::new(transaction)));
                }
                Instruction::Leave if matches!(task.frames.last(), Some(Frame::Transaction(_))) => {
                    return self.commit(handle, journal, cx);
                }
                Instruction::Leave => {
                    self.leave(handle, cx);
                    self.tasks.get_mut(handle).into_iter().for_each(Task::advance);
                    continue;
                }
                Instruction::Fail => return self.fail(handle, Reason::Failed.into(), None, cx),
                Instruction::Reject => return self.fail(handle, Reason::Rejected.into(), None, cx),
                Instruction::Crash => {
                    cx.trace_effect(task.origin.request, Some(handle), || Effect::Crashed);
                    return self.events.push_back(Event::Crashed(handle));
                }
            }
            task.advance();
        }
    }

    /// A core begins with a task's step of work.
    fn work(&mut self, handle: Handle, core: u16, cx: &mut Context) {
        let present = self.tasks.len() as u64;
        let Some(task) = self.tasks.get_mut(handle) else { return };
        let Some(Instruction::Work(delay)) = task.instruction(cx) else {
            return cx.kernel.bug("a core has a step that is no work");
        };
        let mut time = self.faults.latency(Some(task.operation)).unwrap_or(*delay).draw(cx.rng());
        if let Kind::Service(service) = &cx.block.kind {
            let slowdown = present * u64::from(service.slowdown.0);
            time = time + Duration((time * slowdown).0 / u64::from(Ppm::ONE.0));
            if let Some(warmup) = service.warmup {
                let coldness = self.cold_until.since(cx.now).0 * (COLD - 1);
                time = time + Duration((time * coldness).0 / warmup.0);
            }
        }
        task.phase = Phase::Working(Some(core));
        task.set_running(cx);
        if self.cores.is_limited() {
            cx.trace_took(handle, Pool::Cores, core);
        }
        cx.trace_activity(handle, Activity::Working);
        cx.add_timer(Timer::Work(handle), time.min(task.cancelled_at().since(cx.now)));
    }

    fn on_ended(&mut self, ended: Ended, journal: &mut Journal, cx: &mut Context) {
        match ended.owner {
            Owner::Task(handle, _) | Owner::Aside(handle) => {
                self.on_result(handle, ended, journal, cx)
            }
            Owner::Claim(handle) => self.events.push_back(Event::Claimed(handle, ended.result)),
            Owner::Decision(id) => self.on_acknowledged(id, journal),
            Owner::Nobody | Owner::Outbox | Owner::HealthCheck => {}
        }
    }

    /// A step has failed, by a call on this edge if there is one. The task leaves what it is inside of, up to the
    /// next `try`, unless a transaction is retried on the way.
    fn fail(
        &mut self,
        handle: Handle,
        mut failure: Failure,
        edge: Option<EdgeId>,
        cx: &mut Context,
    ) {
        while let Some(task) = self.tasks.get_mut(handle) {
            match task.frames.last() {
                None | Some(Frame::Try(..)) => {
                    task.phase = Phase::Undoing(failure);
                    return self.ready.push_back(handle);
                }
                Some(Frame::Transaction(_)) => {
                    if self.retry(handle, &mut failure, edge, cx) {
                        return;
                    }
                    self.give_up(handle, failure, cx);
                }
                Some(_) => self.leave(handle, cx),
            }
        }
    }

    /// Leaves what a task has entered last: a transaction is rolled back, and a lease is released.
    fn leave(&mut self, handle: Handle, cx: &mut Context) {
        let Some(task) = self.tasks.get_mut(handle) else { return };
        match task.frames.pop() {
            Some(Frame::Transaction(mut transaction)) => {
                task.undos.retain(|it| it.transaction != Some(transaction.serial()));
                self.roll_back(&mut transaction, cx);
            }
            Some(Frame::Lease(edge, fence, before)) => {
                task.origin.fence = before;
                requests::release(task, edge, fence, &mut self.calls, cx);
            }
            Some(Frame::Try(..) | Frame::Repeat(..) | Frame::Sweep(_)) | None => {}
        }
    }

    /// Runs the next compensation, the last step's first. After all, the task continues in `else`, or fails.
    fn undo(&mut self, handle: Handle, failure: Failure, journal: &mut Journal, cx: &mut Context) {
        let Some(task) = self.tasks.get_mut(handle) else { return };
        let handler = match task.frames.last() {
            Some(Frame::Try(to, kept)) => Some((*to, *kept)),
            _ => None,
        };
        let is_saga = task.declared(cx).is_saga;
        let note = |cx: &mut Context, from: SagaState, to: SagaState| {
            if is_saga {
                cx.meters.setback = Some(Transition::new(from as u8, to as u8, cx.now));
            }
        };
        match (task.undos.last(), handler) {
            (Some(undo), _) if task.undos.len() > handler.map_or(0, |(_, kept)| kept) => {
                task.step = task::Step { outstanding: 1, ..Default::default() };
                let undo =
                    super::calls::Outgoing { owner: Owner::Aside(handle), ..undo.call.clone() };
                note(cx, SagaState::Running, SagaState::Compensating);
                cx.deeds.push(Deed::Compensating(undo.origin.request));
                cx.trace_step(undo.origin.request, Some(handle), Effect::Compensates);
                cx.meters.edges[cx.model.edge(undo.edge).slot].compensations += 1;
                self.calls.start(undo, cx);
            }
            (_, Some((to, _))) => {
                note(cx, SagaState::Compensating, SagaState::Running);
                task.frames.pop();
                (task.address, task.phase, task.in_doubt) = (to, Phase::Ready, false);
                self.ready.push_back(handle);
            }
            (_, None) => {
                note(cx, SagaState::Compensating, SagaState::Aborted);
                cx.meters.aborted_sagas += u64::from(is_saga);
                self.finish(handle, Err(Failure { is_relayed: Unhashed(true), ..failure }), journal)
            }
        }
    }

    fn finish(&mut self, handle: Handle, result: Outcome, journal: &mut Journal) {
        journal.sagas.remove(&handle.serial);
        self.events.push_back(Event::Finished(handle, result));
    }

    pub fn view(&self, model: &Model, block: &Block, now: Time, view: &mut NodeView) {
        self.faults.view(view);
        self.calls.view(model, block, now, view);
        let sums = || self.facts.iter().map(|(fact, sum)| (&model.facts[usize::from(*fact)], sum));
        view.list("facts", sums().map(|(fact, sum)| format!("{fact} {sum}")));
        if !self.facts.is_empty() {
            let rows: Vec<Row> =
                sums().map(|(fact, sum)| Row::new(&[fact, sum], Tone::Quiet)).collect();
            view.widget(TableView {
                name: "facts",
                columns: &["fact", "sum"],
                length: rows.len() as u32,
                rows,
            });
        }
        view.field("requests in the node", self.tasks.len());
    }

    /// About how many bytes it takes.
    pub fn size(&self) -> u64 {
        self.tasks.size() + self.calls.size() + self.cores.size()
    }
}

/// The meter of the cores. In an asynchronous service they are the workers.
pub fn core_usage<'a>(block: &Block, meters: &'a mut Meters) -> &'a mut Usage {
    match &block.kind {
        Kind::Service(service) if service.threads.workers == 0 => &mut meters.own.usage,
        _ => &mut meters.cores,
    }
}

/// Whether the facts of a task only name calls that it can repeat without harm. A store judges its writes itself.
fn is_repeatable(task: &Task, cx: &Context) -> bool {
    let mut changes = cx.block.operations[usize::from(task.operation)].changes().peekable();
    changes.peek().is_some()
        && changes.all(|call| {
            matches!(call.query, crate::model::Query::Write(_))
                || cx.policy(call.edge).key_ttl.is_some()
        })
}
