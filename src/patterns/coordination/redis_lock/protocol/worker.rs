//! A worker: it takes the lock, reads the counter, works, writes the value plus one, and releases the lock.
//!
//! It does not check the time while it works. That would not help: between the check and the arrival of its write, any
//! amount of time may pass.

use super::{Fence, Message, Metric, RedisLock, Timer, Token};
use kernel::ids::SpanId;
use pattern::ledger::{self, Class, Outcome};
use pattern::prelude::*;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, RedisLock, Disk>;

/// The key of an increment in the ledger, which only records outcomes. It lasts through all attempts to get the lock.
const INCREMENT: u32 = 0;

states! {
    pub enum State {
        Resting: Quiet at (10, 50);
        Acquiring: Trying at (32, 12);
        Reading: Leading at (68, 12);
        Working: Leading at (90, 50);
        Writing: Leading at (68, 88);
        Releasing: Quiet at (32, 88);
    }
    moves {
        Resting -> Acquiring: "needs the lock";
        Acquiring -> Resting: "nil"; Acquiring -> Reading: "OK";
        Reading -> Working: "value"; Reading -> Releasing: "stale";
        Working -> Writing: "done";
        Writing -> Releasing: "accepted or stale";
        Releasing -> Resting: "response";
    }
}

/// The volatile state of a worker.
#[derive(Clone, Debug, Hash)]
pub struct Worker {
    pub(crate) stage: Stage,
    /// The token of its attempt, which is part of every request.
    pub(crate) token: Token,
    /// For tracing: the span during which it believes it holds the lock.
    span: Option<SpanId>,
    /// When it was first refused the lock for this increment.
    pub(crate) waiting_since: Option<Time>,
    /// The last fencing token that it was granted.
    pub(crate) granted: Fence,
    /// The lock server that it takes for the master.
    server: NodeId,
}

/// The stage of an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Stage {
    /// It does not need the lock, or waits until it is free.
    Resting,
    /// It has asked for the lock.
    Acquiring,
    /// It believes it holds the lock, and reads the counter.
    Reading(Fence),
    /// It works with the value that it has read.
    Working(Fence, u32),
    /// It writes the value.
    Writing(Fence, u32),
    /// It releases the lock.
    Releasing,
}

/// The worker's data on disk.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The number of its last attempt, so that no token is used twice.
    pub(crate) attempts: u32,
    /// How many of its increments were acknowledged.
    pub(crate) done: u32,
}

impl Stage {
    /// Whether the worker believes it holds the lock.
    pub fn is_inside(self) -> bool {
        self.fence().is_some()
    }

    pub(crate) fn fence(self) -> Option<Fence> {
        match self {
            Stage::Reading(fence) | Stage::Working(fence, _) | Stage::Writing(fence, _) => {
                Some(fence)
            }
            Stage::Resting | Stage::Acquiring | Stage::Releasing => None,
        }
    }
}

impl Worker {
    /// Starts with a rest. A lock that it held before a crash stays until it expires.
    pub fn boot(cx: &mut Context) -> Worker {
        let params = cx.params();
        let mut worker = Worker {
            stage: Stage::Resting,
            token: Token { client: cx.me(), number: cx.disk.attempts },
            span: None,
            waiting_since: None,
            granted: 0,
            server: NodeId(0),
        };
        // An increment may have to wait for the turns of all other workers.
        ledger::allow(cx, (params.work + params.retry) * params.workers.into());
        worker.rest(cx);
        cx.measure(Metric::Done, cx.disk.done);
        worker
    }

    /// A user wants it to increment the counter now.
    pub fn on_increment(&mut self, cx: &mut Context) {
        if self.stage == Stage::Resting {
            self.acquire(cx);
        }
    }

    /// Begins the next stage if the message is the response to the current request.
    pub fn on_message(&mut self, cx: &mut Context, message: Message) {
        match (self.stage, message) {
            (Stage::Acquiring, Message::SetResponse(token, fence)) if token == self.token => {
                match fence {
                    Some(fence) => self.on_granted(fence, cx),
                    None => self.on_refused(cx),
                }
            }
            (Stage::Reading(fence), Message::ReadResponse(token, value)) if token == self.token => {
                let Some(value) = value else { return self.release(Outcome::Failed, cx) };
                self.stage = Stage::Working(fence, value);
                cx.cancel_timer(Timer::Request);
                cx.set_timer(Timer::Work, cx.params().work);
            }
            (Stage::Writing(..), Message::WriteResponse(token, true)) if token == self.token => {
                cx.disk.done += 1;
                cx.measure(Metric::Done, cx.disk.done);
                self.release(Outcome::Succeeded, cx);
            }
            (Stage::Writing(..), Message::WriteResponse(token, false)) if token == self.token => {
                self.release(Outcome::Failed, cx);
            }
            // Without `atomic_release`, the worker compares the token itself. The lock can change hands before its DEL.
            (Stage::Releasing, Message::GetResponse(token, holder)) if token == self.token => {
                if holder == Some(token) || !cx.params().owner_check {
                    cx.send(self.server, Message::Delete(token));
                } else {
                    self.rest(cx);
                }
            }
            (Stage::Releasing, Message::ReleaseResponse(token, _)) if token == self.token => {
                self.rest(cx)
            }
            // The response is late or a duplicate, or the message is for another role.
            _ => {}
        }
    }

