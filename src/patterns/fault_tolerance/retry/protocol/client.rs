//! A client: makes calls, and decides after each failed attempt whether to back off and retry, or to give up.
//!
//! Its calls are independent: a new one is made on time, whether or not earlier ones have ended. So failing calls do
//! not reduce the load, as with the users of a web page.
//!
//! A service between the clients and the server runs the same code. It makes a call for each request that it gets, and
//! responds when that call ends.

pub use super::call::{Call, Decision, Failure, Stage};

use super::call::Upstream;
use super::*;
use common::spans::Spans;
use kernel::history::{self, Outcome};
use pattern::ledger::{self, Class};

states! {
    /// What a client is doing.
    pub enum State {
        /// No call is under way.
        Idle: Quiet at (15, 30);
        /// An attempt is under way.
        Waiting: Leading at (85, 30);
        /// All calls in progress wait for their next attempt.
        BackingOff: Trying at (50, 80);
    }
    moves {
        Idle -> Waiting: "call";
        Waiting -> Idle: "response, or gives up";
        Waiting -> BackingOff: "transient failure";
        BackingOff -> Waiting: "next attempt";
    }
}

/// The number of clients whose calls are traced. Spans of a thousand clients would fill the run.
const TRACED_CLIENTS: u16 = 8;

#[derive(Clone, Debug, Hash)]
pub struct Client {
    /// The calls that have not ended, oldest first.
    pub calls: Vec<Call>,
    pub(crate) budget: Budget,
    /// The number of calls since the client started.
    pub made: u32,
    /// How many of them it made automatically.
    automatic_calls: u32,
    /// The number of retries since it started.
    pub retries: u32,

    // The checks and the figure read the remaining fields.
    pub(crate) successes: Unhashed<u32>,
    /// The decisions in the current event.
    pub decided: Vec<Decision>,
    /// The Retry-After that the client has added to its wait in the current event.
    pub(crate) retry_after: Unhashed<Duration>,
    pub(crate) events: Unhashed<u32>,
    pub(crate) attempts: Unhashed<u32>,
}

/// What an error says about retries.
#[derive(Clone, Copy, PartialEq)]
enum Advice {
    None,
    RetryAfter(Duration),
    DoNotRetry,
}

impl Client {
    /// The budget starts full, so that the first calls can be retried.
    pub fn boot(cx: &mut Context) -> Client {
        let params = cx.params();
        let (earliest, latest) = params.start;
        let first_call = cx.rng().between(earliest, latest);
        if params.every > Duration::ZERO && cx.role() == CLIENT {
            cx.set_timer(Timer::Workload, first_call);
        }
        Client {
            calls: Vec::new(),
            budget: Budget::full(params.reserve),
            made: 0,
            automatic_calls: 0,
            retries: 0,
            successes: Unhashed(0),
            decided: Vec::new(),
            retry_after: Unhashed(Duration::ZERO),
            events: Unhashed(0),
            attempts: Unhashed(0),
        }
    }

