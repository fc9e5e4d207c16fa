//! Log Matching (5.3): if two logs contain an entry with the same index and term, then the logs are identical in
//! all entries up through the given index.
//!
//! The check is stricter than that, because it compares a log with every entry that was ever stored: an index and
//! a term must identify one entry, with one prefix, forever. Prefixes are compared by their *fingerprint*
//! (`chain`), a hash of all entries up to an index.

use super::{Audit, Cluster, Origin, PerServer, in_words, server};
use crate::raft::Raft;
use crate::raft::log::{Index, Term};
use common::unhashed::Unhashed;
use kernel::blocks::Blocks;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Memory {
    /// The fingerprint of each server's log when it was last checked.
    checked: Unhashed<PerServer<u64>>,
    /// The first entry that was stored at each index, from index 1. Most indexes never have another.
    first: Blocks<Stored>,
    /// All other entries that were ever stored.
    others: VecMap<(Index, Term), Stored>,
}

/// An entry, as the first server to store it had it.
#[derive(Clone, Copy, Debug, Hash)]
struct Stored {
    term: Term,
    /// The fingerprint of the log up to the entry.
    chain: u64,
    origin: Origin,
}

impl Memory {
    fn get(&self, index: Index, term: Term) -> Option<&Stored> {
        let first = self.first.get(index as usize - 1).filter(|stored| stored.term == term);
        first.or_else(|| self.others.get(&(index, term)))
    }

    fn insert(&mut self, index: Index, stored: Stored) {
        if index == self.first.len() as Index + 1 {
            self.first.push(stored);
        } else {
            self.others.insert((index, stored.term), stored);
        }
    }
}

pub fn check(_: &Raft, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let memory = &mut audit.log_matching;
    let log = &cluster.disk(id).log;

    // Most events do not change the log.
    if server(cluster, id).is_none() || memory.checked.0[id.index()] == log.last_chain() {
        return Ok(());
    }
    memory.checked.0[id.index()] = log.last_chain();

    // An entry with a known fingerprint vouches for all before it, so only those after it are checked.
    let is_known = |index: &Index| {
        let stored = log.term(*index).and_then(|term| memory.get(*index, term));
        stored.is_some_and(|stored| Some(stored.chain) == log.chain(*index))
    };
    let oldest = log.base().index.max(1);
    let last_known = (oldest..=log.last_index()).rev().find(is_known);

    let origin = Origin { node: id, record: cluster.record };
    for index in last_known.map_or(oldest, |known| known + 1)..=log.last_index() {
        let (Some(term), Some(chain)) = (log.term(index), log.chain(index)) else { continue };
        match memory.get(index, term) {
            None => memory.insert(index, Stored { term, chain, origin }),
            Some(stored) if stored.chain == chain => {}
            Some(stored) => {
                let reason = explain(cluster, id, index, stored);
                return cluster.violation_since(reason, Some(stored.origin.record));
            }
        }
    }
    Ok(())
}

/// Says where a server's log differs from the one that first had the same index and term.
fn explain(cluster: &Cluster, id: NodeId, index: Index, stored: &Stored) -> String {
    let Stored { term, origin, .. } = *stored;
    let [name, other] = [id, origin.node].map(|id| cluster.name(id));
    let [log, other_log] = [id, origin.node].map(|id| &cluster.disk(id).log);
    let in_common = format!("stored an entry of term {term} at index {index}");

    // The difference cannot be found if the other log has changed since, or either has compacted it.
    let oldest = log.base().index.max(other_log.base().index) + 1;
    let difference = (oldest..=index).find(|at| log.entry(*at) != other_log.entry(*at));
    match (difference, log.entry(index), other_log.entry(index)) {
        (Some(at), Some(mine), Some(theirs)) if at == index && mine.term == theirs.term => {
            let [mine, theirs] = [mine, theirs].map(|entry| in_words(entry.command.op));
            format!(
                "logs diverge at index {at} within term {term}: {name} has {mine}, but {other} has {theirs}"
            )
        }
        (Some(at), ..) => {
            format!("logs diverge at index {at}, although {name} and {other} both {in_common}")
        }
        _ if id == origin.node => format!("{name} has twice {in_common}, with different logs"),
        _ => format!("logs diverge, although {name} and {other} both {in_common}"),
    }
}
