//! Planted bugs, which test the properties: in each `scenario`, the `property` must fail only with the `mutation`.

use super::{Message, ThreePhaseCommit, Timer};
use kernel::vec_map::VecMap;
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

const COORDINATOR_CRASHES: &str = "\
pattern three-phase-commit every=0ms
network latency=10ms
at 0.1s input k0 begin
at 0.135s crash k0
until 6s";

impl Planted for ThreePhaseCommit {
    const BUGS: &'static [Bug<ThreePhaseCommit>] = &[
        Bug {
            property: "agreement",
            what: "The coordinator commits after the first acknowledgement, without waiting for the others.",
            scenario: "\
pattern three-phase-commit every=0ms
network latency=10ms
at 0.1s input k0 begin
at 0.115s cut k0>p1 k0>p2
at 0.145s crash k0 p0
until 2s",
            mutation: Mutation::<Self>::Message(|params, process, disk, (from, message), cx| {
                match message {
                    Message::Ack(..) => params.on_timer(process, disk, Timer::Answer, cx),
                    _ => params.on_message(process, disk, from, message, cx),
                }
            }),
        },
        Bug {
            property: "non-blocking",
            what: "A process that hears nothing goes on waiting.",
            scenario: COORDINATOR_CRASHES,
            mutation: Mutation::<Self>::Timer(|params, process, disk, timer, cx| match timer {
                Timer::Silence => cx.set_timer(timer, params.timeout),
                _ => params.on_timer(process, disk, timer, cx),
            }),
        },
        Bug {
            property: "decided",
            what: "A new leader waits for the state of the crashed coordinator forever.",
            scenario: COORDINATOR_CRASHES,
            mutation: Mutation::DiscardTimer(|timer| timer == Timer::Answer),
        },
        Bug {
            property: "commit-validity",
            what: "The coordinator counts a No as a Yes, and skips the participant later.",
            scenario: "\
pattern three-phase-commit every=0ms
at 0.05s input p1 refuse
at 0.1s input k0 begin
at 0.5s input k0 begin
until 2s",
            mutation: Mutation::<Self>::Message(|params, process, disk, (from, message), cx| {
                match message {
                    Message::No(tid) => {
                        params.on_message(process, disk, from, Message::Yes(tid), cx)
                    }
                    Message::DoAbort(_) => {}
                    _ => params.on_message(process, disk, from, message, cx),
                }
            }),
        },
        Bug {
            property: "durable",
            what: "A participant forgets its decisions when it votes again.",
            scenario: "pattern three-phase-commit\nuntil 3s",
            mutation: Mutation::<Self>::Message(|params, process, disk, (from, message), cx| {
                if let Message::CanCommit(..) = message {
                    disk.decisions = VecMap::default();
                }
                params.on_message(process, disk, from, message, cx);
            }),
        },
        Bug {
            property: "progress",
            what: "The coordinator counts every vote as No.",
            scenario: "pattern three-phase-commit\nuntil 8s",
            mutation: Mutation::Alter(|message| {
                if let Message::Yes(tid) = *message {
                    *message = Message::No(tid);
                }
            }),
        },
    ];
}
