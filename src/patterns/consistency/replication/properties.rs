//! The properties of replication: acknowledged writes survive failovers, and writes are acknowledged. Asynchronous
//! replication gives up the first, and synchronous replication the second while a replica is down.

use super::client::Pending;
use super::log::Write;
use super::{Edition, Mode, Node, Replication, THE_MANAGER};
use common::allowance::{fails_over, is_stopped};
use common::unhashed::Unhashed;
use kernel::history::Key;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

/// A write that its client knows to have succeeded.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Acknowledged {
    write: Write,
    index: u32,
    record: RecordId,
    /// Whether its client had used the number before it lost its disk. No log stores a number twice.
    is_reused: Unhashed<bool>,
}

impl Acknowledged {
    fn name(&self) -> String {
        format!(
            "write “{}”{}",
            self.write,
            if self.is_reused.0 { " (a reused number)" } else { "" }
        )
    }
}

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    pub(super) acknowledged: Vec<Acknowledged>,
    /// For each client, the number of its latest acknowledged write.
    latest: [u32; 4],
    /// The highest such number, which differs after the loss of its disk.
    highest: Unhashed<[u32; 4]>,
    pub(super) primary: Primary,
    /// The first acknowledged write that the primary lacks.
    lost: Option<Acknowledged>,
    /// The unfinished read of each client.
    reads: VecMap<NodeId, Read>,
    /// Whether a read has finished that had to see a write.
    has_read_after_write: bool,
    /// The first client whose read missed a write, and that write.
    stale: Option<(NodeId, Acknowledged)>,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Read {
    serial: u32,
    key: Key,
    /// How many writes were acknowledged when it began.
    after: usize,
}

/// The server that has become the primary of the latest epoch.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Primary {
    pub(super) id: NodeId,
    pub(super) epoch: u32,
    length: u32,
}

impl Default for Primary {
    fn default() -> Primary {
        Primary { id: super::FIRST_PRIMARY, epoch: 1, length: 0 }
    }
}

impl Primary {
    /// Looks at a node. Returns whether writes may be gone: it is a new primary, or the primary's log has shrunk.
    pub(super) fn observe(&mut self, cluster: &Cluster<impl Edition>, id: NodeId) -> bool {
        let disk = &cluster.disk(id).server;
        let (epoch, length) = (disk.config.epoch, disk.length());
        if disk.config.primary() == Some(id) && epoch > self.epoch {
            *self = Primary { id, epoch, length };
            return true;
        }
        id == self.id && length < std::mem::replace(&mut self.length, length)
    }

    pub(super) fn lacks(self, cluster: &Cluster<impl Edition>, write: Write, index: u32) -> bool {
        !write.is_in(&cluster.disk(self.id).server.log, index)
    }
}

impl Audit {
    pub(super) fn observe(
        &mut self,
        rules: &Replication,
        cluster: &Cluster<impl Edition>,
        id: NodeId,
    ) {
        let checked = if self.primary.observe(cluster, id) { 0 } else { self.acknowledged.len() };
        self.observe_writes(rules, cluster, id);
        let is_lost = |due: &&Acknowledged| {
            due.is_reused.0 || self.primary.lacks(cluster, due.write, due.index)
        };
        self.lost =
            self.lost.or_else(|| self.acknowledged[checked..].iter().find(is_lost).copied());
        self.observe_reads(cluster, id);
    }

    fn observe_writes(&mut self, rules: &Replication, cluster: &Cluster<impl Edition>, id: NodeId) {
        let Some(Node::Client(_)) = cluster.node(id) else { return };
        let client = usize::from(rules.write(id, 0).client);
        let acknowledged = cluster.disk(id).client.acknowledged;
        let number = acknowledged.map_or(0, |(write, _)| write.number);
        let is_new = std::mem::replace(&mut self.latest[client], number) != number;
        let Some((write, index)) = acknowledged.filter(|_| is_new) else { return };

        let highest = &mut self.highest.0[client];
        let is_reused = Unhashed(
            number <= *highest && self.acknowledged.iter().any(|earlier| earlier.write == write),
        );
        *highest = number.max(*highest);
        self.acknowledged.push(Acknowledged { write, index, record: cluster.record, is_reused });
    }

