//! Planted bugs, which the properties must catch: one for each, in the outcome that it names.

use super::{Message, Skeleton};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for Skeleton {
    const BUGS: &'static [Bug<Skeleton>] = &[
        Bug {
            property: "taken-once",
            what: "The receiver only ignores messages that are older than the last one.",
            scenario: "pattern skeleton every=0ms\nat 0.1s cut r0>s0\nat 0.2s input s0 send\n\
                       at 0.6s heal\nuntil 2s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if matches!(message, Message::Data(number) if number == disk.number) {
                    disk.taken += 1;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "delivered",
            what: "The receiver acknowledges a message without accepting it.",
            scenario: "pattern skeleton every=0ms\nat 0.2s input s0 send\nuntil 3s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                match message {
                    Message::Data(number) => cx.send(from, Message::Ack(number)),
                    Message::Ack(_) => params.on_message(node, disk, from, message, cx),
                }
            }),
        },
    ];
}
