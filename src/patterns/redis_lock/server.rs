//! The lock server: stores one key, its token, and its expiry by the server's own clock.
//!
//! It may have a **replica**, and sends it each change, but does not wait for it before it answers a worker.
//! If the replica hears nothing from the master, it takes over. Then it is the master of a new **epoch**, and
//! the old master follows it.

use super::{Fence, Fsync, Message, RedisLock, Timer, Token};
use crate::common::lease::{Lease, watch};
use pattern::prelude::*;
use pattern::widget::{Row, TableView};

type Turn<'a, 'w> = super::Turn<'a, 'w, RedisLock, Disk>;

states! {
    /// Whether the lock is held.
    pub enum State {
        Free: Quiet at (20, 75);
        Held: Leading at (80, 75);
        /// Another server gives the lock away, and this one gets a copy of its data.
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
    pub fn boot(turn: &mut Turn) -> Server {
        let mut server = Server { state: State::Replica, data: turn.disk.data, deleted: None };
        let again = std::mem::replace(&mut turn.disk.started, true);
        if again && turn.rules.fsync != Fsync::Always {
            server.skip_tokens(turn, FORGOTTEN);
        }
        turn.cx.set_every(Timer::Fsync, turn.rules.fsync.every());
        if turn.disk.epoch % u32::from(turn.rules.servers()) == u32::from(turn.cx.index()) {
            server.lead(turn);
        } else {
            turn.cx.set_timer(Timer::Silence, turn.rules.failover);
        }
        server
    }

    /// Handles a request of a worker, after freeing an expired lock, or the data of the master. A replica
    /// answers no worker.
    pub fn on_message(&mut self, turn: &mut Turn, from: NodeId, message: Message) {
        if let Message::Replicate(epoch, data) = message {
            return self.follow(turn, epoch, data);
        }
        if self.state == State::Replica {
            return;
        }
        self.expire(turn);
        match message {
            Message::Set(token) => {
                let fence = self.set(turn, token);
                turn.cx.send(from, Message::SetResponse(token, fence));
            }
            Message::Release(token) => {
                let mine = self.data.lock.is_some_and(|lock| lock.holder == token);
                let deleted = (mine || !turn.rules.owner_check) && self.delete(turn, token);
                turn.cx.send(from, Message::ReleaseResponse(token, deleted));
            }
            Message::Get(token) => {
                let holder = self.data.lock.map(|lock| lock.holder);
                turn.cx.send(from, Message::GetResponse(token, holder));
            }
            Message::Delete(token) => {
                let deleted = self.delete(turn, token);
                turn.cx.send(from, Message::ReleaseResponse(token, deleted));
            }
            Message::Renew(token) => {
                if self.data.lock.is_some_and(|lock| lock.holder == token) {
                    self.lock(turn, token);
                }
            }
            // These messages are for other roles.
            Message::Read(..) | Message::Write(..) | Message::Replicate(..) => {}
            Message::SetResponse(..) | Message::ReleaseResponse(..) | Message::GetResponse(..) => {}
            Message::ReadResponse(..) | Message::WriteResponse(..) => {}
        }
    }

    /// The lock expires, or it is time to write or send the data, or to take over.
    pub fn on_timer(&mut self, turn: &mut Turn, timer: Timer) {
        match timer {
            Timer::Expiry => self.expire(turn),
            Timer::Fsync => {
                turn.disk.data = self.data;
                turn.cx.set_every(Timer::Fsync, turn.rules.fsync.every());
            }
            Timer::Replicate => self.replicate(turn),
            Timer::Silence => {
                turn.cx.note("takes over: it does not hear from the master");
                turn.disk.epoch += 1;
                self.skip_tokens(turn, UNHEARD);
                self.lead(turn);
            }
            Timer::Rest | Timer::Request | Timer::Work | Timer::Renewal => {
                turn.cx.bug("a timer of another role expired")
            }
        }
    }

    /// Gives the lock, if the key is not set. It does not look who has set it, as `NX` does not: a
    /// worker that did not hear the OK and asks again is told nil, and waits for its own lock to expire.
    fn set(&mut self, turn: &mut Turn, token: Token) -> Option<Fence> {
        if self.data.lock.is_some() {
            return None;
        }
        self.data.fence = self.data.fence.saturating_add(1);
        self.lock(turn, token);
        // The gap after a crash has to cover all tokens that are not on disk.
        if turn.rules.token_gap && self.data.fence > turn.disk.data.fence.saturating_add(FORGOTTEN)
        {
            turn.disk.data = self.data;
        }
        Some(self.data.fence)
    }

    /// Sets the key for a whole time to live.
    fn lock(&mut self, turn: &mut Turn, token: Token) {
        let ttl = turn.rules.expires.then_some(turn.rules.ttl);
        self.state = State::Held;
        self.data.lock = Some(Lease::new(token, turn.cx.now(), ttl));
        self.expire(turn);
        self.save(turn);
    }

    /// Frees an expired lock, or sets the timer again. The timer may fire too early if the clock
    /// was set back.
    fn expire(&mut self, turn: &mut Turn) {
        if watch(&mut self.data.lock, turn.cx.now(), Timer::Expiry, turn.cx) {
            self.state = State::Free;
            turn.cx.note("the lock expires");
            self.save(turn);
        }
    }

    /// Deletes the key, whoever has set it. False if there is none.
    fn delete(&mut self, turn: &mut Turn, by: Token) -> bool {
        let Some(lock) = self.data.lock.take() else { return false };
        self.deleted = Some((lock.holder, by));
        self.state = State::Free;
        turn.cx.cancel_timer(Timer::Expiry);
        self.save(turn);
        true
    }

    /// After a change: writes the data to disk if it must be there before the answer, and sends it.
    fn save(&self, turn: &mut Turn) {
        if turn.rules.fsync == Fsync::Always {
            turn.disk.data = self.data;
        }
        self.replicate(turn);
    }

    /// Master: sends its data to the other server, if there is one.
    fn replicate(&self, turn: &mut Turn) {
        if let Some(other) = turn.cx.peers().next() {
            turn.cx.send(other, Message::Replicate(turn.disk.epoch, self.data));
            turn.cx.set_timer(Timer::Replicate, Span(turn.rules.failover.0 / 4));
        }
    }

    /// Becomes the master.
    fn lead(&mut self, turn: &mut Turn) {
        self.state = if self.data.lock.is_some() { State::Held } else { State::Free };
        self.expire(turn);
        self.save(turn);
    }

    /// Replaces its data by that of the master, unless that is an old one, which will hear of the new one.
    fn follow(&mut self, turn: &mut Turn, epoch: u32, data: Data) {
        if epoch < turn.disk.epoch {
            return;
        }
        (self.state, self.data) = (State::Replica, data);
        // The first copy from a new master is written to disk as a whole.
        if epoch > turn.disk.epoch || turn.rules.fsync == Fsync::Always {
            turn.disk.data = data;
        }
        turn.disk.epoch = epoch;
        turn.cx.cancel_timer(Timer::Expiry);
        turn.cx.cancel_timer(Timer::Replicate);
        turn.cx.set_timer(Timer::Silence, turn.rules.failover);
    }

    /// Leaves out fencing tokens that were given, but may be lost. It writes this to disk at once, because
    /// after another crash it must not give the next ones again.
    fn skip_tokens(&mut self, turn: &mut Turn, some: Fence) {
        if turn.rules.token_gap {
            self.data.fence = self.data.fence.saturating_add(some);
            turn.disk.data = self.data;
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
        let columns = &["key", "token"];
        let mut table = TableView { name: "lock", columns, ..TableView::default() };
        if let Some(lock) = self.lock {
            if lock.expires() {
                view.field("expires", lock.until);
            }
            table.rows.push(Row::new(&[&"lock", &holder], Tone::Leading));
            table.length = 1;
        }
        view.widget(table);
    }
}
