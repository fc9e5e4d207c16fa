//! The versions of a value, and which of them replace which.

use std::hash::{Hash, Hasher};

use super::{Quorum, Time, VersionVector, collect};

/// One write to a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Version {
    /// The writes that its client had seen, including this one.
    pub(crate) vector: VersionVector,
    /// The time of the write, on the client's clock. It decides conflicts only without version vectors.
    pub(crate) at: Time,
    pub(crate) value: u32,
    /// Whether it marks a delete, and has no value.
    pub(crate) is_tombstone: bool,
}

/// `is_tombstone` is hashed only if it is set, so that the digests of runs without deletes do not depend on it.
impl Hash for Version {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (&self.vector, self.at, self.value).hash(state);
        if self.is_tombstone {
            self.is_tombstone.hash(state);
        }
    }
}

impl Version {
    /// Whether this version's client had seen the other one, or both are the same.
    pub(crate) fn covers(&self, other: &Version) -> bool {
        self.vector.covers(&other.vector)
    }

    /// Whether this version makes the other obsolete, or is the same. Without the safeguard `vectors`, the last write
    /// wins even over one that its client had not seen.
    pub(crate) fn replaces(&self, other: &Version, params: &Quorum) -> bool {
        if params.vectors {
            self.covers(other)
        } else {
            (self.at, self.is_tombstone, self.value) >= (other.at, other.is_tombstone, other.value)
        }
    }
}

/// The concurrent versions of a key, sorted by value: none replaces another.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Siblings(pub(crate) Vec<Version>);

impl Siblings {
    /// Whether the set has this version, or one that replaces it.
    pub(crate) fn has(&self, version: &Version, params: &Quorum) -> bool {
        self.0.iter().any(|own| own.replaces(version, params))
    }

    pub(crate) fn has_all(&self, others: &Siblings, params: &Quorum) -> bool {
        others.0.iter().all(|other| self.has(other, params))
    }

    pub(crate) fn merge(&mut self, others: &Siblings, params: &Quorum) {
        others.0.iter().for_each(|new| self.add(new, params));
    }

    /// Adds a version unless it is obsolete, and removes those that it replaces.
    pub(crate) fn add(&mut self, new: &Version, params: &Quorum) {
        if !self.has(new, params) {
            self.0.retain(|old| !new.replaces(old, params));
            let index = self.0.partition_point(|old| old.value < new.value);
            self.0.insert(index, new.clone());
        }
    }

    /// Whether the set has another version that this one replaces.
    pub(crate) fn has_older(&self, version: &Version, params: &Quorum) -> bool {
        self.0.iter().any(|old| old != version && version.replaces(old, params))
    }

    /// The versions without the tombstones, which is what a user sees.
    pub(crate) fn live(&self) -> Siblings {
        Siblings(collect(self.0.iter().filter(|version| !version.is_tombstone).cloned()))
    }

    /// The vector that covers all these versions.
    pub(crate) fn vector(&self) -> VersionVector {
        let mut merged = VersionVector::default();
        self.0.iter().for_each(|version| merged.merge(&version.vector));
        merged
    }
}