    /// Begins the next stage, or repeats the request of the current one.
    pub fn on_timer(&mut self, cx: &mut Context, timer: Timer) {
        match (self.stage, timer) {
            (Stage::Resting, Timer::Rest) => {
                // A retry is not a new increment.
                if self.waiting_since.is_none() {
                    cx.workload("increment");
                }
                self.acquire(cx);
            }
            (Stage::Working(fence, value), Timer::Work) => {
                self.stage = Stage::Writing(fence, value + 1);
                self.send_request(cx);
            }
            // The lock server is silent, so its replica may have taken over.
            (Stage::Acquiring | Stage::Releasing, Timer::Request) => {
                self.server = NodeId((self.server.0 + 1) % cx.params().servers());
                self.send_request(cx);
            }
            (_, Timer::Request) => self.send_request(cx),
            // The watchdog gets no response, so it does not notice if the lock is gone.
            (stage, Timer::Renewal) if stage.is_inside() => {
                cx.send(self.server, Message::Renew(self.token));
                cx.set_every(Timer::Renewal, cx.params().renew);
            }
            // The timer's stage is over, or it belongs to servers.
            _ => {}
        }
    }

    fn acquire(&mut self, cx: &mut Context) {
        ledger::open(cx, INCREMENT, Class::Request);
        cx.disk.attempts += 1;
        self.token.number = cx.disk.attempts;
        self.stage = Stage::Acquiring;
        cx.cancel_timer(Timer::Rest);
        self.send_request(cx);
    }

    /// Reads the counter, and starts the watchdog if there is one.
    fn on_granted(&mut self, fence: Fence, cx: &mut Context) {
        self.stage = Stage::Reading(fence);
        self.granted = fence;
        self.span = Some(cx.open(0, None, format!("holds the lock with {fence}")));
        cx.measure(Metric::Inside, 1);
        cx.set_every(Timer::Renewal, cx.params().renew);
        self.send_request(cx);
    }

    /// The lock is taken. The worker tries again later, unless that would exceed `block_timeout`.
    fn on_refused(&mut self, cx: &mut Context) {
        let RedisLock { retry, block_timeout, .. } = *cx.params();
        let now = cx.monotonic();
        let waited = now.since(*self.waiting_since.get_or_insert(now));
        if block_timeout > Duration::ZERO && waited + retry > block_timeout {
            ledger::close(cx, INCREMENT, Outcome::Failed);
            cx.note("gives up: it has waited long enough for the lock");
            self.rest(cx);
        } else {
            self.wait(retry, cx);
        }
    }

    /// The storage has accepted the increment, or rejected its fencing token. The lock may have expired already.
    fn release(&mut self, outcome: Outcome, cx: &mut Context) {
        let is_fenced_off = outcome == Outcome::Failed;
        self.stage = Stage::Releasing;
        if let Some(span) = self.span.take() {
            cx.close(span, if is_fenced_off { Tone::Bad } else { Tone::Good });
        }
        ledger::close(cx, INCREMENT, outcome);
        cx.measure(Metric::Inside, 0);
        if is_fenced_off {
            cx.note("is fenced off: another worker has held the lock since");
        }
        self.send_request(cx);
    }

    /// Waits for a random time before the next increment.
    fn rest(&mut self, cx: &mut Context) {
        self.waiting_since = None;
        let (shortest, longest) = cx.params().rest;
        self.wait(cx.rng().between(shortest, longest), cx);
    }

    fn wait(&mut self, duration: Duration, cx: &mut Context) {
        self.stage = Stage::Resting;
        cx.cancel_timer(Timer::Request);
        cx.set_timer(Timer::Rest, duration);
    }

    /// Sends the request of the current stage. The timer calls this again until there is a response.
    fn send_request(&self, cx: &mut Context) {
        let params = cx.params();
        let Worker { server, token, .. } = *self;
        match self.stage {
            Stage::Acquiring => cx.send(server, Message::Set(token)),
            Stage::Reading(fence) => cx.send(params.storage(), Message::Read(token, fence)),
            Stage::Writing(fence, value) => {
                cx.send(params.storage(), Message::Write(token, fence, value))
            }
            Stage::Releasing if params.atomic_release => cx.send(server, Message::Release(token)),
            Stage::Releasing => cx.send(server, Message::Get(token)),
            Stage::Resting | Stage::Working(..) => return,
        }
        cx.set_timer(Timer::Request, params.request_timeout);
    }
}
