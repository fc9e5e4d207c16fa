//! What each mode guarantees, and what it does not.
//!
//! A message is *settled* for a group once it has taken effect in the group's database, or is one of its dead letters.
//! `always` runs a check after every event. `each` lists what is `outstanding`, which must end `within` a time that
//! the `backlog` extends. `exercised_when` says when a check was put to the test. The table comes first, then the
//! [`Audit`] that the checks keep, the safety checks, the liveness checks, and their deadlines.

use super::{Cluster, Delivery, Item, Kind, Mode, Node, THE_BROKER, THE_PRODUCER};
use common::allowance::{fails_over, is_stopped, milestones};
use common::broker::Subscription;
use common::checked::Checked;
use common::unhashed::Unhashed;
use kernel::ids::RecordId;
use kernel::prose;
use kernel::vec_map::VecMap;
use pattern::loss::under_way;
use pattern::prelude::*;

const NO_EFFECT: &str = "no message has taken effect";
const NOT_AT_MOST_ONCE: &str = "only with mode=at-least-once or effectively-once";

properties! {
    pub const PROPERTIES: [Property<Delivery>];

    /// No duplicates: no message takes effect twice
    "never-twice" from "Apache Kafka: message delivery semantics": always(takes_effect_once)
        .only_if("only with mode=at-most-once or effectively-once", |params| params.mode != Mode::AtLeastOnce)
        .exercised_when(has_effect).until_then(NO_EFFECT);

    /// No early acknowledgement: an acknowledged message has taken effect
    "effect-first" from "Apache Kafka: message delivery semantics": always(effect_first)
        .only_if(NOT_AT_MOST_ONCE, |params| params.mode != Mode::AtMostOnce)
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::Ack)).until_then("no message has been acknowledged")
        .after_crashes();

    /// No loss: every message takes effect or becomes a dead letter
    "never-lost" from "Apache Kafka: message delivery semantics":
        each(outstanding: missing, sentence: describe, within: deadline, backlog: backlog)
        .only_if(NOT_AT_MOST_ONCE, |params| params.mode != Mode::AtMostOnce)
        .also_under_faults_if(a_consumer_works)
        .lost_if(lost_for_good);

    /// At least once: no message takes effect twice
    "at-least-once-repeats" from "Amazon SQS: at-least-once delivery": always(takes_effect_once)
        .only_if("only with mode=at-least-once", |params| params.mode == Mode::AtLeastOnce)
        .exercised_when(has_effect).until_then(NO_EFFECT),
        limitation "a message can be delivered more than once, and the database does not recognise it";

    /// At most once: every message takes effect, or becomes a dead letter
    "at-most-once-loses" from "Apache Kafka: message delivery semantics":
        each(outstanding: missing, sentence: describe, within: deadline, backlog: backlog)
        .only_if("only with mode=at-most-once", |params| params.mode == Mode::AtMostOnce)
        .undecided(abandoned)
        .lost_if(lost_for_good),
        limitation "a message is acknowledged before it is processed, and is never redelivered";

    /// Durability: the broker keeps a confirmed message until every group has dealt with it
    "durable" from "Apache Kafka: message delivery semantics": always(durable)
        .exercised_when(|_, audit, _, _| audit.confirmed.is_some()).until_then("no message has been confirmed")
        .after_crashes();

    /// While the producer publishes, messages keep taking effect in every group
    "progress" from "Apache Kafka: message delivery semantics":
        each(outstanding: starved, sentence: describe_starved, within: deadline, backlog: further_messages)
        .only_if("only with its own workload", |params| params.every > Duration::ZERO)
        .assumes(timeouts_suffice)
        .also_under_faults_if(a_consumer_works);
}

/// What the checks remember of the run. A lost disk takes none of it away.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// All messages that the broker has ever stored, and how much of each partition that includes.
    stored: Vec<Item>,
    partitions: VecMap<u16, Checked>,
    groups: VecMap<u16, Group>,
    /// The message whose confirmation the producer waits for.
    publishing: Option<Item>,
    /// The last message that was confirmed to the producer.
    confirmed: Option<(Item, RecordId)>,
    /// When each message last took effect at each database.
    effects: VecMap<(NodeId, u32), RecordId>,
    /// The message that no node keeps for a group, and since when.
    dropped: Unhashed<Option<((Item, u16), Time)>>,
}

#[derive(Clone, Copy, Debug, Default, Hash)]
struct Group {
    /// The length of the prefix of `stored` that is settled.
    settled: u32,
    /// The number of the producer's latest message at the time of the group's last effect.
    served: u32,
}

