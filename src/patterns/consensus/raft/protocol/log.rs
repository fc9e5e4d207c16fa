//! A server's log (5.3): its entries, the consistency check, and the repair of conflicts. It knows no roles and
//! sends nothing.

use std::hash::{Hash, Hasher};

use super::extensions::storage::Storage;
use super::machine::Command;
use kernel::blocks::Blocks;
use kernel::digest::Digest;

/// A term's number; 0 is before the first election.
pub type Term = u64;

/// A log index, counted from 1; 0 is before the first entry.
pub type Index = u64;

/// An index and the term of the entry there, which together identify an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Position {
    pub index: Index,
    pub term: Term,
}

/// An entry of the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Entry {
    /// The term of the leader that created it.
    pub term: Term,
    /// The command for the state machine.
    pub command: Command,
}

/// A server's log. The entries up to its base have been compacted into a snapshot.
#[derive(Clone, Debug, Default, Hash)]
pub struct Log {
    base: Base,
    slots: Blocks<Slot>,
    /// Which entries have reached the disk; none if every write is durable immediately.
    pub(crate) storage: Option<Box<Storage>>,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Slot {
    entry: Entry,
    /// A fingerprint of the log up to this entry. Only the properties read it, to compare logs in one step.
    chain: u64,
}

/// The last compacted entry; index 0 if there is none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Base {
    /// The paper's `lastIncludedIndex`.
    pub index: Index,
    /// The paper's `lastIncludedTerm`.
    pub term: Term,
    /// The fingerprint of the log up to that entry.
    pub chain: u64,
}

/// The hint with which a follower rejects entries, so that the leader can skip a whole term instead of one
/// entry (end of 5.3).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Conflict {
    /// The term of the conflicting entry; none if the log is too short.
    pub term: Option<Term>,
    /// The first index of that term, or the first that is missing.
    pub first: Index,
}

/// Replication.
impl Log {
    /// Appends an entry, and returns its index.
    pub fn push(&mut self, entry: Entry) -> Index {
        let mut chain = Digest::EMPTY;
        chain.word(self.last_chain());
        entry.hash(&mut chain);
        self.slots.push(Slot { entry, chain: chain.finish() });
        self.last_index()
    }

    /// The consistency check: whether the entry at an index has this term. Compacted entries pass, because they
    /// are committed, and so every leader has them.
    pub fn holds(&self, index: Index, term: Term) -> bool {
        index < self.base.index || self.term(index) == Some(term)
    }

    /// Where the leader should look next after the check has failed at `index`.
    pub fn conflict(&self, index: Index) -> Conflict {
        match self.term(index) {
            Some(term) => {
                let earlier = self.slots.partition_point(|slot| slot.entry.term < term);
                Conflict { term: Some(term), first: self.base.index + earlier as Index + 1 }
            }
            None => Conflict { term: None, first: self.last_index() + 1 },
        }
    }

    /// Stores the leader's entries that follow index `prev` (Figure 2, AppendEntries, steps 3 and 4). If that
    /// deletes entries, it returns the first of them and their number.
    pub fn merge(&mut self, prev: Index, entries: &[Entry]) -> Option<(Position, u64)> {
        let mut overwritten = None;
        for (index, entry) in (prev + 1..).zip(entries) {
            match self.term(index) {
                // A compacted entry is committed, so it equals the leader's.
                _ if index <= self.base.index => {}
                // The log has this entry. What follows must stay too: the message may be a delayed one, and
                // later entries may be committed.
                Some(term) if term == entry.term => {}
                // The terms conflict, so this entry and all that follow it give way to the leader's.
                Some(term) => {
                    overwritten = Some((Position { index, term }, self.last_index() + 1 - index));
                    self.truncate(index);
                    self.push(*entry);
                }
                None => {
                    self.push(*entry);
                }
            }
        }
        overwritten
    }

