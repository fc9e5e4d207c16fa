//! A message broker. Each event is a topic, of which each consumer group gets every message. Consumers pull, so a
//! backlog waits here, as lag.
//!
//! A broker with partitions is a `log`, as Apache Kafka is. One without is a `queue`, as Amazon SQS is.

mod log;
mod queue;

use common::broker::Topic;
use common::placement::{hash, modulo};
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::statistics::NodeStatus;
use pattern::tracing::Effect;
use pattern::view::NodeView;
use pattern::widget::QueueView;

use super::Event as NodeEvent;
use crate::model::{self, Block, EdgeId, Fails, Kind};
use crate::runtime::context::{Context, MIN_DELAY};
use crate::runtime::failure::Reason;
use crate::runtime::faults::Faults;
use crate::runtime::keys::Keys;
use crate::runtime::message::{Body, Event, Message, Origin, Reply, Request};
use crate::runtime::meter::Meter;
use crate::runtime::observation::{Fact, Observation};
use crate::runtime::slots::{Handle, Slots};
use crate::runtime::timers::Timer;

/// How often a consumer polls at least.
pub const POLL: Duration = Duration::secs(1);

/// The event as which dead letters are published again, if the broker has it.
const DEAD: &str = "dead";

/// A consumer asks for events.
#[derive(Clone, Debug, Hash)]
pub struct Poll {
    pub subscription: u16,
    /// The edge from the broker to its service.
    pub edge: EdgeId,
    /// How many events it takes at once.
    pub room: u16,
    /// For a log: the serial numbers of the deliveries that it is processing.
    pub held: Vec<u32>,
}

#[derive(Clone, Debug, Hash)]
pub struct Delivery {
    pub subscription: u16,
    pub lag: u32,
    /// The events of each are processed in order.
    pub batches: Vec<(Receipt, Vec<Event>)>,
    /// Whether the consumer has to poll again to get more.
    pub ends_poll: bool,
}

/// Names a delivery.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Receipt {
    /// The partition of a log, or the offset in a queue.
    slot: u32,
    pub serial: u32,
}

/// A consumer has processed the first events of a delivery, and has failed at the next if there is one.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Acknowledgement {
    pub subscription: u16,
    pub receipt: Receipt,
    pub done: u32,
    pub failure: Option<Reason>,
}

/// The disk of a broker.
#[derive(Clone, Debug, Default, Hash)]
pub struct Topics {
    topics: Vec<Topic<Stored>>,
    /// How many events of each topic were published.
    published: Vec<u32>,
    /// For each subscription.
    groups: Vec<Position>,
    /// The idempotency keys of producers.
    keys: Keys,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Stored {
    event: Event,
    published: Time,
}

/// How far a consumer group has come.
#[derive(Clone, Debug, Default, Hash)]
struct Position {
    lag: u32,
    dead: u32,
    /// For a queue: the events that have left the topic, and are not acknowledged.
    taken: queue::Taken,
}

#[derive(Clone, Debug, Hash)]
pub struct Broker {
    /// For each subscription.
    groups: Vec<Group>,
    requests: Slots<(NodeId, Request, Time)>,
    faults: Faults,
    /// When the oldest event that is not committed was published, as the promises know it.
    oldest: Option<Time>,
}

#[derive(Clone, Debug, Hash)]
enum Group {
    Queue(queue::Group),
    Log(log::Group),
}

/// A consumer group while its broker handles an event.
struct Reader<'a, 'b, 'w> {
    id: u16,
    declared: &'a model::Broker,
    subscription: &'a model::Subscription,
    topic: &'a mut Topic<Stored>,
    position: &'a mut Position,
    /// The events that it gives up.
    dead: &'a mut Vec<Event>,
    cx: &'a mut Context<'b, 'w>,
}

/// What happens to a consumer group.
enum News {
    Published(u16),
    Poll(NodeId, Poll),
    Acknowledged(Acknowledgement),
    /// The timer of an offset or a partition has expired.
    Expired(u32),
    Rebalance,
    Rewind,
}

