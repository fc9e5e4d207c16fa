//! Delivery guarantees: how a message takes effect at most once, at least once, or effectively once.
//!
//! After the documentation of Apache Kafka (*Message Delivery Semantics*) and of Amazon SQS (*visibility
//! timeout*, *dead-letter queues*).
//!
//! # How it works
//!
//! A **producer** numbers its messages, and resends each until the **broker** has stored it in a partition of the
//! topic. Each group of **consumers** gets every message: one member polls for it, processes it, and writes its effect
//! to the group's **database**. An acknowledgement advances the group's offset in the partition. If none comes within
//! the *visibility timeout*, the broker redelivers the message, or after several attempts makes it a *dead letter*.
//!
//! The parameter `mode` decides what a consumer's crash does to its message:
//!
//! - **At most once**: the consumer acknowledges, and then processes. A crash in between loses the message.
//! - **At least once**: the consumer processes, and then acknowledges. A crash in between repeats the effect.
//! - **Effectively once**: the same, but the database stores the message's offset in the same transaction as its
//!   effect, and so ignores a redelivery.
//!
//! # What it rests on
//!
//! Nodes may crash, and messages may be lost or duplicated, but disks must survive: the broker has no replica. The
//! safeguards `ack_after`, `offsets`, `numbers` and `dead_letters` are explained where they are used.
//!
//! `doc.md` says where this differs from its sources.

use super::{BROKER, Brokering, CONSUMER, Context, Input, Metric, Mode, PRODUCER, THE_BROKER};
use common::broker::{Subscription, Topic};
use common::client::Requests;
use common::quorum::NodeSet;
use common::unhashed::Unhashed;
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;
use kernel::vec_map::VecMap;
use pattern::ledger;
use pattern::prelude::*;

/// A message of the producer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Item {
    /// The producer's sequence number, from 1.
    pub(super) number: u32,
    /// Whether every attempt to process the message fails.
    pub(super) poison: bool,
    /// The operation in the history, for the checks.
    pub(super) op: Unhashed<OpId>,
}

// A `Subscription` is a group and a partition. The number after it is an offset in that partition.
messages! {
    /// What nodes send. The first number of a consumer's request is its own, and comes back with the answer.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// The producer sends a message to the topic, and retries until it is stored.
        Publish(Item), Dart, Good;
        /// The broker has stored the message with this number.
        Published(u32), Ring, Good;
        /// An idle consumer polls for the next message.
        Receive, Dot, Quiet;
        /// The broker delivers a message to a consumer, with its partition and offset.
        Deliver(Item, Subscription, u32), Dart, Leading;
        /// A consumer acknowledges the message at this offset, so that it is not redelivered.
        Ack(u32, Subscription, u32), Diamond, Good;
        /// This consumer was the first to acknowledge the message.
        Acked(u32), Ring, Leading;
        /// A consumer writes the effect of a message.
        Transaction(u32, Item, Subscription, u32), Wedge, Trying;
        /// The database has committed the transaction.
        Committed(u32), Ring, Trying;
    }
}

timers! {
    pub enum Timer {
        /// Nobody has acknowledged a message that was delivered.
        Visibility(Subscription) = "visibility timeout", ring;
        /// A consumer finishes processing a message.
        Processing = "processing", ring;
        /// The producer or a consumer has had no response.
        Answer = "answer timeout";
        /// An idle consumer's next poll is due.
        Poll = "next request";
        /// The producer's next message is due.
        Workload = "next message";
    }
}

