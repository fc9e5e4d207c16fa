//! The controller: it stores the map, and changes it on request. It begins a change only when all shards have settled
//! after the previous one, so no shard can skip an epoch. Clients' requests do not pass through it.

use super::*;
use kernel::lists::PushNew;

states! {
    pub enum State {
        /// Every shard has its keys.
        Settled: Leading at (25, 50);
        /// Keys are moving between shards.
        Moving = "Rebalancing": Trying at (75, 50);
    }
    moves {
        Settled -> Moving: "change";
        Moving -> Settled: "all settled";
    }
}

/// The volatile state of the controller. The map and the queued changes are on disk.
#[derive(Clone, Debug, Hash)]
pub struct Controller {
    /// The shards that have reported that they have exactly their keys in the current map.
    pub(crate) settled: Vec<ShardId>,
}

impl Controller {
    pub(super) fn boot(cx: &mut Context) -> Controller {
        // All nodes start with the first map, so there is nothing to move.
        if cx.disk.map.epoch == 0 {
            cx.disk.map = Map::first(cx.params());
            return Controller { settled: (0..cx.params().all_shards()).collect() };
        }
        // A crash has erased the reports, so the shards have to repeat them.
        let controller = Controller { settled: Vec::new() };
        controller.announce(cx);
        controller
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::MapRequest => cx.send(from, Message::NewMap(cx.disk.map.clone())),
            Message::Settled(epoch) if epoch == cx.disk.map.epoch => self.on_settled(from, cx),
            // A report about an earlier map, or a message for another role.
            _ => {}
        }
    }

    pub(super) fn enqueue(&mut self, change: Change, cx: &mut Context) {
        cx.disk.changes.push(change);
        if self.is_settled(cx.params()) {
            self.start_next(cx);
        }
    }

    /// Begins the first queued change that is possible.
    fn start_next(&mut self, cx: &mut Context) {
        while let Some(change) = cx.disk.changes.pop() {
            match cx.disk.map.changed(cx.params(), change) {
                Ok(next) => return self.start_epoch(change, next, cx),
                Err(reason) => cx.note(format_args!("cannot {change}: {reason}")),
            }
        }
    }

    fn start_epoch(&mut self, change: Change, next: Map, cx: &mut Context) {
        let moving = map::moved(&cx.disk.map.owned_here(cx), &next.owned_here(cx)).count_ones();
        let total = cx.params().keys;
        cx.note(format_args!("{change}: {moving} of {total} keys move in epoch {}", next.epoch));

        cx.disk.map = next;
        self.settled.clear();
        self.announce(cx);
        // Routers are told only once. One that misses the map is corrected by a shard.
        for router in cx.nodes(ROUTER) {
            cx.send(router, Message::NewMap(cx.disk.map.clone()));
        }
    }

    /// Sends the map to the shards that have not settled. The timer repeats this until all have.
    pub(super) fn announce(&self, cx: &mut Context) {
        for shard in (0..cx.params().all_shards()).filter(|shard| !self.settled.contains(shard)) {
            cx.send(cx.params().shard_node(shard), Message::NewMap(cx.disk.map.clone()));
        }
        cx.set_timer(Timer::Announcement, cx.params().resend);
    }

    fn on_settled(&mut self, from: NodeId, cx: &mut Context) {
        self.settled.push_new(cx.params().shard_id(from));
        if self.is_settled(cx.params()) {
            cx.cancel_timer(Timer::Announcement);
            self.start_next(cx);
        }
    }

    pub(crate) fn is_settled(&self, params: &Sharding) -> bool {
        self.settled.len() == usize::from(params.all_shards())
    }
}
