//! State Machine Safety (5.4.3): if a server has applied a log entry at a given index to its state machine, no
//! other server will ever apply a different log entry for the same index.
//!
//! After each event, `check` compares what the server has newly applied with what was first applied at those indexes.
//! A *fingerprint* is a hash of everything up to an index, so one comparison covers a whole prefix.

use super::{Audit, Cluster, Origin, PerServer, in_words, server};
use crate::raft::Raft;
use crate::raft::log::{Base, Entry, Index};
use crate::raft::server::Server;
use kernel::blocks::Blocks;
use pattern::prelude::*;

#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Memory {
    /// The applied entries, from index 1.
    applied: Blocks<Applied>,
    /// Each server's `lastApplied` when it was last checked.
    checked: PerServer<Index>,
}

/// An entry, as the first server to apply it had it.
#[derive(Clone, Copy, Debug, Hash)]
struct Applied {
    entry: Entry,
    /// The fingerprint of all commands up to the entry, as in `Machine::history`.
    history: u64,
    /// The fingerprint of the log up to the entry.
    chain: u64,
    origin: Origin,
}

pub fn check(_: &Raft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let memory = &mut audit.state_machine;
    let Some(server) = server(cluster, id) else { return Ok(()) };
    let mut checked = std::mem::replace(&mut memory.checked[id.index()], server.applied);
    if server.applied == checked {
        return Ok(());
    }
    if server.applied < checked {
        // The server has restarted, and applies its log again.
        checked = 0;
    }

    let base = cluster.disk(id).log.base();
    if base.index > checked {
        memory.check_snapshot(cluster, id, base)?;
    }
    for index in checked.max(base.index) + 1..=server.applied {
        memory.check_entry(cluster, id, index)?;
    }
    memory.check_history(cluster, id, server)
}

impl Memory {
    fn get(&self, index: Index) -> Option<&Applied> {
        self.applied.get(index.checked_sub(1)? as usize)
    }

    /// A snapshot must stand for the entries that others have applied.
    fn check_snapshot(&self, cluster: &Cluster, id: NodeId, base: Base) -> Verdict {
        let Base { index, chain, .. } = base;
        let Some(first) = self.get(index).filter(|first| first.chain != chain) else {
            return Ok(());
        };
        let [name, other] = [id, first.origin.node].map(|id| cluster.name(id));
        let reason = format!(
            "{name} has a snapshot up to index {index} that differs from what {other} applied"
        );
        cluster.violation_since(reason, Some(first.origin.record))
    }

    /// The first entry to be applied at an index is remembered, and every later one must equal it.
    fn check_entry(&mut self, cluster: &Cluster, id: NodeId, index: Index) -> Verdict {
        let log = &cluster.disk(id).log;
        let (Some(&entry), Some(chain)) = (log.entry(index), log.chain(index)) else {
            return Ok(());
        };
        match self.get(index) {
            None => {
                let previous = self.applied.last().map_or(0, |last| last.history);
                let history = entry.command.extend_history(previous);
                let origin = Origin { node: id, record: cluster.record };
                self.applied.push(Applied { entry, history, chain, origin });
                Ok(())
            }
            Some(first) if first.entry == entry => Ok(()),
            Some(first) => {
                let [name, other] = [id, first.origin.node].map(|id| cluster.name(id));
                let [mine, theirs] = [entry, first.entry]
                    .map(|entry| format!("{} (term {})", in_words(entry.command.op), entry.term));
                let reason = format!(
                    "state machines diverge at index {index}: {name} applied {mine}, but {other} had applied {theirs}"
                );
                cluster.violation_since(reason, Some(first.origin.record))
            }
        }
    }

    /// The log alone does not show what the state machine got, because it may have been overwritten since.
    fn check_history(&self, cluster: &Cluster, id: NodeId, server: &Server) -> Verdict {
        let index = server.applied;
        let differs = |first: &&Applied| first.history != server.machine.history.0;
        let Some(first) = self.get(index).filter(differs) else { return Ok(()) };
        let [name, other] = [id, first.origin.node].map(|id| cluster.name(id));
        let reason = format!(
            "state machines diverge by index {index}: {name} applied commands that differ from the log of {other}"
        );
        cluster.violation_since(reason, Some(first.origin.record))
    }
}

/// Whether a server has applied an entry that another one had applied.
pub fn applies_after_another(_: &Raft, audit: &Audit, _: &Cluster, id: NodeId) -> bool {
    let memory = &audit.state_machine;
    let has_applied = memory.checked.get(id.index()).is_some_and(|index| *index > 0);
    has_applied && memory.get(1).is_some_and(|first| first.origin.node != id)
}
