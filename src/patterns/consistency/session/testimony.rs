//! For the observer: the primary's log. No session guarantee is about the writes of other sessions.

use super::{SessionGuarantees as Params, THE_PRIMARY};
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(_: &Params, evidence: &Evidence<Params>, testimony: &mut Testimony) {
    let entries = evidence.cluster.disk(THE_PRIMARY).log.entries();
    let log = collect(entries.map(|(_, entry)| (entry.key, entry.value)));

    testimony.count("write", Rule::LostItems(Some(log.clone())), &[]);
    testimony.count("write", Rule::Duplicated(vec![log.clone()]), &[]);
    testimony.count("write", Rule::Reordered(vec![log]), &[]);
    testimony.count("read", Rule::StaleLists, &[]).allowed_by(Some("asynchronous replication"));
}