impl Broker {
    /// After a crash, it delivers again what was not acknowledged.
    pub fn boot(declared: &model::Broker, disk: &mut Topics, cx: &mut Context) -> Broker {
        let events = cx.block.operations.len();
        disk.topics.resize(events, Topic::default());
        disk.published.resize(events, 0);
        disk.groups.resize(declared.subscriptions.len(), Position::default());
        for (event, topic) in (0..).zip(&mut disk.topics) {
            let groups = declared.subscriptions.iter().filter(|it| it.event == event).count();
            topic.boot(declared.partitions.unwrap_or(1), groups as u16);
        }
        let group = |position: &Position| match declared.partitions {
            Some(partitions) => Group::Log(log::Group::new(partitions)),
            None => Group::Queue(queue::Group::new(&position.taken)),
        };
        let (requests, faults) = Default::default();
        let mut broker = Broker {
            groups: disk.groups.iter().map(group).collect(),
            requests,
            faults,
            oldest: Some(Time::NEVER),
        };
        broker.report(declared, disk, cx);
        broker
    }

    pub fn handle(
        &mut self,
        event: NodeEvent,
        declared: &model::Broker,
        disk: &mut Topics,
        cx: &mut Context,
    ) {
        let mut tell = |subscription, news, cx: &mut Context| {
            self.tell(subscription, news, declared, disk, cx)
        };
        match event {
            NodeEvent::Message(from, Message::Poll(poll)) => {
                tell(poll.subscription, News::Poll(from, poll), cx)
            }
            NodeEvent::Message(_, Message::Acknowledge(it)) => {
                tell(it.subscription, News::Acknowledged(it), cx)
            }
            NodeEvent::Timer(Timer::Redelivery(subscription, slot)) => {
                tell(subscription, News::Expired(slot), cx)
            }
            NodeEvent::Timer(Timer::Rebalance(subscription)) => {
                tell(subscription, News::Rebalance, cx)
            }
            NodeEvent::Message(from, Message::Request(request)) => {
                let latency = self
                    .faults
                    .latency(topic_of(&request))
                    .unwrap_or(declared.latency)
                    .draw(cx.rng());
                let (origin, caller) = (request.origin, request.caller(from));
                let kind = request.body.kind();
                let handle = self.requests.insert(cx.next_serial(), (from, request, cx.now));
                cx.trace_received(handle, (&origin, origin.key), kind, "publish", caller);
                cx.meters.own.requests += 1;
                cx.add_timer(Timer::Work(handle), latency);
            }
            NodeEvent::Timer(Timer::Work(handle)) => self.serve(handle, declared, disk, cx),
            NodeEvent::Input(input) => self.faults.apply(input, cx),
            _ => {}
        }
        self.report(declared, disk, cx);
    }

    fn serve(
        &mut self,
        handle: Handle,
        declared: &model::Broker,
        disk: &mut Topics,
        cx: &mut Context,
    ) {
        let Some((from, request, since)) = self.requests.remove(handle) else { return };
        let (reliability, topic) = (&model::Reliability::PERFECT, topic_of(&request));
        let mut result = topic.map_or(Ok(()), |topic| self.faults.admit(reliability, topic, cx));
        match &request.body {
            Body::Publish(events) if result.is_ok() => {
                for event in events.iter() {
                    let key = event.origin.idempotency_key();
                    match cx.policy(request.edge).key_ttl {
                        Some(_) if disk.keys.get(key, cx.now).is_some() => continue,
                        Some(ttl) => disk.keys.insert(key, cx.now + ttl, Ok(0), cx.now),
                        None => {}
                    }
                    self.publish(*event, declared, disk, cx);
                }
            }
            Body::Rewind(subscription) => {
                self.tell(*subscription, News::Rewind, declared, disk, cx)
            }
            _ => {}
        }
        if result.is_ok()
            && topic.is_some_and(|topic| self.faults.strikes(reliability, topic, Fails::After, cx))
        {
            result = Err(Reason::Error);
        }
        cx.meters.own.end(cx.now.since(since), result.err());
        let result = result.map(|()| Reply::default()).map_err(Into::into);
        cx.trace_end(handle, &result);
        cx.respond(request.caller(from), result);
    }

