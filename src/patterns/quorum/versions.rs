//! The versions of a value, and which of them replace which.

use std::fmt::{self, Display, Formatter};

use super::Quorum;
use crate::common::versions::VersionVector;
use pattern::prelude::*;

/// A version of a value.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Version {
    /// The writes that it replaces, and itself.
    pub(super) vector: VersionVector,
    /// The time of the write, on the client's clock. It only counts without version vectors.
    pub(super) at: Time,
    /// The value.
    pub(super) value: u32,
}

impl Version {
    /// Whether it makes another version superfluous.
    pub(super) fn replaces(&self, other: &Version, rules: &Quorum) -> bool {
        if rules.vectors {
            self.vector.covers(&other.vector)
        } else {
            (self.at, self.value) >= (other.at, other.value)
        }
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
        for new in &others.0 {
            if !self.has(new, rules) {
                self.0.retain(|it| !new.replaces(it, rules));
                let index = self.0.partition_point(|it| it.value < new.value);
                self.0.insert(index, new.clone());
            }
        }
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
        let mut values = self.0.iter().map(|it| it.value);
        match values.next() {
            None => f.write_str("–"),
            Some(first) => {
                write!(f, "{first}")?;
                values.try_for_each(|value| write!(f, "|{value}"))
            }
        }
    }
}
