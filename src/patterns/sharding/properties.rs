//! The properties of sharding: each key has one owner, no key is lost while it moves, answers are
//! linearizable, and scans are complete; moves and requests end. A known limitation of some
//! strategies is that keys move between shards that do not change.

use super::map::{Epoch, KeyId, KeySet, Owned, ShardId, letter, moved, names, set, words};
use super::message::Op;
use super::{MAX_SHARDS, Node, Sharding, THE_CONTROLLER, controller};
use check::online::registers;
use kernel::ids::RecordId;
use kernel::table::Table;
use kernel::verdicts::Suspicion;
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, Sharding>;

properties! {
    pub const ALL: [Property<Sharding>];

    /// No two shards serve the same key
    "one-owner" from "Chang et al. 2006, Bigtable, 5.2: each tablet is assigned to one server at a time":
        always(one_owner);

    /// Every key is on a disk at every moment
    "no-key-lost" from "MIT 6.5840, Lab 5: a shard is kept until its new owner has it":
        always(no_key_lost);

    /// The answers to clients are linearizable, key by key
    "linearizable" from "Herlihy and Wing 1990; MIT 6.5840, Lab 5": history(registers);

    /// A scan sees every key once
    "whole-scan" from "The parts of a scan belong to one epoch, in which no key is moving":
        always(whole_scan);

    /// Every change of the map comes to its end
    "moves-end" from "MIT 6.5840, Lab 5": eventually(moving, move_awaited, within);

    /// Every request is answered
    "requests-answered" from "MIT 6.5840, Lab 5": eventually(open, answer_awaited, within);

    /// Keys move only to or from the shard that comes or goes
    "few-keys-move" from "Karger et al. 1997, 4: monotonicity":
        always(few_keys_move),
        limitation "The ring, ranges and directories have this property. Hash modulo N moves almost every key when N changes, and jump hash moves some if a shard other than the last one is removed.";
}

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// The keys that each shard serves, since a record.
    serving: [(KeySet, Option<RecordId>); MAX_SHARDS],
    /// The keys on each shard's disk.
    holding: [KeySet; MAX_SHARDS],
    /// Whether all keys were on disks once. At the start, shards boot one after the other.
    complete: bool,
    /// The number of each client's last scan.
    scans: Table<NodeId, u32>,
    /// The epoch last seen at the controller, its members and their keys.
    map: (Epoch, Vec<ShardId>, Owned),
}

fn all(it: &Sharding) -> KeySet {
    KeySet::MAX >> (KeySet::BITS - u32::from(it.keys))
}

/// After events of a shard: no other shard serves the same keys.
fn one_owner(it: &Sharding, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Node::Shard(shard)) = cluster.node(id) else { return Ok(()) };
    let place = usize::from(shard.id);
    let serving = shard.serving(it, cluster.disk(id));
    if serving != audit.serving[place].0 {
        audit.serving[place] = (serving, Some(cluster.record));
    }
    for other in (0..it.all_shards()).filter(|other| *other != shard.id) {
        let (served, since) = audit.serving[usize::from(other)];
        let both = serving & served;
        // A crashed shard serves nothing.
        if both != 0 && cluster.node(it.shard_node(other)).is_some() {
            let (name, rival) = (cluster.name(id), cluster.name(it.shard_node(other)));
            let key = letter(both.trailing_zeros() as KeyId);
            let why = format!("{name} and {rival} both answer for {key}");
            let last = audit.serving[place].1.unwrap_or(cluster.record);
            return Err(Suspicion::of(why, since, last));
        }
    }
    Ok(())
}

/// After events of a shard: keys that it no longer has are on another shard's disk.
fn no_key_lost(it: &Sharding, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Node::Shard(shard)) = cluster.node(id) else { return Ok(()) };
    let held = cluster.disk(id).keys();
    audit.holding[usize::from(shard.id)] = held;
    let missing = all(it) & !audit.holding.iter().fold(0, |all, keys| all | keys);
    audit.complete |= missing == 0;
    cluster.refute((missing != 0 && audit.complete).then_some(missing), |missing| {
        let (name, keys) = (cluster.name(id), words(missing));
        format!("{name} has deleted {keys}, and no other shard has it on disk")
    })
}

