//! Tells the observer, which counts the harm to clients, which copies of the register exist and which writes have lost
//! to which, so that it can find lost writes and stale reads. Each `count` names a harm, the rule that finds it, and
//! the properties that deny it. `allowed_by` names a setting that accepts the harm.

use super::protocol::{REGISTER, Write};
use super::{Clock, Clocks, Message};
use pattern::clients::{Evidence, Rule, Sighting, Testimony, witness};
use pattern::prelude::*;

pub(super) fn give(params: &Clocks, evidence: &Evidence<Clocks>, testimony: &mut Testimony) {
    // A write is not lost while a disk or a message has it. `None` is the initial state, in case nothing has any.
    let stored = evidence.cluster.ids().flat_map(|id| &evidence.cluster.disk(id).register);
    let in_flight = evidence.in_flight.iter().filter_map(|message| match message {
        Message::Replicate(write) => Some(write),
        Message::Ack(_) => None,
    });
    let values = stored.chain(in_flight).map(|write| Some(write.value.0)).chain([None]);
    let held = collect(values.map(|value| (REGISTER, value)));

    // These clocks can rank a later write below an acknowledged one, and so drop it.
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

    // Each writer reads the register back. Replication is asynchronous, so no clock promises that to be fresh.
    testimony.count("read-back", Rule::StaleValues { tombstone: None }, &[]);
}

/// A node is about to store a write in its register. Reports who wins against each write there, or, if there is no
/// contest because all are concurrent with it, that the node holds it.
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
        let (loser, winner) =
            if order.is_lt() { (old.value.0, new.value.0) } else { (new.value.0, old.value.0) };
        witness(cx, Sighting::Outranked { key: REGISTER, loser, winner });
    }
}
