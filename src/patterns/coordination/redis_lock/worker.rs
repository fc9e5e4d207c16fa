//! A worker: takes the lock, reads the counter, works, writes the value plus one, and releases the
//! lock.
//!
//! It does not check the time while it works. This would not help: between the check and the
//! arrival of its write, any amount of time may pass.

use super::{Fence, Message, Metric, RedisLock, Timer, Token};
use kernel::ids::SpanId;
use pattern::ledger::{self, Class, Outcome};
use pattern::prelude::*;

type Context<'a, 'w> = super::Context<'a, 'w, RedisLock, Disk>;

/// The key in the ledger of a worker's increment, which lasts through all its attempts to get the lock.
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
    /// The stage of its attempt.
    pub(super) stage: Stage,
    /// The token of its attempt, which is part of every request.
    pub(super) token: Token,
    /// The span during which it believes it holds the lock.
    inside: Option<SpanId>,
    /// Since when it waits for a lock that another worker has.
    pub(super) waits: Option<Time>,
    /// The last fencing token that it was granted.
    pub(super) granted: Fence,
    /// The lock server that it asks.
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
    pub(super) attempts: u32,
    /// How many of its increments were acknowledged.
    pub(super) done: u32,
}

impl Stage {
    /// The state in the state diagram.
    pub fn state(self) -> State {
        match self {
            Stage::Resting => State::Resting,
            Stage::Acquiring => State::Acquiring,
            Stage::Reading(_) => State::Reading,
            Stage::Working(..) => State::Working,
            Stage::Writing(..) => State::Writing,
            Stage::Releasing => State::Releasing,
        }
    }

    /// Whether the worker believes it holds the lock.
    pub fn is_inside(self) -> bool {
        match self {
            Stage::Reading(_) | Stage::Working(..) | Stage::Writing(..) => true,
            Stage::Resting | Stage::Acquiring | Stage::Releasing => false,
        }
    }
}

impl Worker {
    /// Starts with a rest.
    pub fn boot(ctx: &mut Context) -> Worker {
        let token = Token { client: ctx.cx.me(), number: ctx.disk.attempts };
        let mut worker = Worker {
            stage: Stage::Resting,
            token,
            inside: None,
            waits: None,
            granted: 0,
            server: NodeId(0),
        };
        // It may have to wait for the turns of all the others.
        ledger::allow(ctx.cx, (ctx.rules.work + ctx.rules.retry) * ctx.rules.workers.into());
        worker.rest(ctx);
        ctx.cx.measure(Metric::Done, ctx.disk.done);
        worker
    }

    /// A user wants it to increment the counter now.
    pub fn on_increment(&mut self, ctx: &mut Context) {
        if self.stage == Stage::Resting {
            self.acquire(ctx);
        }
    }

    /// Begins the next stage, or repeats the request of the current one.
    pub fn on_timer(&mut self, ctx: &mut Context, timer: Timer) {
        match (timer, self.stage) {
            (Timer::Rest, Stage::Resting) => {
                if self.waits.is_none() {
                    ctx.cx.workload("increment");
                }
                self.acquire(ctx);
            }
            (Timer::Work, Stage::Working(fence, value)) => {
                self.stage = Stage::Writing(fence, value + 1);
                self.request(ctx);
            }
            (Timer::Request, _) => {
                // The replica may have taken over.
                if matches!(self.stage, Stage::Acquiring | Stage::Releasing) {
                    self.server = NodeId((self.server.0 + 1) % ctx.rules.servers());
                }
                self.request(ctx);
            }
            (Timer::Renewal, _) => self.renew(ctx),
            // These timers are cancelled when their stage ends, or are for servers.
            (Timer::Rest | Timer::Work | Timer::Expiry, _) => {}
            (Timer::Fsync | Timer::Replicate | Timer::Silence, _) => {}
        }
    }

    /// Begins the next stage if the message answers the current request.
    pub fn on_message(&mut self, ctx: &mut Context, message: Message) {
        match (message, self.stage) {
            (Message::SetResponse(token, fence), Stage::Acquiring) if token == self.token => {
                match fence {
                    Some(fence) => self.enter(ctx, fence),
                    None => self.refused(ctx),
                }
            }
            (Message::ReadResponse(token, value), Stage::Reading(fence)) if token == self.token => {
                match value {
                    Some(value) => {
                        self.stage = Stage::Working(fence, value);
                        ctx.cx.cancel_timer(Timer::Request);
                        ctx.cx.set_timer(Timer::Work, ctx.rules.work);
                    }
                    None => self.leave(ctx, Tone::Bad),
                }
            }
            (Message::WriteResponse(token, taken), Stage::Writing(..)) if token == self.token => {
                if taken {
                    ctx.disk.done += 1;
                    ctx.cx.measure(Metric::Done, ctx.disk.done);
                }
                self.leave(ctx, if taken { Tone::Good } else { Tone::Bad });
            }
            (Message::ReleaseResponse(token, _), Stage::Releasing) if token == self.token => {
                self.rest(ctx);
            }
            (Message::GetResponse(token, holder), Stage::Releasing) if token == self.token => {
                if holder == Some(token) || !ctx.rules.owner_check {
                    ctx.cx.send(self.server, Message::Delete(token));
                } else {
                    self.rest(ctx);
                }
            }
            // A late or repeated answer to an earlier request.
            (Message::SetResponse(..) | Message::ReadResponse(..), _) => {}
            (Message::WriteResponse(..) | Message::ReleaseResponse(..), _) => {}
            (Message::GetResponse(..), _) => {}
            // These messages are for other roles.
            (Message::Set(_) | Message::Release(_) | Message::Get(_) | Message::Delete(_), _) => {}
            (Message::Renew(_) | Message::Replicate(..), _) => {}
            (Message::Read(..) | Message::Write(..), _) => {}
        }
    }

