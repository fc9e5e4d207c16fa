//! A router: it forwards each request to the shard that owns the key according to the router's copy of the map, and
//! gathers the parts of scans. It has no disk, and learns from the shards when its map is stale.

use super::*;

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

#[derive(Clone, Debug, Hash)]
pub struct Router {
    pub(crate) map: Map,
    /// The keys of each shard, computed from its map.
    owned: Owned,
    /// Requests that wait for a newer map.
    pub(crate) parked: Parked,
    pub(crate) scans: Vec<Scan>,
}

/// A scan that some members have not responded to yet.
#[derive(Clone, Debug, Hash)]
pub(crate) struct Scan {
    request: Request,
    pub(crate) missing: Vec<ShardId>,
    /// The keys of the others, in order.
    keys: Vec<KeyId>,
}

impl Router {
    /// Routes by the first map until it gets the current one.
    pub(super) fn boot(cx: &mut Context) -> Router {
        let map = Map::first(cx.params());
        request_map(cx);
        Router { owned: map.owned_here(cx), map, parked: Parked::default(), scans: Vec::new() }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Request(request) => self.route(request, cx),
            Message::Response(client, ..) => cx.send(client, message),
            Message::Gathered(request, keys) => self.on_gathered(from, request, keys, cx),
            Message::WrongShard(request, epoch) => self.on_wrong_shard(from, request, epoch, cx),
            Message::NewMap(map) => self.on_map(map, cx),
            // These messages are for other roles.
            _ => {}
        }
    }

    fn route(&mut self, request: Request, cx: &mut Context) {
        let request = Request { epoch: self.map.epoch, ..request };
        let Some(key) = request.op.key() else { return self.scatter(request, cx) };
        if let Some(owner) = map::owner(&self.owned, key) {
            cx.send(cx.params().shard_node(owner), Message::Request(request));
        } else {
            // This only happens without the safeguard `unsigned_hash`.
            let key = letter(key);
            cx.note(format_args!("throws an exception: {key} has a negative shard index"));
        }
    }

    /// Asks all members for their keys. A retry starts over, because all parts must belong to one map.
    fn scatter(&mut self, request: Request, cx: &mut Context) {
        self.scans.retain(|scan| scan.request.client != request.client);
        for shard in &self.map.members {
            cx.send(cx.params().shard_node(*shard), Message::Gather(request));
        }
        self.scans.push(Scan { request, missing: self.map.members.clone(), keys: Vec::new() });
    }

    fn on_gathered(&mut self, from: NodeId, request: Request, keys: Vec<KeyId>, cx: &mut Context) {
        // The part may be a duplicate, or belong to a scan that has ended or started over with another map.
        let shard = cx.params().shard_id(from);
        let awaits = |scan: &Scan| scan.request == request && scan.missing.contains(&shard);
        let Some(index) = self.scans.iter().position(awaits) else { return };

        let scan = &mut self.scans[index];
        scan.missing.retain(|other| *other != shard);
        for key in keys {
            scan.keys.insert(scan.keys.partition_point(|other| *other < key), key);
        }
        if scan.missing.is_empty() {
            let keys = self.scans.remove(index).keys;
            cx.send(request.client, Message::ScanResponse(request.serial, keys));
        }
    }

    /// A shard has a newer map than the one by which the request was routed.
    fn on_wrong_shard(&mut self, from: NodeId, request: Request, epoch: Epoch, cx: &mut Context) {
        // That map may have arrived in the meantime.
        if epoch <= self.map.epoch {
            return self.route(request, cx);
        }
        if self.parked.is_empty() {
            request_map(cx);
        }
        self.parked.push(from, request);
    }

    fn on_map(&mut self, map: Map, cx: &mut Context) {
        cx.cancel_timer(Timer::Refresh);
        if map.epoch > self.map.epoch {
            self.owned = map.owned_here(cx);
            self.map = map;
        }
        // If this map is still older than a shard's, the requests will come back.
        for (_, request) in self.parked.take() {
            self.route(request, cx);
        }
    }
}

/// Asks the controller for the map. The timer repeats this until one arrives.
pub(super) fn request_map(cx: &mut Context) {
    cx.send(THE_CONTROLLER, Message::MapRequest);
    cx.set_timer(Timer::Refresh, cx.params().resend);
}
