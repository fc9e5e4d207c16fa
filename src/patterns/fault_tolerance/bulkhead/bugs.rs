//! Planted bugs, which the properties must catch.

use super::Bulkhead;
use crate::shared::blocking::{Node, Timer};
use common::pool::Pool;
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

/// The inventory hangs for good.
const HANG: &str = "pattern bulkhead timeout=1s workers=200\nat 1s input d1 slow\nuntil 10s";

impl Planted for Bulkhead {
    const BUGS: &'static [Bug<Bulkhead>] = &[
        Bug {
            property: "compartments-kept",
            what: "A pool has one thread too many.",
            scenario: HANG,
            mutation: Mutation::Params(|params| params.inventory += 1),
        },
        Bug {
            property: "queue-bounded",
            what: "A queue has one place too many.",
            scenario: HANG,
            mutation: Mutation::Params(|params| params.queue += 1),
        },
        Bug {
            property: "nothing-in-vain",
            what: "A request that has timed out goes back into the queue.",
            scenario: HANG,
            mutation: Mutation::Timer(|params, node, disk, timer, cx| {
                let expired = match (&*node, timer) {
                    (Node::Service(shop), Timer::Timeout(number)) => {
                        shop.running().find(|job| job.id == number).cloned()
                    }
                    _ => None,
                };
                params.on_timer(node, disk, timer, cx);
                if let (Some(mut job), Node::Service(shop)) = (expired, node) {
                    job.is_answered = true;
                    shop.pools[1].admit(job);
                }
            }),
        },
        Bug {
            property: "requests-served",
            what: "The shop ignores all responses while one of its pools is exhausted.",
            scenario: "pattern bulkhead timeout=1s\nat 1s input d1 slow\nuntil 15s",
            mutation: Mutation::Message(|params, node, disk, (from, message), cx| {
                let is_full = matches!(node, Node::Service(shop) if shop.pools.iter().any(Pool::is_exhausted));
                if !is_full || !cx.nodes(super::DEPENDENCY).any(|id| id == from) {
                    params.on_message(node, disk, from, message, cx);
                }
            }),
        },
    ];
}