/// After events of a client: an answered scan has each key exactly once.
fn whole_scan(it: &Sharding, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Node::Client(client)) = cluster.node(id) else { return Ok(()) };
    let Some((serial, keys)) = &client.scanned else { return Ok(()) };
    if audit.scans.insert(id, *serial) == Some(*serial) {
        return Ok(());
    }
    let missing = all(it) & !set(keys.iter().copied());
    let twice = set(keys.windows(2).filter(|pair| pair[0] == pair[1]).map(|pair| pair[0]));
    let (verb, keys, how) =
        if missing == 0 { ("has", twice, " twice") } else { ("misses", missing, "") };
    cluster.refute((keys != 0).then_some(keys), |keys| {
        format!("the scan of {} {verb} {}{how}", cluster.name(id), words(keys))
    })
}

/// After events of the controller: a new map moves no key between two shards that stay.
fn few_keys_move(it: &Sharding, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let map = &cluster.disk(id).map;
    if id != THE_CONTROLLER || cluster.node(id).is_none() || map.epoch == audit.map.0 {
        return Ok(());
    }
    let now = (map.epoch, map.members.clone(), map.owned(it));
    let (_, members, before) = std::mem::replace(&mut audit.map, now);
    let (_, later, after) = &audit.map;
    let stays = |shard| members.contains(&shard) && later.contains(&shard);
    let moved = moved(&before, after);
    let others = (0..MAX_SHARDS).filter(|shard| !stays(*shard as ShardId));
    let astray = others.fold(moved, |keys, shard| keys & !before[shard] & !after[shard]);
    let (count, astray) = (moved.count_ones(), astray.count_ones());
    // If the members are the same, the move was requested.
    cluster.refute((astray > 0 && members != *later).then_some(astray), |astray| {
        let of = it.keys;
        format!("{count} of {of} keys move, {astray} of them between shards that stay")
    })
}

/// Time for announcements, transfers and requests to get through once more after long repetitions.
fn within(it: &Sharding) -> Span {
    secs(1) + (it.resend + it.request_timeout) * 5
}

/// Whether the controller has something left to change, or is down.
fn moving(it: &Sharding, _: &Audit, cluster: &Cluster) -> Option<()> {
    let settled = match cluster.node(THE_CONTROLLER) {
        Some(Node::Controller(node)) => {
            let changes = &cluster.disk(THE_CONTROLLER).changes;
            node.state(it) == controller::State::Settled && changes.is_empty()
        }
        Some(Node::Router(_) | Node::Shard(_) | Node::Client(_)) | None => false,
    };
    (!settled).then_some(())
}

fn move_awaited(it: &Sharding, cluster: &Cluster, (): ()) -> String {
    let Some(Node::Controller(node)) = cluster.node(THE_CONTROLLER) else {
        return "the controller is down".into();
    };
    let open = (0..it.all_shards()).filter(|shard| !node.settled.contains(shard));
    let names = names(&gathered(open));
    let epoch = cluster.disk(THE_CONTROLLER).map.epoch;
    format!("of epoch {epoch} the controller has not heard that {names} gave and got all keys")
}

/// What a client waits for that counts.
fn open(_: &Sharding, _: &Audit, cluster: &Cluster) -> Option<(NodeId, Op)> {
    cluster.ids().find_map(|id| {
        let Some(Node::Client(client)) = cluster.node(id) else { return None };
        let waiting = client.requests.waiting()?;
        cluster.counts(waiting.op?).then_some((id, waiting.request.op))
    })
}

fn answer_awaited(_: &Sharding, cluster: &Cluster, (id, op): (NodeId, Op)) -> String {
    format!("{} waits for {op}", cluster.name(id))
}
