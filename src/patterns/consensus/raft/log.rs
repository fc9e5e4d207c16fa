//! A server's log: its entries, the consistency check, and the repair of what differs. Knows no
//! roles and sends nothing; it is the part of Raft that can be understood on its own (5.3).

use std::fmt;
use std::hash::{Hash, Hasher};

use super::machine::Command;
use super::storage::Storage;
use kernel::blocks::Blocks;
use kernel::digest::Digest;
use pattern::prelude::*;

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

/// `2@1`.
impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}", self.index, self.term)
    }
}

/// An entry of the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Entry {
    /// The term of the leader that created it.
    pub term: Term,
    /// What it does when it is applied.
    pub command: Command,
}

/// `x=1 of term 2`.
impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of term {}", self.command.op, self.term)
    }
}

/// A server's log. A prefix may have been compacted into a snapshot.
#[derive(Clone, Debug, Default, Hash)]
pub struct Log {
    base: Base,
    /// Each entry with a fingerprint of the whole log up to it. The protocol never looks at that;
    /// the properties compare logs by it without walking them.
    entries: Blocks<(Entry, u64)>,
    /// Which entries are on disk; none if all are, always.
    pub(super) storage: Option<Box<Storage>>,
}

/// The last compacted entry; index 0 if there is none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Base {
    /// Its index.
    pub index: Index,
    /// Its term.
    pub term: Term,
    /// The fingerprint of the log up to it.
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

impl Log {
    /// The index of the last entry, 0 if there was none.
    pub fn last_index(&self) -> Index {
        self.base.index + self.entries.len() as Index
    }

    /// The last entry; index and term are 0 if there was none.
    pub fn last(&self) -> Position {
        let term = self.entries.last().map_or(self.base.term, |(entry, _)| entry.term);
        Position { index: self.last_index(), term }
    }

    /// The last entry that is gone.
    pub fn base(&self) -> Base {
        self.base
    }

    /// The entries after [`Log::base`].
    pub fn entries(&self) -> impl ExactSizeIterator<Item = &Entry> + DoubleEndedIterator {
        self.entries.iter().map(|(entry, _)| entry)
    }

    /// The entry at an index; none if it is compacted or past the end.
    pub fn entry(&self, index: Index) -> Option<&Entry> {
        self.entries.get(self.slot(index)?).map(|(entry, _)| entry)
    }

    /// The term at an index; 0 at index 0, none before the base and past the end.
    pub fn term(&self, index: Index) -> Option<Term> {
        match self.slot(index) {
            Some(slot) => self.entries.get(slot).map(|(entry, _)| entry.term),
            None => (index == self.base.index).then_some(self.base.term),
        }
    }

    /// The fingerprint of the log up to an index: equal if and only if the entries are. None before
    /// the base and past the end.
    pub fn chain(&self, index: Index) -> Option<u64> {
        match self.slot(index) {
            Some(slot) => self.entries.get(slot).map(|(_, chain)| *chain),
            None => (index == self.base.index).then_some(self.base.chain),
        }
    }

    /// The fingerprint of the whole log.
    pub fn last_chain(&self) -> u64 {
        self.entries.last().map_or(self.base.chain, |(_, chain)| *chain)
    }

    /// A limited number of entries from an index on.
    pub fn from(
        &self,
        index: Index,
        most: usize,
    ) -> impl ExactSizeIterator<Item = &Entry> + DoubleEndedIterator {
        let start = self.slot(index).unwrap_or(0);
        self.entries.range(start..start.saturating_add(most)).map(|(entry, _)| entry)
    }

