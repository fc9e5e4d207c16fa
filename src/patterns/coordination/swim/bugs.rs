//! Planted bugs, which the properties must catch.

use super::{Status, Swim, Timer};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

impl Planted for Swim {
    const BUGS: &'static [Bug<Swim>] = &[
        Bug {
            property: "time-to-refute",
            what: "A member counts a suspicion from its own start, and acts on it in every period.",
            scenario: "pattern swim members=4\nat 5s crash n3\nuntil 14s",
            mutation: Mutation::<Self>::Timer(|params, member, disk, timer, cx| {
                params.on_timer(member, disk, timer, cx);
                let suspect = member.members_with(Status::Suspect).next();
                if let Some(about) = suspect {
                    member.known.insert(about, (member.opinion(about), Time::ZERO));
                    member.confirm(params, about, cx);
                }
            }),
        },
        Bug {
            property: "agreement",
            what: "A suspicion never ends.",
            scenario: "pattern swim members=4 reconnect=1\nat 1s crash n3\nuntil 20s",
            mutation: Mutation::DiscardTimer(|timer| matches!(timer, Timer::Suspicion(_))),
        },
        Bug {
            property: "agreement",
            what: "A member skips the updates about itself, so it never refutes.",
            scenario: "pattern swim members=4 reconnect=1\nat 1s pause n3\nat 10s resume n3\nuntil 29s",
            mutation: Mutation::<Self>::Message(|params, member, disk, (from, mut message), cx| {
                message.updates.retain(|update| update.member != cx.me());
                params.on_message(member, disk, from, message, cx);
            }),
        },
    ];
}
