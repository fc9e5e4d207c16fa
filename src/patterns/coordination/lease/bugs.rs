//! Planted bugs, which the properties must catch.

use super::{Lease, Message, Node};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for Lease {
    const BUGS: &'static [Bug<Lease>] = &[
        Bug {
            property: "leases-disjoint",
            what: "The server confirms a renewal without extending the lease.",
            scenario: "pattern lease\nat 1.9s cut c0>s0\nuntil 5s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                match message {
                    Message::Request(sent) if disk.is_some_and(|lease| lease.holder == from) => {
                        cx.send(from, Message::Granted(sent));
                    }
                    _ => params.on_message(node, disk, from, message, cx),
                }
            }),
        },
        Bug {
            property: "lease-granted",
            what: "The request of any client extends the current lease.",
            scenario: "pattern lease hold=60s\nat 1s crash c0\nuntil 8s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let (Node::Server(_), Some(lease)) = (&node, &mut *disk) {
                    lease.until = cx.monotonic() + params.ttl;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "leases-disjoint",
            what: "TrueTime reports a tenth of the real uncertainty.",
            scenario: "pattern lease clock=truetime\nat 0s clock s0 offset=+190ms\n\
                       at 0s clock c0 offset=-190ms\nuntil 5s",
            mutation: Mutation::Params(|params| params.uncertainty = ms(20)),
        },
    ];
}
