//! Planted bugs, which the properties must catch.

use super::{Message, Node, Redlock};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for Redlock {
    const BUGS: &'static [Bug<Redlock>] = &[
        Bug {
            property: "one-holder",
            what: "A master deletes the key without comparing the token.",
            scenario: "pattern redlock work=1s every=0ms\nat 0.5s input c0 lock\nat 0.7s input c1 lock\n\
                       until 3s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let (Node::Master(key), Message::Delete(_)) = (&mut *node, message) {
                    *key = None;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "lock-granted",
            what: "A SET that fails renews the time to live of the key.",
            scenario: "pattern redlock every=0ms\nat 0.5s input c0 lock\nat 0.7s crash c0\n\
                       at 0.8s input c1 lock\nuntil 12s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let (Node::Master(Some(key)), Message::Set(_)) = (&mut *node, message) {
                    key.until = cx.now() + params.ttl;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "work-finishes",
            what: "A client subtracts so large a margin that too little validity time is left.",
            scenario: "pattern redlock\nuntil 16s",
            mutation: Mutation::<Self>::Params(|params| params.drift = percent(90)),
        },
    ];
}
