//! Counts the harm that the outbox's clients have suffered: events that were lost, applied twice or reordered.
//!
//! The simulator's observer does the counting: it compares the clients' history with the data given here. Each `count`
//! names what is counted, the rule with its data, and the properties that forbid the harm. `allowed_by` names a setting
//! under which the harm is expected.

use super::event::Change;
use super::{Cluster, Outbox, Path};
use kernel::order::by_key;
use pattern::clients::{Evidence, Item, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(params: &Outbox, evidence: &Evidence<Outbox>, testimony: &mut Testimony) {
    let cluster = evidence.cluster;
    // Two commands for the same change have one event, so the observer must count them as one.
    testimony.merges_equal_calls = true;

    // A confirmed change is lost if its event has not survived.
    let surviving = surviving_events(params, cluster);
    let properties = &["confirmed-published", "committed-published"];
    testimony.count("event", Rule::LostItems(Some(surviving)), properties);

    // Every consumer applies every event, so duplicates are looked for in a separate list for each.
    let applied_by = |id| collect(cluster.disk(id).inbox.effects.iter().map(item));
    let applied = collect(params.consumer_ids().map(applied_by));
    testimony
        .count("event", Rule::Duplicated(applied), &["effect-once"])
        .verb("applied more than once");

    // Only the events of one order have a sequence. Transactional messages do not promise to keep it.
    let sequences = published_by_order(params, cluster);
    let may_reorder = params.path() == Path::Transactional;
    testimony
        .count("event", Rule::Reordered(sequences), &["aggregate-order", "transaction-order"])
        .allowed_by(may_reorder.then_some("mode=transactional-messages"));
}

/// A change as the clients' history names it: a key for its step (placed, paid or shipped), and the order's number.
fn item(change: &Change) -> Item {
    (change.key(), change.order.into())
}

/// The events that can still take effect, or already have at all consumers.
fn surviving_events(params: &Outbox, cluster: &Cluster) -> Vec<Item> {
    let topic = &cluster.disk(params.broker()).topic;
    let mut surviving = collect(topic.events.iter().map(|event| item(&event.change)));

    // An event waits for publication in the outbox table, or at the broker as a hidden "half message".
    let outbox = &cluster.disk(params.database()).tables.rows;
    for (_, event) in outbox.iter().chain(topic.half_messages.iter()) {
        surviving.push(item(&event.change));
    }

    // An event that all consumers have applied is safe even if the broker has since lost its disk.
    let inboxes = collect(params.consumer_ids().map(|id| &cluster.disk(id).inbox));
    for change in &inboxes[0].effects {
        if inboxes.iter().all(|inbox| inbox.has(*change)) {
            surviving.push(item(change));
        }
    }
    surviving
}

/// A list for each order, with its events as they follow each other in the topic.
fn published_by_order(params: &Outbox, cluster: &Cluster) -> Vec<Vec<Item>> {
    let topic = &cluster.disk(params.broker()).topic;
    let mut events = collect(topic.events.iter().map(|event| item(&event.change)));
    // The sort is stable, so the events of an order keep their sequence.
    by_key(&mut events, |(_, order)| (*order).into());
    let orders = events.chunk_by(|(_, order), (_, next_order)| order == next_order);
    collect(orders.map(<[Item]>::to_vec))
}
