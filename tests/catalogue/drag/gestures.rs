//! The lasting faults that a visitor makes on the stage, as actions of a scenario.

use std::collections::BTreeSet;

use kernel::ids::NodeId;
use run::Sim;

/// Crashes each role, and cuts it off alone and with a client. The cursor is at the time of the fault.
pub fn all(sim: &dyn Sim, client: Option<NodeId>) -> BTreeSet<String> {
    let mut actions = BTreeSet::new();
    for mut nodes in targets(sim) {
        actions.insert(format!("crash {}", names(sim, &nodes)));
        actions.extend(partition(sim, &nodes));
        nodes.extend(client);
        actions.extend(partition(sim, &nodes));
    }
    actions
}

/// One node, a majority and all nodes of each role. Its leader is always among them.
fn targets(sim: &dyn Sim) -> Vec<Vec<NodeId>> {
    let mut targets = Vec::new();
    for role in BTreeSet::from_iter(sim.roles()) {
        let mut nodes: Vec<NodeId> =
            sim.names().ids().filter(|id| sim.roles()[id.index()] == *role).collect();
        nodes.sort_by_cached_key(|id| !sim.info().leading.contains(&(*role, sim.node(*id).state)));
        targets.extend([1, nodes.len() / 2 + 1, nodes.len()].map(|count| nodes[..count].to_vec()));
    }
    targets
}

/// The side of the first node comes first, so that equal partitions have equal texts.
fn partition(sim: &dyn Sim, nodes: &[NodeId]) -> Option<String> {
    let (first, second): (Vec<_>, Vec<_>) =
        sim.names().ids().partition(|id| nodes.contains(id) == nodes.contains(&NodeId(0)));
    (!second.is_empty())
        .then(|| format!("partition {} | {}", names(sim, &first), names(sim, &second)))
}

fn names(sim: &dyn Sim, nodes: &[NodeId]) -> String {
    nodes.iter().map(|id| sim.names().of(*id)).collect::<Vec<_>>().join(" ")
}
