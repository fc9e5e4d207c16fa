//! Serializable snapshot isolation (Cahill, Röhm and Fekete 2008), with the refinements of PostgreSQL.
//!
//! There is an *rw edge* from a reader to a concurrent writer if the reader has missed the write, and so must come
//! first in a serial order. Under snapshot isolation, every cycle of dependencies has a *dangerous structure*
//! `reader → pivot → writer` of two rw edges, in which the writer commits first. Aborting one transaction of each such
//! structure prevents all cycles, and sometimes aborts one that would have closed none.

use super::*;

/// Whether there is an rw edge. A doomed reader will not commit, so its edges do not count.
fn misses(reader: &Transaction, writer: &Transaction) -> bool {
    let are_concurrent = reader.snapshot < writer.commit && writer.snapshot < reader.commit;
    reader.id != writer.id
        && are_concurrent
        && !reader.is_doomed
        && writer.writes.iter().any(|key| reader.reads.iter().any(|rows| rows.scan(*key)))
}

impl Database {
    /// The committed transactions whose writes this one has missed, the earliest first.
    fn missed<'a>(&'a self, reader: &'a Transaction) -> impl Iterator<Item = &'a Transaction> {
        self.committed.iter().filter(|writer| misses(reader, writer))
    }

    fn is_pivot(&self, pivot: &Transaction) -> bool {
        let Some(writer) = self.missed(pivot).next() else { return false };
        // A reader that has committed before the writer is harmless. So is a read-only one, unless its snapshot
        // includes the writer.
        let is_harmless = |reader: &Transaction| {
            let is_read_only = reader.commit != UNCOMMITTED && reader.writes.is_empty();
            writer.commit > if is_read_only { reader.snapshot } else { reader.commit }
        };
        let mut readers = self.active.iter().chain(&self.committed);
        readers.any(|reader| misses(reader, pivot) && !is_harmless(reader))
    }

    /// Marks the transactions that must not commit: each pivot, or the reader if the pivot has committed already.
    pub(super) fn doom(&mut self) {
        for index in 0..self.active.len() {
            let own = &self.active[index];
            if self.is_pivot(own) || self.missed(own).any(|pivot| pivot.has_missed) {
                self.active[index].is_doomed = true;
            }
        }
    }

    /// Keeps what a committed transaction has read and written, for as long as a concurrent one is active.
    pub(super) fn remember(&mut self, committed: Transaction, oldest_snapshot: Timestamp) {
        let has_missed = self.missed(&committed).next().is_some();
        self.committed.push(Transaction { has_missed, ..committed });
        self.committed.retain(|other| other.commit > oldest_snapshot);
        self.doom();
    }
}
