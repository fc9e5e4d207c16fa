//! Planted bugs, which the properties must catch.

use super::Timeout;
use crate::shared::blocking::{Message, Timer};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

/// The bank is down for a while.
const OUTAGE: &str = "pattern timeout\nat 1s crash b0\nat 2s restart b0\nuntil 30s";

impl Planted for Timeout {
    const BUGS: &'static [Bug<Timeout>] = &[
        Bug {
            property: "nothing-too-late",
            what: "A service passes on the deadline without subtracting its own time.",
            scenario: "pattern timeout users=1 every=0ms work=400ms\nat 0.1s input u0 request\nuntil 3s",
            mutation: Mutation::Message(|params, node, disk, (from, mut message), cx| {
                if let Message::Request(request) = &mut message {
                    request.remaining.0 = params.patience;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "threads-come-back",
            what: "One request has no timeout, while others come and go.",
            scenario: OUTAGE,
            mutation: Mutation::DiscardTimer(|timer| timer == Timer::Timeout(15)),
        },
        Bug {
            property: "requests-served",
            what: "After its restart, the bank reads deadlines in the wrong unit.",
            scenario: OUTAGE,
            mutation: Mutation::Message(|params, node, disk, (from, mut message), cx| {
                if let (Message::Request(request), super::BANK) = (&mut message, cx.role())
                    && cx.now() > Time::ZERO + secs(2)
                {
                    request.remaining.0 = Duration(request.remaining.0.0 / 1_000);
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
    ];
}
