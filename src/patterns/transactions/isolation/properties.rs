//! What each isolation level guarantees, and that statements finish.
//!
//! The audit feeds the database's journal into a checker, which builds the dependency graph (Adya 1999) from the
//! versions that were read and written. It reports anomalies as transactions end, and each level forbids some of them.

use super::protocol::database::{Database, Entry};
use super::protocol::{Reason, TxId};
use super::view::name;
use super::{Condition, Isolation, Level, Node, Request, THE_DATABASE};
use check::versioned::{Anomaly, Conflict, Dependency, History, Phenomenon};
use pattern::prelude::*;

pub(super) type Cluster<'a> = pattern::declare::Cluster<'a, Isolation>;

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    pub(super) history: History<Condition>,
    /// The transactions that have not ended.
    active: Vec<TxId>,
    /// The anomalies that the last event has completed.
    anomalies: Vec<Anomaly>,
    /// Whether a transaction has ended while another was active.
    has_overlap: bool,
}

pub(super) fn database<'a>(cluster: &'a Cluster) -> Option<&'a Database> {
    match cluster.node(THE_DATABASE)? {
        Node::Database(db) => Some(db),
        Node::Client(_) => None,
    }
}

impl Audit {
    pub(super) fn observe(&mut self, _: &Isolation, cluster: &Cluster, id: NodeId) {
        self.anomalies.clear();
        if id == THE_DATABASE {
            for entry in self.journal(cluster) {
                let found = self.apply(entry);
                self.anomalies.extend(found);
            }
        }
    }

    /// What the database did in its last event. If it is down, the crash has aborted its transactions.
    pub(super) fn journal(&mut self, cluster: &Cluster) -> Vec<Entry> {
        // After the loss of the disk, the numbers of transactions begin again.
        if cluster.disk(THE_DATABASE).begun == 0 {
            (self.history, self.active) = Default::default();
        }
        let lost = || collect(self.active.iter().map(|id| Entry::Ended(*id, Some(Reason::Crash))));
        database(cluster).map_or_else(lost, |db| db.journal.0.clone())
    }

    /// Adds an entry to the history, and returns the anomalies that it completes.
    pub(super) fn apply(&mut self, entry: Entry) -> Vec<Anomaly> {
        match entry {
            Entry::Began(id, ..) if !self.active.contains(&id) => self.active.push(id),
            Entry::Read(id, read) => self.history.read(id, read),
            Entry::Wrote(version, before) => self.history.write(version, before),
            Entry::Ended(id, reason) => {
                self.active.retain(|other| *other != id);
                self.has_overlap |= !self.active.is_empty();
                return self.history.finish(id, reason.is_none());
            }
            Entry::Began(..) | Entry::Returned(..) | Entry::Deadlock(_) => {}
        }
        Vec::new()
    }
}

properties! {
    pub const PROPERTIES: [Property<Isolation>];

    /// Read committed: no dirty write and no dirty read
    "no-dirty-data" from "Adya 1999, level PL-2; Bailis et al. 2014, monotonic atomic view":
        always(|_, audit, cluster, _| none_up_to(Phenomenon::VanishedTransaction, audit, cluster))
        .exercised_when(has_overlap).until_then("no transactions have overlapped")
        .after_crashes();

    /// Snapshot isolation: no lost update, read skew or phantom
    "snapshot-isolation" from "Berenson et al. 1995, section 4.2":
        always(|_, audit, cluster, _| none_up_to(Phenomenon::LongFork, audit, cluster))
        .only_if("not at level=read-committed", |params| params.level != Level::ReadCommitted)
        .exercised_when(has_overlap).until_then("no transactions have overlapped");

    /// Serializability: the committed transactions have no cycle of dependencies
    "serializable" from "Adya 1999, level PL-3": always(no_anomaly)
        .only_if("only at level=serializable and two-phase-locking", is_serializable)
        .exercised_when(has_overlap).until_then("no transactions have overlapped");

    /// Serializability: some serial order explains the committed transactions
    "serial-order" from "Adya 1999, level PL-3": always(no_anomaly)
        .only_if("only at level=read-committed and snapshot", |params| !is_serializable(params))
        .exercised_when(has_overlap).until_then("no transactions have overlapped"),
        limitation "this level does not check whether what a transaction has read is still true when it commits";

    /// Every statement finishes, unless it waits for a transaction that makes progress
    "statements-finish" from "Bernstein, Hadzilacos and Goodman 1987, section 3.4: deadlocks":
        each(outstanding: unfinished, sentence: describe_unfinished, within: time_to_finish);
}

