//! The lock server: stores one key, its token, and its expiry by the server's own clock.
//!
//! It may have a **replica**, and sends it each change, but does not wait for it before it answers a worker.
//! If the replica hears nothing from the master, it takes over. Then it is the master of a new **epoch**, and
//! the old master follows it.

use super::{Fence, Fsync, Message, RedisLock, Timer, Token};
use common::lease::{Lease, watch};
use pattern::prelude::*;

type Context<'a, 'w> = super::Context<'a, 'w, RedisLock, Disk>;

states! {
    /// Whether the lock is held.
    pub enum State {
        Free: Quiet at (20, 75);
        Held: Leading at (80, 75);
        /// Another server grants the lock, and this one gets a copy of its data.
        Replica: Quiet at (50, 15);
    }
    moves {
        Free -> Held: "SET NX";
        Held -> Free: "deleted or expired";
        Replica -> Free: "master silent";
        Replica -> Held: "master silent";
        Free -> Replica: "newer master";
        Held -> Replica: "newer master";
    }
}

/// The volatile state of the server.
#[derive(Clone, Debug, Hash)]
pub struct Server {
    pub(super) state: State,
    pub(super) data: Data,
    /// The last release: the owner of the deleted lock, and the worker that deleted it.
    pub(super) deleted: Option<(Token, Token)>,
}

/// The keys of the server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Data {
    /// The last lock, until it is deleted or the server notices its expiry.
    pub(super) lock: Option<Lease<Token>>,
    /// The last fencing token.
    pub(super) fence: Fence,
}

/// The server's files.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The append-only file, which may lack the latest changes.
    pub(super) data: Data,
    /// How often a replica has taken over. The two servers are the master in turns.
    epoch: u32,
    /// Whether the server was started before.
    pub(super) started: bool,
}

/// How many fencing tokens a server leaves out if it may have forgotten the last ones in a crash.
const FORGOTTEN: Fence = 1_000;
/// How many a new master leaves out. The old one may still give some away, and may crash meanwhile too.
const UNHEARD: Fence = 100_000;

impl Server {
    /// The server starts, and removes a lock that has expired meanwhile.
    pub fn boot(ctx: &mut Context) -> Server {
        let mut server = Server { state: State::Replica, data: ctx.disk.data, deleted: None };
        let again = std::mem::replace(&mut ctx.disk.started, true);
        if again && ctx.rules.fsync != Fsync::Always {
            server.skip_tokens(ctx, FORGOTTEN);
        }
        ctx.cx.set_every(Timer::Fsync, ctx.rules.fsync.every());
        if ctx.disk.epoch % u32::from(ctx.rules.servers()) == u32::from(ctx.cx.index()) {
            server.lead(ctx);
        } else {
            ctx.cx.set_timer(Timer::Silence, ctx.rules.failover);
        }
        server
    }

    /// Handles a request of a worker, after freeing an expired lock, or the data of the master. A replica
    /// answers no worker.
    pub fn on_message(&mut self, ctx: &mut Context, from: NodeId, message: Message) {
        if let Message::Replicate(epoch, data) = message {
            return self.follow(ctx, epoch, data);
        }
        if self.state == State::Replica {
            return;
        }
        self.expire(ctx);
        match message {
            Message::Set(token) => {
                let fence = self.set(ctx, token);
                ctx.cx.send(from, Message::SetResponse(token, fence));
            }
            Message::Release(token) => {
                let mine = self.data.lock.is_some_and(|lock| lock.holder == token);
                let deleted = (mine || !ctx.rules.owner_check) && self.delete(ctx, token);
                ctx.cx.send(from, Message::ReleaseResponse(token, deleted));
            }
            Message::Get(token) => {
                let holder = self.data.lock.map(|lock| lock.holder);
                ctx.cx.send(from, Message::GetResponse(token, holder));
            }
            Message::Delete(token) => {
                let deleted = self.delete(ctx, token);
                ctx.cx.send(from, Message::ReleaseResponse(token, deleted));
            }
            Message::Renew(token) => {
                if self.data.lock.is_some_and(|lock| lock.holder == token) {
                    self.lock(ctx, token);
                }
            }
            // These messages are for other roles.
            Message::Read(..) | Message::Write(..) | Message::Replicate(..) => {}
            Message::SetResponse(..) | Message::ReleaseResponse(..) | Message::GetResponse(..) => {}
            Message::ReadResponse(..) | Message::WriteResponse(..) => {}
        }
    }

    /// The lock expires, or it is time to write or send the data, or to take over.
    pub fn on_timer(&mut self, ctx: &mut Context, timer: Timer) {
        match timer {
            Timer::Expiry => self.expire(ctx),
            Timer::Fsync => {
                ctx.disk.data = self.data;
                ctx.cx.set_every(Timer::Fsync, ctx.rules.fsync.every());
            }
            Timer::Replicate => self.replicate(ctx),
            Timer::Silence => {
                ctx.cx.note("takes over: the master is silent");
                ctx.disk.epoch += 1;
                self.skip_tokens(ctx, UNHEARD);
                self.lead(ctx);
            }
            Timer::Rest | Timer::Request | Timer::Work | Timer::Renewal => {
                ctx.cx.bug("a timer of another role expired")
            }
        }
    }

