//! What liveness properties wait for, and since when.
//!
//! The checker polls each of them on a timer of its own and after each action. A poll lists the work
//! that is outstanding, by keys. Work that stays on the list for its whole allowance is stuck.

use crate::order::by_key;
use crate::time::{Duration, Time};

/// Outstanding work, or a condition that is not met.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Wait {
    /// What identifies it.
    pub key: u64,
    /// The first poll that found it since the last action.
    pub since: Time,
    /// How long it may take from then on. It is fixed at that poll, because a backlog that builds up
    /// later is no excuse for older work.
    pub allowance: Duration,
}

impl Wait {
    /// When it is stuck.
    pub fn deadline(&self) -> Time {
        self.since + self.allowance
    }
}

/// The waits of one property, in the order of their keys.
#[derive(Clone, Debug, Default)]
pub struct Waits(Vec<Wait>);

impl Waits {
    /// Replaces the outstanding work. Work that was outstanding before keeps its age.
    pub fn update(&mut self, keys: &[u64], since: Time, allowance: Duration) {
        let wait = |key: &u64| self.get(*key).unwrap_or(Wait { key: *key, since, allowance });
        let mut waits: Vec<Wait> = keys.iter().map(wait).collect();
        by_key(&mut waits, |wait| wait.key);
        self.0 = waits;
    }

    /// The wait with a key.
    pub fn get(&self, key: u64) -> Option<Wait> {
        self.0.binary_search_by_key(&key, |wait| wait.key).ok().map(|index| self.0[index])
    }

    pub(crate) fn all(&self) -> &[Wait] {
        &self.0
    }

    pub(crate) fn clear(&mut self) {
        self.0.clear();
    }
}
