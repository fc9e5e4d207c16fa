//! The properties of the election: only the candidate with the lowest znode leads, and there is no herd.

use super::{Candidate, Electing, Node, ZookeeperElection};
use crate::shared::lock::one_at_most;
use common::checked::Committed;
use common::replicated::failover;
use kernel::ids::RecordId;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, ZookeeperElection>;

properties! {
    pub const PROPERTIES: [Property<ZookeeperElection>];

    /// No herd effect: a deleted znode wakes at most one candidate
    "one-notified" from "Hunt et al. 2010, section 2.4: locks without herd effect": always(one_notified)
        .subject("no watch has fired", |_, audit, _, _| !audit.woken.is_empty());

    /// No candidate leads while a lower znode exists
    "lowest-leads" from "ZooKeeper Recipes, Leader Election": always(lowest_leads)
        .subject("no candidate has found a lower znode", |_, _, cluster, id| {
            candidate(cluster, id, Electing::Watching).is_some()
        });

    /// Some candidate leads
    "leader-found" from "ZooKeeper Recipes, Leader Election": eventually(vacant, awaited, within)
        .subject("no candidate has led", |_, _, cluster, id| leads(cluster, id))
        .assumes(|it, network| it.terms().suit(["tick", "session_timeout"], network))
        .despite(|it, _, cluster| it.terms().is_available(cluster))
        .limitation_if(|rules, _, cluster| rules.terms().limitation(cluster));

    /// At most one candidate believes it is the leader
    "one-leader" from "Kleppmann 2016, How to do distributed locking": always(one_leader)
        .subject("the lowest znode has not changed", has_successor),
        limitation "ZooKeeper decides which znode is the lowest, but cannot stop another candidate from acting as the leader; only fencing tokens keep its writes out",
        until one_leader;

    /// A running leader steps down before its znode is deleted
    "stops-in-time" from "ZooKeeper Programmer's Guide, Sessions": always(stops_in_time)
        .subject("the lowest znode has not changed", has_successor);
}

/// What the checks remember.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// The znode that each candidate was last seen to watch.
    watching: VecMap<NodeId, u32>,
    /// The first candidate that the deletion of each znode has woken.
    woken: VecMap<u32, (NodeId, RecordId)>,
    /// The number of the lowest znode, and its candidate. Without znodes it is the next number.
    lowest: Committed<(u32, Option<NodeId>)>,
}

impl Audit {
    pub(super) fn observe(&mut self, cluster: &Cluster, id: NodeId) {
        let Some(Node::Server(server)) = cluster.node(id) else { return };
        let lowest = || match server.store.list.first() {
            Some((znode, session)) => (*znode, Some(session.client)),
            None => (server.store.created + 1, None),
        };
        self.lowest.learn(server.replica.applied, cluster.record, lowest);
    }
}

/// A running candidate, if it is in this state.
fn candidate<'a>(cluster: &'a Cluster, id: NodeId, state: Electing) -> Option<&'a Candidate> {
    match cluster.node(id) {
        Some(Node::Candidate(it)) if it.state == state => Some(it),
        _ => None,
    }
}

fn leads(cluster: &Cluster, id: NodeId) -> bool {
    candidate(cluster, id, Electing::Leader).is_some()
}

/// A candidate is woken if it stops watching, and keeps its session.
fn one_notified(
    _: &ZookeeperElection,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let Some(Node::Candidate(it)) = cluster.node(id) else { return Ok(()) };
    if it.state == Electing::Watching {
        audit.watching.insert(id, it.watched);
        return Ok(());
    }
    let watched = audit.watching.remove(&id).filter(|_| it.state != Electing::Joining);
    let Some(znode) = watched else { return Ok(()) };
    let (first, record) = *audit.woken.get_or_insert_with(znode, || (id, cluster.record));
    if first == id {
        return Ok(());
    }
    let (other, name) = (cluster.name(first), cluster.name(id));
    let reason = format!("the deletion of znode {znode} has woken both {other} and {name}");
    cluster.violation_since(reason, Some(record))
}

/// The znode of a candidate that leads.
fn leads_with(cluster: &Cluster, id: NodeId) -> Option<u32> {
    candidate(cluster, id, Electing::Leader).map(|it| it.znode)
}

fn lowest_leads(
    _: &ZookeeperElection,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let lowest = &audit.lowest;
    match (leads_with(cluster, id), lowest.state) {
        (Some(own), (lower, Some(owner))) if lower < own => {
            let (name, other) = (cluster.name(id), cluster.name(owner));
            let reason = format!("{name} leads with znode {own}, but {other} has znode {lower}");
            cluster.violation_since(reason, lowest.since)
        }
        _ => Ok(()),
    }
}

/// A candidate that has just handled an event could have looked at its clock.
fn stops_in_time(
    _: &ZookeeperElection,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let lowest = &audit.lowest;
    let Some(own) = leads_with(cluster, id).filter(|own| *own < lowest.state.0) else {
        return Ok(());
    };
    let reason = format!("{} still leads, but its znode {own} is deleted", cluster.name(id));
    cluster.violation_since(reason, lowest.since)
}

fn has_successor(_: &ZookeeperElection, audit: &Audit, _: &Cluster, _: NodeId) -> bool {
    matches!(audit.lowest.state, (2.., Some(_)))
}

/// If no running candidate leads: who has the lowest znode.
fn vacant(_: &ZookeeperElection, audit: &Audit, cluster: &Cluster) -> Option<Option<NodeId>> {
    let vacant = !cluster.ids().any(|id| leads(cluster, id) && !cluster.is_paused(id));
    vacant.then_some(audit.lowest.state.1)
}

fn awaited(it: &ZookeeperElection, cluster: &Cluster, owner: Option<NodeId>) -> String {
    match owner {
        Some(owner) => format!("{} has the lowest znode, but does not lead", cluster.name(owner)),
        None => {
            cluster.ids().skip(it.servers.into()).for_each(|id| cluster.blame(id));
            "no candidate has a znode".into()
        }
    }
}

/// The znodes of failed candidates have to expire, at worst under a new leading server.
fn within(it: &ZookeeperElection) -> Duration {
    it.session_timeout * 3 + failover(it.tick) + secs(1)
}

fn one_leader(_: &ZookeeperElection, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    one_at_most(cluster, id, |id| leads(cluster, id), "believe they are the leader")
}
