//! Planted bugs, which the properties must catch.

use super::{Heartbeat, Message, Node, Timer};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for Heartbeat {
    const BUGS: &'static [Bug<Heartbeat>] = &[
        Bug {
            property: "no-rash-verdict",
            what: "The registry goes through its list twice in each round, and counts each miss twice.",
            scenario: "pattern heartbeat\nat 2s crash w3\nuntil 5s",
            mutation: Mutation::<Self>::Timer(|params, node, disk, timer, cx| {
                if timer == Timer::Round {
                    params.on_timer(node, disk, timer, cx);
                }
                params.on_timer(node, disk, timer, cx);
            }),
        },
        Bug {
            property: "accurate",
            what: "The registry discards the heartbeats of workers that it has declared dead.",
            scenario: "pattern heartbeat\nat 1s crash w3\nat 4s restart w3\nuntil 10s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                match (&*node, message) {
                    (Node::Registry(registry), Message::Heartbeat(_)) if registry.buried(from) => {}
                    _ => params.on_message(node, disk, from, message, cx),
                }
            }),
        },
        Bug {
            property: "found-in-time",
            what: "The registry waits for two misses too many.",
            scenario: "pattern heartbeat\nat 2s crash w3\nuntil 6s",
            mutation: Mutation::<Self>::Params(|params| params.misses += 2),
        },
    ];
}
