//! The controller: stores the map, and changes it on request, one change at a time. The next change
//! begins when every shard has moved its keys. Requests do not pass through it.

use super::map::{Change, Epoch, Map, ShardId, moved, names};
use super::message::Message;
use super::{Disk, ROUTER, SHARD, Sharding, Timer, Turn};
use pattern::prelude::*;

states! {
    pub enum State {
        /// Every shard has its keys.
        Settled: Leading at (25, 50);
        /// Keys move.
        Moving: Trying at (75, 50);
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
    pub(super) fn boot(turn: &mut Turn) -> Controller {
        if turn.disk.map.epoch == 0 {
            // All nodes start with the first map, so there is nothing to move.
            turn.disk.map = Map::first(turn.rules);
            return Controller { settled: (0..turn.rules.all_shards()).collect() };
        }
        let controller = Controller { settled: Vec::new() };
        controller.announce(turn);
        controller
    }

    /// A shard has moved its keys, by this map or by an earlier one.
    pub(super) fn on_settled(&mut self, turn: &mut Turn, node: NodeId, epoch: Epoch) {
        if epoch != turn.disk.map.epoch {
            return;
        }
        let shard = turn.rules.shard_id(node);
        if !self.settled.contains(&shard) {
            self.settled.push(shard);
        }
        if self.state(turn.rules) == State::Settled {
            turn.cx.cancel_timer(Timer::Announcement);
            self.start_next(turn);
        }
    }

    /// It is asked to change the map.
    pub(super) fn change(&mut self, turn: &mut Turn, change: Change) {
        turn.disk.changes.push(change);
        if self.state(turn.rules) == State::Settled {
            self.start_next(turn);
        }
    }

    pub(super) fn state(&self, it: &Sharding) -> State {
        let all = self.settled.len() == usize::from(it.all_shards());
        if all { State::Settled } else { State::Moving }
    }

    fn start_next(&mut self, turn: &mut Turn) {
        while let Some(change) = turn.disk.changes.pop() {
            match turn.disk.map.changed(turn.rules, change) {
                Err(why) => turn.cx.note(format_args!("does not {change}: {why}")),
                Ok(next) => {
                    let before = turn.disk.map.owned(turn.rules);
                    let moving = moved(&before, &next.owned(turn.rules)).count_ones();
                    let (of, epoch) = (turn.rules.keys, next.epoch);
                    turn.cx.note(format_args!(
                        "{change}: {moving} of {of} keys move in epoch {epoch}"
                    ));
                    turn.disk.map = next;
                    self.settled.clear();
                    self.announce(turn);
                    for router in turn.cx.nodes(ROUTER) {
                        let map = turn.disk.map.clone();
                        turn.cx.send(router, Message::NewMap(map));
                    }
                    return;
                }
            }
        }
    }

    /// Sends the map to the shards that have not settled, and repeats this until they have.
    pub(super) fn announce(&self, turn: &mut Turn) {
        for (shard, node) in (0..).zip(turn.cx.nodes(SHARD)) {
            if !self.settled.contains(&shard) {
                let map = turn.disk.map.clone();
                turn.cx.send(node, Message::NewMap(map));
            }
        }
        turn.cx.set_timer(Timer::Announcement, turn.rules.resend);
    }

    pub(super) fn show(&self, disk: &Disk, view: &mut NodeView) {
        disk.map.show(view);
        view.field("settled", names(&self.settled));
        view.list("to do", disk.changes.iter());
    }
}
