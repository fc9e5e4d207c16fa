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
            mutation: Mutation::<Self>::Timer(|it, member, disk, timer, cx| {
                it.on_timer(member, disk, timer, cx);
                let suspected =
                    member.known.iter().find(|(_, (it, _))| it.status == Status::Suspect);
                if let Some(&(about, (opinion, _))) = suspected {
                    member.known.insert(about, (opinion, Time::ZERO));
                    member.confirm(it, about, cx);
                }
            }),
        },
        Bug {
            property: "agreement",
            what: "A suspicion never ends.",
            scenario: "pattern swim members=4 reconnect=1\nat 1s crash n3\nuntil 20s",
            mutation: Mutation::<Self>::Timer(|it, member, disk, timer, cx| {
                if !matches!(timer, Timer::Suspicion(_)) {
                    it.on_timer(member, disk, timer, cx);
                }
            }),
        },
        Bug {
            property: "agreement",
            what: "A member skips the updates about itself, so it never refutes.",
            scenario: "pattern swim members=4 reconnect=1\nat 1s pause n3\nat 10s resume n3\nuntil 29s",
            mutation: Mutation::<Self>::Message(|it, member, disk, (from, mut message), cx| {
                message.updates.retain(|update| update.member != cx.me());
                it.on_message(member, disk, from, message, cx);
            }),
        },
    ];
}
