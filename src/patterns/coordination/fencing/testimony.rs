//! For the observer, who counts the damage of a run: updates that succeeded, although the storage lacks their writes.

use super::{Fencing, THE_STORAGE};
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::ledger;

pub(super) fn give(params: &Fencing, evidence: &Evidence<Fencing>, testimony: &mut Testimony) {
    // The count of writes can prove a loss, but cannot rule one out: a stale write is counted too.
    let stored = evidence.cluster.disk(THE_STORAGE).storage.count / u32::from(params.writes);
    if ledger::of(testimony).outcomes().succeeded > stored.into() {
        testimony.count("update", Rule::LostIncrements(stored), &[]);
    }
}
