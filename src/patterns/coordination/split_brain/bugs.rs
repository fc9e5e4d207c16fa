//! Planted bugs, which the properties must catch.

use super::{Message, SplitBrain};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for SplitBrain {
    const BUGS: &'static [Bug<SplitBrain>] = &[
        Bug {
            property: "one-side",
            what: "A node stores a second value under a version.",
            scenario: "pattern split-brain nodes=3\nat 1s cut n0-n1\nuntil 3s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let Message::Store(write) = message {
                    disk.stored = write;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "agreement",
            what: "A node does not read what a beat says is committed.",
            scenario: "pattern split-brain\nuntil 3s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, mut message), cx| {
                if let Message::Beat(committed) = &mut message {
                    *committed = disk.committed;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "writes-commit",
            what: "A node that has crashed is never missed, so nobody replaces the primary.",
            scenario: "pattern split-brain\nat 1s crash n0\nuntil 5s",
            mutation: Mutation::<Self>::After(|_, node, _, (), cx| {
                node.last_heard.fill(Some(cx.monotonic()))
            }),
        },
    ];
}
