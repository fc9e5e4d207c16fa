//! Planted bugs, which the properties must catch.

use super::{Delivery, Message};
use pattern::bugs::{Bug, Mutation, Planted};

const ONE_MESSAGE: &str = "\
pattern delivery every=0ms
at 0.1s input p0 publish
until 5s";

impl Planted for Delivery {
    const BUGS: &'static [Bug<Delivery>] = &[
        Bug {
            property: "never-twice",
            what: "The database does not store the offset with the effect.",
            scenario: "\
pattern delivery every=0ms
network latency=10ms
at 0.1s input p0 publish
at 0.185s crash k0
until 1s",
            mutation: Mutation::<Self>::After(|_, _, disk, (), _| {
                disk.offsets.retain(|_, _| false)
            }),
        },
        Bug {
            property: "effect-first",
            what: "The database confirms a transaction without writing it.",
            scenario: ONE_MESSAGE,
            mutation: Mutation::Reply(|message| match message {
                Message::Transaction(number, ..) => Some(Message::Committed(number)),
                _ => None,
            }),
        },
        Bug {
            property: "never-lost",
            what: "The broker ignores consumers that ask for messages.",
            scenario: ONE_MESSAGE,
            mutation: Mutation::Discard(|message| matches!(message, Message::Receive)),
        },
        Bug {
            property: "durable",
            what: "The broker confirms a message without storing it.",
            scenario: ONE_MESSAGE,
            mutation: Mutation::Reply(|message| match message {
                Message::Publish(item) => Some(Message::Published(item.number)),
                _ => None,
            }),
        },
        Bug {
            property: "progress",
            what: "Consumers fail at every message, so that all become dead letters.",
            scenario: "pattern delivery\nuntil 10s",
            mutation: Mutation::Alter(|message| {
                if let Message::Deliver(item, ..) = message {
                    item.poison = true;
                }
            }),
        },
    ];
}
