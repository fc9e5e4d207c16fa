//! For the observer: the log of the latest primary, while that is in charge or all servers have the same log.

use super::{Current, Message, Mode};
use kernel::history::Key;
use kernel::time::Duration;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(rules: &Current, evidence: &Evidence<Current>, testimony: &mut Testimony) {
    let primary = evidence.audit.primary;
    let disk = &evidence.cluster.disk(primary.id).server;
    let is_in_charge =
        evidence.cluster.node(primary.id).is_some() && disk.config.epoch == primary.epoch;
    let writes = disk.log.iter().map(|entry| (Key(entry.write.letter()), entry.write.number));

    // Otherwise it depends on the next failover which writes survive.
    let stored = |id| evidence.cluster.disk(id).server.log.iter().map(|entry| entry.write);
    let is_shipping = evidence
        .in_flight
        .iter()
        .any(|packet| matches!(packet.released(), Some(Message::Append(..))));
    let is_settled = !is_shipping && rules.servers().all(|id| stored(id).eq(stored(primary.id)));
    let log = (is_in_charge || is_settled).then(|| collect(writes));
    let without_waiting = match rules.mode {
        Mode::Async => Some("mode=async"),
        _ => (rules.fallback > Duration::ZERO).then_some("the fallback timeout"),
    };

    testimony
        .count("write", Rule::LostItems(log.clone()), &["acknowledged-stay", "async-durability"])
        .allowed_by(without_waiting);
    testimony.count("write", Rule::Duplicated(Vec::from_iter(log.clone())), &[]);
    testimony.count("write", Rule::Reordered(Vec::from_iter(log)), &[]);
    testimony.count("read", Rule::StaleLists, &["fresh-reads"]);
}
