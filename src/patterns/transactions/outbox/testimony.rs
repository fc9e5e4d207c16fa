//! For the observer: the events in the topic and on their way there, and their effects. From these it counts the events
//! that were lost, applied twice or reordered.

use super::event::Change;
use super::{Outbox, Path};
use kernel::order::by_key;
use pattern::clients::{Evidence, Item, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(params: &Outbox, evidence: &Evidence<Outbox>, testimony: &mut Testimony) {
    let cluster = evidence.cluster;
    let item = |change: &Change| -> Item { (change.key(), change.order.into()) };
    let tables = &cluster.disk(params.database()).tables;
    let topic = &cluster.disk(params.broker()).topic;
    let inboxes = collect(params.consumer_ids().map(|id| &cluster.disk(id).inbox));
    let mut published = collect(topic.events.iter().map(|event| item(&event.change)));
    // Two commands for the same change have one event.
    testimony.merges_equal_calls = true;

    // An event is not lost if it is in the topic, on its way there, or already applied by all consumers.
    let waiting = tables.rows.iter().chain(topic.half_messages.iter());
    let is_applied = |change: &&Change| inboxes.iter().all(|inbox| inbox.has(**change));
    let mut held = published.clone();
    held.extend(waiting.map(|(_, event)| item(&event.change)));
    held.extend(inboxes[0].effects.iter().filter(is_applied).map(item));
    let properties = &["confirmed-published", "committed-published"];
    testimony.count("event", Rule::LostItems(Some(held)), properties);

    let effects = collect(inboxes.iter().map(|inbox| collect(inbox.effects.iter().map(item))));
    testimony
        .count("event", Rule::Duplicated(effects), &["effect-once"])
        .verb("applied more than once");

    // Only the events of one order have a sequence.
    by_key(&mut published, |(_, order)| (*order).into());
    let orders = collect(published.chunk_by(|(_, a), (_, b)| a == b).map(<[Item]>::to_vec));
    testimony
        .count("event", Rule::Reordered(orders), &["aggregate-order", "transaction-order"])
        .allowed_by(
            (params.path() == Path::Transactional).then_some("mode=transactional-messages"),
        );
}
