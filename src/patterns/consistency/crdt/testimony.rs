//! Tells the observer, which counts the harm to clients, how many changes some replica has merged, or still can. The
//! others are lost.

use super::{Crdt, Message};
use crate::shared::lag;
use crate::shared::versions::VersionVector;
use kernel::history::Key;
use pattern::clients::{Evidence, Sighting, Testimony, witness};
use pattern::prelude::*;

pub(super) fn give(_: &Crdt, evidence: &Evidence<Crdt>, testimony: &mut Testimony) {
    // Each replica numbers its changes. This vector counts those that a disk or a message includes.
    let mut known = VersionVector::default();
    for id in evidence.cluster.ids() {
        known.merge(&evidence.cluster.disk(id).contents.known);
    }
    for Message::State(contents) | Message::Merged(contents) in &evidence.in_flight {
        known.merge(&contents.known);
    }

    // A wiped replica reuses its numbers. Both changes with one number may have been merged, so both count as kept.
    let kept = evidence.journal.entries().iter().filter(|entry| match entry.sighting {
        Sighting::Effect(_, number) => number <= known.get(entry.node),
        _ => false,
    });
    lag::count_destroyed(testimony, "change", kept.count() as u32);
}

/// A replica has made a change, which `known` includes. The journal gets its number, under an arbitrary key.
pub(super) fn witness_change(known: &VersionVector, cx: &mut Cx<Crdt>) {
    witness(cx, Sighting::Effect(Key(b'c'), known.get(cx.me())));
}
