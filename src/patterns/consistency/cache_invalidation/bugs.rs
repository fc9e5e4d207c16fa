//! Planted bugs, which the properties must catch.

use super::protocol::cache::Cache;
use super::{CacheInvalidation, Message, Node};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for CacheInvalidation {
    const BUGS: &'static [Bug<CacheInvalidation>] = &[
        Bug {
            property: "fresh-reads",
            what: "A delete does not revoke the lease.",
            scenario: "pattern cache-invalidation every=0ms\nat 0.1s input c0 read\nat 0.17s pause c0\n\
                       at 0.4s input c1 write\nat 0.6s resume c0\nat 0.8s input c1 read\nuntil 1.2s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                match (&node, message) {
                    (Node::Cache(Cache::Leased(..)), Message::Delete(version)) => {
                        cx.send(from, Message::Ack(version))
                    }
                    (_, message) => params.on_message(node, disk, from, message, cx),
                }
            }),
        },
        Bug {
            property: "bounded-staleness",
            what: "Values never expire.",
            scenario: "pattern cache-invalidation mode=ttl ttl=1s every=0ms\nat 0.1s input c0 read\n\
                       at 0.5s input c1 write\nuntil 6s",
            mutation: Mutation::<Self>::Params(|params| params.ttl = Duration::ZERO),
        },
        Bug {
            property: "no-stampede",
            what: "Each miss replaces the lease with a new one.",
            scenario: "pattern cache-invalidation every=0ms\nat 0.1s input c0 read\nat 0.13s input c1 read\nuntil 1s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let (Node::Cache(cache @ Cache::Leased(..)), Message::Get(_)) =
                    (&mut *node, &message)
                {
                    *cache = Cache::Empty;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "requests-finish",
            what: "The cache does not acknowledge the delete of a key that it does not have.",
            scenario: "pattern cache-invalidation every=0ms\nat 0.1s input c0 write\nuntil 9s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if !matches!((&node, &message), (Node::Cache(Cache::Empty), Message::Delete(_))) {
                    params.on_message(node, disk, from, message, cx);
                }
            }),
        },
    ];
}