    /// Gives the lock, if the key is not set. It does not look who has set it, as `NX` does not: a
    /// worker that did not hear the OK and asks again is told nil, and waits for its own lock to expire.
    fn set(&mut self, ctx: &mut Context, token: Token) -> Option<Fence> {
        if self.data.lock.is_some() {
            return None;
        }
        self.data.fence = self.data.fence.saturating_add(1);
        self.lock(ctx, token);
        // The gap after a crash has to cover all tokens that are not on disk.
        if ctx.rules.token_gap && self.data.fence > ctx.disk.data.fence.saturating_add(FORGOTTEN) {
            ctx.disk.data = self.data;
        }
        Some(self.data.fence)
    }

    /// Sets the key for a whole time to live.
    fn lock(&mut self, ctx: &mut Context, token: Token) {
        let ttl = ctx.rules.expires.then_some(ctx.rules.ttl);
        self.state = State::Held;
        self.data.lock = Some(Lease::new(token, ctx.cx.now(), ttl));
        self.expire(ctx);
        self.save(ctx);
    }

    /// Frees an expired lock, or sets the timer again. The timer may fire too early if the clock
    /// was set back.
    fn expire(&mut self, ctx: &mut Context) {
        if watch(&mut self.data.lock, ctx.cx.now(), Timer::Expiry, ctx.cx) {
            self.state = State::Free;
            ctx.cx.note("the lock expires");
            self.save(ctx);
        }
    }

    /// Deletes the key, whoever has set it. False if there is none.
    fn delete(&mut self, ctx: &mut Context, by: Token) -> bool {
        let Some(lock) = self.data.lock.take() else { return false };
        self.deleted = Some((lock.holder, by));
        self.state = State::Free;
        ctx.cx.cancel_timer(Timer::Expiry);
        self.save(ctx);
        true
    }

    /// After a change: writes the data to disk if it must be there before the answer, and sends it.
    fn save(&self, ctx: &mut Context) {
        if ctx.rules.fsync == Fsync::Always {
            ctx.disk.data = self.data;
        }
        self.replicate(ctx);
    }

    /// Master: sends its data to the other server, if there is one.
    fn replicate(&self, ctx: &mut Context) {
        if let Some(other) = ctx.cx.peers().next() {
            ctx.cx.send(other, Message::Replicate(ctx.disk.epoch, self.data));
            ctx.cx.set_timer(Timer::Replicate, Duration(ctx.rules.failover.0 / 4));
        }
    }

    /// Becomes the master.
    fn lead(&mut self, ctx: &mut Context) {
        self.state = if self.data.lock.is_some() { State::Held } else { State::Free };
        self.expire(ctx);
        self.save(ctx);
    }

    /// Replaces its data by that of the master, unless that is an old one, which will hear of the new one.
    fn follow(&mut self, ctx: &mut Context, epoch: u32, data: Data) {
        if epoch < ctx.disk.epoch {
            return;
        }
        (self.state, self.data) = (State::Replica, data);
        // The first copy from a new master is written to disk as a whole.
        if epoch > ctx.disk.epoch || ctx.rules.fsync == Fsync::Always {
            ctx.disk.data = data;
        }
        ctx.disk.epoch = epoch;
        ctx.cx.cancel_timer(Timer::Expiry);
        ctx.cx.cancel_timer(Timer::Replicate);
        ctx.cx.set_timer(Timer::Silence, ctx.rules.failover);
    }

    /// Skips fencing tokens that may have been issued and lost. It writes this to disk immediately, so that
    /// another crash cannot reissue the next ones.
    fn skip_tokens(&mut self, ctx: &mut Context, some: Fence) {
        if ctx.rules.token_gap {
            self.data.fence = self.data.fence.saturating_add(some);
            ctx.disk.data = self.data;
        }
    }

    /// Shows the holder of the lock, and whose lock was deleted.
    pub fn show(&self, it: &RedisLock, view: &mut NodeView) {
        self.data.show(it, view);
        if let Some((held, by)) = self.deleted {
            let words = format_args!("that of {} by {}", held.text(it), by.text(it));
            view.field("lock deleted last", words);
        }
    }
}

impl Data {
    /// Shows the holder of the lock.
    pub fn show(&self, it: &RedisLock, view: &mut NodeView) {
        let holder = self.lock.map_or("nobody".into(), |lock| lock.holder.text(it));
        view.field("holder", &holder);
        view.field("fencing token given last", self.fence);
        if let Some(lock) = self.lock {
            let name = it.name(lock.holder.client);
            common::fact!(view, "held by {name}");
            common::fact!(view, if !lock.expires(), "no TTL");
            if lock.expires() {
                view.field("expires", lock.until);
            }
        }
    }
}
