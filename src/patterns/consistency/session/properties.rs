//! The properties: Terry's four guarantees, checked on the responses that clients got, that replicas show a
//! prefix of the log, and progress. That every read gets a response is not guaranteed.

use super::client::Client;
use super::log::Lsn;
use super::primary::BATCH;
use super::{Cluster, Mechanism, Node, Request, SessionGuarantees, THE_PRIMARY};
use check::session::{Guarantee, SessionChecker};
use common::unhashed::Unhashed;
use kernel::history::Key;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

properties! {
    pub const ALL: [Property<SessionGuarantees>];

    /// Read Your Writes: a session sees what it has written
    "read-your-writes" from "Terry et al. 1994, 2.1: Read Your Writes":
        history(|| Box::new(SessionChecker::new(Guarantee::ReadYourWrites)))
        .exercised_when(|_, audit, _, _| audit.seen.0.read_after_write)
        .until_then("no session has read a list after writing to it");

    /// Monotonic Reads: a session sees again what it has seen
    "monotonic-reads" from "Terry et al. 1994, 2.2: Monotonic Reads":
        history(|| Box::new(SessionChecker::new(Guarantee::MonotonicReads)))
        .exercised_when(|_, audit, _, _| {
            audit.seen.0.read_after_read
        })
        .until_then("no session has read a list again after seeing a value");

    /// Writes Follow Reads: in a list, a write appears only after what its session had seen
    "writes-follow-reads" from "Terry et al. 1994, 2.3: Writes Follow Reads":
        history(|| Box::new(SessionChecker::new(Guarantee::WritesFollowReads)))
        .exercised_when(|_, audit, _, _| {
            audit.seen.0.write_after_read.is_shown
        })
        .until_then("no read has shown a write whose session had seen another");

    /// Monotonic Writes: in a list, a write appears only after the earlier writes of its session
    "monotonic-writes" from "Terry et al. 1994, 2.4: Monotonic Writes":
        history(|| Box::new(SessionChecker::new(Guarantee::MonotonicWrites)))
        .exercised_when(|_, audit, _, _| {
            audit.seen.0.write_after_write.is_shown
        })
        .until_then("no read has shown a second write of a session");

    /// Consistent Prefix: a replica replays the entries of the primary's log, in their order
    "consistent-prefix" from "Terry 2013, Replicated Data Consistency Explained Through Baseball: \
                              Consistent Prefix":
        always(prefix)
        .exercised_when(|_, _, cluster, id| !cluster.disk(id).replayed.is_empty())
        .until_then("no replica has replayed an entry");

    /// Every read gets a result
    "available" from "Terry et al. 1994, 4; Bailis et al. 2013, 4.1: sticky availability":
        always(available)
        .exercised_when(|_, _, cluster, id| client(cluster, id).is_some_and(|client| client.shown.is_some()))
        .until_then("no read has ended"),
        limitation "a client gives up a read if no server that its session may use responds in time";

    /// The cache hides nothing that the server has sent
    "nothing-hidden" from "Bailis et al. 2013: client caches": always(nothing_hidden)
        .only_if("only with mechanism=cache", |params| params.mechanism == Mechanism::Cache)
        .exercised_when(|_, _, cluster, id| {
            client(cluster, id).is_some_and(|client| !client.received.is_empty())
        })
        .until_then("no server has sent a value");

    /// Every write is acknowledged, and reads do not keep failing
    "requests-served" from "Terry et al. 1994, 4":
        each(outstanding: unserved, sentence: awaited_request, within: request_time, backlog: request_backlog)
        .exercised_when(|_, _, cluster, id| {
            client(cluster, id).is_some_and(|client| client.succeeded.0.is_some())
        })
        .until_then("no request has succeeded")
        .assumes(is_patient);

    /// Every replica replays every write
    "replicated" from "Vogels 2009: eventual consistency":
        each(outstanding: unreplayed, sentence: awaited_replay, within: replication_time, backlog: replication_backlog);
}

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// How much of each server's log was checked.
    checked: VecMap<NodeId, Lsn>,
    /// How many reads of each client had ended without a result.
    turned_away: VecMap<NodeId, u32>,
    /// The highest position that the primary's log has reached.
    logged: Lsn,
    seen: Unhashed<Subjects>,
}

