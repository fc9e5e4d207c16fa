//! Planted bugs, which test the properties: in each `scenario`, the `property` must fail only with the `mutation`.

use super::protocol::shop::{Event, Rows};
use super::{Cqrs, Message, Request};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

const A_SALE: &str = "\
pattern cqrs every=0ms
at 0.1s input c0 deliver 5 of a
at 0.5s input c0 sell 2 of a
at 1s input c0 show a
until 4s";

impl Planted for Cqrs {
    const BUGS: &'static [Bug<Cqrs>] = &[
        Bug {
            property: "once",
            what: "The projection subtracts a sale twice, and moves on by one event.",
            scenario: A_SALE,
            mutation: Mutation::Alter(|message| {
                if let Message::Events(_, events) = message {
                    for recorded in events {
                        if let Event::Sold(count) = &mut recorded.event.event {
                            *count *= 2;
                        }
                    }
                }
            }),
        },
        Bug {
            property: "forward",
            what: "A read model empties its rows when a query comes.",
            scenario: A_SALE,
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if let Message::Request(Request { event: None, .. }) = message {
                    disk.rows = Rows::default();
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "converges",
            what: "The projection moves on without changing its rows.",
            scenario: A_SALE,
            mutation: Mutation::Alter(|message| {
                if let Message::Events(_, events) = message {
                    events.iter_mut().for_each(|recorded| recorded.event.event = Event::Sold(0));
                }
            }),
        },
        Bug {
            property: "durable",
            what: "The write model accepts commands without appending their events.",
            scenario: A_SALE,
            mutation: Mutation::Reply(|message| match message {
                Message::Request(Request { id, event: Some(_), .. }) => {
                    Some(Message::Accepted(id, id))
                }
                _ => None,
            }),
        },
        Bug {
            property: "valid-decisions",
            what: "The write model rejects every sale.",
            scenario: A_SALE,
            mutation: Mutation::Reply(|message| match message {
                Message::Request(Request { id, event: Some(Event::Sold(_)), .. }) => {
                    Some(Message::Refused(id))
                }
                _ => None,
            }),
        },
        Bug {
            property: "progress",
            what: "Read models ignore queries.",
            scenario: A_SALE,
            mutation: Mutation::Discard(|message| {
                matches!(message, Message::Request(Request { event: None, .. }))
            }),
        },
    ];
}
