//! The caller: a service with a pool of threads. A thread that calls the dependency is blocked until
//! the call ends, so a dependency that hangs takes the threads away from everything else; unless a
//! circuit breaker lets calls fail before they are made.

use super::message::{Answer, Message};
use super::{CircuitBreaker, Context, Disk, Metric, Policy, THE_DEPENDENCY, Timer};
use crate::common::breaker::{Breaker, Permit, State};
use crate::common::pool::{Admission, Pool};
use crate::common::spans::SpanContext;
use crate::common::window::Outcome;
pub use crate::compat::caller::*;
use kernel::history;
use kernel::history::Key;
use kernel::ids::OpId;
use pattern::prelude::*;

/// A running caller. The number of its last call is on its [`Disk`].
#[derive(Clone, Debug, Hash)]
pub struct Caller {
    /// The circuit to the dependency.
    pub(super) breaker: Breaker,
    /// Its threads, and the requests that wait for one.
    pub(super) pool: Pool<Job>,
    /// What it did in the current event, for the checks.
    pub(super) trail: LastEvent,
}

/// A user's request that has a thread, or waits for one.
#[derive(Clone, Debug, Hash)]
pub struct Job {
    pub(super) user: NodeId,
    /// The request's number at its user.
    pub(super) number: u32,
    /// Whether it needs a call to the dependency.
    pub(super) order: bool,
    context: SpanContext,
    /// The call that the thread waits for.
    pub(super) call: Option<Call>,
}

/// A call to the dependency.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Call {
    /// Its number, from 1.
    pub(super) number: u32,
    /// The operation in the history.
    op: OpId,
    /// The permit of the breaker; `None` if the breaker was ignored.
    pub(super) permit: Option<Permit>,
    pub(super) began: Time,
    context: SpanContext,
}

/// What the checks need to know of an event.
#[derive(Clone, Debug, Default, Hash)]
pub struct LastEvent {
    /// The number of the call that has ended.
    pub(super) ended: Option<u32>,
}

/// Values that are reported when they have changed: some metrics, and the generation of the
/// circuit.
type Levels = ([(Metric, u32); 3], u32);

impl Caller {
    /// Starts with a closed circuit.
    pub(super) fn boot(ctx: &mut Context) -> Caller {
        for metric in [Metric::Circuit, Metric::Busy, Metric::Waiting] {
            ctx.cx.measure(metric, 0);
        }
        Caller {
            breaker: Breaker::new(&ctx.rules.config(), ctx.cx.monotonic()),
            pool: Pool::new(ctx.rules.threads, ctx.rules.queue),
            trail: LastEvent::default(),
        }
    }

    /// A user asks, or the dependency answers.
    pub(super) fn on_message(&mut self, ctx: &mut Context, from: NodeId, message: Message) {
        let before = self.begin();
        match message {
            Message::Request { number, order, context } => {
                match self.pool.admit(Job { user: from, number, order, context, call: None }) {
                    Admission::Free(thread, job) => self.start(ctx, thread, job),
                    Admission::Queued => {}
                    Admission::Full(_) => {
                        ctx.cx.send(from, Message::Response(number, Answer::TurnedAway));
                    }
                }
            }
            Message::CallResponse(number, done) => self.end_call(ctx, number, Some(done)),
            // These go to users and to the dependency.
            Message::Response(..) | Message::Call { .. } => {}
        }
        self.end(ctx, before);
    }

    /// A page is made, a call has taken too long, or the circuit has been open for long enough.
    pub(super) fn on_timer(&mut self, ctx: &mut Context, timer: Timer) {
        let before = self.begin();
        match timer {
            Timer::Thread(thread) => {
                if let Some(job) = self.pool.finish(thread) {
                    ctx.cx.send(job.user, Message::Response(job.number, Answer::Served));
                }
                self.dispatch(ctx, thread);
            }
            Timer::Call(id) => self.end_call(ctx, id, None),
            Timer::Reset => {
                self.breaker.state(&ctx.rules.config(), ctx.cx.monotonic());
                self.await_reset(ctx);
            }
            Timer::Service(_) | Timer::Patience(_) | Timer::Workload => {
                ctx.cx.bug("a timer of another role expired")
            }
        }
        self.end(ctx, before);
    }

    /// A thread takes a request. An order that the circuit refuses is answered immediately.
    fn start(&mut self, ctx: &mut Context, thread: u16, job: Job) {
        if !job.order {
            self.pool.start(thread, job);
            ctx.cx.set_timer(Timer::Thread(thread), ctx.rules.page);
            return;
        }
        let permit = self.breaker.ask(&ctx.rules.config(), ctx.cx.monotonic()).ok();
        if permit.is_none() && ctx.rules.breaker {
            ctx.cx.measure(Metric::CallsRefused, 1);
            ctx.cx.send(job.user, Message::Response(job.number, ctx.rules.fallback_response()));
            return;
        }
        let state = self.breaker.last_state();
        ctx.disk.counter += 1;
        let number = ctx.disk.counter;
        let context = job.context.open(ctx.cx, "call");
        let op = ctx.cx.invoke(history::Call::Read(Key(b'd')));
        let call = Call { number, op, permit, began: ctx.cx.monotonic(), context };
        self.pool.start(thread, Job { call: Some(call), ..job });
        if ctx.rules.timeouts {
            ctx.cx.set_timer(Timer::Call(number), ctx.rules.timeout);
        }
        let probe = state == State::HalfOpen;
        ctx.cx.send(THE_DEPENDENCY, Message::Call { number, probe });
    }

