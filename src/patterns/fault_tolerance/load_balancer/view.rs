//! What cards and the inspector show of nodes, disks and messages. The states are only for the diagrams.

use super::protocol::{Backend, Balancer};
use super::{Balancing, Disk, LoadBalancer, Message, Node};
use pattern::prelude::*;

states! {
    /// Whether all servers get requests.
    pub enum Coverage {
        Complete = "Healthy": Good at (20, 50);
        /// At least one server has not answered its last health check.
        Degraded: Trying at (80, 50);
    }
    moves {
        Complete -> Degraded: "a health check fails";
        Degraded -> Complete: "all servers healthy";
    }
}

states! {
    /// What a server makes of its requests.
    pub enum Condition {
        Serving: Good at (15, 30);
        /// More than half of the queue is taken.
        Overloaded: Bad at (85, 30);
        /// Fails every request immediately.
        Failing: Bad at (50, 80);
    }
    moves {
        Serving -> Overloaded: "queue half full";
        Overloaded -> Serving: "queue half empty";
        Serving -> Failing: "fail";
        Overloaded -> Failing: "fail";
        Failing -> Serving: "recover";
    }
}

states! {
    /// What came of a client's last request.
    pub enum Outcome {
        Served: Good at (20, 50);
        Refused = "Failed": Bad at (80, 50);
    }
    moves {
        Served -> Refused: "error";
        Refused -> Served: "response";
    }
}

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Balancer(balancer) if balancer.backends.iter().all(|server| server.is_admitted) => {
            Coverage::Complete as u8
        }
        Node::Balancer(_) => Coverage::Degraded as u8,
        Node::Server(server) if server.is_failing => Condition::Failing as u8,
        Node::Server(server) if server.pool.is_half_empty() => Condition::Serving as u8,
        Node::Server(_) => Condition::Overloaded as u8,
        Node::Client(client) if client.is_failing => Outcome::Refused as u8,
        Node::Client(_) => Outcome::Served as u8,
    }
}

pub(super) fn node(params: &LoadBalancer, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Balancer(Balancer { backends, open, .. }) => {
            let admitted = backends.iter().filter(|backend| backend.is_admitted).count();
            let all = backends.len();
            common::fact!(view, "uses {admitted} of {all}");
            view.field("servers that get requests", format_args!("{admitted} of {all}"));
            view.field("open requests", open.len());
            view.list("open at each", backends.iter().enumerate().take(8).map(in_words));
            if params.balancing == Balancing::Weighted {
                let weight = |server| format!("s{server} {}", params.weight_of(disk, server));
                view.list("weights", (0..params.servers).take(8).map(weight));
            }
        }
        Node::Server(server) => {
            common::facts::pool(&mut view, &server.pool);
            common::fact!(view, if server.is_cold, "cold");
            view.field("busy workers", server.pool.busy().count());
            view.field("requests waiting", server.pool.waiting().len());
            view.field("caches", if server.is_cold { "cold" } else { "warm" });
            view.field("starts", disk.counter);
        }
        Node::Client(client) => {
            common::fact!(view, if client.failed > 0, "{} failed", client.failed);
            common::fact!(view, client.served => "success");
            view.field("served", client.served);
            view.field("errors", client.failed);
        }
    }
    view
}

fn in_words((index, backend): (usize, &Backend)) -> String {
    let state = match (backend.is_admitted, backend.in_slow_start) {
        (false, _) => "ejected",
        (true, true) => "slow start",
        (true, false) => "healthy",
    };
    format!("s{index} {state} {}", backend.open)
}

pub(super) fn disk(_: &LoadBalancer, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    view.field("on disk", disk.counter);
    view
}

pub(super) fn message(_: &LoadBalancer, message: &Message) -> MessageView {
    match message {
        Message::Request(key, _) => MessageView::labelled(format_args!("key {key}")),
        Message::Response(_) | Message::Error(_) => MessageView::default(),
        Message::Forward(id) | Message::Done(id) | Message::Failed(id) => {
            MessageView::labelled(format_args!("request {id}"))
        }
        Message::HealthCheck(id) | Message::Healthy(id) => {
            MessageView::labelled(format_args!("check {id}"))
        }
    }
}
