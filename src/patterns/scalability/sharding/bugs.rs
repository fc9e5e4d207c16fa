//! Planted bugs, which the properties must catch.

use super::message::{Message, Op};
use super::{Node, Sharding};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

/// The key `k` moves from `s1` to `s4`.
const MOVE: &str = "\
pattern sharding strategy=range request_every=0ms
at 0.2s input c0 put k=1
at 0.5s input k0 add s4
at 1s input c1 get k
at 1.2s input c1 scan
until 6s";

impl Planted for Sharding {
    const BUGS: &'static [Bug<Sharding>] = &[
        Bug {
            property: "one-owner",
            what: "the old owner sends its keys away, but does not adopt the new map",
            scenario: MOVE,
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if matches!(message, Message::NewMap(_)) && cx.me() == params.shard_node(1) {
                    params.on_message(&mut node.clone(), &mut disk.clone(), from, message, cx);
                } else {
                    params.on_message(node, disk, from, message, cx);
                }
            }),
        },
        Bug {
            property: "no-key-lost",
            what: "the new owner acknowledges keys without storing them",
            scenario: MOVE,
            mutation: Mutation::Reply(|message| {
                let Message::Transfer(epoch, items) = message else { return None };
                let keys = items.iter().map(|(key, _)| *key).collect();
                Some(Message::TransferResponse(epoch, keys))
            }),
        },
        Bug {
            property: "linearizable",
            what: "keys move without their values",
            scenario: MOVE,
            mutation: Mutation::Alter(|message| {
                if let Message::Transfer(_, items) = message {
                    items.iter_mut().for_each(|(_, item)| item.value = None);
                }
            }),
        },
        Bug {
            property: "whole-scan",
            what: "a router leaves out the part of the new shard",
            scenario: MOVE,
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, mut message), cx| {
                if let Message::Gathered(_, keys) = &mut message
                    && from == params.shard_node(4)
                {
                    keys.clear();
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "moves-end",
            what: "a shard reports that it has settled, and moves no key",
            scenario: MOVE,
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                match (&node, message) {
                    (Node::Shard(_), Message::NewMap(map)) => {
                        cx.send(from, Message::Settled(map.epoch))
                    }
                    (_, message) => params.on_message(node, disk, from, message, cx),
                }
            }),
        },
        Bug {
            property: "requests-answered",
            what: "a router drops scans",
            scenario: MOVE,
            mutation: Mutation::Discard(
                |message| matches!(message, Message::Request(request) if request.op == Op::Scan),
            ),
        },
    ];
}