    /// A response counts only while its attempt is waited for. Others are duplicates, or come after the timeout.
    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        self.begin_event();
        let busy = Failure::Error(Error::Unavailable);
        match message {
            Message::Row { attempt, version } => {
                if let Some(index) = self.awaits(attempt, Stage::Reading) {
                    self.calls[index].send_request(Some(version), cx);
                }
            }
            Message::Response(attempt) => match self.awaits(attempt, Stage::Requesting) {
                Some(index) => self.succeed(index, cx),
                // The server's work was wasted.
                None => cx.measure(Metric::Late, 1),
            },
            Message::Failure(attempt, error) => {
                self.on_error(attempt, Failure::Error(error), Advice::None, cx)
            }
            Message::GatewayTimeout(attempt) => {
                self.on_error(attempt, Failure::Timeout, Advice::None, cx)
            }
            Message::TooManyRequests(attempt, wait) => {
                self.on_error(attempt, busy, Advice::RetryAfter(wait), cx)
            }
            Message::DoNotRetry(attempt) => self.on_error(attempt, busy, Advice::DoNotRetry, cx),
            Message::Reset => self.on_reset(cx),
            Message::Forward(request) => {
                let spans = Spans::below(cx, request.context, "forward");
                let upstream = Some(Upstream { caller: from, request });
                self.open(request.valid, request.op.0, spans, upstream, cx);
            }
            // These messages are for the server.
            Message::Request { .. } | Message::Read { .. } => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        self.begin_event();
        match timer {
            Timer::Workload => self.on_workload(cx),
            Timer::Attempt(call) => {
                if let Some(index) = self.index_of(call) {
                    self.fail(index, Failure::Timeout, Advice::None, cx);
                }
            }
            Timer::Backoff(call) => {
                if let Some(index) = self.index_of(call) {
                    self.calls[index].spans.end_step(cx, Tone::Good);
                    self.retry(index, cx);
                }
            }
            Timer::Service(_) | Timer::Restart => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: Input, cx: &mut Context) {
        self.begin_event();
        match input {
            Input::Call | Input::CallInvalid => self.call(input == Input::Call, cx),
            Input::Restart => cx.note("only the server can be restarted"),
        }
    }

    fn on_workload(&mut self, cx: &mut Context) {
        let params = cx.params();
        self.automatic_calls += 1;
        let is_unlimited = params.calls == 0;
        if is_unlimited || self.automatic_calls < params.calls.into() {
            cx.set_timer(Timer::Workload, params.every);
        }
        let is_valid = !cx.rng().chance(params.invalid);
        cx.workload(if is_valid { "call" } else { "call invalid" });
        self.call(is_valid, cx);
    }

    /// Records a client's new call in the history and in a trace, and makes it.
    fn call(&mut self, is_valid: bool, cx: &mut Context) {
        let number = cx.disk.counter + 1;
        let id = cx.params().call_id(ClientCall { client: cx.me(), number });
        // The history has the call as an append, but to its user it is a request, not a write.
        ledger::enqueue(cx, Class::Request);
        let op = cx.invoke(history::Call::Append(CALLS, id));

        // Behind services, only the id of the trace says whose call a request belongs to.
        let trace = if cx.params().hops > 1 { id } else { op.0 };
        let spans = match cx.index() < TRACED_CLIENTS {
            true => Spans::begin(cx, Some(trace), format_args!("call {number}")),
            false => Spans::unsampled(trace),
        };
        self.open(is_valid, op, spans, None, cx);
    }

    /// Makes the first attempt at a call, which earns a fraction of a retry.
    fn open(
        &mut self,
        is_valid: bool,
        op: OpId,
        spans: Spans,
        upstream: Option<Upstream>,
        cx: &mut Context,
    ) {
        cx.disk.counter += 1;
        self.made += 1;
        self.attempts.0 += 1;
        self.budget.deposit(cx.params().share);
        let mut call = Call {
            attempt: Attempt { call: cx.disk.counter, nth: 1 },
            stage: Stage::Requesting,
            op,
            backoff: cx.params().base,
            retry_after: Unhashed(Duration::ZERO),
            upstream,
            is_valid,
            is_in_doubt: false,
            began: cx.now(),
            spans,
        };
        call.send_attempt(cx);
        self.calls.push(call);
    }

    fn succeed(&mut self, index: usize, cx: &mut Context) {
        self.successes.0 += 1;
        let call = &mut self.calls[index];
        call.measure(Metric::Done, cx);
        call.spans.end_step(cx, Tone::Good);
        self.end(index, Outcome::Done(None), cx);
    }

    fn on_error(&mut self, attempt: Attempt, failure: Failure, advice: Advice, cx: &mut Context) {
        let index = self.awaits(attempt, Stage::Requesting);
        if let Some(index) = index.or_else(|| self.awaits(attempt, Stage::Reading)) {
            self.fail(index, failure, advice, cx);
        }
    }

    /// The server has reset the connection, so all attempts in flight fail. An idle client reconnects immediately with
    /// a new call, as watches, subscriptions and sessions do.
    fn on_reset(&mut self, cx: &mut Context) {
        if self.calls.is_empty() && cx.role() == CLIENT {
            return self.call(true, cx);
        }
        // In reverse order, because calls that are given up are removed.
        for index in (0..self.calls.len()).rev() {
            if self.calls[index].stage != Stage::BackingOff {
                self.fail(index, Failure::Reset, Advice::None, cx);
            }
        }
    }

    /// An attempt has failed: the client backs off and retries, or gives up.
    fn fail(&mut self, index: usize, failure: Failure, advice: Advice, cx: &mut Context) {
        let call = &mut self.calls[index];
        let Call { attempt: failed, backoff: previous, .. } = *call;
        call.is_in_doubt |= matches!(failure, Failure::Timeout | Failure::Reset);
        call.spans.end_step(cx, Tone::Bad);
        cx.cancel_timer(Timer::Attempt(failed.call));

        // The back-off comes on top of Retry-After, so that its jitter still spreads the retries.
        let backoff = cx.params().draw_backoff(failed.nth, previous, cx.rng());
        if let Advice::RetryAfter(wait) = advice
            && cx.params().honours_retry_after
        {
            self.retry_after.0 = wait;
        }
        let wait = backoff + self.retry_after.0;

        let retries = may_retry(failed, failure, advice, cx) && self.pay_for_retry(cx);
        self.decided.push(Decision { failed, failure, previous, wait: retries.then_some(wait) });
        if !retries {
            return self.give_up(index, failure, advice, cx);
        }

        self.retries += 1;
        let call = &mut self.calls[index];
        call.backoff = backoff;
        call.retry_after = self.retry_after;
        if wait == Duration::ZERO {
            self.retry(index, cx);
        } else {
            call.stage = Stage::BackingOff;
            call.spans.step(cx, format_args!("back off {wait}"));
            cx.set_timer(Timer::Backoff(failed.call), wait);
        }
    }

    /// Takes a token from the budget. Without a budget, retries multiply the load when the server is already failing.
    fn pay_for_retry(&mut self, cx: &mut Context) -> bool {
        let is_paid = !cx.params().budget || self.budget.withdraw();
        if !is_paid {
            cx.measure(Metric::Forgone, 1);
        }
        is_paid
    }

    fn retry(&mut self, index: usize, cx: &mut Context) {
        self.attempts.0 += 1;
        let call = &mut self.calls[index];
        // Without the attempt limit, this counter could overflow.
        call.attempt.nth = call.attempt.nth.saturating_add(1);
        call.send_attempt(cx);
    }

    fn give_up(&mut self, index: usize, failure: Failure, advice: Advice, cx: &mut Context) {
        let call = &self.calls[index];
        call.measure(Metric::GivenUp, cx);
        if call.upstream.is_none() {
            let result = match advice {
                Advice::RetryAfter(_) | Advice::DoNotRetry => ledger::Outcome::Rejected,
                Advice::None if failure.is_transient() => ledger::Outcome::Failed,
                Advice::None => ledger::Outcome::Declined,
            };
            ledger::close_operation(cx, call.op, result);
        }
        let outcome = if call.is_in_doubt { Outcome::Unknown } else { Outcome::Failed };
        self.end(index, outcome, cx);
    }

    /// Ends a call. A client completes its operation, and a service responds to its caller.
    fn end(&mut self, index: usize, outcome: Outcome, cx: &mut Context) {
        let mut call = self.calls.remove(index);
        cx.cancel_timer(Timer::Attempt(call.attempt.call));
        let tone = if matches!(outcome, Outcome::Done(_)) { Tone::Good } else { Tone::Bad };
        call.spans.end(cx, tone);

        let Some(Upstream { caller, request: Forward { attempt, .. } }) = call.upstream else {
            return cx.complete(call.op, outcome);
        };
        // A permanent error stays permanent, so that the layers above do not retry it.
        let is_permanent = self.decided.last().is_some_and(|last| !last.failure.is_transient());
        let error = if is_permanent { Error::BadRequest } else { Error::Unavailable };
        match outcome {
            Outcome::Done(_) => cx.send(caller, Message::Response(attempt)),
            Outcome::Failed => cx.send(caller, Message::Failure(attempt, error)),
            _ => cx.send(caller, Message::GatewayTimeout(attempt)),
        }
    }

    fn begin_event(&mut self) {
        self.decided.clear();
        self.retry_after.0 = Duration::ZERO;
        self.events.0 += 1;
    }

    /// The index of the call that is in this stage of this attempt.
    fn awaits(&self, attempt: Attempt, stage: Stage) -> Option<usize> {
        self.calls.iter().position(|call| call.attempt == attempt && call.stage == stage)
    }

    fn index_of(&self, number: u32) -> Option<usize> {
        self.calls.iter().position(|call| call.attempt.call == number)
    }
}

/// Whether a failed attempt may be retried, as far as anything but the budget is concerned.
fn may_retry(failed: Attempt, failure: Failure, advice: Advice, cx: &Context) -> bool {
    let params = cx.params();
    let is_last = params.attempt_limit && failed.nth >= params.max_attempts;
    let is_hopeless = params.classification && !failure.is_transient();
    params.retries(params.layer(cx.me()))
        && advice != Advice::DoNotRetry
        && !is_last
        && !is_hopeless
}
