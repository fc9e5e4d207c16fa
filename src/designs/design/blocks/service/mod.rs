//! A replica of a service or of an external dependency: it admits requests, gives them workers, and responds.
//!
//! `process` starts it, `liveness` probes it, `exit` ends it and `rollout` replaces it. `consumer` pulls its events, and
//! `leader` decides whether it is the one that works.

mod consumer;
mod exit;
mod leader;
mod liveness;
mod process;
mod rollout;

pub use process::Standing;
pub use rollout::Progress;

use kernel::ids::NodeId;
use kernel::time::Time;
use pattern::declare::Tone;
use pattern::statistics::NodeStatus;
use pattern::telemetry::{Activity, Change, Effect, OperationKind, Pool, Source};
use pattern::view::NodeView;

use super::{Event, Kept, key_store};
use crate::input::Input;
use crate::model::{self, Block, EdgeId, Fails, Model};
use crate::runtime::calls::{Aim, Outgoing, Owner};
use crate::runtime::context::Context;
use crate::runtime::failure::Reason;
use crate::runtime::keys::{Grant, KeyQuery};
use crate::runtime::message::{Body, Caller, Message, Origin, Outcome, Reply, Request, Status};
use crate::runtime::runner::{self, Client, Runner, Task};
use crate::runtime::slots::{Handle, Slots};
use crate::runtime::statement::Fence;
use crate::runtime::supervisor::{self, Death};
use crate::runtime::timers::Timer;
use crate::runtime::workers::{Offer, ServerState, Workers};

#[derive(Clone, Debug, Hash)]
pub struct Service {
    pub(super) runner: Runner,
    threads: Workers,
    process: process::Process,
    /// For each operation.
    consumers: Vec<consumer::Consumer>,
    /// For each operation: how many of its requests the node has.
    concurrent: Vec<u32>,
    /// The requests that are to be ended.
    ending: Vec<(Handle, Outcome)>,
    /// The health checks that a slow node has not responded to yet.
    pings: Slots<Caller>,
    /// Those that wait for a worker.
    queued_pings: Slots<Caller>,
    /// Its fencing token, if it is the leader.
    token: Option<u32>,
    /// How many requests it has recognised by their idempotency keys.
    repeated: u32,
}

/// A replica while it handles an event.
struct Handler<'a, 'b, 'w> {
    it: &'a mut Service,
    declared: &'a model::Service,
    kept: &'a mut Kept,
    cx: &'a mut Context<'b, 'w>,
}

impl Service {
    fn new(declared: &model::Service, cx: &mut Context) -> Service {
        let operations = cx.block.operations.len();
        // The meter is that of the cores unless there are threads.
        let threads = Workers::new(declared.threads, &mut Default::default(), cx.now);
        Service {
            runner: Runner::new(cx),
            threads,
            process: process::Process::default(),
            consumers: vec![consumer::Consumer::default(); operations],
            concurrent: vec![0; operations],
            ending: Vec::new(),
            pings: Slots::default(),
            queued_pings: Slots::default(),
            token: None,
            repeated: 0,
        }
    }

    pub fn boot(
        declared: &model::Service,
        kept: &mut Kept,
        is_first: bool,
        cx: &mut Context,
    ) -> Service {
        let mut service = Service::new(declared, cx);
        let mut handler = Handler { it: &mut service, declared, kept, cx };
        handler.boot(is_first);
        handler.settle();
        cx.trace_change(Change::Process(service.process.phase));
        service
    }

