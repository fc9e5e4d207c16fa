//! The server: workers with a queue, in a process that can be restarted. It rejects requests that find the queue full.
//!
//! The server does not know whether a client still waits for a response. So with a long queue it can be busy all the
//! time without being useful.

use super::*;
use crate::retry::{GATEWAY, ORDERS, PAYMENTS};
use common::pool::{Admission, Pool};
use pattern::clients::{Sighting, witness};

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

#[derive(Clone, Debug, Hash)]
pub struct Server {
    pub(crate) state: State,
    /// The workers, and the requests that wait for one.
    pub(crate) pool: Pool<Job>,
    /// For the checks: the calls that were executed in the current event.
    pub(crate) executed: Vec<ClientCall>,
    /// The retry budget of the host, for all callers together. It outlives the process.
    pub(crate) budget: Budget,
    /// For the checks: the number of the attempt that the host has let in during the current event.
    pub(crate) admitted: Unhashed<Option<u16>>,
    /// Whether the host has rejected a retry instead.
    pub(crate) has_shed: Unhashed<bool>,
}

/// A request that has a worker, or waits for one.
#[derive(Clone, Debug, Hash)]
pub(crate) struct Job {
    caller: NodeId,
    pub attempt: Attempt,
    task: Task,
    context: SpanContext,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Task {
    /// Executes the call; with a version, only if the row still has it.
    Execute(Option<u32>),
    /// Reads the version of the row.
    Read,
}

impl Server {
    pub fn boot(cx: &mut Context) -> Server {
        cx.measure(Metric::Queue, 0);
        Server {
            state: State::Serving,
            pool: Pool::new(cx.params().workers, cx.params().queue),
            executed: Vec::new(),
            budget: Budget::full(cx.params().host_reserve),
            admitted: Unhashed(None),
            has_shed: Unhashed(false),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        self.begin_event();
        let (attempt, is_valid, task, context) = match message {
            Message::Request { attempt, valid, version, context } => {
                (attempt, valid, Task::Execute(version), context)
            }
            Message::Read { attempt, context } => (attempt, true, Task::Read, context),
            // All other messages are for clients.
            _ => return,
        };
        // The write of a version belongs to the attempt that its read has paid for.
        let is_paid = matches!(task, Task::Execute(Some(_)));

        // These rejections need no worker.
        if self.state == State::Restarting {
            cx.send(from, Message::Failure(attempt, Error::Refused));
        } else if !is_valid {
            cx.send(from, Message::Failure(attempt, Error::BadRequest));
        } else if !is_paid && !self.charge_host_budget(attempt, cx) {
            cx.send(from, Message::DoNotRetry(attempt));
        } else {
            self.admit(Job { caller: from, attempt, task, context }, cx);
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        self.begin_event();
        match timer {
            Timer::Service(worker) => {
                if let Some(job) = self.pool.finish(worker) {
                    self.finish(job, cx);
                }
                self.start_waiting(worker, cx);
            }
            Timer::Restart => self.state = State::Serving,
            _ => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: Input, cx: &mut Context) {
        self.begin_event();
        match input {
            Input::Restart if self.state == State::Restarting => cx.note("is already restarting"),
            Input::Restart => self.restart(cx),
            Input::Call | Input::CallInvalid => cx.note("a server makes no calls"),
        }
    }

    /// First attempts fill the host's budget, and retries draw on it. Returns whether the attempt may go on.
    fn charge_host_budget(&mut self, attempt: Attempt, cx: &Context) -> bool {
        if cx.params().budget && cx.params().host_reserve > 0 {
            if attempt.nth == 1 {
                self.budget.deposit(cx.params().share);
            } else if !self.budget.withdraw() {
                self.has_shed.0 = true;
                return false;
            }
        }
        self.admitted.0 = Some(attempt.nth);
        true
    }

    fn admit(&mut self, job: Job, cx: &mut Context) {
        match self.pool.admit(job) {
            Admission::Free(worker, job) => self.start(worker, job, cx),
            Admission::Queued => self.measure_queue(cx),
            Admission::Full(Job { caller, attempt, .. }) => {
                self.state = State::Overloaded;
                match cx.params().retry_after {
                    Duration::ZERO => {
                        cx.send(caller, Message::Failure(attempt, Error::Unavailable))
                    }
                    wait => cx.send(caller, Message::TooManyRequests(attempt, wait)),
                }
            }
        }
    }

    /// A worker starts a job. One that needs no time is finished immediately.
    fn start(&mut self, worker: u16, mut job: Job, cx: &mut Context) {
        let (shortest, longest) = cx.params().service;
        let time = cx.rng().between(shortest, longest);
        job.context = job.context.open(cx, "serve");
        if time == Duration::ZERO {
            self.finish(job, cx);
        } else {
            self.pool.start(worker, job);
            cx.set_timer(Timer::Service(worker), time);
        }
    }

    /// A free worker takes waiting jobs, until one needs time.
    fn start_waiting(&mut self, worker: u16, cx: &mut Context) {
        while self.pool.is_free(worker)
            && let Some(job) = self.pool.dequeue()
        {
            self.measure_queue(cx);
            self.start(worker, job, cx);
        }
        if self.state == State::Overloaded && self.pool.is_half_empty() {
            self.state = State::Serving;
        }
    }

    /// Responds to a finished job. The server keeps no idempotency keys, so it executes a retry like a new call.
    fn finish(&mut self, job: Job, cx: &mut Context) {
        let Job { caller, attempt, task, context } = job;
        let params = cx.params();
        let fails = cx.rng().chance(params.errors);
        let response = match task {
            _ if fails => Message::Failure(attempt, Error::Unavailable),
            Task::Read => Message::Row { attempt, version: cx.disk.counter },
            // Another client has written the row since this one read it.
            Task::Execute(Some(version)) if version != cx.disk.counter => {
                Message::Failure(attempt, Error::Conflict)
            }
            Task::Execute(_) => {
                cx.disk.counter += 1;
                self.record_execution(&job, cx);
                Message::Response(attempt)
            }
        };
        let tone = if matches!(response, Message::Failure(..)) { Tone::Bad } else { Tone::Good };
        context.close(cx, tone);
        cx.send(caller, response);
    }

    /// The process dies and loses its requests. Its machine resets every connection, and refuses new ones until the
    /// next process is up.
    fn restart(&mut self, cx: &mut Context) {
        let params = cx.params();
        let lost = self.pool.busy().count() + self.pool.waiting().len();
        cx.note(format_args!("restarts; requests lost: {lost}"));
        for (worker, job) in self.pool.busy() {
            job.context.close(cx, Tone::Bad);
            cx.cancel_timer(Timer::Service(worker));
        }
        self.pool = Pool::new(params.workers, params.queue);
        self.measure_queue(cx);

        self.state = State::Restarting;
        cx.set_timer(Timer::Restart, params.restart);
        let last_layer = [CLIENT, GATEWAY, ORDERS, PAYMENTS][usize::from(cx.params().hops) - 1];
        for caller in cx.nodes(last_layer) {
            cx.send(caller, Message::Reset);
        }
    }

    fn begin_event(&mut self) {
        self.executed.clear();
        self.admitted.0 = None;
        self.has_shed.0 = false;
    }

    /// Tells the checks whose call was executed. Behind services, the id of the trace says so.
    fn record_execution(&mut self, job: &Job, cx: &mut Context) {
        let params = cx.params();
        let call = match params.layer(job.caller) {
            0 => ClientCall { client: job.caller, number: job.attempt.call },
            _ => params.call_with_id(job.context.trace()),
        };
        self.executed.push(call);
        witness(cx, Sighting::Effect(CALLS, params.call_id(call)));
    }

    fn measure_queue(&self, cx: &mut Context) {
        cx.measure(Metric::Queue, self.pool.waiting().len() as u32);
    }
}
