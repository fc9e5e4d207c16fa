//! Planted bugs, which the properties must catch.

use super::{Change, Eventual, Message};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for Eventual {
    const BUGS: &'static [Bug<Eventual>] = &[
        Bug {
            property: "converges",
            what: "a replica never stores the second write of another one, while users go on writing",
            scenario: "pattern eventual write_every=100ms\nuntil 6s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, mut message), cx| {
                match &mut message {
                    Message::Change(change) if change.id.number == 2 => return,
                    Message::Missed(changes) => changes.retain(|change| change.id.number != 2),
                    _ => {}
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "converges",
            what: "a replica shows the title that arrived last",
            scenario: "\
pattern eventual write_every=0ms
network latency=20ms
at 0.1s input n0 title A
at 0.11s input n1 title B
until 5s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let Message::Change(_) = message {
                    disk.title = None;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "counts-once",
            what: "anti-entropy counts a like again that the replica already has",
            scenario: "\
pattern eventual write_every=0ms
at 0.05s link n0>n2 latency=2s
at 0.1s input n0 like
until 4s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let Message::Missed(changes) = &message {
                    let known = changes.iter().filter(|change| disk.operations.has(change.id));
                    disk.likes += known.filter(|like| like.what == Change::Like).count() as u32;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
    ];
}
