//! For the observer: all versions of each key, wherever they are, and which writes have lost to which.

use super::versions::{Siblings, Version};
use super::{Message, Node, Quorum, Quorums};
use common::steps::obstacle;
use kernel::history::Key;
use pattern::clients::{self, Evidence, Rule, Sighting, Testimony, witness};
use pattern::prelude::*;

pub(super) fn give(rules: &Quorum, evidence: &Evidence<Quorum>, testimony: &mut Testimony) {
    testimony
        .count("write", Rule::LostWrites(held(evidence)), &["keeps-siblings", "reaches-replicas"])
        .assumes_disks();

    let properties = &["reads-see-writes", "sloppy-reads-see-writes", "keeps-siblings"];
    testimony
        .count("read", Rule::StaleValues { tombstone: Some(0) }, properties)
        .allowed_by((rules.quorums == Quorums::Sloppy).then_some("quorums=sloppy"));

    if rules.quorums == Quorums::Strict && lacks_quorums(rules, evidence.cluster) {
        clients::obstacle(testimony, "no quorum is reachable");
    }
}

fn held(evidence: &Evidence<Quorum>) -> Vec<(Key, Option<u32>)> {
    let keys = || (b'a'..=b'z').map(Key);
    let mut held = collect(keys().map(|key| (key, None)));
    let mut add = |key: Key, versions: &Siblings| {
        held.extend(versions.0.iter().map(|version| (key, Some(version.value))));
    };

    for id in evidence.cluster.ids() {
        let disk = evidence.cluster.disk(id);
        disk.versions.iter().for_each(|(key, versions)| add(*key, versions));
        disk.hints.iter().for_each(|((_, key), versions)| add(*key, versions));
        let Some(Node::Replica(replica)) = evidence.cluster.node(id) else { continue };
        for request in &replica.requests {
            add(request.op.key(), &request.carried());
        }
    }
    for message in &evidence.in_flight {
        match message {
            Message::Store(copy) | Message::Hint(copy) => add(copy.key, &copy.versions),
            // It does not name its key.
            Message::Found(.., versions) => keys().for_each(|key| add(key, versions)),
            _ => {}
        }
    }

    // Without its tombstone, a delete looks like a loss.
    held.retain(|(key, _)| evidence.audit.deletes.purged(*key).is_none());
    held
}

/// Adds a version of a key to what a node has stored, and tells the observer.
pub(super) fn store(
    rules: &Quorum,
    cx: &mut Cx<Quorum>,
    stored: &mut Siblings,
    key: Key,
    new: &Version,
) {
    let outranked = |loser: &Version, winner: &Version| Sighting::Outranked {
        key,
        loser: loser.value,
        winner: winner.value,
    };
    let mut is_witnessed = false;
    for old in &stored.0 {
        match () {
            () if old.value == new.value => {}
            () if old.replaces(new, rules) => witness(cx, outranked(new, old)),
            () if new.replaces(old, rules) => witness(cx, outranked(old, new)),
            () => continue,
        }
        is_witnessed = true;
    }
    if !is_witnessed {
        witness(cx, Sighting::Held(key, new.value));
    }
    stored.add(new, rules);
}

/// Whether requests wait, and none of them can reach enough replicas.
fn lacks_quorums(rules: &Quorum, cluster: &Cluster<Quorum>) -> bool {
    let blocked = collect(cluster.ids().filter_map(|id| {
        let Node::Client(client) = cluster.node(id)? else { return None };
        let op = &client.waiting()?.op;
        let is_short = usize::from(reachable(rules, cluster, id, op.key())) < rules.enough(op);
        Some(is_short && !cluster.is_paused(id))
    }));
    !blocked.is_empty() && !blocked.contains(&false)
}

/// How many replicas of a key a client reaches through the best coordinator.
pub(super) fn reachable(
    rules: &Quorum,
    cluster: &Cluster<Quorum>,
    client: NodeId,
    key: Key,
) -> u16 {
    let works = |from, to| obstacle(cluster, from, to).is_none();
    let coordinators = rules.ring(key).filter(|id| works(client, *id));
    let reached = coordinators.map(|from| rules.owners(key).filter(|to| works(from, *to)).count());
    reached.max().unwrap_or_default() as u16
}
