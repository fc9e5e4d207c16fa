//! Warnings: what a design says, and its run or its product does not do.

use pattern::diagnostic::{Located, Message};

use super::compile::requests;
use super::scope::Scope;
use super::{BlockId, EdgeId, Kind, Mode, Query, ineffective};
use crate::assumptions::{ASSUMED, CONFIRMED};
use crate::keys;
use crate::profiles::Subject;
use crate::text::tables::OF_DELIVERIES;
use crate::text::tables::Promote;
use crate::text::tree::{Block, Position, Tree};
use crate::text::{print, upgrade};

/// Adds a remark for each event that nothing publishes, each operation that nothing calls, and each setting of an edge that cannot apply.
pub fn add(scope: &mut Scope) {
    scope.remarks.extend(upgrade::warnings(scope.tree));
    scope.remarks.extend(impossible_settings(scope.tree));
    scope.remarks.extend(ineffective::warnings(scope));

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
            if it.consumer.is_none()
                && !it.is_startup
                && it.liveness.is_none()
                && !called.contains(&(id, index))
            {
                let (block, name) = (&block.name, &it.name);
                let message =
                    format!("“on {name}” never runs, because nothing calls {block}.{name}");
                let declared = &scope.tree.blocks[usize::from(id)].operations[usize::from(index)];
                scope.remarks.push(declared.name.position.locate(message));
            }
        }
        if let Kind::Store(store) = &block.kind
            && store.lacks_majority()
        {
            let problem = format!(
                "{} cannot fail over, because one of two replicas is no majority",
                block.name
            );
            let advice = match store.mode {
                Mode::Majority => "write replicas=3",
                _ => "write replicas=3, election=arbiter or promote=manual",
            };
            let position = scope.tree.blocks[usize::from(id)].name.position;
            scope.remarks.push(position.locate(Message::with_advice(problem, advice)));
        }
        if let Kind::Store(_) = block.kind {
            scope.remarks.extend(manual_by_profile(&scope.tree.blocks[usize::from(id)]));
        }
        if let Kind::Load(_) = block.kind {
            scope.remarks.extend(load_in_regions(&scope.tree.blocks[usize::from(id)]));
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
                // The settings of a profile have the position of its `like`.
                let mut applied = edge
                    .settings
                    .inherited
                    .iter()
                    .filter(|figure| figure.position == setting.position)
                    .chain([setting]);
                if applied.any(|applied| OF_DELIVERIES.contains(&applied.spec.about.key))
                    || [ASSUMED, CONFIRMED].contains(&key)
                {
                    continue;
                }
                let (from, to) = (&edge.from.text, &edge.to.text);
                scope.ignores_setting = true;
                scope.remarks.push(setting.position.locate(format!(
                    "“{key}” has no effect on {from} -> {to}, because consumers pull their events"
                )));
            }
        }
    }
}

/// A load is one node, which stops with its region. Nobody would then be left to see the outage.
fn load_in_regions(load: &Block) -> Option<Located> {
    let regions = load.settings.optional(keys::REGION)?;
    let [first, second, ..] = &regions[..] else { return None };
    let problem = format!("All requests from {} come from {first}", load.name);
    Some(second.position.locate(Message::with_advice(problem, "declare a load for each region")))
}

/// A warning for each written setting that its product cannot have.
fn impossible_settings(tree: &Tree) -> Vec<Located> {
    let operations = tree.blocks.iter().flat_map(|block| {
        block.operations.iter().map(move |operation| Subject::operation(tree, block, operation))
    });
    let edges = tree.edges.iter().map(|edge| Subject::edge(tree, &edge.from.text, &edge.to.text));

    let mut warnings = Vec::new();
    for subject in tree.blocks.iter().map(Subject::block).chain(operations).chain(edges) {
        for setting in &subject.settings.given {
            if let Some((_, control)) = subject.control(setting)
                && !control.admits(setting, &subject.settings)
            {
                warnings.push(setting.position.locate(format!(
                    "“{}” is simulated, but the product cannot do it. {}",
                    print::setting(setting),
                    control.refusal.trim_end_matches('.')
                )));
            }
        }
    }
    warnings
}

/// A warning if a store states a failover timeout, and its product promotes no replica.
fn manual_by_profile(store: &Block) -> Option<Located> {
    let settings = &store.settings;
    let failover = settings.chosen(keys::FAILOVER)?;
    let is_manual = settings.choice(keys::PROMOTE) == Promote::Manual;

    (is_manual && settings.chosen(keys::PROMOTE).is_none()).then(|| {
        let problem =
            format!("{} does not fail over, because its product has promote=manual", store.name);
        failover.position.locate(Message::with_advice(problem, "write promote=any"))
    })
}

/// Where an event is first consumed, or else named as the outbox of a store.
fn first_mention(tree: &Tree, broker: &str, event: &str) -> Option<Position> {
    let operations = tree.blocks.iter().flat_map(|block| &block.operations);
    let consumed =
        operations.filter_map(|consumer| Some((consumer.broker.clone()?, consumer.name.clone())));
    let outboxes = tree.blocks.iter().filter_map(|block| block.settings.optional(keys::OUTBOX));
    let (source, _) = consumed
        .chain(outboxes)
        .find(|(source, name)| source.text == broker && name.text == event)?;
    Some(source.position)
}
