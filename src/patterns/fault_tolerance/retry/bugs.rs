//! Planted bugs, which the properties must catch.

use super::message::{Error, Message};
use super::{Node, Retry, Timer};
use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

/// After many successful calls the server is down for long enough to use up attempts and budgets.
const OUTAGE: &str = "\
pattern retry clients=2 base=20ms cap=100ms timeout=100ms reserve=3 every=100ms
at 20s crash s0
at 22s restart s0
until 30s";

impl Planted for Retry {
    const BUGS: &'static [Bug<Retry>] = &[
        Bug {
            property: "attempts-limited",
            what: "The first attempt does not count towards the limit.",
            scenario: "pattern retry clients=1 base=20ms every=0ms errors=100%\nat 1s input c0 call\nuntil 5s",
            mutation: Mutation::Params(|params| params.max_attempts += 1),
        },
        Bug {
            property: "waits-in-bounds",
            what: "Waits double once too often.",
            scenario: OUTAGE,
            mutation: Mutation::Params(|params| params.base = params.base * 2),
        },
        Bug {
            property: "transient-only",
            what: "The client takes every error for a 503.",
            scenario: "pattern retry clients=1 every=0ms\nat 1s input c0 call invalid\nuntil 2s",
            mutation: Mutation::Alter(|message| {
                if let Message::Failure(_, error) = message {
                    *error = Error::Unavailable;
                }
            }),
        },
        Bug {
            property: "retries-spread",
            what: "All clients draw their jitter with the same seed.",
            scenario: "pattern retry clients=30 every=0ms\nat 1s input s0 restart\nuntil 2s",
            mutation: Mutation::After(|_, node, _, (), cx| {
                if let Node::Client(_) = node {
                    *cx.rng() = Rng::stream(Seed(1), Purpose::Faults);
                }
            }),
        },
        Bug {
            property: "retries-budgeted",
            what: "Successful calls fill the budget beyond its reserve.",
            scenario: OUTAGE,
            mutation: Mutation::Params(|params| params.reserve += 5),
        },
        Bug {
            property: "calls-end",
            what: "One call never wakes from its back-off, while others come and go.",
            scenario: "pattern retry clients=1 base=20ms timeout=100ms\nat 0s crash s0\nat 1s restart s0\nuntil 5s",
            mutation: Mutation::DiscardTimer(|timer| timer == Timer::Backoff(1)),
        },
        Bug {
            property: "calls-succeed",
            what: "A restarted server never listens again.",
            scenario: "pattern retry\nat 1s input s0 restart\nuntil 20s",
            mutation: Mutation::DiscardTimer(|timer| timer == Timer::Restart),
        },
        Bug {
            property: "host-budgeted",
            what: "The host's budget holds one retry too many.",
            scenario: "pattern retry base=20ms errors=100% host_reserve=3\nuntil 2s",
            mutation: Mutation::Params(|params| params.host_reserve += 1),
        },
        Bug {
            property: "retry-after-honoured",
            what: "Retry-After is read as milliseconds instead of seconds.",
            scenario: "pattern retry base=20ms workers=1 queue=0 retry_after=1s\nuntil 3s",
            mutation: Mutation::Params(|params| params.retry_after = ms(1)),
        },
        Bug {
            property: "no-amplification",
            what: "The client library retries by default, in every service that uses it.",
            scenario: "pattern retry clients=1 base=20ms every=0ms errors=100% hops=2\nat 1s input c0 call\nuntil 5s",
            mutation: Mutation::Params(|params| params.one_layer = false),
        },
    ];
}
