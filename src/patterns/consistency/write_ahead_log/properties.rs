//! The properties: acknowledged writes survive, recovery reads no garbage, and writes get acknowledged. One disk
//! cannot guarantee that a write survives a bit flip.

use super::protocol::files::{Files, Table};
use super::protocol::store::Store;
use super::{Cluster, Kind, Message, Node, Pending, State, THE_STORE, Write, WriteAheadLog};
use common::disk::Damage;
use common::unhashed::Unhashed;
use kernel::blocks::Blocks;
use kernel::history::Key;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

/// The highest rate of failed fsyncs at which progress is expected.
const ERRORS_MAX: Ppm = percent(5);

properties! {
    pub(super) const PROPERTIES: [Property<WriteAheadLog>];

    /// Durability: acknowledged writes survive power failures and I/O errors
    "durable" from "PostgreSQL manual: Reliability and the Write-Ahead Log": always(durable)
        .exercised_when(|_, audit, cluster, _| {
            has_recovered(audit, cluster) && !audit.acknowledged.is_empty()
        })
        .until_then("the store has not recovered after an acknowledged write")
        .lost_if(is_unrecoverable);

    /// Recovery reads no garbage: the store holds only values that clients have written
    "no-garbage" from "PostgreSQL manual: Reliability and the Write-Ahead Log": always(no_garbage)
        .exercised_when(|_, audit, cluster, _| has_recovered(audit, cluster))
        .until_then("the store has not recovered");

    /// Every write is acknowledged, unless a bit flip keeps the store from starting
    "writes-acknowledged" from "PostgreSQL manual: Reliability and the Write-Ahead Log":
        each(outstanding: unacknowledged, sentence: awaited, within: within, backlog: backlog)
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::Ack)).until_then("no write has been acknowledged")
        .assumes(has_few_errors)
        .also_under_faults_if(|params, audit, cluster| {
            let waiting = unacknowledged(params, audit, cluster);
            waiting.iter().all(|(client, _)| cluster.are_connected(THE_STORE, *client))
        });

    /// The store survives a bit flip in its log
    "survives-bit-flip" from "Alagappan et al. 2018": always(survives_bit_flip)
        .exercised_when(|_, audit, cluster, _| {
            has_recovered(audit, cluster) && !audit.unreadable.is_empty()
        })
        .until_then("no recovery has read a flipped bit"),
        limitation "a checksum detects damage, but one disk has no second copy to repair it from";
}

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// The value that a client has sent for each write, by its number from 1.
    sent: Blocks<u32>,
    /// For each key, the latest write whose acknowledgement a client has received.
    acknowledged: VecMap<Key, Acknowledged>,
    /// The writes that a recovery could not replay because of a bit flip: the first number, and the last.
    unreadable: VecMap<u32, u32>,
    /// Whether a recovery has begun.
    has_restarted: bool,
    /// The request that each client waits for.
    waiting: Unhashed<VecMap<NodeId, Begun>>,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Acknowledged {
    write: Write,
    /// The event in which the client received the acknowledgement.
    record: RecordId,
}

#[derive(Clone, Copy, Debug)]
struct Begun {
    request: Pending,
    /// How many writes the store had numbered before.
    after: u32,
}

impl Audit {
    pub(super) fn observe(&mut self, _: &WriteAheadLog, cluster: &Cluster, id: NodeId) {
        let files = files(cluster);
        match cluster.message() {
            Some((_, Message::Put(.., value))) if files.writes > 0 => {
                // A wiped disk numbers its writes from 1 again. A duplicate gets no number.
                self.sent.truncate(self.sent.len().min(files.writes as usize));
                if self.sent.len() < files.writes as usize {
                    self.sent.push(*value);
                }
            }
            Some((_, &Message::Ack(_, write))) => {
                let latest = self.acknowledged.get(&write.key);
                if latest.is_none_or(|latest| latest.write.number < write.number) {
                    self.acknowledged
                        .insert(write.key, Acknowledged { write, record: cluster.record });
                }
            }
            _ if files.writes == 0 => self.sent.truncate(0),
            _ => {}
        }

        if id == THE_STORE && store(cluster).is_some_and(|store| store.state == State::Recovering) {
            self.has_restarted = true;
            if let Some(position) = files.log.first(Damage::Flipped) {
                let first = files.records[(position - files.base - 1) as usize].write.number;
                self.unreadable.insert(first, files.writes);
            }
        }
    }

