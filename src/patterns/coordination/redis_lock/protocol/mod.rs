//! A lock in Redis: `SET key token NX PX ttl`, and a release that compares the token before it deletes the key.
//!
//! After the Redis documentation, *Distributed Locks with Redis* (the case of a single instance), and M. Kleppmann,
//! *How to do distributed locking* (2016), which adds fencing tokens.
//!
//! # How it works
//!
//! Each [`worker`] increments a counter in a [`storage`]: it reads the counter, works for a while, and writes the value
//! plus one. To prevent lost updates, it takes a lock first, with a [`Token`] that is unique to this attempt. The lock
//! [`server`] sets its key to that token unless the key exists; then the worker tries again later. The key stays until
//! its time to live (TTL) has passed, which a watchdog in the worker can extend, or until the worker releases it. The
//! release compares and deletes in one step, so that a late worker cannot delete the lock of its successor.
//!
//! A worker cannot know that its lock has expired: it may have been paused, or its messages delayed. So each grant
//! comes with a **fencing token** ([`Fence`]), a number that only increases. The worker sends it with its read and its
//! write, and the storage rejects one that is lower than the highest it has seen. It is this check that protects the
//! counter, not the lock.
//!
//! # What it rests on
//!
//! The storage has the counter and the highest fencing token on disk. The server may lose its latest changes: in a
//! crash before they were synced, or when its asynchronous replica takes over without them. Then it can grant a lock
//! that is still held, but it skips some fencing tokens, so that none is issued twice. `doc.md` says where this differs
//! from its sources.

pub mod server;
pub mod storage;
pub mod worker;

use super::{Context, Input, Metric, RedisLock, SERVER, STORAGE};
use crate::shared::lock::{Attempt as Token, Fence};
use pattern::prelude::*;
use server::Server;
use storage::Storage;
use worker::Worker;

/// A message. Requests and responses have the token of their attempt, so that late responses can be recognised.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// A worker asks for the lock: `SET lock token NX PX ttl`.
    Set(Token),
    /// The lock server responds with the fencing token if the worker has the lock now.
    SetResponse(Token, Option<Fence>),
    /// A worker releases the lock: a script that deletes the key if it has the token.
    Release(Token),
    /// The lock server responds whether it has deleted the key.
    ReleaseResponse(Token, bool),
    /// A worker that holds the lock reads the counter.
    Read(Token, Fence),
    /// The storage responds with the counter, or `None` if the fencing token is too old.
    ReadResponse(Token, Option<u32>),
    /// A worker writes the counter.
    Write(Token, Fence, u32),
    /// The storage responds whether it has accepted the value.
    WriteResponse(Token, bool),
    /// A worker that does not use the script asks for the key's token: `GET lock`.
    Get(Token),
    /// The lock server responds with the token of the key, if it exists.
    GetResponse(Token, Option<Token>),
    /// The worker has compared that token with its own, and deletes the key: `DEL lock`.
    Delete(Token),
    /// A worker's watchdog extends its lock: a script that sets the time to live if the key has the token.
    Renew(Token),
    /// The master sends its data to the replica, with its epoch.
    Replicate(u32, server::Data),
}

// Each kind of message follows the pattern that recognises it.
kinds! {
    /// The kinds of message.
    pub enum Kind of Message {
        /// A worker asks for the lock: sets the key unless it is set already.
        Message::Set(_) => Set = "SET NX PX", Wedge, Trying;
        /// The lock server has given the lock to the worker, with a fencing token.
        Message::SetResponse(_, Some(_)) => Granted = "OK", Diamond, Good;
        /// Another worker holds the lock.
        Message::SetResponse(_, None) => Held = "nil", BarredRing, Bad;
        /// A worker releases the lock: deletes the key if it still has the worker's token.
        Message::Release(_) => Release = "DEL if mine", Wedge, Quiet;
        /// The lock server responds whether it has deleted the worker's lock.
        Message::ReleaseResponse(..) => Deleted, Ring, Quiet;
        /// A worker that holds the lock reads the counter.
        Message::Read(..) => Read, Square, Quiet;
        /// A worker writes the counter that it has read and incremented.
        Message::Write(..) => Write, Dart, Leading;
        /// The storage has served a read, or accepted a write.
        Message::ReadResponse(_, Some(_)) | Message::WriteResponse(_, true) =>
            Response, HollowSquare, Good;
        /// The storage rejects a request, because it has seen a higher fencing token.
        Message::ReadResponse(_, None) | Message::WriteResponse(_, false) => Stale, BarredRing, Bad;
        /// A worker reads whose lock it is, before it deletes the key.
        Message::Get(_) => Get = "GET", Wedge, Quiet;
        /// The lock server responds whose lock it is.
        Message::GetResponse(..) => Value, Ring, Quiet;
        /// A worker deletes the key, because it has read that the lock is its own.
        Message::Delete(_) => Delete = "DEL", Wedge, Quiet;
        /// A worker's watchdog extends the lock, if the key still has the worker's token.
        Message::Renew(_) => Renew = "PEXPIRE if mine", Wedge, Good;
        /// The lock server sends its data to its replica, and does not wait for a response.
        Message::Replicate(..) => Replicate, Dot, Quiet;
    }
}

timers! {
    pub enum Timer {
        /// The lock expires.
        Expiry = "time to live", ring;
        /// The rest is over, or the lock may be free again.
        Rest = "rest";
        /// A request has timed out.
        Request = "request timeout";
        /// The work is done.
        Work = "work", ring;
        /// The watchdog extends the lock.
        Renewal = "watchdog";
        /// The lock server writes its data to disk.
        Fsync = "fsync";
        /// The lock server sends its data again, so that its replica hears that it runs.
        Replicate = "replication";
        /// The replica has not heard from the lock server.
        Silence = "fail-over";
    }
}

/// The volatile state of a running node.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The lock server.
    Server(Server),
    /// The storage.
    Storage(Storage),
    /// A worker.
    Worker(Worker),
}

/// The data that survives a crash. Each role uses its own part.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    pub(super) server: server::Disk,
    pub(super) storage: storage::Disk,
    pub(super) worker: worker::Disk,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            SERVER => Node::Server(Server::boot(&mut cx.with_disk(|disk| &mut disk.server))),
            STORAGE => Node::Storage(Storage::boot(&mut cx.with_disk(|disk| &mut disk.storage))),
            _ => Node::Worker(Worker::boot(&mut cx.with_disk(|disk| &mut disk.worker))),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Server(server) => {
                server.on_message(&mut cx.with_disk(|disk| &mut disk.server), from, message)
            }
            Node::Storage(storage) => {
                storage.on_message(&mut cx.with_disk(|disk| &mut disk.storage), from, message)
            }
            Node::Worker(worker) => {
                worker.on_message(&mut cx.with_disk(|disk| &mut disk.worker), message)
            }
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match self {
            Node::Server(server) => {
                server.on_timer(&mut cx.with_disk(|disk| &mut disk.server), timer)
            }
            Node::Worker(worker) => {
                worker.on_timer(&mut cx.with_disk(|disk| &mut disk.worker), timer)
            }
            Node::Storage(_) => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        if let (Node::Worker(worker), Input::Increment) = (self, input) {
            worker.on_increment(&mut cx.with_disk(|disk| &mut disk.worker));
        }
    }
}
