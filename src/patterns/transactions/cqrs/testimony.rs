//! What the observer needs to judge a run as the clients saw it: which commands the write model has logged.

use super::{Cqrs, Event, Node};
use pattern::clients::{self, Evidence, Rule, Testimony};
use pattern::prelude::*;

pub(super) fn give(params: &Cqrs, evidence: &Evidence<Cqrs>, testimony: &mut Testimony) {
    let log = collect(evidence.cluster.disk(params.writer()).log.after(0).map(|recorded| {
        let (Event::Delivered(count) | Event::Sold(count)) = recorded.event.event;
        (recorded.stream, count)
    }));

    testimony.count("command", Rule::LostItems(Some(log.clone())), &["durable"]);
    testimony.count("command", Rule::Duplicated(vec![log]), &["durable"]);
    if are_queries_held_up(params, evidence.cluster) {
        let clause = "commands hang, and a client that waits for one sends no queries";
        clients::obstacle(testimony, clause);
    }
}

/// Whether the write model is down, and every running client is stuck on a command.
fn are_queries_held_up(params: &Cqrs, cluster: &Cluster<Cqrs>) -> bool {
    let requests = collect(cluster.ids().filter_map(|id| match cluster.node(id) {
        Some(Node::Client(client)) => Some(client.in_flight()),
        _ => None,
    }));
    cluster.node(params.writer()).is_none()
        && !requests.is_empty()
        && requests.iter().all(|request| request.is_some_and(|request| request.event.is_some()))
}
