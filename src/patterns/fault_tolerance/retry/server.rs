//! The server: some workers with a queue, and a process that can be restarted. Requests that find
//! the queue full are rejected at once.
//!
//! The server does not know whether a client still waits for an answer. So with a long queue it can
//! be busy all the time without being useful.

use super::message::{Attempt, Error, Message};
use super::options::Added;
use super::policy::Policy;
use super::roles::LAYERS;
use super::{Contention, Disk, Input, Metric, Retry, Timer};
use common::budget::Budget;
use common::pool::{Admission, Pool};
use common::spans::{SpanContext, SpanContextExt};
use common::unhashed::Unhashed;
use pattern::clients::{Sighting, witness};
use pattern::prelude::*;
use pattern::widget::Cell;

type Context<'a, 'w> = super::Context<'a, 'w, Retry>;

states! {
    /// The state of the server.
    pub enum State {
        /// Accepts requests, whether or not they succeed.
        Serving: Quiet at (15, 30);
        /// The queue was full, and is not yet half empty.
        Overloaded: Bad at (85, 30);
        /// The process has died and the next is starting.
        Restarting: Trying at (50, 80);
    }
    moves {
        Serving -> Overloaded: "queue full";
        Overloaded -> Serving: "queue half empty";
        Serving -> Restarting: "process dies";
        Overloaded -> Restarting: "process dies";
        Restarting -> Serving: "process is up";
    }
}

/// A running server. It has nothing on disk but the version of the row.
#[derive(Clone, Debug, Hash)]
pub struct Server {
    pub(super) state: State,
    /// Its workers, and what waits for them.
    pub(super) pool: Pool<Job>,
    /// The calls that were carried out in the current event, for the checks.
    pub(super) executed: Vec<(NodeId, u32)>,
    /// The retry budget of its host, for all callers together. It outlives the process.
    budget: Budget,
    /// The number of its attempt, if the host has let a request in during the current event.
    pub(super) admitted: Unhashed<Option<u16>>,
    /// Whether it has rejected a retry instead.
    pub(super) has_shed: Unhashed<bool>,
}

/// A job of a worker.
#[derive(Clone, Debug, Hash)]
pub(super) struct Job {
    client: NodeId,
    attempt: Attempt,
    task: Task,
    context: SpanContext,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Task {
    /// Carries out the call, if the row still has this version.
    Execute(Option<u32>),
    /// Reads the version of the row.
    Read,
}

impl Server {
    /// A process starts. Clients are not notified.
    pub fn boot(ctx: &mut Context) -> Server {
        let server = Server {
            state: State::Serving,
            pool: Pool::new(ctx.rules.workers, ctx.rules.queue),
            executed: Vec::new(),
            budget: Budget::full(ctx.cx.options().host_reserve),
            admitted: Unhashed(None),
            has_shed: Unhashed(false),
        };
        server.report(ctx);
        server
    }

    /// A client asks for something.
    pub fn on_message(&mut self, ctx: &mut Context, from: NodeId, message: Message) {
        self.begin_event();
        let (attempt, valid, task, context) = match message {
            Message::Request { attempt, valid, version, context } => {
                (attempt, valid, Task::Execute(version), context)
            }
            Message::Read { attempt, context } => (attempt, true, Task::Read, context),
            // These messages are for clients.
            Message::Row { .. } | Message::Response(_) | Message::Failure(..) | Message::Reset => {
                return;
            }
        };
        if self.state == State::Restarting {
            ctx.cx.send(from, Message::Failure(attempt, Error::Refused));
            return;
        }
        if !valid {
            // Rejecting an invalid request needs no worker.
            ctx.cx.send(from, Message::Failure(attempt, Error::BadRequest));
            return;
        }
        // The write of a version belongs to the attempt that its read has paid for.
        if !matches!(task, Task::Execute(Some(_))) && !self.is_within_budget(ctx, attempt) {
            self.has_shed.0 = true;
            ctx.cx.send_added(from, Added::DoNotRetry(attempt));
            return;
        }
        match self.pool.admit(Job { client: from, attempt, task, context }) {
            Admission::Free(worker, job) => self.start(ctx, worker, job),
            Admission::Queued => self.report(ctx),
            Admission::Full(_) => {
                self.state = State::Overloaded;
                match ctx.cx.options().retry_after {
                    Duration::ZERO => {
                        ctx.cx.send(from, Message::Failure(attempt, Error::Unavailable))
                    }
                    wait => ctx.cx.send_added(from, Added::TooManyRequests(attempt, wait)),
                }
            }
        }
    }

    /// A worker is done, or the next process is up.
    pub fn on_timer(&mut self, ctx: &mut Context, timer: Timer) {
        self.begin_event();
        match timer {
            Timer::Service(worker) => {
                if let Some(job) = self.pool.finish(worker) {
                    self.finish(ctx, job);
                }
                self.work_on(ctx, worker);
            }
            Timer::Restart => self.state = State::Serving,
            Timer::Attempt(_) | Timer::Backoff(_) | Timer::Workload => {
                ctx.cx.bug("a timer of another role expired")
            }
        }
    }

    /// The user asks for something.
    pub fn on_input(&mut self, ctx: &mut Context, input: Input) {
        self.begin_event();
        match input {
            Input::Restart if self.state == State::Restarting => {
                ctx.cx.note("is already restarting");
            }
            Input::Restart => self.restart(ctx),
            Input::Call | Input::CallInvalid => ctx.cx.note("a server makes no calls"),
        }
    }

