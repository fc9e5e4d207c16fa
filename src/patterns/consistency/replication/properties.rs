//! The properties of replication: acknowledged writes survive failovers, and writes are acknowledged. Asynchronous
//! replication gives up the first, and synchronous replication the second while a replica is down.

use super::protocol::client::Pending;
use super::protocol::log::{Logged, Write};
use super::{Cluster, FIRST_PRIMARY, Mode, Node, Replication, THE_MANAGER};
use common::allowance::{fails_over, is_stopped};
use common::unhashed::Unhashed;
use kernel::history::Key;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

properties! {
    pub(super) const PROPERTIES: [Property<Replication>];

    /// Durability: every new primary has all acknowledged writes
    "acknowledged-stay" from "Kleppmann 2017, chapter 5: Handling Node Outages": always(none_lost)
        .only_if("only if the primary always waits for a replica", |params| !may_not_wait(params))
        .exercised_when(has_failed_over).until_then("no write was acknowledged, or there was no failover");

    /// Every write is acknowledged
    "writes-finish" from "Kleppmann 2017, chapter 5: Handling Node Outages":
        each(outstanding: waiting, sentence: not_acknowledged, within: within)
        .assumes(detects_only_failures)
        .also_under_faults_if(|params, _, cluster| has_only_stopped_servers(params, cluster) && has_enough_servers(params, cluster));

    /// Durability without waiting: every new primary has all acknowledged writes
    "async-durability" from "Kleppmann 2017, chapter 5: Synchronous Versus Asynchronous Replication":
        always(none_lost)
        .only_if("only with mode=async or a fallback timeout", may_not_wait)
        .exercised_when(has_failed_over).until_then("no write was acknowledged, or there was no failover"),
        limitation "a write can be acknowledged while only the primary has it";

    /// Availability: writes are acknowledged while a replica is down
    "sync-availability" from "Kleppmann 2017, chapter 5: Synchronous Versus Asynchronous Replication":
        each(outstanding: waiting, sentence: not_acknowledged, within: within)
        .only_if("only if the primary waits for all replicas", waits_for_all)
        .also_under_faults_if(|params, _, cluster| has_only_stopped_servers(params, cluster) || has_lost_a_replica(params, cluster)),
        limitation "the primary waits for every replica, even for one that has failed";

    /// No stale reads: a read sees every write that was acknowledged before it began
    "fresh-reads" from "Kleppmann 2017, chapter 5: Problems with Replication Lag": always(is_fresh)
        .exercised_when(|_, audit, _, _| audit.has_read_after_write).until_then("no read has followed a write"),
        limitation "a database responds from its own log, which may lag or belong to a deposed primary";
}

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    acknowledged: Vec<Acknowledged>,
    /// For each of the at most four clients, the number of its latest acknowledged write, or 0.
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

/// A write that its client knows to have succeeded.
#[derive(Clone, Copy, Debug, Hash)]
struct Acknowledged {
    logged: Logged,
    record: RecordId,
    /// Whether its client had used the number before it lost its disk. No log stores a number twice, so it is lost.
    is_reused: Unhashed<bool>,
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
    /// The length of its log after its last event.
    length: u32,
}

impl Default for Primary {
    fn default() -> Primary {
        Primary { id: FIRST_PRIMARY, epoch: 1, length: 0 }
    }
}

impl Primary {
    /// Looks at a node. Returns whether writes may be gone: it is a new primary, or the primary's log has shrunk.
    pub(super) fn observe(&mut self, cluster: &Cluster, id: NodeId) -> bool {
        let disk = &cluster.disk(id).server;
        let length = disk.length();
        if disk.config.primary() == Some(id) && disk.config.epoch > self.epoch {
            *self = Primary { id, epoch: disk.config.epoch, length };
            return true;
        }
        if id != self.id {
            return false;
        }
        let has_shrunk = length < self.length;
        self.length = length;
        has_shrunk
    }

    pub(super) fn lacks(self, cluster: &Cluster, write: Logged) -> bool {
        !write.is_in(&cluster.disk(self.id).server.log)
    }
}

