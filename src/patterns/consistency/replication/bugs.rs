//! Planted bugs, which the properties must catch.

use super::{Message, Replication};
use pattern::Pattern;
use pattern::bugs::{Bug, Mutation, Planted};

impl Planted for Replication {
    const BUGS: &'static [Bug<Replication>] = &[
        Bug {
            property: "acknowledged-stay",
            what: "A replica acknowledges entries without storing them.",
            scenario: "pattern replication every=0ms\nat 0.3s input c0 write\nat 0.45s crash n0\nuntil 3s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                params.on_message(node, disk, from, message, cx);
                if disk.server.config.primary() != Some(cx.me()) {
                    disk.server.log.clear();
                }
            }),
        },
        Bug {
            property: "writes-finish",
            what: "Clients keep writing to the first primary after a failover.",
            scenario: "pattern replication every=0ms\nat 0.5s crash n0\nat 0.6s input c0 write\nuntil 6s",
            mutation: Mutation::Discard(|message| matches!(message, Message::Primary(..))),
        },
    ];
}
