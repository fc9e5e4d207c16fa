//! Planted bugs, which test the properties: in each `scenario`, the `property` must fail only with the `mutation`.

use super::event::Step;
use super::message::Message;
use super::{Outbox, Timer};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

const TWO_STEPS: &str = "\
pattern outbox request_every=0ms
network latency=10ms
at 0.05s input c0 place 7
at 0.05s input c0 pay 7
until 6s";

impl Planted for Outbox {
    const BUGS: &'static [Bug<Outbox>] = &[
        Bug {
            property: "published-committed",
            what: "The broker stores an event under the next order.",
            scenario: TWO_STEPS,
            mutation: Mutation::Alter(|message| {
                if let Message::Publish(event) = message {
                    event.change.order += 1;
                }
            }),
        },
        Bug {
            property: "confirmed-published",
            what: "The database commits a change without its row in the outbox.",
            scenario: TWO_STEPS,
            mutation: Mutation::Alter(|message| {
                if let Message::Transaction { with_event, .. } = message {
                    *with_event = false;
                }
            }),
        },
        Bug {
            property: "committed-published",
            what: "The broker acknowledges events without storing them.",
            scenario: TWO_STEPS,
            mutation: Mutation::Reply(|message| match message {
                Message::Publish(event) => Some(Message::PublishResponse(event)),
                _ => None,
            }),
        },
        Bug {
            property: "effect-once",
            what: "A consumer applies each event twice.",
            scenario: TWO_STEPS,
            mutation: Mutation::<Self>::Timer(|params, node, disk, timer, cx| {
                let before = disk.inbox.effects.len();
                params.on_timer(node, disk, timer, cx);
                if timer == Timer::Processing {
                    disk.inbox.effects.extend_from_within(before..);
                }
            }),
        },
        Bug {
            property: "aggregate-order",
            what: "The relay skips the first event of an order.",
            scenario: TWO_STEPS,
            mutation: Mutation::Alter(|message| {
                if let Message::OutboxRows(rows) = message {
                    rows.retain(|(_, event)| event.change.step != Step::Placed);
                }
            }),
        },
        Bug {
            property: "progress",
            what: "The service rejects every command.",
            scenario: TWO_STEPS,
            mutation: Mutation::Reply(|message| match message {
                Message::Command(command) => {
                    Some(Message::CommandResponse { serial: command.serial, accepted: false })
                }
                _ => None,
            }),
        },
    ];
}
