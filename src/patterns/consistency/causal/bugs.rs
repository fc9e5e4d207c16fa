//! Planted bugs, which the properties must catch.

use super::{Causal, Message};
use crate::shared::versions::VersionVector;
use pattern::bugs::{Bug, Mutation, Planted};

impl Planted for Causal {
    const BUGS: &'static [Bug<Causal>] = &[
        Bug {
            property: "causal-order",
            what: "the vector clock of a comment is lost in transit",
            scenario: "\
pattern causal comment_every=0ms
network latency=20ms
at 0.05s link n0>n2 latency=300ms
at 0.1s input n0 comment
at 0.15s input n1 reply
until 1s",
            mutation: Mutation::Alter(|message| {
                if let Message::Comment(comment) = message {
                    comment.what.read = VersionVector::default();
                }
            }),
        },
        Bug {
            property: "all-shown",
            what: "a replica ignores what anti-entropy sends it, while users go on writing",
            scenario: "pattern causal comment_every=100ms\nat 0.5s cut n0>n2\nat 1s heal\nuntil 6s",
            mutation: Mutation::Discard(|message| matches!(message, Message::Missed(_))),
        },
    ];
}