    /// Tracks which request a client waits for, and returns the one that this event has ended.
    fn ended_request(&mut self, cluster: &Cluster, id: NodeId) -> Option<Begun> {
        let waiting = &mut self.waiting.0;
        let writes = files(cluster).writes;
        // A store that has lost its disk numbers its writes from 1 again.
        if writes == 0 {
            for client in cluster.ids() {
                if let Some(begun) = waiting.get_mut(&client) {
                    begun.after = 0;
                }
            }
        }

        let Node::Client(client) = cluster.node(id)? else { return None };
        let known = waiting.get(&id).map(|begun| begun.request.operation);
        match client.waiting() {
            Some(request) if known == Some(request.operation) => None,
            Some(&request) => waiting.insert(id, Begun { request, after: writes }),
            None => waiting.remove(&id),
        }
    }

    /// Whether a bit flip has kept a recovery from replaying this write.
    fn is_unreadable(&self, write: Write) -> bool {
        self.unreadable.iter().any(|(first, last)| (*first..=*last).contains(&write.number))
    }

    /// Fails if an acknowledged write is lost. `place` says where it is missing.
    fn none_lost(
        &self,
        cluster: &Cluster,
        place: &str,
        is_lost: impl Fn(Write) -> bool,
    ) -> Verdict {
        let lost = self.acknowledged.iter().find(|(_, latest)| is_lost(latest.write));
        let Some((_, Acknowledged { write, record })) = lost else { return Ok(()) };
        let name = cluster.name(THE_STORE);
        let reason = format!("{name} acknowledged {write}, and does not have it {place}");
        cluster.violation_since(reason, Some(*record))
    }
}

/// Losses to bit flips have their own property.
fn durable(_: &WriteAheadLog, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    // A client that has lost its disk reuses serial numbers, so the store may take its write for a retry.
    if let Some(Begun { request, after }) = audit.ended_request(cluster, id)
        && let Pending { key, value: Some(value), .. } = request
        && let Some((_, Message::Ack(_, write))) = cluster.message()
        && (write.number <= after || (write.key, write.value) != (key, value))
    {
        let [store, client] = [THE_STORE, id].map(|node| cluster.name(node));
        return cluster.violation(format!(
            "{client} believes {key}={value} is stored, but {store} acknowledged an earlier write with the same serial number"
        ));
    }
    let is_lost = |write| lacks(cluster, write) && !audit.is_unreadable(write);
    audit.none_lost(cluster, "after its recovery", is_lost)
}

/// Finds an acknowledged write that no recovery will restore, so that a store which stays down cannot hide it.
fn is_unrecoverable(
    params: &WriteAheadLog,
    audit: &mut Audit,
    cluster: &Cluster,
    _: NodeId,
) -> Verdict {
    match left_on_disk(params, cluster) {
        Some(table) if audit.unreadable.is_empty() => {
            audit.none_lost(cluster, "on its disk", |write| is_missing(&table, write))
        }
        _ => Ok(()),
    }
}

fn survives_bit_flip(
    _: &WriteAheadLog,
    audit: &mut Audit,
    cluster: &Cluster,
    _: NodeId,
) -> Verdict {
    if is_stopped_by_flip(cluster) {
        let name = cluster.name(THE_STORE);
        return cluster.violation(format!("{name} cannot start, because its log is corrupt"));
    }
    let is_lost = |write| lacks(cluster, write) && audit.is_unreadable(write);
    audit.none_lost(cluster, "after its recovery", is_lost)
}

fn no_garbage(_: &WriteAheadLog, audit: &mut Audit, cluster: &Cluster, _: NodeId) -> Verdict {
    let Some(store) = store(cluster) else { return Ok(()) };
    let garbage = store.table.iter().find_map(|(_, write)| {
        let sent = audit.sent.get(write.number as usize - 1)?;
        (*sent != write.value).then_some((write, sent))
    });
    cluster.violation_if(garbage, |(write, sent)| {
        let name = cluster.name(THE_STORE);
        format!("{name} holds {write}, but the client wrote {}={sent}", write.key)
    })
}

