//! The versions of a value, and which of them replace which.

use std::fmt::{self, Display, Formatter};
use std::hash::{Hash, Hasher};

use super::Quorum;
use crate::shared::versions::VersionVector;
use kernel::history::Key;
use pattern::prelude::*;

/// A version of a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Version {
    /// The writes that it replaces, and itself.
    pub(super) vector: VersionVector,
    /// The time of the write, on the client's clock. It only counts without version vectors.
    pub(super) at: Time,
    /// The value.
    pub(super) value: u32,
    /// Whether it marks a delete, and has no value.
    pub(super) is_tombstone: bool,
}

/// Published links rely on the hash of a value, which has no `is_tombstone`.
impl Hash for Version {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (&self.vector, self.at, self.value).hash(state);
        if self.is_tombstone {
            self.is_tombstone.hash(state);
        }
    }
}

impl Version {
    /// Whether it makes another version superfluous.
    pub(super) fn replaces(&self, other: &Version, rules: &Quorum) -> bool {
        if rules.vectors {
            self.vector.covers(&other.vector)
        } else {
            (self.at, self.is_tombstone, self.value) >= (other.at, other.is_tombstone, other.value)
        }
    }

    /// It as a version of a key, for sentences: `x=1`.
    pub(super) fn of(&self, key: Key) -> String {
        if self.is_tombstone {
            format!("a tombstone for {key}")
        } else {
            format!("{key}={}", self.value)
        }
    }

    /// Its value, or `deleted`.
    pub(super) fn in_words(&self) -> String {
        if self.is_tombstone { "deleted".into() } else { self.value.to_string() }
    }
}

/// Versions of which none replaces another, in the order of their values.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Siblings(pub(super) Vec<Version>);

impl Siblings {
    /// Whether it has this version, or one that replaces it.
    pub(super) fn has(&self, version: &Version, rules: &Quorum) -> bool {
        self.0.iter().any(|it| it.replaces(version, rules))
    }

    /// Whether it has all of these, or what replaces them.
    pub(super) fn has_all(&self, others: &Siblings, rules: &Quorum) -> bool {
        others.0.iter().all(|it| self.has(it, rules))
    }

    /// Adds versions, unless it has them, and removes those that they replace.
    pub(super) fn merge(&mut self, others: &Siblings, rules: &Quorum) {
        others.0.iter().for_each(|new| self.add(new, rules));
    }

    /// The same for one version.
    pub(super) fn add(&mut self, new: &Version, rules: &Quorum) {
        if !self.has(new, rules) {
            self.0.retain(|it| !new.replaces(it, rules));
            let index = self.0.partition_point(|it| it.value < new.value);
            self.0.insert(index, new.clone());
        }
    }

    /// Whether it has another version that this one replaces.
    pub(super) fn has_older(&self, version: &Version, rules: &Quorum) -> bool {
        self.0.iter().any(|it| it != version && version.replaces(it, rules))
    }

    /// Its versions without the tombstones, which is what a client sees.
    pub(super) fn live(&self) -> Siblings {
        Siblings(collect(self.0.iter().filter(|it| !it.is_tombstone).cloned()))
    }

    /// All writes that these versions contain.
    pub(super) fn vector(&self) -> VersionVector {
        let mut all = VersionVector::default();
        self.0.iter().for_each(|it| all.merge(&it.vector));
        all
    }
}

/// The values: `1`, `1|2` for siblings, or `–` if there is none.
impl Display for Siblings {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let mut values = self.0.iter().map(Version::in_words);
        match values.next() {
            None => f.write_str("–"),
            Some(first) => {
                write!(f, "{first}")?;
                values.try_for_each(|value| write!(f, "|{value}"))
            }
        }
    }
}
