//! Counts the harm to clients: accepted commands that the write model's log lacks, and commands that it has twice.
//! The simulator's observer compares the clients' history with the data given here. Each `count` names what is counted,
//! the rule with its data, and the properties that forbid the harm.

use super::{Cluster, Cqrs, Event, Node};
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::prelude::*;

pub(super) fn give(params: &Cqrs, evidence: &Evidence<Cqrs>, testimony: &mut Testimony) {
    // The history names a command by its product, which is the event's stream, and its quantity.
    let log = collect(evidence.cluster.disk(params.writer()).log.after(0).map(|recorded| {
        let (Event::Delivered(count) | Event::Sold(count)) = recorded.event.event;
        (recorded.stream, count)
    }));

    testimony.count("command", Rule::LostItems(Some(log.clone())), &["durable"]);
    testimony.count("command", Rule::Duplicated(vec![log]), &["durable"]);

    // Read models can serve queries without the write model, so it needs explaining if nothing succeeds.
    if are_queries_held_up(params, evidence.cluster) {
        let clause = "commands hang, and a client that waits for one sends no queries";
        testimony.obstacle = Some(clause);
    }
}

/// Whether the write model is down, and every running client is stuck on a command.
fn are_queries_held_up(params: &Cqrs, cluster: &Cluster) -> bool {
    let requests = collect(cluster.ids().filter_map(|id| match cluster.node(id) {
        Some(Node::Client(client)) => Some(client.in_flight()),
        _ => None,
    }));
    // A command carries an event, and a query does not.
    let all_await_commands =
        requests.iter().all(|request| request.is_some_and(|request| request.event.is_some()));
    let is_writer_down = cluster.node(params.writer()).is_none();
    is_writer_down && !requests.is_empty() && all_await_commands
}
