//! Planted bugs, which the properties must catch.

use super::ReadRepair;
use super::versions::Siblings;
use super::{Message, Quorum};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for Quorum {
    const BUGS: &'static [Bug<Quorum>] = &[
        Bug {
            property: "reads-see-writes",
            what: "a replica acknowledges a write without storing it",
            scenario: "\
pattern quorum request_every=0ms
at 0.1s input c0 put x=1
at 0.3s crash n0
at 0.4s input c1 get x
until 1s",
            mutation: Mutation::Reply(|message| match message {
                Message::Store(copy) => Some(Message::Stored(copy)),
                _ => None,
            }),
        },
        Bug {
            property: "keeps-siblings",
            what: "a write overwrites whatever a replica has",
            scenario: "\
pattern quorum request_every=0ms
at 0.1s input c0 put x=1
at 0.3s input c1 put x=2
until 1s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let Message::Store(copy) = &message {
                    disk.versions.insert(copy.key, Siblings::default());
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "reaches-replicas",
            what: "one replica acknowledges writes without storing them, while clients go on writing",
            scenario: "pattern quorum request_every=100ms\nuntil 5s",
            mutation: Mutation::<Self>::Message(
                |params, node, disk, (from, message), cx| match message {
                    Message::Store(copy) if cx.index() == 2 => cx.send(from, Message::Stored(copy)),
                    message => params.on_message(node, disk, from, message, cx),
                },
            ),
        },
        Bug {
            property: "answered",
            what: "a coordinator waits for all replicas, although one is down",
            scenario: "pattern quorum\nat 0.1s crash n2\nuntil 6s",
            mutation: Mutation::<Self>::Params(|params| params.write_quorum = params.replicas),
        },
        Bug {
            property: "monotonic-reads",
            what: "a read responds before it has repaired a write quorum",
            scenario: "\
pattern quorum clients=3 hand_off_every=60s request_every=0ms request_timeout=5s read_repair=blocking
network latency=10ms
at 0.1s cut n0>n1 n0>n2
at 0.2s input c0 put x=1
at 0.3s heal n0>n1
at 0.3s cut n1-n2
at 0.4s input c1 get x
at 0.45s crash n0 n1
at 0.5s heal
at 0.5s restart n1
at 0.6s input c2 get x
until 1s",
            mutation: Mutation::Params(|params| params.read_repair = ReadRepair::Background),
        },
        Bug {
            property: "stays-deleted",
            what: "a replica loses a tombstone with its next hand-off, while another one has missed the delete",
            scenario: "\
pattern quorum request_every=0ms repair_every=200ms gc_grace=1s
at 0.1s input c0 put x=1
at 0.2s crash n2
at 0.3s input c0 delete x
at 1.2s restart n2
until 4s",
            mutation: Mutation::<Self>::Timer(|params, node, disk, timer, cx| {
                if !matches!(timer, super::Timer::Repair | super::Timer::Compaction) {
                disk.versions.retain(|_, versions| !versions.live().0.is_empty());
                disk.hints.retain(|_, versions| !versions.live().0.is_empty());
                }
                params.on_timer(node, disk, timer, cx);
            }),
        },
    ];
}
