//! What clients can suffer from a cache: lost writes and stale reads.

use super::protocol::client::KEY;
use super::{CacheInvalidation as Params, Mode, THE_PRIMARY};
use pattern::clients::{Evidence, Rule, Testimony};

pub(super) fn give(params: &Params, evidence: &Evidence<Params>, testimony: &mut Testimony) {
    let stored = evidence.cluster.disk(THE_PRIMARY).database.version.content;
    testimony.count("write", Rule::LostWrites(vec![(KEY, stored)]), &[]);

    let setting = if params.mode == Mode::Ttl { "mode=ttl" } else { "a lagging replica" };
    testimony
        .count("read", Rule::StaleValues { tombstone: None }, &["fresh-reads", "fresh-meanwhile"])
        .allowed_by((!params.promises_fresh_reads()).then_some(setting));
}
