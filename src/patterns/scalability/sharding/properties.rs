//! What sharding guarantees: each key has one owner, no key is lost while it moves, operations are linearizable, scans
//! are complete, and moves and requests end. Only some strategies keep keys from moving between shards that stay.
//! `always` runs a check after every event. `each` lists what is `outstanding`, which must end `within` a time that
//! the `backlog` extends. `exercised_when` says when a check was put to the test. A [`KeySet`] has a bit for each
//! key, so `a & b` is an intersection, `a & !b` a difference, and 0 the empty set.

use super::map::{Epoch, KeyId, KeySet, MAX_SHARDS, Map, Owned, ShardId, each, letter, moved, set};
use super::message::Request;
use super::{Cluster, Node, Sharding, THE_CONTROLLER};
use check::online::registers;
use kernel::vec_map::VecMap;
use kernel::verdicts::CheckFailure;
use pattern::prelude::*;

properties! {
    pub const ALL: [Property<Sharding>];

    /// Single ownership: no two shards serve the same key
    "one-owner" from "Chang et al. 2006, Bigtable, 5.2: each tablet is assigned to one server at a time":
        always(one_owner).exercised_when(has_moved).until_then(NO_MOVE);

    /// Durability: no key ever disappears from all disks
    "no-key-lost" from "MIT 6.5840, Lab 5: a shard is kept until its new owner has it":
        always(no_key_lost).exercised_when(has_moved).until_then(NO_MOVE).after_crashes();

    /// Linearizability: clients see each key as if there were one copy
    "linearizable" from "Herlihy and Wing 1990; MIT 6.5840, Lab 5": history(registers);

    /// A scan sees every key once
    "whole-scan" from "The parts of a scan belong to one epoch, in which no key is moving":
        always(whole_scan).exercised_when(|_, audit, _, _| !audit.scans.is_empty()).until_then("no scan has returned");

    /// After every change of the map, each shard has exactly its keys
    "moves-end" from "MIT 6.5840, Lab 5":
        each(outstanding: open_epoch, sentence: move_awaited, within: move_time, backlog: move_retries);

    /// Every request gets a response
    "requests-answered" from "MIT 6.5840, Lab 5":
        each(outstanding: open_requests, sentence: response_awaited, within: request_time, backlog: request_retries);

    /// Monotonicity: keys move only to or from the shard that joins or leaves
    "few-keys-move" from "Karger et al. 1997, 4: monotonicity":
        always(few_keys_move)
        .exercised_when(|params, audit, _, _| {
            audit.layout.epoch > 1 && !audit.layout.members.iter().copied().eq(0..params.shards)
        })
        .until_then("no shard has joined or left"),
        limitation "hash modulo N and jump hash place keys by the number and order of the shards, so a change also moves keys between shards that stay";
}

const NO_MOVE: &str = "no key has moved to another shard";

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    serving: [Serving; MAX_SHARDS],
    /// The keys on each shard's disk.
    holding: [KeySet; MAX_SHARDS],
    /// The keys that have been on a disk. At the start, shards boot one after the other.
    created: KeySet,
    /// Whether a shard has stored a key that was on a disk before.
    has_moved: bool,
    /// The serial number of each client's last checked scan.
    scans: VecMap<NodeId, u32>,
    /// The last map that was seen at the controller.
    layout: Layout,
}

/// The keys that a shard serves, and the record since which it has served exactly those.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct Serving {
    keys: KeySet,
    since: Option<RecordId>,
}

/// A map, with the keys of each shard as the controller computes them.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Layout {
    epoch: Epoch,
    members: Vec<ShardId>,
    pub(super) owned: Owned,
}

impl Layout {
    pub(super) fn of(map: &Map, params: &Sharding) -> Layout {
        let owned = map.owned(params);
        Layout { epoch: map.epoch, members: map.members.clone(), owned }
    }

