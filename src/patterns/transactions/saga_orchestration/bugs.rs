//! Planted bugs, which test the properties: in each `scenario`, the `property` must fail only with the `mutation`.

use super::{Message, Saga, SagaOrchestration};
use common::spans::SpanContext;
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

const COMPLETED: &str = "\
pattern saga-orchestration request_every=0ms
at 0.1s input c0 begin
until 4s";

const COMPENSATED: &str = "\
pattern saga-orchestration failing_step=3 request_every=0ms
at 0.1s input c0 begin
until 4s";

/// The hotel says that it has compensated, and has not.
const EMPTY_COMPENSATION: Mutation<SagaOrchestration> =
    Mutation::Message(|params, node, disk, (from, message), cx| match message {
        Message::Compensate(saga, _) if cx.index() == 1 => {
            cx.send(from, Message::Compensated(saga))
        }
        _ => params.on_message(node, disk, from, message, cx),
    });

impl Planted for SagaOrchestration {
    const BUGS: &'static [Bug<SagaOrchestration>] = &[
        Bug {
            property: "all-or-nothing",
            what: "A service acknowledges a compensation without carrying it out.",
            scenario: COMPENSATED,
            mutation: EMPTY_COMPENSATION,
        },
        Bug {
            property: "all-or-nothing",
            what: "The client hears that a compensated saga is completed.",
            scenario: COMPENSATED,
            mutation: Mutation::Alter(|message| {
                if let Message::Outcome { completed, .. } = message {
                    *completed = true;
                }
            }),
        },
        Bug {
            property: "exactly-once",
            what: "A service writes each step into its ledger twice.",
            scenario: COMPLETED,
            mutation: Mutation::<Self>::Timer(|params, node, disk, timer, cx| {
                let before = disk.ledger.len();
                params.on_timer(node, disk, timer, cx);
                disk.ledger.extend_from_within(before..);
            }),
        },
        Bug {
            property: "reverse-order",
            what: "A service acknowledges a compensation before it has carried it out.",
            scenario: COMPENSATED,
            mutation: EMPTY_COMPENSATION,
        },
        Bug {
            property: "no-late-step",
            what: "A service takes its step again when it has compensated it.",
            scenario: COMPENSATED,
            mutation: Mutation::<Self>::Timer(|params, node, disk, timer, cx| {
                params.on_timer(node, disk, timer, cx);
                if let Some(&(saga, true)) = disk.ledger.last() {
                    disk.ledger.push((saga, false));
                }
            }),
        },
        Bug {
            property: "ends",
            what: "The orchestrator ignores that a step is compensated.",
            scenario: COMPENSATED,
            mutation: Mutation::Discard(|message| matches!(message, Message::Compensated(_))),
        },
        Bug {
            property: "pivot-stands",
            what: "The orchestrator has the pivot compensated when a later step is refused.",
            scenario: "\
pattern saga-orchestration pivot=2 request_every=0ms
at 0.05s input s2 refuse
at 0.1s input c0 begin
until 2s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                match message {
                    Message::Refused(_) => {
                        cx.send(
                            params.service(1),
                            Message::Compensate(Saga(1), SpanContext::default()),
                        );
                    }
                    _ => params.on_message(node, disk, from, message, cx),
                }
            }),
        },
        Bug {
            property: "progress",
            what: "Services refuse every step.",
            scenario: "pattern saga-orchestration\nuntil 20s",
            mutation: Mutation::Reply(|message| match message {
                Message::Execute(saga, _) => Some(Message::Refused(saga)),
                _ => None,
            }),
        },
    ];
}
