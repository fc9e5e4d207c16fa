//! The caller: a service with a pool of threads, which calls the dependency through a circuit breaker.
//!
//! A thread is blocked until its call ends. So the caller asks the breaker for a permit before each call, and fails the
//! order fast if it gets none. It reports how each call has ended, and the breaker ([`common::breaker`]) opens or
//! closes the circuit accordingly.

use super::*;
use crate::circuit_breaker::Policy;
use common::breaker::{Breaker, Config, Permit, State, Trip};
use common::window::Outcome;
use kernel::history::{self, Key};
use kernel::ids::OpId;

#[derive(Clone, Debug, Hash)]
pub struct Caller {
    pub(crate) breaker: Breaker,
    /// The threads, and the requests that wait for one.
    pub(crate) pool: Pool<Job>,
    pub(crate) last_event: LastEvent,
    /// The state of the circuit that operators see.
    pub(crate) reported: State,
    /// When the last good response was cached, if the fallback is a cache.
    pub(super) cached_at: Option<Time>,
    /// Whether a queued order is in flight, or has just failed.
    pub(super) is_replaying: bool,
}

/// A request that has a thread, or waits for one.
#[derive(Clone, Debug, Hash)]
pub struct Job {
    /// The user, or the caller itself for an order from the fallback queue.
    pub(crate) user: NodeId,
    /// The request's number at its user.
    pub(crate) number: u32,
    pub(crate) is_order: bool,
    pub(super) context: SpanContext,
    /// The call that the thread waits for.
    pub(crate) call: Option<Call>,
}

/// A call to the dependency.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Call {
    pub(crate) number: u32,
    /// The operation in the history.
    op: OpId,
    /// `None` if the breaker has refused the call, but is switched off.
    pub(crate) permit: Option<Permit>,
    pub(crate) began: Time,
    context: SpanContext,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Ending {
    Reply,
    Error,
    /// A client error (4xx).
    Declined,
    Timeout,
}

/// What the caller did in its latest event. The checks and the figure read this; the protocol does not.
#[derive(Clone, Debug, Default, Hash)]
pub struct LastEvent {
    /// The number of the call that has ended.
    pub(crate) ended: Option<u32>,
    pub(crate) ending: Unhashed<Option<Ending>>,
    /// How many orders have failed fast.
    pub(crate) failed_fast: Unhashed<u32>,
}

impl Caller {
    pub(super) fn boot(cx: &mut Context) -> Caller {
        for metric in [Metric::Circuit, Metric::Busy, Metric::Waiting] {
            cx.measure(metric, 0);
        }
        let params = cx.params();
        let mut caller = Caller {
            breaker: Breaker::new(&config(params), cx.monotonic()),
            pool: Pool::new(params.threads, params.queue),
            last_event: LastEvent::default(),
            reported: State::Closed,
            cached_at: None,
            is_replaying: false,
        };
        // The start is an event too, because queued orders may have survived a crash.
        caller.handle(cx, |_, _| {});
        caller
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        self.handle(cx, |caller, cx| match message {
            Message::Request { number, order: is_order, context } => {
                match caller.pool.admit(Job { user: from, number, is_order, context, call: None }) {
                    Admission::Free(thread, job) => caller.start(thread, job, cx),
                    Admission::Queued => {}
                    Admission::Full(_) => {
                        cx.send(from, Message::Response(number, Answer::TurnedAway))
                    }
                }
            }
            Message::CallResponse(call, true) => caller.end_call(call, Ending::Reply, cx),
            Message::CallResponse(call, false) => caller.end_call(call, Ending::Error, cx),
            Message::Declined(call) => caller.end_call(call, Ending::Declined, cx),
            // These go to users and to the dependency.
            Message::Response(..) | Message::Call { .. } | Message::Replay(..) => {}
        });
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        self.handle(cx, |caller, cx| match timer {
            Timer::Thread(thread) => {
                if let Some(page) = caller.pool.finish(thread) {
                    cx.send(page.user, Message::Response(page.number, Answer::Served));
                }
                caller.start_waiting(thread, cx);
            }
            Timer::Call(call) => caller.end_call(call, Ending::Timeout, cx),
            Timer::Reset => {
                // The breaker has no timers: it becomes half-open when it is told the time.
                caller.breaker.state(&config(cx.params()), cx.monotonic());
                caller.set_reset_timer(cx);
            }
            Timer::HalfOpen => caller.breaker.stop_probing(&config(cx.params()), cx.monotonic()),
            Timer::Replay => caller.is_replaying = false,
            _ => cx.bug("a timer of another role expired"),
        });
    }