fn is_serializable(params: &Isolation) -> bool {
    matches!(params.level, Level::Serializable | Level::Locking)
}

fn has_overlap(_: &Isolation, audit: &Audit, _: &Cluster, _: NodeId) -> bool {
    audit.has_overlap
}

fn no_anomaly(_: &Isolation, audit: &mut Audit, cluster: &Cluster, _: NodeId) -> Verdict {
    none_up_to(Phenomenon::PredicateSkew, audit, cluster)
}

/// Phenomena are ordered from the worst to the mildest. This fails on the given one and on all worse ones.
fn none_up_to(mildest: Phenomenon, audit: &Audit, cluster: &Cluster) -> Verdict {
    let forbidden = audit.anomalies.iter().find(|anomaly| anomaly.phenomenon <= mildest);
    cluster.violation_if(forbidden, |anomaly| {
        cluster.blame(THE_DATABASE);
        let (title, code) = anomaly.phenomenon.names();
        format!("{title} ({code}): {}", explain(anomaly))
    })
}

/// What the transactions of an anomaly did.
pub(super) fn explain(anomaly: &Anomaly) -> String {
    let fate = match anomaly.phenomenon {
        Phenomenon::AbortedRead => ", which was rolled back",
        Phenomenon::IntermediateRead => ", which was not its final one",
        _ => "",
    };
    let edge = |&Dependency { from, to, conflict, key }: &Dependency| {
        let row = name(key);
        match conflict {
            Conflict::Ww => format!("T{to} overwrote T{from}'s write of {row}"),
            Conflict::Wr => format!("T{to} read T{from}'s write of {row}{fate}"),
            Conflict::Rw => format!("T{from} missed T{to}'s write of {row}"),
            Conflict::PredicateRw => format!("T{from}'s query missed T{to}'s write of {row}"),
        }
    };
    join(anomaly.edges.iter().map(edge), if anomaly.edges.len() > 2 { "; " } else { ", and " })
}

/// A client, its statement without a response, and the transactions that it waits for, each with the index of its
/// latest statement. When one of those makes progress, this is another value and gets a new deadline.
type Unfinished = (NodeId, Request, Vec<(TxId, u32)>);

fn unfinished(params: &Isolation, _: &Audit, cluster: &Cluster) -> Vec<Unfinished> {
    let blockers = |client| {
        let db = database(cluster)?;
        let id = db.active[db.index_of(client)?].id;
        let waits = db.waits_from(params, &cluster.disk(THE_DATABASE).table, id);
        let latest = |id| Some((id, db.transaction(id)?.request.index));
        Some(collect(waits.iter().filter_map(|wait| latest(wait.to))))
    };
    collect(cluster.ids().filter_map(|id| match cluster.node(id)? {
        Node::Client(client) if client.pending.is_some() => {
            Some((id, client.request, blockers(id).unwrap_or_default()))
        }
        _ => None,
    }))
}

fn describe_unfinished(_: &Isolation, cluster: &Cluster, (id, _, blockers): Unfinished) -> String {
    match blockers.first() {
        Some((holder, _)) => format!("{} waits for a lock of T{holder}", cluster.name(id)),
        None => format!("{} gets no response to its statement", cluster.name(id)),
    }
}

/// The holder of a lock may stay idle until its timeout.
fn time_to_finish(params: &Isolation) -> Duration {
    params.idle_timeout + params.request_timeout * 4 + secs(1)
}
