//! Planted bugs, which the properties must catch.

use super::{Message, MultiPaxos, Node, Timer};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for MultiPaxos {
    const BUGS: &'static [Bug<MultiPaxos>] = &[
        Bug {
            property: "one-command",
            what: "a server acknowledges a proposal without storing it",
            scenario: "\
pattern multi-paxos request_every=0ms
at 0.1s input c0 put x=1
at 0.3s crash n0
at 0.4s input c1 put x=2
until 3s",
            mutation: Mutation::<Self>::Message(
                |it, node, disk, (from, message), cx| match message {
                    Message::Accept { ballot, slot, .. } => {
                        cx.send(from, Message::Accepted { ballot, slot })
                    }
                    message => it.on_message(node, disk, from, message, cx),
                },
            ),
        },
        Bug {
            property: "linearizable",
            what: "every server responds to reads from its own store",
            scenario: "\
pattern multi-paxos request_every=0ms
at 0.1s input c0 put x=1
at 0.3s partition n0 c0 | n1 n2 c1
at 0.4s input c1 put x=2
at 2s input c0 get x
at 2.2s heal
until 4s",
            mutation: Mutation::<Self>::Message(|it, node, disk, (from, message), cx| {
                match (&node, message) {
                    (
                        Node::Server(server),
                        Message::Request(super::Command { serial, call: Some(call), .. }),
                    ) if matches!(call, kernel::history::Call::Read(_)) => {
                        cx.send(
                            from,
                            Message::Response(serial, server.store.get(&call.key()).copied()),
                        );
                    }
                    (_, message) => it.on_message(node, disk, from, message, cx),
                }
            }),
        },
        Bug {
            property: "commands-answered",
            what: "no other server takes over from a leader that stays down",
            scenario: "pattern multi-paxos\nat 1s crash n0\nuntil 7s",
            mutation: Mutation::<Self>::Timer(|it, node, disk, timer, cx| {
                if timer != Timer::Leader || cx.index() == 0 {
                    it.on_timer(node, disk, timer, cx);
                }
            }),
        },
    ];
}
