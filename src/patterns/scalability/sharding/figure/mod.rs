//! The figure of sharding: where each key is stored, with the keys marked that the last change has moved, or that are
//! lost or served twice. Bars show the load, and how many keys each strategy would have moved.
//!
//! [`Placement`] remembers the run. A [`Scene`] is one moment of it, from which the [`drawing`] and the [`caption`]
//! are made. In a text such as `long|short`, the first alternative that fits is drawn.
//! A [`KeySet`] has a bit for each key, so `a & b` is an intersection, `a & !b` a difference, and 0 the empty set.

mod caption;
mod drawing;

use super::map::{self, Change, KeyId, KeySet, Map, Owned, ShardId};
use super::map::{contains, each, letter, moved, name, names, owner};
use super::message::{Message, Op, Request};
use super::properties::Layout;
use super::{Cluster, Node, Sharding, Strategy, THE_CONTROLLER};
use common::placement::{position, successor};
use common::steps::{named, obstacle};
use kernel::order::by_key;
use kernel::vec_map::VecMap;
use pattern::figure::ledger::marked;
use pattern::figure::ring::{Bar, Key, Owner, Ring, VirtualNode};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The load is measured over this many of the latest requests, once there are half as many.
const LOAD_WINDOW: usize = 32;
/// A hot shard serves more than this percentage of the requests, and more than twice its share.
const HOT_PERCENT: u32 = 60;
/// Moves of single keys that follow each other within this time are shown as one change.
const TOGETHER: Duration = ms(500);

#[derive(Clone, Default)]
pub(super) struct Placement {
    /// The controller's map before the last change, and after it.
    old_map: Map,
    map: Map,
    changed_at: Time,
    /// The keys that have been on a disk.
    created: KeySet,
    /// The shards that served the latest requests.
    served: Vec<ShardId>,
    /// The serial number of each client's last executed put, and the value of each key.
    serials: VecMap<NodeId, u32>,
    values: VecMap<KeyId, u32>,
    overwritten: Option<Overwrite>,
    /// The last redirect since the map changed.
    redirect: Option<Redirect>,
}

/// A retried put was executed again, and has replaced a newer value.
#[derive(Clone, Copy)]
struct Overwrite {
    key: KeyId,
    retried: u32,
    newer: u32,
}

/// A shard has sent a request back to a router with a stale map.
#[derive(Clone, Copy)]
struct Redirect {
    shard: NodeId,
    router: NodeId,
    op: Op,
}

impl Illustrator<Sharding> for Placement {
    fn observe(&mut self, params: &Sharding, cluster: &Cluster, step: &Step<Sharding>) {
        let disk = cluster.disk(step.node);
        if step.node == THE_CONTROLLER && disk.map.epoch != self.map.epoch && disk.map.epoch > 0 {
            self.observe_map(params, &disk.map, cluster.now);
        }
        // Keys first appear on disks at the start, which is a step without an event.
        if step.event.is_none() {
            self.created |= disk.keys();
        }

        let Some(Node::Shard(shard)) = cluster.node(step.node) else { return };
        for (router, message) in step.sent() {
            if let Message::WrongShard(Request { op, .. }, _) = *message {
                self.redirect = Some(Redirect { shard: step.node, router, op });
            } else if let Message::Response(..) = message {
                self.served.push(shard.id);
                self.served.drain(..self.served.len().saturating_sub(LOAD_WINDOW));
                if let Some((_, Message::Request(request))) = step.received()
                    && let Op::Put(key, value) = request.op
                    && disk.items.get(&key).is_some_and(|item| item.value == Some(value))
                {
                    self.observe_put(request, key, value);
                }
            }
        }
    }

    fn figure(&self, params: &Sharding, cluster: &Cluster) -> Figure {
        let scene = Scene::new(self, params, cluster);
        let title = match params.strategy {
            Strategy::Ring => "Hash ring",
            Strategy::Modulo => "Keys by hash mod N",
            Strategy::Jump => "Keys by jump hash",
            Strategy::Range => "Keys by range",
            Strategy::Directory => "Keys by directory",
        };
        let owner =
            |shard| Owner { node: params.shard_node(shard), label: name(shard), hue: hue(shard) };
        let owners = collect(scene.shards().map(owner));
        let (result, caption) = scene.conclusion();
        let ring =
            Ring { owners, points: scene.points(), keys: scene.keys(), bars: scene.bars(), result };
        Figure::new(title, Content::Ring(ring), caption).with_cause(scene.cause())
    }
}