    pub fn handle(
        &mut self,
        event: &Event,
        declared: &model::Service,
        kept: &mut Kept,
        cx: &mut Context,
    ) {
        let phase = self.process.phase;
        let mut handler = Handler { it: self, declared, kept, cx };
        match *event {
            Event::Message(from, Message::Request(ref request)) => handler.receive(from, request),
            // Only the process could read its log of decisions, so prepared transactions keep waiting.
            Event::Message(from, Message::Inquire(_)) if handler.it.process.is_killed() => {
                handler.disconnect(from)
            }
            Event::Message(from, ref message) => handler.on_message(from, message),
            Event::Timer(timer) => handler.on_timer(timer),
            Event::Input(input) => handler.on_input(input),
            Event::Crash => handler.die(Death::Crashed),
        }
        handler.settle();
        if self.process.phase != phase {
            cx.trace_change(Change::Process(self.process.phase));
        }
    }

    fn workers(&self) -> &Workers {
        if self.threads.is_limited() { &self.threads } else { &self.runner.cores }
    }

    pub fn state(&self) -> ServerState {
        if self.process.is_serving() { self.workers().state() } else { ServerState::Stopped }
    }

    pub fn view(&self, model: &Model, block: &Block, now: Time, view: &mut NodeView) {
        self.process.view(view);
        self.workers().view(view);
        if let Some(token) = self.token {
            view.badge(
                format_args!("lead {token}"),
                "it takes all requests, until a newer leader does",
            );
        }
        if self.repeated > 0 {
            view.badge(format_args!("{}×", self.repeated), "repeated requests that it recognised");
            view.field("repeated requests recognised", self.repeated);
        }
        self.runner.view(model, block, now, view);
    }

    /// The numbers of the requests that it works on.
    pub fn requests(&self) -> impl Iterator<Item = u32> {
        self.runner.tasks.iter().map(|(_, task)| task.origin.request)
    }

    pub fn leads(&self) -> bool {
        self.token.is_some()
    }

    pub fn status(&self, block: &Block, status: &mut NodeStatus) {
        status.phase = self.process.phase;
        status.leads = self.token.is_some();
        self.runner.faults.report(block, status);
    }

    pub fn size(&self) -> u64 {
        let events: u64 = self.consumers.iter().map(consumer::Consumer::size).sum();
        self.runner.size()
            + self.threads.size()
            + self.pings.size()
            + self.queued_pings.size()
            + events
    }
}

