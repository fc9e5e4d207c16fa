//! A shard: it serves its keys, hands over those that it no longer owns, and waits for those that it should have.
//!
//! A key is *served* by the shard that owns it according to its own map, and has it on disk. A shard stops serving a
//! key before it sends it away, and keeps it until the new owner has acknowledged it. So at most one shard serves a
//! key, and the key is always on some disk.

use super::map::{contains, each, set};
use super::*;
use pattern::clients::{Sighting, witness};

states! {
    pub enum State {
        /// It stores exactly the keys that it owns.
        Steady = "Serving": Good at (50, 20);
        /// It stores keys that another shard now owns.
        HandingOver = "Handing over": Trying at (80, 75);
        /// It owns keys that it does not have.
        AwaitingKeys = "Awaiting keys": Trying at (20, 75);
    }
    moves {
        Steady -> HandingOver: "new map";
        HandingOver -> Steady: "acknowledged";
        Steady -> AwaitingKeys: "new map";
        AwaitingKeys -> Steady: "keys";
        AwaitingKeys -> HandingOver: "keys";
        HandingOver -> AwaitingKeys: "new map";
    }
}

/// The volatile state of a shard. Its map and its keys are on disk.
#[derive(Clone, Debug, Hash)]
pub struct Shard {
    pub(crate) id: ShardId,
    /// The keys of each shard, computed from its map.
    owned: Owned,
    pub(crate) state: State,
    pub(crate) parked: Parked,
}

/// What a shard stores for a key, and what moves with it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Item {
    pub value: Option<u32>,
    /// The deduplication record: the serial number of each client's last put.
    pub puts: VecMap<NodeId, u32>,
}

