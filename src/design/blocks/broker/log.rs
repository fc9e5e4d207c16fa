//! A consumer group of a log. Each partition belongs to one member, which gets its events in order, a batch at a time.
//!
//! A member leaves the group if it stops polling, or does not commit a batch within the poll timeout; that commit is
//! then refused. Each change of the members is a rebalance, during which the group gets no events.

use std::collections::BTreeMap;

use kernel::ids::NodeId;
use kernel::time::Time;
use pattern::tracing::Change;

use super::{Acknowledgement, News, POLL, Poll, Reader, Receipt, of};
use crate::model::{Commit, EdgeId};
use crate::runtime::failure::Reason;
use crate::runtime::timers::Timer;

#[derive(Clone, Debug, Hash)]
pub struct Group {
    members: BTreeMap<NodeId, Member>,
    partitions: Vec<Partition>,
    is_rebalancing: bool,
    pub rebalances: u32,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Member {
    edge: EdgeId,
    /// The size of its batches.
    room: u16,
    heard: Time,
}

#[derive(Clone, Copy, Debug, Default, Hash)]
struct Partition {
    state: State,
    /// How often its first event has failed.
    failures: u16,
    /// The offset after the last event that was delivered.
    delivered: u32,
}

#[derive(Clone, Copy, Debug, Default, Hash)]
enum State {
    #[default]
    Idle,
    Out(Batch),
    BackingOff,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Batch {
    member: NodeId,
    edge: EdgeId,
    serial: u32,
    since: Time,
}

impl Group {
    pub fn new(partitions: u16) -> Group {
        let partitions = vec![Partition::default(); partitions.into()];
        Group { members: BTreeMap::new(), partitions, is_rebalancing: false, rebalances: 0 }
    }

    pub(super) fn on(&mut self, news: News, reader: &mut Reader) {
        match news {
            News::Published(partition) => return self.serve(partition, reader),
            News::Acknowledged(Acknowledgement { receipt, done, failure, .. }) => {
                let partition = receipt.slot as u16;
                if let Some(batch) = self.batch(partition).filter(|it| it.serial == receipt.serial)
                {
                    self.end(partition, batch, done, failure, reader);
                }
                return self.serve(partition, reader);
            }
            News::Expired(partition) => match self.batch(partition as u16) {
                Some(batch) => {
                    let name = reader.cx.kernel.name(batch.member);
                    reader.cx.kernel.note(format_args!(
                        "{name} has exceeded the poll timeout, and leaves its group"
                    ));
                    reader.cx.trace_change(Change::Evicted { member: batch.member, is_slow: true });
                    self.evict(batch.member, reader);
                }
                None => self.partitions[partition as usize].state = State::Idle,
            },
            News::Poll(from, poll) => self.on_poll(from, &poll, reader),
            News::Rebalance => self.is_rebalancing = false,
            News::Rewind => self.rewind(reader),
        }
        self.all().for_each(|partition| self.serve(partition, reader));
    }

    fn all(&self) -> std::ops::Range<u16> {
        0..self.partitions.len() as u16
    }

    fn batch(&self, partition: u16) -> Option<Batch> {
        if let State::Out(batch) = self.partitions.get(usize::from(partition))?.state {
            Some(batch)
        } else {
            None
        }
    }

    fn on_poll(&mut self, from: NodeId, poll: &Poll, reader: &mut Reader) {
        let (now, mut current) = (reader.cx.now, 0);
        for partition in self.all() {
            match self.batch(partition).filter(|it| it.member == from) {
                Some(batch) if poll.held.contains(&batch.serial) => current += 1,
                // The delivery or its commit was lost, or the consumer has restarted.
                Some(batch) if now.since(batch.since) > POLL => {
                    self.end(partition, batch, 0, Some(Reason::Reset), reader)
                }
                _ => {}
            }
        }
        let member = Member { edge: poll.edge, room: poll.room, heard: now };
        let is_member = self.members.contains_key(&from);
        // A consumer joins again only when it has finished the batches that it has lost.
        let stays = poll.room > 0 && (is_member || current == poll.held.len());
        match stays {
            true => self.members.insert(from, member),
            false => self.members.remove(&from),
        };
        if stays != is_member {
            self.rebalance(reader);
        }
        let silent = self
            .members
            .iter()
            .filter(|(_, it)| now.since(it.heard) > reader.declared.session_timeout);
        for member in silent.map(|(id, _)| *id).collect::<Vec<NodeId>>() {
            reader.cx.trace_change(Change::Evicted { member, is_slow: false });
            self.evict(member, reader);
        }
    }