impl Handler<'_, '_, '_> {
    fn on_message(&mut self, from: NodeId, message: &Message) {
        self.it.runner.on_message(from, message, &self.kept.journal, self.cx);
        match *message {
            Message::Discover => self.on_discover(from),
            Message::Rollout(progress) => self.on_progress(from, progress),
            Message::Scale(replicas) => self.scale(replicas),
            _ if !self.it.process.is_serving() => {}
            Message::Deliver(ref delivery) => self.on_delivery(from, delivery),
            Message::Heartbeat(term) => self.on_heartbeat(from, term),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer) {
        match self.it.runner.on_timer(timer, self.cx) {
            Some(Timer::Ping(handle)) => {
                if let Some(caller) = self.it.pings.remove(handle) {
                    self.cx.respond(caller, Ok(Reply::default()));
                }
            }
            Some(Timer::Poll(operation)) => self.poll_again(operation),
            Some(Timer::Heartbeat) => self.send_heartbeats(),
            Some(Timer::Deploy) => self.on_deploy_timer(),
            Some(Timer::Handover) => self.on_handover_timer(),
            Some(Timer::Liveness) => self.on_liveness_timer(),
            Some(Timer::Takeover) => self.take_over(),
            Some(timer) => self.on_process_timer(timer),
            None => {}
        }
    }

    fn on_input(&mut self, input: &Input) {
        self.it.runner.faults.apply(input, self.cx);
        match input {
            Input::Kill => self.kill(),
            Input::Start => self.revive(),
            Input::Deploy => self.deploy(),
            Input::Scale(replicas) => self.scale(*replicas),
            Input::Reset if self.declared.autoscaler.is_none() => {
                self.scale(self.declared.replicas)
            }
            _ => {}
        }
    }

    /// Carries out all that can be done now.
    fn settle(&mut self) {
        loop {
            if let Some((handle, result)) = self.it.ending.pop() {
                self.end(handle, result);
            } else if let Some(handle) = self.it.threads.shed.pop() {
                self.reject(handle);
            } else {
                match self.it.runner.next(&mut self.kept.journal, self.cx) {
                    Some(runner::Event::Finished(handle, result)) => self.finish(handle, result),
                    Some(runner::Event::Claimed(handle, result)) => self.on_claimed(handle, result),
                    Some(runner::Event::Crashed(handle))
                        if self.is_successors(handle)
                            && self.it.runner.interrupt(handle, self.cx) =>
                    {
                        self.end(handle, Err(Reason::Reset.into()))
                    }
                    Some(runner::Event::Crashed(_)) => self.die(Death::Crashed),
                    None if self.is_out_of_memory() => self.die(Death::OutOfMemory),
                    None => {
                        self.count_usable_workers();
                        return self.cx.report_queue(self.it.workers().waiting());
                    }
                }
            }
        }
    }

    fn receive(&mut self, from: NodeId, request: &Request) {
        let caller = request.caller(from);
        if !self.it.process.is_serving() {
            return supervisor::refuse(from, request, self.cx);
        }
        let Body::Operation(operation, value) = request.body else {
            let needs_worker = self.it.threads.is_limited()
                && self.cx.policy(request.edge).check.is_some_and(|checks| checks.needs_worker);
            return if needs_worker { self.enqueue_ping(caller) } else { self.on_ping(caller) };
        };
        if let Some(leader) = self.other_leader().filter(|_| !request.origin.is_health_check()) {
            return self.cx.redirect(caller, leader);
        }
        let mut task = Task::new(operation, request.origin, Client::Caller(caller), self.cx);
        (task.value, task.deadline) = (value, request.deadline(self.cx.now));
        if self.declared.aborts_on_close {
            task.abandoned = request.abandoned(self.cx.policy(request.edge), self.cx.now);
        }
        self.admit(task, request.edge);
    }

    /// A health check waits behind the requests. It has no work, so it gives its worker back immediately.
    fn enqueue_ping(&mut self, caller: Caller) {
        let handle = self.it.queued_pings.insert(self.cx.next_serial(), caller);
        match self.it.threads.offer(handle, false, &mut self.cx.meters.own.usage, self.cx.now) {
            Offer::Started(worker) => {
                self.it.queued_pings.remove(handle);
                self.on_ping(caller);
                self.release(worker);
            }
            Offer::Queued => {}
            Offer::Full => self.reject(handle),
        }
    }

    /// The queue has no room for a request or a health check.
    fn reject(&mut self, handle: Handle) {
        match self.it.queued_pings.remove(handle) {
            Some(caller) => self.cx.respond(caller, Err(Reason::QueueFull.into())),
            None => self.end(handle, Err(Reason::QueueFull.into())),
        }
    }

    /// Gives a worker its next request, after the health checks that are ahead of that.
    fn release(&mut self, worker: u16) {
        while let Some(next) =
            self.it.threads.release(worker, &mut self.cx.meters.own.usage, self.cx.now)
        {
            match self.it.queued_pings.remove(next) {
                Some(caller) => self.on_ping(caller),
                None => return self.start(next, worker),
            }
        }
    }

    /// A health check that runs no operation only shows the faults of the whole node.
    fn on_ping(&mut self, caller: Caller) {
        let faults = &self.it.runner.faults;
        if Fails::ALL.iter().any(|when| faults.strikes_node(*when, self.cx)) {
            return self.cx.respond(caller, Err(Reason::Error.into()));
        }
        let Some(latency) = faults.latency(None) else {
            return self.cx.respond(caller, Ok(Reply::default()));
        };
        let (handle, latency) =
            (self.it.pings.insert(self.cx.next_serial(), caller), latency.draw(self.cx.rng()));
        self.cx.add_timer(Timer::Ping(handle), latency);
    }

    /// Takes a request or an event that has come by an edge.
    fn admit(&mut self, mut task: Task, edge: EdgeId) {
        let (index, cx) = (task.operation, &mut *self.cx);
        let operation = &cx.block.operations[usize::from(index)];
        task.origin.trace = task.origin.trace.open(cx.kernel, &operation.name);
        if let Some(token) = self.it.token {
            task.origin.fence = Some(Fence { of: (cx.block_id(), 0), token });
        }
        let concurrent = &mut self.it.concurrent[usize::from(index)];
        *concurrent += 1;
        let admission = match operation.concurrency {
            Some(most) if *concurrent > most.into() => Err(Reason::RateLimited),
            _ => self.it.runner.faults.admit(&self.declared.reliability, index, cx),
        };
        let (origin, is_keyed) =
            (task.origin, cx.policy(edge).key_ttl.is_some() && !task.origin.is_probe());
        task.keyed_by = (is_keyed && admission.is_ok()).then_some(edge);
        if !origin.is_health_check() {
            cx.meters.own.begin(task.since);
        }
        let kind = OperationKind::Declared(task.operation);
        let source = match task.client {
            Client::Caller(caller) => caller.into(),
            _ => Source::Broker(cx.model.edge(edge).from),
        };
        let handle = self.it.runner.tasks.insert(cx.next_serial(), task);
        cx.trace_received(handle, (&origin, origin.key), kind, &operation.name, source);
        cx.watch_task(handle, &operation.name);
        match (admission, self.declared.key_store) {
            (Err(reason), _) => self.it.ending.push((handle, Err(reason.into()))),
            _ if !is_keyed => self.enqueue(handle),
            (_, Some(edge)) => self.tell_keys(
                Owner::Claim(handle),
                edge,
                origin,
                KeyQuery::Claim { is_saga: operation.is_saga },
            ),
            (_, None) => {
                let grant = self.claim(handle, origin);
                self.on_grants(grant);
            }
        }
    }

    /// Claims a key of a service that has only this replica.
    fn claim(&mut self, handle: Handle, origin: Origin) -> Option<Grant> {
        let caller = Caller { node: self.cx.me(), call: handle, attempt: 0 };
        self.kept.keys.claim(origin.idempotency_key(), caller, false, self.cx.now)
    }

    fn tell_keys(&mut self, owner: Owner, edge: EdgeId, origin: Origin, query: KeyQuery) {
        self.it.runner.calls.start(
            Outgoing::reliable(owner, edge, Aim::Node(0), origin, Body::Key(query)),
            self.cx,
        );
    }

    fn on_grants(&mut self, grants: impl IntoIterator<Item = Grant>) {
        grants
            .into_iter()
            .for_each(|grant| self.on_claimed(grant.0.call, key_store::outcome(grant)));
    }

    /// A request has got its idempotency key, or the response that is kept under it.
    fn on_claimed(&mut self, handle: Handle, result: Outcome) {
        if result.is_ok_and(|it| it.status == Status::Miss) {
            return self.enqueue(handle);
        }
        self.it.repeated += 1;
        if let Some(task) = self.it.runner.tasks.get_mut(handle) {
            task.keyed_by = None;
            self.cx.trace_step(task.origin.request, Some(handle), Effect::Deduplicated);
        }
        self.it.ending.push((handle, result));
    }

    /// A request waits for a worker.
    fn enqueue(&mut self, handle: Handle) {
        let Some(task) = self.it.runner.tasks.get(handle) else { return };
        if !self.it.threads.is_limited() {
            return self.it.runner.start(handle, self.cx);
        }
        let is_sheddable = self.declared.threads.order == model::Order::Priority
            && self.cx.model.is_sheddable(task.origin.request);
        let usage = &mut self.cx.meters.own.usage;
        match self.it.threads.offer(handle, is_sheddable, usage, self.cx.now) {
            Offer::Started(worker) => self.start(handle, worker),
            Offer::Queued => self.cx.trace_activity(handle, Activity::Queued(Pool::Workers)),
            Offer::Full => self.it.ending.push((handle, Err(Reason::QueueFull.into()))),
        }
    }

    fn start(&mut self, handle: Handle, worker: u16) {
        self.cx.trace_took(handle, Pool::Workers, worker);
        if let Some(task) = self.it.runner.tasks.get_mut(handle) {
            task.worker = Some(worker);
        }
        self.it.runner.start(handle, self.cx);
    }

    /// A request has gone through its steps. An error after its effect does not change what its key keeps.
    fn finish(&mut self, handle: Handle, result: Outcome) {
        let Some(operation) = self.it.runner.tasks.get(handle).map(|it| it.operation) else {
            return;
        };
        self.release_key(handle, result);
        let declared = &self.declared.reliability;
        let strikes = result.is_ok()
            && self.it.runner.faults.strikes(declared, operation, Fails::After, self.cx);
        self.end(handle, if strikes { Err(Reason::Error.into()) } else { result });
    }

    /// Ends the claim of a request. A success or a rejection is kept under the key; after another error, a repeated
    /// request is carried out. That is so for a saga only if it has not compensated.
    fn release_key(&mut self, handle: Handle, result: Outcome) {
        let Some(task) = self.it.runner.tasks.get_mut(handle) else { return };
        let Some(ttl) = task.keyed_by.take().and_then(|edge| self.cx.policy(edge).key_ttl) else {
            return;
        };
        let kept = match result {
            Ok(reply) => Some((Ok(reply.value), ttl)),
            Err(failure) if failure.reason.is_final() => Some((Err(failure.reason), ttl)),
            Err(_)
                if task.has_begun()
                    && self.cx.block.operations[usize::from(task.operation)].is_saga =>
            {
                Some((Err(Reason::Rejected), ttl))
            }
            Err(_) => None,
        };
        let origin = task.origin;
        match self.declared.key_store {
            Some(edge) => self.tell_keys(Owner::Nobody, edge, origin, KeyQuery::Finish(kept)),
            None => {
                let key = origin.idempotency_key();
                let grants = self.kept.keys.finish(key, self.cx.me(), kept, self.cx.now);
                self.on_grants(grants);
            }
        }
    }

    /// Responds to a request, and gives its worker the next one.
    fn end(&mut self, handle: Handle, result: Outcome) {
        self.release_key(handle, result);
        let Some(task) = self.it.runner.tasks.remove(handle) else { return };
        let concurrent = &mut self.it.concurrent[usize::from(task.operation)];
        *concurrent = concurrent.saturating_sub(1);
        respond(handle, &task, result, self.cx);
        self.note_processed(&task, &result);
        if let Some(worker) = task.worker {
            self.release(worker);
        }
        if let Client::Consumer(delivery) = task.client {
            self.on_consumed(task.operation, delivery, result);
        } else if !self.it.process.is_serving() {
            self.on_started(result.is_ok());
        } else if self.is_successors(handle) {
            self.on_successor_started(result.is_ok());
        } else if self.it.process.probes.awaits(handle) {
            self.on_probed(result.is_ok());
        }
    }
}

/// Counts a request that has ended, and tells its caller.
fn respond(handle: Handle, task: &Task, result: Outcome, cx: &mut Context) {
    cx.trace_end(handle, &result);
    task.origin.trace.close(cx.kernel, if result.is_ok() { Tone::Good } else { Tone::Bad });
    // The node's own start-up is no request.
    let is_startup = task.origin.is_probe() && task.client == Client::Nobody;
    if !task.origin.is_health_check() && !is_startup {
        cx.meters.own.end(task.since, cx.now, result.err().map(|it| it.reason));
    }
    if let Client::Caller(caller) = task.client {
        cx.respond(caller, result);
    }
}