impl Placement {
    /// Takes the controller's new map. A quick series of moves of single keys keeps the `old_map` of its first move.
    fn observe_map(&mut self, params: &Sharding, map: &Map, now: Time) {
        let last = std::mem::replace(&mut self.map, map.clone());
        let is_series = self.old_map.members == last.members && last.members == map.members;
        if last.epoch == 0 {
            self.old_map = Map::first(params);
        } else if !is_series || now >= self.changed_at + TOGETHER {
            self.old_map = last;
        }
        self.changed_at = now;
        self.redirect = None;
    }

    /// An overwrite is shown until a new put of the same key replaces it.
    fn observe_put(&mut self, request: &Request, key: KeyId, value: u32) {
        let is_retry = self.serials.insert(request.client, request.serial) == Some(request.serial);
        let previous = self.values.insert(key, value);
        if !is_retry {
            self.overwritten.take_if(|overwrite| overwrite.key == key);
        } else if let Some(newer) = previous.filter(|previous| *previous != value) {
            self.overwritten = Some(Overwrite { key, retried: value, newer });
        }
    }

    /// The last change, if a shard has joined or left.
    fn change(&self) -> Option<Change> {
        let only_in = |map: &Map, other: &Map| {
            map.members.iter().copied().find(|shard| !other.members.contains(shard))
        };
        let added = only_in(&self.map, &self.old_map).map(Change::Add);
        added.or(only_in(&self.old_map, &self.map).map(Change::Remove))
    }

    fn knows_load(&self) -> bool {
        self.served.len() >= LOAD_WINDOW / 2
    }

    /// A shard's percentage of the latest requests.
    fn load(&self, shard: ShardId) -> u32 {
        let count = self.served.iter().filter(|other| **other == shard).count();
        (count * 100 / self.served.len().max(1)) as u32
    }

    fn hot_shard(&self) -> Option<ShardId> {
        let twice_its_share = 200 / self.map.members.len().max(1) as u32;
        let is_hot = |shard: &ShardId| self.load(*shard) > twice_its_share.max(HOT_PERCENT);
        if self.knows_load() { self.served.iter().copied().find(is_hot) } else { None }
    }
}

/// The cluster at one moment, with the keys that stand out.
struct Scene<'a> {
    run: &'a Placement,
    params: &'a Sharding,
    cluster: &'a Cluster<'a>,
    /// The keys of each shard before the last change, and after it.
    before: Owned,
    after: Owned,
    moved: KeySet,
    /// Moved between two shards that stayed.
    needless: KeySet,
    /// Still on the disk of their previous owner.
    leaving: KeySet,
    served_twice: KeySet,
    lost: KeySet,
}

impl<'a> Scene<'a> {
    fn new(run: &'a Placement, params: &'a Sharding, cluster: &'a Cluster<'a>) -> Scene<'a> {
        let [old, new] = [&run.old_map, &run.map].map(|map| Layout::of(map, params));
        let (before, after) = (old.owned, new.owned);
        let moved = moved(&before, &after);
        let needless = old.needless_moves(&new);

        let (mut stored, mut leaving, mut served, mut served_twice) = (0, 0, 0, 0);
        for shard in 0..params.all_shards() {
            let disk = cluster.disk(params.shard_node(shard));
            stored |= disk.keys();
            leaving |= disk.keys() & moved & !after[usize::from(shard)];
            if let Some(Node::Shard(node)) = cluster.node(params.shard_node(shard)) {
                served_twice |= served & node.serving(params, disk);
                served |= node.serving(params, disk);
            }
        }
        let lost = run.created & !stored;
        Scene { run, params, cluster, before, after, moved, needless, leaving, served_twice, lost }
    }

    fn shards(&self) -> std::ops::Range<ShardId> {
        0..self.params.all_shards()
    }

    fn stored_at(&self, shard: ShardId) -> KeySet {
        self.cluster.disk(self.params.shard_node(shard)).keys()
    }
}

fn hue(shard: ShardId) -> Hue {
    Hue::Series(shard.into())
}
