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

type Turn<'a, 'w> = super::Turn<'a, 'w, Retry>;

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
        Waiting -> Idle: "answer, or given up";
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
    previous: Span,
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
    pub previous: Span,
    /// The wait before the next retry; `None` if the client gave up.
    pub wait: Option<Span>,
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
    pub fn boot(turn: &mut Turn) -> Client {
        let (earliest, latest) = turn.rules.start;
        let first = turn.cx.rng().between(earliest, latest);
        if turn.rules.every > Span::ZERO {
            turn.cx.set_timer(Timer::Workload, first);
        }
        Client {
            calls: Vec::new(),
            budget: Budget::full(turn.rules.reserve),
            made: 0,
            own: 0,
            retries: 0,
            successes: Unhashed(0),
            decided: Vec::new(),
        }
    }

    /// The server answers, or its machine does.
    pub fn on_message(&mut self, turn: &mut Turn, message: Message) {
        self.decided.clear();
        match message {
            Message::Row { attempt, version } => {
                // The row is for an attempt that was given up.
                if let Some(place) = self.awaits(attempt, Stage::Reading) {
                    let call = &mut self.calls[place];
                    call.stage = Stage::Requesting;
                    call.request(turn, Some(version));
                }
            }
            Message::Response(attempt) => match self.awaits(attempt, Stage::Requesting) {
                Some(place) => self.succeed(turn, place),
                // The call was given up, so the work was useless.
                None => turn.cx.measure(Metric::Late, 1),
            },
            Message::Failure(attempt, error) => {
                let place = self.awaits(attempt, Stage::Requesting);
                if let Some(place) = place.or_else(|| self.awaits(attempt, Stage::Reading)) {
                    self.fail(turn, place, Failure::Error(error));
                }
            }
            Message::Reset => self.reset(turn),
            // These messages are for the server.
            Message::Request { .. } | Message::Read { .. } => {}
        }
    }

    /// A timer expires.
    pub fn on_timer(&mut self, turn: &mut Turn, timer: Timer) {
        self.decided.clear();
        match timer {
            Timer::Workload => {
                self.own += 1;
                if turn.rules.calls == 0 || self.own < turn.rules.calls.into() {
                    turn.cx.set_timer(Timer::Workload, turn.rules.every);
                }
                let valid = !turn.cx.rng().chance(turn.rules.invalid);
                turn.cx.workload(if valid { "call" } else { "call invalid" });
                self.call(turn, valid);
            }
            Timer::Attempt(number) => {
                if let Some(place) = self.place(number) {
                    self.fail(turn, place, Failure::Timeout);
                }
            }
            Timer::Backoff(number) => {
                if let Some(place) = self.place(number) {
                    self.calls[place].spans.end_step(turn.cx, Tone::Good);
                    self.calls[place].retry(turn);
                }
            }
            Timer::Service(_) | Timer::Restart => turn.cx.bug("a timer of another role expired"),
        }
    }

    /// The user gives an input.
    pub fn on_input(&mut self, turn: &mut Turn, input: Input) {
        self.decided.clear();
        match input {
            Input::Call => self.call(turn, true),
            Input::CallInvalid => self.call(turn, false),
            Input::Restart => turn.cx.note("only the server can be restarted"),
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
        view.field("running calls", self.calls.len());
        view.field("retries since start", self.retries);
        for call in self.calls.iter().take(8) {
            let stage = match call.stage {
                Stage::Reading => "reads the row",
                Stage::Requesting => "waits for an answer",
                Stage::BackingOff => "backs off",
            };
            view.field("under way", format_args!("{}: {stage}", call.attempt));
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

    fn place(&self, number: u32) -> Option<usize> {
        self.calls.iter().position(|call| call.attempt.call == number)
    }

    fn call(&mut self, turn: &mut Turn, valid: bool) {
        turn.disk.counter += 1;
        self.made += 1;
        self.budget.deposit(turn.rules.share);
        let number = turn.disk.counter;
        // Each call of each client appends a different value to one list.
        let value = number.saturating_mul(turn.rules.clients.into()) + u32::from(turn.cx.index());
        let op = turn.cx.invoke(history::Call::Append(Key(b'x'), value));
        let trace = (turn.cx.index() < SAMPLED).then_some(op.0);
        let spans = Spans::begin(turn.cx, trace, format_args!("call {number}"));
        let mut call = Call {
            attempt: Attempt { call: number, nth: 1 },
            stage: Stage::Requesting,
            op,
            previous: turn.rules.base,
            valid,
            doubtful: false,
            began: turn.cx.now(),
            spans,
        };
        call.attempt(turn);
        self.calls.push(call);
    }

    fn succeed(&mut self, turn: &mut Turn, place: usize) {
        self.successes.0 += 1;
        let call = &mut self.calls[place];
        turn.cx.measure(Metric::Done, 1);
        turn.cx.measure_since(Metric::Took, call.began);
        call.spans.end_step(turn.cx, Tone::Good);
        self.end(turn, place, Outcome::Done(None));
    }

    /// Every connection is reset. A client without a call in progress reconnects immediately and
    /// asks for missed news, as watches, subscriptions and sessions do.
    fn reset(&mut self, turn: &mut Turn) {
        if self.calls.is_empty() {
            self.call(turn, true);
            return;
        }
        // In reverse order, because calls that are given up are removed.
        for place in (0..self.calls.len()).rev() {
            if self.calls[place].stage != Stage::BackingOff {
                self.fail(turn, place, Failure::Reset);
            }
        }
    }

    /// An attempt has failed: decides what to do about it.
    fn fail(&mut self, turn: &mut Turn, place: usize, failure: Failure) {
        let call = &mut self.calls[place];
        call.doubtful |= matches!(failure, Failure::Timeout | Failure::Reset);
        call.spans.end_step(turn.cx, Tone::Bad);
        turn.cx.cancel_timer(Timer::Attempt(call.attempt.call));
        let Call { attempt: failed, previous, .. } = *call;
        let wait = self.wait(turn, place, failure);
        self.decided.push(Decision { failed, failure, previous, wait });
        let Some(wait) = wait else {
            turn.cx.measure(Metric::GivenUp, 1);
            let Call { doubtful, began, .. } = self.calls[place];
            turn.cx.measure_since(Metric::Took, began);
            self.end(turn, place, if doubtful { Outcome::Unknown } else { Outcome::Failed });
            return;
        };
        self.retries += 1;
        let call = &mut self.calls[place];
        call.previous = wait;
        if wait == Span::ZERO {
            call.retry(turn);
        } else {
            call.stage = Stage::BackingOff;
            call.spans.step(turn.cx, format_args!("back off {wait}"));
            turn.cx.set_timer(Timer::Backoff(failed.call), wait);
        }
    }

    /// How long to wait before the next attempt; `None` to give up.
    fn wait(&mut self, turn: &mut Turn, place: usize, failure: Failure) -> Option<Span> {
        let call = &self.calls[place];
        let backoff = turn.rules.backoff();
        let wait = backoff.wait(call.attempt.nth, call.previous, turn.cx.rng());
        let exhausted = turn.rules.attempt_limit && call.attempt.nth >= turn.rules.max_attempts;
        let permanent = turn.rules.classification && !failure.is_transient();
        if backoff.strategy == Strategy::None || exhausted || permanent {
            return None;
        }
        if turn.rules.budget && !self.budget.withdraw() {
            turn.cx.measure(Metric::Forgone, 1);
            return None;
        }
        Some(wait)
    }

    fn end(&mut self, turn: &mut Turn, place: usize, outcome: Outcome) {
        let mut call = self.calls.remove(place);
        turn.cx.cancel_timer(Timer::Attempt(call.attempt.call));
        let good = matches!(outcome, Outcome::Done(_));
        call.spans.end(turn.cx, if good { Tone::Good } else { Tone::Bad });
        turn.cx.complete(call.op, outcome);
    }
}

impl Call {
    fn retry(&mut self, turn: &mut Turn) {
        // Without a limit, attempts can outnumber their counter.
        self.attempt.nth = self.attempt.nth.saturating_add(1);
        self.attempt(turn);
    }

    /// Makes the next attempt. If clients contend for versions, it begins with a read.
    fn attempt(&mut self, turn: &mut Turn) {
        let Attempt { call, nth } = self.attempt;
        self.spans.step(turn.cx, format_args!("attempt {nth}"));
        if turn.rules.timeouts {
            turn.cx.set_timer(Timer::Attempt(call), turn.rules.timeout);
        }
        if turn.rules.contend == Contention::Versions {
            self.stage = Stage::Reading;
            let context = self.spans.context();
            turn.cx.send(THE_SERVER, Message::Read { attempt: self.attempt, context });
        } else {
            self.stage = Stage::Requesting;
            self.request(turn, None);
        }
    }

    fn request(&self, turn: &mut Turn, version: Option<u32>) {
        let Call { attempt, valid, .. } = *self;
        let context = self.spans.context();
        turn.cx.send(THE_SERVER, Message::Request { attempt, valid, version, context });
    }
}
