//! Warnings: what a design says, and its run does not do.

use run::diagnostic::Message;

use super::compile::requests;
use super::scope::Scope;
use super::{BlockId, EdgeId, Kind, Query};
use crate::text::tree::{Name, Position, Tree};

/// The settings of an edge from a broker that have an effect.
const OF_DELIVERIES: [&str; 5] = ["timeout", "retries", "backoff", "idempotent", "key-ttl"];

/// Adds a remark for each event that nothing publishes, each operation that nothing calls, and each setting of an edge that cannot apply.
pub fn add(scope: &mut Scope) {
    let to = |edge: EdgeId| scope.edges[usize::from(edge)].to;
    let mut published: Vec<(BlockId, u8)> = Vec::new();
    let probes = scope.edges.iter().filter_map(|it| Some((it.to, it.policy.probe?)));
    let mut called: Vec<(BlockId, u8)> = probes.collect();
    let operations = scope.blocks.iter().flat_map(|block| &block.operations);
    for request in operations.flat_map(|operation| requests(&operation.program)) {
        match &request.query {
            Query::Publish(event, _) => published.push((to(request.edge), *event)),
            Query::Operation(it, _) | Query::Broadcast(it, _) => {
                called.push((to(request.edge), *it))
            }
            Query::Write(write) => published.extend(write.events.iter().map(|it| (to(it.0), it.1))),
            _ => {}
        }
    }
    for (id, block) in (0..).zip(&scope.blocks) {
        for (index, it) in (0..).zip(&block.operations).filter(|_| block.keyword == "service") {
            if it.consumer.is_none() && !it.is_startup && !called.contains(&(id, index)) {
                let (block, name) = (&block.name, &it.name);
                let message =
                    format!("“on {name}” never runs, because nothing calls {block}.{name}");
                let declared = &scope.tree.blocks[usize::from(id)].operations[usize::from(index)];
                scope.remarks.push(declared.name.position.locate(message));
            }
        }
        let Kind::Broker(_) = block.kind else { continue };
        let events = || (0..).zip(&block.operations);
        // Dead letters are published by the broker itself.
        let is_published = |(event, it): &(u8, &super::Operation)| {
            published.contains(&(id, *event)) || it.name == "dead"
        };
        for (_, event) in events().filter(|it| !is_published(it)) {
            let position = first_mention(scope.tree, &block.name, &event.name).unwrap_or_default();
            let event = format!("{}.{}", block.name, event.name);
            let known: Vec<String> = events()
                .filter(is_published)
                .map(|it| format!("{}.{}", block.name, it.1.name))
                .collect();
            let unknown =
                Message::unknown("published event", &event, known.iter().map(String::as_str));
            scope.remarks.push(position.locate(unknown.after(&format!("“on {event}” never runs"))));
        }
        for edge in scope.tree.edges.iter().filter(|edge| edge.from.text == block.name) {
            for setting in &edge.settings.given {
                let key = setting.spec.about.key;
                if OF_DELIVERIES.contains(&key) {
                    continue;
                }
                let (from, to) = (&edge.from.text, &edge.to.text);
                scope.remarks.push(setting.position.locate(format!(
                    "“{key}” has no effect on {from} -> {to}, because consumers pull their events"
                )));
            }
        }
    }
}

/// Where an event is first consumed, or else named as the outbox of a store.
fn first_mention(tree: &Tree, broker: &str, event: &str) -> Option<Position> {
    let operations = tree.blocks.iter().flat_map(|block| &block.operations);
    let consumed =
        operations.filter_map(|consumer| Some((consumer.broker.clone()?, consumer.name.clone())));
    let outboxes =
        tree.blocks.iter().filter_map(|block| block.settings.optional::<(Name, Name)>("outbox"));
    let (source, _) = consumed
        .chain(outboxes)
        .find(|(source, name)| source.text == broker && name.text == event)?;
    Some(source.position)
}
