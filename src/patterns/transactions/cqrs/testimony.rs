//! For the observer: the commands in the log of the write model.

use super::{Cqrs, Event, Node};
use pattern::clients::{self, Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(rules: &Cqrs, evidence: &Evidence<Cqrs>, testimony: &mut Testimony) {
    let log = collect(evidence.cluster.disk(rules.writer()).log.after(0).map(|recorded| {
        let (Event::Delivered(count) | Event::Sold(count)) = recorded.event.event;
        (recorded.stream, count)
    }));

    testimony.count("command", Rule::LostItems(Some(log.clone())), &["durable"]);
    testimony.count("command", Rule::Duplicated(vec![log]), &["durable"]);
    if are_queries_held_up(rules, evidence) {
        let clause = "commands hang, and a client that waits for one sends no queries";
        clients::obstacle(testimony, clause);
    }
}

/// The read models could answer, but each client makes one request at a time.
fn are_queries_held_up(rules: &Cqrs, evidence: &Evidence<Cqrs>) -> bool {
    let cluster = evidence.cluster;
    let clients = cluster.ids().filter_map(|id| match cluster.node(id) {
        Some(Node::Client(client)) => Some(client),
        _ => None,
    });
    let mut clients = clients.peekable();
    cluster.node(rules.writer()).is_none()
        && clients.peek().is_some()
        && clients.all(|client| client.waiting().is_some_and(|request| request.event.is_some()))
}
