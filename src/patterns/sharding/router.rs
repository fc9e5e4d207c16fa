//! A router: sends each request to the shard that owns its key according to the router's map, and
//! collects the parts of scans. Shards tell it when its map is outdated.

use std::fmt::Display;

use super::map::{Epoch, KeyId, Map, Owned, ShardId, Strategy, name, names, owner, words};
use super::message::{Message, Parked, Request};
use super::{Context, Sharding, THE_CONTROLLER, Timer};
use crate::common::placement::{hash, position, ring};
use crate::common::queue::Queue;
use crate::common::unhashed::Unhashed;
use pattern::prelude::*;
use pattern::widget::{RingPoint, RingView, Row, TableView};

states! {
    pub enum State {
        /// Its map does for all requests.
        Routing: Good at (25, 50);
        /// Requests wait for a newer map.
        Refreshing: Trying at (75, 50);
    }
    moves {
        Routing -> Refreshing: "wrong shard";
        Refreshing -> Routing: "map";
    }
}

/// The state of a router, which has no disk.
#[derive(Clone, Debug, Hash)]
pub struct Router {
    /// Its copy of the map.
    map: Map,
    /// The keys of each shard by that map, worked out once for each map.
    owned: Owned,
    /// Requests that wait for a newer map.
    parked: Parked,
    /// The scans that are not complete.
    scans: Vec<Scan>,
    /// The keys of its latest requests.
    latest: Unhashed<Queue<KeyId>>,
}

/// The number of requests by which it tells the load of shards.
const LATEST: usize = 16;

/// A scan, put together from the answers of all members.
#[derive(Clone, Debug, Hash)]
struct Scan {
    request: Request,
    /// The shards that have not answered.
    missing: Vec<ShardId>,
    /// The keys that others have answered with, in order.
    keys: Vec<KeyId>,
}

impl Router {
    /// Starts with the map that it was set up with, and asks for the one in force.
    pub(super) fn boot(ctx: &mut Context) -> Router {
        let map = Map::first(ctx.rules);
        let owned = map.owned_at(ctx.rules, ctx.cx.me());
        refresh(ctx);
        Router {
            map,
            owned,
            parked: Parked::default(),
            scans: Vec::new(),
            latest: Unhashed::default(),
        }
    }

    pub(super) fn state(&self) -> State {
        if self.parked.is_empty() { State::Routing } else { State::Refreshing }
    }

    /// Sends a request where it belongs by this router's map.
    pub(super) fn route(&mut self, ctx: &mut Context, request: Request) {
        let request = Request { epoch: self.map.epoch, ..request };
        let Some(key) = request.op.key() else { return self.scatter(ctx, request) };
        if let Some(owner) = owner(&self.owned, key) {
            ctx.cx.send(ctx.rules.shard_node(owner), Message::Request(request));
            self.latest.0.push(key);
            if self.latest.0.len() > LATEST {
                self.latest.0.pop();
            }
        }
    }

    /// Asks all members for their parts of a scan. A repeated scan starts again.
    fn scatter(&mut self, ctx: &mut Context, request: Request) {
        if let Some(index) = self.scans.iter().position(|it| it.request.client == request.client) {
            self.scans.remove(index);
        }
        for shard in &self.map.members {
            ctx.cx.send(ctx.rules.shard_node(*shard), Message::Gather(request));
        }
        self.scans.push(Scan { request, missing: self.map.members.clone(), keys: Vec::new() });
    }

    /// A part of a scan arrives. The scan takes as long as the last of them.
    pub(super) fn on_gathered(
        &mut self,
        ctx: &mut Context,
        from: NodeId,
        request: Request,
        keys: &[KeyId],
    ) {
        let Some(index) = self.scans.iter().position(|scan| scan.request == request) else {
            // It belongs to a scan that has ended or was restarted.
            return;
        };
        let scan = &mut self.scans[index];
        let shard = ctx.rules.shard_id(from);
        let Some(missing) = scan.missing.iter().position(|it| *it == shard) else { return };
        scan.missing.remove(missing);
        for key in keys {
            scan.keys.insert(scan.keys.iter().filter(|other| *other < key).count(), *key);
        }
        if scan.missing.is_empty() {
            let Scan { request, keys, .. } = self.scans.remove(index);
            let serial = request.serial;
            ctx.cx.send(request.client, Message::ScanResponse(serial, keys));
        }
    }

