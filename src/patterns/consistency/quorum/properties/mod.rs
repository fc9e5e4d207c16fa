//! What quorum replication guarantees. Version vectors show exactly which writes a read has seen, so the audit compares
//! each response with what clients had been told before its request began.

pub(super) mod deletes;

use super::ReadRepair;
use super::client::{Answered, Client, Waiting};
use super::versions::{Siblings, Version};
use super::*;
use common::unhashed::Unhashed;
use deletes::Deletes;
use kernel::ids::{OpId, RecordId};
use kernel::vec_map::VecMap;
use pattern::loss::under_way;

/// The index of "reaches-replicas" in `ALL`.
pub(super) const REACHES_REPLICAS: usize = 2;
/// How many writes at the end of a backlog the audit examines after each write.
const RECENT_WRITES: usize = 8;
const NO_READ_AFTER_WRITE: &str = "no read has followed an acknowledged write";
const NO_READ_AFTER_READ: &str = "no read has followed another that returned a value";

properties! {
    pub const ALL: [Property<Quorum>];

    /// Quorum overlap: a read returns every acknowledged write, or a newer one
    "reads-see-writes" from "DeCandia et al. 2007, 4.5; Gifford 1979: R + W > N": always(sees_writes)
        .only_if("only with quorums=strict", |params| params.quorums == Quorums::Strict)
        .exercised_when(|_, audit, _, _| audit.has_read_after_write).until_then(NO_READ_AFTER_WRITE)
        .assumes(overlapping);

    /// No lost writes: a version is replaced only by one whose writer had seen it
    "keeps-siblings" from "DeCandia et al. 2007, 4.4: data versioning": always(keeps_siblings)
        .exercised_when(|_, audit, _, _| audit.has_second_version)
        .until_then("no replica has had two versions of a key");

    /// Every acknowledged write reaches all replicas of its key
    "reaches-replicas" from "DeCandia et al. 2007, 4.6: hinted handoff":
        each(outstanding: lacking, sentence: awaited_copy, within: hand_off_time)
        .exercised_when(|_, audit, _, _| !audit.written.is_empty()).until_then("no write has been acknowledged")
        .lost_if(has_no_copy);

    /// Every request gets a response
    "answered" from "DeCandia et al. 2007, 2.3: always writeable":
        each(outstanding: unanswered, sentence: awaited_response, within: response_time)
        .also_under_faults_if(quorums_are_reachable);

    /// Even with sloppy quorums, a read returns every acknowledged write
    "sloppy-reads-see-writes" from "DeCandia et al. 2007, 4.6": always(sees_writes)
        .only_if("only with quorums=sloppy", |params| params.quorums == Quorums::Sloppy)
        .exercised_when(|_, audit, _, _| audit.has_read_after_write).until_then(NO_READ_AFTER_WRITE),
        limitation "sloppy quorums do not ensure that a read and a write have a node in common";

    /// Linearizable reads: no read returns an older version than an earlier read did
    "reads-see-reads" from "Herlihy and Wing 1990; Attiya, Bar-Noy and Dolev 1995": always(sees_reads)
        .only_if("only with read_repair=background", |params| params.read_repair == ReadRepair::Background)
        .exercised_when(|_, audit, _, _| audit.has_read_after_read).until_then(NO_READ_AFTER_READ),
        limitation "quorums are not linearizable: a read responds without first writing its result back to a quorum";

    /// Monotonic quorum reads: no read returns an older version than an earlier read did
    "monotonic-reads" from "Attiya, Bar-Noy and Dolev 1995; ScyllaDB issue 3696": always(sees_reads)
        .only_if("only with read_repair=blocking", |params| params.read_repair == ReadRepair::Blocking)
        .exercised_when(|_, audit, _, _| audit.has_read_after_read).until_then(NO_READ_AFTER_READ)
        .assumes(overlapping);

    /// No resurrection: a deleted value does not come back after its tombstone is dropped
    "stays-deleted" from "ScyllaDB issue 3560": always(stays_deleted)
        .only_if("only with a gc_grace above 0ms", |params| params.gc_grace > Duration::ZERO)
        .exercised_when(|_, audit, _, _| audit.deletes.has_purged()).until_then("no tombstone has been dropped")
        .assumes(|params, network| network.outlasts("gc_grace", params.gc_grace, 4));
}

