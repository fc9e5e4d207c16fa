//! What the lock in Redis guarantees: the storage keeps the counter right, and workers make progress. The lock alone
//! does not keep workers apart.
//!
//! Workers take the lock to increment a counter in a separate storage. A [`Token`] identifies one attempt to get the
//! lock; a [`Fence`] is the fencing token that comes with a grant. A *watchdog* renews a lock while its holder works.

use super::server::{Server, State};
use super::worker::{Stage, Worker};
use super::{Cluster, Kind, Message, Node, RedisLock};
use crate::shared::lock::{Attempt as Token, Fence, Holders};
use common::lease::Lease;
use common::unhashed::Unhashed;
use kernel::prose::count;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    holders: Holders,
    /// How many increments were acknowledged, and the event that has last raised that number.
    increments: u32,
    last_increment: Option<RecordId>,
    received: Unhashed<Acknowledgements>,
    /// The first accepted write with the highest fencing token.
    highest: Option<AcceptedWrite>,
    /// The lock of each server after its last event, and the event that has set it.
    locks: VecMap<NodeId, (Lease<Token>, RecordId)>,
}

#[derive(Clone, Copy, Debug, Hash)]
struct AcceptedWrite {
    fence: Fence,
    worker: NodeId,
    record: RecordId,
}

/// The acknowledgements that workers have received, including those that they have forgotten with a disk.
#[derive(Clone, Debug, Default)]
struct Acknowledgements {
    on_disks: u32,
    total: u32,
}

impl Acknowledgements {
    /// Updates and returns the total. Only increases count, because a lost disk lowers the sum.
    fn count(&mut self, cluster: &Cluster) -> u32 {
        let on_disks: u32 = cluster.ids().map(|id| cluster.disk(id).worker.done).sum();
        self.total += on_disks.saturating_sub(self.on_disks);
        self.on_disks = on_disks;
        self.total
    }
}

impl Audit {
    pub(super) fn observe(&mut self, _: &RedisLock, cluster: &Cluster, id: NodeId) {
        let holds = worker(cluster, id).is_some_and(|worker| worker.stage.is_inside());
        self.holders.update(cluster, id, holds);
    }
}

/// The index of "lock-freed" below.
pub(super) const LOCK_FREED: usize = 3;

properties! {
    pub(super) const PROPERTIES: [Property<RedisLock>];

    /// No lost update: the counter equals the number of acknowledged increments
    "no-lost-update" from "Kleppmann 2016: Making the lock safe with fencing":
        always(no_lost_update)
        .after_crashes()
        .exercised_when(|_, audit, _, _| audit.increments > 0).until_then("no increment has been acknowledged");

    /// The fencing tokens of accepted writes never decrease
    "tokens-rise" from "Kleppmann 2016: Making the lock safe with fencing": always(tokens_rise)
        .exercised_when(has_second_write).until_then("no write has followed an accepted one");

    /// Safe release: only its holder deletes a lock
    "own-release"
        from "Redis: Distributed Locks, Correct Implementation with a Single Instance":
        always(own_release)
        .exercised_when(|_, _, cluster, _| {
            cluster.received(Kind::Release) || cluster.received(Kind::Delete)
        })
        .until_then("no lock has been released");

    /// Deadlock freedom: a lock that no watchdog renews is released or expires
    "lock-freed" from "Redis: Distributed Locks, Liveness property A":
        each(outstanding: unrenewed_locks, sentence: not_freed, within: freed_within, backlog: overhang)
        .also_under_faults_if(|_, _, cluster| cluster.has_only_crashes());

    /// At most one worker believes it holds the lock
    "one-at-a-time" from "Kleppmann 2016: Protecting a resource with a lock": always(one_at_a_time)
        .only_if("only with several workers", |params| params.workers > 1)
        .exercised_when(|_, audit, cluster, _| {
            !audit.holders.is_empty() && cluster.ids().filter(|id| cluster.disk(*id).worker.attempts > 0).count() > 1
        })
        .until_then("no two workers have wanted the lock"),
        limitation "a worker is not told when the lock server grants its lock to another",
        until one_at_a_time;

    /// Increments keep being stored while workers try
    "increments-stored" from "Redis: Distributed Locks, Liveness property A":
        each(outstanding: unstored, sentence: not_stored, within: stored_within, backlog: overhang)
        .exercised_when(|params, _, cluster, _| last_stored(params, cluster) > 0)
        .until_then("no increment has been stored")
        .assumes(outlasts_the_work)
        .also_under_faults_if(can_increment);
}