    /// A call has ended, with or without an answer: reports it to the breaker, answers the user,
    /// and lets the thread continue.
    fn end_call(&mut self, ctx: &mut Context, number: u32, done: Option<bool>) {
        let waits = |job: &Job| job.call.is_some_and(|call| call.number == number);
        // A call that was given up has no thread any more.
        let Some(thread) = self.pool.find(waits) else { return };
        let Some(Job { user, number, call: Some(call), .. }) = self.pool.finish(thread) else {
            return ctx.cx.bug("the thread has no call");
        };
        ctx.cx.cancel_timer(Timer::Call(call.number));
        let now = ctx.cx.monotonic();
        let (result, outcome) = match done {
            Some(true) if now.since(call.began) >= ctx.rules.slow_call => {
                (Outcome::Slow, history::Outcome::Done(None))
            }
            Some(true) => (Outcome::Success, history::Outcome::Done(None)),
            Some(false) => (Outcome::Failure, history::Outcome::Failed),
            None => (Outcome::Failure, history::Outcome::Unknown),
        };
        if let Some(permit) = call.permit {
            self.breaker.report(&ctx.rules.config(), permit, result, now);
        }
        self.trail.ended = Some(call.number);
        if result != Outcome::Success {
            ctx.cx.measure(Metric::CallsFailed, 1);
        }
        let (answer, tone) = match result {
            Outcome::Success | Outcome::Slow => (Answer::Served, Tone::Good),
            Outcome::Failure => (ctx.rules.fallback_response(), Tone::Bad),
        };
        call.context.close(ctx.cx, tone);
        ctx.cx.complete(call.op, outcome);
        ctx.cx.send(user, Message::Response(number, answer));
        self.dispatch(ctx, thread);
    }

    /// Lets a free thread take waiting requests, until one needs time.
    fn dispatch(&mut self, ctx: &mut Context, thread: u16) {
        while self.pool.is_free(thread) {
            let Some(job) = self.pool.dequeue() else { break };
            self.start(ctx, thread, job);
        }
    }

    fn levels(&self) -> Levels {
        let metrics = [
            (Metric::Busy, self.pool.busy().count() as u32),
            (Metric::Waiting, self.pool.waiting().len() as u32),
            (Metric::Circuit, self.breaker.last_state() as u32),
        ];
        (metrics, self.breaker.generation())
    }

    /// An event begins.
    fn begin(&mut self) -> Levels {
        self.trail = LastEvent::default();
        self.levels()
    }

    /// An event ends: reports what it has changed.
    fn end(&self, ctx: &mut Context, (metrics, generation): Levels) {
        let (now, present) = self.levels();
        for ((metric, value), before) in now.into_iter().zip(metrics) {
            if (metric, value) != before {
                ctx.cx.measure(metric, value);
            }
        }
        if present != generation {
            self.await_reset(ctx);
        }
    }

    /// An open circuit becomes half-open when its time is up, even without a request.
    fn await_reset(&self, ctx: &mut Context) {
        match self.breaker.half_open_at() {
            Some(at) => {
                ctx.cx.set_timer(Timer::Reset, at.since(ctx.cx.monotonic()).max(Duration(1)))
            }
            None => ctx.cx.cancel_timer(Timer::Reset),
        }
    }

    /// Shows its circuit and its threads.
    pub(super) fn show(&self, it: &CircuitBreaker, disk: &Disk, view: &mut NodeView) {
        let waiting = self.pool.waiting().len();
        if waiting > 0 {
            let meaning = format_args!("{waiting} requests wait for a thread");
            view.badge(format_args!("q {waiting}"), meaning);
        }
        let counts = self.breaker.counts();
        view.field("calls made", disk.counter);
        view.field("generation", self.breaker.generation());
        view.field("successes", counts.successes);
        view.field("failures", counts.failures);
        view.field("failures in a row", counts.consecutive_failures);
        view.field("threads busy", format_args!("{} of {}", self.pool.busy().count(), it.threads));
        view.field("requests waiting", format_args!("{waiting} of {}", it.queue));
        if it.trip == Policy::Rate {
            let window = self.breaker.window();
            let share = |outcome| window.share(outcome, 1).unwrap_or_default();
            let worst = Ppm(share(Outcome::Failure).max(share(Outcome::Slow)).0 / 10_000 * 10_000);
            view.field("failure rate", format_args!("{worst} of {} calls", window.len()));
        }
    }
}
