//! What the token ring guarantees.

use super::{Kind, Phase, TokenRing};
use faultline::prelude::*;

properties! {
    pub(super) const PROPERTIES: [Property<TokenRing>];

    /// Mutual exclusion: at most one node is in its critical section
    "mutual-exclusion" from "Le Lann 1977": always(mutual_exclusion)
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::Token))
        .until_then("the token has not been handed over");

    /// The token keeps circulating
    "circulates" from "Le Lann 1977": each(outstanding: next_handover, sentence: awaited, within: allowance);
}

/// Runs after each event, with the node of that event.
fn mutual_exclusion(
    _: &TokenRing,
    _: &mut (),
    cluster: &Cluster<TokenRing>,
    id: NodeId,
) -> Verdict {
    let other = cluster.another(id, |id| cluster.node(id) == Some(&Phase::Holding));
    cluster.violation_if(other, |other| {
        format!("{} and {} both hold a token", cluster.name(id), cluster.name(other))
    })
}

/// The outstanding work is always the next handover: by its sender, and its sequence number.
fn next_handover(_: &TokenRing, _: &(), cluster: &Cluster<TokenRing>) -> Option<(NodeId, u32)> {
    let handovers = cluster.ids().map(|id| (id, cluster.disk(id).sequence + 1));
    handovers.max_by_key(|(_, sequence)| *sequence)
}

fn awaited(_: &TokenRing, cluster: &Cluster<TokenRing>, (id, sequence): (NodeId, u32)) -> String {
    format!("handover {sequence} from {} has not arrived", cluster.name(id))
}

/// How long a handover may take on the default network.
fn allowance(ring: &TokenRing) -> Duration {
    ring.hold + ring.retry_timeout * 4 + secs(1)
}