    /// Runs the handler of an event. Any event may free a thread for a queued order, or change the circuit's state.
    fn handle(&mut self, cx: &mut Context, handler: impl FnOnce(&mut Caller, &mut Context)) {
        self.last_event = LastEvent::default();
        let gauges = self.gauges();
        let generation = self.breaker.generation();

        handler(self, cx);
        self.replay(cx);

        self.report_metrics(gauges, cx);
        if self.breaker.generation() != generation {
            self.set_reset_timer(cx);
            self.set_half_open_timer(cx);
        }
    }

    /// A thread takes a request.
    fn start(&mut self, thread: u16, job: Job, cx: &mut Context) {
        if !job.is_order {
            self.pool.start(thread, job);
            cx.set_timer(Timer::Thread(thread), cx.params().page);
            return;
        }

        // An order without a permit fails fast, so the thread stays free. A breaker that is switched off is still
        // asked, which shows when it would have been open.
        let permit = self.ask_breaker(cx);
        if permit.is_none() && cx.params().breaker {
            self.last_event.failed_fast.0 += 1;
            cx.measure(Metric::CallsRefused, 1);
            let answer = self.fall_back(None, cx);
            cx.send(job.user, Message::Response(job.number, answer));
            return;
        }

        let number = self.begin_call(thread, job, permit, cx);
        let probe = self.breaker.last_state() == State::HalfOpen;
        cx.send(THE_DEPENDENCY, Message::Call { number, probe });
    }

    /// A free thread takes waiting requests, until one of them does not fail fast.
    fn start_waiting(&mut self, thread: u16, cx: &mut Context) {
        while self.pool.is_free(thread)
            && let Some(job) = self.pool.dequeue()
        {
            self.start(thread, job, cx);
        }
    }

    /// There is no permit if the circuit is open, or is half-open and has used up its probes.
    pub(super) fn ask_breaker(&mut self, cx: &mut Context) -> Option<Permit> {
        self.breaker.ask(&config(cx.params()), cx.monotonic()).ok()
    }

    /// Blocks a thread for a call, and returns the number of the call.
    pub(super) fn begin_call(
        &mut self,
        thread: u16,
        job: Job,
        permit: Option<Permit>,
        cx: &mut Context,
    ) -> u32 {
        cx.disk.counter += 1;
        let number = cx.disk.counter;
        let context = job.context.open(cx, "call");
        let op = ledger::internal(cx, history::Call::Read(Key(b'd')));
        let call = Call { number, op, permit, began: cx.monotonic(), context };
        self.pool.start(thread, Job { call: Some(call), ..job });

        // Without a timeout, a lost response blocks the thread forever, and the breaker sees no failure.
        if cx.params().timeouts {
            cx.set_timer(Timer::Call(number), cx.params().timeout);
        }
        number
    }

    /// Reports the end of a call to the breaker, responds to the user, and frees the thread.
    fn end_call(&mut self, number: u32, ending: Ending, cx: &mut Context) {
        // No thread waits for a duplicate response, or for one that comes after the timeout.
        let waits = |job: &Job| job.call.is_some_and(|call| call.number == number);
        let Some(thread) = self.pool.find(waits) else { return };
        let Some(job @ Job { call: Some(call), .. }) = self.pool.finish(thread) else {
            return cx.bug("the thread has no call");
        };
        cx.cancel_timer(Timer::Call(number));

        self.report_to_breaker(call, ending, cx);
        self.record_ending(call, ending, cx);
        if ending == Ending::Reply && cx.params().fallback == Fallback::Cached {
            self.cached_at = Some(cx.monotonic());
        }

        if job.user == cx.me() {
            self.end_replay(ending, cx);
        } else {
            let answer = match ending {
                Ending::Reply => Answer::Served,
                // The order itself is at fault, so a fallback would not help.
                Ending::Declined => Answer::Failed,
                Ending::Error | Ending::Timeout => self.fall_back(Some(number), cx),
            };
            cx.send(job.user, Message::Response(job.number, answer));
        }
        self.start_waiting(thread, cx);
    }