/// What the checks remember.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// The latest writes to each key that were acknowledged.
    written: VecMap<Key, Vec<Witnessed>>,
    /// The latest versions of each key that reads have returned.
    read: VecMap<Key, Vec<Witnessed>>,
    /// The acknowledged writes, until all replicas have them and they are replaced.
    spreading: Vec<(Key, Version)>,
    /// The open request of each client.
    requests: VecMap<NodeId, Precedents>,
    /// What each node stored after its last event.
    stored: VecMap<(NodeId, Key), Siblings>,
    /// An acknowledged write that a read has missed.
    missed_write: Missed,
    /// A version that a read has missed, although an earlier read returned it.
    missed_read: Missed,
    /// An acknowledged write that a replica has dropped on arrival.
    dropped: Option<ValueAt>,
    pub(super) deletes: Deletes,
    has_read_after_write: bool,
    has_read_after_read: bool,
    has_second_version: bool,
}

type Missed = Option<(Key, Witnessed)>;

/// A version that a client has received a response about.
#[derive(Clone, Debug, Hash)]
struct Witnessed {
    version: Version,
    client: NodeId,
    record: Unhashed<RecordId>,
}

/// What was written to the key of a request, and read from it, before the request began.
#[derive(Clone, Debug, Hash)]
struct Precedents {
    id: OpId,
    written: Vec<Witnessed>,
    read: Vec<Witnessed>,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct ValueAt {
    pub(super) node: NodeId,
    pub(super) key: Key,
    pub(super) value: u32,
}

impl Audit {
    pub(super) fn observe(&mut self, params: &Quorum, cluster: &Cluster, id: NodeId) {
        // The replicas have the first ids, and the clients the rest.
        if id.0 < params.nodes {
            return self.deletes.observe(params, cluster, id);
        }
        let Some(client) = client(cluster, id) else { return };
        let open = self.requests.get(&id).map(|request| request.id);

        // One event can end a request and begin the next.
        if let Some(answered) = client.last.as_ref().filter(|last| Some(last.id) == open) {
            self.on_response(params, cluster, id, answered);
        }
        if let Some(waiting) = client.requests.waiting().filter(|next| Some(next.id) != open) {
            let key = waiting.op.key();
            let written = self.written.get(&key).cloned().unwrap_or_default();
            let read = self.read.get(&key).cloned().unwrap_or_default();
            self.requests.insert(id, Precedents { id: waiting.id, written, read });
        }
    }

    fn on_response(&mut self, params: &Quorum, cluster: &Cluster, id: NodeId, last: &Answered) {
        let Some(before) = self.requests.remove(&id) else { return };
        let key = last.op.key();
        let record = Unhashed(cluster.record);
        let witnessed = |version| Witnessed { version, client: id, record };

        if let Op::Put(_, version) = &last.op {
            // A replica has dropped the write on arrival if it treats it as replaced by one that had not seen it. A
            // write that ended before this one began cannot have seen it, whatever its vector says.
            let is_shadowed = before.written.iter().any(|earlier| earlier.version.covers(version));
            let dropper = params.owners(key).find(|id| {
                let copy = stored(cluster, *id, key);
                copy.has(version, params) && (is_shadowed || !copy.vector().covers(&version.vector))
            });
            self.dropped = dropper.map(|node| ValueAt { node, key, value: version.value });

            remember(&mut self.written, key, witnessed(version.clone()));
            self.forget_spread_writes(params, cluster);
            self.spreading.push((key, version.clone()));
        } else {
            self.has_read_after_write |= !before.written.is_empty();
            self.has_read_after_read |= !before.read.is_empty();
            let found = &last.found;
            let missed = |due: &Witnessed| self.deletes.misses(params, key, found, &due.version);
            self.missed_write = before.written.into_iter().find(missed).map(|due| (key, due));
            self.missed_read = before.read.into_iter().find(missed).map(|due| (key, due));
            found.0.iter().for_each(|new| remember(&mut self.read, key, witnessed(new.clone())));
        }
    }

