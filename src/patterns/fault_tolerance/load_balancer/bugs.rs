//! Planted bugs, which the properties must catch.

use super::{Balancing, LoadBalancer, Message, Node};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

/// A server crashes and comes back.
const RESTART: &str =
    "pattern load-balancer servers=3 queue=4\nat 1s crash s1\nat 4s restart s1\nuntil 8s";

impl Planted for LoadBalancer {
    const BUGS: &'static [Bug<LoadBalancer>] = &[
        Bug {
            property: "dead-left-alone",
            what: "A server whose requests have all timed out is readmitted without a check.",
            scenario: "pattern load-balancer servers=3 timeout=1s\nat 1s cut s1>b0\nuntil 5s",
            mutation: Mutation::After(|_, node, _, (), _| {
                let Node::Balancer(balancer) = node else { return };
                for backend in &mut balancer.backends {
                    backend.is_admitted |= backend.open == 0;
                }
            }),
        },
        Bug {
            property: "shares-by-weight",
            what: "Fast servers have one unit of weight too much.",
            scenario: "pattern load-balancer balancing=weighted slow=2\nuntil 5s",
            mutation: Mutation::Params(|params| params.factor += 1),
        },
        Bug {
            property: "newcomers-spared",
            what: "The slow start ends after half of the warm-up.",
            scenario: RESTART,
            mutation: Mutation::Params(|params| params.warm_up = ms(1_500)),
        },
        Bug {
            property: "loads-bounded",
            what: "The balancer chooses at random, whatever the servers have open.",
            scenario: "pattern load-balancer balancing=hashing\nuntil 5s",
            mutation: Mutation::Params(|params| params.balancing = Balancing::Random),
        },
        Bug {
            property: "back-again",
            what: "The balancer ignores the health checks of ejected servers.",
            scenario: RESTART,
            mutation: Mutation::Message(|params, node, disk, (from, message), cx| {
                match (&*node, &message) {
                    (Node::Balancer(balancer), Message::Healthy(_))
                        if !balancer.backends[from.index() - 1].is_admitted => {}
                    _ => params.on_message(node, disk, from, message, cx),
                }
            }),
        },
        Bug {
            property: "requests-served",
            what: "While a server is ejected, the balancer responds to every request with an error.",
            scenario: "pattern load-balancer servers=3 queue=4\nat 1s crash s1\nuntil 10s",
            mutation: Mutation::Message(|params, node, disk, (from, message), cx| {
                match (&*node, &message) {
                    (Node::Balancer(balancer), Message::Request(_, sent))
                        if balancer.backends.iter().any(|backend| !backend.is_admitted) =>
                    {
                        cx.send(from, Message::Error(*sent));
                    }
                    _ => params.on_message(node, disk, from, message, cx),
                }
            }),
        },
    ];
}