/// What a running node keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The producer: whether each queued message is poison, and the one message that waits for its confirmation.
    Producer(Requests<bool, Item>),
    /// The broker.
    Broker(Broker),
    /// A consumer.
    Consumer(Consumer),
    /// The database of a group. For the checks, it has the number of the message that has just taken effect.
    Database(Unhashed<Option<u32>>),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The last number of a message that the producer has sent or the broker has stored, or of a consumer's request.
    pub(super) serial: u32,
    /// At the broker: the messages, each group's offsets, and the dead letters.
    pub(super) topic: Topic<Item>,
    /// At a database: how often each message has taken effect.
    pub(super) effects: VecMap<u32, u8>,
    /// For the checks: the operations of these messages. A producer that loses its disk reuses numbers.
    pub(super) applied: Unhashed<VecMap<OpId, ()>>,
    /// At a database: the offset after the last message that it has applied, for each partition.
    pub(super) offsets: VecMap<u16, u32>,
    /// At a database: the number of each consumer's last transaction.
    pub(super) transactions: VecMap<NodeId, u32>,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            PRODUCER => {
                cx.set_staggered(Timer::Workload, cx.params().every);
                Node::Producer(Producer::default())
            }
            BROKER => Node::Broker(Broker::boot(cx)),
            CONSUMER => {
                poll(cx);
                Node::Consumer(Consumer::default())
            }
            _ => Node::Database(Unhashed(None)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Producer(producer) => on_confirmation(producer, message, cx),
            Node::Broker(broker) => broker.on_message(from, message, cx),
            Node::Consumer(consumer) => consumer.on_message(message, cx),
            Node::Database(Unhashed(applied)) => *applied = on_transaction(from, message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Producer(producer), Timer::Workload) => on_workload(producer, cx),
            (Node::Producer(producer), _) => publish(producer, cx),
            (Node::Broker(broker), Timer::Visibility(of)) => broker.on_visibility_timeout(of, cx),
            (Node::Consumer(consumer), _) => consumer.on_timer(timer, cx),
            _ => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        let Node::Producer(producer) = self else { return cx.note("only the producer publishes") };
        ledger::enqueue(cx, ledger::Class::Write);
        producer.push(*input == Input::Poison);
        publish_next(producer, cx);
    }
}

/// The producer has one message in flight at a time, so the broker sees the numbers in order.
type Producer = Requests<bool, Item>;

fn on_workload(producer: &mut Producer, cx: &mut Context) {
    cx.set_timer(Timer::Workload, cx.params().every);
    if producer.is_idle() {
        cx.workload("publish");
        producer.push(false);
        publish_next(producer, cx);
    }
}

fn publish_next(producer: &mut Producer, cx: &mut Context) {
    let Some(poison) = producer.start_next() else { return };
    // The counter is on disk, or the broker would mistake a restarted producer's messages for retries.
    cx.disk.serial += 1;
    let number = cx.disk.serial;
    let op = Unhashed(cx.invoke(Call::Enqueue(Key(b'q'), number)));
    producer.wait(Item { number, poison, op });
    publish(producer, cx);
}

/// Sends the current message. The timer calls this again until the broker confirms it.
fn publish(producer: &Producer, cx: &mut Context) {
    let Some(item) = producer.waiting() else { return cx.bug("no message is being published") };
    cx.send(THE_BROKER, Message::Publish(*item));
    cx.set_timer(Timer::Answer, cx.params().timeout);
}

fn on_confirmation(producer: &mut Producer, message: Message, cx: &mut Context) {
    let Message::Published(number) = message else { return };
    if let Some(item) = producer.end_if(|item| item.number == number) {
        cx.cancel_timer(Timer::Answer);
        cx.complete(item.op.0, Outcome::Done(None));
        publish_next(producer, cx);
    }
}

#[derive(Clone, Debug, Hash)]
pub struct Broker {
    /// Only for display.
    pub(super) state: Brokering,
    /// The consumers that have polled, and have not been given a message since.
    polling: NodeSet,
}