/// Which situations have occurred that put a session guarantee to the test. The checks themselves use the history.
#[derive(Clone, Debug, Default)]
struct Subjects {
    /// The number of each client's last request that succeeded.
    serials: VecMap<NodeId, u32>,
    /// The lists that each session has written to, and those in which it has seen a value.
    written: VecMap<(NodeId, Key), ()>,
    read: VecMap<(NodeId, Key), ()>,
    read_after_write: bool,
    read_after_read: bool,
    write_after_read: Dependent,
    write_after_write: Dependent,
}

/// Writes that depend on others, until a read shows one of them.
#[derive(Clone, Debug, Default)]
struct Dependent {
    writes: VecMap<(Key, u32), ()>,
    is_shown: bool,
}

impl Audit {
    pub(super) fn observe(&mut self, _: &SessionGuarantees, cluster: &Cluster, id: NodeId) {
        if id == THE_PRIMARY {
            self.logged = self.logged.max(cluster.disk(id).log.gapless());
        }
        let Some(Client { succeeded, shown, .. }) = client(cluster, id) else { return };
        let Some((serial, request)) = succeeded.0 else { return };
        if self.seen.0.serials.insert(id, serial) != Some(serial) {
            self.seen.0.note(id, request, shown.as_ref().map_or(&[], |(_, values)| values));
        }
    }
}

impl Subjects {
    /// A request has succeeded. If it is a read, it has shown these values.
    fn note(&mut self, client: NodeId, request: Request, shown: &[u32]) {
        let (Request::Append(key, _) | Request::Get(key)) = request;
        let has_written = self.written.get(&(client, key)).is_some();
        let has_read = self.read.get(&(client, key)).is_some();
        self.write_after_write.note(request, has_written, shown);
        self.write_after_read.note(request, has_read, shown);

        if let Request::Append(..) = request {
            self.written.insert((client, key), ());
            return;
        }
        self.read_after_write |= has_written;
        self.read_after_read |= has_read;
        if !shown.is_empty() {
            self.read.insert((client, key), ());
        }
    }
}

impl Dependent {
    fn note(&mut self, request: Request, depends: bool, shown: &[u32]) {
        match request {
            _ if self.is_shown => {}
            Request::Append(key, value) if depends => _ = self.writes.insert((key, value), ()),
            Request::Append(..) => {}
            Request::Get(key) => {
                self.is_shown = shown.iter().any(|value| self.writes.get(&(key, *value)).is_some());
            }
        }
    }
}

fn client<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Client> {
    let Node::Client(client) = cluster.node(id)? else { return None };
    Some(client)
}

/// The n-th entry that a replica has replayed is the primary's n-th. Only what is new at this server is compared.
fn prefix(params: &SessionGuarantees, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let log = &cluster.disk(THE_PRIMARY).log;
    // A new entry of the primary is compared with all replicas, whose ids begin with 1. A replica checks only itself.
    let (end, replicas) = match cluster.node(id) {
        Some(Node::Primary(_)) => (log.gapless(), 1..=params.replicas),
        Some(Node::Replica(_)) => (cluster.disk(id).replayed.len() as Lsn, id.0..=id.0),
        Some(Node::Client(_)) | None => return Ok(()),
    };
    let checked = audit.checked.insert(id, end).unwrap_or_default();
    let new = checked + 1..=end;

    for replica in replicas.map(NodeId) {
        let disk = cluster.disk(replica);
        for index in new.clone() {
            let Some(&lsn) = disk.replayed.get(index as usize - 1) else { break };
            if lsn != index {
                let name = cluster.name(replica);
                return cluster.violation(format!(
                    "{name} replays the log out of order: entry {lsn} instead of entry {index}"
                ));
            }
            if disk.log.entry(lsn) != log.entry(lsn) {
                let [name, primary] = [replica, THE_PRIMARY].map(|id| cluster.name(id));
                return cluster.violation(format!(
                    "{name} has replayed an entry {lsn} that is not in the log of {primary}"
                ));
            }
        }
    }
    Ok(())
}

/// After an event of a client: it has not given up a read.
fn available(_: &SessionGuarantees, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(client) = client(cluster, id) else { return Ok(()) };
    let before = audit.turned_away.insert(id, client.turned_away).unwrap_or_default();
    cluster.violation_if((client.turned_away > before).then_some(id), |id| {
        let name = cluster.name(id);
        format!("{name} gives up a read: it reached no server that has caught up with its session")
    })
}