/// An increment counts as soon as the storage or its worker knows that it was accepted.
fn no_lost_update(params: &RedisLock, audit: &mut Audit, cluster: &Cluster, _: NodeId) -> Verdict {
    let storage = &cluster.disk(params.storage()).storage;
    let earlier = audit.last_increment;
    let known = storage.writes.count.max(audit.received.0.count(cluster));
    if known > audit.increments {
        audit.increments = known;
        audit.last_increment = Some(cluster.record);
    }

    let counter = storage.counter;
    if counter == audit.increments {
        return Ok(());
    }
    let name = cluster.name(params.storage());
    let acknowledged = count(audit.increments, "increment");
    let reason = format!("{name} has acknowledged {acknowledged}, but its counter is {counter}");
    cluster.violation_since(reason, earlier)
}

fn tokens_rise(_: &RedisLock, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(&(fence, write)) = cluster.disk(id).storage.writes.latest.last() else {
        return Ok(());
    };
    let worker = write.token.client;
    match audit.highest {
        Some(highest) if highest.fence > fence => {
            let (storage, late) = (cluster.name(id), cluster.name(worker));
            let reason = format!(
                "{storage} accepted a stale write from {late}: fencing token {fence}, after token {} from {}",
                highest.fence,
                cluster.name(highest.worker)
            );
            return cluster.violation_since(reason, Some(highest.record));
        }
        Some(highest) if highest.fence == fence => {}
        _ => audit.highest = Some(AcceptedWrite { fence, worker, record: cluster.record }),
    }
    Ok(())
}

/// Whether two writes were accepted, or one with another fencing token has arrived after the first.
fn has_second_write(params: &RedisLock, _: &Audit, cluster: &Cluster, _: NodeId) -> bool {
    let last = last_stored(params, cluster);
    cluster.disk(params.storage()).storage.writes.count > 1
        || matches!(cluster.message(), Some((_, Message::Write(_, fence, _))) if last > 0 && *fence != last)
}

/// Fails if a lock that has not expired is gone after the request of another attempt.
fn own_release(_: &RedisLock, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let before = audit.locks.remove(&id);
    if let Some(lock) = lock(cluster, id) {
        let set_in = match before {
            Some((earlier, record)) if earlier.holder == lock.holder => record,
            _ => cluster.record,
        };
        audit.locks.insert(id, (lock, set_in));
        return Ok(());
    }
    match (cluster.message(), before) {
        (Some((_, Message::Release(by) | Message::Delete(by))), Some((held, record)))
            if held.holder != *by && !held.is_over(cluster.clock(id)) =>
        {
            let (by, holder) = (cluster.name(by.client), cluster.name(held.holder.client));
            let reason = if by == holder {
                format!("a late release of {by} has deleted its next lock")
            } else {
                format!("{by} has deleted the lock of {holder}")
            };
            cluster.violation_since(reason, Some(record))
        }
        _ => Ok(()),
    }
}

fn one_at_a_time(_: &RedisLock, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    audit.holders.at_most_one(cluster, id, "believe they hold the lock")
}

/// The locks that no watchdog renews, each with its fencing token.
fn unrenewed_locks(params: &RedisLock, _: &Audit, cluster: &Cluster) -> Vec<(Token, Fence)> {
    let is_renewed = |token: Token| {
        let holds = |worker: &Worker| worker.token == token && worker.stage.is_inside();
        params.renew > Duration::ZERO && worker(cluster, token.client).is_some_and(holds)
    };
    let masters = cluster.ids().filter_map(|id| master(cluster, id));
    let held = masters.filter_map(|master| Some((master.data.lock?.holder, master.data.fence)));
    collect(held.filter(|(token, _)| !is_renewed(*token)))
}

