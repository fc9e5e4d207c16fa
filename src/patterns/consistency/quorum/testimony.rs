//! Tells the observer, which counts the harm to clients, which values still exist anywhere and which writes have lost
//! to which, so that it can find lost writes and stale reads. Each `count` names a harm, the rule that finds it, and
//! the properties that deny it. `allowed_by` names a setting that accepts the harm.

use super::properties::{copies, waiting};
use super::versions::{Siblings, Version};
use super::*;
use common::logs::talk;
use pattern::clients::{Evidence, Rule, Sighting, Testimony};

pub(super) fn give(params: &Quorum, evidence: &Evidence<Quorum>, testimony: &mut Testimony) {
    // An acknowledged write is lost if only older values are left. The properties deny that unless a disk is wiped.
    testimony
        .count("write", Rule::LostWrites(held(evidence)), &["keeps-siblings", "reaches-replicas"])
        .assumes_disks();

    // A read is stale if it misses a write that was acknowledged before it began. A delete writes the value 0.
    let properties = &["reads-see-writes", "sloppy-reads-see-writes", "keeps-siblings"];
    testimony
        .count("read", Rule::StaleValues { tombstone: Some(0) }, properties)
        .allowed_by((params.quorums == Quorums::Sloppy).then_some("quorums=sloppy"));

    // An obstacle explains why the waiting requests cannot succeed.
    if params.quorums == Quorums::Strict && lacks_quorums(params, evidence.cluster) {
        testimony.obstacle = Some("no quorum is reachable");
    }
}

/// Each value on a disk, at a coordinator or in a message. `None` stands for the initial state of a key.
fn held(evidence: &Evidence<Quorum>) -> Vec<(Key, Option<u32>)> {
    let keys = || (b'a'..=b'z').map(Key);
    let mut held = collect(keys().map(|key| (key, None)));
    let mut add = |key: Key, versions: &Siblings| {
        held.extend(versions.0.iter().map(|version| (key, Some(version.value))));
    };
    keys().for_each(|key| add(key, &copies(evidence.cluster, key)));
    for message in &evidence.in_flight {
        match message {
            Message::Store(copy) | Message::Hint(copy) => add(copy.key, &copy.versions),
            // This message does not name its key, so it counts for all.
            Message::Found(.., versions) => keys().for_each(|key| add(key, versions)),
            _ => {}
        }
    }

    // Without its tombstone, a delete looks like a loss.
    held.retain(|(key, _)| evidence.audit.deletes.purged(*key).is_none());
    held
}

/// What the observer learns when a version meets a node's own: which value outranks which, or else that it is held.
pub(super) fn arrival(params: &Quorum, key: Key, own: &Siblings, new: &Version) -> Vec<Sighting> {
    let mut sightings = Vec::new();
    for old in own.0.iter().filter(|old| old.value != new.value) {
        if old.replaces(new, params) {
            sightings.push(Sighting::Outranked { key, loser: new.value, winner: old.value });
        } else if new.replaces(old, params) {
            sightings.push(Sighting::Outranked { key, loser: old.value, winner: new.value });
        }
    }
    if sightings.is_empty() && own.0.iter().all(|old| old.value != new.value) {
        sightings.push(Sighting::Held(key, new.value));
    }
    sightings
}

/// Whether requests wait, and none of them can reach enough replicas.
fn lacks_quorums(params: &Quorum, cluster: &Cluster) -> bool {
    let blocked = collect(cluster.ids().filter_map(|id| {
        let op = &waiting(cluster, id)?.op;
        let is_short = usize::from(reachable(params, cluster, id, op.key())) < params.quorum(op);
        Some(is_short && !cluster.is_paused(id))
    }));
    !blocked.is_empty() && blocked.iter().all(|is_blocked| *is_blocked)
}

/// How many replicas of a key a client reaches through the best coordinator.
pub(super) fn reachable(params: &Quorum, cluster: &Cluster, client: NodeId, key: Key) -> u16 {
    let works = |from, to| talk(cluster, from, to);
    let coordinators = params.ring(key).filter(|id| works(client, *id));
    let reached = coordinators.map(|from| params.owners(key).filter(|to| works(from, *to)).count());
    reached.max().unwrap_or_default() as u16
}
