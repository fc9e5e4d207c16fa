//! When a replica may drop a tombstone. If it does so while any node still has the deleted value, that comes back.
//!
//! Without the safeguard `outlasts_outages`, it does so once the tombstone is older than the grace period. With it, the
//! period consists of rounds in which every node confirms that it holds nothing that the tombstone replaces. A round
//! that misses a node starts the period again, so the period outlasts every outage.

use super::replica::store;
use super::*;
use std::marker::Copy;

/// The number of rounds in a grace period.
pub(super) const ROUNDS: u8 = 4;

/// The grace periods of a replica's tombstones. After a crash they start again.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Grace {
    /// The number of the current round. It is random, so that it is not reused after a crash.
    round: u32,
    periods: Vec<Period>,
}

#[derive(Clone, Debug, Hash)]
struct Period {
    key: Key,
    tombstone: Version,
    /// How many rounds in a row all nodes have confirmed.
    complete_rounds: u8,
    /// The nodes that have confirmed the current round.
    confirmed: NodeSet,
}

impl Grace {
    pub(super) fn on_cleared(&mut self, from: NodeId, round: u32, key: Key, tombstone: &Version) {
        if round == self.round
            && let Some(period) =
                self.periods.iter_mut().find(|period| period.is_for(key, tombstone))
        {
            period.confirmed.insert(from);
        }
    }
}

impl Period {
    fn is_for(&self, key: Key, tombstone: &Version) -> bool {
        self.key == key && self.tombstone == *tombstone
    }
}

impl Replica {
    /// Drops the tombstones whose grace period is over, and begins the next round for the others.
    pub(super) fn compact(&mut self, cx: &mut Context) {
        let outlasts_outages = cx.params().outlasts_outages;
        let previous = std::mem::take(&mut self.grace.periods);
        let round = cx.rng().below(1 << u32::BITS) as u32;
        self.grace.round = round;

        for (key, tombstone) in tombstones(&cx.disk.versions) {
            let last = previous.iter().find(|period| period.is_for(key, &tombstone));
            let confirmed_by_all = last.filter(|last| last.confirmed.len() == cx.params().nodes);
            let complete_rounds = confirmed_by_all.map_or(0, |last| last.complete_rounds + 1);
            if complete_rounds == ROUNDS || (!outlasts_outages && has_expired(&tombstone, cx)) {
                remove(&mut cx.disk.versions, key, &tombstone);
                cx.note(format_args!("drops the tombstone of {key}"));
            } else if outlasts_outages {
                // All nodes are asked, because any of them may hold the value in a hint or a request.
                let is_first = complete_rounds == 0;
                self.clear(key, &tombstone, is_first, cx);
                let message =
                    Message::Tombstone { round, key, tombstone: tombstone.clone(), is_first };
                cx.peers().for_each(|node| cx.send(node, message.clone()));
                let confirmed = NodeSet::of(cx.me());
                self.grace.periods.push(Period { key, tombstone, complete_rounds, confirmed });
            }
        }

        // Without the safeguard `outlasts_outages`, a tombstone also expires while it waits as a hint.
        for (hint, tombstone) in tombstones(&cx.disk.hints) {
            if !outlasts_outages && has_expired(&tombstone, cx) {
                remove(&mut cx.disk.hints, hint, &tombstone);
            }
        }
    }

    /// Gets rid of everything that a tombstone replaces: in this node's data, its hints and its requests.
    pub(super) fn clear(&mut self, key: Key, tombstone: &Version, first: bool, cx: &mut Context) {
        let params = cx.params();
        // Only the first round stores a tombstone that replaces nothing. Later, this node may have dropped it already.
        if params.owns(cx.me(), key) && (first || !is_spent(key, tombstone, cx)) {
            store(cx.me(), key, tombstone, cx);
        }
        for owner in params.owners(key) {
            let hint = cx.disk.hints.get(&(owner, key));
            if hint.is_some_and(|hint| hint.has_older(tombstone, params)) {
                store(owner, key, tombstone, cx);
            }
        }
        // A request that has outlived a whole round is stalled, and its client retries it.
        if !first {
            self.requests.retain(|request| {
                request.op.key() != key || !request.carried().has_older(tombstone, params)
            });
        }
    }
}

/// Whether this is a tombstone that has nothing to replace here, and that the node may have dropped before.
/// Storing it again would pass it back and forth between replicas forever.
pub(super) fn is_spent(key: Key, version: &Version, cx: &Context) -> bool {
    let params = cx.params();
    version.is_tombstone
        && params.gc_grace > Duration::ZERO
        && (params.outlasts_outages || has_expired(version, cx))
        && !cx.disk.versions.get(&key).is_some_and(|own| own.has_older(version, cx.params()))
}

fn has_expired(tombstone: &Version, cx: &Context) -> bool {
    cx.now() >= tombstone.at + cx.params().gc_grace
}

fn tombstones<K: Copy + Ord>(stored: &VecMap<K, Siblings>) -> Vec<(K, Version)> {
    collect(stored.iter().flat_map(|(key, versions)| {
        let tombstones = versions.0.iter().filter(|version| version.is_tombstone);
        tombstones.map(|tombstone| (*key, tombstone.clone()))
    }))
}

fn remove<K: Copy + Ord>(stored: &mut VecMap<K, Siblings>, key: K, tombstone: &Version) {
    if let Some(versions) = stored.get_mut(&key) {
        versions.0.retain(|version| version != tombstone);
    }
    stored.retain(|_, versions| !versions.0.is_empty());
}