fn not_freed(_: &RedisLock, cluster: &Cluster, (holder, _): (Token, Fence)) -> String {
    format!("the lock of {} is neither released nor expired", cluster.name(holder.client))
}

fn freed_within(params: &RedisLock) -> Duration {
    params.ttl + secs(1)
}

/// How much longer than a TTL a lock lasts, because a clock was set back. A replica counts too: it may take over with a
/// lock that expires by the clock of the old master.
fn overhang(params: &RedisLock, cluster: &Cluster) -> Duration {
    let overhang =
        |id| Some(server(cluster, id)?.data.lock?.overhang(cluster.clock(id), params.ttl));
    cluster.ids().filter_map(overhang).max().unwrap_or(Duration::ZERO)
}

/// The number of stored increments, if the next is overdue: a worker is busy, or has held the lock without storing one.
fn unstored(params: &RedisLock, _: &Audit, cluster: &Cluster) -> Option<u32> {
    let stored = last_stored(params, cluster);
    let is_overdue = cluster.ids().filter_map(|id| worker(cluster, id)).any(|worker| {
        worker.stage != Stage::Resting || worker.waiting_since.is_some() || worker.granted > stored
    });
    is_overdue.then(|| cluster.disk(params.storage()).storage.writes.count)
}

fn not_stored(params: &RedisLock, cluster: &Cluster, stored: u32) -> String {
    let name = cluster.name(params.storage());
    match stored {
        0 => format!("{name} has stored no increment"),
        _ => format!("{name} has stored nothing since increment {stored}"),
    }
}

/// After a failover, the lock of a failed worker has to expire, and one whose grant was lost. A worker that
/// was rejected rests before it tries again.
fn stored_within(params: &RedisLock) -> Duration {
    let (_, longest_rest) = params.rest;
    let attempt = params.retry + params.work + params.request_timeout * 4;
    params.failover * params.replicas.into() + params.ttl * 2 + longest_rest + attempt * 2 + secs(1)
}

/// Assumes that a grant arrives in time and a lock outlasts the work, or each worker can be fenced off by the next.
fn outlasts_the_work(params: &RedisLock, network: Network) -> Result<(), String> {
    network.outlasts("request_timeout", params.request_timeout, 1)?;
    let round_trip = network.round_trip();
    match params.renew {
        _ if params.workers == 1 => Ok(()),
        renew if renew > Duration::ZERO && renew < params.work => {
            longer("ttl", params.ttl, "renew plus a round trip", renew + round_trip)
        }
        _ => {
            longer("ttl", params.ttl, "the work and two round trips", params.work + round_trip * 2)
        }
    }
}

/// Whether the only faults are crashes, and they have spared a server, the storage and a worker.
fn can_increment(params: &RedisLock, _: &Audit, cluster: &Cluster) -> bool {
    cluster.has_only_crashes()
        && cluster.ids().any(|id| server(cluster, id).is_some())
        && cluster.node(params.storage()).is_some()
        && cluster.ids().any(|id| worker(cluster, id).is_some())
}

// The state of the running nodes, for the checks and the figure.

pub(super) fn worker<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Worker> {
    let Node::Worker(worker) = cluster.node(id)? else { return None };
    Some(worker)
}

fn server<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Server> {
    let Node::Server(server) = cluster.node(id)? else { return None };
    Some(server)
}

pub(super) fn master<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Server> {
    server(cluster, id).filter(|server| server.state != State::Replica)
}

pub(super) fn lock(cluster: &Cluster, id: NodeId) -> Option<Lease<Token>> {
    master(cluster, id)?.data.lock
}

/// The fencing token of the last write that is stored; 0 if there is none.
fn last_stored(params: &RedisLock, cluster: &Cluster) -> Fence {
    cluster.disk(params.storage()).storage.writes.latest.last().map_or(0, |(fence, _)| *fence)
}
