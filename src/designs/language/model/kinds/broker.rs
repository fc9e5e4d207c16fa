//! The settings of a broker, with their defaults filled in.

use kernel::action::Ppm;
use kernel::time::Duration;

use crate::keys;
use crate::model::{EdgeId, Key, Storage};
use crate::quantity::Delay;
use crate::text::settings::Settings;
pub use crate::text::tables::{
    Acks, Commit, Membership, Overflow, PollTimeoutBy, Polling, Redelivery,
};

#[derive(Debug)]
pub struct Broker {
    pub latency: Delay,
    /// A log has partitions, and a queue has none.
    pub partitions: Option<u16>,
    pub retains: bool,
    pub session_timeout: Duration,
    pub rebalance: Duration,
    pub rebalances_eagerly: bool,
    pub prefetch: Option<u16>,
    pub polling: Polling,
    pub poll_timeout_by: PollTimeoutBy,
    pub commit_interval: Option<Duration>,
    pub membership: Membership,
    pub pushes: bool,
    pub redelivery: Redelivery,
    /// The shares of its events that a queue delivers twice, and late.
    pub duplicates: Ppm,
    pub reorders: Ppm,
    pub has_idempotent_producers: bool,
    /// The number of events at which it blocks producers.
    pub capacity: Option<u32>,
    pub max_length: Option<(u32, Overflow)>,
    pub replicas: u16,
    pub storage: Storage,
    pub acks: Acks,
    pub failover: Duration,
    /// The events that share a queue.
    pub shared: Vec<u8>,
    pub subscriptions: Vec<Subscription>,
}

/// A consumer group of one event, or of several that share a queue.
#[derive(Debug)]
pub struct Subscription {
    /// In ascending order.
    pub events: Vec<u8>,
    pub group: String,
    /// Where its events are stored. The topic of a single event has that event's index, and shared ones follow.
    pub topic: usize,
    /// The index of the group among those of the topic.
    pub index: u16,
    pub commit: Commit,
    /// The edges to the services that have consumers in it.
    pub edges: Vec<EdgeId>,
}

impl Broker {
    pub(super) fn of(settings: &Settings) -> Broker {
        let retains = settings.flag(keys::RETAIN);
        let partitions = settings.optional(keys::PARTITIONS).or(retains.then_some(1));
        let events = |key| settings.optional(key).map(|count| count as u32);
        let overflow = settings.choice(keys::OVERFLOW);
        let of_queue = |key| if partitions.is_none() { settings.get(key) } else { Ppm(0) };
        Broker {
            latency: settings.get(keys::LATENCY),
            partitions,
            retains,
            session_timeout: settings.get(keys::SESSION_TIMEOUT),
            rebalance: settings.get(keys::REBALANCE),
            rebalances_eagerly: settings.flag(keys::EAGER_REBALANCE),
            prefetch: settings.optional(keys::PREFETCH),
            // A profile has these whether or not the design makes its log a queue, or its queue a log.
            polling: partitions.map_or(Polling::Parallel, |_| settings.choice(keys::POLL)),
            commit_interval: partitions.and(settings.optional(keys::COMMIT_INTERVAL)),
            pushes: partitions.is_none() && settings.flag(keys::PUSH),
            duplicates: of_queue(keys::DUPLICATES),
            reorders: of_queue(keys::REORDERS),
            poll_timeout_by: settings.choice(keys::POLL_TIMEOUT_BY),
            membership: settings.choice(keys::MEMBERSHIP),
            redelivery: settings.choice(keys::REDELIVERY),
            has_idempotent_producers: settings.flag(keys::IDEMPOTENT_PRODUCERS),
            capacity: events(keys::CAPACITY),
            max_length: events(keys::MAX_LENGTH).map(|most| (most, overflow)),
            replicas: settings.optional(keys::REPLICAS).unwrap_or(1),
            storage: settings.choice(keys::STORAGE),
            acks: settings.choice(keys::ACKS),
            failover: settings.get(keys::FAILOVER),
            shared: Vec::new(),
            subscriptions: Vec::new(),
        }
    }

    /// The partition that has the events of a key.
    pub fn partition_of(&self, key: Key) -> u16 {
        use common::placement::{hash, modulo};
        modulo(hash(key.into()), self.partitions.unwrap_or(1).into()) as u16
    }

    /// Whether it knows its consumers, and notices when one is silent.
    pub fn has_sessions(&self) -> bool {
        self.partitions.is_some() || self.pushes
    }

    /// Whether its leader needs other nodes to acknowledge an event.
    pub fn waits_for_followers(&self) -> bool {
        self.replicas > 1 && self.acks != Acks::Leader
    }

    /// The indexes of the subscriptions to an event.
    pub fn groups_of(&self, event: u8) -> impl Iterator<Item = u16> {
        let all = (0..).zip(&self.subscriptions);
        all.filter(move |(_, subscription)| subscription.events.contains(&event))
            .map(|(index, _)| index)
    }

    /// The indexes of the subscriptions that read a topic.
    pub fn readers_of(&self, topic: usize) -> impl Iterator<Item = u16> {
        let all = (0..).zip(&self.subscriptions);
        all.filter(move |(_, subscription)| subscription.topic == topic).map(|(index, _)| index)
    }
}
