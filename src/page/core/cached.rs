//! The cache for all that the page derives from a key.
//!
//! A key has everything that its value depends on: usually the edition of a run, and the addresses of other derived values.
//! So whoever changes an input need not know what has become outdated.

use std::ops::Deref;

/// A value with the key that it was derived from. Views read the last value without a key.
pub struct Cached<K, V> {
    key: Option<K>,
    value: V,
}

impl<K: PartialEq, V> Cached<K, V> {
    /// A cache that has a placeholder until it is first asked.
    pub fn new(placeholder: V) -> Cached<K, V> {
        Cached { key: None, value: placeholder }
    }

    /// The value for a key. It is derived unless the key is that of the last one.
    pub fn get(&mut self, key: K, derive: impl FnOnce() -> V) -> &mut V {
        if !self.is_for(&key) {
            self.set(key, derive());
        }
        &mut self.value
    }

    /// Whether [`Cached::set`] is unnecessary. The two stand in for `get` where deriving needs the cache's owner.
    pub fn is_for(&self, key: &K) -> bool {
        self.key.as_ref() == Some(key)
    }

    pub fn set(&mut self, key: K, value: V) {
        *self = Cached { key: Some(key), value };
    }

    pub fn key(&self) -> Option<&K> {
        self.key.as_ref()
    }

    /// Takes a new key, and lends the last value to be brought up to date; `None` if the key is the same.
    pub fn renew(&mut self, key: K) -> Option<&mut V> {
        if self.is_for(&key) {
            return None;
        }
        self.key = Some(key);
        Some(&mut self.value)
    }
}

impl<K, V: Default> Default for Cached<K, V> {
    fn default() -> Cached<K, V> {
        Cached { key: None, value: V::default() }
    }
}

impl<K, V> Deref for Cached<K, V> {
    type Target = V;
    fn deref(&self) -> &V {
        &self.value
    }
}
