//! The lock server: it stores one key with the holder's token, and lets it expire by its own clock.
//!
//! It may have a **replica**, and sends it each change, but does not wait for it before it responds to a worker. If the
//! replica hears nothing from the master, it takes over. Then it is the master of a new **epoch**, and the old master
//! follows it as soon as it hears of that.

use super::{Fence, Message, RedisLock, Timer, Token};
use crate::redis_lock::Fsync;
use common::lease::{Lease, watch};
use pattern::prelude::*;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, RedisLock, Disk>;

/// How many fencing tokens a server skips if it may have forgotten the last ones in a crash.
const GAP_AFTER_CRASH: Fence = 1_000;
/// How many a new master skips. The old one may still issue some, and may crash meanwhile too.
const GAP_AFTER_FAILOVER: Fence = 100_000;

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
    pub(crate) state: State,
    pub(crate) data: Data,
    /// For display: the token of the last lock that was deleted, and that of the request that deleted it.
    pub(crate) deleted: Option<(Token, Token)>,
}

/// The keys of the server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Data {
    /// The last lock, until it is deleted or the server notices its expiry.
    pub(crate) lock: Option<Lease<Token>>,
    /// The last fencing token.
    pub(crate) fence: Fence,
}

/// The server's files.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The append-only file, which may lack the latest changes.
    pub(crate) data: Data,
    /// How often a replica has taken over. The two servers are the master in turns.
    epoch: u32,
    /// Whether the server was started before.
    pub(crate) started: bool,
}

impl Server {
    /// Recovers from disk, and resumes its role in the last epoch that it knows.
    pub fn boot(cx: &mut Context) -> Server {
        let params = cx.params();
        let mut server = Server { state: State::Replica, data: cx.disk.data, deleted: None };
        let has_restarted = std::mem::replace(&mut cx.disk.started, true);
        if has_restarted && params.fsync != Fsync::Always {
            server.skip_tokens(GAP_AFTER_CRASH, cx);
        }
        schedule_fsync(cx);

        if cx.disk.epoch % u32::from(params.servers()) == u32::from(cx.index()) {
            server.become_master(cx);
        } else {
            cx.set_timer(Timer::Silence, params.failover);
        }
        server
    }

    /// Handles a request of a worker, or the data of the master. A replica responds to no worker.
    pub fn on_message(&mut self, cx: &mut Context, from: NodeId, message: Message) {
        if let Message::Replicate(epoch, data) = message {
            return self.follow(epoch, data, cx);
        }
        if self.state == State::Replica {
            return;
        }

        self.check_expiry(cx);
        let holder = self.data.lock.map(|lock| lock.holder);
        let response = match message {
            Message::Set(token) => Message::SetResponse(token, self.set(token, cx)),
            // Without the safeguard, a worker whose lock has expired deletes that of the next holder.
            Message::Release(token) if cx.params().owner_check && holder != Some(token) => {
                Message::ReleaseResponse(token, false)
            }
            Message::Release(token) | Message::Delete(token) => {
                Message::ReleaseResponse(token, self.delete(token, cx))
            }
            Message::Get(token) => Message::GetResponse(token, holder),
            Message::Renew(token) if holder == Some(token) => return self.lock(token, cx),
            // The renewal is too late, or the message is for another role.
            _ => return,
        };
        cx.send(from, response);
    }

    /// The lock expires, or it is time to write or send the data, or to take over.
    pub fn on_timer(&mut self, cx: &mut Context, timer: Timer) {
        match timer {
            Timer::Expiry => self.check_expiry(cx),
            Timer::Fsync => {
                cx.disk.data = self.data;
                schedule_fsync(cx);
            }
            Timer::Replicate => self.replicate(cx),
            // No majority confirms this, so both servers are masters while they cannot reach each other.
            Timer::Silence => {
                cx.note("takes over: the master is silent");
                cx.disk.epoch += 1;
                self.skip_tokens(GAP_AFTER_FAILOVER, cx);
                self.become_master(cx);
            }
            _ => cx.bug("a timer of another role expired"),
        }
    }

