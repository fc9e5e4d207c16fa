//! Tells the observer, which counts the harm to clients, how to find lost updates: those that were reported as
//! successful, although the storage lacks their writes.

use super::{Fencing, THE_STORAGE};
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::ledger;

pub(super) fn give(params: &Fencing, evidence: &Evidence<Fencing>, testimony: &mut Testimony) {
    testimony.locks_expire = true;

    // An update takes `params.writes` writes, so the storage has at most this many updates. That can prove a loss, but
    // cannot rule one out, because stale writes are counted too. So nothing is reported unless a loss is certain.
    let stored = evidence.cluster.disk(THE_STORAGE).storage.count / u32::from(params.writes);
    let succeeded = ledger::of(testimony).outcomes().succeeded;
    if succeeded > stored.into() {
        testimony.count("update", Rule::LostIncrements(stored), &[]);
    }
}
