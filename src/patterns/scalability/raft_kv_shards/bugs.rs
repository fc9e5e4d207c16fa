//! Planted bugs, which the properties must catch.

use super::protocol::{Command, Contents, Reply};
use super::{Message, Node, RaftKvShards};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

const MOVE: &str = "\
pattern raft-kv-shards every=0ms
at 0.5s input c0 append 1 to a
at 1s input k0 move a to y
at 2s input c0 get a
until 12s";

impl Planted for RaftKvShards {
    const BUGS: &'static [Bug<RaftKvShards>] = &[
        Bug {
            property: "linearizable",
            what: "The contents of a shard are lost on their way to the new owner",
            scenario: MOVE,
            mutation: Mutation::Alter(|message| {
                if let Message::Reply(Reply::Frozen(.., contents)) = message {
                    contents.list.clear();
                }
            }),
        },
        Bug {
            property: "one-owner",
            what: "The old owner acknowledges FreezeShard without putting it into its log",
            scenario: MOVE,
            mutation: Mutation::Reply(|message| match message {
                Message::Request((_, Command::Freeze(number, shard))) => {
                    Some(Message::Reply(Reply::Frozen(number, shard, Contents::default())))
                }
                _ => None,
            }),
        },
        Bug {
            property: "moves-end",
            what: "The new owner acknowledges InstallShard without putting it into its log",
            scenario: MOVE,
            mutation: Mutation::Reply(|message| match message {
                Message::Request((_, Command::Install(number, shard, _))) => {
                    Some(Message::Reply(Reply::Installed(number, shard)))
                }
                _ => None,
            }),
        },
        Bug {
            property: "answered",
            what: "A client ignores newer configurations",
            scenario: MOVE,
            mutation: Mutation::Message(|params, node, disk, (from, message), cx| {
                if !matches!((&node, &message), (Node::Client(_), Message::Config(_))) {
                    params.on_message(node, disk, from, message, cx);
                }
            }),
        },
    ];
}
