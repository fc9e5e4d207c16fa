//! A log that messages can carry whole, because copying and hashing it take no longer as it grows.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use kernel::blocks::Blocks;
use kernel::digest::Digest;

/// A log of up to this many entries hashes like a vector, so the links to short runs keep their digests.
const HASHED_IN_FULL: usize = 64;

/// An append-only list whose copies share its entries.
#[derive(Clone, Debug)]
pub struct SharedLog<T> {
    /// `None` while it is empty, so that a heartbeat allocates nothing.
    entries: Option<Arc<Blocks<T>>>,
    /// The digest of all entries.
    digest: Digest,
}

impl<T> Default for SharedLog<T> {
    fn default() -> SharedLog<T> {
        SharedLog { entries: None, digest: Digest::EMPTY }
    }
}

impl<T> SharedLog<T> {
    /// The number of entries.
    pub fn len(&self) -> usize {
        self.entries.as_ref().map_or(0, |entries| entries.len())
    }

    /// Whether it has no entries.
    pub fn is_empty(&self) -> bool {
        self.entries.is_none()
    }

    pub(crate) fn get(&self, index: usize) -> Option<&T> {
        self.entries.as_ref()?.get(index)
    }

    pub(crate) fn last(&self) -> Option<&T> {
        self.entries.as_ref()?.last()
    }
}

impl<T: Clone + Hash> SharedLog<T> {
    pub(crate) fn push(&mut self, entry: T) {
        entry.hash(&mut self.digest);
        Arc::make_mut(self.entries.get_or_insert_default()).push(entry);
    }
}

impl<T: Hash> Hash for SharedLog<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.len().hash(state);
        match &self.entries {
            Some(entries) if entries.len() <= HASHED_IN_FULL => {
                entries.iter().for_each(|entry| entry.hash(state));
            }
            Some(_) => self.digest.finish().hash(state),
            None => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::digest::digest_of;

    fn log_of(entries: &[Option<u32>]) -> SharedLog<Option<u32>> {
        let mut log = SharedLog::default();
        entries.iter().for_each(|entry| log.push(*entry));
        log
    }

    #[test]
    fn a_short_log_hashes_like_a_vector_and_a_long_one_by_all_its_entries() {
        let mut entries: Vec<Option<u32>> = (0..1_000).map(Some).collect();
        for length in [0, 1, HASHED_IN_FULL] {
            assert_eq!(digest_of(log_of(&entries[..length])), digest_of(&entries[..length]));
        }

        let original = log_of(&entries);
        assert_eq!(digest_of(&original), digest_of(log_of(&entries)));
        entries[0] = None;
        assert_ne!(digest_of(&original), digest_of(log_of(&entries)));
    }

    #[test]
    fn a_copy_does_not_grow_with_its_original() {
        let mut log = log_of(&[Some(1)]);
        let copy = log.clone();
        log.push(Some(2));
        assert_eq!((copy.last(), log.last()), (Some(&Some(1)), Some(&Some(2))));
    }
}