    fn evict(&mut self, member: NodeId, reader: &mut Reader) {
        self.members.remove(&member);
        for partition in self.all() {
            if let Some(batch) = self.batch(partition).filter(|it| it.member == member) {
                self.end(partition, batch, 0, Some(Reason::Timeout), reader);
            }
        }
        self.rebalance(reader);
    }

    /// The consumers that run from the start form their group without a pause, as one that has existed before.
    fn rebalance(&mut self, reader: &mut Reader) {
        if reader.cx.now >= Time::ZERO + POLL && !std::mem::replace(&mut self.is_rebalancing, true)
        {
            self.rebalances += 1;
            reader.cx.add_timer(Timer::Rebalance(reader.id), reader.declared.rebalance);
        }
    }

    /// Ends a batch of which so many events were processed.
    fn end(
        &mut self,
        partition: u16,
        batch: Batch,
        done: u32,
        failure: Option<Reason>,
        reader: &mut Reader,
    ) {
        let (timer, it) = (
            Timer::Redelivery(reader.id, partition.into()),
            &mut self.partitions[usize::from(partition)],
        );
        reader.cx.cancel_timer(timer);
        it.state = State::Idle;
        if reader.subscription.commit == Commit::Before {
            return;
        }
        commit(partition, batch.edge, done, None, reader);
        it.failures = if done > 0 { 0 } else { it.failures };
        let Some(reason) = failure else { return };
        it.failures = it.failures.saturating_add(1);
        match reader.back_off(batch.edge, it.failures) {
            Some(wait) => {
                it.state = State::BackingOff;
                reader.cx.add_timer(timer, wait);
            }
            None => {
                it.failures = 0;
                commit(partition, batch.edge, 1, Some(reason), reader);
            }
        }
    }

    /// Gives the member that has a partition its next batch, if it can get one.
    fn serve(&mut self, partition: u16, reader: &mut Reader) {
        let it = &mut self.partitions[usize::from(partition)];
        let owner = self.members.iter().nth(usize::from(partition) % self.members.len().max(1));
        let Some((&member, &Member { edge, room, .. })) = owner else { return };
        if self.is_rebalancing || !matches!(it.state, State::Idle) {
            return;
        }
        let Some(delivery) =
            reader.topic.deliver_from(of(reader.subscription, partition), room.into())
        else {
            return;
        };
        let (count, serial) = (delivery.messages.len() as u32, reader.cx.next_serial());
        let meter = reader.meter(edge);
        meter.attempts += u64::from(count);
        meter.requests +=
            u64::from((delivery.offset + count).saturating_sub(it.delivered.max(delivery.offset)));
        it.delivered = it.delivered.max(delivery.offset + count);
        it.state = State::Out(Batch { member, edge, serial, since: reader.cx.now });
        if reader.subscription.commit == Commit::Before {
            commit(partition, edge, count, None, reader);
        }
        reader.cx.add_timer(
            Timer::Redelivery(reader.id, partition.into()),
            reader.cx.policy(edge).timeout,
        );
        let events = delivery.messages.iter().map(|it| it.event).collect();
        reader.deliver(member, vec![(Receipt { slot: partition.into(), serial }, events)], false);
    }

    /// Begins again with the first event. The commits of the batches that are out will be refused.
    fn rewind(&mut self, reader: &mut Reader) {
        reader.position.lag = 0;
        for partition in self.all() {
            let of = of(reader.subscription, partition);
            reader.topic.rewind(of);
            reader.position.lag += reader.topic.unacknowledged(of).len() as u32;
            reader.cx.cancel_timer(Timer::Redelivery(reader.id, partition.into()));
            self.partitions[usize::from(partition)] = Partition::default();
        }
    }

    pub fn size(&self) -> u64 {
        80 * (self.members.len() + self.partitions.len()) as u64
    }
}

/// Moves the committed offset of a partition past so many events, and lets the next ones be delivered.
fn commit(partition: u16, edge: EdgeId, count: u32, error: Option<Reason>, reader: &mut Reader) {
    let of = of(reader.subscription, partition);
    let offset = reader.topic.progress().get(&of).map_or(0, |it| it.offset);
    let events: Vec<_> =
        reader.topic.unacknowledged(of).iter().take(count as usize).copied().collect();
    events.iter().for_each(|stored| reader.commit(stored, edge, error));
    reader.topic.expire(of, None);
    reader.topic.acknowledge(of, offset + events.len() as u32);
    if !reader.declared.retains {
        reader.topic.trim(partition);
    }
}
