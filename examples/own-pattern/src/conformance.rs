//! The tests that every pattern must pass, with a planted bug for each property.

use crate::pattern::TokenRing;
use crate::pattern::protocol::{Message, Phase};
use faultline::prelude::*;
use faultline::testing::{Bug, Conformance, Failures, Mutation, Planted};

impl Planted for TokenRing {
    const BUGS: &'static [Bug<Self>] = &[
        Bug {
            property: "mutual-exclusion",
            what: "A node enters its critical section again when its handover is acknowledged.",
            scenario: "pattern token-ring\nuntil 1s",
            mutation: Mutation::<Self>::Message(|ring, phase, disk, (from, message), cx| {
                match message {
                    Message::Ack(_) => *phase = Phase::Holding,
                    Message::Token(_) => ring.on_message(phase, disk, from, message, cx),
                }
            }),
        },
        Bug {
            property: "circulates",
            what: "A node acknowledges the token without taking it.",
            scenario: "pattern token-ring\nuntil 3s",
            mutation: Mutation::<Self>::Message(|ring, phase, disk, (from, message), cx| {
                match message {
                    Message::Token(sequence) => cx.send(from, Message::Ack(sequence)),
                    Message::Ack(_) => ring.on_message(phase, disk, from, message, cx),
                }
            }),
        },
    ];
}

#[test]
fn the_token_ring_conforms() -> Result<(), Failures> {
    Conformance::of::<TokenRing>().notes(include_str!("pattern/notes.txt")).check_all()
}
