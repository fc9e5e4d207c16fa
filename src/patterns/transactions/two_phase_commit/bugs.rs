//! Planted bugs, which the properties must catch.
//!
//! Each bug changes a handler, and has a scenario in which that breaks the named property. `Mutation::Message` replaces
//! the handler of messages, and `Mutation::After` runs after every event.

use super::message::Message;
use super::{Decision, Node, Timer, TwoPhaseCommit};
use kernel::vec_map::VecMap;
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

/// One transaction, which commits.
const COMMIT: &str = "\
pattern two-phase-commit request_every=0ms
at 0.1s input c0 begin a b c
until 3s";

/// Two transactions on the same rows. p1 votes No on the first.
const REFUSAL: &str = "\
pattern two-phase-commit request_every=0ms
at 0.05s input p1 refuse
at 0.1s input c0 begin a b c
at 0.5s input c0 begin a b c
until 3s";

/// Participant p1 takes a commit for an abort.
const MISREAD: Mutation<TwoPhaseCommit> =
    Mutation::Message(|params, node, disk, (from, mut message), cx| {
        if let Message::Decision(_, decision) = &mut message
            && cx.index() == 1
        {
            *decision = Decision::Abort;
        }
        params.on_message(node, disk, from, message, cx);
    });

impl Planted for TwoPhaseCommit {
    const BUGS: &'static [Bug<TwoPhaseCommit>] = &[
        Bug {
            property: "ac1-agreement",
            what: "One participant takes a commit for an abort.",
            scenario: COMMIT,
            mutation: MISREAD,
        },
        Bug {
            property: "ac2-commit-validity",
            what: "The coordinator counts every vote as Yes.",
            scenario: REFUSAL,
            mutation: Mutation::Alter(|message| {
                if let Message::Vote(_, is_yes) = message {
                    *is_yes = true;
                }
            }),
        },
        Bug {
            property: "ac3-abort-validity",
            what: "One participant aborts although all have voted Yes.",
            scenario: COMMIT,
            mutation: MISREAD,
        },
        Bug {
            property: "ac4-stability",
            what: "A participant overwrites its commit record with the next write to its log.",
            scenario: "\
pattern two-phase-commit request_every=0ms
at 0.1s input c0 begin a b c
at 0.5s crash p1
at 0.6s restart p1
until 3s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                params.on_message(node, disk, from, message, cx);
                disk.log.truncate(1);
            }),
        },
        Bug {
            property: "decided",
            what: "Participants ignore aborts.",
            scenario: REFUSAL,
            mutation: Mutation::Discard(|message| {
                matches!(message, Message::Decision(_, Decision::Abort))
            }),
        },
        Bug {
            property: "begun-once",
            what: "The coordinator does not look whether it knows a request.",
            scenario: "\
pattern two-phase-commit request_every=0ms
network latency=10ms
at 0.1s input c0 begin a b c
at 0.105s duplicate c0>k0#1
until 3s",
            mutation: Mutation::<Self>::After(|_, _, disk, (), _| {
                disk.latest_requests = VecMap::default();
            }),
        },
        Bug {
            property: "durable",
            what: "Participants commit without writing their rows.",
            scenario: COMMIT,
            mutation: Mutation::<Self>::After(|_, node, _, (), _| {
                if let Node::Participant(participant) = node {
                    participant.values.fill(0);
                }
            }),
        },
        Bug {
            property: "reported",
            what: "The client hears of a commit whatever was decided.",
            scenario: REFUSAL,
            mutation: Mutation::Alter(|message| {
                if let Message::Outcome(_, decision) = message {
                    *decision = Decision::Commit;
                }
            }),
        },
        Bug {
            property: "progress",
            what: "The coordinator gives up on votes immediately.",
            scenario: "pattern two-phase-commit clients=1\nuntil 8s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                match message {
                    Message::Vote(tid, _) => params.on_timer(node, disk, Timer::Vote(tid), cx),
                    _ => params.on_message(node, disk, from, message, cx),
                }
            }),
        },
    ];
}
