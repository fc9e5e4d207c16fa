//! The leader of a partition: it appends records, advances the high-water mark, and proposes changes of the ISR.

use super::log::{Entry, Record, Topic};
use super::message::{Error, Position};
use super::testimony::UNCONSUMED;
use super::{Acks, Ctx, Edition, Message, Packet, Post, THE_CONTROLLER, Timer};
use common::quorum::NodeSet;
use kernel::vec_map::VecMap;
use pattern::ledger;
use pattern::prelude::*;

/// The most records in a response to a follower or to the reader.
pub(super) const FETCH_MAX: u16 = 64;

/// What a leader keeps in memory.
#[derive(Clone, Debug, Hash)]
pub(super) struct Leader {
    topic: Topic,
    followers: Vec<Follower>,
    /// The records that are acknowledged once they are committed, each with its offset and its sender.
    uncommitted: Vec<(u32, NodeId, Record)>,
    /// The consumers that wait for records, with their offsets.
    polls: VecMap<NodeId, u32>,
}

/// What a leader knows of a follower.
#[derive(Clone, Debug, Hash)]
struct Follower {
    id: NodeId,
    /// It has the records below this offset.
    offset: u32,
    /// Where the leader's log ended at the last response. A follower that gets there has caught up.
    target: u32,
    is_lagging: bool,
    /// Its fetch, while there is nothing to send.
    waiting: Option<Position>,
    /// The high-water mark in the last response.
    known_mark: u32,
}

impl Leader {
    pub(super) fn start(ctx: &mut Ctx<impl Edition>, topic: Topic) -> Leader {
        let (isr, target) = (ctx.disk.metadata.of(topic).isr, ctx.disk.replica(topic).end());
        let mut followers = Vec::new();
        for id in ctx.cx.peers() {
            let is_lagging = !isr.contains(id);
            followers.push(Follower {
                id,
                offset: 0,
                target,
                is_lagging,
                waiting: None,
                known_mark: 0,
            });
            if !is_lagging {
                ctx.cx.set_timer(Timer::Lag(topic, id), ctx.rules.max_lag);
            }
        }
        let mut leader =
            Leader { topic, followers, uncommitted: Vec::new(), polls: VecMap::default() };
        leader.report_backlog(ctx, None);
        leader.advance(ctx);
        leader
    }

    pub(super) fn on_message(&mut self, ctx: &mut Ctx<impl Edition>, from: NodeId, packet: Packet) {
        match packet.message {
            Message::Produce(record, has_earlier) => {
                self.on_produce(ctx, from, record, has_earlier)
            }
            Message::WriteTxnMarker(marker) => self.on_produce(ctx, from, marker, false),
            Message::Fetch(position) => self.on_fetch(ctx, from, position),
            Message::Poll(_, offset) => self.on_poll(ctx, from, offset, packet.epoch.0),
            _ => ctx.cx.bug("a leader got a message for a follower"),
        }
        self.advance(ctx);
    }

    pub(super) fn on_lag(&mut self, ctx: &mut Ctx<impl Edition>, follower: NodeId) {
        self.on_new_isr(ctx, NodeSet::of(follower));
    }

    /// Continues without these followers, which have to catch up again.
    pub(super) fn on_new_isr(&mut self, ctx: &mut Ctx<impl Edition>, lagging: NodeSet) {
        for follower in self.followers.iter_mut().filter(|it| lagging.contains(it.id)) {
            follower.is_lagging = true;
        }
        self.advance(ctx);
    }

    fn on_produce(
        &mut self,
        ctx: &mut Ctx<impl Edition>,
        from: NodeId,
        record: Record,
        has_earlier: bool,
    ) {
        match (self.append(ctx, record, has_earlier), ctx.rules.acks_of(self.topic)) {
            (_, Acks::Nobody) => {}
            (Err(error), _) => ctx.cx.post(from, Message::ProduceError(record, error)),
            (Ok(offset), Acks::Leader) => ctx.cx.post(from, Message::Produced(record, offset)),
            (Ok(offset), Acks::All) if self.uncommitted.contains(&(offset, from, record)) => {}
            (Ok(offset), Acks::All) => self.uncommitted.push((offset, from, record)),
        }
    }

