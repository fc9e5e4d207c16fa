//! Serializable snapshot isolation, after M. Cahill and others (SIGMOD 2008) and D. Ports and K. Grittner (VLDB 2012).
//!
//! A transaction *misses* a concurrent one if that writes a row that it reads (an rw-antidependency). Each anomaly of
//! snapshot isolation has a reader that misses a pivot, which misses a writer that commits first of the three. Whichever
//! of the reader and the pivot commits last is aborted. In write skew, the reader and the writer are the same. A
//! reader that writes nothing only counts if it has seen the writer's commit.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use crate::model::Key;
use crate::runtime::statement::{Commit, TransactionId};

/// The serializable transactions of a shard. Its times are counts of commits.
#[derive(Clone, Debug, Default, Hash)]
pub struct Certifier {
    now: u64,
    open: BTreeMap<TransactionId, Footprint>,
    /// Those that are certified, and have not ended yet.
    prepared: BTreeMap<TransactionId, Footprint>,
    /// Those that have committed since the oldest open one began, in order.
    committed: VecDeque<Footprint>,
}

#[derive(Clone, Debug, Default, Hash)]
struct Footprint {
    begin: u64,
    end: u64,
    reads: BTreeSet<Key>,
    writes: BTreeSet<Key>,
    /// When the first transaction that it has missed committed.
    first_missed: Option<u64>,
    /// With two-phase commit it can no longer be aborted once it has voted, so it is taken for a pivot.
    is_distributed: bool,
}

impl Footprint {
    fn misses(&self, writer: &Footprint) -> bool {
        !self.reads.is_disjoint(&writer.writes)
    }

    /// Whether it is the reader of a dangerous structure around this pivot.
    fn is_endangered_by(&self, pivot: &Footprint) -> bool {
        let latest = if self.writes.is_empty() { self.begin } else { self.end };
        let is_pivot = pivot.is_distributed || pivot.first_missed.is_some_and(|end| end <= latest);
        is_pivot && self.misses(pivot)
    }
}

impl Certifier {
    pub fn begin(&mut self, id: TransactionId) {
        self.open.insert(id, Footprint { begin: self.now, end: u64::MAX, ..Footprint::default() });
    }

    pub fn read(&mut self, id: TransactionId, key: Key) {
        if let Some(footprint) = self.open.get_mut(&id) {
            footprint.reads.insert(key);
        }
    }

    /// Whether a transaction may commit. One of another isolation level always may.
    pub fn certify(&mut self, id: TransactionId, commit: &Commit) -> bool {
        let Some(mut own) = self.open.remove(&id) else { return true };
        own.writes = commit.writes.iter().map(|write| write.key).collect();

        let first = self.committed.partition_point(|other| other.end <= own.begin);
        let concurrent = || self.committed.range(first..).chain(self.prepared.values());
        own.first_missed = concurrent().find(|other| own.misses(other)).map(|other| other.end);
        if concurrent().any(|other| own.is_endangered_by(other) || other.is_endangered_by(&own)) {
            return false;
        }

        own.is_distributed = commit.part_of.is_some();
        self.prepared.insert(id, own);
        true
    }

    pub fn end(&mut self, id: TransactionId, has_committed: bool) {
        self.open.remove(&id);
        if let Some(footprint) = self.prepared.remove(&id).filter(|_| has_committed) {
            self.record(footprint);
        }

        let oldest = self.open.values().map(|open| open.begin).min().unwrap_or(self.now);
        while self.committed.pop_front_if(|ended| ended.end <= oldest).is_some() {}
    }

    /// A write outside a transaction has committed.
    pub fn autocommit(&mut self, key: Key) {
        if !self.open.is_empty() {
            self.record(Footprint { writes: [key].into(), ..Footprint::default() });
        }
    }

    fn record(&mut self, footprint: Footprint) {
        self.now += 1;
        self.committed.push_back(Footprint { end: self.now, ..footprint });
    }

    /// About how many bytes it takes.
    pub fn size(&self) -> u64 {
        200 * (self.open.len() + self.prepared.len() + self.committed.len()) as u64
    }
}