    fn observe_reads(&mut self, cluster: &Cluster<impl Edition>, id: NodeId) {
        let disk = &cluster.disk(id).client;
        let (finished, seen) = &disk.seen;
        let earlier = self.reads.remove(&id);
        if let Some(read) = earlier.filter(|read| read.serial == *finished) {
            let before = self.acknowledged[..read.after].iter();
            for due in before.filter(|due| due.write.letter() == read.key.0) {
                self.has_read_after_write = true;
                if due.is_reused.0 || seen.binary_search(&due.write.number).is_err() {
                    self.stale.get_or_insert((id, *due));
                }
            }
        }

        if let Some(key) = request(cluster, id).and_then(|pending| pending.read) {
            let begun = Read { serial: disk.reads, key, after: self.acknowledged.len() };
            self.reads
                .insert(id, earlier.filter(|read| read.serial == disk.reads).unwrap_or(begun));
        }
    }

    /// About how many bytes it takes, together with the logs.
    pub(super) fn memory(&self, rules: &Replication, cluster: &Cluster<impl Edition>) -> u64 {
        let logs = rules.servers().map(|id| size_of_val(&cluster.disk(id).server.log[..]));
        (logs.sum::<usize>() + size_of_val(&self.acknowledged[..])) as u64
    }
}

common::edition_properties! {
    for Replication;

    /// Durability: every new primary has all acknowledged writes
    "acknowledged-stay" from "Kleppmann 2017, chapter 5: Handling Node Outages": always(none_lost)
        .only_if("only if the primary always waits for a replica", |it| !may_not_wait(it))
        .subject("no write was acknowledged, or there was no failover", has_failed_over);

    /// Every write is acknowledged
    "writes-finish" from "Kleppmann 2017, chapter 5: Handling Node Outages":
        each(waiting, not_acknowledged, within)
        .assumes(detects_only_failures)
        .despite(|it, _, cluster| has_only_stopped_servers(it, cluster) && has_enough_servers(it, cluster));

    /// Durability without waiting: every new primary has all acknowledged writes
    "async-durability" from "Kleppmann 2017, chapter 5: Synchronous Versus Asynchronous Replication":
        always(none_lost)
        .only_if("only with mode=async or a fallback timeout", may_not_wait)
        .subject("no write was acknowledged, or there was no failover", has_failed_over),
        limitation "a write can be acknowledged while only the primary has it";

    /// Availability: writes are acknowledged while a replica is down
    "sync-availability" from "Kleppmann 2017, chapter 5: Synchronous Versus Asynchronous Replication":
        each(waiting, not_acknowledged, within)
        .only_if("only if the primary waits for all replicas", |it| {
            it.mode == Mode::Sync || it.mode == Mode::SemiSync && it.acks == it.replicas && !may_not_wait(it)
        })
        .despite(|it, _, cluster| has_only_stopped_servers(it, cluster) || has_lost_a_replica(it, cluster)),
        limitation "the primary waits for every replica, even for one that has failed";

    /// No stale reads: a read sees every write that was acknowledged before it began
    "fresh-reads" from "Kleppmann 2017, chapter 5: Problems with Replication Lag": always(is_fresh)
        .subject("no read has followed a write", |_, audit, _, _| audit.has_read_after_write),
        limitation "a database responds from its own log, which may lag or belong to a deposed primary";
}

fn may_not_wait(edition: &impl Edition) -> bool {
    let it = edition.rules();
    it.mode == Mode::Async || it.fallback > Duration::ZERO
}

fn has_failed_over(_: &impl Edition, audit: &Audit, _: &Cluster<impl Edition>, _: NodeId) -> bool {
    audit.primary.epoch > 1 && !audit.acknowledged.is_empty()
}

fn none_lost(
    edition: &impl Edition,
    audit: &mut Audit,
    cluster: &Cluster<impl Edition>,
    _: NodeId,
) -> Verdict {
    let it = edition.rules();
    let Some(lost @ Acknowledged { write, record, .. }) = audit.lost else { return Ok(()) };
    let (client, primary) = (cluster.name(it.writer(write)), cluster.name(audit.primary.id));
    let reason = format!(
        "{} was acknowledged to {client}, but {primary}, the primary of epoch {}, does not have it",
        lost.name(),
        audit.primary.epoch
    );
    cluster.violation_since(reason, Some(record))
}

fn is_fresh(
    _: &impl Edition,
    audit: &mut Audit,
    cluster: &Cluster<impl Edition>,
    _: NodeId,
) -> Verdict {
    let Some((reader, missed)) = audit.stale else { return Ok(()) };
    blame_sender(cluster);
    let reason = format!(
        "stale read: {} does not see the acknowledged {}",
        cluster.name(reader),
        missed.name()
    );
    cluster.violation_since(reason, Some(missed.record))
}