    /// Adds an entry at the end and gives its index.
    pub fn push(&mut self, entry: Entry) -> Index {
        let mut chain = Digest::EMPTY;
        chain.word(self.last_chain());
        entry.hash(&mut chain);
        self.entries.push((entry, chain.finish()));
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
                let first = self.entries.partition_point(|(entry, _)| entry.term < term);
                Conflict { term: Some(term), first: self.base.index + first as Index + 1 }
            }
            None => Conflict { term: None, first: self.last_index() + 1 },
        }
    }

    /// The last index of a term.
    pub fn last_of(&self, term: Term) -> Option<Index> {
        let end = self.entries.partition_point(|(entry, _)| entry.term <= term) as Index;
        let end = self.base.index + end;
        (end > 0 && self.term(end) == Some(term)).then_some(end)
    }

    /// Takes in a leader's entries that follow `prev`. What is there already stays; only a real
    /// conflict removes anything, because the message may be an old one that arrives late, and
    /// the entries past it may be committed. Gives the first entry that was removed, and how many
    /// were.
    pub fn merge(&mut self, prev: Index, entries: &[Entry]) -> Option<(Position, u64)> {
        let mut overwritten = None;
        for (index, entry) in (prev + 1..).zip(entries) {
            match self.term(index) {
                // It is compacted, so it is committed and equal.
                _ if index <= self.base.index => {}
                Some(term) if term == entry.term => {}
                Some(term) => {
                    let count = self.last_index() + 1 - index;
                    self.truncate(index);
                    overwritten = Some((Position { index, term }, count));
                    self.push(*entry);
                }
                None => {
                    self.push(*entry);
                }
            }
        }
        overwritten
    }

    /// [`Log::merge`] without the consistency check: it appends the entries that would lie past the end of this
    /// log, whatever the log holds.
    pub fn merge_unchecked(&mut self, prev: Index, entries: &[Entry]) {
        for (index, entry) in (prev + 1..).zip(entries) {
            if index > self.last_index() {
                self.push(*entry);
            }
        }
    }

    /// Drops everything up to an index; none if there is nothing there to drop.
    pub fn compact(&mut self, index: Index) -> Option<Base> {
        let (term, chain) = (self.term(index)?, self.chain(index)?);
        let gone = self.slot(index)? + 1;
        self.entries = self.entries.range(gone..usize::MAX).copied().collect();
        self.set_base(Base { index, term, chain });
        Some(self.base)
    }

    /// Puts a snapshot in place of everything up to its index. What follows is kept if the log has
    /// the entry at that index, and dropped otherwise; says whether it was kept.
    pub fn install(&mut self, base: Base) -> bool {
        if self.term(base.index) == Some(base.term) && self.compact(base.index).is_some() {
            return true;
        }
        self.truncate(self.base.index + 1);
        self.set_base(base);
        false
    }

    /// Shows the newest entries with their terms.
    pub(super) fn show(&self, view: &mut NodeView) {
        let first = (self.last_index() + 1).saturating_sub(32).max(self.base.index + 1);
        let before = if first > 1 { "… " } else { "" };
        view.field("log", format_args!("{before}{}", in_words(self.from(first, 32))));
        if self.storage.is_some() {
            view.field("synced up to", self.synced());
        }
        if self.stall().is_some() {
            view.field("disk", "stalled");
        }
    }

    /// A snapshot is durable, so the entries that it replaces need no fsync.
    fn set_base(&mut self, base: Base) {
        self.base = base;
        if let Some(storage) = &mut self.storage {
            storage.file.supersede(base.index);
        }
    }

    /// Removes the entries from an index on.
    pub(super) fn truncate(&mut self, from: Index) {
        self.entries.truncate(self.slot(from).unwrap_or(0));
        if let Some(storage) = &mut self.storage {
            storage.file.truncate(from - 1);
        }
    }

    /// The position of an index in the list; none up to the base. A log has fewer than 2³² entries, because a
    /// run has fewer records.
    fn slot(&self, index: Index) -> Option<usize> {
        let slot = index.checked_sub(self.base.index + 1)?;
        usize::try_from(slot).ok()
    }
}

/// Entries with their terms: `x=1@2 y=2@2`.
pub(super) fn in_words<'a>(entries: impl ExactSizeIterator<Item = &'a Entry>) -> String {
    match entries.len() {
        0 => "none".into(),
        _ => join(
            entries.map(|it| fmt::from_fn(|f| write!(f, "{}@{}", it.command.op, it.term))),
            " ",
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::super::machine::{Op, Session};
    use super::*;
    use kernel::history::Key;

    /// A log with entries of these terms.
    fn log(terms: &[Term]) -> Log {
        let mut log = Log::default();
        terms.iter().for_each(|term| {
            log.push(entry(*term));
        });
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
    fn what_was_overwritten_is_told() {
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
    fn what_is_gone_is_what_everybody_has() {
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
