//! The table of a multi-version store: every write adds a version, and readers choose by their snapshot.

use super::statement::Values;
use check::versioned::{Key, Version};
use pattern::prelude::*;

/// A position in the order of commits. A snapshot has the versions up to its timestamp.
pub(super) type Timestamp = u32;

/// The timestamp of what has not committed.
pub(super) const UNCOMMITTED: Timestamp = Timestamp::MAX;
/// The writer of the rows that were there before the first transaction.
pub(super) const INITIAL: u32 = 0;
/// So many versions of a row stay for display, even if no snapshot needs them.
const KEPT: usize = 4;

/// A version, and when its writer committed.
pub(super) type Stored = (Version, Timestamp);

#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Table {
    /// By key, and then in the order in which they were written.
    versions: Vec<Stored>,
    /// The timestamp of the latest commit.
    pub(super) now: Timestamp,
}

impl Table {
    /// The versions of each row.
    pub(super) fn rows(&self) -> impl Iterator<Item = &[Stored]> {
        self.versions.chunk_by(|a, b| a.0.key == b.0.key)
    }

    pub(super) fn row(&self, key: Key) -> &[Stored] {
        let first = self.versions.partition_point(|it| it.0.key < key);
        &self.versions[first..self.versions.partition_point(|it| it.0.key <= key)]
    }

    /// The newest version of a row that is the reader's own or in a snapshot.
    pub(super) fn read(&self, key: Key, reader: u32, snapshot: Timestamp) -> Version {
        let visible = self.row(key).iter().rfind(|it| it.0.writer == reader || it.1 <= snapshot);
        visible.map_or(Version { key, writer: INITIAL, value: None }, |it| it.0)
    }

    /// Adds a version, which replaces an earlier one of the same writer.
    pub(super) fn write(&mut self, version: Version, at: Timestamp) {
        self.versions.retain(|(it, _)| (it.key, it.writer) != (version.key, version.writer));
        let index = self.versions.partition_point(|it| it.0.key <= version.key);
        self.versions.insert(index, (version, at));
    }

    pub(super) fn commit(&mut self, writer: u32) {
        self.now += 1;
        self.versions.iter_mut().filter(|it| it.0.writer == writer).for_each(|it| it.1 = self.now);
    }

    pub(super) fn abort(&mut self, writer: u32) {
        self.versions.retain(|it| it.0.writer != writer);
    }

    /// Discards the writes of the transactions that a crash has interrupted.
    pub(super) fn recover(&mut self) {
        self.versions.retain(|it| it.1 != UNCOMMITTED);
    }

    /// Removes the old versions of a row that no snapshot from this one on can see.
    pub(super) fn vacuum(&mut self, key: Key, oldest: Timestamp) {
        let row = self.row(key);
        let dead = row.iter().take_while(|it| it.1 <= oldest).count().saturating_sub(1);
        let count = dead.min(row.len().saturating_sub(KEPT));
        let first = self.versions.partition_point(|it| it.0.key < key);
        self.versions.drain(first..first + count);
    }

    /// What a new transaction would read.
    pub(super) fn committed(&self) -> Values {
        let latest = self.rows().filter_map(|row| row.iter().rfind(|it| it.1 != UNCOMMITTED));
        Values(collect(latest.filter_map(|(it, _)| Some((it.key, it.value?)))))
    }
}
