//! Planted bugs, which the properties must catch.
//!
//! Each `Bug` changes a handler or the parameters, and names a scenario in which its property must then be violated.
//! `Paxos` is the released edition of the pattern and `Current` the extended one (`options.rs`). They share the bugs.

use super::protocol::own_value;
use super::{Current, Edition, Message, Paxos};
use pattern::bugs::{Bug, Mutation, Planted};

impl Planted for Current {
    const BUGS: &'static [Bug<Current>] =
        &bugs::<Self>(|current| wait_for_all(&mut current.released));
}

impl Planted for Paxos {
    const BUGS: &'static [Bug<Paxos>] = &bugs::<Self>(wait_for_all);
}

/// Makes proposers wait for all n acceptors: they count 2n - 1 of them, and a majority of those is n.
fn wait_for_all(paxos: &mut Paxos) {
    paxos.acceptors = 2 * paxos.acceptors - 1;
}

const fn bugs<P: Edition<Msg = Message>>(wait_for_all: fn(&mut P)) -> [Bug<P>; 4] {
    [
        Bug {
            property: "one-value",
            what: "a promise erases what the acceptor has accepted",
            scenario: "pattern paxos\nnetwork latency=20ms\nat 0.07s cut p0-p1\nuntil 1s",
            mutation: Mutation::<P>::Message(|edition, node, disk, (from, message), cx| {
                if let Message::Prepare(_) = message {
                    disk.accepted = None;
                }
                edition.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "learned-chosen",
            what: "a proposer that hears of a decision takes its own value for the chosen one",
            scenario: "pattern paxos stagger=500ms\nuntil 1s",
            mutation: Mutation::<P>::Message(|edition, node, disk, (from, mut message), cx| {
                if let Message::Chosen(value) = &mut message {
                    *value = own_value(cx.me());
                }
                edition.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "value-learned",
            what: "a proposer waits for all acceptors, although two are down",
            scenario: "pattern paxos\nat 0s crash a3 a4\nuntil 6s",
            mutation: Mutation::<P>::Params(wait_for_all),
        },
        Bug {
            property: "validity",
            what: "an acceptor stores a placeholder instead of the proposed value",
            scenario: "pattern paxos proposers=1\nuntil 1s",
            mutation: Mutation::<P>::Message(|edition, node, disk, (from, mut message), cx| {
                if let Message::Accept(proposal) = &mut message {
                    proposal.value = 'Z';
                }
                edition.on_message(node, disk, from, message, cx);
            }),
        },
    ]
}
