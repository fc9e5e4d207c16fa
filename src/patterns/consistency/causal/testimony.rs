//! Tells the observer, which counts the harm to clients, which replies were shown too early, and how many comments still
//! exist on a disk, in a buffer or in a message. The others are lost.

use super::Causal;
use super::protocol::Comment;
use crate::shared::gossip::{Operation, OperationId, Operations};
use crate::shared::lag;
use pattern::clients::{Evidence, Testimony};

pub(super) fn give(_: &Causal, evidence: &Evidence<Causal>, testimony: &mut Testimony) {
    let cluster = evidence.cluster;
    let stored = cluster.ids().flat_map(|id| cluster.disk(id).all());
    let buffered = cluster.ids().filter_map(|id| cluster.node(id)).flat_map(|node| &node.held);
    let in_flight = evidence.in_flight.iter().flat_map(|message| message.comments());
    let kept = lag::distinct(stored.chain(buffered).chain(in_flight));
    lag::count_destroyed(testimony, "comment", kept);

    let early = cluster.ids().flat_map(|id| early_replies(cluster.disk(id).all()));
    testimony
        .count("reply", lag::skipped(early), &["causal-order"])
        .verb("shown before the parent comment")
        .assumes_disks();
}

/// The replies in a replica's log whose parent comes later, or not at all.
fn early_replies(log: &[Comment]) -> impl Iterator<Item = OperationId> {
    let mut shown = Operations::default();
    log.iter().filter_map(move |comment| {
        let is_early = comment.what.parent.is_some_and(|parent| !shown.has(parent));
        shown.add(Operation { id: comment.id, what: () });
        is_early.then_some(comment.id)
    })
}