    /// Appends a record unless the log has it already, and returns its offset.
    fn append(
        &self,
        ctx: &mut Ctx<impl Edition>,
        record: Record,
        has_earlier: bool,
    ) -> Result<u32, Error> {
        let partition = ctx.disk.metadata.of(self.topic);
        let waits_for_all = ctx.rules.acks_of(self.topic) == Acks::All;
        if waits_for_all && partition.isr.len() < ctx.rules.min_isr {
            return Err(Error::NotEnoughReplicas);
        }
        let replica = ctx.disk.replica_mut(self.topic);
        let last =
            replica.log.iter().map(|it| it.record).rfind(|it| it.producer == record.producer);
        if last.is_some_and(|last| last.epoch > record.epoch) {
            return Err(Error::ProducerFenced);
        }
        // As in Kafka, a producer is idempotent only with acks=all.
        if waits_for_all && (ctx.rules.sequence_numbers || record.value.is_marker()) {
            let expected =
                last.filter(|it| it.epoch == record.epoch).map_or(0, |it| it.sequence + 1);
            if record.sequence < expected {
                ctx.cx.note(format_args!("ignores the duplicate of {}", record.value));
                let offset = replica.log.iter().rposition(|it| it.record == record);
                return Ok(offset.unwrap_or(replica.log.len() - 1) as u32);
            } else if record.sequence > expected && has_earlier {
                return Err(Error::OutOfOrderSequence);
            }
        }
        replica.log.push(Entry { leader_epoch: partition.epoch, record });
        Ok(replica.end() - 1)
    }

    /// A consumer that has read beyond the end of its epoch in this log has read truncated records (KIP-320).
    fn on_poll(
        &mut self,
        ctx: &mut Ctx<impl Edition>,
        from: NodeId,
        offset: u32,
        last_epoch: Option<u32>,
    ) {
        let topic = self.topic;
        let leader_epoch = ctx.disk.metadata.of(topic).epoch;
        let replica = ctx.disk.replica(topic);
        let end = replica.end_of(last_epoch);

        if last_epoch.is_some_and(|epoch| epoch < leader_epoch) && end < offset {
            let position = Position { topic, leader_epoch, offset, last_epoch };
            ctx.cx.post(from, Message::DivergingEpoch(position, replica.epoch_before(end), end));
        } else {
            self.polls.insert(from, offset);
        }
    }

    fn on_fetch(&mut self, ctx: &mut Ctx<impl Edition>, from: NodeId, position: Position) {
        let Position { topic, leader_epoch, offset, last_epoch } = position;
        let follower = self.followers.iter_mut().find(|it| it.id == from);
        let Some(follower) = follower.filter(|_| leader_epoch == ctx.disk.metadata.of(topic).epoch)
        else {
            return;
        };
        let replica = ctx.disk.replica(topic);
        let differs = ctx.rules.epoch_truncation && replica.epoch_before(offset) != last_epoch;
        if differs || offset > replica.end() {
            let end = replica.end_of(last_epoch);
            return ctx
                .cx
                .post(from, Message::DivergingEpoch(position, replica.epoch_before(end), end));
        }
        follower.offset = offset;
        if offset >= follower.target {
            follower.is_lagging = false;
            ctx.cx.set_timer(Timer::Lag(topic, from), ctx.rules.max_lag);
        }
        // A new high-water mark alone does not end the wait, so followers learn it late.
        let has_waited = follower.waiting.replace(position) == Some(position);
        if has_waited && follower.known_mark < replica.high_water_mark {
            follower.known_mark = replica.high_water_mark;
            ctx.cx.post(from, Message::Fetched(position, follower.known_mark, Vec::new()));
        }
    }

    /// Does whatever has become possible.
    fn advance(&mut self, ctx: &mut Ctx<impl Edition>) {
        let mark = ctx.disk.replica(self.topic).high_water_mark;
        self.commit(ctx);
        self.report_backlog(ctx, Some(mark));
        self.replicate(ctx);
        self.serve_polls(ctx);
        self.propose_isr(ctx);
    }