impl Acknowledged {
    fn name(&self) -> String {
        let remark = if self.is_reused.0 { " (a reused number)" } else { "" };
        format!("write “{}”{remark}", self.logged.write)
    }
}

impl Audit {
    pub(super) fn observe(&mut self, params: &Replication, cluster: &Cluster, id: NodeId) {
        // Earlier writes are checked again only if they may be gone.
        let checked = if self.primary.observe(cluster, id) { 0 } else { self.acknowledged.len() };
        self.observe_write(params, cluster, id);
        if self.lost.is_none() {
            let mut unchecked = self.acknowledged[checked..].iter().copied();
            self.lost =
                unchecked.find(|due| due.is_reused.0 || self.primary.lacks(cluster, due.logged));
        }
        self.observe_read(cluster, id);
    }

    /// Remembers a write whose acknowledgement a client has just received.
    fn observe_write(&mut self, params: &Replication, cluster: &Cluster, id: NodeId) {
        let Some(Node::Client(_)) = cluster.node(id) else { return };
        let client = usize::from(params.write(id, 0).client);
        let acknowledged = cluster.disk(id).client.acknowledged;
        let number = acknowledged.map_or(0, |logged| logged.write.number);
        if self.latest[client] == number {
            return;
        }
        self.latest[client] = number;
        let Some(logged) = acknowledged else { return };

        let highest = &mut self.highest.0[client];
        let is_same = |earlier: &Acknowledged| earlier.logged.write == logged.write;
        let is_reused = Unhashed(number <= *highest && self.acknowledged.iter().any(is_same));
        *highest = number.max(*highest);
        self.acknowledged.push(Acknowledged { logged, record: cluster.record, is_reused });
    }

    fn observe_read(&mut self, cluster: &Cluster, id: NodeId) {
        let disk = &cluster.disk(id).client;
        let earlier = self.reads.remove(&id);

        // A read that has just finished must have all writes of its key that were acknowledged before it began.
        if let Some(read) = earlier.filter(|read| read.serial == disk.finished_read) {
            let before = self.acknowledged[..read.after].iter();
            for due in before.filter(|due| due.logged.write.letter() == read.key.0) {
                self.has_read_after_write = true;
                if due.is_reused.0 || disk.seen.binary_search(&due.logged.write.number).is_err() {
                    self.stale.get_or_insert((id, *due));
                }
            }
        }

        if let Some(key) = request(cluster, id).and_then(|pending| pending.read) {
            let ongoing = earlier.filter(|read| read.serial == disk.reads);
            let begun = Read { serial: disk.reads, key, after: self.acknowledged.len() };
            self.reads.insert(id, ongoing.unwrap_or(begun));
        }
    }

    /// About how many bytes it takes, together with the logs.
    pub(super) fn memory(&self, params: &Replication, cluster: &Cluster) -> u64 {
        let logs = params.servers().map(|id| size_of_val(&cluster.disk(id).server.log[..]));
        (logs.sum::<usize>() + size_of_val(&self.acknowledged[..])) as u64
    }
}

fn may_not_wait(params: &Replication) -> bool {
    params.mode == Mode::Async || params.fallback > Duration::ZERO
}

fn waits_for_all(params: &Replication) -> bool {
    params.mode == Mode::Sync
        || params.mode == Mode::SemiSync && params.acks == params.replicas && !may_not_wait(params)
}

fn has_failed_over(_: &Replication, audit: &Audit, _: &Cluster, _: NodeId) -> bool {
    audit.primary.epoch > 1 && !audit.acknowledged.is_empty()
}

fn none_lost(params: &Replication, audit: &mut Audit, cluster: &Cluster, _: NodeId) -> Verdict {
    let Some(lost) = audit.lost else { return Ok(()) };
    let client = cluster.name(params.writer(lost.logged.write));
    let primary = cluster.name(audit.primary.id);
    let reason = format!(
        "{} was acknowledged to {client}, but {primary}, the primary of epoch {}, does not have it",
        lost.name(),
        audit.primary.epoch
    );
    cluster.violation_since(reason, Some(lost.record))
}

