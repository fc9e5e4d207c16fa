//! The disk of a store's node: its rows and all else that its log changes. Replicas apply the same entries.

use std::collections::{BTreeMap, VecDeque};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use common::lease::Lease;
use kernel::time::Time;

use crate::model::{BlockId, EdgeId, FactId, Key, Unfinished};
use crate::runtime::keys::Keys;
use crate::runtime::message::{Event, Reply, Status, Subject};
use crate::runtime::statement::{Commit, RowWrite, TransactionId, Version};

#[derive(Clone, Debug, Default, Hash)]
pub struct Data {
    /// The term whose primary has the same history.
    pub term: u32,
    /// The last entry.
    pub last: Version,
    /// The rows that were ever written.
    rows: BTreeMap<Key, Row>,
    /// By how much their values differ from the first ones in all.
    pub sum: i64,
    pub keys: Keys,
    /// The highest fencing token that has written, for each leadership and lease.
    pub fences: BTreeMap<(BlockId, Key), u32>,
    /// The leases that it grants. Their holders are fencing tokens.
    pub leases: BTreeMap<Key, Lease<u32>>,
    /// The transactions that have voted to commit, and wait for the decision.
    pub prepared: BTreeMap<TransactionId, Arc<Commit>>,
    pub unobserved: Unobserved,
    /// The events that no broker has acknowledged yet, each with the index of its entry.
    pub outbox: VecDeque<(u64, EdgeId, Event)>,
    pub facts: SweptFacts,
}

/// The first commit of each fact and request number, in a store that a sweep looks at.
#[derive(Clone, Debug, Default)]
pub struct SweptFacts(BTreeMap<(FactId, u32), Recorded>);

#[derive(Clone, Debug, Hash)]
struct Recorded {
    at: Time,
    subject: Subject,
    value: i64,
}

impl SweptFacts {
    /// The response with the first unfinished request from a number on.
    pub fn find(&self, wanted: &Unfinished, from: u32, now: Time) -> Option<Reply> {
        let begun = self.0.range((wanted.begun?, from)..=(wanted.begun?, u32::MAX));
        let found =
            begun.map(|(_, recorded)| recorded).find(|Recorded { at, subject, .. }| {
                let has = |fact: &FactId| self.0.contains_key(&(*fact, subject.request));
                now.since(*at) >= wanted.age && !wanted.finished.iter().any(has)
            })?;
        Some(Reply { status: Status::Found(found.subject), ..Reply::of(found.value) })
    }
}

/// The length is left out, so that it adds nothing to the digests of a design without a sweep.
impl Hash for SweptFacts {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.iter().for_each(|entry| entry.hash(state));
    }
}

/// The commits that the checks have yet to hear of.
#[derive(Clone, Debug, Default)]
pub struct Unobserved(pub VecDeque<Applied>);

#[derive(Clone, Debug)]
pub struct Applied {
    pub version: Version,
    pub commit: Arc<Commit>,
    /// Whether a promise is about it.
    pub is_promised: bool,
}

impl Unobserved {
    fn promised(&self) -> impl Iterator<Item = (Version, &Arc<Commit>)> {
        self.0.iter().filter(|it| it.is_promised).map(|it| (it.version, &it.commit))
    }
}

