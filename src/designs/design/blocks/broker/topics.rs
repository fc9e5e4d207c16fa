//! The disk of a broker: its events, and how far each consumer group has come.
//!
//! A leader and its followers apply the same [`Change`]s. Who has which event, and how often it was delivered, is no
//! such change, so a new leader delivers everything again that was not committed.

use std::collections::VecDeque;

use common::broker::{Subscription, Topic};
use kernel::ids::NodeId;
use kernel::time::Time;

use super::queue::{self, Pending};
use crate::model;
use crate::runtime::keys::{IdempotencyKey, Keys};
use crate::runtime::message::Event;

#[derive(Clone, Debug, Default, Hash)]
pub struct Topics {
    pub(super) topics: Vec<Topic<Stored>>,
    /// How many events of each name were published.
    pub(super) published: Vec<u32>,
    /// For each subscription.
    pub(super) groups: Vec<Position>,
    /// The idempotency keys of producers.
    pub(super) keys: Keys,
    /// The events that consumers cannot see yet, because too few nodes have them.
    pub(super) staged: VecDeque<Staged>,
    /// The highest term that the node knows.
    pub(super) term: u32,
    pub(super) version: Version,
}

/// How much a node has. The term of the leader from which it has that counts first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Version {
    pub term: u32,
    /// The number of changes.
    pub index: u64,
}

#[derive(Clone, Copy, Debug, Hash)]
pub struct Staged {
    pub event: Event,
    /// The node that has accepted it, and the version that this made.
    pub leader: NodeId,
    pub version: Version,
    pub accepted: Time,
}

#[derive(Clone, Copy, Debug, Hash)]
pub struct Stored {
    pub event: Event,
    pub published: Time,
}

/// How far a consumer group has come.
#[derive(Clone, Debug, Default, Hash)]
pub struct Position {
    pub lag: u32,
    pub dead: u32,
    /// For a queue: the events that have left the topic, and are not acknowledged.
    pub taken: queue::Taken,
}

#[derive(Clone, Copy, Debug, Hash)]
pub enum Change {
    /// A new event, with its idempotency key and when that expires.
    Accepted(Staged, Option<(IdempotencyKey, Time)>),
    /// The first staged event goes into its topic.
    Published,
    /// The group of this subscription has moved.
    Moved(u16, Move),
}

#[derive(Clone, Copy, Debug, Hash)]
pub enum Move {
    /// The group is done with an event of a queue.
    Remove { offset: u32, is_dead: bool },
    /// It is done with the next events of a partition.
    Advance { partition: u16, count: u32, are_dead: bool },
    /// A periodic commit keeps its position in a partition.
    Checkpoint(u16),
    /// It goes back to that commit.
    Revert(u16),
    /// It goes back to the first event of a partition.
    Rewind(u16),
}

impl Topics {
    pub fn version(&self) -> Version {
        self.version
    }

    /// The events that are not committed, summed over the groups.
    pub fn unacknowledged(&self) -> u64 {
        self.groups.iter().map(|group| u64::from(group.lag)).sum()
    }

    /// The offset of the first event of a partition that a group has not read.
    pub(super) fn offset(&self, subscription: &model::Subscription, partition: u16) -> u32 {
        offset_of(&self.topics[subscription.topic], of(subscription, partition))
    }

    /// Sets a new disk up.
    pub(super) fn open(&mut self, events: usize, declared: &model::Broker) {
        let topics = declared.subscriptions.iter().map(|subscription| subscription.topic + 1);
        self.topics.resize(topics.fold(events, usize::max), Topic::default());
        self.published.resize(events, 0);
        self.groups.resize(declared.subscriptions.len(), Position::default());

        let positions_per_group = if declared.commit_interval.is_some() { 2 } else { 1 };
        for (index, topic) in self.topics.iter_mut().enumerate() {
            let groups = declared.readers_of(index).count() as u16;
            topic.boot(declared.partitions.unwrap_or(1), groups * positions_per_group);
        }
    }

    pub(super) fn apply(&mut self, change: &Change, declared: &model::Broker) {
        self.version.index += 1;
        match *change {
            Change::Accepted(staged, key) => {
                if let Some((key, expiry)) = key {
                    self.keys.insert(key, expiry, Ok(0), staged.accepted);
                }
                self.staged.push_back(staged);
            }
            Change::Published => self.publish(declared),
            Change::Moved(id, step) => self.move_group(id, step, declared),
        }
    }

    fn publish(&mut self, declared: &model::Broker) {
        let Some(Staged { mut event, accepted, .. }) = self.staged.pop_front() else { return };
        event.origin.order = self.next_order(event.topic, declared);
        self.published[usize::from(event.topic)] += 1;

        for id in declared.groups_of(event.topic).map(usize::from) {
            let subscription = &declared.subscriptions[id];
            // A topic stores an event once, however many groups read it.
            if subscription.index == 0 {
                let stored = Stored { event, published: accepted };
                let partition = declared.partition_of(event.origin.key);
                self.topics[subscription.topic].publish(partition, stored);
            }
            self.groups[id].lag += 1;
        }
    }

    /// The place of the next event of this name, among all that share its queue.
    pub(super) fn next_order(&self, event: u8, declared: &model::Broker) -> u32 {
        let events = if declared.shared.contains(&event) { &declared.shared[..] } else { &[event] };
        events.iter().map(|event| self.published[usize::from(*event)]).sum()
    }

