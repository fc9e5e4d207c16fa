//! Planted bugs, which the properties must catch.

use super::protocol::Lock;
use super::{Message, Strong};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for Strong {
    const BUGS: &'static [Bug<Strong>] = &[
        Bug {
            property: "total",
            what: "an account acknowledges a write without storing the balance, while another transfer is half written",
            scenario: "\
pattern strong accounts=4 every=0ms
network latency=10ms
at 0.1s input c0 move 20 a0 a1
at 0.135s cut c0>a1
at 0.3s input c1 move 10 a2 a3
until 1s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                let before = disk.balance;
                params.on_message(node, disk, from, message, cx);
                if cx.me() == NodeId(3) {
                    disk.balance = before;
                }
            }),
        },
        Bug {
            property: "ended",
            what: "an account keeps its lock after the write",
            scenario: "pattern strong\nuntil 6s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                params.on_message(node, disk, from, message, cx);
                if let Message::Write(tid, _) = message {
                    disk.lock = Some(Lock { tid, client: from });
                }
            }),
        },
        Bug {
            property: "linearizable",
            what: "an account grants its lock with the balance that it was opened with",
            scenario: "\
pattern strong every=0ms history=balances
at 0.1s input c0 move 20 a0 a1
at 0.5s input c1 move 10 a0 a2
until 1s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                let balance = disk.balance;
                let is_lock = matches!(message, Message::Lock(_));
                disk.balance = if is_lock { Some(params.balance.into()) } else { balance };
                params.on_message(node, disk, from, message, cx);
                disk.balance = if is_lock { balance } else { disk.balance };
            }),
        },
    ];
}