impl Audit {
    /// After an event at a node: notes new confirmations and stored messages, and how far each group has settled them.
    pub(super) fn observe(&mut self, params: &Delivery, cluster: &Cluster, id: NodeId) {
        if id == THE_PRODUCER {
            let before = std::mem::replace(&mut self.publishing, publishing(cluster));
            if before != self.publishing && cluster.received(Kind::Published) {
                self.confirmed = before.map(|item| (item, cluster.record)).or(self.confirmed);
            }
        } else if id == THE_BROKER {
            for partition in 0..params.partitions {
                let checked = self.partitions.get_or_insert_with(partition, Checked::default);
                self.stored.extend(checked.new_items(cluster.disk(id).topic.partition(partition)));
            }
        }

        for index in 0..params.groups {
            if id != THE_BROKER && id != params.database(index) {
                continue;
            }
            let group = self.groups.get_or_insert_with(index, Group::default);
            // A crash may have lost the disk, and effects or dead letters with it.
            if cluster.node(id).is_none() {
                group.settled = 0;
            }
            let rest = self.stored[group.settled as usize..].iter();
            let settled = rest.take_while(|item| is_settled(params, cluster, index, item));
            group.settled += settled.count() as u32;
            if effect(cluster, id).is_some() {
                group.served = cluster.disk(THE_PRODUCER).serial;
            }
        }
    }

    fn group(&self, group: u16) -> Group {
        self.groups.get(&group).copied().unwrap_or_default()
    }

    /// The stored messages from the first one on that is not settled for a group.
    fn unsettled(&self, group: u16) -> &[Item] {
        &self.stored[self.group(group).settled as usize..]
    }
}

fn publishing(cluster: &Cluster) -> Option<Item> {
    let Node::Producer(producer) = cluster.node(THE_PRODUCER)? else { return None };
    producer.waiting().copied()
}

/// The number of the message that has just taken effect at a database.
fn effect(cluster: &Cluster, id: NodeId) -> Option<u32> {
    let Node::Database(Unhashed(number)) = cluster.node(id)? else { return None };
    *number
}

fn has_effect(_: &Delivery, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    effect(cluster, id).is_some()
}

/// The messages that a consumer has received and not finished.
pub(super) fn unfinished(cluster: &Cluster, id: NodeId) -> Vec<Item> {
    let Some(Node::Consumer(consumer)) = cluster.node(id) else { return Vec::new() };
    collect(consumer.unfinished())
}

pub(super) fn is_with_consumer(
    params: &Delivery,
    cluster: &Cluster,
    group: u16,
    item: Item,
) -> bool {
    params.members(group).any(|id| unfinished(cluster, id).contains(&item))
}

pub(super) fn is_settled(params: &Delivery, cluster: &Cluster, group: u16, item: &Item) -> bool {
    let disk = cluster.disk(params.database(group));
    // The number is not enough, because a producer that has lost its disk reuses numbers. The operation is unique.
    let has_effect = disk.effects.get(&item.number).and(disk.applied.0.get(&item.op.0)).is_some();
    has_effect
        || cluster.disk(THE_BROKER).topic.dead().iter().rev().any(|dead| *dead == (group, *item))
}

/// Whether the topic has this message, and not just one with the same number.
fn is_in_topic(params: &Delivery, cluster: &Cluster, item: &Item) -> bool {
    let partition = cluster.disk(THE_BROKER).topic.partition(params.partition(item));
    partition.iter().rev().any(|other| other == item)
}

fn is_unacknowledged(params: &Delivery, cluster: &Cluster, group: u16, item: &Item) -> bool {
    let subscription = Subscription { group, partition: params.partition(item) };
    cluster.disk(THE_BROKER).topic.unacknowledged(subscription).contains(item)
}

/// The message that has just taken effect at a database had no effect there before.
fn takes_effect_once(_: &Delivery, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(number) = effect(cluster, id) else { return Ok(()) };
    let times = cluster.disk(id).effects.get(&number).copied().unwrap_or_default();
    let earlier = audit.effects.insert((id, number), cluster.record);
    if earlier.is_none() && times < 2 {
        return Ok(());
    }
    let times = prose::times(times.max(2));
    let reason = format!("message {number} has taken effect {times} at {}", cluster.name(id));
    cluster.violation_since(reason, earlier)
}

/// After an event of the broker, or a crash: the last acknowledged message of each partition is settled.
fn effect_first(params: &Delivery, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if id != THE_BROKER && cluster.node(id).is_some() {
        return Ok(());
    }
    let topic = &cluster.disk(THE_BROKER).topic;
    let early = topic.progress().iter().find_map(|(of, progress)| {
        let last = progress.offset.checked_sub(1)?;
        let item = topic.partition(of.partition).get(last as usize)?;
        (!is_settled(params, cluster, of.group, item)).then_some((*item, of.group))
    });
    cluster.violation_if(early, |(item, group)| {
        let [broker, database] = [THE_BROKER, params.database(group)].map(|id| cluster.name(id));
        format!("{item} is acknowledged at {broker}, but has no effect at {database}")
    })
}