    /// A shard knows a newer map than the one that the request was sent by.
    pub(super) fn on_wrong_shard(
        &mut self,
        ctx: &mut Context,
        from: NodeId,
        request: Request,
        epoch: Epoch,
    ) {
        if epoch <= self.map.epoch {
            // The map has arrived in the meantime.
            return self.route(ctx, request);
        }
        if self.parked.is_empty() {
            refresh(ctx);
        }
        self.parked.push(from, request);
    }

    pub(super) fn on_map(&mut self, ctx: &mut Context, map: Map) {
        ctx.cx.cancel_timer(Timer::Refresh);
        if map.epoch > self.map.epoch {
            self.owned = map.owned_at(ctx.rules, ctx.cx.me());
            self.map = map;
        }
        // If the new map is still older than a shard's, the requests will come back.
        for (_, request) in self.parked.take() {
            self.route(ctx, request);
        }
    }

    pub(super) fn show(&self, it: &Sharding, view: &mut NodeView) {
        self.map.show(view);
        match it.strategy {
            Strategy::Ring => view.widget(self.ring(it)),
            Strategy::Modulo | Strategy::Jump | Strategy::Range | Strategy::Directory => {
                view.widget(self.table());
            }
        }
        self.parked.show("waits for a map", view);
        for scan in &self.scans {
            view.field("scan waits for", names(&scan.missing));
        }
    }

    /// The ring as it knows it: the virtual nodes, and the keys.
    fn ring(&self, it: &Sharding) -> RingView {
        let members = &self.map.members;
        let point = |at, shard: ShardId| {
            let owner = members.iter().position(|member| *member == shard).unwrap_or_default();
            RingPoint { at, owner: owner as u8 }
        };
        let ends = ring(members, it.virtual_nodes).into_iter();
        let keys = (0..it.keys as KeyId).filter_map(|key| Some((key, owner(&self.owned, key)?)));
        RingView {
            name: "hash ring",
            ends: collect(ends.map(|(at, shard)| point(at, shard))),
            keys: collect(keys.map(|(key, shard)| point(position(hash(key.into())), shard))),
            owners: collect(members.iter().copied().map(name)),
        }
    }

    /// The shards as it knows them, with their keys, and the share of each in the latest requests.
    fn table(&self) -> TableView {
        let (latest, members) = (&self.latest.0, self.map.members.len());
        // A few requests say nothing.
        let is_known = latest.len() == LATEST;
        let columns: &[&str] = if is_known { &["at", "keys", "load"] } else { &["shard", "keys"] };
        let row = |shard: &ShardId| {
            let keys = self.owned[usize::from(*shard)];
            let (most, mut words) = (if is_known { 6 } else { 8 }, words(keys));
            if words.len() > most {
                words.truncate(most - 1);
                words.push('…');
            }
            let load = latest.iter().filter(|key| keys >> **key & 1 == 1).count();
            let is_hot = is_known && members > 2 && load > LATEST / 2;
            let load = format!("{}%", load * 100 / LATEST);
            let values: [&dyn Display; 3] = [&name(*shard), &words, &load];
            let tone = if is_hot { Tone::Bad } else { Tone::Quiet };
            Row::new(&values[..columns.len()], tone)
        };
        TableView::new("map", columns, self.map.members.iter().map(row), members)
    }
}

/// Asks the controller for the map, and again while it does not answer.
pub(super) fn refresh(ctx: &mut Context) {
    ctx.cx.send(THE_CONTROLLER, Message::MapRequest);
    ctx.cx.set_timer(Timer::Refresh, ctx.rules.resend);
}
