//! Planted bugs. Each changes how nodes handle events, and names a scenario in which its property must then break.

use super::{Message, MultiPaxos, Node, Timer};
use kernel::history::Call;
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
            mutation: Mutation::Reply(|message| match message {
                Message::Accept { ballot, slot, .. } => Some(Message::Accepted { ballot, slot }),
                _ => None,
            }),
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
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let Node::Server(server) = node
                    && let Message::Request(command) = &message
                    && let Some(Call::Read(key)) = command.call
                {
                    cx.send(
                        from,
                        Message::Response(command.serial, server.store.get(&key).copied()),
                    );
                } else {
                    params.on_message(node, disk, from, message, cx);
                }
            }),
        },
        Bug {
            property: "commands-answered",
            what: "no other server takes over from a leader that stays down",
            scenario: "pattern multi-paxos\nat 1s crash n0\nuntil 7s",
            mutation: Mutation::<Self>::Timer(|params, node, disk, timer, cx| {
                if timer != Timer::Leader || cx.index() == 0 {
                    params.on_timer(node, disk, timer, cx);
                }
            }),
        },
    ];
}
