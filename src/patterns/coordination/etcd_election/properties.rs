//! The properties of the election: the key has one owner at a time, and only that candidate leads.

use super::{Electing, EtcdElection, Key, Kind, Node};
use crate::shared::lock::one_at_most;
use common::checked::Committed;
use common::replicated::failover;
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, EtcdElection>;

properties! {
    pub const PROPERTIES: [Property<EtcdElection>];

    /// The key gets a new owner only after it was deleted
    "one-owner" from "etcd API: Transaction": always(one_owner)
        .subject("no transaction has found the key taken", |_, _, cluster, _| cluster.received(Kind::Exists));

    /// A running leader steps down before another candidate gets the key
    "stops-in-time" from "Gray and Cheriton 1989, on fault tolerance": always(stops_in_time)
        .subject("the key has not changed hands", has_changed_hands);

    /// Some candidate leads
    "leader-found" from "etcd API: Lease": eventually(vacant, awaited, within)
        .subject("no candidate has led", |_, _, cluster, id| leads(cluster, id))
        .assumes_with(|it, options, network| it.renews_in_time(&options, network))
        .despite(|it, _, cluster| it.terms().is_available(cluster))
        .limitation_if(|rules, _, cluster| rules.terms().limitation(cluster));

    /// At most one candidate believes it is the leader
    "one-leader" from "Kleppmann 2016, How to do distributed locking": always(one_leader)
        .subject("the key has not changed hands", has_changed_hands),
        limitation "etcd decides who has the key, but cannot stop a candidate that has lost it from acting as the leader; only fencing tokens keep its writes out",
        until one_leader;
}

/// What the checks remember.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    key: Committed<Key>,
    /// The key before its last change.
    before: Committed<Key>,
}

impl Audit {
    pub(super) fn observe(&mut self, cluster: &Cluster, id: NodeId) {
        let Some(Node::Server(server)) = cluster.node(id) else { return };
        let key = || server.store.clone();
        if let Some(before) = self.key.learn(server.replica.applied, cluster.record, key) {
            self.before = before;
        }
    }
}

fn one_owner(_: &EtcdElection, audit: &mut Audit, cluster: &Cluster, _: NodeId) -> Verdict {
    let (before, key) = (&audit.before, &audit.key.state);
    match (before.state.owner, key.owner) {
        (Some((old, created)), Some((new, _))) if old != new && key.deleted < created => {
            let (name, other) = (cluster.name(new.client), cluster.name(old.client));
            let reason = format!("{name} has overwritten the key of {other}");
            cluster.violation_since(reason, before.since)
        }
        _ => Ok(()),
    }
}

/// A candidate that has just handled an event could have looked at its clock.
fn stops_in_time(_: &EtcdElection, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let key = &audit.key;
    match key.state.owner {
        Some((owner, _)) if leads(cluster, id) && owner.client != id => {
            let (name, other) = (cluster.name(id), cluster.name(owner.client));
            cluster.violation_since(
                format!("{name} still acts as the leader, but {other} has the key"),
                key.since,
            )
        }
        _ => Ok(()),
    }
}

fn has_changed_hands(_: &EtcdElection, audit: &Audit, _: &Cluster, _: NodeId) -> bool {
    audit.key.state.deleted > 0 && audit.key.state.owner.is_some()
}

fn leads(cluster: &Cluster, id: NodeId) -> bool {
    matches!(cluster.node(id), Some(Node::Candidate(it)) if it.state == Electing::Leader)
}

/// If no running candidate leads: who has the key.
fn vacant(_: &EtcdElection, audit: &Audit, cluster: &Cluster) -> Option<Option<NodeId>> {
    let vacant = !cluster.ids().any(|id| leads(cluster, id) && !cluster.is_paused(id));
    vacant.then(|| audit.key.state.owner.map(|(owner, _)| owner.client))
}

fn awaited(it: &EtcdElection, cluster: &Cluster, owner: Option<NodeId>) -> String {
    match owner {
        Some(owner) => format!("{} has the key, but does not lead", cluster.name(owner)),
        None => {
            cluster.ids().skip(it.servers.into()).for_each(|id| cluster.blame(id));
            "no candidate has the key".into()
        }
    }
}

/// The lease of a failed leader may nearly expire, and get its whole time again from a new leading server.
fn within(it: &EtcdElection) -> Duration {
    it.ttl * 2 + failover(it.heartbeat) + secs(1)
}

fn one_leader(_: &EtcdElection, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    one_at_most(cluster, id, |id| leads(cluster, id), "believe they are the leader")
}