impl Shard {
    pub(super) fn boot(cx: &mut Context) -> Shard {
        // All keys exist from the start, without values, on their owners in the first map.
        let id = cx.index();
        if cx.disk.map.epoch == 0 {
            cx.disk.map = Map::first(cx.params());
            for key in each(cx.disk.map.owned_here(cx)[usize::from(id)]) {
                cx.disk.items.insert(key, Item::default());
            }
        }
        let owned = cx.disk.map.owned_here(cx);
        let mut shard = Shard { id, owned, state: State::Steady, parked: Parked::default() };

        // A crash may have interrupted a handover.
        shard.hand_over(cx);
        shard.update_state(cx);
        shard
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Request(request) | Message::Gather(request) => {
                self.on_request(from, request, cx)
            }
            Message::NewMap(map) => self.on_map(map, cx),
            Message::Transfer(epoch, items) => self.on_transfer(from, epoch, items, cx),
            Message::TransferResponse(epoch, keys) => self.on_transferred(epoch, keys, cx),
            // These messages are for other roles.
            _ => {}
        }
    }

    fn on_request(&mut self, router: NodeId, request: Request, cx: &mut Context) {
        let epoch = cx.disk.map.epoch;
        let can_execute = match request.op.key() {
            Some(key) => contains(self.serving(cx.params(), cx.disk), key),
            None if !cx.params().ownership_check => true,
            // The parts of a scan only add up if all belong to the same map, and none lacks a key that is on its way.
            None => epoch == request.epoch && self.awaited(cx.disk) == 0,
        };
        let owns_key = request.op.key().is_some_and(|key| contains(self.own_keys(), key));

        if can_execute {
            self.execute(router, request, cx);
        } else if epoch > request.epoch && !owns_key {
            cx.send(router, Message::WrongShard(request, epoch));
        } else {
            // A key is on its way here, or the router's newer map is.
            self.parked.push(router, request);
        }
    }

    fn execute(&self, router: NodeId, request: Request, cx: &mut Context) {
        let Request { client, serial, op, .. } = request;
        cx.measure(Metric::RequestsAtS0 as u8 + self.id as u8, 1);
        let response = match op {
            Op::Scan => {
                Message::Gathered(request, collect(each(self.serving(cx.params(), cx.disk))))
            }
            Op::Get(key) => {
                let value = cx.disk.items.get(&key).and_then(|item| item.value);
                Message::Response(client, serial, value)
            }
            Op::Put(key, new) => {
                if let Some(item) = cx.disk.items.get_mut(&key) {
                    let old = item.value;
                    item.put(client, serial, new);
                    // For the observer, which counts lost writes.
                    if item.value != old {
                        witness(cx, Sighting::Replaced { key: letter(key), old, new });
                    }
                }
                Message::Response(client, serial, None)
            }
        };
        cx.send(router, response);
    }

    fn on_map(&mut self, map: Map, cx: &mut Context) {
        if map.epoch < cx.disk.map.epoch {
            return;
        }
        // The map goes to disk before any key leaves, so the shard does not serve that key after a restart either.
        if map.epoch > cx.disk.map.epoch {
            self.owned = map.owned_here(cx);
            cx.disk.map = map;
            self.hand_over(cx);
            self.retry_parked(cx);
            self.update_state(cx);
        }
        // The controller repeats a map if the report was lost, or if it has restarted.
        self.report_if_settled(cx);
    }

    /// Sends the keys that it no longer owns to their owners. The timer repeats this until all are acknowledged.
    pub(super) fn hand_over(&self, cx: &mut Context) {
        let params = cx.params();
        if self.leaving(cx.disk) == 0 {
            return;
        }
        for other in (0..params.all_shards()).filter(|other| *other != self.id) {
            let theirs = self.owned[usize::from(other)];
            let items =
                collect(cx.disk.items.iter().filter(|(key, _)| contains(theirs, *key)).cloned());
            if !items.is_empty() {
                cx.send(params.shard_node(other), Message::Transfer(cx.disk.map.epoch, items));
            }
        }

        if params.handover_ack {
            cx.set_timer(Timer::Handover, params.resend);
        } else {
            // Without the safeguard, the messages carry the only copies.
            self.delete_leaving(KeySet::MAX, cx.disk);
        }
    }

    fn on_transfer(
        &mut self,
        from: NodeId,
        epoch: Epoch,
        items: Vec<(KeyId, Item)>,
        cx: &mut Context,
    ) {
        // The keys belong to a map that has not arrived here yet. Their sender will retry.
        let is_checked = cx.params().ownership_check;
        if is_checked && epoch > cx.disk.map.epoch {
            return;
        }

        let keys = collect(items.iter().map(|(key, _)| *key));
        for (key, mut item) in items {
            // The key may have been written or passed on since its first copy arrived, so another is only acknowledged.
            let is_duplicate = epoch < cx.disk.map.epoch || cx.disk.items.get(&key).is_some();
            if is_checked && is_duplicate {
                continue;
            }
            // Without the safeguard, this shard cannot recognise the retry of a put that the old owner has executed.
            if !cx.params().puts_move {
                item.puts = VecMap::default();
            }
            cx.measure(Metric::KeysMoved, 1);
            cx.disk.items.insert(key, item);
        }
        cx.send(from, Message::TransferResponse(epoch, keys));

        self.retry_parked(cx);
        self.update_state(cx);
        self.report_if_settled(cx);
    }

    /// The new owner has these keys on disk, so they can be deleted here.
    fn on_transferred(&mut self, epoch: Epoch, keys: Vec<KeyId>, cx: &mut Context) {
        // This acknowledges an earlier handover. The keys may have come back since, and be leaving again.
        if cx.params().ownership_check && epoch != cx.disk.map.epoch {
            return;
        }
        self.delete_leaving(set(keys), cx.disk);
        if self.leaving(cx.disk) == 0 {
            cx.cancel_timer(Timer::Handover);
        }
        self.update_state(cx);
        self.report_if_settled(cx);
    }

    /// Deletes those of the keys that it does not own.
    fn delete_leaving(&self, keys: KeySet, disk: &mut Disk) {
        disk.items.retain(|key, _| !contains(keys & !self.own_keys(), *key));
    }

    fn retry_parked(&mut self, cx: &mut Context) {
        for (router, request) in self.parked.take() {
            self.on_request(router, request, cx);
        }
    }

    fn update_state(&mut self, cx: &mut Context) {
        self.state = if self.awaited(cx.disk) != 0 {
            State::AwaitingKeys
        } else if self.leaving(cx.disk) != 0 {
            State::HandingOver
        } else {
            State::Steady
        };
        cx.measure(Metric::KeysOnS0 as u8 + self.id as u8, cx.disk.items.len() as u32);
    }

    fn report_if_settled(&self, cx: &mut Context) {
        if self.state == State::Steady {
            cx.send(THE_CONTROLLER, Message::Settled(cx.disk.map.epoch));
        }
    }

    /// Without the safeguard a shard serves all that it has, including keys that their new owner serves too.
    pub(crate) fn serving(&self, params: &Sharding, disk: &Disk) -> KeySet {
        if params.ownership_check { disk.keys() & self.own_keys() } else { disk.keys() }
    }

    /// The keys that it has, but does not own.
    pub(crate) fn leaving(&self, disk: &Disk) -> KeySet {
        disk.keys() & !self.own_keys()
    }

    /// The keys that it owns, but does not have.
    pub(crate) fn awaited(&self, disk: &Disk) -> KeySet {
        self.own_keys() & !disk.keys()
    }

    fn own_keys(&self) -> KeySet {
        self.owned[usize::from(self.id)]
    }
}

impl Item {
    /// Ignores the retry of a put that was executed, which could overwrite another client's newer value.
    fn put(&mut self, client: NodeId, serial: u32, value: u32) {
        if self.puts.get(&client).is_none_or(|last| serial > *last) {
            self.puts.insert(client, serial);
            self.value = Some(value);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_retried_put_is_not_carried_out_again_over_a_later_one() {
        let (mut item, one, other) = (Item::default(), NodeId(7), NodeId(8));
        item.put(one, 3, 10);
        item.put(other, 1, 20);
        item.put(one, 3, 10);
        assert_eq!(item.value, Some(20));
        item.put(one, 4, 30);
        assert_eq!(item.value, Some(30));
    }
}