    /// A write stays while it is among the latest of its key, or a replica still needs it.
    fn forget_spread_writes(&mut self, params: &Quorum, cluster: &Cluster) {
        let is_latest = |(key, write): &(Key, Version)| {
            self.written.get(key).into_iter().flatten().any(|latest| latest.version == *write)
        };
        let is_needed = |(key, write): &(Key, Version)| {
            !lacks(params, cluster, *key, write).is_empty() && !self.deletes.is_purged(*key, write)
        };

        // A backlog drains from its oldest write. Until that has arrived, looking at all of it would be in vain.
        let has_backlog =
            self.spreading.iter().find(|write| !is_latest(write)).is_some_and(is_needed);
        let first =
            if has_backlog { self.spreading.len().saturating_sub(RECENT_WRITES) } else { 0 };
        let mut examined = self.spreading.split_off(first);
        examined.retain(|write| is_latest(write) || is_needed(write));
        self.spreading.append(&mut examined);
    }
}

/// Adds a version to the latest ones of a key. It goes by version vectors even if the protocol does not.
fn remember(latest: &mut VecMap<Key, Vec<Witnessed>>, key: Key, new: Witnessed) {
    let latest = latest.get_or_insert_with(key, Vec::new);
    if !latest.iter().any(|known| known.version.covers(&new.version)) {
        latest.retain(|known| !new.version.covers(&known.version));
        latest.push(new);
    }
}

fn client<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Client> {
    let Node::Client(client) = cluster.node(id)? else { return None };
    Some(client)
}

pub(super) fn waiting<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Waiting> {
    client(cluster, id)?.requests.waiting()
}

pub(super) fn stored<'a>(cluster: &'a Cluster, id: NodeId, key: Key) -> &'a Siblings {
    const NONE: &Siblings = &Siblings(Vec::new());
    cluster.disk(id).versions.get(&key).unwrap_or(NONE)
}

/// Quorums that a user has made too small excuse a stale read. Switching off the safeguard `overlap` does not.
fn overlapping(params: &Quorum, _: Network) -> Result<(), String> {
    let Quorum { read_quorum, write_quorum, replicas, .. } = params;
    if read_quorum + write_quorum > *replicas || !params.overlap {
        return Ok(());
    }
    Err(format!(
        "read_quorum={read_quorum} plus write_quorum={write_quorum} is not more than replicas={replicas}, so the quorums need not overlap"
    ))
}

fn sees_writes(_: &Quorum, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    stale_read(cluster, id, &audit.missed_write, "had written")
}

fn sees_reads(_: &Quorum, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    stale_read(cluster, id, &audit.missed_read, "had read")
}

fn stale_read(cluster: &Cluster, id: NodeId, missed: &Missed, verb: &str) -> Verdict {
    let Some((key, Witnessed { version, client: witness, record })) = missed else { return Ok(()) };
    let last = client(cluster, id).and_then(|reader| reader.last.as_ref());
    let values = last.map(|read| read.found.live()).unwrap_or_default();
    let found = if values.0.is_empty() { "nothing".into() } else { format!("{key}={values}") };
    blame_sender(cluster);
    let (reader, witness) = (cluster.name(id), cluster.name(*witness));
    let reason =
        format!("stale read: {reader} reads {found} after {witness} {verb} {}", version.of(*key));
    cluster.violation_since(reason, Some(record.0))
}

fn stays_deleted(_: &Quorum, audit: &mut Audit, cluster: &Cluster, _: NodeId) -> Verdict {
    let Some(ValueAt { node, key, value }) = audit.deletes.resurrected else { return Ok(()) };
    let name = cluster.name(node);
    let reason = format!("{name} stores {key}={value} again, although it was deleted");
    cluster.violation_since(reason, audit.deletes.resurrected_after.0)
}

/// A version may leave a node only if one of its current versions, or a dropped tombstone, covers it.
fn keeps_siblings(_: &Quorum, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let versions = &cluster.disk(id).versions;
    // What is lost with a disk is not replaced: other properties report that.
    if versions.is_empty() {
        audit.stored.retain(|(node, _), _| *node != id);
    }
    let mut lost = audit.dropped;
    for (key, now) in versions.iter() {
        let before = audit.stored.get_or_insert_with((id, *key), Siblings::default);
        if before != now {
            let mut covered = audit.deletes.purged(*key).cloned().unwrap_or_default();
            covered.merge(&now.vector());
            let gone = before.0.iter().find(|old| !covered.covers(&old.vector));
            lost = lost.or(gone.map(|old| ValueAt { node: id, key: *key, value: old.value }));
            audit.has_second_version |= !before.0.is_empty();
            *before = now.clone();
        }
    }
    cluster.violation_if(lost, |ValueAt { node, key, value }| {
        let name = cluster.name(node);
        format!("{key}={value} is lost at {name}: another write wins, although its client had not seen {key}={value}")
    })
}

