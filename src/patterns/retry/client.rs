//! A client: makes calls, waits for each attempt until a timeout, and decides after a failure
//! whether to give up or to wait and try again.
//!
//! Its calls are independent: a new one is made at its time, whether or not earlier ones have
//! ended. So failing calls do not reduce the load, as with the users of a web page.

use super::message::{Attempt, Error, Message};
use super::{Contention, Disk, Input, Metric, Retry, THE_SERVER, Timer};
use crate::common::backoff::Strategy;
use crate::common::budget::Budget;
use crate::common::spans::Spans;
use crate::common::unhashed::Unhashed;
use kernel::history;
use kernel::history::{Key, Outcome};
use kernel::ids::OpId;
use pattern::prelude::*;
use pattern::widget::BucketView;

type Context<'a, 'w> = super::Context<'a, 'w, Retry>;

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
const SAMPLED: u16 = 8;

/// The state of a client. The number of its last call is on its [`Disk`].
#[derive(Clone, Debug, Hash)]
pub struct Client {
    /// The calls that have not ended, in the order in which they were made.
    pub calls: Vec<Call>,
    /// Its retry budget.
    budget: Budget,
    /// The number of calls since it started.
    pub made: u32,
    /// The number of calls that it made by itself, not because of an input.
    own: u32,
    /// The number of retries since it started.
    pub retries: u32,
    /// The number of its successful calls, for the checks.
    pub(super) successes: Unhashed<u32>,
    /// Its decisions in the current event, for the checks.
    pub decided: Vec<Decision>,
}

/// A call that has not ended.
#[derive(Clone, Debug, Hash)]
pub struct Call {
    /// The attempt in flight, or the one that failed last.
    pub attempt: Attempt,
    /// What it waits for.
    pub stage: Stage,
    /// The operation in the history.
    pub op: OpId,
    /// The wait before the last retry; the base before the first.
    pub(super) previous: Duration,
    /// Whether the server can carry out the request.
    valid: bool,
    /// Whether an attempt had no answer, so that it may have been carried out.
    doubtful: bool,
    began: Time,
    spans: Spans,
}

/// What a call waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Stage {
    /// The row, to learn its version.
    Reading,
    /// The answer.
    Requesting,
    /// The time of the next attempt.
    BackingOff,
}

/// Why an attempt failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Failure {
    /// The server returned an error.
    Error(Error),
    /// No answer came in time.
    Timeout,
    /// The connection was reset.
    Reset,
}

/// The decision of a client after a failure.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Decision {
    /// The attempt that failed.
    pub failed: Attempt,
    /// Why.
    pub failure: Failure,
    /// The wait before the previous retry.
    pub previous: Duration,
    /// The wait before the next retry; `None` if the client gave up.
    pub wait: Option<Duration>,
}

impl Failure {
    /// Whether the same request may succeed later.
    pub fn is_transient(self) -> bool {
        match self {
            Failure::Error(Error::BadRequest) => false,
            Failure::Error(Error::Unavailable | Error::Refused | Error::Conflict)
            | Failure::Timeout
            | Failure::Reset => true,
        }
    }

    /// Describes the failure in a few words.
    pub fn in_words(self) -> &'static str {
        match self {
            Failure::Error(Error::Unavailable) => "unavailable",
            Failure::Error(Error::Refused) => "connection refused",
            Failure::Error(Error::Conflict) => "conflict",
            Failure::Error(Error::BadRequest) => "bad request",
            Failure::Timeout => "timeout",
            Failure::Reset => "connection reset",
        }
    }
}

impl Client {
    /// Starts a client, with a full budget.
    pub fn boot(ctx: &mut Context) -> Client {
        let (earliest, latest) = ctx.rules.start;
        let first = ctx.cx.rng().between(earliest, latest);
        if ctx.rules.every > Duration::ZERO {
            ctx.cx.set_timer(Timer::Workload, first);
        }
        Client {
            calls: Vec::new(),
            budget: Budget::full(ctx.rules.reserve),
            made: 0,
            own: 0,
            retries: 0,
            successes: Unhashed(0),
            decided: Vec::new(),
        }
    }