    fn publish(
        &mut self,
        mut event: Event,
        declared: &model::Broker,
        disk: &mut Topics,
        cx: &mut Context,
    ) {
        let (topic, key) = (usize::from(event.topic), event.origin.key);
        let partition = modulo(hash(key.into()), declared.partitions.unwrap_or(1).into()) as u16;
        event.origin.order = disk.published[topic];
        disk.published[topic] += 1;
        let (Origin { request, order, .. }, name) =
            (event.origin, &cx.block.operations[topic].name);
        cx.trace_effect(request, None, || Effect::Published { topic: name.clone(), key });
        if let Some(fact) = cx.block.operations[topic].fact {
            cx.trace_fact(request, None, fact, 1);
            cx.observe(Observation::Fact(Fact { fact, amount: 1, request, key, order }));
        }
        if cx.block.is_watched {
            cx.observe(Observation::Published { topic: event.topic, key, value: event.value });
        }
        let readers =
            || (0..).zip(&declared.subscriptions).filter(|(_, it)| it.event == event.topic);
        if readers().next().is_some() {
            disk.topics[topic].publish(partition, Stored { event, published: cx.now });
        }
        for (subscription, _) in readers() {
            disk.groups[usize::from(subscription)].lag += 1;
            self.tell(subscription, News::Published(partition), declared, disk, cx);
        }
    }

    fn tell(
        &mut self,
        id: u16,
        news: News,
        declared: &model::Broker,
        disk: &mut Topics,
        cx: &mut Context,
    ) {
        let (subscription, mut dead) = (&declared.subscriptions[usize::from(id)], Vec::new());
        let (topic, position) =
            (&mut disk.topics[usize::from(subscription.event)], &mut disk.groups[usize::from(id)]);
        let mut reader =
            Reader { id, declared, subscription, topic, position, dead: &mut dead, cx };
        match &mut self.groups[usize::from(id)] {
            Group::Queue(group) => group.on(news, &mut reader),
            Group::Log(group) => group.on(news, &mut reader),
        }
        if let Some(topic) =
            dead.first().and(cx.block.operation(DEAD)).filter(|it| *it != subscription.event)
        {
            dead.into_iter()
                .for_each(|event| self.publish(Event { topic, ..event }, declared, disk, cx));
        }
    }

    /// Reports the lag: that of the group that is furthest behind.
    fn report(&mut self, declared: &model::Broker, disk: &Topics, cx: &mut Context) {
        let lag = disk.groups.iter().map(|it| it.lag).max().unwrap_or(0);
        cx.meters.lag.set(lag, cx.now);
        cx.report_queue(lag);
        if !cx.block.is_watched {
            return;
        }
        let oldest = |(it, position): (&model::Subscription, &Position)| {
            let partitions =
                (0..declared.partitions.unwrap_or(1)).map(|partition| of(it, partition));
            let firsts = partitions
                .filter_map(|of| disk.topics[usize::from(it.event)].unacknowledged(of).first());
            firsts.map(|it| it.published).chain(queue::oldest(&position.taken)).min()
        };
        let oldest = declared
            .subscriptions
            .iter()
            .zip(&disk.groups)
            .filter(|(_, it)| it.lag > 0)
            .filter_map(oldest)
            .min();
        if std::mem::replace(&mut self.oldest, oldest) != oldest {
            cx.observe(Observation::Age(oldest.map(|it| cx.now.since(it))));
        }
    }

