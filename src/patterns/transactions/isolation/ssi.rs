//! Serializable snapshot isolation (Cahill, Röhm and Fekete 2008), with the refinements of PostgreSQL.
//!
//! Under snapshot isolation, every cycle of dependencies has a *pivot*: a transaction with an rw edge from a
//! concurrent one and an rw edge to a concurrent one, of which the latter commits first. Aborting a transaction of
//! each such *dangerous structure* prevents all cycles, and sometimes aborts one that would have closed none.

use super::database::{Database, Transaction};
use super::table::{Timestamp, UNCOMMITTED};

/// Whether there is an rw edge: they are concurrent, and one has written a row that the other has examined.
fn misses(reader: &Transaction, writer: &Transaction) -> bool {
    let are_concurrent = reader.snapshot < writer.commit && writer.snapshot < reader.commit;
    reader.id != writer.id
        && are_concurrent
        && !reader.is_doomed
        && writer.writes.iter().any(|key| reader.reads.iter().any(|it| it.scan(*key)))
}

impl Database {
    /// The committed transactions whose writes this one has missed, the earliest first.
    fn missed<'a>(&'a self, reader: &'a Transaction) -> impl Iterator<Item = &'a Transaction> {
        self.committed.iter().filter(|it| misses(reader, it))
    }

    /// Whether a transaction is the pivot of a dangerous structure, or has an edge to a pivot that has committed.
    fn is_dangerous(&self, it: &Transaction) -> bool {
        let Some(first) = self.missed(it).next() else { return false };
        // A read-only transaction is on no cycle, unless its snapshot includes the one that commits first.
        let is_safe = |reader: &Transaction| {
            let is_read_only = reader.commit != UNCOMMITTED && reader.writes.is_empty();
            first.commit > if is_read_only { reader.snapshot } else { reader.commit }
        };
        let mut readers = self.active.iter().chain(&self.committed);
        readers.any(|reader| misses(reader, it) && !is_safe(reader))
            || self.missed(it).any(|pivot| pivot.has_missed)
    }

    /// Marks the transactions that must not commit. Each fails with its current or next statement.
    pub(super) fn doom(&mut self) {
        for index in 0..self.active.len() {
            self.active[index].is_doomed |= self.is_dangerous(&self.active[index]);
        }
    }

    /// Keeps what a committed transaction has read and written, for as long as a concurrent one is active.
    pub(super) fn remember(&mut self, mut it: Transaction, oldest: Timestamp) {
        let has_missed = self.missed(&it).next().is_some();
        it.has_missed = has_missed;
        self.committed.push(it);
        self.committed.retain(|it| it.commit > oldest);
        self.doom();
    }
}