fn is_fresh(_: &Replication, audit: &mut Audit, cluster: &Cluster, _: NodeId) -> Verdict {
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
pub(super) fn request(cluster: &Cluster, id: NodeId) -> Option<Pending> {
    let Node::Client(client) = cluster.node(id)? else { return None };
    client.requests.waiting().copied()
}

/// The writes that clients wait for.
pub(super) fn pending(params: &Replication, cluster: &Cluster) -> Vec<Write> {
    let writes = |id: &NodeId| request(cluster, *id).is_some_and(|pending| pending.read.is_none());
    collect(cluster.ids().filter(writes).map(|id| params.write(id, cluster.disk(id).client.writes)))
}

#[derive(Clone, Copy, Hash)]
enum Awaited {
    Write(Write),
    /// A client's read with a number, which holds up its writes.
    Read(NodeId, u32),
}

fn waiting(params: &Replication, audit: &Audit, cluster: &Cluster) -> Vec<Awaited> {
    let writes = pending(params, cluster).into_iter().map(Awaited::Write);
    collect(writes.chain(audit.reads.iter().map(|(id, read)| Awaited::Read(*id, read.serial))))
}

fn not_acknowledged(params: &Replication, cluster: &Cluster, awaited: Awaited) -> String {
    match awaited {
        Awaited::Write(write) => {
            let client = cluster.name(params.writer(write));
            format!("write “{write}” of {client} is not acknowledged")
        }
        Awaited::Read(id, serial) => {
            format!("read {serial} of {} has no response", cluster.name(id))
        }
    }
}

/// A failover may have to wait for a second failure to be detected, and a chain catches up link by link.
fn within(params: &Replication) -> Duration {
    let heartbeats = 2 * params.misses + params.replicas + 2;
    params.heartbeat * u64::from(heartbeats) + params.request_timeout * 2 + secs(1)
}

/// Otherwise the manager can keep deposing primaries that work.
fn detects_only_failures(params: &Replication, network: Network) -> Result<(), String> {
    if params.misses < 3 && network.retries(2) > 0 {
        return Err(format!("misses={} takes lost probes for failures", params.misses));
    }
    network.outlasts("heartbeat × misses", params.heartbeat * params.misses.into(), 1)?;
    // The manager must be able to distinguish a server that was left out from one that responds late.
    if params.needs_all() { network.outlasts("heartbeat", params.heartbeat, 1) } else { Ok(()) }
}

/// Whether the only faults are crashed or paused servers.
fn has_only_stopped_servers(params: &Replication, cluster: &Cluster) -> bool {
    let others =
        collect(cluster.ids().filter(|&id| !(params.is_server(id) && is_stopped(cluster, id))));
    fails_over(cluster, params.servers(), &others)
        && others.iter().all(|id| cluster.are_connected(*id, THE_MANAGER))
}

/// Whether the clients and the manager reach the primary, but its link with a replica is cut.
fn has_lost_a_replica(params: &Replication, cluster: &Cluster) -> bool {
    let members = &cluster.disk(THE_MANAGER).manager.config.members;
    let Some((&primary, replicas)) = members.split_first() else { return false };
    let mut callers = cluster.ids().filter(|id| !params.is_server(*id));
    callers.all(|caller| cluster.are_connected(caller, primary))
        && replicas.iter().any(|id| cluster.is_cut(primary, *id) || cluster.is_cut(*id, primary))
}

/// Whether the running servers suffice for a failover, and for writes after it.
fn has_enough_servers(params: &Replication, cluster: &Cluster) -> bool {
    let manager = &cluster.disk(THE_MANAGER).manager;
    let runs = |id: &NodeId| !is_stopped(cluster, *id);
    let is_complete = |id| manager.is_complete(id, cluster.disk(id).server.position());
    let running = params.servers().filter(runs).count() as u16;
    match params.mode {
        Mode::Async => true,
        // Writes need a primary and `acks` replicas. A failover needs more than the servers that can lack a write.
        Mode::SemiSync => running > params.acks.max(params.replicas - params.acks),
        // The failure of a synchronous replica causes no failover, so it keeps blocking writes.
        Mode::Sync if !manager.config.members.iter().skip(1).all(runs) => false,
        Mode::Sync | Mode::Chain => params.servers().filter(runs).any(is_complete),
    }
}