/// The request that a client waits for.
pub(super) fn request(cluster: &Cluster<impl Edition>, id: NodeId) -> Option<Pending> {
    let Node::Client(client) = cluster.node(id)? else { return None };
    client.requests.waiting().copied()
}

/// The writes that clients wait for.
pub(super) fn pending(it: &Replication, cluster: &Cluster<impl Edition>) -> Vec<Write> {
    let waits = |id: &NodeId| request(cluster, *id).is_some_and(|pending| pending.read.is_none());
    collect(cluster.ids().filter(waits).map(|id| it.write(id, cluster.disk(id).client.number)))
}

#[derive(Clone, Copy, Hash)]
enum Awaited {
    Write(Write),
    /// A client's read with a number, which holds up its writes.
    Read(NodeId, u32),
}

fn waiting(edition: &impl Edition, audit: &Audit, cluster: &Cluster<impl Edition>) -> Vec<Awaited> {
    let it = edition.rules();
    let reads = audit.reads.iter().map(|(id, read)| Awaited::Read(*id, read.serial));
    collect(pending(it, cluster).into_iter().map(Awaited::Write).chain(reads))
}

fn not_acknowledged(
    edition: &impl Edition,
    cluster: &Cluster<impl Edition>,
    awaited: Awaited,
) -> String {
    let it = edition.rules();
    match awaited {
        Awaited::Write(write) => {
            format!("write “{write}” of {} is not acknowledged", cluster.name(it.writer(write)))
        }
        Awaited::Read(id, serial) => {
            format!("read {serial} of {} has no response", cluster.name(id))
        }
    }
}

/// A failover may have to wait for a second failure to be detected, and a chain catches up link by link.
fn within(edition: &impl Edition) -> Duration {
    let it = edition.rules();
    it.heartbeat * u64::from(2 * it.misses + it.replicas + 2) + it.request_timeout * 2 + secs(1)
}

/// Otherwise the manager can keep deposing primaries that work.
fn detects_only_failures(edition: &impl Edition, network: Network) -> Result<(), String> {
    let it = edition.rules();
    if it.misses < 3 && network.retries(2) > 0 {
        return Err(format!("misses={} takes lost probes for failures", it.misses));
    }
    network.outlasts("heartbeat × misses", it.heartbeat * it.misses.into(), 1)?;
    // A server that was left out has to be told from one that responds late.
    if it.needs_all() { network.outlasts("heartbeat", it.heartbeat, 1) } else { Ok(()) }
}

/// Whether all works but for servers that are crashed or paused.
fn has_only_stopped_servers(it: &Replication, cluster: &Cluster<impl Edition>) -> bool {
    let is_server = |id: NodeId| it.servers().any(|server| server == id);
    let peers = collect(cluster.ids().filter(|id| !(is_server(*id) && is_stopped(cluster, *id))));
    fails_over(cluster, it.servers(), &peers)
        && peers.iter().all(|id| cluster.are_connected(*id, THE_MANAGER))
}

/// Whether the clients and the manager reach the primary, but its link with a replica is cut.
fn has_lost_a_replica(rules: &Replication, cluster: &Cluster<impl Edition>) -> bool {
    let members = &cluster.disk(THE_MANAGER).manager.config.members;
    let Some((&primary, replicas)) = members.split_first() else { return false };
    let mut callers = cluster.ids().filter(|id| rules.servers().all(|server| server != *id));
    callers.all(|caller| cluster.are_connected(caller, primary))
        && replicas.iter().any(|id| cluster.is_cut(primary, *id) || cluster.is_cut(*id, primary))
}

/// Whether the running servers suffice for a failover, and for writes after it.
fn has_enough_servers(it: &Replication, cluster: &Cluster<impl Edition>) -> bool {
    let manager = &cluster.disk(THE_MANAGER).manager;
    let runs = |id: &NodeId| !is_stopped(cluster, *id);
    let is_complete = |id| manager.is_complete(id, cluster.disk(id).server.position());
    let running = it.servers().filter(runs).count() as u16;
    match it.mode {
        Mode::Async => true,
        Mode::SemiSync => running > it.acks.max(it.replicas - it.acks),
        Mode::Sync if !manager.config.members.iter().skip(1).all(runs) => false,
        Mode::Sync | Mode::Chain => it.servers().filter(runs).any(is_complete),
    }
}
