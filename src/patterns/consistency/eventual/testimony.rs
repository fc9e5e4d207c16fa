//! Tells the observer, which counts the harm to clients, how many writes still exist on a disk or in a message. The
//! others are lost.

use super::{Eventual, Message};
use crate::shared::lag;
use pattern::clients::{Evidence, Testimony};

pub(super) fn give(_: &Eventual, evidence: &Evidence<Eventual>, testimony: &mut Testimony) {
    let cluster = evidence.cluster;
    let stored = cluster.ids().flat_map(|id| cluster.disk(id).operations.all());
    let in_flight = evidence.in_flight.iter().flat_map(|message| match message {
        Message::Change(change) => std::slice::from_ref(change),
        Message::Missed(changes) => changes.as_slice(),
        Message::Applied(_) | Message::Ask(_) => &[],
    });
    lag::count_destroyed(testimony, "write", lag::distinct(stored.chain(in_flight)));
}
