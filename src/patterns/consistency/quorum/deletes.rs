//! What checks and the figure remember of dropped tombstones, and of values that have come back.

use super::properties::supersedes;
use super::versions::{Siblings, Version};
use super::{Node, Op, Quorum};
use crate::shared::versions::VersionVector;
use common::unhashed::Unhashed;
use kernel::history::Key;
use kernel::ids::RecordId;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Deletes {
    /// What each replica stored after its last event.
    stored: VecMap<NodeId, Vec<(Key, Siblings)>>,
    /// What the dropped tombstones of each key had replaced, and when the last one was dropped.
    purged: VecMap<Key, (VersionVector, Unhashed<RecordId>)>,
    /// Writes that were deleted before they were acknowledged. A retry may store them again at any time.
    in_progress: Vec<(Key, Version)>,
    /// The first deleted value that a replica has stored again, and when its tombstone was dropped.
    pub(super) resurrected: Option<(NodeId, Key, u32, Unhashed<RecordId>)>,
}

impl Deletes {
    /// Sees a node of the ring after an event.
    pub(super) fn observe(&mut self, it: &Quorum, cluster: &Cluster<Quorum>, id: NodeId) {
        if cluster.options().gc_grace == Duration::ZERO {
            return;
        }
        let now = cluster.disk(id).versions.iter().as_slice();
        let stored = self.stored.get_or_insert_with(id, Vec::new);
        if stored == now {
            return;
        }
        let before = std::mem::replace(stored, now.to_vec());
        for (key, gone) in lacking(it, &before, now).filter(|it| it.1.is_tombstone) {
            let mut vector = self.purged(key).cloned().unwrap_or_default();
            vector.merge(&gone.vector);
            self.purged.insert(key, (vector, Unhashed(cluster.record)));
        }
        for (key, new) in lacking(it, now, &before) {
            if new.is_tombstone {
                self.note_writes_in_progress(cluster, key, new);
            } else if self.is_deleted(key, new) && self.resurrected.is_none() {
                self.resurrected = self.purged.get(&key).map(|it| (id, key, new.value, it.1));
            }
        }
    }

    fn note_writes_in_progress(
        &mut self,
        cluster: &Cluster<Quorum>,
        key: Key,
        tombstone: &Version,
    ) {
        for id in cluster.ids() {
            if let Some(Node::Client(client)) = cluster.node(id)
                && let Some(Op::Put(written, version)) = client.waiting().map(|it| &it.op)
                && *written == key
                && !version.is_tombstone
                && tombstone.vector.covers(&version.vector)
                && !self.is_in_progress(key, version)
            {
                self.in_progress.push((key, version.clone()));
            }
        }
    }

    fn is_in_progress(&self, key: Key, version: &Version) -> bool {
        self.in_progress.iter().any(|it| it.0 == key && it.1 == *version)
    }

    /// What the dropped tombstones of a key had replaced, if there were any.
    pub(super) fn purged(&self, key: Key) -> Option<&VersionVector> {
        self.purged.get(&key).map(|it| &it.0)
    }

    pub(super) fn has_purged(&self) -> bool {
        !self.purged.is_empty()
    }

    /// Whether a version is a dropped tombstone, or was replaced by one.
    pub(super) fn is_purged(&self, key: Key, version: &Version) -> bool {
        self.purged(key).is_some_and(|it| it.covers(&version.vector))
    }

    /// Whether a version is a value that must never be seen again.
    pub(super) fn is_deleted(&self, key: Key, version: &Version) -> bool {
        !version.is_tombstone && self.is_purged(key, version) && !self.is_in_progress(key, version)
    }

    /// Whether a read has returned a version that was due, or what has taken its place: a newer one, or nothing
    /// if it has been purged.
    pub(super) fn accounts_for(
        &self,
        it: &Quorum,
        key: Key,
        found: &Siblings,
        due: &Version,
    ) -> bool {
        let is_older = |old: &Version| due.vector.covers(&old.vector) && self.is_deleted(key, old);
        found.0.iter().any(|new| supersedes(it, new, due))
            || self.is_purged(key, due) && !found.0.iter().any(is_older)
    }
}

/// The versions of some rows that others neither have nor replace.
fn lacking<'a>(
    it: &'a Quorum,
    rows: &'a [(Key, Siblings)],
    others: &'a [(Key, Siblings)],
) -> impl Iterator<Item = (Key, &'a Version)> {
    let all = rows.iter().flat_map(|(key, versions)| versions.0.iter().map(|it| (*key, it)));
    all.filter(|(key, version)| !others.iter().any(|row| row.0 == *key && row.1.has(version, it)))
}
