//! Planted bugs, which test the properties: in each `scenario`, the `property` must fail only with the `mutation`.

use super::{Booking, Message, Tcc, Timer};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

const ONE_TRIP: &str = "\
pattern tcc every=0ms
at 0.1s input k0 book
until 3s";

const REFUSED_TRIP: &str = "\
pattern tcc every=0ms
at 0.05s input s1 refuse
at 0.1s input k0 book
until 3s";

impl Planted for Tcc {
    const BUGS: &'static [Bug<Tcc>] = &[
        Bug {
            property: "sum-constant",
            what: "A service does not put a cancelled unit back.",
            scenario: REFUSED_TRIP,
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                let free = disk.free;
                params.on_message(node, disk, from, message, cx);
                disk.free = disk.free.min(free);
            }),
        },
        Bug {
            property: "none-left",
            what: "A service acknowledges Cancel, and keeps the reservation.",
            scenario: REFUSED_TRIP,
            mutation: Mutation::Reply(|message| match message {
                Message::Cancel(tid) => Some(Message::Cancelled(tid)),
                _ => None,
            }),
        },
        Bug {
            property: "one-outcome",
            what: "One service takes Confirm for Cancel.",
            scenario: ONE_TRIP,
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                match message {
                    Message::Confirm(tid) if cx.index() == 1 => {
                        params.on_message(node, disk, from, Message::Cancel(tid), cx);
                    }
                    _ => params.on_message(node, disk, from, message, cx),
                }
            }),
        },
        Bug {
            property: "ended",
            what: "A service does not respond to Confirm once it has booked.",
            scenario: "\
pattern tcc every=0ms
network latency=10ms
at 0.1s input k0 book
at 0.125s cut s2>k0
at 0.2s heal
until 3s",
            mutation: Mutation::<Self>::Message(|params, node, disk, (from, message), cx| {
                if disk.bookings.get(&message.tid()) != Some(&Booking::Booked) {
                    params.on_message(node, disk, from, message, cx);
                }
            }),
        },
        Bug {
            property: "reported",
            what: "The coordinator counts Expired as Confirmed.",
            scenario: "\
pattern tcc coordinators=1 hold=1s every=0ms
network latency=10ms
at 0.1s input k0 book
at 0.122s partition k0 | s0 s1 s2
at 2s heal
until 4s",
            mutation: Mutation::Alter(|message| {
                if let Message::Expired(tid) = *message {
                    *message = Message::Confirmed(tid);
                }
            }),
        },
        Bug {
            property: "released",
            what: "Reservations do not expire.",
            scenario: "\
pattern tcc hold=1s every=0ms
network latency=10ms
at 0.1s input k0 book
at 0.115s crash k0
until 2s",
            mutation: Mutation::DiscardTimer(|timer| matches!(timer, Timer::Hold(_))),
        },
        Bug {
            property: "progress",
            what: "Services refuse every Try.",
            scenario: "pattern tcc stock=50\nuntil 8s",
            mutation: Mutation::Reply(|message| match message {
                Message::Try(tid) => Some(Message::Refused(tid)),
                _ => None,
            }),
        },
    ];
}
