//! The topic of a message broker: messages in partitions, and the committed offsets of consumer groups.
//!
//! Every group gets each message, and the messages of a partition one after the other. What was delivered
//! stays hidden from the group until it is acknowledged, or until its visibility timeout expires. Then it is
//! delivered again. After too many deliveries, a message can become a dead letter, so that those behind it
//! go on.
//!
//! A topic is plain data for the disk of a broker. It knows neither nodes nor time: its owner decides which
//! consumer of a group gets a delivery, and sets a timer for each. So it is a log with offsets, as in Apache
//! Kafka, and a queue with visibility timeouts, as in Amazon SQS.

use kernel::vec_map::VecMap;
use pattern::declare::Tone;
use pattern::view::collect;
use pattern::widget::{Cell, QueueView};

/// A partition, as a group of consumers reads it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Subscription {
    /// The group.
    pub group: u16,
    /// The partition.
    pub partition: u16,
}

/// A group's committed offset in a partition, and its delivery in flight.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Progress {
    /// The offset of the first message that is not acknowledged.
    pub offset: u32,
    /// Whether that one is in flight.
    pub is_hidden: bool,
    /// How often it was delivered.
    pub deliveries: u16,
}

/// A message for a consumer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Delivery<M> {
    /// The group, and the partition that it is from.
    pub of: Subscription,
    pub offset: u32,
    pub message: M,
}

/// A topic.
#[derive(Clone, Debug, Hash)]
pub struct Topic<M> {
    partitions: Vec<Vec<M>>,
    /// The offset of the first message that each partition still has.
    starts: Vec<u32>,
    progress: VecMap<Subscription, Progress>,
    /// Messages that were given up, each with its group.
    dead: Vec<(u16, M)>,
}

impl<M> Default for Topic<M> {
    fn default() -> Topic<M> {
        let (partitions, starts, dead) = (Vec::new(), Vec::new(), Vec::new());
        Topic { partitions, starts, progress: VecMap::default(), dead }
    }
}

impl<M: Clone> Topic<M> {
    /// The broker boots, with this many partitions and groups. After a crash it delivers again what was not
    /// acknowledged.
    pub fn boot(&mut self, partitions: u16, groups: u16) {
        self.partitions.resize(partitions.into(), Vec::new());
        self.starts.resize(partitions.into(), 0);
        for group in 0..groups {
            for partition in 0..partitions {
                let of = Subscription { group, partition };
                self.progress.get_or_insert_with(of, Progress::default).is_hidden = false;
            }
        }
    }

    /// Appends a message to a partition.
    pub fn publish(&mut self, partition: u16, message: M) {
        self.partitions[usize::from(partition)].push(message);
    }

    /// A message for a consumer of a group. It comes from the partition with the group's
    /// lowest offset, and is invisible to other consumers from then on.
    pub fn deliver(&mut self, group: u16) -> Option<Delivery<M>> {
        let visible = |(of, progress): &&(Subscription, Progress)| {
            of.group == group && !progress.is_hidden && progress.offset < self.end(of.partition)
        };
        let (of, _) =
            *self.progress.iter().filter(visible).min_by_key(|(_, progress)| progress.offset)?;

        let message = self.unacknowledged(of).first()?.clone();
        let progress = self.progress.get_mut(&of)?;
        progress.is_hidden = true;
        progress.deliveries = progress.deliveries.saturating_add(1);
        Some(Delivery { of, offset: progress.offset, message })
    }

    /// The messages of a partition that a group has not acknowledged.
    pub fn unacknowledged(&self, of: Subscription) -> &[M] {
        let offset = self.progress.get(&of).map_or(0, |progress| progress.offset);
        self.from(of.partition, offset)
    }

    /// The messages of a partition from an offset on.
    fn from(&self, partition: u16, offset: u32) -> &[M] {
        let start = self.starts.get(usize::from(partition)).copied().unwrap_or_default();
        self.partition(partition).get((offset - start) as usize..).unwrap_or_default()
    }

    /// The offset of the next message of a partition.
    fn end(&self, partition: u16) -> u32 {
        let start = self.starts.get(usize::from(partition)).copied().unwrap_or_default();
        start + self.partition(partition).len() as u32
    }

    /// Deletes the messages of a partition that all groups have acknowledged, once they are half of it.
    pub fn trim(&mut self, partition: u16) {
        let (first, index) = (self.first(partition), usize::from(partition));
        let done = (first - self.starts[index]) as usize;
        if done * 2 >= self.partitions[index].len() {
            self.partitions[index].drain(..done);
            self.starts[index] = first;
        }
    }

    /// A group begins again with the first message that a partition has.
    pub fn rewind(&mut self, of: Subscription) {
        let offset = self.starts[usize::from(of.partition)];
        self.progress.insert(of, Progress { offset, ..Progress::default() });
    }

    /// A consumer acknowledges all messages before an offset. Returns whether that is new. An offset beyond the
    /// end is ignored: it is for messages that were lost with a disk.
    pub fn acknowledge(&mut self, of: Subscription, offset: u32) -> bool {
        let end = self.end(of.partition);
        let Some(progress) = self.progress.get_mut(&of) else { return false };
        let is_new = offset > progress.offset && offset <= end;
        if is_new {
            *progress = Progress { offset, ..Progress::default() };
        }
        is_new
    }