    /// The server answers, or its machine does.
    pub fn on_message(&mut self, ctx: &mut Context, message: Message) {
        self.decided.clear();
        match message {
            Message::Row { attempt, version } => {
                // The row is for an attempt that was given up.
                if let Some(index) = self.awaits(attempt, Stage::Reading) {
                    let call = &mut self.calls[index];
                    call.stage = Stage::Requesting;
                    call.request(ctx, Some(version));
                }
            }
            Message::Response(attempt) => match self.awaits(attempt, Stage::Requesting) {
                Some(index) => self.succeed(ctx, index),
                // The call was given up, so the work was useless.
                None => ctx.cx.measure(Metric::Late, 1),
            },
            Message::Failure(attempt, error) => {
                let index = self.awaits(attempt, Stage::Requesting);
                if let Some(index) = index.or_else(|| self.awaits(attempt, Stage::Reading)) {
                    self.fail(ctx, index, Failure::Error(error));
                }
            }
            Message::Reset => self.reset(ctx),
            // These messages are for the server.
            Message::Request { .. } | Message::Read { .. } => {}
        }
    }

    /// A timer expires.
    pub fn on_timer(&mut self, ctx: &mut Context, timer: Timer) {
        self.decided.clear();
        match timer {
            Timer::Workload => {
                self.own += 1;
                if ctx.rules.calls == 0 || self.own < ctx.rules.calls.into() {
                    ctx.cx.set_timer(Timer::Workload, ctx.rules.every);
                }
                let valid = !ctx.cx.rng().chance(ctx.rules.invalid);
                ctx.cx.workload(if valid { "call" } else { "call invalid" });
                self.call(ctx, valid);
            }
            Timer::Attempt(id) => {
                if let Some(index) = self.position(id) {
                    self.fail(ctx, index, Failure::Timeout);
                }
            }
            Timer::Backoff(id) => {
                if let Some(index) = self.position(id) {
                    self.calls[index].spans.end_step(ctx.cx, Tone::Good);
                    self.calls[index].retry(ctx);
                }
            }
            Timer::Service(_) | Timer::Restart => ctx.cx.bug("a timer of another role expired"),
        }
    }

    /// The user gives an input.
    pub fn on_input(&mut self, ctx: &mut Context, input: Input) {
        self.decided.clear();
        match input {
            Input::Call => self.call(ctx, true),
            Input::CallInvalid => self.call(ctx, false),
            Input::Restart => ctx.cx.note("only the server can be restarted"),
        }
    }

    /// The state in the diagram.
    pub fn state(&self) -> State {
        if self.calls.is_empty() {
            State::Idle
        } else if self.calls.iter().all(|call| call.stage == Stage::BackingOff) {
            State::BackingOff
        } else {
            State::Waiting
        }
    }

    /// Shows its calls and its budget.
    pub fn show(&self, it: &Retry, disk: &Disk, view: &mut NodeView) {
        let worst = self.calls.iter().map(|call| call.attempt.nth).max();
        if let Some(nth) = worst.filter(|nth| *nth > 1) {
            let meaning = format_args!("attempt {nth} of {}", it.max_attempts);
            view.badge(format_args!("×{nth}"), meaning);
        }
        view.field("calls made", disk.counter);
        view.field("open calls", self.calls.len());
        view.field("retries since start", self.retries);
        for call in self.calls.iter().take(8) {
            let stage = match call.stage {
                Stage::Reading => "reads the row",
                Stage::Requesting => "waits for a response",
                Stage::BackingOff => "backs off",
            };
            view.field("in progress", format_args!("{}: {stage}", call.attempt));
        }
        if it.budget {
            let (level, capacity) = self.budget.thousandths();
            let tone = if level < 1_000 { Tone::Bad } else { Tone::Good };
            view.widget(BucketView::new("budget", level, capacity, tone));
        }
    }

    /// The index of a call in this stage of this attempt.
    fn awaits(&self, attempt: Attempt, stage: Stage) -> Option<usize> {
        self.calls.iter().position(|call| (call.attempt, call.stage) == (attempt, stage))
    }

    fn position(&self, id: u32) -> Option<usize> {
        self.calls.iter().position(|call| call.attempt.call == id)
    }

    fn call(&mut self, ctx: &mut Context, valid: bool) {
        ctx.disk.counter += 1;
        self.made += 1;
        self.budget.deposit(ctx.rules.share);
        let id = ctx.disk.counter;
        // Each call of each client appends a different value to one list.
        let value = id.saturating_mul(ctx.rules.clients.into()) + u32::from(ctx.cx.index());
        let op = ctx.cx.invoke(history::Call::Append(Key(b'x'), value));
        let trace = (ctx.cx.index() < SAMPLED).then_some(op.0);
        let spans = Spans::begin(ctx.cx, trace, format_args!("call {id}"));
        let mut call = Call {
            attempt: Attempt { call: id, nth: 1 },
            stage: Stage::Requesting,
            op,
            previous: ctx.rules.base,
            valid,
            doubtful: false,
            began: ctx.cx.now(),
            spans,
        };
        call.attempt(ctx);
        self.calls.push(call);
    }

