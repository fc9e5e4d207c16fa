//! Planted bugs, which the properties must catch.

use super::{Bully, Context, Message, State, Timer};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for Bully {
    const BUGS: &'static [Bug<Bully>] = &[
        Bug {
            property: "gives-way",
            what: "A leader discards the heartbeats of other leaders.",
            scenario: "pattern bully\nat 1s partition n0 n1 n2 | n3 n4\nat 3s heal\nuntil 5s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if (node.state, message) != (State::Leader, Message::Heartbeat) {
                    params.on_message(node, disk, from, message, cx);
                }
            }),
        },
        Bug {
            property: "highest-leads",
            what: "A candidate that gets no answer starts over instead of leading.",
            scenario: "pattern bully\nat 1s crash n4\nuntil 6s",
            mutation: Mutation::<Self>::Timer(|params, node, disk, timer, cx| match timer {
                Timer::Answer => node.start_election(&mut Context::new(params, disk, cx)),
                _ => params.on_timer(node, disk, timer, cx),
            }),
        },
    ];
}
