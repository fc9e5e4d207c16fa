//! A small map: a vector of entries, sorted by key.
//!
//! It is used for maps with a handful of entries. For those, a vector is as fast as a tree and
//! faster to copy. The standard library's tree would add 4 kB of WebAssembly for each pair of
//! types.

use std::cmp::Ordering;
use std::hash::{Hash, Hasher};
use std::hint::select_unpredictable;

/// A map from keys to values, in ascending order of the keys.
#[derive(Clone, Debug)]
pub struct VecMap<K, V> {
    entries: Vec<(K, V)>,
    /// The index of the entry that was changed last. A handler often looks for the same key several times.
    recent: usize,
}

impl<K, V> Default for VecMap<K, V> {
    fn default() -> VecMap<K, V> {
        VecMap { entries: Vec::new(), recent: 0 }
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for VecMap<K, V> {
    fn eq(&self, other: &VecMap<K, V>) -> bool {
        self.entries == other.entries
    }
}

impl<K: Eq, V: Eq> Eq for VecMap<K, V> {}

impl<K: Hash, V: Hash> Hash for VecMap<K, V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.entries.hash(state);
    }
}

impl<K: Ord, V> VecMap<K, V> {
    /// The value of a key.
    pub fn get(&self, key: &K) -> Option<&V> {
        self.place(key).ok().map(|index| &self.entries[index].1)
    }

    /// A mutable reference to the value of a key.
    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        self.recent = self.place(key).ok()?;
        Some(&mut self.entries[self.recent].1)
    }

    /// Sets the value of a key, and returns the previous one.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.place(&key) {
            Ok(index) => Some(std::mem::replace(&mut self.entries[index].1, value)),
            Err(index) => {
                self.entries.insert(index, (key, value));
                self.recent = index;
                None
            }
        }
    }

    /// The value of a key, which is inserted if it is missing.
    pub fn get_or_insert_with(&mut self, key: K, value: impl FnOnce() -> V) -> &mut V {
        let index = self.place(&key).unwrap_or_else(|index| {
            self.entries.insert(index, (key, value()));
            index
        });
        &mut self.entries[index].1
    }

    /// Removes a key, and returns its value.
    pub fn remove(&mut self, key: &K) -> Option<V> {
        self.place(key).ok().map(|index| self.entries.remove(index).1)
    }

    /// Removes all entries for which the function returns false.
    pub fn retain(&mut self, mut keeps: impl FnMut(&K, &V) -> bool) {
        self.entries.retain(|(key, value)| keeps(key, value));
    }

    /// Whether nothing is in it.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// The number of entries.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// All entries.
    pub fn iter(&self) -> std::slice::Iter<'_, (K, V)> {
        self.entries.iter()
    }

    /// The index of a key, or the one at which it would be inserted.
    fn place(&self, key: &K) -> Result<usize, usize> {
        search(self.entries.len(), self.recent, &|index| self.entries[index].0.cmp(key))
    }
}

/// Finds a key among so many sorted ones, which are compared with it by their indexes. Where code is
/// compiled for size, all tables share this function.
#[inline]
fn search(
    count: usize,
    recent: usize,
    compare: &dyn Fn(usize) -> Ordering,
) -> Result<usize, usize> {
    if recent < count && compare(recent).is_eq() {
        return Ok(recent);
    }
    // Keys are often numbers that are given out in order.
    if count == 0 || compare(count - 1).is_lt() {
        return Err(count);
    }
    // The first key that is not less is one of `size` from `first` on.
    let (mut first, mut size) = (0, count);
    while size > 1 {
        let half = size / 2;
        first = select_unpredictable(compare(first + half - 1).is_lt(), first + half, first);
        size -= half;
    }
    if compare(first).is_eq() { Ok(first) } else { Err(first) }
}

impl<K, V> IntoIterator for VecMap<K, V> {
    type Item = (K, V);
    type IntoIter = std::vec::IntoIter<(K, V)>;

    fn into_iter(self) -> Self::IntoIter {
        self.entries.into_iter()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_search_finds_what_that_of_the_standard_library_finds() {
        for count in 0..20 {
            let keys: Vec<usize> = (0..count).map(|index| 2 * index + 1).collect();
            for (key, recent) in (0..42).flat_map(|key| (0..21).map(move |recent| (key, recent))) {
                let found = search(count, recent, &|index| keys[index].cmp(&key));
                assert_eq!(found, keys.binary_search(&key), "{key} among {count}");
            }
        }
    }

    #[test]
    fn keys_are_in_order_and_have_one_value_each() {
        let mut table = VecMap::default();
        for (key, value) in [(3, 'c'), (1, 'a'), (2, 'b')] {
            assert_eq!(table.insert(key, value), None);
        }
        assert_eq!(table.insert(2, 'B'), Some('b'));
        assert_eq!(*table.get_or_insert_with(2, || 'x'), 'B');
        assert_eq!(*table.get_or_insert_with(0, || 'z'), 'z');
        assert_eq!(table.remove(&3), Some('c'));
        assert_eq!(table.remove(&3), None);
        assert_eq!((table.get(&1), table.get(&3)), (Some(&'a'), None));
        table.retain(|key, _| *key > 0);
        *table.get_mut(&2).expect("it is there") = 'C';
        assert_eq!(table.remove(&1), Some('a'));
        assert_eq!((table.get(&1), table.get(&2)), (None, Some(&'C')));
        table.insert(1, 'a');
        assert_eq!(table.into_iter().collect::<Vec<_>>(), [(1, 'a'), (2, 'C')]);
    }
}