/// The topic has a message when it is confirmed. After a crash, it has all confirmed ones that some group still needs.
fn durable(params: &Delivery, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some((last, record)) = audit.confirmed else { return Ok(()) };
    let is_missing = |item: &Item| !is_in_topic(params, cluster, item);
    let is_needed =
        |item: &Item| (0..params.groups).any(|group| !is_settled(params, cluster, group, item));
    let lost = if id == THE_PRODUCER && cluster.received(Kind::Published) {
        let was_never_stored = || !audit.stored.contains(&last);
        (is_missing(&last) && (was_never_stored() || is_needed(&last))).then_some(last)
    } else if id == THE_BROKER && cluster.node(id).is_none() {
        let mut unsettled = (0..params.groups).flat_map(|group| audit.unsettled(group)).copied();
        unsettled.find(|item| item.number <= last.number && is_missing(item) && is_needed(item))
    } else {
        None
    };
    let Some(item) = lost else { return Ok(()) };
    let [producer, broker] = [THE_PRODUCER, THE_BROKER].map(|id| cluster.name(id));
    let reason = format!("{item} was confirmed to {producer}, but {broker} has lost it");
    cluster.violation_since(reason, (id == THE_BROKER && item == last).then_some(record))
}

#[derive(Hash)]
struct Missing {
    item: Item,
    /// The group for which it is not settled, or `None` if the producer waits for its confirmation.
    group: Option<u16>,
}

/// The outstanding messages. A group's backlog is only sampled: its oldest message, and some later ones.
fn missing(params: &Delivery, audit: &Audit, cluster: &Cluster) -> Vec<Missing> {
    let mut missing = Vec::new();
    for group in 0..params.groups {
        let indexes = milestones(audit.group(group).settled..audit.stored.len() as u32);
        let items = indexes.map(|index| audit.stored[index as usize]);
        let unsettled = items.filter(|item| !is_settled(params, cluster, group, item));
        missing.extend(unsettled.map(|item| Missing { item, group: Some(group) }));
    }
    missing.extend(publishing(cluster).map(|item| Missing { item, group: None }));
    missing
}

fn describe(params: &Delivery, cluster: &Cluster, Missing { item, group }: Missing) -> String {
    let broker = cluster.name(THE_BROKER);
    let Some(group) = group else { return format!("{item} is not confirmed by {broker}") };
    let database = cluster.name(params.database(group));
    let fate = match is_unacknowledged(params, cluster, group, &item) {
        true => "waits at",
        false if is_in_topic(params, cluster, &item) => "is acknowledged at",
        false => "was lost by",
    };
    format!("{item} {fate} {broker}, and has no effect at {database}")
}

/// Keeps the property from passing while a message is dropped, however long the timeouts are.
fn abandoned(params: &Delivery, audit: &Audit, cluster: &Cluster) -> Option<String> {
    let (item, group) = dropped(params, audit, cluster)?;
    Some(describe(params, cluster, Missing { item, group: Some(group) }))
}

/// A group's oldest unsettled message, and that group, if no node has the message to send it again.
fn dropped(params: &Delivery, audit: &Audit, cluster: &Cluster) -> Option<(Item, u16)> {
    (0..params.groups).find_map(|group| {
        let item = *audit.unsettled(group).first()?;
        let is_kept = is_unacknowledged(params, cluster, group, &item)
            || is_with_consumer(params, cluster, group, item)
            || publishing(cluster) == Some(item);
        (!is_kept).then_some((item, group))
    })
}

/// Reports a loss without waiting for the deadline, as soon as the message can no longer arrive.
fn lost_for_good(params: &Delivery, audit: &mut Audit, cluster: &Cluster, _: NodeId) -> Verdict {
    // A producer that has lost its disk reuses numbers, so the broker mistakes its messages for retries.
    if let Some((item, record)) = audit.confirmed
        && record == cluster.record
        && params.numbers
        && item.number <= cluster.disk(THE_BROKER).serial
        && !audit.stored.iter().rev().any(|stored| *stored == item)
    {
        let broker = cluster.name(THE_BROKER);
        return cluster.violation(format!("{broker} has confirmed {item} without storing it"));
    }

    // Keep the time of the drop for as long as the same message stays dropped.
    let before = audit.dropped.0.take();
    let Some((item, group)) = dropped(params, audit, cluster) else { return Ok(()) };
    let since = match before {
        Some((same, since)) if same == (item, group) => since,
        _ => cluster.now,
    };
    audit.dropped.0 = Some(((item, group), since));

    // Only what was sent before the drop, or copied by the network, can still carry the message.
    let carriers = [Kind::Publish, Kind::Deliver, Kind::Transaction].map(|kind| kind as u8);
    let may_arrive = under_way(cluster).any(|flight| {
        carriers.contains(&flight.kind) && (flight.sent <= since || flight.id.copy > 0)
    });
    if may_arrive {
        return Ok(());
    }
    cluster.violation(describe(params, cluster, Missing { item, group: Some(group) }))
}

