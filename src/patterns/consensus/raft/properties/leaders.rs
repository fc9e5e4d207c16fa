//! The two properties of Figure 3 that constrain a leader by itself: Election Safety and Leader Append-Only.

use super::{Audit, Cluster, Origin, PerServer, is_leader, server};
use crate::raft::log::{Index, Term};
use crate::raft::{Disk, Raft};
use kernel::vec_map::VecMap;
use pattern::prelude::*;

#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Memory {
    /// The first leader of each term.
    elected: VecMap<Term, Origin>,
    logs: PerServer<LeaderLog>,
}

/// A server's log when it last appended as a leader, or was elected.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct LeaderLog {
    /// The term that it led; 0 if it has led none.
    term: Term,
    last: Index,
    /// The fingerprint of the log up to `last`.
    chain: u64,
    record: Option<RecordId>,
}

/// Election Safety (5.2): at most one leader can be elected in a given term. Two leaders at the same time are no
/// violation if their terms differ.
pub fn election_safety(_: &Raft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if !is_leader(cluster, id) {
        return Ok(());
    }
    let term = cluster.disk(id).term;
    let this = Origin { node: id, record: cluster.record };
    let first = *audit.leaders.elected.get_or_insert_with(term, || this);
    if first.node == id {
        return Ok(());
    }
    let [name, other] = [id, first.node].map(|id| cluster.name(id));
    let reason = format!("{name} was elected leader of term {term}, as {other} was before");
    cluster.violation_since(reason, Some(first.record))
}

/// Leader Append-Only (5.3): a leader never overwrites or deletes entries in its log; it only appends new entries.
pub fn append_only(_: &Raft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(server) = server(cluster, id) else { return Ok(()) };
    let Disk { term, log, .. } = cluster.disk(id);
    let seen = &mut audit.leaders.logs[id.index()];

    // A former leader is checked until its term ends, because no other leader can change its log before that.
    // With a slow disk it is not: a crash may have lost the entries that it had not synced.
    let is_checked = seen.term == *term && (server.leads() || log.storage.is_none());
    let is_compacted = seen.last < log.base().index;
    if is_checked && !is_compacted && log.chain(seen.last) != Some(seen.chain) {
        let reason = format!(
            "{} has led term {term} with a log of {} entries, and removed some of them in the same term",
            cluster.name(id),
            seen.last
        );
        return cluster.violation_since(reason, seen.record);
    }

    let last = log.last_index();
    if server.leads() && (seen.term != *term || seen.last != last) {
        let chain = log.last_chain();
        *seen = LeaderLog { term: *term, last, chain, record: Some(cluster.record) };
    }
    Ok(())
}

/// Whether a server has led with entries that it could have deleted.
pub fn leads_with_entries(_: &Raft, audit: &Audit, _: &Cluster, id: NodeId) -> bool {
    audit.leaders.logs.get(id.index()).is_some_and(|log| log.last > 0)
}
