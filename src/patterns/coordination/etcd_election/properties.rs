//! What the election guarantees: the key has one owner at a time, and a running candidate only leads while it has it.

use super::{Cluster, Electing, EtcdElection, Key, Kind, Node};
use crate::shared::connection::usable;
use crate::shared::lock::one_at_most;
use common::checked::Committed;
use common::replicated::failover;
use pattern::prelude::*;

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// The key at the server that has applied the most of the log.
    key: Committed<Key>,
    /// The key before its last change.
    before: Committed<Key>,
}

impl Audit {
    pub(super) fn observe(&mut self, _: &EtcdElection, cluster: &Cluster, id: NodeId) {
        let Some(Node::Server(server)) = cluster.node(id) else { return };
        let key = || server.store.clone();
        if let Some(before) = self.key.learn(server.replica.applied, cluster.record, key) {
            self.before = before;
        }
    }
}

properties! {
    pub(super) const PROPERTIES: [Property<EtcdElection>];

    /// The key gets a new owner only after it was deleted
    "one-owner" from "etcd API: Transaction": always(one_owner)
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::Exists))
        .until_then("no transaction has found the key taken");

    /// A running leader steps down before another candidate gets the key
    "stops-in-time" from "Gray and Cheriton 1989, on fault tolerance": always(stops_in_time)
        .exercised_when(has_changed_hands).until_then("the key has not changed hands");

    /// Some candidate leads
    "leader-found" from "etcd API: Lease": eventually(unmet: vacant, sentence: describe_vacancy, within: elected_within)
        .exercised_when(|_, _, cluster, id| leads(cluster, id)).until_then("no candidate has led")
        .assumes(renews_in_time)
        .also_under_faults_if(|params, _, cluster| params.sessions().is_available(cluster))
        .limitation_if(|params, _, cluster| params.sessions().limitation(cluster));

    /// At most one candidate believes it is the leader
    "one-leader" from "Kleppmann 2016, How to do distributed locking": always(one_leader)
        .exercised_when(has_changed_hands).until_then("the key has not changed hands"),
        limitation "etcd decides who has the key, but cannot stop a candidate that has lost it from acting as the leader; only fencing tokens keep its writes out",
        until one_leader;
}

/// Fails if the key has changed owner, and its last deletion is older than the old owner's key. Both are revisions.
fn one_owner(_: &EtcdElection, audit: &mut Audit, cluster: &Cluster, _: NodeId) -> Verdict {
    let key = &audit.key.state;
    match (audit.before.state.owner, key.owner) {
        (Some(old), Some(new)) if old.lease != new.lease && key.deleted < old.created => {
            let (name, other) = (cluster.name(new.lease.client), cluster.name(old.lease.client));
            let reason = format!("{name} has overwritten the key of {other}");
            cluster.violation_since(reason, audit.before.since)
        }
        _ => Ok(()),
    }
}

/// Checks only the candidate that has just handled an event: unlike a paused one, it could have checked its clock.
fn stops_in_time(_: &EtcdElection, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    match owner(audit) {
        Some(owner) if leads(cluster, id) && owner != id => {
            let (name, owner) = (cluster.name(id), cluster.name(owner));
            let reason = format!("{name} still acts as the leader, but {owner} has the key");
            cluster.violation_since(reason, audit.key.since)
        }
        _ => Ok(()),
    }
}

fn one_leader(_: &EtcdElection, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    one_at_most(cluster, id, |id| leads(cluster, id), "believe they are the leader")
}

fn has_changed_hands(_: &EtcdElection, audit: &Audit, _: &Cluster, _: NodeId) -> bool {
    audit.key.state.deleted > 0 && audit.key.state.owner.is_some()
}

fn owner(audit: &Audit) -> Option<NodeId> {
    Some(audit.key.state.owner?.lease.client)
}

fn leads(cluster: &Cluster, id: NodeId) -> bool {
    matches!(cluster.node(id), Some(Node::Candidate(candidate)) if candidate.state == Electing::Leader)
}

/// `Some` while no running candidate leads, with the owner of the key if there is one.
fn vacant(_: &EtcdElection, audit: &Audit, cluster: &Cluster) -> Option<Option<NodeId>> {
    let has_leader = cluster.ids().any(|id| leads(cluster, id) && !cluster.is_paused(id));
    if has_leader { None } else { Some(owner(audit)) }
}

fn describe_vacancy(params: &EtcdElection, cluster: &Cluster, owner: Option<NodeId>) -> String {
    match owner {
        Some(owner) => format!("{} has the key, but does not lead", cluster.name(owner)),
        None => {
            cluster.ids().skip(params.servers.into()).for_each(|id| cluster.blame(id));
            "no candidate has the key".into()
        }
    }
}

/// The lease of a failed leader may nearly expire, and get its whole time again from a new leading server.
fn elected_within(params: &EtcdElection) -> Duration {
    params.ttl * 2 + failover(params.heartbeat) + secs(1)
}

/// Assumes that there is time left to renew a lease. A forwarded request takes three round trips, and two must fit.
fn renews_in_time(params: &EtcdElection, network: Network) -> Result<(), String> {
    // `suit` covers keep-alive intervals up to the default, a third of the TTL. A longer one is checked below.
    params.sessions().suit(["heartbeat", "ttl"], network)?;
    let ttl = params.ttl;
    let interval = params.renewal_interval();
    if interval <= Duration(ttl.0 / 3) || interval + network.round_trip() * 6 < usable(ttl) {
        return Ok(());
    }
    Err(format!(
        "keep_alive={interval} leaves no time to renew a lease within two thirds of ttl={ttl}"
    ))
}
