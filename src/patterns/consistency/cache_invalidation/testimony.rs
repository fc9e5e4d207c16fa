//! Tells the observer, which counts the harm to clients, how to find lost writes and stale reads. Each `count` names a
//! harm, the rule that finds it, and the properties that deny it. `allowed_by` names a setting that accepts the harm.

use super::protocol::client::KEY;
use super::{CacheInvalidation as Params, Mode, THE_PRIMARY};
use pattern::clients::{Evidence, Rule, Testimony};

pub(super) fn give(params: &Params, evidence: &Evidence<Params>, testimony: &mut Testimony) {
    // An acknowledged write is lost if the primary has an older value.
    let stored = evidence.cluster.disk(THE_PRIMARY).database.version.content;
    testimony.count("write", Rule::LostWrites(vec![(KEY, stored)]), &[]);

    // A read is stale if an acknowledged write had replaced its value before it began. There are no deletes.
    let setting = if params.mode == Mode::Ttl { "mode=ttl" } else { "a lagging replica" };
    testimony
        .count("read", Rule::StaleValues { tombstone: None }, &["fresh-reads", "fresh-meanwhile"])
        .allowed_by((!params.promises_fresh_reads()).then_some(setting));
}
