//! Planted bugs, which the properties must catch.
//!
//! Each `Bug` changes a handler or the parameters, and names a scenario in which its property must then be violated.

use super::protocol::own_value;
use super::{Message, Paxos};
use pattern::Pattern;
use pattern::bugs::{Bug, Mutation, Planted};

impl Planted for Paxos {
    const BUGS: &'static [Bug<Paxos>] = &[
        Bug {
            property: "one-value",
            what: "a promise erases what the acceptor has accepted",
            scenario: "pattern paxos\nnetwork latency=20ms\nat 0.07s cut p0-p1\nuntil 1s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let Message::Prepare(_) = message {
                    disk.accepted = None;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "learned-chosen",
            what: "a proposer that hears of a decision takes its own value for the chosen one",
            scenario: "pattern paxos stagger=500ms\nuntil 1s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, mut message), cx| {
                if let Message::Chosen(value) = &mut message {
                    *value = own_value(cx.me());
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "value-learned",
            what: "a proposer waits for all acceptors, although two are down",
            scenario: "pattern paxos\nat 0s crash a3 a4\nuntil 6s",
            // Proposers count 2n - 1 acceptors, and a majority of those is all n.
            mutation: Mutation::<Self>::Params(|params| {
                params.acceptors = 2 * params.acceptors - 1
            }),
        },
        Bug {
            property: "validity",
            what: "an acceptor stores a placeholder instead of the proposed value",
            scenario: "pattern paxos proposers=1\nuntil 1s",
            mutation: Mutation::Alter(|message| {
                if let Message::Accept(proposal) = message {
                    proposal.value = 'Z';
                }
            }),
        },
    ];
}
