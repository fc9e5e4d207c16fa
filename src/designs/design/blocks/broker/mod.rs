//! A message broker. Each event is a topic, unless it shares one, and each consumer group gets every message of its
//! topic. A backlog waits here, as lag.
//!
//! Events come from `producers`, are kept in `topics`, and are copied to the other nodes of a `cluster`. A group reads
//! them as a `log` if the broker has partitions, and otherwise as a `queue`.

mod cluster;
mod log;
mod producers;
mod push;
mod queue;
mod reader;
mod topics;

pub use cluster::{Content, Mirror};
pub use topics::Topics;

use common::unhashed::Unhashed;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::ledger;
use pattern::statistics::NodeStatus;
use pattern::view::NodeView;
use pattern::widget::QueueView;

use super::Event as NodeEvent;
use crate::model::{self, Block, EdgeId, Kind};
use crate::runtime::context::Context;
use crate::runtime::failure::Reason;
use crate::runtime::faults::Faults;
use crate::runtime::message::{Caller, Event, Message};
use crate::runtime::observation::Observation;
use crate::runtime::timers::Timer;
use cluster::Role;
use reader::Reader;

/// How often a consumer polls at least.
pub const POLL: Duration = Duration::secs(1);
/// After this time, its next poll should have come.
const OVERDUE: Duration = Duration::millis(1_500);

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
    /// If it has a session: the serial numbers of the deliveries that it has, in order.
    pub held: Vec<u32>,
    /// Whether that list is left out, because it is too long for every heartbeat.
    pub omits_held: Unhashed<bool>,
    /// When its process became ready, which tells that from an earlier one.
    pub process: Unhashed<Time>,
}

#[derive(Clone, Debug, Hash)]
pub struct Delivery {
    pub subscription: u16,
    pub lag: u32,
    /// The events of each are processed in order.
    pub batches: Vec<(Receipt, Vec<Event>)>,
    /// Whether the consumer has to poll again to get more.
    pub ends_poll: bool,
    /// How many partitions of a log the consumer owns. Only its utilisation depends on that.
    pub partitions: Unhashed<Option<u16>>,
}

/// Names a delivery.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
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

#[derive(Clone, Debug, Hash)]
pub struct Broker {
    role: Role,
    /// For each subscription, while it leads.
    groups: Vec<Group>,
    producers: producers::Producers,
    pub(super) faults: Faults,
    /// When the oldest event that is not committed was published, as the promises know it.
    oldest: Option<Time>,
}

#[derive(Clone, Debug, Hash)]
enum Group {
    Queue(queue::Group),
    Log(log::Group),
}

/// A node of a broker while it handles an event.
struct Handler<'a, 'b, 'w> {
    broker: &'a mut Broker,
    declared: &'a model::Broker,
    disk: &'a mut Topics,
    cx: &'a mut Context<'b, 'w>,
}

/// What happens to a consumer group.
enum News {
    Published(u16),
    Poll(NodeId, Poll),
    /// The process of a consumer has ended.
    Disconnected(NodeId),
    Acknowledged(Acknowledgement),
    /// The timer of an offset or a partition has expired.
    Expired(u32),
    Rebalance,
    Rewind,
}

impl Broker {
    /// After a crash, it delivers again what was not acknowledged.
    pub fn boot(declared: &model::Broker, disk: &mut Topics, cx: &mut Context) -> Broker {
        disk.open(cx.block.operations.len(), declared);
        let (groups, producers, faults, oldest) = Default::default();
        let mut broker = Broker { role: Role::LEADERLESS, groups, producers, faults, oldest };

        let mut handler = Handler { broker: &mut broker, declared, disk, cx };
        handler.join();
        handler.report();
        broker
    }

    pub fn handle(
        &mut self,
        event: &NodeEvent,
        declared: &model::Broker,
        disk: &mut Topics,
        cx: &mut Context,
    ) {
        let mut handler = Handler { broker: self, declared, disk, cx };
        match *event {
            NodeEvent::Message(from, ref message) => handler.on_message(from, message),
            NodeEvent::Timer(timer) => handler.on_timer(timer),
            NodeEvent::Input(input) => handler.broker.faults.apply(input, handler.cx),
            NodeEvent::Crash => {}
        }
        handler.serve_producers();
        handler.replicate();
        handler.report();
    }

    /// Who waits for a response, and since when.
    pub fn callers(&self) -> impl Iterator<Item = (Caller, Time)> {
        self.producers.callers()
    }

