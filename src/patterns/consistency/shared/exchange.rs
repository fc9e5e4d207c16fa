//! For figures: what replicas that write on their own and exchange their writes have in common.

use common::steps::stopped;
use pattern::figure::causality::Event;
use pattern::prelude::*;

/// Makes an event the write with this number, which is on its way to all other replicas.
pub(crate) fn broadcast<P: Pattern>(event: &mut Event, number: u32, cluster: &Cluster<P>) {
    let others = cluster.ids().filter(|id| *id != event.node);
    let is_lost = |to| cluster.is_cut(event.node, to) || cluster.node(to).is_none();
    event.unreached = collect(others.map(|to| (to, is_lost(to))));
    event.number = number;
}

/// The first two running replicas of which one cannot reach the other.
pub(crate) fn first_cut<P: Pattern>(cluster: &Cluster<P>) -> Option<(NodeId, NodeId)> {
    running(cluster).find_map(|a| Some((a, running(cluster).find(|b| cluster.is_cut(a, *b))?)))
}

fn running<P: Pattern>(cluster: &Cluster<P>) -> impl Iterator<Item = NodeId> {
    cluster.ids().filter(|id| stopped(cluster, *id).is_none())
}

/// A sentence about a replica that takes no part in the exchange, if there is one. `writes` is the pattern's noun.
pub(crate) fn interruption<P: Pattern>(cluster: &Cluster<P>, writes: &str) -> Option<String> {
    if let Some((a, b)) = first_cut(cluster) {
        let has_relay =
            running(cluster).any(|via| !cluster.is_cut(a, via) && !cluster.is_cut(via, b));
        let (a, b) = (cluster.name(a), cluster.name(b));
        if has_relay {
            return Some(format!(
                "{a} cannot reach {b} directly, so its {writes} get there only if another replica passes them on"
            ));
        }
        return Some(format!(
            "{a} cannot reach {b}: both still accept {writes}, and they differ until they can exchange them"
        ));
    }
    if running(cluster).next().is_none() {
        return Some("No replica is running".into());
    }
    let stopped = cluster.ids().find(|id| stopped(cluster, *id).is_some())?;
    Some(format!(
        "{} is not running: the others go on accepting {writes}, and it has to catch up later",
        cluster.name(stopped)
    ))
}
