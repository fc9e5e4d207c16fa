//! Leader Completeness (5.4): if a log entry is committed in a given term, then that entry will be present in the
//! logs of the leaders for all higher-numbered terms.
//!
//! An entry counts as committed when a leader says so, rightly or wrongly, because a client may have been told.
//! Logs are compared by their *fingerprint* (`chain`), a hash of all entries up to an index.

use super::{Audit, Cluster, Origin, PerServer, is_leader, last_kept, server};
use crate::raft::log::{Entry, Index, Term};
use crate::raft::machine::Op;
use crate::raft::message::Kind;
use crate::raft::quorum::Config;
use crate::raft::{Disk, Raft};
use common::unhashed::Unhashed;
use kernel::blocks::Blocks;
use pattern::loss::under_way;
use pattern::prelude::*;

#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Memory {
    /// The committed entries, from index 1.
    committed: Blocks<Committed>,
    /// The last configuration among them.
    pub config: Option<Config>,
    /// The term that each server was last seen to lead.
    led: PerServer<Term>,
    /// Whether a crash has left a committed entry on no server, but perhaps in a message.
    is_loss_suspected: Unhashed<bool>,
}

/// An entry, as the first leader to commit it had it.
#[derive(Clone, Copy, Debug, Hash)]
struct Committed {
    entry: Entry,
    /// The term of that leader.
    in_term: Term,
    /// The fingerprint of the log up to the entry.
    chain: u64,
    origin: Origin,
}

pub fn check(_: &Raft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let memory = &mut audit.completeness;
    let Some(leader) = server(cluster, id).filter(|server| server.leads()) else { return Ok(()) };
    let Disk { term, log, .. } = cluster.disk(id);

    // A newly elected leader must have what was committed before.
    if memory.led[id.index()] != *term {
        memory.led[id.index()] = *term;
        memory.check_leader(cluster, id)?;
    }

    // Remember what this leader has just committed.
    let known = memory.committed.len();
    let origin = Origin { node: id, record: cluster.record };
    for index in known as Index + 1..=leader.commit {
        let (Some(&entry), Some(chain)) = (log.entry(index), log.chain(index)) else { break };
        if let Op::Reconfigure(config) = entry.command.op {
            memory.config = Some(config);
        }
        memory.committed.push(Committed { entry, in_term: *term, chain, origin });
    }

    // A deposed leader can commit late, so the leaders of later terms must have these entries too.
    if memory.committed.len() > known {
        for other in cluster.ids() {
            if is_leader(cluster, other) && cluster.disk(other).term > *term {
                memory.check_leader(cluster, other)?;
            }
        }
    }
    Ok(())
}

impl Memory {
    /// A leader's log must have all that was committed in terms before its own.
    fn check_leader(&self, cluster: &Cluster, id: NodeId) -> Verdict {
        let Disk { term, log, .. } = cluster.disk(id);
        let earlier = self.committed.iter().rposition(|committed| committed.in_term < *term);
        let Some(offset) = earlier else { return Ok(()) };

        // The fingerprint of the last such entry stands for all. If that is compacted, the snapshot's does.
        let base = log.base().index;
        let last = base.max(offset as Index + 1);
        let expected = self.committed.get(last as usize - 1);
        if expected.is_none_or(|expected| log.chain(last) == Some(expected.chain)) {
            return Ok(());
        }

        // Report the first entry that is missing.
        let indexed = (1..).zip(self.committed.iter());
        let mut from_base = indexed.skip(base.saturating_sub(1) as usize);
        let missing = from_base.find(|(index, wanted)| log.chain(*index) != Some(wanted.chain));
        let Some((index, lost)) = missing else { return Ok(()) };
        let [name, committer] = [id, lost.origin.node].map(|id| cluster.name(id));
        let loss = loss_in_words(lost.entry.command.op);
        let reason = format!(
            "{loss}: {committer} committed it at index {index}, but {name} leads term {term} without it"
        );
        cluster.violation_since(reason, Some(lost.origin.record))
    }
}

/// Reports the violation as soon as a crash has destroyed the last copy of a committed entry, because no later
/// leader can have it then.
pub fn check_last_copy(params: &Raft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Memory { committed, is_loss_suspected, .. } = &mut audit.completeness;
    let has_crashed = cluster.node(id).is_none();
    if !has_crashed && !is_loss_suspected.0 {
        return Ok(());
    }

    // A log with the last committed entry has all earlier ones.
    let Some(last) = committed.last() else { return Ok(()) };
    let index = committed.len() as Index;
    let has_copy = |server| {
        let log = &cluster.disk(server).log;
        let is_in_log = log.chain(index) == Some(last.chain) && index <= last_kept(cluster, server);
        is_in_log || log.base().index > index
    };
    is_loss_suspected.0 = !params.servers().any(has_copy);

    // A message in flight may still deliver a copy.
    let carriers = [Kind::AppendEntries as u8, Kind::InstallSnapshot as u8];
    if !is_loss_suspected.0 || under_way(cluster).any(|flight| carriers.contains(&flight.kind)) {
        return Ok(());
    }
    let leader = cluster.name(last.origin.node);
    let loss = loss_in_words(last.entry.command.op);
    let reason =
        format!("{loss}: {leader} committed it at index {index}, but no server has it any more");
    cluster.violation_since(reason, Some(last.origin.record))
}

/// Whether a server has led a later term than one in which an entry was committed.
pub fn leads_after_a_commit(_: &Raft, audit: &Audit, _: &Cluster, id: NodeId) -> bool {
    let Memory { committed, led, .. } = &audit.completeness;
    let Some(first) = committed.get(0) else { return false };
    led.get(id.index()).is_some_and(|term| *term > first.in_term)
}

fn loss_in_words(op: Op) -> String {
    match op {
        Op::Put(..) => format!("committed write {op} is lost"),
        Op::Get(_) | Op::Blank => "a committed entry is lost".into(),
        Op::Reconfigure(_) => "a membership change is lost".into(),
    }
}