    pub fn view(&self, block: &Block, disk: &Topics, view: &mut NodeView) {
        let Kind::Broker(declared) = &block.kind else { return };
        let groups = declared.subscriptions.iter().zip(&disk.groups);
        view.widget(QueueView::new("events", [], disk.lag() as usize));
        view.field("events published", disk.published.iter().sum::<u32>());
        view.list("lag", groups.map(|(it, position)| format!("{} {}", it.group, position.lag)));
        if declared.replicas > 1 {
            view.field("term", disk.term);
            if self.role.leads() {
                view.badge("lead", "it is the leader, and serves producers and consumers");
            }
        }
        if let blocked @ 1.. = self.producers.blocked.len() {
            view.badge("full", "it is at its capacity, and blocks producers");
            view.field("blocked requests", blocked);
        }
        if let dead @ 1.. = disk.dead_letters() {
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

    pub fn leads(&self) -> bool {
        self.role.leads()
    }

    /// The events that consumers have, summed over their groups.
    pub fn delivered(&self, declared: &model::Broker, disk: &Topics) -> u64 {
        let groups = self.groups.iter().zip(&disk.groups).zip(&declared.subscriptions);
        let held = groups.map(|((group, position), subscription)| match group {
            Group::Queue(_) => {
                position.taken.values().filter(|event| event.is_held()).count() as u64
            }
            Group::Log(log) => log.delivered(|partition| disk.offset(subscription, partition)),
        });
        held.sum()
    }

    /// Only a leader reports events, so that their copies are not counted.
    pub fn status(&self, block: &Block, disk: &Topics, status: &mut NodeStatus) {
        let Kind::Broker(declared) = &block.kind else { return };
        self.faults.report(block, status);
        if !self.role.leads() {
            return;
        }

        let lag = |partition| {
            let behind = |group| disk.unread(group, partition).len() as u32;
            declared.subscriptions.iter().map(behind).max().unwrap_or(0)
        };
        status.partition_lags = (0..declared.partitions.unwrap_or(0)).map(lag).collect();
        status.dead_letters = disk.dead_letters();
        status.leads = declared.replicas > 1;
        status.gauges.queue = self.producers.blocked.len() as u32;
    }

    pub fn size(&self) -> u64 {
        let group = |it: &Group| if let Group::Log(it) = it { it.size() } else { 200 };
        self.producers.size() + self.role.size() + self.groups.iter().map(group).sum::<u64>()
    }
}

impl Handler<'_, '_, '_> {
    fn on_message(&mut self, from: NodeId, message: &Message) {
        match *message {
            Message::Request(ref request) => self.receive(from, request),
            Message::Poll(ref poll) => self.tell(poll.subscription, News::Poll(from, poll.clone())),
            Message::Acknowledge(done) => self.tell(done.subscription, News::Acknowledged(done)),
            Message::Disconnected { .. } => {
                for subscription in 0..self.broker.groups.len() as u16 {
                    self.tell(subscription, News::Disconnected(from));
                }
            }
            Message::Mirror(ref mirror) => self.on_mirror(from, mirror.clone()),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer) {
        match timer {
            Timer::Work(handle) => self.admit(handle),
            Timer::Redelivery(subscription, slot) => self.tell(subscription, News::Expired(slot)),
            Timer::Rebalance(subscription) => self.tell(subscription, News::Rebalance),
            Timer::Replicate => self.send_heartbeats(),
            Timer::Takeover => self.start_election(),
            _ => {}
        }
    }

    /// The node begins to serve consumers, who join with their next polls.
    fn open_groups(&mut self) {
        let group = |position: &topics::Position| match self.declared.partitions {
            Some(partitions) => Group::Log(log::Group::new(partitions)),
            None => Group::Queue(queue::Group::new(&position.taken)),
        };
        self.broker.groups = self.disk.groups.iter().map(group).collect();
        self.broker.oldest = Some(Time::NEVER);
    }

    fn close_groups(&mut self) {
        self.broker.groups.clear();
        self.cx.cancel_timers(|timer| matches!(timer, Timer::Redelivery(..) | Timer::Rebalance(_)));
    }

    fn tell(&mut self, id: u16, news: News) {
        let Handler { broker: Broker { groups, role, .. }, declared, disk, cx } = self;
        let subscription = &declared.subscriptions[usize::from(id)];
        let mut reader = Reader { id, declared, subscription, disk, role, dead: Vec::new(), cx };
        match groups.get_mut(usize::from(id)) {
            Some(Group::Queue(group)) => group.on(news, &mut reader),
            Some(Group::Log(group)) => group.on(news, &mut reader),
            None => {}
        }

        for event in reader.dead {
            if let Some(topic) = self.cx.block.operation(DEAD).filter(|dead| *dead != event.topic) {
                self.accept(Event { topic, ..event }, None);
            }
        }
    }

    /// Reports the lag: that of the group that is furthest behind.
    fn report(&mut self) {
        let cx = &mut *self.cx;
        let leads = self.broker.role.leads();
        let lag = if leads { self.disk.lag() } else { 0 };
        if leads {
            let lane = cx.block_id().into();
            ledger::backlog(cx.kernel, "unprocessed event", lane, lag.into());
        }
        cx.meters.lag.set(lag, cx.now);
        cx.report_queue(lag);
        if !cx.block.is_watched || !leads {
            return;
        }

        let oldest = self.disk.oldest(self.declared);
        if std::mem::replace(&mut self.broker.oldest, oldest) != oldest {
            cx.observe(Observation::Age(oldest.map(|published| cx.now.since(published))));
        }
    }
}