    /// [`Log::merge`] without the safeguard `log_matching`: it keeps whatever the log holds, and appends the
    /// entries that lie past its end.
    pub fn merge_unchecked(&mut self, prev: Index, entries: &[Entry]) {
        for (index, entry) in (prev + 1..).zip(entries) {
            if index > self.last_index() {
                self.push(*entry);
            }
        }
    }

    /// Deletes the entries from an index on.
    pub(super) fn truncate(&mut self, from: Index) {
        self.slots.truncate(self.offset(from).unwrap_or(0));
        if let Some(storage) = &mut self.storage {
            storage.file.truncate(from - 1);
        }
    }
}

/// Lookups.
impl Log {
    /// The index of the last entry, 0 if there was none.
    pub fn last_index(&self) -> Index {
        self.base.index + self.slots.len() as Index
    }

    /// The last entry; index and term are 0 if there was none.
    pub fn last(&self) -> Position {
        let term = self.slots.last().map_or(self.base.term, |slot| slot.entry.term);
        Position { index: self.last_index(), term }
    }

    /// The last index of a term.
    pub fn last_of(&self, term: Term) -> Option<Index> {
        let up_to_term = self.slots.partition_point(|slot| slot.entry.term <= term);
        let last = self.base.index + up_to_term as Index;
        (last > 0 && self.term(last) == Some(term)).then_some(last)
    }

    /// The entry at an index; none if it is compacted or past the end.
    pub fn entry(&self, index: Index) -> Option<&Entry> {
        self.slots.get(self.offset(index)?).map(|slot| &slot.entry)
    }

    /// The entries after [`Log::base`].
    pub fn entries(&self) -> impl ExactSizeIterator<Item = &Entry> + DoubleEndedIterator {
        self.slots.iter().map(|slot| &slot.entry)
    }

    /// At most `limit` entries from an index on.
    pub fn from(
        &self,
        index: Index,
        limit: usize,
    ) -> impl ExactSizeIterator<Item = &Entry> + DoubleEndedIterator {
        let start = self.offset(index).unwrap_or(0);
        self.slots.range(start..start.saturating_add(limit)).map(|slot| &slot.entry)
    }

    /// The term at an index; 0 at index 0, none before the base and past the end.
    pub fn term(&self, index: Index) -> Option<Term> {
        match self.offset(index) {
            Some(offset) => self.slots.get(offset).map(|slot| slot.entry.term),
            None => (index == self.base.index).then_some(self.base.term),
        }
    }

    /// The fingerprint of the log up to an index; none before the base and past the end.
    pub fn chain(&self, index: Index) -> Option<u64> {
        match self.offset(index) {
            Some(offset) => self.slots.get(offset).map(|slot| slot.chain),
            None => (index == self.base.index).then_some(self.base.chain),
        }
    }

    /// The fingerprint of the whole log.
    pub fn last_chain(&self) -> u64 {
        self.slots.last().map_or(self.base.chain, |slot| slot.chain)
    }

    /// Where an index is in `slots`; none up to the base.
    fn offset(&self, index: Index) -> Option<usize> {
        usize::try_from(index.checked_sub(self.base.index + 1)?).ok()
    }
}

/// Compaction (section 7).
impl Log {
    /// The last compacted entry.
    pub fn base(&self) -> Base {
        self.base
    }

    /// Discards the entries up to an index, and returns the new base; none if the log has no such entry.
    pub fn compact(&mut self, index: Index) -> Option<Base> {
        let base = Base { index, term: self.term(index)?, chain: self.chain(index)? };
        let discarded = self.offset(index)? + 1;
        self.slots = self.slots.range(discarded..usize::MAX).copied().collect();
        self.set_base(base);
        Some(base)
    }

    /// Makes the log begin after a leader's snapshot. Later entries are only kept if the log has the snapshot's
    /// last entry; returns whether they were.
    pub fn install(&mut self, base: Base) -> bool {
        if self.term(base.index) == Some(base.term) && self.compact(base.index).is_some() {
            return true;
        }
        self.truncate(self.base.index + 1);
        self.set_base(base);
        false
    }

