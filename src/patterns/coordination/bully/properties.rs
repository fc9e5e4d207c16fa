//! What the Bully election guarantees, and that it allows a split brain.

use super::{Bully, Kind, State};
use crate::shared::lock::Holders;
use pattern::prelude::*;

/// What the checks remember of the run. Handlers never see it.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    leaders: Holders,
    /// Whether a leader has heard from a higher node.
    was_challenged: bool,
}

impl Audit {
    pub(super) fn observe(&mut self, _: &Bully, cluster: &Cluster<Bully>, id: NodeId) {
        self.was_challenged |= self.leaders.contains(id) && higher_sender(cluster, id).is_some();
        self.leaders.update(cluster, id, leads(cluster, id));
    }
}

// `always` is a safety property, and `eventually` a liveness property. `until` says when a limitation is over. `Scope`
// explains the clauses after a dot.
properties! {
    pub(super) const PROPERTIES: [Property<Bully>];

    /// A leader steps down when it hears from a higher node
    "gives-way" from "Garcia-Molina 1982, section 4": always(gives_way)
        .exercised_when(|_, audit, _, _| audit.was_challenged).until_then("no leader has heard from a higher node");

    /// The highest running node leads, and the others follow it
    "highest-leads" from "Garcia-Molina 1982, section 3: Assertions 1 and 2":
        eventually(unmet: stray, sentence: describe_stray, within: elected_within)
        .exercised_when(is_elected).until_then("no election has ended")
        .assumes(is_synchronous)
        .also_under_faults_if(|_, _, cluster| cluster.has_only_crashes());

    /// At most one node believes it is the leader
    "one-leader" from "Garcia-Molina 1982, section 2: what the network must not do":
        always(one_leader)
        .exercised_when(is_elected).until_then("no election has ended"),
        limitation "a node takes over without the votes of a majority, and without waiting for another \
                    leader to step down",
        until one_leader;
}

/// Looks at the message and at the state after it, not at anything that the handler says about them.
fn gives_way(_: &Bully, _: &mut Audit, cluster: &Cluster<Bully>, id: NodeId) -> Verdict {
    if !leads(cluster, id) {
        return Ok(());
    }
    cluster.violation_if(higher_sender(cluster, id), |higher| {
        let (name, higher) = (cluster.name(id), cluster.name(higher));
        format!("{name} is still leader, although it has heard from {higher}")
    })
}

fn one_leader(_: &Bully, audit: &mut Audit, cluster: &Cluster<Bully>, id: NodeId) -> Verdict {
    audit.leaders.at_most_one(cluster, id, "lead")
}

fn is_elected(_: &Bully, _: &Audit, cluster: &Cluster<Bully>, _: NodeId) -> bool {
    cluster.received(Kind::Coordinator)
}

/// The sender of the message that a node has just handled, if that has a higher number.
fn higher_sender(cluster: &Cluster<Bully>, id: NodeId) -> Option<NodeId> {
    cluster.message().map(|(from, _)| from).filter(|from| *from > id)
}

pub(super) fn leads(cluster: &Cluster<Bully>, id: NodeId) -> bool {
    cluster.node(id).is_some_and(|node| node.state == State::Leader)
}

/// A node that is not yet in its final state, and the highest running node: that node itself if it
/// does not lead, or another one that does not follow it.
fn stray(_: &Bully, _: &Audit, cluster: &Cluster<Bully>) -> Option<(NodeId, NodeId)> {
    let highest = cluster.ids().rev().find(|id| cluster.node(*id).is_some())?;
    if !leads(cluster, highest) {
        return Some((highest, highest));
    }
    let astray = |id: &NodeId| cluster.node(*id).is_some_and(|node| node.leader != Some(highest));
    let stray = cluster.ids().filter(|id| *id != highest).find(astray)?;
    Some((stray, highest))
}

fn describe_stray(
    _: &Bully,
    cluster: &Cluster<Bully>,
    (stray, highest): (NodeId, NodeId),
) -> String {
    let (name, highest_name) = (cluster.name(stray), cluster.name(highest));
    if stray == highest {
        format!("{name} is the highest running node and does not lead")
    } else {
        format!("{name} does not follow {highest_name} yet")
    }
}

/// The highest running node may wait for its leader or for a new one first. Then it holds an election, and
/// another if a lower node asks it late, and its next heartbeat reaches all.
fn elected_within(params: &Bully) -> Duration {
    params.leader_timeout
        + params.coordinator_timeout
        + params.answer_timeout * 2
        + params.heartbeat
        + secs(1)
}

/// The paper's assumption: no timeout expires while the node that is waited for runs.
fn is_synchronous(params: &Bully, network: Network) -> Result<(), String> {
    let heartbeat = params.heartbeat + network.delay();
    longer("leader_timeout", params.leader_timeout, "heartbeat plus a message delay", heartbeat)?;
    network.outlasts("answer_timeout", params.answer_timeout, 1)?;
    let election = params.answer_timeout + network.round_trip();
    longer(
        "coordinator_timeout",
        params.coordinator_timeout,
        "answer_timeout plus a round trip",
        election,
    )
}