/// Commits without a promise are only counted, and must leave the digests of snapshots as they are.
impl Hash for Unobserved {
    fn hash<H: Hasher>(&self, state: &mut H) {
        Vec::from_iter(self.promised()).hash(state);
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Row {
    pub value: i64,
    pub version: Version,
    /// The request that has written it.
    pub writer: u32,
    /// Whether it was written and not deleted.
    pub exists: bool,
}

impl Row {
    /// The row that a write leaves.
    pub fn after(write: &RowWrite, version: Version, writer: u32) -> Row {
        Row { value: write.after, version, writer, exists: !write.is_deleted }
    }
}

/// An entry of the log.
#[derive(Clone, Debug, Hash)]
pub enum Entry {
    Commit(Arc<Commit>),
    Prepare(TransactionId, Arc<Commit>),
    /// Commits a prepared transaction, or rolls it back.
    Finish(TransactionId, bool),
    Lease(Key, Lease<u32>),
    /// Deletes all rows and idempotency keys.
    Truncate,
}

impl Data {
    /// Its term, and the index of its last entry.
    pub fn progress(&self) -> (u32, u64) {
        (self.term, self.last.index())
    }

    pub fn unpublished(&self) -> u32 {
        self.outbox.len() as u32
    }

    /// A row; one that was never written has the value `initial`.
    pub fn row(&self, key: Key, initial: i64) -> Row {
        let new =
            Row { value: initial, version: Version::default(), writer: u32::MAX, exists: false };
        self.rows.get(&key).copied().unwrap_or(new)
    }

    /// Stores a row, unless it has a later version already.
    pub fn merge(&mut self, key: Key, row: Row) {
        let known = self.rows.entry(key).or_insert(row);
        if row.version > known.version {
            *known = row;
        }
    }

    /// What an entry would commit.
    pub fn commit_of(&self, entry: &Entry) -> Option<Arc<Commit>> {
        match entry {
            Entry::Commit(commit) => Some(Arc::clone(commit)),
            Entry::Finish(id, true) => self.prepared.get(id).cloned(),
            _ => None,
        }
    }

    /// Applies the next entry. `is_watched` says whether a promise is about these rows.
    pub fn apply(&mut self, entry: &Entry, is_watched: bool, now: Time) {
        self.last = Version::new(self.term, self.last.index() + 1);
        if let Some(commit) = self.commit_of(entry) {
            self.commit(commit, is_watched, now);
        }
        match entry {
            Entry::Commit(_) => {}
            Entry::Prepare(id, commit) => _ = self.prepared.insert(*id, Arc::clone(commit)),
            Entry::Finish(id, _) => _ = self.prepared.remove(id),
            Entry::Lease(key, lease) => _ = self.leases.insert(*key, *lease),
            Entry::Truncate => (self.rows, self.keys, self.sum, self.facts) = Default::default(),
        }
    }

    fn commit(&mut self, commit: Arc<Commit>, is_watched: bool, now: Time) {
        let version = commit.timestamp.unwrap_or(self.last);
        for write in &commit.writes {
            self.merge(write.key, Row::after(write, version, commit.request));
            self.sum = self.sum.wrapping_add(write.after.wrapping_sub(write.before));
        }
        if let Some((subject, value)) = commit.subject.0 {
            for (fact, _) in commit.facts.iter().filter(|(_, amount)| *amount != 0) {
                let entry = self.facts.0.entry((*fact, subject.request));
                entry.or_insert(Recorded { at: now, subject, value });
            }
        }
        for (key, until) in &commit.keys {
            self.keys.insert(*key, *until, Ok(0), now);
        }
        if let Some(fence) = commit.fence {
            let highest = self.fences.entry(fence.of).or_default();
            *highest = fence.token.max(*highest);
        }
        self.outbox
            .extend(commit.events.iter().map(|(edge, event)| (self.last.index(), *edge, *event)));
        let is_promised = is_watched || !commit.facts.is_empty() || commit.part_of.is_some();
        self.unobserved.0.push_back(Applied { version: self.last, commit, is_promised });
    }

    /// The index up to which the promises have heard of their commits, and all events are published.
    pub fn relayed(&self) -> u64 {
        let promised = self.unobserved.promised().next().map(|(version, _)| version.index());
        let firsts = [promised, self.outbox.front().map(|it| it.0)];
        firsts.into_iter().flatten().min().map_or(self.last.index(), |first| first - 1)
    }

    /// The index up to which all commits were observed.
    pub fn observed(&self) -> u64 {
        self.unobserved.0.front().map_or(self.last.index(), |first| first.version.index() - 1)
    }

    /// Forgets what the primary has observed and published.
    pub fn forget_relayed(&mut self, relayed: u64, observed: u64) {
        let told = relayed.min(observed);
        while self.unobserved.0.pop_front_if(|it| it.version.index() <= told).is_some() {}
        while self.outbox.pop_front_if(|it| it.0 <= relayed).is_some() {}
    }

    /// The number of rows that were written.
    pub fn row_count(&self) -> usize {
        self.rows.len()
    }

    /// About how many bytes it takes.
    pub fn size(&self) -> u64 {
        let small = self.rows.len() + self.fences.len() + self.leases.len() + self.facts.0.len();
        let commits = self.prepared.len() + self.unobserved.0.len();
        48 * small as u64 + 400 * commits as u64 + 100 * self.outbox.len() as u64 + self.keys.size()
    }
}