    fn succeed(&mut self, ctx: &mut Context, index: usize) {
        self.successes.0 += 1;
        let call = &mut self.calls[index];
        ctx.cx.measure(Metric::Done, 1);
        ctx.cx.measure_since(Metric::Took, call.began);
        call.spans.end_step(ctx.cx, Tone::Good);
        self.end(ctx, index, Outcome::Done(None));
    }

    /// Every connection is reset. A client without a call in progress reconnects immediately and
    /// asks for missed news, as watches, subscriptions and sessions do.
    fn reset(&mut self, ctx: &mut Context) {
        if self.calls.is_empty() {
            self.call(ctx, true);
            return;
        }
        // In reverse order, because calls that are given up are removed.
        for index in (0..self.calls.len()).rev() {
            if self.calls[index].stage != Stage::BackingOff {
                self.fail(ctx, index, Failure::Reset);
            }
        }
    }

    /// An attempt has failed: decides what to do about it.
    fn fail(&mut self, ctx: &mut Context, index: usize, failure: Failure) {
        let call = &mut self.calls[index];
        call.doubtful |= matches!(failure, Failure::Timeout | Failure::Reset);
        call.spans.end_step(ctx.cx, Tone::Bad);
        ctx.cx.cancel_timer(Timer::Attempt(call.attempt.call));
        let Call { attempt: failed, previous, .. } = *call;
        let wait = self.wait(ctx, index, failure);
        self.decided.push(Decision { failed, failure, previous, wait });
        let Some(wait) = wait else {
            ctx.cx.measure(Metric::GivenUp, 1);
            let Call { doubtful, began, .. } = self.calls[index];
            ctx.cx.measure_since(Metric::Took, began);
            self.end(ctx, index, if doubtful { Outcome::Unknown } else { Outcome::Failed });
            return;
        };
        self.retries += 1;
        let call = &mut self.calls[index];
        call.previous = wait;
        if wait == Duration::ZERO {
            call.retry(ctx);
        } else {
            call.stage = Stage::BackingOff;
            call.spans.step(ctx.cx, format_args!("back off {wait}"));
            ctx.cx.set_timer(Timer::Backoff(failed.call), wait);
        }
    }

    /// How long to wait before the next attempt; `None` to give up.
    fn wait(&mut self, ctx: &mut Context, index: usize, failure: Failure) -> Option<Duration> {
        let call = &self.calls[index];
        let backoff = ctx.rules.backoff();
        let wait = backoff.wait(call.attempt.nth, call.previous, ctx.cx.rng());
        let exhausted = ctx.rules.attempt_limit && call.attempt.nth >= ctx.rules.max_attempts;
        let permanent = ctx.rules.classification && !failure.is_transient();
        if backoff.strategy == Strategy::None || exhausted || permanent {
            return None;
        }
        if ctx.rules.budget && !self.budget.withdraw() {
            ctx.cx.measure(Metric::Forgone, 1);
            return None;
        }
        Some(wait)
    }

    fn end(&mut self, ctx: &mut Context, index: usize, outcome: Outcome) {
        let mut call = self.calls.remove(index);
        ctx.cx.cancel_timer(Timer::Attempt(call.attempt.call));
        let good = matches!(outcome, Outcome::Done(_));
        call.spans.end(ctx.cx, if good { Tone::Good } else { Tone::Bad });
        ctx.cx.complete(call.op, outcome);
    }
}

impl Call {
    fn retry(&mut self, ctx: &mut Context) {
        // Without a limit, attempts can outnumber their counter.
        self.attempt.nth = self.attempt.nth.saturating_add(1);
        self.attempt(ctx);
    }

    /// Makes the next attempt. If clients contend for versions, it begins with a read.
    fn attempt(&mut self, ctx: &mut Context) {
        let Attempt { call, nth } = self.attempt;
        self.spans.step(ctx.cx, format_args!("attempt {nth}"));
        if ctx.rules.timeouts {
            ctx.cx.set_timer(Timer::Attempt(call), ctx.rules.timeout);
        }
        if ctx.rules.contend == Contention::Versions {
            self.stage = Stage::Reading;
            let context = self.spans.context();
            ctx.cx.send(THE_SERVER, Message::Read { attempt: self.attempt, context });
        } else {
            self.stage = Stage::Requesting;
            self.request(ctx, None);
        }
    }

    fn request(&self, ctx: &mut Context, version: Option<u32>) {
        let Call { attempt, valid, .. } = *self;
        let context = self.spans.context();
        ctx.cx.send(THE_SERVER, Message::Request { attempt, valid, version, context });
    }
}