/// The replicas that lack a version.
fn lacks(params: &Quorum, cluster: &Cluster, key: Key, version: &Version) -> Vec<NodeId> {
    collect(params.owners(key).filter(|id| !stored(cluster, *id, key).has(version, params)))
}

/// A replica, and an acknowledged write that it lacks.
type Lack = (NodeId, Key, Version);

fn lacking(params: &Quorum, audit: &Audit, cluster: &Cluster) -> Vec<Lack> {
    let kept = audit.spreading.iter().filter(|(key, write)| !audit.deletes.is_purged(*key, write));
    collect(kept.flat_map(|(key, write)| {
        lacks(params, cluster, *key, write).into_iter().map(|id| (id, *key, write.clone()))
    }))
}

fn awaited_copy(_: &Quorum, cluster: &Cluster, (id, key, version): Lack) -> String {
    format!("{} lacks {}", cluster.name(id), version.of(key))
}

/// Finds an acknowledged write that is on no disk, with no coordinator and in no message.
fn has_no_copy(params: &Quorum, audit: &mut Audit, cluster: &Cluster, _: NodeId) -> Verdict {
    if under_way(cluster).next().is_some() {
        return Ok(());
    }
    // Once a tombstone is dropped, a key may rightly be gone.
    let kept = audit.written.iter().filter(|(key, _)| audit.deletes.purged(*key).is_none());
    for &(key, ref writes) in kept {
        let copies = copies(cluster, key);
        if let Some(lost) = writes.iter().find(|write| !copies.has(&write.version, params)) {
            params.owners(key).for_each(|id| cluster.blame(id));
            let write = lost.version.of(key);
            let reason = format!("{write} was acknowledged, but no node has it any more");
            return cluster.violation_since(reason, Some(lost.record.0));
        }
    }
    Ok(())
}

/// All versions of a key in the nodes' data, hints and requests, even if one replaces another.
pub(super) fn copies(cluster: &Cluster, key: Key) -> Siblings {
    let mut copies = Vec::new();
    for id in cluster.ids() {
        copies.extend_from_slice(&stored(cluster, id, key).0);
        copies.extend(cluster.disk(id).hints_of(key).flat_map(|(_, hint)| hint.0.clone()));
        if let Some(Node::Replica(replica)) = cluster.node(id) {
            let requests = replica.requests.iter().filter(|request| request.op.key() == key);
            copies.extend(requests.flat_map(|request| request.carried().0));
        }
    }
    Siblings(copies)
}

/// A hint may be handed on once, and one attempt may have been made just before a repair.
fn hand_off_time(params: &Quorum) -> Duration {
    params.hand_off_every * 3 + secs(1)
}

/// The requests that wait for a response.
fn unanswered(_: &Quorum, _: &Audit, cluster: &Cluster) -> Vec<(NodeId, OpId, Op)> {
    collect(cluster.ids().filter_map(|id| {
        let waiting = waiting(cluster, id)?;
        Some((id, waiting.id, waiting.op.clone()))
    }))
}

fn awaited_response(_: &Quorum, cluster: &Cluster, (id, _, op): (NodeId, OpId, Op)) -> String {
    format!("{} waits for the response to {}", cluster.name(id), op.in_words())
}

/// A client may have to ask every node, and a coordinator every stand-in.
fn response_time(params: &Quorum) -> Duration {
    (params.request_timeout + params.answer_timeout) * (params.nodes + 1).into() + secs(1)
}

/// Whether each waiting client is connected with a node that is connected with a quorum.
fn quorums_are_reachable(params: &Quorum, _: &Audit, cluster: &Cluster) -> bool {
    // A client that moves on before its coordinator asks other nodes gets no help from them.
    let waits = params.request_timeout > params.answer_timeout;
    let has_stand_ins = params.quorums == Quorums::Sloppy && waits;
    let usable = usize::from(if has_stand_ins { params.nodes } else { params.replicas });
    // Blocking read repair also needs a write quorum.
    let blocks = params.read_repair == ReadRepair::Blocking;
    let needed = |op| params.quorum(op).max(if blocks { params.write_quorum.into() } else { 0 });
    cluster.ids().all(|id| {
        let Some(waiting) = waiting(cluster, id) else { return true };
        (0..params.nodes).map(NodeId).any(|coordinator| {
            let nodes = params.ring(waiting.op.key()).take(usable);
            let reached = nodes.filter(|node| cluster.are_connected(coordinator, *node));
            cluster.are_connected(id, coordinator) && reached.count() >= needed(&waiting.op)
        })
    })
}
