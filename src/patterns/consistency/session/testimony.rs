//! Tells the observer, which counts the harm to clients, what the primary's log holds. Each `count` names a harm, the
//! rule that finds it, and the properties that deny it. `allowed_by` names a setting that accepts the harm. No property
//! denies these harms, since no session guarantee is about the writes of other sessions.

use super::{SessionGuarantees as Params, THE_PRIMARY};
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(_: &Params, evidence: &Evidence<Params>, testimony: &mut Testimony) {
    let entries = evidence.cluster.disk(THE_PRIMARY).log.entries();
    let log = collect(entries.map(|(_, entry)| (entry.key, entry.value)));

    // The log should have each acknowledged write, once, and in order.
    testimony.count("write", Rule::LostItems(Some(log.clone())), &[]);
    testimony.count("write", Rule::Duplicated(vec![log.clone()]), &[]);
    testimony.count("write", Rule::Reordered(vec![log]), &[]);

    // A read is stale if it lacks a write of any session that was acknowledged before it began.
    testimony.count("read", Rule::StaleLists, &[]).allowed_by(Some("asynchronous replication"));
}
