//! Planted bugs, which the properties must catch.

use super::{Crdt, Message};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for Crdt {
    const BUGS: &'static [Bug<Crdt>] = &[
        Bug {
            property: "converges",
            what: "one replica never merges, while users go on typing",
            scenario: "pattern crdt data_type=rga change_every=100ms\nuntil 5s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if cx.index() != 2 {
                    params.on_message(node, disk, from, message, cx);
                }
            }),
        },
        Bug {
            property: "converges",
            what: "a replica takes over the version vector of a state, but not its register",
            scenario: "pattern crdt data_type=lww-register change_every=0ms\nat 0.1s input n0 write A\nuntil 5s",
            mutation: Mutation::<Self>::Message(|_, _, disk, (_, message), _| {
                let (Message::State(theirs) | Message::Merged(theirs)) = message;
                disk.contents.known.merge(&theirs.known);
            }),
        },
        Bug {
            property: "nothing-lost",
            what: "a replica counts an increment twice when it merges it, and all agree on the wrong total",
            scenario: "pattern crdt data_type=g-counter change_every=100ms\nuntil 5s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                let before = disk.contents.known.get(from);
                params.on_message(node, disk, from, message, cx);
                if before == 0 && disk.contents.known.get(from) > 0 {
                    disk.contents.increment(params, cx.me());
                }
            }),
        },
    ];
}
