//! Planted bugs, which the properties must catch.

use super::{Cap, Message};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for Cap {
    const BUGS: &'static [Bug<Cap>] = &[
        Bug {
            property: "linearizable",
            what: "a node acknowledges a copy without storing it",
            scenario: "\
pattern cap every=0ms
at 0.1s input c0 put x=1
at 0.3s crash n0
at 0.4s input c1 get x
until 1s",
            mutation: Mutation::Reply(|message| match message {
                Message::Store(round, _) => Some(Message::Stored(round)),
                _ => None,
            }),
        },
        Bug {
            property: "linearizable",
            what: "nodes forget what they have promised and accepted, and a seat is sold twice",
            scenario: "\
pattern cap every=0ms
network latency=10ms
at 0.1s input c0 put x=0
at 0.3s input c0 put x=1 if 0
at 0.3s input c1 put x=2 if 0
until 1s",
            mutation: Mutation::<Self>::After(|_, _, disk, (), _| {
                disk.successors.retain(|_, _| false)
            }),
        },
        Bug {
            property: "converges",
            what: "one node keeps its first copy, while clients go on writing",
            scenario: "pattern cap every=100ms\nuntil 4s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                let first = if cx.me() == NodeId(1) { disk.copy } else { None };
                params.on_message(node, disk, from, message, cx);
                disk.copy = first.or(disk.copy);
            }),
        },
        Bug {
            property: "majority-serves",
            what: "a node waits for all nodes, although one is down, and rejects every request",
            scenario: "pattern cap\nat 1s crash n1\nuntil 7s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                // A majority of 2n - 1 nodes is n.
                let is_response = matches!(message, Message::State(..) | Message::Stored(_));
                let nodes = if is_response { 2 * params.nodes - 1 } else { params.nodes };
                Cap { nodes, ..*params }.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "always-serves",
            what: "a node waits for a majority, although it is cut off and should respond alone",
            scenario: "pattern cap mode=ap\nat 1s partition n0 n1 c0 | n2 c1\nuntil 7s",
            mutation: Mutation::<Self>::Params(|params| params.majority = true),
        },
    ];
}
