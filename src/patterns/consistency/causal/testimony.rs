//! Tells the observer, which counts the harm to clients, how many comments still exist on a disk, in a buffer or in a
//! message. The others are lost.

use super::Causal;
use crate::shared::lag;
use pattern::clients::{Evidence, Testimony};

pub(super) fn give(_: &Causal, evidence: &Evidence<Causal>, testimony: &mut Testimony) {
    let cluster = evidence.cluster;
    let stored = cluster.ids().flat_map(|id| cluster.disk(id).all());
    let buffered = cluster.ids().filter_map(|id| cluster.node(id)).flat_map(|node| &node.held);
    let in_flight = evidence.in_flight.iter().flat_map(|message| message.comments());
    let kept = lag::distinct(stored.chain(buffered).chain(in_flight));
    lag::count_destroyed(testimony, "comment", kept);
}
