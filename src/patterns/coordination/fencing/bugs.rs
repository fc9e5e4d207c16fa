//! Planted bugs, which the properties must catch.

use super::{Fencing, Message};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for Fencing {
    const BUGS: &'static [Bug<Fencing>] = &[
        Bug {
            property: "tokens-never-fall",
            what: "The storage checks the token only with the first write of an update.",
            scenario: "pattern fencing workers=2 every=0ms\nat 0.5s input w0 update\n\
                       at 0.85s pause w0\nat 1s input w1 update\nat 2s resume w0\nuntil 3s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                match message {
                    Message::Write(token, number @ 2..) => {
                        disk.storage.store(token, number);
                        cx.send(from, Message::Accepted(token, number));
                    }
                    _ => params.on_message(node, disk, from, message, cx),
                }
            }),
        },
        Bug {
            property: "lock-granted",
            what: "A worker that repeats its request extends the lease of the holder.",
            scenario: "pattern fencing workers=2 every=0ms\nat 0.5s input w0 update\n\
                       at 0.65s crash w0\nat 0.7s input w1 update\nuntil 5s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let (Message::Acquire(_), Some(lock)) = (message, &mut disk.lock) {
                    lock.until = cx.now() + params.lease;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "updates-finish",
            what: "The storage also rejects a token that equals the newest, and so every second write.",
            scenario: "pattern fencing\nuntil 12s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                match message {
                    Message::Write(token, number) if token == disk.storage.newest => {
                        cx.send(from, Message::Rejected(token, number));
                    }
                    _ => params.on_message(node, disk, from, message, cx),
                }
            }),
        },
    ];
}