    /// A visibility timeout expires: the message can be delivered again. If `most` is given, it
    /// becomes a dead letter after this many deliveries, and is returned.
    pub fn expire(&mut self, of: Subscription, most: Option<u16>) -> Option<M> {
        let progress = self.progress.get_mut(&of)?;
        progress.is_hidden = false;
        if most.is_none_or(|most| progress.deliveries < most) {
            return None;
        }
        let index = usize::from(of.partition);
        let dead = self.partitions[index].get((progress.offset - self.starts[index]) as usize)?;
        progress.offset += 1;
        progress.deliveries = 0;
        self.dead.push((of.group, dead.clone()));
        Some(dead.clone())
    }

    /// The messages of a partition, without those that were trimmed; none before the broker has booted.
    pub fn partition(&self, partition: u16) -> &[M] {
        self.partitions.get(usize::from(partition)).map_or(&[], Vec::as_slice)
    }

    /// The number of messages that it has.
    pub fn stored(&self) -> usize {
        self.partitions.iter().map(Vec::len).sum()
    }

    /// All subscriptions, group after group, with their progress.
    pub fn progress(&self) -> &VecMap<Subscription, Progress> {
        &self.progress
    }

    /// The messages that were given up, each with the group that could not process it.
    pub fn dead(&self) -> &[(u16, M)] {
        &self.dead
    }

    /// The progress of each group in a partition.
    fn readers(&self, partition: u16) -> impl Iterator<Item = Progress> {
        let readers = self.progress.iter().filter(move |(of, _)| of.partition == partition);
        readers.map(|(_, progress)| *progress)
    }

    /// The first offset of a partition that some group has not acknowledged.
    fn first(&self, partition: u16) -> u32 {
        self.readers(partition).map(|progress| progress.offset).min().unwrap_or_default()
    }

    /// How many messages some group has not acknowledged.
    pub fn lag(&self) -> u32 {
        let partitions = 0..self.partitions.len() as u16;
        partitions.map(|index| self.end(index) - self.first(index)).sum()
    }

    /// The messages that some group has not acknowledged, partition after partition. Each comes with the highest
    /// number of deliveries among the groups that have it in flight, or 0.
    pub fn waiting(&self) -> impl Iterator<Item = (u16, &M)> {
        (0..self.partitions.len() as u16).flat_map(move |partition| {
            let first = self.first(partition);
            (first..).zip(self.from(partition, first)).map(move |(offset, message)| {
                let has_in_flight = |group: &Progress| group.is_hidden && group.offset == offset;
                let in_flight = self.readers(partition).filter(has_in_flight);
                let tries = in_flight.map(|group| group.deliveries).max();
                (tries.unwrap_or_default(), message)
            })
        })
    }

    /// The waiting messages as a widget. `words` says what one is called, in at most four characters and in
    /// full.
    pub fn view(&self, name: &'static str, words: impl Fn(&M) -> (String, String)) -> QueueView {
        let cell = |(tries, message): (u16, &M)| {
            let (short, full) = words(message);
            let (tone, how) = match tries {
                0 => (Tone::Quiet, "is waiting".into()),
                1 => (Tone::Leading, "is in flight".into()),
                more => (Tone::Bad, format!("was delivered {more} times")),
            };
            Cell::new(short, format_args!("{full} {how}"), tone)
        };
        let cells = collect(self.waiting().take(8).map(cell));
        QueueView { name, cells, length: self.lag(), capacity: None }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The topic of one group.
    fn topic(partitions: u16, messages: &str) -> Topic<char> {
        let mut topic = Topic::default();
        topic.boot(partitions, 1);
        for (index, message) in (0..).zip(messages.chars()) {
            topic.publish(index % partitions, message);
        }
        topic
    }

    /// The message of the next delivery to the first group.
    fn delivered(topic: &mut Topic<char>) -> String {
        String::from_iter(topic.deliver(0).map(|it| it.message))
    }

    const FIRST: Subscription = Subscription { group: 0, partition: 0 };

    #[test]
    fn a_partition_goes_on_when_its_message_is_acknowledged() {
        let mut topic = topic(2, "abcd");
        assert_eq!([(); 3].map(|()| delivered(&mut topic)), ["a", "b", ""]);
        assert!(topic.acknowledge(FIRST, 1));
        assert!(!topic.acknowledge(FIRST, 1), "it was acknowledged before");
        assert!(!topic.acknowledge(FIRST, 3), "the partition has only two");
        assert_eq!([(); 2].map(|()| delivered(&mut topic)), ["c", ""]);
        assert!(topic.waiting().eq([(1, &'c'), (1, &'b'), (0, &'d')]));
    }

    #[test]
    fn what_nobody_acknowledges_is_delivered_again_and_given_up_at_last() {
        let mut topic = topic(1, "ab");
        assert_eq!((delivered(&mut topic), topic.expire(FIRST, Some(2))), ("a".into(), None));
        assert_eq!((delivered(&mut topic), topic.expire(FIRST, Some(2))), ("a".into(), Some('a')));
        assert_eq!((topic.dead(), topic.lag()), (&[(0, 'a')][..], 1));
        // Without a limit, it is delivered forever.
        for _ in 0..9 {
            assert_eq!((delivered(&mut topic), topic.expire(FIRST, None)), ("b".into(), None));
        }
    }

    #[test]
    fn after_a_crash_everything_that_is_not_acknowledged_is_delivered_again() {
        let mut topic = topic(1, "ab");
        assert_eq!(delivered(&mut topic), "a");
        topic.boot(1, 2);
        assert_eq!(delivered(&mut topic), "a");
        assert_eq!(topic.deliver(1).map(|it| it.message), Some('a'), "each group gets it");
        assert!(topic.waiting().eq([(2, &'a'), (0, &'b')]));
        let view = topic.view("topic", |message| (message.to_string(), message.to_string()));
        assert_eq!(view.cells[0].full, "a was delivered 2 times");
    }
}
