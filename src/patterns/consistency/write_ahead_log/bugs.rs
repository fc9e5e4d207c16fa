//! Planted bugs, which the properties must catch.

use super::{Context, Node, Timer, WriteAheadLog};
use pattern::Pattern;
use pattern::bugs::{Bug, Mutation, Planted};

/// The second write arrives during the fsync of the first, and the power fails during its own.
const OVERLAP: &str = "\
pattern write-ahead-log every=0ms fsync=200ms
at 0.1s input c0 put x=1
at 0.2s input c1 put y=2
at 0.4s crash s0
at 0.4s crash c1
at 0.5s restart s0
until 2s";

impl Planted for WriteAheadLog {
    const BUGS: &'static [Bug<WriteAheadLog>] = &[
        Bug {
            property: "durable",
            what: "An fsync also acknowledges the writes that arrived while it was running.",
            scenario: OVERLAP,
            mutation: Mutation::<Self>::Timer(|params, node, disk, timer, cx| {
                params.on_timer(node, disk, timer, cx);
                if let (Node::Store(store), Timer::LogFsync) = (node, timer) {
                    store.acknowledge(0, &mut Context::new(params, &mut disk.files, cx));
                }
            }),
        },
        Bug {
            property: "durable",
            what: "A checkpoint discards the log before its pages are synced.",
            scenario: "pattern write-ahead-log every=0ms\nat 0.1s input c0 put x=1\n\
                       at 0.4s input s0 checkpoint\nat 0.42s crash s0\nat 0.5s restart s0\nuntil 2s",
            mutation: Mutation::<Self>::After(|_, node, disk, (), _| {
                if matches!(node, Node::Store(store) if store.checkpoint.is_some()) {
                    disk.files.base += disk.files.records.drain(..).count() as u64;
                }
            }),
        },
        Bug {
            property: "no-garbage",
            what: "Recovery replays a record first, and verifies its checksum afterwards.",
            scenario: OVERLAP,
            mutation: Mutation::<Self>::Timer(|params, node, disk, timer, cx| {
                let last = disk.files.read().last();
                params.on_timer(node, disk, timer, cx);
                if let (Node::Store(store), Timer::Recovery, Some(last)) = (node, timer, last) {
                    store.table.insert(last.write.key, last.write);
                }
            }),
        },
        Bug {
            property: "writes-acknowledged",
            what: "The store forgets an fsync that the disk has stalled.",
            scenario: "pattern write-ahead-log\nat 1s input s0 stall 1s\nuntil 8s",
            mutation: Mutation::<Self>::Timer(|params, node, disk, timer, cx| match timer {
                Timer::Stall => disk.files.drive.stall = None,
                _ => params.on_timer(node, disk, timer, cx),
            }),
        },
    ];
}
