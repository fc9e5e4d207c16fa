//! What the checks and the figure remember of deletes. A dropped (*purged*) tombstone leaves no trace on a disk, so
//! this compares each replica's data before and after each event, to notice it and any value that comes back.

use super::*;
use crate::quorum::protocol::merkle::Row;
use crate::shared::versions::VersionVector;

#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct Deletes {
    /// What each replica stored after its last event.
    stored: VecMap<NodeId, Vec<Row>>,
    /// What the dropped tombstones of each key had replaced, and when the last one was dropped.
    purged: VecMap<Key, (VersionVector, Unhashed<RecordId>)>,
    /// Writes that were deleted before they were acknowledged. A retry may store them again at any time.
    in_progress: Vec<(Key, Version)>,
    /// The first deleted value that a replica has stored again, and when its tombstone was dropped.
    pub(crate) resurrected: Option<ValueAt>,
    pub(super) resurrected_after: Unhashed<Option<RecordId>>,
}

impl Deletes {
    pub(crate) fn observe(&mut self, params: &Quorum, cluster: &Cluster, id: NodeId) {
        if params.gc_grace == Duration::ZERO {
            return;
        }
        let now = cluster.disk(id).versions.iter().as_slice();
        let stored = self.stored.get_or_insert_with(id, Vec::new);
        if stored == now {
            return;
        }
        let before = std::mem::replace(stored, now.to_vec());

        // A tombstone that is gone without a replacement was purged.
        let removed = lacking(params, &before, now);
        for (key, gone) in removed.into_iter().filter(|(_, gone)| gone.is_tombstone) {
            let mut vector = self.purged(key).cloned().unwrap_or_default();
            vector.merge(&gone.vector);
            self.purged.insert(key, (vector, Unhashed(cluster.record)));
        }
        for (key, new) in lacking(params, now, &before) {
            if new.is_tombstone {
                self.note_writes_in_progress(cluster, key, new);
            } else if self.is_deleted(key, new) && self.resurrected.is_none() {
                self.resurrected = Some(ValueAt { node: id, key, value: new.value });
                self.resurrected_after.0 = self.purged.get(&key).map(|(_, record)| record.0);
            }
        }
    }

    fn note_writes_in_progress(&mut self, cluster: &Cluster, key: Key, tombstone: &Version) {
        for id in cluster.ids() {
            if let Some(Op::Put(written, version)) = waiting(cluster, id).map(|request| &request.op)
                && *written == key
                && !version.is_tombstone
                && tombstone.covers(version)
                && !self.is_in_progress(key, version)
            {
                self.in_progress.push((key, version.clone()));
            }
        }
    }

    fn is_in_progress(&self, key: Key, version: &Version) -> bool {
        self.in_progress.iter().any(|(written, write)| *written == key && write == version)
    }

    /// What the dropped tombstones of a key had replaced, if there were any.
    pub(crate) fn purged(&self, key: Key) -> Option<&VersionVector> {
        self.purged.get(&key).map(|(vector, _)| vector)
    }

    pub(crate) fn has_purged(&self) -> bool {
        !self.purged.is_empty()
    }

    /// Whether a version is a dropped tombstone, or was replaced by one.
    pub(crate) fn is_purged(&self, key: Key, version: &Version) -> bool {
        self.purged(key).is_some_and(|purged| purged.covers(&version.vector))
    }

    /// Whether a version is a value that must never be seen again.
    pub(crate) fn is_deleted(&self, key: Key, version: &Version) -> bool {
        !version.is_tombstone && self.is_purged(key, version) && !self.is_in_progress(key, version)
    }

    /// Whether the result of a read has missed the version `due`. A later timestamp may stand for a concurrent
    /// write, but not for one that replaces it. A purged version is missed only if an older, deleted value is returned.
    pub(crate) fn misses(&self, params: &Quorum, key: Key, read: &Siblings, due: &Version) -> bool {
        let is_newer =
            |new: &Version| new.covers(due) || (new.replaces(due, params) && !due.covers(new));
        let is_older = |old: &Version| due.covers(old) && self.is_deleted(key, old);
        let is_rightly_gone = self.is_purged(key, due) && !read.0.iter().any(is_older);
        !read.0.iter().any(is_newer) && !is_rightly_gone
    }
}

/// The versions in `rows` that `others` neither have nor replace.
fn lacking<'a>(params: &Quorum, rows: &'a [Row], others: &[Row]) -> Vec<(Key, &'a Version)> {
    let has =
        |key, version| others.iter().any(|(other, row)| *other == key && row.has(version, params));
    let versions = rows.iter().flat_map(|(key, row)| row.0.iter().map(|version| (*key, version)));
    collect(versions.filter(|(key, version)| !has(*key, version)))
}