    fn acquire(&mut self, ctx: &mut Context) {
        ledger::open(ctx.cx, INCREMENT, Class::Request);
        ctx.disk.attempts += 1;
        self.token.number = ctx.disk.attempts;
        self.stage = Stage::Acquiring;
        ctx.cx.cancel_timer(Timer::Rest);
        self.request(ctx);
    }

    fn enter(&mut self, ctx: &mut Context, fence: Fence) {
        (self.stage, self.granted) = (Stage::Reading(fence), fence);
        self.inside = Some(ctx.cx.open(0, None, format!("holds the lock with {fence}")));
        ctx.cx.measure(Metric::Inside, 1);
        ctx.cx.set_every(Timer::Renewal, ctx.rules.renew);
        self.request(ctx);
    }

    /// Another worker has the lock: tries again later, unless it has waited too long.
    fn refused(&mut self, ctx: &mut Context) {
        let (now, retry, limit) = (ctx.cx.monotonic(), ctx.rules.retry, ctx.rules.block_timeout);
        let since = *self.waits.get_or_insert(now);
        if limit > Duration::ZERO && now.since(since) + retry > limit {
            ledger::close(ctx.cx, INCREMENT, Outcome::Failed);
            ctx.cx.note("gives up: it has waited long enough for the lock");
            self.rest(ctx);
        } else {
            self.wait(ctx, retry);
        }
    }

    /// The watchdog: extends the lock, as long as the worker believes it holds it.
    fn renew(&self, ctx: &mut Context) {
        if self.stage.is_inside() {
            ctx.cx.send(self.server, Message::Renew(self.token));
            ctx.cx.set_every(Timer::Renewal, ctx.rules.renew);
        }
    }

    /// The increment was accepted or refused, so it releases the lock, which may have expired
    /// already.
    fn leave(&mut self, ctx: &mut Context, how: Tone) {
        self.stage = Stage::Releasing;
        if let Some(span) = self.inside.take() {
            ctx.cx.close(span, how);
        }
        let outcome = if how == Tone::Good { Outcome::Succeeded } else { Outcome::Failed };
        ledger::close(ctx.cx, INCREMENT, outcome);
        ctx.cx.measure(Metric::Inside, 0);
        if how == Tone::Bad {
            ctx.cx.note("is fenced off: another worker has held the lock since");
        }
        self.request(ctx);
    }

    fn rest(&mut self, ctx: &mut Context) {
        self.waits = None;
        let (low, high) = ctx.rules.rest;
        let rest = ctx.cx.rng().between(low, high);
        self.wait(ctx, rest);
    }

    fn wait(&mut self, ctx: &mut Context, span: Duration) {
        self.stage = Stage::Resting;
        ctx.cx.cancel_timer(Timer::Request);
        ctx.cx.set_timer(Timer::Rest, span);
    }

    /// Sends the request of the current stage, or repeats it.
    fn request(&self, ctx: &mut Context) {
        let (to, message): (NodeId, Message) = match self.stage {
            Stage::Acquiring => (self.server, Message::Set(self.token)),
            Stage::Reading(fence) => (ctx.rules.storage(), Message::Read(self.token, fence)),
            Stage::Writing(fence, value) => {
                (ctx.rules.storage(), Message::Write(self.token, fence, value))
            }
            Stage::Releasing if ctx.rules.atomic_release => {
                (self.server, Message::Release(self.token))
            }
            Stage::Releasing => (self.server, Message::Get(self.token)),
            // These stages send no requests.
            Stage::Resting | Stage::Working(..) => return,
        };
        ctx.cx.send(to, message);
        ctx.cx.set_timer(Timer::Request, ctx.rules.request_timeout);
    }

    /// Shows whether it believes it holds the lock, and what it has done.
    pub fn show(&self, it: &RedisLock, disk: &Disk, view: &mut NodeView) {
        disk.show(view);
        match self.stage {
            Stage::Reading(fence) | Stage::Working(fence, _) | Stage::Writing(fence, _) => {
                let meaning =
                    format_args!("believes it holds the lock, with fencing token {fence}");
                view.badge(format_args!("token {}", RedisLock::short(fence)), meaning);
                view.field("fencing token", fence);
            }
            Stage::Releasing => common::fact!(view, "unlocks"),
            Stage::Resting | Stage::Acquiring => {}
        }
        if let Stage::Working(_, value) = self.stage {
            common::fact!(view, "read {value}");
            view.field("value read", value);
        }
        view.field("token", self.token.text(it));
    }
}

impl Disk {
    /// Shows what it has done.
    pub fn show(&self, view: &mut NodeView) {
        view.field("increments done", self.done);
        view.field("attempts", self.attempts);
    }
}