    fn begin_event(&mut self) {
        self.executed.clear();
        (self.admitted.0, self.has_shed.0) = (None, false);
    }

    /// First attempts fill the budget of the host, and retries have to draw on it.
    fn is_within_budget(&mut self, ctx: &Context, attempt: Attempt) -> bool {
        if ctx.rules.budget && ctx.cx.options().host_reserve > 0 {
            if attempt.nth == 1 {
                self.budget.deposit(ctx.rules.share);
            } else if !self.budget.withdraw() {
                return false;
            }
        }
        self.admitted.0 = Some(attempt.nth);
        true
    }

    /// The process dies and loses its memory. Its machine resets every connection, and refuses new
    /// ones until the next process is running.
    fn restart(&mut self, ctx: &mut Context) {
        let lost = self.pool.busy().count() + self.pool.waiting().len();
        ctx.cx.note(format_args!("restarts; requests lost: {lost}"));
        for (worker, job) in self.pool.busy() {
            job.context.close(ctx.cx, Tone::Bad);
            ctx.cx.cancel_timer(Timer::Service(worker));
        }
        self.pool = Pool::new(ctx.rules.workers, ctx.rules.queue);
        self.report(ctx);
        self.state = State::Restarting;
        ctx.cx.set_timer(Timer::Restart, ctx.rules.restart);
        for client in ctx.cx.nodes(LAYERS[usize::from(ctx.cx.options().hops) - 1]) {
            ctx.cx.send(client, Message::Reset);
        }
    }

    /// Lets a free worker take waiting jobs, until one needs time.
    fn work_on(&mut self, ctx: &mut Context, worker: u16) {
        while self.pool.is_free(worker) {
            let Some(job) = self.pool.dequeue() else { break };
            self.report(ctx);
            self.start(ctx, worker, job);
        }
        if self.state == State::Overloaded && self.pool.is_half_empty() {
            self.state = State::Serving;
        }
    }

    /// A worker starts a job. Jobs that need no time are finished immediately.
    fn start(&mut self, ctx: &mut Context, worker: u16, job: Job) {
        let (shortest, longest) = ctx.rules.service;
        let time = ctx.cx.rng().between(shortest, longest);
        let job = Job { context: job.context.open(ctx.cx, "serve"), ..job };
        if time == Duration::ZERO {
            self.finish(ctx, job);
        } else {
            self.pool.start(worker, job);
            ctx.cx.set_timer(Timer::Service(worker), time);
        }
    }

    /// A worker has finished a job, and answers the client.
    fn finish(&mut self, ctx: &mut Context, job: Job) {
        let Job { client, attempt, task, context } = job;
        let fails = ctx.cx.rng().chance(ctx.rules.errors);
        let answer = match task {
            _ if fails => Message::Failure(attempt, Error::Unavailable),
            Task::Read => Message::Row { attempt, version: ctx.disk.counter },
            Task::Execute(Some(version)) if version != ctx.disk.counter => {
                Message::Failure(attempt, Error::Conflict)
            }
            Task::Execute(_) => {
                ctx.disk.counter += 1;
                let policy = Policy(ctx.rules, ctx.cx.options());
                let (origin, call) = match policy.layer(client) {
                    0 => (client, attempt.call),
                    _ => policy.origin(context.trace()),
                };
                self.executed.push((origin, call));
                witness(ctx.cx, Sighting::Effect(super::CALLS, policy.call_id(origin, call)));
                Message::Response(attempt)
            }
        };
        let failed = matches!(answer, Message::Failure(..));
        context.close(ctx.cx, if failed { Tone::Bad } else { Tone::Good });
        ctx.cx.send(client, answer);
    }

    fn report(&self, ctx: &mut Context) {
        ctx.cx.measure(Metric::Queue, self.pool.waiting().len() as u32);
    }

    /// Shows its workers and its queue.
    pub fn show(&self, it: &Retry, disk: &Disk, view: &mut NodeView) {
        let cell = |job: &Job| {
            let tone = if job.attempt.nth > 1 { Tone::Trying } else { Tone::Quiet };
            Cell::new(job.attempt.call % 10_000, job.attempt, tone)
        };
        let pool = self.pool.view("workers", cell);
        let queue = self.pool.view_queue("requests", cell);
        view.field("calls executed", disk.counter);
        if it.errors > Ppm(0) {
            common::fact!(view, "fails {}", it.errors);
        }
        if it.contend == Contention::Versions {
            let version = disk.counter;
            common::fact!(view, "version {version}");
        }
        common::fact!(view, if view.badges.is_empty(), "{} executed", disk.counter);
        view.field(
            "condition",
            match self.state {
                State::Serving => "serving",
                State::Overloaded => "overloaded: rejects requests while its queue is full",
                State::Restarting => "restarting",
            },
        );
        view.field("workers busy", format_args!("{} of {}", pool.busy, pool.size));
        view.field("requests waiting", format_args!("{} of {}", queue.length, it.queue));
        if let (level, capacity @ 1..) = self.budget.thousandths()
            && it.budget
        {
            view.field(
                "host budget",
                format_args!("{} of {} retries", level / 1_000, capacity / 1_000),
            );
        }
        view.widget(pool);
        view.widget(queue);
    }
}
