//! The consumer groups of brokers, and the topics that they read.
//!
//! A group has a subscription for each event that it consumes, and so a queue for each. Those of its events that the
//! broker's `shared-queue` names have one subscription together. A group never gets an event that it does not consume.

use kernel::lists::PushNew;
use pattern::diagnostic::Message;

use super::scope::Scope;
use super::{BlockId, Consumer, Kind, Subscription};
use crate::keys::{self, key_name::*};
use crate::text::tree::{self, Name};

/// Adds an operation that consumes events to its consumer group.
pub fn subscribe(
    scope: &mut Scope,
    (block, index): (BlockId, u8),
    operation: &tree::Operation,
) -> Option<()> {
    let settings = &operation.settings;
    let Some(broker) = &operation.broker else {
        let setting = [GROUP, COMMIT, PREFETCH].iter().find_map(|key| settings.chosen(key))?;
        let key = setting.spec.about.key;
        return scope.error(
            setting.position,
            Message::with_advice(format!("“{key}” needs an event"), "on events.placed"),
        );
    };
    let broker = scope.block_of(&["broker"], broker)?;
    let event = scope.operation(broker, &operation.name)?;
    let edge = scope.edge(broker, block);
    let group = settings.optional(keys::GROUP);
    let group = group.map_or_else(|| scope.at(block).name.clone(), |name| name.text);
    let commit = settings.choice(keys::COMMIT);
    let shared = shared_events(scope, broker);
    let Kind::Service(service) = &scope.at(block).kind else { return None };
    let workers = Some(service.workers().workers).filter(|count| *count > 0).unwrap_or(100);
    let Kind::Broker(declared) = &mut scope.at_mut(broker).kind else { return None };
    let prefetch = settings.optional(keys::PREFETCH).or(declared.prefetch).unwrap_or(workers);

    let shares_queue =
        |other: &u8| *other == event || shared.contains(other) && shared.contains(&event);
    let all = &mut declared.subscriptions;
    let known =
        all.iter().position(|known| known.group == group && known.events.iter().any(shares_queue));
    let id = known.unwrap_or_else(|| {
        all.push(Subscription {
            events: Vec::new(),
            group,
            topic: 0,
            index: 0,
            commit,
            edges: Vec::new(),
        });
        all.len() - 1
    });
    let subscription = &mut all[id];
    if let Err(place) = subscription.events.binary_search(&event) {
        subscription.events.insert(place, event);
    }
    subscription.edges.push_new(edge);
    let agrees = subscription.commit == commit;
    let differs = || "All consumers of a group have to commit in the same way".into();
    scope.require(agrees, operation.name.position, differs);

    let subscription = id as u16;
    let mut earlier = scope.at(block).operations.iter().filter_map(|other| other.consumer);
    let first = earlier.find(|other| (other.edge, other.subscription) == (edge, subscription));
    let agrees = first.is_none_or(|first| first.prefetch == prefetch);
    let differs = || "Events that share a queue need the same “prefetch”".into();
    scope.require(agrees, operation.name.position, differs);

    let poller = first.map_or(index, |first| first.poller);
    let consumer = Consumer { edge, event, subscription, poller, prefetch };
    scope.at_mut(block).operations[usize::from(index)].consumer = Some(consumer);
    Some(())
}

/// The names in a broker's `shared-queue`.
pub fn shared_names(scope: &Scope, broker: BlockId) -> Vec<Name> {
    let settings = &scope.tree.blocks[usize::from(broker)].settings;
    settings.optional(keys::SHARED_QUEUE).unwrap_or_default()
}

/// The events in a broker's `shared-queue`, without the names that are not yet known as its events.
fn shared_events(scope: &Scope, broker: BlockId) -> Vec<u8> {
    let names = shared_names(scope, broker);
    names.iter().filter_map(|name| scope.at(broker).operation(&name.text)).collect()
}

/// Gives each subscription of a broker its topic, once all are known. Groups with the same events read the same one.
pub fn assign_topics(scope: &mut Scope, broker: BlockId) {
    let shared = shared_events(scope, broker);
    let event_count = scope.at(broker).operations.len();
    let Kind::Broker(declared) = &mut scope.at_mut(broker).kind else { return };
    declared.shared = shared;

    let mut next_shared_topic = event_count;
    for id in 0..declared.subscriptions.len() {
        let (earlier, rest) = declared.subscriptions.split_at_mut(id);
        let subscription = &mut rest[0];
        let alike = earlier.iter().rfind(|other| other.events == subscription.events);
        subscription.index = alike.map_or(0, |other| other.index + 1);
        subscription.topic = match (alike, &subscription.events[..]) {
            (Some(other), _) => other.topic,
            (None, [event]) => usize::from(*event),
            (None, _) => {
                next_shared_topic += 1;
                next_shared_topic - 1
            }
        };
    }
    check_members(scope, broker);
}

/// Any member of a group can get any event of its queue, so each needs an operation for all of them.
fn check_members(scope: &mut Scope, broker: BlockId) {
    let Some(position) = shared_names(scope, broker).first().map(|name| name.position) else {
        return;
    };
    let block = scope.at(broker);
    let Kind::Broker(declared) = &block.kind else { return };

    let mut problems = Vec::new();
    for (id, subscription) in (0..).zip(&declared.subscriptions) {
        for &edge in &subscription.edges {
            let member = scope.at(scope.edges[usize::from(edge)].to);
            let consumes = |event: u8| {
                let mut consumers =
                    member.operations.iter().filter_map(|operation| operation.consumer);
                consumers.any(|own| (own.edge, own.subscription, own.event) == (edge, id, event))
            };
            if let Some(&missing) = subscription.events.iter().find(|event| !consumes(**event)) {
                problems.push(format!(
                    "{} needs “on {}.{} group={}”, because it takes events from that shared queue",
                    member.name,
                    block.name,
                    block.operations[usize::from(missing)].name,
                    subscription.group
                ));
            }
        }
    }
    scope.errors.extend(problems.into_iter().map(|problem| position.locate(problem)));
}