    /// Tells the ledger how many records the group has to consume. A deposed leader's high-water mark stands still, so
    /// it does not contradict its successor.
    fn report_backlog(&self, ctx: &mut Ctx<impl Edition>, earlier_mark: Option<u32>) {
        if self.topic != Topic::Input || ctx.rules.consumers == 0 {
            return;
        }

        let replica = ctx.disk.replica(self.topic);
        let can_commit = ctx.disk.metadata.of(self.topic).isr.len() >= ctx.rules.min_isr;
        if !can_commit && ctx.rules.acks_of(self.topic) != Acks::All {
            // The producer is done with records that consumers cannot read yet.
            ledger::accepted(ctx.cx, UNCONSUMED, 0, replica.end().into());
        } else if earlier_mark != Some(replica.high_water_mark) {
            ledger::accepted(ctx.cx, UNCONSUMED, 0, replica.high_water_mark.into());
        }
    }

    /// The controller may have accepted the proposal already, so its members count as in sync too.
    fn commit(&mut self, ctx: &mut Ctx<impl Edition>) {
        let isr = ctx.disk.metadata.of(self.topic).isr;
        let replica = ctx.disk.replica_mut(self.topic);
        if isr.len() >= ctx.rules.min_isr {
            let electable = isr.or(replica.proposal.unwrap_or_default());
            let offsets = self.followers.iter().filter(|it| electable.contains(it.id));
            let reached = offsets.fold(replica.end(), |least, it| least.min(it.offset));
            replica.high_water_mark = replica.high_water_mark.max(reached);
        }
        self.uncommitted.retain(|&(offset, sender, record)| {
            let is_committed = offset < replica.high_water_mark;
            if is_committed {
                ctx.cx.post(sender, Message::Produced(record, offset));
            }
            !is_committed
        });
    }

    fn replicate(&mut self, ctx: &mut Ctx<impl Edition>) {
        let replica = ctx.disk.replica(self.topic);
        for follower in &mut self.followers {
            let Some(position) = follower.waiting.take_if(|it| it.offset < replica.end()) else {
                continue;
            };
            let entries = replica.log[position.offset as usize..].iter().take(FETCH_MAX.into());
            (follower.target, follower.known_mark) = (replica.end(), replica.high_water_mark);
            ctx.cx.post(
                follower.id,
                Message::Fetched(position, follower.known_mark, collect(entries.copied())),
            );
        }
    }

    fn serve_polls(&mut self, ctx: &mut Ctx<impl Edition>) {
        let (most, skips_aborted) = match self.topic {
            Topic::Input => (ctx.rules.batch, false),
            Topic::Output => (FETCH_MAX, ctx.rules.is_exactly_once()),
        };
        let epoch = Some(ctx.disk.metadata.of(self.topic).epoch);
        self.polls.retain(|&consumer, &offset| {
            let (values, next) = ctx.disk.replica(self.topic).read(offset, most, skips_aborted);
            if next > offset {
                ctx.cx.post(consumer, Message::Records(offset, next, values).with_epoch(epoch));
            }
            next == offset
        });
    }

    /// A follower joins only when it has all committed records. A new leader's high-water mark may be stale, so
    /// that includes all records of earlier epochs.
    fn propose_isr(&self, ctx: &mut Ctx<impl Edition>) {
        let (partition, live) = (ctx.disk.metadata.of(self.topic), ctx.disk.metadata.live);
        let replica = ctx.disk.replica_mut(self.topic);
        let needed = || replica.high_water_mark.max(replica.end_of(partition.epoch.checked_sub(1)));
        let joins = |it: &Follower| live.contains(it.id) && it.offset >= needed();
        let in_sync =
            |it: &&Follower| !it.is_lagging && (partition.isr.contains(it.id) || joins(it));
        let isr =
            self.followers.iter().filter(in_sync).map(|it| it.id).chain([ctx.cx.me()]).collect();
        if replica.proposal.is_none() && isr != partition.isr {
            replica.proposal = Some(isr);
            self.send_proposal(ctx);
        }
    }

    pub(super) fn send_proposal(&self, ctx: &mut Ctx<impl Edition>) {
        if let Some(isr) = ctx.disk.replica(self.topic).proposal {
            let version = ctx.disk.metadata.of(self.topic).version;
            ctx.cx.post(THE_CONTROLLER, Message::AlterPartition(self.topic, version, isr));
        }
    }
}