    /// The permit has the generation of the call, by which the breaker ignores a stale result.
    fn report_to_breaker(&mut self, call: Call, ending: Ending, cx: &mut Context) {
        let params = cx.params();
        let now = cx.monotonic();
        let outcome = match ending {
            // A slow call ties up a thread even if it succeeds.
            Ending::Reply if now.since(call.began) >= params.slow_call => Outcome::Slow,
            Ending::Reply => Outcome::Success,
            // A client error says nothing about the dependency's health. Its permit is returned for another probe.
            Ending::Declined if cx.params().classification => {
                if let Some(permit) = call.permit {
                    self.breaker.ignore(permit);
                }
                return;
            }
            Ending::Declined | Ending::Error | Ending::Timeout => Outcome::Failure,
        };
        if let Some(permit) = call.permit {
            self.breaker.report(&config(params), permit, outcome, now);
        }
        if outcome != Outcome::Success {
            cx.measure(Metric::CallsFailed, 1);
        }
    }

    /// An open circuit becomes half-open on time, even if no request arrives.
    fn set_reset_timer(&self, cx: &mut Context) {
        let Some(due) = self.breaker.half_open_at() else { return cx.cancel_timer(Timer::Reset) };
        let remaining = due.since(cx.monotonic());
        cx.set_timer(Timer::Reset, remaining.max(Duration(1)));
    }

    /// Without this limit, a lost probe keeps the circuit half-open until its call times out.
    fn set_half_open_timer(&self, cx: &mut Context) {
        match (cx.params().half_open_max, self.breaker.last_state()) {
            (Duration::ZERO, _) => {}
            (limit, State::HalfOpen) => cx.set_timer(Timer::HalfOpen, limit),
            (_, State::Closed | State::Open) => cx.cancel_timer(Timer::HalfOpen),
        }
    }

    /// Records the end of a call for the checks, the trace and the history.
    fn record_ending(&mut self, call: Call, ending: Ending, cx: &mut Context) {
        self.last_event.ended = Some(call.number);
        self.last_event.ending.0 = Some(ending);
        let (outcome, tone) = match ending {
            Ending::Reply => (history::Outcome::Done(None), Tone::Good),
            Ending::Error | Ending::Declined => (history::Outcome::Failed, Tone::Bad),
            Ending::Timeout => (history::Outcome::Unknown, Tone::Bad),
        };
        call.context.close(cx, tone);
        cx.complete(call.op, outcome);
    }

    fn gauges(&self) -> [(Metric, u32); 3] {
        [
            (Metric::Busy, self.pool.busy().count() as u32),
            (Metric::Waiting, self.pool.waiting().len() as u32),
            (Metric::Circuit, self.reported as u32),
        ]
    }

    /// Reports the fallback queue, and the gauges that have changed in this event.
    fn report_metrics(&mut self, before: [(Metric, u32); 3], cx: &mut Context) {
        if cx.params().fallback == Fallback::Queued {
            let queued = cx.disk.deferred.orders.len() as u64;
            ledger::backlog(cx, "queued order", 0, queued);
        }
        // Without the safeguard, operators see a half-open circuit as open.
        let state = self.breaker.last_state();
        if state != State::HalfOpen || cx.params().reports_half_open {
            self.reported = state;
        }
        for ((metric, value), (_, old_value)) in self.gauges().into_iter().zip(before) {
            if value != old_value {
                cx.measure(metric, value);
            }
        }
    }
}

/// When the circuit opens and closes. A parameter of zero is unset.
fn config(params: &CircuitBreaker) -> Config {
    let trip = match params.trip {
        Policy::Consecutive => Trip::Consecutive(params.failures.into()),
        Policy::Rate => Trip::Window(params.window, params.rate),
    };
    Config {
        probes: params.probes.into(),
        probe_limit: params.probe_limit,
        generations: params.generations,
        successes: (params.successes > 0).then_some(params.successes.into()),
        min_calls: (params.min_calls > 0).then_some(params.min_calls),
        period: (params.window_time > Duration::ZERO).then_some(params.window_time),
        closes_while_open: !params.stays_open,
        failures_to_reopen: if params.reopens { 1 } else { params.failures.into() },
        ..Config::new(trip, params.reset)
    }
}