/// After an event of a client: what it shows contains what the server has sent, in that order.
fn nothing_hidden(_: &SessionGuarantees, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Client { received, shown: Some((_, shown)), .. }) = client(cluster, id) else {
        return Ok(());
    };
    // Each search goes on where the last one ended, which checks the order.
    let mut shown = shown.iter();
    let hidden = received.iter().find(|value| !shown.any(|next| next == *value));
    cluster.violation_if(hidden, |value| {
        format!("{} does not see {value}, which the server has sent", cluster.name(id))
    })
}

/// What a client waits for, by the number of a request.
#[derive(Hash)]
enum Unserved {
    Write(NodeId, u32),
    /// Any read, since this one began.
    Reads(NodeId, u32),
}

fn unserved(params: &SessionGuarantees, _: &Audit, cluster: &Cluster) -> Vec<Unserved> {
    let mut unserved = Vec::new();
    for (id, client) in cluster.ids().filter_map(|id| Some((id, client(cluster, id)?))) {
        if let Some(Request::Append(..)) = client.request() {
            unserved.push(Unserved::Write(id, cluster.disk(id).serial));
        }
        let is_reading = matches!(client.request(), Some(Request::Get(_)));
        if is_reading || params.request_every > Duration::ZERO {
            unserved.extend(client.unread_since.map(|first| Unserved::Reads(id, first)));
        }
    }
    unserved
}

fn awaited_request(_: &SessionGuarantees, cluster: &Cluster, unserved: Unserved) -> String {
    match unserved {
        Unserved::Write(id, _) => {
            format!("{} waits for the acknowledgement of its write", cluster.name(id))
        }
        Unserved::Reads(id, _) => format!("{} waits for a read to succeed", cluster.name(id)),
    }
}

/// A read that a fault has hit fails, a write comes between, and the next read succeeds. The write of a sticky
/// session waits for its replica.
fn request_time(params: &SessionGuarantees) -> Duration {
    let replication =
        if params.mechanism == Mechanism::Sticky { replication_time(params) } else { secs(1) };
    (params.patience + params.request_every + params.request_timeout) * 2 + replication
}

/// A read may need a response from every server.
fn request_backlog(params: &SessionGuarantees, cluster: &Cluster) -> Duration {
    let failures = cluster.network().retries(2 * (params.replicas + 1));
    let attempt =
        params.patience.min(params.request_timeout) + params.request_every + params.request_timeout;
    attempt * failures + replication_backlog(params, cluster)
}

/// With a token, all replicas may be too old, and the primary is asked last.
fn is_patient(params: &SessionGuarantees, network: Network) -> Result<(), String> {
    match params.mechanism() {
        Some(Mechanism::Token) => {
            let per_replica = network.round_trip().min(params.request_timeout);
            let search = per_replica * params.replicas.into() + network.round_trip();
            longer("patience", params.patience, "the time to ask every server", search)
        }
        Some(Mechanism::Cache) => Ok(()),
        Some(Mechanism::Sticky) | None => network.outlasts("patience", params.patience, 1),
    }
}

/// Each replica with each position that it has yet to replay.
fn unreplayed(params: &SessionGuarantees, audit: &Audit, cluster: &Cluster) -> Vec<(NodeId, Lsn)> {
    collect(params.replica_ids().flat_map(|id| {
        (cluster.disk(id).replayed.len() as Lsn + 1..=audit.logged).map(move |lsn| (id, lsn))
    }))
}

fn awaited_replay(_: &SessionGuarantees, cluster: &Cluster, (id, lsn): (NodeId, Lsn)) -> String {
    format!("{} has not replayed entry {lsn}", cluster.name(id))
}

/// An entry may be sent again, and arrive just after a replay.
fn replication_time(params: &SessionGuarantees) -> Duration {
    let (_, longest_lag) = params.lag;
    params.resend * 2 + longest_lag * 2 + secs(1)
}

/// A replica that is far behind gets one batch in each round trip, or in each timeout if messages are lost.
fn replication_backlog(params: &SessionGuarantees, cluster: &Cluster) -> Duration {
    let received = |id| cluster.disk(id).log.gapless();
    let slowest = params.replica_ids().map(received).min().unwrap_or_default();
    let batches = u64::from(received(THE_PRIMARY).saturating_sub(slowest)) / BATCH as u64;
    let network = cluster.network();
    network.round_trip() * batches + params.resend * network.retries(2) * (batches + 1)
}