    /// Grants the lock, unless the key exists. Like `NX`, it does not look at who has set it: a worker that has missed
    /// the OK and asks again is told nil, and waits for its own lock to expire.
    fn set(&mut self, token: Token, cx: &mut Context) -> Option<Fence> {
        if self.data.lock.is_some() {
            return None;
        }
        self.data.fence = self.data.fence.saturating_add(1);
        self.lock(token, cx);

        // The gap after a crash has to cover all tokens that are not on disk.
        let covered = cx.disk.data.fence.saturating_add(GAP_AFTER_CRASH);
        if cx.params().token_gap && self.data.fence > covered {
            cx.disk.data = self.data;
        }
        Some(self.data.fence)
    }

    /// Sets the key for a whole TTL. Without the safeguard it has none, and a worker that crashes keeps it forever.
    fn lock(&mut self, token: Token, cx: &mut Context) {
        let ttl = cx.params().expires.then_some(cx.params().ttl);
        self.state = State::Held;
        self.data.lock = Some(Lease::new(token, cx.now(), ttl));
        self.check_expiry(cx);
        self.save(cx);
    }

    /// Frees an expired lock, or sets the timer for its end. That timer comes too early if the clock was set back.
    fn check_expiry(&mut self, cx: &mut Context) {
        if watch(&mut self.data.lock, cx.now(), Timer::Expiry, cx) {
            self.state = State::Free;
            cx.note("the lock expires");
            self.save(cx);
        }
    }

    /// Deletes the key, whoever has set it. Returns whether there was one.
    fn delete(&mut self, by: Token, cx: &mut Context) -> bool {
        let Some(lock) = self.data.lock.take() else { return false };
        self.deleted = Some((lock.holder, by));
        self.state = State::Free;
        cx.cancel_timer(Timer::Expiry);
        self.save(cx);
        true
    }

    /// Replicates a change, and writes it to disk if it must be there before the response.
    fn save(&self, cx: &mut Context) {
        if cx.params().fsync == Fsync::Always {
            cx.disk.data = self.data;
        }
        self.replicate(cx);
    }

    /// The master sends all its data to the other server, if there is one. The timer repeats this as a heartbeat.
    fn replicate(&self, cx: &mut Context) {
        if let Some(other) = cx.peers().next() {
            cx.send(other, Message::Replicate(cx.disk.epoch, self.data));
            cx.set_timer(Timer::Replicate, Duration(cx.params().failover.0 / 4));
        }
    }

    fn become_master(&mut self, cx: &mut Context) {
        self.state = if self.data.lock.is_some() { State::Held } else { State::Free };
        self.check_expiry(cx);
        self.save(cx);
    }

    /// Replaces its data with that of the master. If this server was the master itself, its lock is lost.
    fn follow(&mut self, epoch: u32, data: Data, cx: &mut Context) {
        // The sender has been replaced, and will hear of that.
        if epoch < cx.disk.epoch {
            return;
        }
        self.state = State::Replica;
        self.data = data;
        // The first copy from a new master is written to disk, whatever the policy.
        if epoch > cx.disk.epoch || cx.params().fsync == Fsync::Always {
            cx.disk.data = data;
        }
        cx.disk.epoch = epoch;
        cx.cancel_timer(Timer::Expiry);
        cx.cancel_timer(Timer::Replicate);
        cx.set_timer(Timer::Silence, cx.params().failover);
    }

    /// Skips fencing tokens that may have been issued and lost; without the safeguard, two holders can get the same.
    /// The gap goes to disk immediately, so that another crash cannot reissue the next ones.
    fn skip_tokens(&mut self, gap: Fence, cx: &mut Context) {
        if cx.params().token_gap {
            self.data.fence = self.data.fence.saturating_add(gap);
            cx.disk.data = self.data;
        }
    }
}

fn schedule_fsync(cx: &mut Context) {
    match cx.params().fsync {
        Fsync::Always => {}
        Fsync::EverySecond => cx.set_timer(Timer::Fsync, secs(1)),
        Fsync::No => cx.set_timer(Timer::Fsync, secs(30)),
    }
}
