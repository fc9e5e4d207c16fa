//! What Raft tells the observer, which judges a run from the clients' side: which values the store holds, so that
//! it can count lost writes, and whether a quorum is connected, so that it can explain an outage.
//! Each `count` names a harm, the rule that finds it, and the properties that forbid it.

use super::log::Index;
use super::machine::Machine;
use super::properties::{last_kept, server};
use super::{Cluster, Disk, Raft};
use common::quorum::{first, is_connected, testify_majority};
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::prelude::*;

pub(super) fn give(params: &Raft, evidence: &Evidence<Raft>, testimony: &mut Testimony) {
    let cluster = evidence.cluster;
    let (stores, properties): (_, &[&str]) = match leaders_store(cluster) {
        Some(store) => (vec![store.clone()], &["leader-completeness", "state-machine-safety"]),
        // Without such a leader, any electable server's store may prevail. While some server has a copy of a
        // write, its loss violates no property until the next leader is elected.
        None => {
            let electable = params.servers().filter(|id| is_electable(params, cluster, *id));
            let committed = evidence.audit.highest_applied.0;
            (collect(electable.map(|id| store_at(cluster, id, committed))), &[])
        }
    };

    // Keys are single letters. The value of a key is only known if all these stores agree on it.
    let stored_values = collect((b'a'..=b'z').map(Key).filter_map(|key| {
        let value = stores.first()?.get(key);
        stores.iter().all(|store| store.get(key) == value).then_some((key, value))
    }));

    // A client that has lost its disk reuses serial numbers. Its write is then in every log, but is taken for a retry.
    testimony.count("write", Rule::LostWrites(stored_values), properties).assumes_disks();
    testimony.count("read", Rule::StaleValues { tombstone: None }, &["linearizable"]);
    testify_quorum(params, cluster, testimony);
}

/// The store of a leader that has applied an entry of the latest term, and so all committed entries.
fn leaders_store<'a>(cluster: &'a Cluster) -> Option<&'a Machine> {
    let latest_term = cluster.ids().map(|id| cluster.disk(id).term).max();
    cluster.ids().find_map(|id| {
        let server = server(cluster, id)?;
        let is_current = cluster.disk(id).log.term(server.applied) == latest_term;
        (server.leads() && is_current).then_some(&server.machine)
    })
}

/// Whether a server would get enough votes if all were running and connected.
fn is_electable(params: &Raft, cluster: &Cluster, candidate: NodeId) -> bool {
    let log_end = |id| {
        let index = last_kept(cluster, id);
        (cluster.disk(id).log.term(index), index)
    };
    let config = match server(cluster, candidate) {
        Some(server) => server.config,
        None => {
            let (config, _) =
                cluster.disk(candidate).config_at(params, last_kept(cluster, candidate));
            config
        }
    };
    let grants = |voter: &NodeId| !params.up_to_date_check || log_end(*voter) <= log_end(candidate);
    config.elects(params, config.voters().iter().filter(grants).collect())
}

/// The store of a server once it has applied what it has of the entries up to index `last`.
fn store_at(cluster: &Cluster, id: NodeId, last: Index) -> Machine {
    let Disk { log, snapshot, .. } = cluster.disk(id);
    let (mut store, applied) = match (server(cluster, id), snapshot) {
        (Some(server), _) => (server.machine.clone(), server.applied),
        (None, Some(snapshot)) => (snapshot.machine.clone(), snapshot.base.index),
        (None, None) => (Machine::default(), 0),
    };
    let unapplied = applied + 1..=last.min(last_kept(cluster, id));
    for entry in unapplied.filter_map(|index| log.entry(index)) {
        store.apply(&entry.command);
    }
    store
}

/// Explains an outage if no connected servers can elect or commit, by the configuration of any running server.
fn testify_quorum(params: &Raft, cluster: &Cluster, testimony: &mut Testimony) {
    let running = || cluster.ids().filter_map(|id| server(cluster, id));
    let is_quorum = |group| {
        running().any(|server| match server.as_leader() {
            Some(leader) => server.config.commits(params, &leader.ranking, group),
            None => server.config.elects(params, group),
        })
    };

    // With plain majorities of fixed members (no weights, no membership change), the shared wording applies.
    let initial = params.first_config();
    if params.majority && params.cabinet == 0 && running().all(|server| server.config == initial) {
        testify_majority(cluster, initial.members, testimony);
    } else if !is_connected(cluster, first(params.nodes), is_quorum) {
        testimony.obstacle = Some("no quorum is connected");
    }
}
