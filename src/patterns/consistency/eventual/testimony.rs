//! Tells the observer, which counts the harm to clients, which writes a replica will never get, and how many writes still
//! exist on a disk or in a message. The others are lost.

use super::{Cluster, Eventual, Message};
use crate::shared::gossip::OperationId;
use crate::shared::lag;
use pattern::clients::{Evidence, Testimony};
use pattern::prelude::*;

pub(super) fn give(params: &Eventual, evidence: &Evidence<Eventual>, testimony: &mut Testimony) {
    let cluster = evidence.cluster;
    let stored = || cluster.ids().flat_map(|id| cluster.disk(id).operations.all());
    let in_flight = evidence.in_flight.iter().flat_map(|message| match message {
        Message::Change(change) => std::slice::from_ref(change),
        Message::Missed(changes) => changes.as_slice(),
        Message::Applied(_) | Message::Ask(_) => &[],
    });
    let kept = lag::distinct(stored().chain(in_flight.clone()));
    lag::count_destroyed(testimony, "write", kept);

    // Without anti-entropy a write is sent only once. No property denies this harm, because “converges” waits for all
    // messages between two replicas, and so can notice it later.
    if !params.anti_entropy {
        let under_way = collect(in_flight.map(|write| write.id));
        let is_lacking =
            |write| cluster.ids().any(|replica| !cluster.disk(replica).operations.has(write));
        let missed = stored().map(|write| write.id).filter(|write| {
            is_lacking(*write) && !under_way.contains(write) && !is_unpublished(cluster, *write)
        });
        testimony
            .count("write", lag::skipped(missed), &[])
            .verb("permanently missing from a replica");
    }
}

/// Whether a write still waits for `publish_delay`. Those that do are the latest of their replica.
fn is_unpublished(cluster: &Cluster, write: OperationId) -> bool {
    let waiting = cluster.node(write.node).map_or(0, |node| node.unpublished.0);
    let latest = cluster.disk(write.node).operations.vector().get(write.node);
    write.number <= latest && latest - write.number < waiting
}
