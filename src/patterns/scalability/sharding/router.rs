//! A router: sends each request to the shard that owns its key according to the router's map, and
//! collects the parts of scans. Shards tell it when its map is outdated.

use super::map::{Epoch, KeyId, Map, Owned, ShardId, letter, names, owner};
use super::message::{Message, Parked, Request};
use super::{Context, THE_CONTROLLER, Timer};
use pattern::prelude::*;

states! {
    pub enum State {
        /// No shard has reported that its map is stale.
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
    pub(super) scans: Vec<Scan>,
}

/// A scan, put together from the answers of all members.
#[derive(Clone, Debug, Hash)]
pub(super) struct Scan {
    request: Request,
    /// The shards that have not answered.
    pub(super) missing: Vec<ShardId>,
    /// The keys that others have answered with, in order.
    keys: Vec<KeyId>,
}

impl Router {
    /// Starts with the map that it was set up with, and asks for the one in force.
    pub(super) fn boot(ctx: &mut Context) -> Router {
        let map = Map::first(ctx.rules);
        let owned = map.placed(ctx.rules, ctx.cx.options(), ctx.cx.me());
        refresh(ctx);
        Router { map, owned, parked: Parked::default(), scans: Vec::new() }
    }

    pub(super) fn state(&self) -> State {
        if self.parked.is_empty() { State::Routing } else { State::Refreshing }
    }

    /// Sends a request where it belongs by this router's map.
    pub(super) fn route(&mut self, ctx: &mut Context, request: Request) {
        let request = Request { epoch: self.map.epoch, ..request };
        let Some(key) = request.op.key() else { return self.scatter(ctx, request) };
        match owner(&self.owned, key) {
            Some(owner) => ctx.cx.send(ctx.rules.shard_node(owner), Message::Request(request)),
            None => ctx.cx.note(format_args!(
                "throws an exception: {} has a negative shard index",
                letter(key)
            )),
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
            self.owned = map.placed(ctx.rules, ctx.cx.options(), ctx.cx.me());
            self.map = map;
        }
        // If the new map is still older than a shard's, the requests will come back.
        for (_, request) in self.parked.take() {
            self.route(ctx, request);
        }
    }

    pub(super) fn show(&self, view: &mut NodeView) {
        self.map.show(view);
        self.parked.show("waiting for a map", view);
        for scan in &self.scans {
            view.field("scan waits for", names(&scan.missing));
        }
    }
}

/// Asks the controller for the map, and again while it does not answer.
pub(super) fn refresh(ctx: &mut Context) {
    ctx.cx.send(THE_CONTROLLER, Message::MapRequest);
    ctx.cx.set_timer(Timer::Refresh, ctx.rules.resend);
}
