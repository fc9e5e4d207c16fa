//! When a replica may drop a tombstone.
//!
//! Without the safeguard, it does so once the tombstone is older than the grace period. With it, the period
//! consists of rounds in which every node confirms that it holds nothing that the tombstone replaces. A round
//! that misses a node starts the period again, so the period outlasts every outage.

use super::Context;
use super::options::Maintenance;
use super::replica::Replica;
use super::testimony;
use super::versions::{Siblings, Version};
use common::quorum::NodeSet;
use kernel::history::Key;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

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
    complete: u8,
    /// The nodes that have confirmed the current round.
    confirmed: NodeSet,
}

impl Grace {
    pub(super) fn confirm(&mut self, from: NodeId, round: u32, key: Key, tombstone: &Version) {
        let period = self.periods.iter_mut().find(|it| it.key == key && it.tombstone == *tombstone);
        if let Some(period) = period.filter(|_| round == self.round) {
            period.confirmed.insert(from);
        }
    }
}

/// Drops the tombstones whose grace period is over, and begins the next round for the others.
pub(super) fn compact(replica: &mut Replica, ctx: &mut Context) {
    let outlasts_outages = ctx.cx.options().outlasts_outages;
    let before = std::mem::take(&mut replica.grace.periods);
    let round = ctx.cx.rng().below(1 << 32) as u32;
    replica.grace.round = round;
    for (key, tombstone) in tombstones(&ctx.disk.versions) {
        let last = before.iter().find(|it| it.key == key && it.tombstone == tombstone);
        let last = last.filter(|it| it.confirmed.len() == ctx.rules.nodes);
        let complete = last.map_or(0, |it| it.complete + 1);
        if complete == ROUNDS || !outlasts_outages && has_expired(ctx, &tombstone) {
            remove(&mut ctx.disk.versions, key, &tombstone);
            ctx.cx.note(format_args!("drops the tombstone of {key}"));
        } else if outlasts_outages {
            let is_first = complete == 0;
            clear(replica, ctx, key, &tombstone, is_first);
            for node in ctx.cx.peers() {
                let tombstone = tombstone.clone();
                ctx.cx.send_added(node, Maintenance::Tombstone { round, key, tombstone, is_first });
            }
            let confirmed = NodeSet::of(ctx.cx.me());
            replica.grace.periods.push(Period { key, tombstone, complete, confirmed });
        }
    }
    for (hint, tombstone) in tombstones(&ctx.disk.hints) {
        if !outlasts_outages && has_expired(ctx, &tombstone) {
            remove(&mut ctx.disk.hints, hint, &tombstone);
        }
    }
}

/// Gets rid of everything that a tombstone replaces. Only the first round stores it where it replaces nothing:
/// later, the node may already have dropped it.
pub(super) fn clear(
    replica: &mut Replica,
    ctx: &mut Context,
    key: Key,
    tombstone: &Version,
    is_first: bool,
) {
    let rules = ctx.rules;
    if rules.owns(ctx.cx.me(), key) && (is_first || !is_spent(ctx, key, tombstone)) {
        let stored = ctx.disk.versions.get_or_insert_with(key, Siblings::default);
        testimony::store(rules, ctx.cx, stored, key, tombstone);
    }
    for owner in rules.owners(key) {
        let hint = ctx.disk.hints.get_mut(&(owner, key));
        if let Some(hint) = hint.filter(|it| it.has_older(tombstone, rules)) {
            testimony::store(rules, ctx.cx, hint, key, tombstone);
        }
    }
    // A request that has outlived a whole round is stalled, and its client retries it.
    if !is_first {
        replica.requests.retain(|it| !it.carries_older(key, tombstone, rules));
    }
}

/// Whether this is a tombstone that has nothing to replace here, and that the node may have dropped before.
/// Storing it again would pass it back and forth between replicas forever.
pub(super) fn is_spent(ctx: &Context, key: Key, version: &Version) -> bool {
    let options = ctx.cx.options();
    version.is_tombstone
        && options.gc_grace > Duration::ZERO
        && (options.outlasts_outages || has_expired(ctx, version))
        && !ctx.disk.versions.get(&key).is_some_and(|it| it.has_older(version, ctx.rules))
}

fn has_expired(ctx: &Context, tombstone: &Version) -> bool {
    ctx.cx.now() >= tombstone.at + ctx.cx.options().gc_grace
}

fn tombstones<K: Copy + Ord>(stored: &VecMap<K, Siblings>) -> Vec<(K, Version)> {
    collect(stored.iter().flat_map(|(key, versions)| {
        versions.0.iter().filter(|it| it.is_tombstone).map(|it| (*key, it.clone()))
    }))
}

fn remove<K: Copy + Ord>(stored: &mut VecMap<K, Siblings>, key: K, tombstone: &Version) {
    if let Some(versions) = stored.get_mut(&key) {
        versions.0.retain(|it| it != tombstone);
    }
    stored.retain(|_, versions| !versions.0.is_empty());
}
