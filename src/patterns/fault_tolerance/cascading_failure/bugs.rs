//! Planted bugs, which the properties must catch.

use super::CascadingFailure;
use crate::shared::blocking::Timer;
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

/// The stock is down for a while.
const OUTAGE: &str = "pattern cascading-failure\nat 1s crash c0\nat 4s restart c0\nuntil 30s";

impl Planted for CascadingFailure {
    const BUGS: &'static [Bug<CascadingFailure>] = &[
        Bug {
            property: "pages-served",
            what: "The shop keeps only one thread for pages.",
            scenario: "pattern cascading-failure users=20 queue=0 threads=3 work=20ms\nat 1s input b0 slow\nuntil 3s",
            mutation: Mutation::Params(|params| params.share = percent(95)),
        },
        Bug {
            property: "left-alone",
            what: "A circuit half-opens before the reset timeout.",
            scenario: OUTAGE,
            mutation: Mutation::Params(|params| params.reset = secs(1)),
        },
        Bug {
            property: "threads-come-back",
            what: "One call has no timeout, while others come and go.",
            scenario: "pattern cascading-failure\nat 0s crash c0\nat 1s restart c0\nuntil 10s",
            mutation: Mutation::DiscardTimer(|timer| timer == Timer::Timeout(1)),
        },
        Bug {
            property: "requests-served",
            what: "The reset timeout is read in the wrong unit, so circuits stay open.",
            scenario: OUTAGE,
            mutation: Mutation::Params(|params| params.reset = params.reset * 1_000),
        },
    ];
}
