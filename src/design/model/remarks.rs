//! Warnings: what a design says, and its run does not do.

use run::syntax::unknown_name_error;

use super::compile::requests;
use super::scope::Scope;
use super::{BlockId, EdgeId, Kind, Query};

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
                scope
                    .remarks
                    .push(format!("“on {name}” never runs, because nothing calls {block}.{name}"));
            }
        }
        let Kind::Broker(_) = block.kind else { continue };
        let events = || (0..).zip(&block.operations);
        // Dead letters are published by the broker itself.
        let is_published = |(event, it): &(u8, &super::Operation)| {
            published.contains(&(id, *event)) || it.name == "dead"
        };
        for (_, event) in events().filter(|it| !is_published(it)) {
            let event = format!("{}.{}", block.name, event.name);
            let known: Vec<String> = events()
                .filter(is_published)
                .map(|it| format!("{}.{}", block.name, it.1.name))
                .collect();
            let unknown =
                unknown_name_error("published event", &event, known.iter().map(String::as_str));
            scope.remarks.push(format!("“on {event}” never runs. {unknown}"));
        }
        for edge in scope.tree.edges.iter().filter(|edge| edge.from.text == block.name) {
            let keys = edge.settings.given.iter().map(|it| it.spec.about.key);
            for key in keys.filter(|key| !OF_DELIVERIES.contains(key)) {
                let (from, to) = (&edge.from.text, &edge.to.text);
                scope.remarks.push(format!(
                    "“{key}” has no effect on {from} -> {to}, because consumers pull their events"
                ));
            }
        }
    }
}
