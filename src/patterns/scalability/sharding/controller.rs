//! The controller: stores the map, and changes it on request, one change at a time. The next change
//! begins when every shard has moved its keys. Requests do not pass through it.

use super::map::{Change, Epoch, Map, ShardId, moved, names};
use super::message::Message;
use super::{Context, Disk, ROUTER, SHARD, Sharding, Timer};
use pattern::prelude::*;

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

/// The volatile state of the controller; the map and the queued changes are on its [`Disk`].
#[derive(Clone, Debug, Hash)]
pub struct Controller {
    /// The shards that have moved their keys by the map, one after the other.
    pub(super) settled: Vec<ShardId>,
}

impl Controller {
    /// Starts with the map on the disk, and asks all shards whether they have settled.
    pub(super) fn boot(ctx: &mut Context) -> Controller {
        if ctx.disk.map.epoch == 0 {
            // All nodes start with the first map, so there is nothing to move.
            ctx.disk.map = Map::first(ctx.rules);
            return Controller { settled: (0..ctx.rules.all_shards()).collect() };
        }
        let controller = Controller { settled: Vec::new() };
        controller.announce(ctx);
        controller
    }

    /// A shard has moved its keys, by this map or by an earlier one.
    pub(super) fn on_settled(&mut self, ctx: &mut Context, node: NodeId, epoch: Epoch) {
        if epoch != ctx.disk.map.epoch {
            return;
        }
        let shard = ctx.rules.shard_id(node);
        if !self.settled.contains(&shard) {
            self.settled.push(shard);
        }
        if self.state(ctx.rules) == State::Settled {
            ctx.cx.cancel_timer(Timer::Announcement);
            self.start_next(ctx);
        }
    }

    /// It is asked to change the map.
    pub(super) fn change(&mut self, ctx: &mut Context, change: Change) {
        ctx.disk.changes.push(change);
        if self.state(ctx.rules) == State::Settled {
            self.start_next(ctx);
        }
    }

    pub(super) fn state(&self, it: &Sharding) -> State {
        let all = self.settled.len() == usize::from(it.all_shards());
        if all { State::Settled } else { State::Moving }
    }

    fn start_next(&mut self, ctx: &mut Context) {
        while let Some(change) = ctx.disk.changes.pop() {
            match ctx.disk.map.changed(ctx.rules, change) {
                Err(reason) => ctx.cx.note(format_args!("cannot {change}: {reason}")),
                Ok(next) => {
                    let before = ctx.disk.map.placed(ctx.rules, ctx.cx.options(), ctx.cx.me());
                    let moving =
                        moved(&before, &next.placed(ctx.rules, ctx.cx.options(), ctx.cx.me()))
                            .count_ones();
                    let (of, epoch) = (ctx.rules.keys, next.epoch);
                    ctx.cx.note(format_args!(
                        "{change}: {moving} of {of} keys move in epoch {epoch}"
                    ));
                    ctx.disk.map = next;
                    self.settled.clear();
                    self.announce(ctx);
                    for router in ctx.cx.nodes(ROUTER) {
                        let map = ctx.disk.map.clone();
                        ctx.cx.send(router, Message::NewMap(map));
                    }
                    return;
                }
            }
        }
    }

    /// Sends the map to the shards that have not settled, and repeats this until they have.
    pub(super) fn announce(&self, ctx: &mut Context) {
        for (shard, node) in (0..).zip(ctx.cx.nodes(SHARD)) {
            if !self.settled.contains(&shard) {
                let map = ctx.disk.map.clone();
                ctx.cx.send(node, Message::NewMap(map));
            }
        }
        ctx.cx.set_timer(Timer::Announcement, ctx.rules.resend);
    }

    pub(super) fn show(&self, disk: &Disk, view: &mut NodeView) {
        disk.map.show(view);
        view.field("settled", names(&self.settled));
        view.list("queued", disk.changes.iter());
    }
}