/// The clients that wait, each with the number of its request.
fn unacknowledged(_: &WriteAheadLog, _: &Audit, cluster: &Cluster) -> Vec<(NodeId, u32)> {
    if is_stopped_by_flip(cluster) {
        return Vec::new();
    }
    let clients = cluster.ids().filter(|id| request(cluster, *id).is_some());
    collect(clients.map(|id| (id, cluster.disk(id).serial)))
}

fn awaited(_: &WriteAheadLog, cluster: &Cluster, (id, _): (NodeId, u32)) -> String {
    let client = cluster.name(id);
    if request(cluster, id).is_some_and(|pending| pending.value.is_none()) {
        return format!("the read of {client} has no response");
    }
    let name = cluster.name(THE_STORE);
    match files(cluster).drive.stall {
        Some(_) => {
            format!("{client} waits for its acknowledgement, and the disk of {name} is stalled")
        }
        None => format!("{client} waits for its acknowledgement from {name}"),
    }
}

fn has_few_errors(params: &WriteAheadLog, _: Network) -> Result<(), String> {
    if params.fsync_errors > ERRORS_MAX {
        return Err(format!("more than {ERRORS_MAX} of all fsyncs fail"));
    }
    Ok(())
}

/// Without group commit, a write waits for an fsync of every client. It may have to do that again after an error.
fn within(params: &WriteAheadLog) -> Duration {
    (params.fsync * (u64::from(params.clients) + 2) + params.request_timeout) * 2 + secs(1)
}

/// Time for a stall, a recovery, further recoveries after failed fsyncs, a long queue, and lost messages.
fn backlog(params: &WriteAheadLog, cluster: &Cluster) -> Duration {
    let files = files(cluster);
    let queued = store(cluster).map_or(0, |store| store.waiting.len());
    let restarts = if params.fsync_errors.0 > 0 { 4 + 2 * u64::from(params.clients) } else { 0 };
    files.drive.stall.unwrap_or_default()
        + files.recovery_time()
        + (files.recovery_time() + within(params)) * restarts
        + params.fsync * queued as u64
        + params.request_timeout * cluster.network().retries(2)
}

pub(super) fn store<'a>(cluster: &'a Cluster) -> Option<&'a Store> {
    let Node::Store(store) = cluster.node(THE_STORE)? else { return None };
    Some(store)
}

pub(super) fn files<'a>(cluster: &'a Cluster) -> &'a Files {
    &cluster.disk(THE_STORE).files
}

fn request<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Pending> {
    let Node::Client(client) = cluster.node(id)? else { return None };
    client.waiting()
}

/// The store, if it has loaded all that it could.
fn recovered<'a>(cluster: &'a Cluster) -> Option<&'a Store> {
    store(cluster).filter(|store| store.state != State::Recovering)
}

fn has_recovered(audit: &Audit, cluster: &Cluster) -> bool {
    audit.has_restarted && recovered(cluster).is_some()
}

pub(super) fn lacks(cluster: &Cluster, write: Write) -> bool {
    recovered(cluster).is_some_and(|store| is_missing(&store.table, write))
}

/// Whether a table has neither this write nor a later one of its key.
pub(super) fn is_missing(table: &Table, write: Write) -> bool {
    table.get(&write.key).is_none_or(|held| held.number < write.number)
}

/// What a recovery will restore, if the store is down and no bit has flipped.
pub(super) fn left_on_disk(params: &WriteAheadLog, cluster: &Cluster) -> Option<Table> {
    let files = files(cluster);
    if store(cluster).is_some() || files.log.first(Damage::Flipped).is_some() {
        return None;
    }
    files.after_power_failure().recoverable(params.checksums)
}

fn is_stopped_by_flip(cluster: &Cluster) -> bool {
    store(cluster).is_some_and(|store| store.state == State::Corrupt)
        && files(cluster).log.first(Damage::Flipped).is_some()
}
