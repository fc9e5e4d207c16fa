//! The properties of the election: only the candidate with the lowest znode leads, and there is no herd.
//!
//! Each candidate creates a numbered znode and watches the next lower one. A *herd* is several candidates that are all
//! woken by the deletion of one znode.

use super::{Candidate, Cluster, Electing, Node, Params};
use crate::shared::lock::one_at_most;
use common::checked::Committed;
use common::replicated::failover;
use kernel::ids::RecordId;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

properties! {
    pub(super) const PROPERTIES: [Property<Params>];

    /// No herd effect: a deleted znode wakes at most one candidate
    "one-notified" from "Hunt et al. 2010, section 2.4: locks without herd effect": always(one_notified)
        .exercised_when(|_, audit, _, _| !audit.woken.is_empty()).until_then("no watch has fired");

    /// No candidate leads while a lower znode exists
    "lowest-leads" from "ZooKeeper Recipes, Leader Election": always(lowest_leads)
        .exercised_when(|_, _, cluster, id| {
            candidate(cluster, id, Electing::Watching).is_some()
        })
        .until_then("no candidate has found a lower znode");

    /// Some candidate leads
    "leader-found" from "ZooKeeper Recipes, Leader Election":
        eventually(unmet: vacant, sentence: describe_vacancy, within: elected_within)
        .exercised_when(|_, _, cluster, id| leads(cluster, id)).until_then("no candidate has led")
        .assumes(|params, network| params.sessions().suit(["tick", "session_timeout"], network))
        .also_under_faults_if(|params, _, cluster| params.sessions().is_available(cluster))
        .limitation_if(|params, _, cluster| params.sessions().limitation(cluster));

    /// At most one candidate believes it is the leader
    "one-leader" from "Kleppmann 2016, How to do distributed locking": always(one_leader)
        .exercised_when(has_successor).until_then("the lowest znode has not changed"),
        limitation "ZooKeeper decides which znode is the lowest, but cannot stop another candidate from acting as the leader; only fencing tokens keep its writes out",
        until one_leader;

    /// A running leader steps down before its znode is deleted
    "stops-in-time" from "ZooKeeper Programmer's Guide, Sessions": always(stops_in_time)
        .exercised_when(has_successor).until_then("the lowest znode has not changed");
}

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// The znode that each candidate was last seen to watch.
    watching: VecMap<NodeId, u32>,
    /// For each deleted znode, the first candidate that it woke, and when.
    woken: VecMap<u32, (NodeId, RecordId)>,
    /// The lowest znode at the server that has applied the most of the log.
    lowest: Committed<Lowest>,
}

/// The lowest znode. If there is none, it has no owner, and the number that the next znode will get.
#[derive(Clone, Copy, Debug, Default, PartialEq, Hash)]
struct Lowest {
    number: u32,
    owner: Option<NodeId>,
}

impl Audit {
    pub(super) fn observe(&mut self, _: &Params, cluster: &Cluster, id: NodeId) {
        let Some(Node::Server(server)) = cluster.node(id) else { return };
        let lowest = || match server.store.list.first() {
            Some(znode) => Lowest { number: znode.number, owner: Some(znode.session.client) },
            None => Lowest { number: server.store.created + 1, owner: None },
        };
        self.lowest.learn(server.replica.applied, cluster.record, lowest);
    }
}

/// A running candidate, if it is in this state.
fn candidate<'a>(cluster: &'a Cluster, id: NodeId, state: Electing) -> Option<&'a Candidate> {
    match cluster.node(id) {
        Some(Node::Candidate(candidate)) if candidate.state == state => Some(candidate),
        _ => None,
    }
}

pub(super) fn leads(cluster: &Cluster, id: NodeId) -> bool {
    leads_with(cluster, id).is_some()
}

/// The znode of a candidate that believes it is the leader.
pub(super) fn leads_with(cluster: &Cluster, id: NodeId) -> Option<u32> {
    candidate(cluster, id, Electing::Leader).map(|leader| leader.znode)
}

fn one_notified(_: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Node::Candidate(candidate)) = cluster.node(id) else { return Ok(()) };
    if candidate.state == Electing::Watching {
        audit.watching.insert(id, candidate.watched);
        return Ok(());
    }

    // A candidate that has stopped watching was woken, unless it has lost its session.
    let Some(znode) = audit.watching.remove(&id) else { return Ok(()) };
    if candidate.state == Electing::Joining {
        return Ok(());
    }
    let (first, record) = *audit.woken.get_or_insert_with(znode, || (id, cluster.record));
    if first == id {
        return Ok(());
    }
    let (other, name) = (cluster.name(first), cluster.name(id));
    let reason = format!("the deletion of znode {znode} has woken both {other} and {name}");
    cluster.violation_since(reason, Some(record))
}

fn lowest_leads(_: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    match (leads_with(cluster, id), audit.lowest.state) {
        (Some(own), Lowest { number: lower, owner: Some(owner) }) if lower < own => {
            let (name, other) = (cluster.name(id), cluster.name(owner));
            let reason = format!("{name} leads with znode {own}, but {other} has znode {lower}");
            cluster.violation_since(reason, audit.lowest.since)
        }
        _ => Ok(()),
    }
}

fn one_leader(_: &Params, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    one_at_most(cluster, id, |id| leads(cluster, id), "believe they are the leader")
}

/// Judges only the candidate that has just handled an event: unlike a paused one, it could have checked its clock.
fn stops_in_time(_: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    // Numbers only grow, so a znode below the lowest one has been deleted.
    let deleted = leads_with(cluster, id).filter(|own| *own < audit.lowest.state.number);
    let Some(own) = deleted else { return Ok(()) };
    let reason = format!("{} still leads, but its znode {own} is deleted", cluster.name(id));
    cluster.violation_since(reason, audit.lowest.since)
}

/// Whether the first znode of the run is gone, and another one is the lowest.
fn has_successor(_: &Params, audit: &Audit, _: &Cluster, _: NodeId) -> bool {
    matches!(audit.lowest.state, Lowest { number: 2.., owner: Some(_) })
}

/// `Some` while no running candidate leads. It holds the owner of the lowest znode, if there is one.
fn vacant(_: &Params, audit: &Audit, cluster: &Cluster) -> Option<Option<NodeId>> {
    let is_vacant = !cluster.ids().any(|id| leads(cluster, id) && !cluster.is_paused(id));
    is_vacant.then_some(audit.lowest.state.owner)
}

fn describe_vacancy(params: &Params, cluster: &Cluster, owner: Option<NodeId>) -> String {
    match owner {
        Some(owner) => format!("{} has the lowest znode, but does not lead", cluster.name(owner)),
        None => {
            cluster.ids().skip(params.servers.into()).for_each(|id| cluster.blame(id));
            "no candidate has a znode".into()
        }
    }
}

/// The znodes of failed candidates have to expire, at worst under a new leading server.
fn elected_within(params: &Params) -> Duration {
    params.session_timeout * 3 + failover(params.tick) + secs(1)
}
