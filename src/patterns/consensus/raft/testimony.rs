//! For the observer: what the store holds, and whether a quorum is connected.
//!
//! The store is that of a leader that has applied all committed entries. Without such a leader, the value of a key is
//! known if all servers that could be elected would come to the same one.

use super::figure::server;
use super::log::Index;
use super::machine::Machine;
use super::{Disk, Raft};
use common::quorum::{first, is_connected, testify_majority};
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Testimony, obstacle};
use pattern::prelude::*;

pub(super) fn give(rules: &Raft, evidence: &Evidence<Raft>, testimony: &mut Testimony) {
    let cluster = evidence.cluster;
    let latest = cluster.ids().map(|id| cluster.disk(id).term).max();
    let leader = cluster.ids().find_map(|id| {
        let log = &cluster.disk(id).log;
        server(cluster, id).filter(|server| server.leads() && log.term(server.applied) == latest)
    });
    let (stores, properties): (_, &[&str]) = match leader {
        Some(leader) => {
            (vec![leader.machine.clone()], &["leader-completeness", "state-machine-safety"])
        }
        // While some server has a copy, a loss violates these properties only when the next leader is elected.
        None => {
            let electable = first(rules.nodes).iter().filter(|id| can_lead(rules, cluster, *id));
            (collect(electable.map(|id| store_at(cluster, id, evidence.audit.applied.0))), &[])
        }
    };
    let held = collect((b'a'..=b'z').map(Key).filter_map(|key| {
        let value = stores.first()?.get(key);
        stores.iter().all(|store| store.get(key) == value).then_some((key, value))
    }));

    // A client that has lost its disk reuses serial numbers. Its write is then in every log, but is taken for a retry.
    testimony.count("write", Rule::LostWrites(held), properties).assumes_disks();
    testimony.count("read", Rule::StaleValues { tombstone: None }, &["linearizable"]);
    testify_quorum(rules, cluster, testimony);
}

/// The last index that a server has, or will have when it restarts.
pub(super) fn last_kept(cluster: &Cluster<Raft>, id: NodeId) -> Index {
    let log = &cluster.disk(id).log;
    if cluster.node(id).is_some() { log.last_index() } else { log.recoverable() }
}

/// Whether a server would get enough votes if all were running and connected.
fn can_lead(rules: &Raft, cluster: &Cluster<Raft>, candidate: NodeId) -> bool {
    let end = |id| {
        let index = last_kept(cluster, id);
        (cluster.disk(id).log.term(index), index)
    };
    let config = match server(cluster, candidate) {
        Some(server) => server.config,
        None => cluster.disk(candidate).config_at(rules, last_kept(cluster, candidate)).0,
    };
    let grants = |voter: &NodeId| !rules.up_to_date_check || end(*voter) <= end(candidate);
    config.elects(rules, config.voters().iter().filter(grants).collect())
}

/// The store of a server once it has applied what it has of the entries up to an index.
fn store_at(cluster: &Cluster<Raft>, id: NodeId, index: Index) -> Machine {
    let Disk { log, snapshot, .. } = cluster.disk(id);
    let (mut store, applied) = match (server(cluster, id), snapshot) {
        (Some(server), _) => (server.machine.clone(), server.applied),
        (None, Some(snapshot)) => (snapshot.machine.clone(), snapshot.base.index),
        (None, None) => (Machine::default(), 0),
    };
    let unapplied = applied + 1..=index.min(last_kept(cluster, id));
    for entry in unapplied.filter_map(|index| log.entry(index)) {
        store.apply(&entry.command);
    }
    store
}

/// Names the obstacle if no connected servers can elect or commit, by the configuration of any running server.
fn testify_quorum(rules: &Raft, cluster: &Cluster<Raft>, testimony: &mut Testimony) {
    let running = || cluster.ids().filter_map(|id| server(cluster, id));
    let is_quorum = |group| {
        running().any(|server| match server.leading() {
            Some(leader) => server.config.commits(rules, &leader.ranking, group),
            None => server.config.elects(rules, group),
        })
    };

    let initial = rules.first_config();
    if rules.majority && rules.cabinet == 0 && running().all(|server| server.config == initial) {
        testify_majority(cluster, initial.members, testimony);
    } else if !is_connected(cluster, first(rules.nodes), is_quorum) {
        obstacle(testimony, "no quorum is connected");
    }
}
