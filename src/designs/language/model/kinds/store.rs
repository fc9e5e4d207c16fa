//! The settings of a store, with their defaults filled in.

use kernel::time::Duration;

use super::{Capacity, Reliability};
use crate::keys;
use crate::model::EdgeId;
use crate::quantity::Delay;
use crate::text::settings::Settings;
use crate::text::tables::LockTimeoutFor;
pub use crate::text::tables::{
    Election, Mode, Promote, Serializable, Shipping, Storage, WriteConflict, WriteLock,
};
pub use crate::text::tree::{Isolation, Source};

/// The shortest default failover timeout of a stream, whose lag says nothing about its heartbeats.
const STREAM_FAILOVER: Duration = Duration::secs(1);

#[derive(Debug)]
pub struct Store {
    pub read: Delay,
    pub write: Delay,
    /// The number of nodes of each shard.
    pub replicas: u16,
    pub mode: Mode,
    pub storage: Storage,
    pub shipping: Shipping,
    pub lag: Duration,
    pub reads: Source,
    pub failover: Duration,
    pub promote: Promote,
    pub election: Election,
    pub election_time: Duration,
    /// The edge to its arbiter.
    pub arbiter: Option<EdgeId>,
    pub sync_timeout: Duration,
    /// How many connections its callers can have, which leaves out the reserved ones.
    pub max_connections: Option<u16>,
    pub reserved_connections: u16,
    pub queue_timeout: Option<Duration>,
    pub capacity: Capacity,
    pub initial: i64,
    pub isolation: Isolation,
    pub serializable: Serializable,
    pub write_conflict: WriteConflict,
    pub write_lock: WriteLock,
    pub deadlock_timeout: Option<Duration>,
    pub lock_timeout: Option<Duration>,
    /// Whether that also ends a wait for the lock of a table.
    pub times_out_table_locks: bool,
    pub transaction_timeout: Duration,
    pub reliability: Reliability,
    pub is_unique: bool,
    pub has_fencing: bool,
    /// The subscriptions to retained logs whose consumers write to it, each with the edge to its broker.
    pub projections: Vec<(EdgeId, u16)>,
}

impl Store {
    pub(super) fn of(settings: &Settings) -> Store {
        let lag: Duration = settings.get(keys::LAG);
        let shipping = settings.choice(keys::REPLICATION);
        let failover = settings.optional(keys::FAILOVER).unwrap_or(match shipping {
            Shipping::Batch => lag * 5,
            Shipping::Stream => (lag * 5).max(STREAM_FAILOVER),
        });

        let max_connections = Store::connection_limit(settings);
        let mut capacity = Capacity::of(settings);
        capacity.workers = capacity.workers.min(max_connections.unwrap_or(u16::MAX));

        let lock_timeout_for = settings.scope(keys::LOCK_TIMEOUT_FOR, keys::LOCK_TIMEOUT);

        Store {
            read: settings.get(keys::READ),
            write: settings.get(keys::WRITE),
            replicas: settings.optional(keys::REPLICAS).unwrap_or(1),
            mode: settings.choice(keys::MODE),
            storage: settings.choice(keys::STORAGE),
            lag,
            reads: settings.choice(keys::READS),
            shipping,
            failover,
            election: settings.choice(keys::ELECTION),
            election_time: settings.optional(keys::ELECTION_TIME).unwrap_or_default(),
            arbiter: None,
            sync_timeout: settings.optional(keys::SYNC_TIMEOUT).unwrap_or(failover),
            promote: settings.choice(keys::PROMOTE),
            max_connections,
            reserved_connections: settings
                .optional(keys::MAX_CONNECTIONS)
                .zip(max_connections)
                .map_or(0, |(all, usable)| all - usable),
            queue_timeout: settings.optional(keys::QUEUE_TIMEOUT),
            capacity,
            initial: settings.get(keys::INITIAL),
            isolation: settings.choice(keys::ISOLATION),
            serializable: settings.choice(keys::SERIALIZABLE),
            write_conflict: settings.choice(keys::WRITE_CONFLICT),
            write_lock: settings.choice(keys::WRITE_LOCK),
            deadlock_timeout: settings.optional(keys::DEADLOCK_TIMEOUT),
            lock_timeout: settings.optional(keys::LOCK_TIMEOUT),
            times_out_table_locks: lock_timeout_for == LockTimeoutFor::All,
            transaction_timeout: settings.get(keys::TRANSACTION_TIMEOUT),
            reliability: Reliability::of(settings),
            is_unique: settings.flag(keys::UNIQUE),
            has_fencing: settings.flag(keys::FENCING),
            projections: Vec::new(),
        }
    }

    /// How many connections the callers of a node with these settings can have.
    pub fn connection_limit(settings: &Settings) -> Option<u16> {
        let all = settings.optional(keys::MAX_CONNECTIONS)?;
        Some(all.saturating_sub(settings.get(keys::RESERVED_CONNECTIONS)).max(1))
    }

    /// How long after its last sign of life a primary is replaced.
    pub fn takeover(&self) -> Duration {
        self.failover + self.election_time
    }

    /// Whether it has a primary and backups.
    pub fn has_backups(&self) -> bool {
        self.replicas > 1 && self.mode != Mode::Quorum
    }

    /// Whether a failover needs a majority, which the only backup cannot be.
    pub fn lacks_majority(&self) -> bool {
        self.replicas == 2
            && self.has_backups()
            && self.election == Election::Majority
            && self.promote != Promote::Manual
    }

    /// Whether its replicas have no primary.
    pub fn is_leaderless(&self) -> bool {
        self.mode == Mode::Quorum && self.replicas > 1
    }
}