    /// The keys that move between two shards that stay. If no shard joins or leaves, the moves were requested.
    pub(super) fn needless_moves(&self, next: &Layout) -> KeySet {
        if self.members == next.members {
            return 0;
        }
        let stays = |shard: &ShardId| self.members.contains(shard) && next.members.contains(shard);
        let changed = (0..MAX_SHARDS as ShardId).filter(|shard| !stays(shard)).map(usize::from);
        let needed = changed.fold(0, |keys, shard| keys | self.owned[shard] | next.owned[shard]);
        moved(&self.owned, &next.owned) & !needed
    }
}

fn has_moved(_: &Sharding, audit: &Audit, _: &Cluster, _: NodeId) -> bool {
    audit.has_moved
}

/// After events of a shard: no other shard serves the same keys.
fn one_owner(params: &Sharding, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Node::Shard(shard)) = cluster.node(id) else { return Ok(()) };
    let keys = shard.serving(params, cluster.disk(id));
    let own = &mut audit.serving[usize::from(shard.id)];
    if keys != own.keys {
        *own = Serving { keys, since: Some(cluster.record) };
    }
    let since = own.since.unwrap_or(cluster.record);

    for (other, serving) in (0..params.all_shards()).zip(audit.serving) {
        // A crashed shard serves nothing.
        let other = params.shard_node(other);
        if other != id
            && cluster.node(other).is_some()
            && let Some(key) = each(keys & serving.keys).next().map(letter)
        {
            let (name, rival) = (cluster.name(id), cluster.name(other));
            let reason = format!("{name} and {rival} both serve key {key}");
            return Err(CheckFailure::of(reason, serving.since, since));
        }
    }
    Ok(())
}

/// After events of a shard, and when it crashes: keys that it no longer has are on another shard's disk.
fn no_key_lost(params: &Sharding, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(shard) = (0..params.all_shards()).position(|shard| params.shard_node(shard) == id)
    else {
        return Ok(());
    };
    let held = cluster.disk(id).keys();
    let held_before = std::mem::replace(&mut audit.holding[shard], held);
    let gained = held & !held_before;
    // In the first epoch, shards only create their keys.
    let gained_existing_key = gained & audit.created != 0;
    audit.has_moved |= gained_existing_key && cluster.disk(id).map.epoch > 1;
    audit.created |= held;

    let on_any_disk = audit.holding.iter().fold(0, |all, keys| all | keys);
    let missing = audit.created & !on_any_disk;
    if missing == 0 {
        return Ok(());
    }
    let (name, keys) = (cluster.name(id), key_list(missing));
    cluster.violation(format!(
        "lost data: {name} has dropped {keys}, which no other shard has on disk"
    ))
}

/// After events of a client: a completed scan has each key exactly once.
fn whole_scan(params: &Sharding, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Node::Client(client)) = cluster.node(id) else { return Ok(()) };
    let Some((serial, keys)) = &client.last_scan else { return Ok(()) };
    if audit.scans.insert(id, *serial) == Some(*serial) {
        return Ok(());
    }
    let missing = set(0..params.keys as KeyId) & !set(keys.iter().copied());
    let twice = set(keys.windows(2).filter(|pair| pair[0] == pair[1]).map(|pair| pair[0]));
    let (verb, keys, how) = match (missing, twice) {
        (0, 0) => return Ok(()),
        (0, _) => ("has", twice, " twice"),
        _ => ("misses", missing, ""),
    };
    cluster.violation(format!("the scan of {} {verb} {}{how}", cluster.name(id), key_list(keys)))
}

/// Keys in a sentence: `key a`, `keys a, c and f`.
fn key_list(keys: KeySet) -> String {
    let names = collect(each(keys).map(|key| letter(key).to_string()));
    let noun = if names.len() == 1 { "key" } else { "keys" };
    format!("{noun} {}", kernel::prose::list_at_most(&names, 4))
}

