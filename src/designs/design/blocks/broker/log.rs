//! A consumer group of a log. Each partition belongs to one member, which gets its events in order, a batch at a time.
//!
//! A member leaves the group if it stops polling, or does not commit a batch within the poll timeout; that commit is
//! then refused. Each change of the members is a rebalance, during which the group gets no events.
//!
//! A member's *poll* is all that it gets until it has nothing left, and its prefetch limits that. With periodic
//! commits, the group moves on with each batch, and goes back to the last commit of a member that it loses.

use std::collections::BTreeMap;

use kernel::ids::NodeId;
use kernel::time::Time;
use pattern::telemetry::Change;

use super::reader::Reader;
use super::topics::Move;
use super::{Acknowledgement, News, OVERDUE, POLL, Poll};
use crate::model::{Commit, EdgeId, Membership, PollTimeoutBy, Polling};
use crate::runtime::failure::Reason;
use crate::runtime::timers::Timer;

#[derive(Clone, Debug, Default, Hash)]
pub struct Group {
    members: BTreeMap<NodeId, Member>,
    partitions: Vec<Partition>,
    is_rebalancing: bool,
    /// Whether an eager rebalance waits for members to finish their polls.
    awaits_polls: bool,
    /// The members whose process was replaced. A rebalance waits until their sessions have expired.
    awaited: Vec<NodeId>,
    pub rebalances: u32,
}

#[derive(Clone, Copy, Debug, Default, Hash)]
struct Member {
    edge: EdgeId,
    prefetch: u16,
    process: Time,
    heard: Time,
    /// The times of its last batch, and of its last periodic commit.
    fetched: Time,
    committed: Time,
    /// The number of events in its current poll, and of the batches of that poll that are out.
    polled: u16,
    batches: u16,
    /// The first partition for which its poll had no room. The next poll begins there.
    skipped: Option<u16>,
    /// Whether it has exceeded a poll timeout that it enforces itself. It leaves with its next sign of life.
    is_overdue: bool,
}

