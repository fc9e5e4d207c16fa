//! Cache invalidation: clients read one key through a cache, and writes remove or replace what the cache holds.
//!
//! After R. Nishtala et al., *Scaling Memcache at Facebook* (NSDI 2013), sections 3.2.1, 4.1 and 5.
//!
//! # How it works
//!
//! A reading [`client`] asks the [`cache`] first. A miss comes with a **lease**, a token that allows its holder to fill
//! the cache. The holder queries the [`database`] and fills the cache, while other readers wait for it, so that one
//! miss causes no *stampede* of queries. A reader that times out bypasses the cache.
//!
//! A writer commits at the primary database. What happens to the cache depends on the mode:
//!
//! - **Cache-aside**: the writer then deletes the key, which also revokes the lease, and waits for the cache's Ack. It
//!   does not set the new value, because the sets of two writers could arrive in the wrong order.
//! - **Write-through**: the write passes through the cache, which keeps the committed value.
//! - **TTL**: nothing happens, and the cached value is stale until it expires.
//!
//! The cache accepts a fill only with its current lease. So whatever it accepts after a delete was read after the
//! commit, and a slow reader cannot put an overwritten value back (a *stale set*).
//!
//! A writer may crash before its delete, and a lagging replica may still serve the old value after it. Therefore,
//! except in TTL mode, the database that serves queries also sends a delete for each commit, until it is acknowledged.
//!
//! # What it rests on
//!
//! Commits are durable, while a crash empties the cache and ends a client's request. Requests are retried, and the
//! primary commits each write once. A read sees every finished write only without a replica, and not in TTL mode.
//!
//! `doc.md` says where this differs from its sources.

pub(super) mod cache;
pub(super) mod client;
pub(super) mod database;

use super::{CACHE, Context, DATABASE, Input, Metric, Mode, THE_CACHE, THE_PRIMARY};
use pattern::prelude::*;

/// A value of the key. The database numbers them in the order of their commits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Version {
    pub(super) number: u32,
    /// What its client wrote; `None` for the initial value.
    pub(super) content: Option<u32>,
}

/// The key has a value from the start.
impl Default for Version {
    fn default() -> Version {
        Version { number: 1, content: None }
    }
}

/// The number of a lease.
type Token = u32;

/// A write on its way to the database and back.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Write {
    client: NodeId,
    /// The number of the client's request.
    pub(super) request: u32,
    /// The lease that the cache has taken itself, if the write passes through it.
    lease: Option<Token>,
}

impl Write {
    /// The written value. It is unique, so the history can identify a write before that has a version.
    fn content(self) -> u32 {
        self.request * 100 + u32::from(self.client.0)
    }
}

messages! {
    /// A message between the clients, the cache and the databases. Most have the number of a client's request.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A client asks the cache for the value.
        Get(u32) = "Get", Dot, Trying;
        /// The cache has the value.
        Hit(u32, Version) = "Hit", Ring, Good;
        /// The cache has no value, and grants a lease to fill it.
        Miss(u32, Option<Token>) = "Miss", BarredRing, Trying;
        /// The cache has no value, and somebody else holds the lease.
        Wait(u32) = "Wait", BarredRing, Quiet;
        /// A client asks the database for the value.
        Query(u32) = "Query", Wedge, Trying;
        /// The database responds to a query.
        Row(u32, Version) = "Row", Ring, Quiet;
        /// A reader fills the cache with the value that it has loaded.
        Fill(Option<Token>, Version) = "Fill", Dart, Leading;
        /// A client or the cache passes on a write.
        Write(Write) = "Write", Square, Trying;
        /// A write is committed, and the key now has this version.
        Committed(Write, Version) = "Committed", HollowSquare, Good;
        /// A writer or a database invalidates everything before this version.
        Delete(Version) = "Delete", Dart, Bad;
        /// A writer that does not delete puts its value into the cache.
        Set(Version) = "Set", Dart, Trying;
        /// The primary ships a commit to its replica.
        Replicate(Version) = "Replicate", Square, Quiet;
        /// The cache acknowledges a delete or a set, or the replica a commit.
        Ack(Version) = "Ack", Ring, Quiet;
    }
}

timers! {
    pub enum Timer {
        /// The cached value or the lease expires.
        Expiry = "expiry", ring;
        /// The database has run a query.
        Query = "query", ring;
        /// The replica applies a commit.
        Apply(Version) = "replication lag";
        /// A response is overdue.
        Request = "request timeout";
        /// A reader that waits for the holder of the lease asks again.
        Poll = "next attempt";
        /// The client's next request is due.
        Workload = "next request";
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The cache.
    Cache(cache::Cache),
    /// The primary or its replica.
    Database(database::Database),
    /// A client.
    Client(client::Stage),
}

/// What survives a crash. Each role uses its own part.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The cache's latest token. Keeping it models tokens that are too long to repeat after a restart.
    token: Token,
    pub(super) database: database::Disk,
    pub(super) client: client::Disk,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            CACHE => Node::Cache(cache::Cache::Empty),
            DATABASE => Node::Database(database::Database::boot(cx)),
            _ => Node::Client(client::Stage::boot(cx)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Cache(cache) => cache.on_message(from, message, cx),
            Node::Database(database) => database.on_message(from, message, cx),
            Node::Client(client) => client.on_message(message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match self {
            // The value or the lease has expired.
            Node::Cache(cache) => *cache = cache::Cache::Empty,
            Node::Database(database) => database.on_timer(timer, cx),
            Node::Client(client) => client.on_timer(timer, cx),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        if let Node::Client(client) = self {
            client.begin(*input, cx);
        }
    }
}