/// A group without an effect since the producer's latest message. Its wait ends when any of these fields changes.
#[derive(Hash)]
struct Starved {
    group: u16,
    /// See [`Group::served`].
    served: u32,
    /// How many messages have taken effect in its database.
    effects: usize,
}

fn starved(params: &Delivery, audit: &Audit, cluster: &Cluster) -> Vec<Starved> {
    collect((0..params.groups).filter_map(|group| {
        let served = audit.group(group).served;
        let effects = cluster.disk(params.database(group)).effects.len();
        (served < cluster.disk(THE_PRODUCER).serial).then_some(Starved { group, served, effects })
    }))
}

fn describe_starved(params: &Delivery, cluster: &Cluster, starved: Starved) -> String {
    let Starved { group, served, .. } = starved;
    let [database, producer] = [params.database(group), THE_PRODUCER].map(|id| cluster.name(id));
    format!("nothing has taken effect at {database} since {producer} sent message {}", served + 1)
}

/// How many network hops the deadlines allow for each message.
const HOPS: u16 = 4;

/// The time from one delivery of a message to the next.
fn redelivery_period(params: &Delivery) -> Duration {
    params.visibility + params.processing
}

/// Allows for a poll, two retries and two redeliveries.
fn deadline(params: &Delivery) -> Duration {
    ms(100) + params.poll + params.timeout * 2 + redelivery_period(params) * 2
}

/// Extra time for the work that has piled up, and for what delays it.
fn backlog(params: &Delivery, cluster: &Cluster) -> Duration {
    let topic = &cluster.disk(THE_BROKER).topic;
    let network = cluster.network();
    let consumers = || (0..params.groups).flat_map(|group| params.members(group));
    let attempts = u64::from(params.attempts);
    let lag = u64::from(topic.lag());
    let per_message = params.processing + network.round_trip() * 2;

    // A message waits for one of another partition, and is processed again if its visibility timeout expires.
    let longest_queue =
        consumers().map(|id| unfinished(cluster, id).len() as u64).max().unwrap_or(0);
    let deliveries = if params.visibility < per_message * 2 { attempts + 1 } else { 2 };
    let work = per_message * (longest_queue + u64::from(params.partitions) + lag * deliveries);

    // A stopped consumer may get a delivery, and poison is delivered as often as possible.
    let stopped = consumers().filter(|id| is_stopped(cluster, *id)).count() as u64;
    let poison = topic.waiting().filter(|(_, item)| item.poison).count() as u64;
    let wasted =
        redelivery_period(params) * stopped + (params.visibility + per_message) * poison * attempts;

    // Each hop may be lost, and each loss costs timeouts.
    let lost = lag * u64::from(HOPS) * u64::from(network.settings().loss.0) / u64::from(Ppm::ONE.0);
    let per_loss = params.poll + params.timeout + redelivery_period(params);
    work + wasted + per_loss * (lost + network.retries(HOPS))
}

/// Extra time for an effect: the producer's queued messages may be poison, and later ones may be lost or given up too.
fn further_messages(params: &Delivery, cluster: &Cluster) -> Duration {
    let queued = match cluster.node(THE_PRODUCER) {
        Some(Node::Producer(producer)) => producer.queue().len() as u64 + 1,
        _ => 0,
    };
    let messages = 1 + u64::from(params.consumers) + cluster.network().retries(HOPS);
    backlog(params, cluster)
        + redelivery_period(params) * u64::from(params.attempts) * queued
        + params.every * messages
}

/// A consumer that acknowledges first processes a message only if the broker confirms that in time.
fn timeouts_suffice(params: &Delivery, network: Network) -> Result<(), String> {
    if params.mode != Mode::AtMostOnce {
        return Ok(());
    }
    network.outlasts("timeout", params.timeout, 1)?;
    network.outlasts("visibility", params.visibility, 1)
}

/// The consumers of a group stand in for each other.
fn a_consumer_works(params: &Delivery, _: &Audit, cluster: &Cluster) -> bool {
    let works =
        |group| fails_over(cluster, params.members(group), &[THE_BROKER, params.database(group)]);
    cluster.are_connected(THE_PRODUCER, THE_BROKER) && (0..params.groups).all(works)
}
