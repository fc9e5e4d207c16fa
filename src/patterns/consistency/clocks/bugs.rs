//! Planted bugs, which the properties must catch.

use super::{Clocks, Message, Timer};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for Clocks {
    const BUGS: &'static [Bug<Clocks>] = &[
        Bug {
            property: "causality",
            what: "A hybrid clock takes over the time of a message, but not its counter.",
            scenario: "pattern clocks every=0ms\nat 0s clock n0 offset=+5s\nat 1s input n0 write\n\
                       at 1.1s clock n0 offset=0ms\nat 1.2s input n0 write\nat 1.2s input n0 write\n\
                       at 1.2s input n0 write\nat 2s input n1 write\nuntil 3s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                params.on_message(node, disk, from, message, cx);
                disk.clocks.hybrid.counter = 0;
            }),
        },
        Bug {
            property: "external-consistency",
            what: "TrueTime reports half of the real uncertainty.",
            scenario: "pattern clocks clock=truetime every=0ms\nat 0s clock n0 offset=+90ms\n\
                       at 0s clock n1 offset=-90ms\nat 1s input n0 write\nat 1.15s input n1 write\n\
                       at 2s input n1 write\nuntil 3s",
            mutation: Mutation::Params(|params| params.uncertainty = ms(50)),
        },
        Bug {
            property: "unique-ids",
            what: "The sequence number never advances.",
            scenario: "pattern clocks clock=snowflake tick=1s every=200ms\nuntil 3s",
            mutation: Mutation::<Self>::After(|_, _, disk, (), _| {
                disk.last_id.iter_mut().for_each(|id| id.sequence = 0);
            }),
        },
        Bug {
            property: "writes-finish",
            what: "A node does not resume its commit wait after a restart.",
            scenario: "pattern clocks clock=truetime every=0ms\nat 0.2s input n0 write\n\
                       at 1s input n0 write\nat 1.05s crash n0\nat 1.1s restart n0\nuntil 5s",
            mutation: Mutation::<Self>::After(|_, _, disk, (), cx| {
                if disk.waiting.first().is_some_and(|write| write.wall < cx.now()) {
                    cx.cancel_timer(Timer::CommitWait);
                }
            }),
        },
        Bug {
            property: "converges",
            what: "The write that arrives last wins, whatever its timestamp.",
            scenario: "pattern clocks nodes=2 every=0ms\nat 1s input n0 write\nat 1s input n1 write\n\
                       until 8s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let Message::Replicate(write) = &message {
                    disk.register = vec![write.clone()];
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
    ];
}