    pub fn view(&self, block: &Block, disk: &Topics, view: &mut NodeView) {
        let Kind::Broker(declared) = &block.kind else { return };
        let lag = disk.groups.iter().map(|it| it.lag).max().unwrap_or(0);
        let groups = declared.subscriptions.iter().zip(&disk.groups);
        view.widget(QueueView::new("events", [], lag as usize));
        view.field("events published", disk.published.iter().sum::<u32>());
        view.list("lag", groups.map(|(it, position)| format!("{} {}", it.group, position.lag)));
        let dead: u32 = disk.groups.iter().map(|it| it.dead).sum();
        if dead > 0 {
            view.badge(format_args!("{dead} dead"), "dead letters: events that were given up");
            view.field("dead letters", dead);
        }
        let rebalances =
            self.groups.iter().map(|it| if let Group::Log(it) = it { it.rebalances } else { 0 });
        if declared.partitions.is_some() {
            view.field("rebalances", rebalances.sum::<u32>());
        }
        self.faults.view(view);
    }

    pub fn status(&self, block: &Block, disk: &Topics, status: &mut NodeStatus) {
        let Kind::Broker(declared) = &block.kind else { return };
        let lag = |partition| {
            let behind = |it: &model::Subscription| {
                disk.topics[usize::from(it.event)].unacknowledged(of(it, partition)).len() as u32
            };
            declared.subscriptions.iter().map(behind).max().unwrap_or(0)
        };
        status.partition_lags = (0..declared.partitions.unwrap_or(0)).map(lag).collect();
        status.dead_letters = disk.groups.iter().map(|it| it.dead).sum();
        self.faults.report(block, status);
    }

    pub fn size(&self) -> u64 {
        let group = |it: &Group| if let Group::Log(it) = it { it.size() } else { 200 };
        self.requests.size() + self.groups.iter().map(group).sum::<u64>()
    }
}

impl Topics {
    /// About how many bytes they take.
    pub fn size(&self) -> u64 {
        let stored = self.topics.iter().map(Topic::stored).sum::<usize>();
        let taken = self.groups.iter().map(|it| it.taken.len()).sum::<usize>();
        110 * stored as u64 + 200 * taken as u64 + self.keys.size()
    }
}

impl Reader<'_, '_, '_> {
    fn meter(&mut self, edge: EdgeId) -> &mut Meter {
        &mut self.cx.meters.edges[self.cx.model.edge(edge).slot]
    }

    /// The group is done with an event: it was processed, or is given up for this reason.
    fn commit(&mut self, stored: &Stored, edge: EdgeId, error: Option<Reason>) {
        let latency = self.cx.now.since(stored.published);
        self.meter(edge).end(latency, error);
        self.cx.trace_effect(stored.event.origin.request, None, || Effect::Committed {
            consumer: self.cx.model.edge(edge).to,
            error: error.map(|it| it.word()),
        });
        self.position.lag = self.position.lag.saturating_sub(1);
        if error.is_some() {
            self.position.dead += 1;
            self.dead.push(stored.event);
        }
    }

    /// The back-off after so many failed deliveries of an event; none if it is given up. Without a number of retries,
    /// it never is.
    fn back_off(&mut self, edge: EdgeId, failures: u16) -> Option<Duration> {
        let policy = self.cx.policy(edge);
        let is_retried = policy.retries == 0 || failures <= policy.retries;
        is_retried.then(|| {
            policy.backoff.wait(failures, policy.backoff.base, self.cx.rng()).max(MIN_DELAY)
        })
    }

    fn deliver(&mut self, to: NodeId, batches: Vec<(Receipt, Vec<Event>)>, ends_poll: bool) {
        for event in batches.iter().flat_map(|(_, events)| events) {
            self.cx.trace_effect(event.origin.request, None, || Effect::Delivered(to));
        }
        let delivery =
            Delivery { subscription: self.id, lag: self.position.lag, batches, ends_poll };
        self.cx.send(to, Message::Deliver(delivery));
    }
}

/// A partition as a subscription reads it.
fn of(subscription: &model::Subscription, partition: u16) -> common::broker::Subscription {
    common::broker::Subscription { group: subscription.index, partition }
}

/// The topic of the first event that a request publishes.
fn topic_of(request: &Request) -> Option<u8> {
    if let Body::Publish(events) = &request.body { events.first().map(|it| it.topic) } else { None }
}