    fn move_group(&mut self, id: u16, step: Move, declared: &model::Broker) {
        let subscription = &declared.subscriptions[usize::from(id)];
        let topic = &mut self.topics[subscription.topic];
        let position = &mut self.groups[usize::from(id)];
        // The topic takes the periodic commits for a further group, and so keeps the events after them.
        let checkpoint = |partition| Subscription {
            group: subscription.index + declared.readers_of(subscription.topic).count() as u16,
            partition,
        };

        match step {
            Move::Remove { offset, is_dead } => {
                // A follower learns only now that the events up to this one were taken.
                while offset_of(topic, of(subscription, 0)) <= offset
                    && position.take_next(topic, subscription).is_some()
                {}
                position.taken.remove(&offset);
                position.finish(1, is_dead);
            }
            Move::Advance { partition, count, are_dead } => {
                let read = of(subscription, partition);
                topic.acknowledge(read, offset_of(topic, read) + count);
                position.finish(count, are_dead);
                if !declared.retains {
                    topic.trim(partition);
                }
            }
            Move::Checkpoint(partition) => {
                let offset = offset_of(topic, of(subscription, partition));
                topic.acknowledge(checkpoint(partition), offset);
            }
            Move::Revert(partition) | Move::Rewind(partition) => {
                if matches!(step, Move::Rewind(_)) && declared.commit_interval.is_some() {
                    topic.rewind(checkpoint(partition));
                }
                let read = of(subscription, partition);
                let before = offset_of(topic, read);
                topic.rewind(read);
                topic.acknowledge(read, offset_of(topic, checkpoint(partition)));
                position.lag += before - offset_of(topic, read);
            }
        }
    }

    /// The events of a partition that a group is not done with; of a queue, those that it has not taken.
    pub(super) fn unread(&self, subscription: &model::Subscription, partition: u16) -> &[Stored] {
        self.topics[subscription.topic].unacknowledged(of(subscription, partition))
    }

    /// The events that a group is not done with, each with its subscription.
    pub fn pending<'a>(
        &'a self,
        declared: &'a model::Broker,
    ) -> impl Iterator<Item = (u16, &'a Event)> {
        let groups = (0..).zip(declared.subscriptions.iter().zip(&self.groups));
        groups.flat_map(move |(id, (subscription, position))| {
            let partitions = 0..declared.partitions.unwrap_or(1);
            let unread = partitions.flat_map(move |index| self.unread(subscription, index));
            let taken = position.taken.values().map(|pending| &pending.stored);
            let staged = self.staged.iter().map(|staged| &staged.event);
            let events = unread.chain(taken).map(|stored| &stored.event).chain(staged);
            events.map(move |event| (id, event))
        })
    }

    /// The lag of the group that is furthest behind.
    pub(super) fn lag(&self) -> u32 {
        self.groups.iter().map(|group| group.lag).max().unwrap_or(0)
    }

    /// The number of events, of all topics, that a group still needs.
    pub(super) fn backlog(&self, declared: &model::Broker) -> u32 {
        let lag = |id| self.groups[usize::from(id)].lag;
        let of_topic = |topic| declared.readers_of(topic).map(lag).max().unwrap_or(0);
        (0..self.topics.len()).map(of_topic).sum::<u32>() + self.staged.len() as u32
    }

    /// When the oldest event that a group still needs was published.
    pub(super) fn oldest(&self, declared: &model::Broker) -> Option<Time> {
        let of_group = |(subscription, position): (&model::Subscription, &Position)| {
            let partitions = 0..declared.partitions.unwrap_or(1);
            let unread = partitions.filter_map(|index| self.unread(subscription, index).first());
            let taken = position.taken.values().next().map(|pending| &pending.stored);
            unread.chain(taken).map(|stored| stored.published).min()
        };
        let groups = declared.subscriptions.iter().zip(&self.groups);
        groups.filter(|(_, position)| position.lag > 0).filter_map(of_group).min()
    }

    pub fn dead_letters(&self) -> u32 {
        self.groups.iter().map(|group| group.dead).sum()
    }

    /// About how many bytes they take.
    pub fn size(&self) -> u64 {
        let stored = self.topics.iter().map(Topic::stored).sum::<usize>() + self.staged.len();
        let taken = self.groups.iter().map(|group| group.taken.len()).sum::<usize>();
        110 * stored as u64 + 200 * taken as u64 + self.keys.size()
    }
}

impl Position {
    /// Moves the next event of a queue from the topic to the taken ones, and returns its offset.
    pub fn take_next(
        &mut self,
        topic: &mut Topic<Stored>,
        subscription: &model::Subscription,
    ) -> Option<u32> {
        let read = of(subscription, 0);
        let stored = *topic.unacknowledged(read).first()?;
        let offset = offset_of(topic, read);
        topic.acknowledge(read, offset + 1);
        topic.trim(0);
        self.taken.insert(offset, Pending::new(stored, subscription.edges[0]));
        Some(offset)
    }

    fn finish(&mut self, count: u32, are_dead: bool) {
        self.lag = self.lag.saturating_sub(count);
        self.dead += if are_dead { count } else { 0 };
    }
}

/// A partition as a subscription reads it.
pub fn of(subscription: &model::Subscription, partition: u16) -> Subscription {
    Subscription { group: subscription.index, partition }
}

pub fn offset_of(topic: &Topic<Stored>, read: Subscription) -> u32 {
    topic.progress().get(&read).map_or(0, |progress| progress.offset)
}
