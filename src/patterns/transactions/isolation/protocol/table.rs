//! The table of a multi-version store: every write adds a version, and readers choose by their snapshot.

use super::*;

/// A position in the order of commits. A snapshot has the versions up to its timestamp.
pub(crate) type Timestamp = u32;

/// The commit timestamp of an open transaction, which is later than any real one.
pub(crate) const UNCOMMITTED: Timestamp = Timestamp::MAX;
/// The writer of the rows that were there before the first transaction.
pub(crate) const INITIAL: TxId = 0;
/// This many versions of a row stay for display, even if no snapshot needs them.
const KEPT: usize = 4;

#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Stored {
    /// The row's key, the writer, and the value, which is `None` after a delete.
    pub(crate) version: Version,
    pub(crate) commit: Timestamp,
}

#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct Table {
    /// Sorted by key, and then in the order in which they were written.
    versions: Vec<Stored>,
    /// The timestamp of the latest commit.
    pub(crate) now: Timestamp,
}

impl Table {
    /// The key and the versions of each row.
    pub(crate) fn rows(&self) -> impl Iterator<Item = (Key, &[Stored])> {
        let rows = self.versions.chunk_by(|a, b| a.version.key == b.version.key);
        rows.map(|row| (row[0].version.key, row))
    }

    pub(super) fn row(&self, key: Key) -> &[Stored] {
        &self.versions[self.range(key)]
    }

    fn range(&self, key: Key) -> std::ops::Range<usize> {
        let start = self.versions.partition_point(|stored| stored.version.key < key);
        start..self.versions.partition_point(|stored| stored.version.key <= key)
    }

    /// The newest version of a row that is the reader's own or in its snapshot.
    pub(super) fn read(&self, key: Key, reader: TxId, snapshot: Timestamp) -> Version {
        let is_visible =
            |stored: &&Stored| stored.version.writer == reader || stored.commit <= snapshot;
        let absent = Version { key, writer: INITIAL, value: None };
        self.row(key).iter().rfind(is_visible).map_or(absent, |stored| stored.version)
    }

    /// Adds a version, which replaces an earlier one of the same row and writer.
    pub(super) fn write(&mut self, version: Version, commit: Timestamp) {
        let Version { key, writer, .. } = version;
        self.versions.retain(|old| old.version.key != key || old.version.writer != writer);
        self.versions.insert(self.range(key).end, Stored { version, commit });
    }

    /// Gives all versions of a writer the same timestamp, so that a snapshot has all of them or none.
    pub(super) fn commit(&mut self, writer: TxId) {
        self.now += 1;
        for stored in self.versions.iter_mut().filter(|stored| stored.version.writer == writer) {
            stored.commit = self.now;
        }
    }

    pub(super) fn abort(&mut self, writer: TxId) {
        self.versions.retain(|stored| stored.version.writer != writer);
    }

    /// Discards the writes of the transactions that a crash has interrupted.
    pub(super) fn recover(&mut self) {
        self.versions.retain(|stored| stored.commit != UNCOMMITTED);
    }

    /// Removes the versions of a row that are older than the one which the oldest snapshot sees.
    pub(super) fn vacuum(&mut self, key: Key, oldest: Timestamp) {
        let row = self.row(key);
        let dead =
            row.iter().take_while(|stored| stored.commit <= oldest).count().saturating_sub(1);
        let count = dead.min(row.len().saturating_sub(KEPT));
        let start = self.range(key).start;
        self.versions.drain(start..start + count);
    }

    /// What a new transaction would read.
    pub(crate) fn committed(&self) -> Values {
        Values(collect(self.rows().filter_map(|(key, row)| {
            Some((key, row.iter().rfind(|stored| stored.commit != UNCOMMITTED)?.version.value?))
        })))
    }
}
