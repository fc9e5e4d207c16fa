//! For the observer: all copies of the register, and which writes have lost to which.

use super::protocol::{REGISTER, Write};
use super::{Clock, Clocks, Message, Stamped};
use pattern::clients::{Evidence, Rule, Sighting, Testimony, witness};
use pattern::prelude::*;

pub(super) fn give(params: &Clocks, evidence: &Evidence<Clocks>, testimony: &mut Testimony) {
    let stored = evidence.cluster.ids().flat_map(|id| &evidence.cluster.disk(id).register);
    let in_flight = evidence.in_flight.iter().filter_map(|message| match message {
        Message::Replicate(Stamped(write)) => Some(write),
        Message::Ack(_) => None,
    });
    let values = stored.chain(in_flight).map(|write| Some(write.value.0)).chain([None]);
    let held = collect(values.map(|value| (REGISTER, value)));

    let allowance = match params.clock {
        Clock::Wall => Some("clock=wall"),
        Clock::Lamport => Some("clock=lamport"),
        Clock::Hybrid => Some("clock=hybrid"),
        Clock::Snowflake => Some("clock=snowflake"),
        Clock::Vector | Clock::TrueTime => None,
    };
    let properties = &["last-writer-wins", "external-consistency", "causality", "converges"];
    testimony
        .count("write", Rule::LostWrites(held), properties)
        .allowed_by(allowance)
        .assumes_disks();

    // Replication is asynchronous, so no clock promises fresh reads.
    testimony.count("read", Rule::StaleValues { tombstone: None }, &[]);
}

/// A node is about to store a write in its register.
pub(super) fn witness_store(clock: Clock, register: &[Write], new: &Write, cx: &mut Cx<Clocks>) {
    if register.iter().all(|old| clock.order(old, new).is_none()) {
        witness(cx, Sighting::Held(REGISTER, new.value.0));
    }
    for old in register {
        let Some(order) = clock.order(old, new) else { continue };
        // A node's own write is not in the journal before this event ends, and is older than no other write.
        if order.is_lt() && new.node == cx.me() {
            witness(cx, Sighting::Held(REGISTER, old.value.0));
            witness(cx, Sighting::Held(REGISTER, new.value.0));
            continue;
        }
        let ranked = if order.is_lt() { [old, new] } else { [new, old] };
        let [loser, winner] = ranked.map(|write| write.value.0);
        witness(cx, Sighting::Outranked { key: REGISTER, loser, winner });
    }
}