impl Broker {
    /// The visibility timers were lost in the crash, so all unacknowledged messages can be delivered again.
    fn boot(cx: &mut Context) -> Broker {
        let params = cx.params();
        cx.disk.topic.boot(params.partitions, params.groups);
        report_backlog(cx);
        Broker { state: Brokering::Idle, polling: NodeSet::default() }
    }

    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        let params = cx.params();
        match message {
            Message::Publish(item) => {
                // A retry is confirmed, but not stored. Without the safeguard it gets a second offset, and no database
                // can tell that it is a duplicate.
                if item.number > cx.disk.serial || !params.numbers {
                    cx.disk.serial = item.number;
                    cx.disk.topic.publish(params.partition(&item), item);
                    cx.measure(Metric::Published, 1);
                    measure_lag(cx);
                }
                cx.send(from, Message::Published(item.number));
            }
            Message::Receive => self.polling.insert(from),
            Message::Ack(request, of, offset) => {
                // Only the first acknowledgement is confirmed, so only one consumer that acknowledges first goes on.
                let is_first = cx.disk.topic.acknowledge(of, offset + 1);
                if is_first {
                    cx.cancel_timer(Timer::Visibility(of));
                    cx.send(from, Message::Acked(request));
                    measure_lag(cx);
                }
            }
            // These messages are for other roles.
            _ => return,
        }
        self.deliver(cx);
    }

    /// Gives each polling consumer a message, if one is due. A group has at most one in flight for each partition.
    fn deliver(&mut self, cx: &mut Context) {
        let params = cx.params();
        for consumer in self.polling.iter() {
            let Some(due) = cx.disk.topic.deliver(params.group(consumer)) else { continue };
            self.polling = self.polling.without(NodeSet::of(consumer));
            cx.send(consumer, Message::Deliver(due.message, due.of, due.offset));
            let progress = cx.disk.topic.progress().get(&due.of);
            if progress.is_some_and(|progress| progress.deliveries > 1) {
                cx.measure(Metric::Again, 1);
            }
            cx.set_timer(Timer::Visibility(due.of), params.visibility);
        }

        let in_flight = cx.disk.topic.progress().iter().filter(|(_, progress)| progress.is_hidden);
        self.state = match in_flight.map(|(_, progress)| progress.deliveries).max() {
            None => Brokering::Idle,
            Some(1) => Brokering::Delivering,
            Some(_) => Brokering::Redelivering,
        };
    }

    /// The consumer may have crashed, failed, or just be slow. The broker cannot tell, and redelivers the message.
    fn on_visibility_timeout(&mut self, of: Subscription, cx: &mut Context) {
        // Without the safeguard there is no limit, and a poison message blocks its partition forever.
        let max_deliveries = cx.params().dead_letters.then_some(cx.params().attempts);
        if let Some(dead) = cx.disk.topic.expire(of, max_deliveries) {
            cx.measure(Metric::Dead, 1);
            cx.note(format_args!("gives up {dead}: it is a dead letter"));
            measure_lag(cx);
        }
        self.deliver(cx);
    }
}

/// The lag is the number of messages that some group has not acknowledged.
fn measure_lag(cx: &mut Context) {
    cx.measure(Metric::Waiting, cx.disk.topic.lag());
    report_backlog(cx);
}

fn report_backlog(Context { disk, cx, .. }: &mut Context) {
    ledger::backlog(cx, "unprocessed message", 0, disk.topic.lag().into());
}

/// A consumer works on one message at a time. Further deliveries queue.
#[derive(Clone, Debug, Default, Hash)]
pub struct Consumer(pub(super) Requests<Delivered, Work>);