    /// A snapshot is durable, so the entries that it replaces need no fsync.
    fn set_base(&mut self, base: Base) {
        self.base = base;
        if let Some(storage) = &mut self.storage {
            storage.file.supersede(base.index);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::machine::{Op, Session};
    use super::*;
    use kernel::history::Key;
    use kernel::ids::NodeId;

    /// A log with entries of these terms.
    fn log(terms: &[Term]) -> Log {
        let mut log = Log::default();
        for term in terms {
            log.push(entry(*term));
        }
        log
    }

    fn entry(term: Term) -> Entry {
        let session = Session { client: NodeId(9), number: 0 };
        Entry { term, command: Command { session, serial: 1, op: Op::Put(Key(b'x'), 1) } }
    }

    fn terms(log: &Log) -> Vec<Term> {
        log.entries().map(|entry| entry.term).collect()
    }

    fn entries(terms: &[Term]) -> Vec<Entry> {
        terms.iter().map(|term| entry(*term)).collect()
    }

    #[test]
    fn merge_reports_what_it_overwrites() {
        let mut log = log(&[1, 2, 2, 2]);
        let lost = log.merge(1, &entries(&[3]));
        assert_eq!(lost, Some((Position { index: 2, term: 2 }, 3)));
        assert_eq!(log.merge(1, &entries(&[3, 3])), None);
    }

    #[test]
    fn a_conflict_names_the_first_index_of_its_term() {
        let log = log(&[1, 1, 2, 2, 2]);
        assert_eq!(log.conflict(5), Conflict { term: Some(2), first: 3 });
        assert_eq!(log.conflict(2), Conflict { term: Some(1), first: 1 });
        assert_eq!(log.conflict(9), Conflict { term: None, first: 6 });
        assert_eq!((log.last_of(1), log.last_of(2), log.last_of(3)), (Some(2), Some(5), None));
    }

    #[test]
    fn compacted_entries_pass_the_consistency_check() {
        let mut log = log(&[1, 1, 2, 3, 3]);
        let chain = log.chain(3);
        assert_eq!(log.compact(3).map(|base| (base.index, base.term)), Some((3, 2)));
        assert_eq!((log.last(), terms(&log)), (Position { index: 5, term: 3 }, vec![3, 3]));
        assert_eq!((log.chain(3), log.chain(2), log.term(3)), (chain, None, Some(2)));
        assert!(log.holds(1, 1) && log.holds(3, 2) && !log.holds(3, 1) && !log.holds(6, 3));
        assert_eq!(
            log.merge(1, &entries(&[1, 2, 3, 4])),
            Some((Position { index: 5, term: 3 }, 1))
        );
        assert_eq!(terms(&log), [3, 4]);
        assert_eq!(log.conflict(5), Conflict { term: Some(4), first: 5 });
        assert_eq!((log.last_of(2), log.last_of(3), log.last_of(1)), (Some(3), Some(4), None));
    }

    #[test]
    fn a_snapshot_takes_the_place_of_what_differs() {
        let mut other = log(&[1, 2, 2]);
        let base = other.compact(2).expect("it is there");
        let mut behind = log(&[1]);
        assert!(!behind.install(base));
        assert_eq!(behind.last(), Position { index: 2, term: 2 });
        let mut same = log(&[1, 2, 2]);
        assert!(same.install(base));
        assert_eq!((same.last_index(), terms(&same)), (3, vec![2]));
    }

    #[test]
    fn chains_are_equal_where_prefixes_are() {
        let (one, other) = (log(&[1, 1, 2, 3]), log(&[1, 2, 2, 3]));
        assert_eq!(one.chain(0), other.chain(0));
        assert_eq!(one.chain(1), other.chain(1));
        assert_ne!(one.chain(2), other.chain(2));
        assert_ne!(one.chain(4), other.chain(4), "the same last entry after another prefix");
        assert_eq!(one.chain(5), None);
    }
}