#[derive(Clone, Copy, Debug, Default, Hash)]
struct Partition {
    state: State,
    /// How often its first event has failed.
    failures: u16,
    /// The offset after the last event that was delivered.
    delivered: u32,
    /// The member that has processed events since the last periodic commit.
    uncommitted: Option<NodeId>,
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
        Group { partitions: vec![Partition::default(); partitions.into()], ..Group::default() }
    }

    /// The number of events in the batches that are out, given the offset of each partition.
    pub fn delivered(&self, offset: impl Fn(u16) -> u32) -> u64 {
        let partitions = (0..).zip(&self.partitions);
        let out = partitions.filter(|(_, partition)| matches!(partition.state, State::Out(_)));
        out.map(|(index, partition)| u64::from(partition.delivered.saturating_sub(offset(index))))
            .sum()
    }

    pub(super) fn on(&mut self, news: News, reader: &mut Reader) {
        match news {
            News::Published(partition) => return self.serve(partition, reader),
            News::Acknowledged(Acknowledgement { receipt, done, failure, .. }) => {
                let partition = receipt.slot as u16;
                if let Some(batch) = self.batch(partition).filter(|it| it.serial == receipt.serial)
                {
                    if self.members.get(&batch.member).is_some_and(|member| member.is_overdue) {
                        return self.evict_slow(batch.member, reader);
                    }
                    self.end(partition, batch, done, failure, reader);
                    self.commit_if_due(batch.member, reader);
                    self.serve_skipped(batch.member, reader);
                }
                if !self.awaits_polls {
                    return self.serve(partition, reader);
                }
            }
            News::Expired(partition) => match self.batch(partition as u16) {
                Some(batch) => {
                    match (reader.declared.poll_timeout_by, self.members.get_mut(&batch.member)) {
                        (PollTimeoutBy::Consumer, Some(member)) => member.is_overdue = true,
                        _ => self.evict_slow(batch.member, reader),
                    }
                }
                None => self.partitions[partition as usize].state = State::Idle,
            },
            News::Poll(from, poll) => self.on_poll(from, &poll, reader),
            // Membership does not depend on a connection.
            News::Disconnected(_) => return,
            News::Rebalance => self.is_rebalancing = false,
            News::Rewind => {
                self.all().for_each(|index| self.go_back(index, Move::Rewind(index), reader))
            }
        }
        self.awaits_polls =
            self.awaits_polls && self.members.values().any(|member| member.batches > 0);
        self.all().for_each(|partition| self.serve(partition, reader));
    }

    fn all(&self) -> std::ops::Range<u16> {
        0..self.partitions.len() as u16
    }

    fn batch(&self, partition: u16) -> Option<Batch> {
        match self.partitions.get(usize::from(partition))?.state {
            State::Out(batch) => Some(batch),
            State::Idle | State::BackingOff => None,
        }
    }

    /// The member to which a partition is assigned.
    fn owner(&self, partition: u16) -> Option<NodeId> {
        self.members.keys().nth(usize::from(partition) % self.members.len().max(1)).copied()
    }

    fn on_poll(&mut self, from: NodeId, poll: &Poll, reader: &mut Reader) {
        if self.members.get(&from).is_some_and(|known| known.process != poll.process.0) {
            self.revert(from, reader);
            if reader.declared.membership == Membership::Dynamic && !self.awaited.contains(&from) {
                self.awaited.push(from);
            }
        } else if self.members.get(&from).is_some_and(|known| known.is_overdue) {
            self.evict_slow(from, reader);
        }
        if !self.awaited.contains(&from) {
            self.renew(from, poll, reader);
            self.commit_if_due(from, reader);
        }

        let is_silent =
            |member: &Member| reader.cx.now.since(member.heard) > reader.declared.session_timeout;
        let silent = self.members.iter().filter(|(_, member)| is_silent(member));
        for member in silent.map(|(id, _)| *id).collect::<Vec<NodeId>>() {
            reader.cx.trace_change(Change::Evicted { member, is_slow: false });
            self.evict(member, reader);
        }
    }

    /// A consumer joins, stays or leaves.
    fn renew(&mut self, from: NodeId, poll: &Poll, reader: &mut Reader) {
        let (now, mut current) = (reader.cx.now, 0);
        // A consumer that was paused polls before it has read the deliveries that wait for it.
        let was_away =
            |known: &Member| known.process == poll.process.0 && now.since(known.heard) > OVERDUE;
        let may_lag = reader.declared.polling != Polling::PerPartition
            && self.members.get(&from).is_some_and(was_away);
        for partition in self.all() {
            match self.batch(partition).filter(|it| it.member == from) {
                Some(batch) if poll.held.contains(&batch.serial) => current += 1,
                // The delivery or its commit was lost, or the consumer has restarted.
                Some(batch) if !may_lag && now.since(batch.since) > POLL => {
                    self.end(partition, batch, 0, Some(Reason::Reset), reader)
                }
                _ => {}
            }
        }

        let is_member = self.members.contains_key(&from);
        // A consumer joins again only when it has finished the batches that it has lost.
        let stays = poll.room > 0 && (is_member || current == poll.held.len());
        if stays {
            let new = Member { edge: poll.edge, committed: now, ..Member::default() };
            let member = self.members.entry(from).or_insert(new);
            *member = Member {
                prefetch: poll.room,
                process: poll.process.0,
                heard: now,
                is_overdue: false,
                ..*member
            };
        } else {
            self.members.remove(&from);
        }
        if stays != is_member {
            self.rebalance(reader);
        }
    }

    /// Makes a periodic commit between two polls: if it is time, or the consumer has to hand over a partition.
    fn commit_if_due(&mut self, node: NodeId, reader: &mut Reader) {
        let Some(interval) = reader.declared.commit_interval else { return };
        let is_due = match self.members.get_mut(&node) {
            Some(member) if member.batches > 0 => return,
            Some(member) if reader.cx.now.since(member.committed) >= interval => {
                member.committed = reader.cx.now;
                true
            }
            _ => false,
        };
        for partition in self.all() {
            if self.partitions[usize::from(partition)].uncommitted == Some(node)
                && (is_due || self.owner(partition) != Some(node))
            {
                self.partitions[usize::from(partition)].uncommitted = None;
                reader.record(Move::Checkpoint(partition));
            }
        }
    }

    /// What a consumer has processed since its last periodic commit is delivered again.
    fn revert(&mut self, node: NodeId, reader: &mut Reader) {
        for partition in self.all() {
            if self.partitions[usize::from(partition)].uncommitted == Some(node) {
                self.go_back(partition, Move::Revert(partition), reader);
            }
        }
    }

    fn evict_slow(&mut self, member: NodeId, reader: &mut Reader) {
        let name = reader.cx.kernel.name(member);
        reader
            .cx
            .kernel
            .note(format_args!("{name} has exceeded the poll timeout, and leaves its group"));
        reader.cx.trace_change(Change::Evicted { member, is_slow: true });
        self.evict(member, reader);
    }

    fn evict(&mut self, member: NodeId, reader: &mut Reader) {
        self.members.remove(&member);
        self.awaited.retain(|node| *node != member);
        self.revert(member, reader);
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
            self.awaits_polls = reader.declared.rebalances_eagerly;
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
        self.take_back(batch);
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
        if done > 0 && reader.declared.commit_interval.is_some() {
            it.uncommitted = Some(batch.member);
        }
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

    /// A batch is no longer out. With a member's last one, its poll ends.
    fn take_back(&mut self, batch: Batch) {
        let Some(member) = self.members.get_mut(&batch.member) else { return };
        member.batches = member.batches.saturating_sub(1);
        if member.batches == 0 {
            member.polled = 0;
        }
    }

    /// Begins a member's next poll with the partitions that had to wait for it.
    fn serve_skipped(&mut self, node: NodeId, reader: &mut Reader) {
        let idle = self.members.get_mut(&node).filter(|member| member.batches == 0);
        if let Some(first) = idle.and_then(|member| member.skipped.take()) {
            let all = (first..self.all().end).chain(0..first);
            all.for_each(|partition| self.serve(partition, reader));
        }
    }

    fn has_work(&self, partition: u16, reader: &Reader) -> bool {
        matches!(self.partitions[usize::from(partition)].state, State::Idle)
            && !reader.unread(partition).is_empty()
    }

    /// How many events of a partition its owner gets now.
    fn batch_size(&self, partition: u16, owner: &Member, reader: &Reader) -> u16 {
        let unread = reader.unread(partition).len().min(owner.prefetch.into()) as u16;
        let room = owner.prefetch.saturating_sub(owner.polled);
        match reader.declared.polling {
            Polling::PerPartition => unread,
            // The partitions that have events share the room, so that all workers get some.
            Polling::Parallel if unread.min(room) > 1 => {
                let members = self.members.len();
                let owned = self.all().skip(usize::from(partition) % members).step_by(members);
                let sharing = owned.filter(|other| self.has_work(*other, reader)).count();
                unread.min((room / sharing as u16).max(1))
            }
            Polling::Parallel | Polling::Serial => unread.min(room),
        }
    }

    /// Gives the member that has a partition its next batch, if it can get one.
    fn serve(&mut self, partition: u16, reader: &mut Reader) {
        let is_paused = self.is_rebalancing || self.awaits_polls || !self.awaited.is_empty();
        if is_paused || !self.has_work(partition, reader) {
            return;
        }
        let Some(node) = self.owner(partition) else { return };
        let count = self.batch_size(partition, &self.members[&node], reader);
        let Some(member) = self.members.get_mut(&node) else { return };
        let served = &mut self.partitions[usize::from(partition)];
        if served.uncommitted.is_some_and(|previous| previous != node) {
            return;
        }

        // A single loop fetches nothing while it works.
        let is_busy = reader.declared.polling == Polling::Serial
            && member.batches > 0
            && member.fetched < reader.cx.now;
        if count == 0 || is_busy {
            member.skipped.get_or_insert(partition);
            return;
        }
        member.polled = member.polled.saturating_add(count);
        member.batches += 1;
        member.fetched = reader.cx.now;

        let edge = member.edge;
        let first = reader.offset(partition);
        let end = first + u32::from(count);
        reader.cx.count_attempts(edge, node, count.into());
        reader.meter(edge).requests += u64::from(end.saturating_sub(served.delivered.max(first)));
        served.delivered = served.delivered.max(end);

        let events = reader.unread(partition)[..count.into()].iter();
        let events = events.map(|stored| stored.event).collect();
        let receipt = reader.receipt(partition.into());
        let batch = Batch { member: node, edge, serial: receipt.serial, since: reader.cx.now };
        served.state = State::Out(batch);
        if reader.subscription.commit == Commit::Before {
            commit(partition, edge, count.into(), None, reader);
        }
        let timeout = reader.cx.policy(edge).timeout;
        reader.cx.add_timer(Timer::Redelivery(reader.id, partition.into()), timeout);
        let members = self.members.len() as u16;
        let owned = (self.all().end - partition % members).div_ceil(members);
        reader.deliver(node, vec![(receipt, events)], false, Some(owned));
    }

    /// Goes back to an earlier event of a partition. The commit of a batch that is out will be refused.
    fn go_back(&mut self, partition: u16, step: Move, reader: &mut Reader) {
        self.batch(partition).into_iter().for_each(|batch| self.take_back(batch));
        reader.record(step);
        reader.cx.cancel_timer(Timer::Redelivery(reader.id, partition.into()));
        self.partitions[usize::from(partition)] = Partition::default();
    }

    pub fn size(&self) -> u64 {
        80 * (self.members.len() + self.partitions.len()) as u64
    }
}

/// Moves the group past so many events of a partition.
fn commit(partition: u16, edge: EdgeId, count: u32, error: Option<Reason>, reader: &mut Reader) {
    let events: Vec<_> = reader.unread(partition).iter().take(count as usize).copied().collect();
    events.iter().for_each(|stored| reader.count(stored, edge, error));
    let are_dead = error.is_some();
    reader.record(Move::Advance { partition, count: events.len() as u32, are_dead });

    // What is given up, or processed at most once, must not come again.
    let is_final = are_dead || reader.subscription.commit == Commit::Before;
    if is_final && reader.declared.commit_interval.is_some() {
        reader.record(Move::Checkpoint(partition));
    }
}
