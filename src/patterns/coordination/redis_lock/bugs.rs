//! Planted bugs, which the properties must catch.

use super::{Message, Node, RedisLock};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for RedisLock {
    const BUGS: &'static [Bug<RedisLock>] = &[
        Bug {
            property: "no-lost-update",
            what: "The storage acknowledges a write without storing it.",
            scenario: "pattern redis-lock\nuntil 3s",
            mutation: Mutation::Reply(|message| match message {
                Message::Write(token, _, 2) => Some(Message::WriteResponse(token, true)),
                _ => None,
            }),
        },
        Bug {
            property: "tokens-rise",
            what: "The storage checks the fencing token of reads, but not of writes.",
            scenario: "pattern redis-lock workers=2 ttl=1s rest=10..20s\nat 0.5s input w0 increment\n\
                       at 0.7s pause w0\nat 1.8s input w1 increment\nat 2.6s resume w0\nuntil 4s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let Message::Write(_, fence, _) = message {
                    disk.storage.writes.newest = fence;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "own-release",
            what: "The server compares the number of the attempt, but not the worker.",
            scenario: "pattern redis-lock ttl=1s work=800ms rest=10..20s\nat 0.5s input w0 increment\n\
                       at 0.8s pause w0\nat 1.9s input w1 increment\nat 2.1s resume w0\nuntil 4s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let (Node::Server(server), Message::Release(token)) = (&mut *node, message)
                    && let Some(lock) = &mut server.data.lock
                {
                    lock.holder.client = token.client;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "lock-freed",
            what: "A SET that fails renews the time to live, like SETNX followed by EXPIRE.",
            scenario: "pattern redis-lock workers=2 ttl=2s rest=10..20s\nat 0.5s input w0 increment\n\
                       at 0.7s crash w0\nat 0.8s input w1 increment\nuntil 6s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let (Node::Server(server), Message::Set(_)) = (&mut *node, message)
                    && let Some(lock) = &mut server.data.lock
                {
                    lock.until = cx.now() + params.ttl;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "increments-stored",
            what: "The storage also rejects a fencing token that equals the highest, and so every write.",
            scenario: "pattern redis-lock ttl=1s\nuntil 10s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                match message {
                    Message::Write(token, fence, _) if fence == disk.storage.writes.newest => {
                        cx.send(from, Message::WriteResponse(token, false));
                    }
                    _ => params.on_message(node, disk, from, message, cx),
                }
            }),
        },
    ];
}