/// After events of the controller: a new map moves no key between two shards that stay.
fn few_keys_move(params: &Sharding, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let map = &cluster.disk(id).map;
    if id != THE_CONTROLLER || cluster.node(id).is_none() || map.epoch == audit.layout.epoch {
        return Ok(());
    }
    let old = std::mem::replace(&mut audit.layout, Layout::of(map, params));
    let needless = old.needless_moves(&audit.layout).count_ones();

    // A controller that has lost its disk starts again with the first map, which is not a change.
    if needless == 0 || map.epoch < old.epoch {
        return Ok(());
    }
    let count = moved(&old.owned, &audit.layout.owned).count_ones();
    let total = params.keys;
    cluster.blame(id);
    cluster.violation(format!(
        "{count} of {total} keys move, {needless} of them between shards that stay"
    ))
}

/// The epoch of the controller's map, if keys still have to move in it, or further changes wait.
fn open_epoch(params: &Sharding, _: &Audit, cluster: &Cluster) -> Option<Epoch> {
    let disk = cluster.disk(THE_CONTROLLER);
    let is_moving = || disk.map.epoch > 1 && !unsettled(params, cluster).is_empty();
    (!disk.changes.is_empty() || is_moving()).then_some(disk.map.epoch)
}

/// The shards that do not have exactly their keys; if there are none, those that have not told the controller.
fn unsettled(params: &Sharding, cluster: &Cluster) -> Vec<ShardId> {
    let owned = cluster.disk(THE_CONTROLLER).map.owned(params);
    let is_wrong = |shard: &ShardId| {
        cluster.disk(params.shard_node(*shard)).keys() != owned[usize::from(*shard)]
    };
    let wrong = collect((0..params.all_shards()).filter(is_wrong));
    match cluster.node(THE_CONTROLLER) {
        Some(Node::Controller(node)) if wrong.is_empty() => {
            collect((0..params.all_shards()).filter(|shard| !node.settled.contains(shard)))
        }
        _ => wrong,
    }
}

fn move_awaited(params: &Sharding, cluster: &Cluster, epoch: Epoch) -> String {
    let shards = unsettled(params, cluster);
    if shards.is_empty() {
        let controller = cluster.name(THE_CONTROLLER);
        return format!("{controller} has not begun the change after epoch {epoch}");
    }
    let names = shards.into_iter().map(|shard| cluster.name(params.shard_node(shard)));
    format!("the move of epoch {epoch} waits for {}", join(names, ", "))
}

/// The announcement, the transfer and the report may each have to be sent again.
fn move_time(params: &Sharding) -> Duration {
    params.resend * 4 + secs(1)
}

/// Under message loss, each of those three exchanges needs an attempt in which both its messages arrive.
fn move_retries(params: &Sharding, cluster: &Cluster) -> Duration {
    params.resend * 3 * cluster.network().retries(2)
}

/// The requests that wait for a response.
fn open_requests(_: &Sharding, _: &Audit, cluster: &Cluster) -> Vec<Request> {
    collect(cluster.ids().filter_map(|id| {
        let Some(Node::Client(client)) = cluster.node(id) else { return None };
        Some(client.requests.waiting()?.request)
    }))
}

fn response_awaited(_: &Sharding, cluster: &Cluster, request: Request) -> String {
    format!("{} waits for the response to {}", cluster.name(request.client), request.op)
}

/// A request may wait for a move and for a new map, and be sent again.
fn request_time(params: &Sharding) -> Duration {
    move_time(params) + params.resend + params.request_timeout * 3
}

/// A scan needs a response from every shard in the same attempt, and may have to wait for every queued change.
fn request_retries(params: &Sharding, cluster: &Cluster) -> Duration {
    let attempts = cluster.network().retries(2 * (params.all_shards() + 1));
    let changes = cluster.disk(THE_CONTROLLER).changes.len() as u64;
    let attempt = params.request_timeout.max(cluster.network().round_trip() * 2);
    let change = move_time(params) + move_retries(params, cluster);
    attempt * attempts + change * changes + move_retries(params, cluster)
}