#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Delivered {
    item: Item,
    of: Subscription,
    offset: u32,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Work {
    delivered: Delivered,
    pub(super) step: Step,
    /// The number of this step's request, by which the consumer recognises the response.
    request: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Step {
    /// Waits for the broker's confirmation. Only a consumer that acknowledges first has this step.
    Acknowledging,
    Processing,
    /// Waits for the database to commit the effect.
    Writing,
}

impl Consumer {
    fn on_message(&mut self, message: Message, cx: &mut Context) {
        match (message, self.0.waiting().copied()) {
            (Message::Deliver(item, of, offset), _) => {
                self.0.push(Delivered { item, of, offset });
                self.start_next(cx);
            }
            (Message::Acked(id), Some(work)) if work.awaits(Step::Acknowledging, id) => {
                self.enter(Step::Processing, work.delivered, cx);
            }
            (Message::Committed(id), Some(work)) if work.awaits(Step::Writing, id) => {
                // This acknowledgement is not resent. If it is lost, the message is redelivered.
                if !acknowledges_first(cx) {
                    work.acknowledge(cx);
                }
                self.finish(cx);
            }
            // Late responses, and messages for other roles.
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        let Some(&work) = self.0.waiting() else { return poll(cx) };
        match (timer, work.step) {
            // There is no negative acknowledgement: the broker only notices its timeout.
            (Timer::Processing, _) if work.delivered.item.poison => {
                cx.note(format_args!("cannot process {}", work.delivered.item));
                self.finish(cx);
            }
            (Timer::Processing, _) => self.enter(Step::Writing, work.delivered, cx),
            (Timer::Answer, Step::Writing) => work.write(cx),
            // The acknowledgement is unconfirmed. Another consumer may process the message, so this one must not.
            (Timer::Answer, _) => self.finish(cx),
            _ => {}
        }
    }

    fn start_next(&mut self, cx: &mut Context) {
        let Some(delivered) = self.0.start_next() else { return };
        cx.cancel_timer(Timer::Poll);
        let first = if acknowledges_first(cx) { Step::Acknowledging } else { Step::Processing };
        self.enter(first, delivered, cx);
    }

    fn enter(&mut self, step: Step, delivered: Delivered, cx: &mut Context) {
        cx.disk.serial += 1;
        let work = self.0.wait(Work { delivered, step, request: cx.disk.serial });
        cx.cancel_timer(Timer::Answer);
        match step {
            Step::Acknowledging => {
                work.acknowledge(cx);
                cx.set_timer(Timer::Answer, cx.params().timeout);
            }
            Step::Processing => cx.set_timer(Timer::Processing, cx.params().processing),
            Step::Writing => work.write(cx),
        }
    }

    /// The consumer is done with its message, or gives it up.
    fn finish(&mut self, cx: &mut Context) {
        self.0.end();
        cx.cancel_timer(Timer::Answer);
        self.start_next(cx);
        if self.0.is_idle() {
            poll(cx);
        }
    }

    /// The current message, and then the queued ones.
    pub(super) fn unfinished(&self) -> impl Iterator<Item = Item> {
        let current = self.0.waiting().map(|work| &work.delivered);
        current.into_iter().chain(self.0.queue()).map(|delivered| delivered.item)
    }
}

impl Work {
    fn awaits(&self, step: Step, request: u32) -> bool {
        self.step == step && self.request == request
    }

    fn acknowledge(&self, cx: &mut Context) {
        cx.send(THE_BROKER, Message::Ack(self.request, self.delivered.of, self.delivered.offset));
    }

    /// Sends the effect to the database. The timer calls this again until it is committed.
    fn write(&self, cx: &mut Context) {
        let Delivered { item, of, offset } = self.delivered;
        let database = cx.params().database(of.group);
        cx.send(database, Message::Transaction(self.request, item, of, offset));
        cx.set_timer(Timer::Answer, cx.params().timeout);
    }
}

/// Without the safeguard, every mode acknowledges first, and so can lose messages.
fn acknowledges_first(cx: &Context) -> bool {
    cx.params().mode == Mode::AtMostOnce || !cx.params().ack_after
}

/// Asks for a message. The broker remembers that, but the poll is repeated in case it is lost or the broker crashes.
fn poll(cx: &mut Context) {
    cx.send(THE_BROKER, Message::Receive);
    cx.set_timer(Timer::Poll, cx.params().poll);
}

/// A database runs a consumer's transaction, atomically. Returns the number of the message if it has taken effect.
fn on_transaction(consumer: NodeId, message: Message, cx: &mut Context) -> Option<u32> {
    let Message::Transaction(request, item, of, offset) = message else { return None };
    cx.send(consumer, Message::Committed(request));

    // In every mode, a resent or duplicated transaction runs only once. A redelivery is a new transaction, though.
    let last = cx.disk.transactions.get_or_insert_with(consumer, || 0);
    if request <= *last {
        return None;
    }
    *last = request;

    // A partition is delivered in order, so one offset is enough to recognise a redelivery, even at another consumer.
    // Without the safeguard, effectively once is only at least once.
    if cx.params().mode == Mode::EffectivelyOnce && cx.params().offsets {
        let next = cx.disk.offsets.get_or_insert_with(of.partition, || 0);
        if offset < *next {
            cx.measure(Metric::Recognised, 1);
            cx.note(format_args!("has {item} already"));
            return None;
        }
        *next = offset + 1;
    }

    let times = cx.disk.effects.get_or_insert_with(item.number, || 0);
    *times = times.saturating_add(1);
    cx.disk.applied.0.insert(item.op.0, ());
    cx.measure(Metric::Effects, 1);
    cx.note(format_args!("{item} takes effect"));
    Some(item.number)
}
