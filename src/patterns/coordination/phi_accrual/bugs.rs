//! Planted bugs, which the properties must catch.

use super::{Node, PhiAccrual};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for PhiAccrual {
    const BUGS: &'static [Bug<PhiAccrual>] = &[
        Bug {
            property: "patient",
            what: "The monitor compares φ in thousandths with the threshold.",
            scenario: "pattern phi-accrual\nat 2s crash n2\nuntil 4s",
            mutation: Mutation::<Self>::After(|params, node, _, (), _| {
                if let Node::Monitor(monitor) = node {
                    for watch in &mut monitor.list {
                        watch.suspected.by_phi |= watch.phi >= params.threshold.into();
                    }
                }
            }),
        },
        Bug {
            property: "as-fast-as-before",
            what: "The monitor ends a suspicion before it decides whether to learn the interval.",
            scenario: "pattern phi-accrual\nat 2s crash n1\nat 6s restart n1\nuntil 8s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let Node::Monitor(monitor) = node {
                    monitor.list[from.index() - 1].suspected.by_phi = false;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "accurate",
            what: "The monitor discards the heartbeats of nodes that it suspects.",
            scenario: "pattern phi-accrual threshold=3 window=4\nat 2s crash n1\nat 4s restart n1\nuntil 16s",
            mutation: Mutation::<Self>::Message(
                |params, node, disk, (from, message), cx| match node {
                    Node::Monitor(monitor) if monitor.list[from.index() - 1].suspected.by_phi => {}
                    _ => params.on_message(node, disk, from, message, cx),
                },
            ),
        },
    ];
}
