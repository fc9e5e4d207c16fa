//! Planted bugs, which the properties must catch.

use super::message::Message;
use super::{Disk, RateLimiter, Timer};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

/// Twice as many requests as the limit.
const OVERLOAD: &str = "pattern rate-limiter every=200ms\nuntil 15s";

impl Planted for RateLimiter {
    const BUGS: &'static [Bug<RateLimiter>] = &[
        Bug {
            property: "buckets-bound",
            what: "The buckets run a thousandth too fast.",
            scenario: OVERLOAD,
            mutation: Mutation::Params(|params| params.window = ms(999)),
        },
        Bug {
            property: "windows-bound",
            what: "A window admits one request too many.",
            scenario: OVERLOAD,
            mutation: Mutation::Params(|params| params.limit += 1),
        },
        Bug {
            property: "shared-limit",
            what: "A gateway takes the store's count for that before its increment.",
            scenario: OVERLOAD,
            mutation: Mutation::Alter(|message| {
                if let Message::Count { count, .. } = message {
                    *count -= 1;
                }
            }),
        },
        Bug {
            property: "rejects-only-excess",
            what: "The buckets hold one request too few.",
            scenario: OVERLOAD,
            mutation: Mutation::Params(|params| params.burst -= 1),
        },
        Bug {
            property: "rejects-only-excess",
            what: "The windows admit one request too few.",
            scenario: "pattern rate-limiter clients=1 every=0ms burst=20\nat 0.5s input c0 burst 10\nuntil 2s",
            mutation: Mutation::Params(|params| params.limit -= 1),
        },
        Bug {
            property: "requests-admitted",
            what: "The leaky bucket leaks only when a request arrives.",
            scenario: "pattern rate-limiter clients=1 every=0ms\nat 0.5s input c0 burst 10\nuntil 15s",
            mutation: Mutation::DiscardTimer(|timer| timer == Timer::Leak),
        },
        Bug {
            property: "requests-admitted",
            what: "The store's count never expires.",
            scenario: OVERLOAD,
            mutation: Mutation::After(|_, _, disk: &mut Disk, (), _| disk.window = u64::MAX),
        },
    ];
}
