//! For the observer: which writes the database holds, so that it can count lost, duplicated and reordered ones.

use super::{Current, Message, Mode};
use kernel::history::Key;
use pattern::clients::{Evidence, Item, Rule, Testimony};
use pattern::prelude::*;

pub(super) fn give(params: &Current, evidence: &Evidence<Current>, testimony: &mut Testimony) {
    let log = surviving_log(params, evidence);
    let without_waiting = match params.mode {
        Mode::Async => Some("mode=async"),
        _ => (params.fallback > Duration::ZERO).then_some("the fallback timeout"),
    };

    testimony
        .count("write", Rule::LostItems(log.clone()), &["acknowledged-stay", "async-durability"])
        .allowed_by(without_waiting);
    testimony.count("write", Rule::Duplicated(Vec::from_iter(log.clone())), &[]);
    testimony.count("write", Rule::Reordered(Vec::from_iter(log)), &[]);
    testimony.count("read", Rule::StaleLists, &["fresh-reads"]);
}

/// The log of the latest primary, while that is in charge or all servers agree. Otherwise it depends on the next
/// failover which writes survive.
fn surviving_log(params: &Current, evidence: &Evidence<Current>) -> Option<Vec<Item>> {
    let Evidence { cluster, audit, in_flight, .. } = evidence;
    let primary = audit.primary.id;
    let is_in_charge = cluster.node(primary).is_some()
        && cluster.disk(primary).server.config.epoch == audit.primary.epoch;

    let writes = |id| cluster.disk(id).server.log.iter().map(|entry| entry.write);
    let is_shipping =
        in_flight.iter().any(|packet| matches!(packet.released(), Some(Message::Append(..))));
    let is_settled = !is_shipping && params.servers().all(|id| writes(id).eq(writes(primary)));

    let items = writes(primary).map(|write| (Key(write.letter()), write.number));
    (is_in_charge || is_settled).then(|| collect(items))
}
