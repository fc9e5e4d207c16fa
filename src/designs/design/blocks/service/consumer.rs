//! The consumer of an operation: it polls its broker, and processes the events of each delivery in order.
//!
//! Of several operations that share a queue, the first polls and keeps the deliveries for all.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, VecDeque};

use common::unhashed::Unhashed;
use kernel::ids::NodeId;
use kernel::time::Time;

use super::{Handler, Service};
use crate::blocks::broker::{Acknowledgement, Delivery, POLL, Poll, Receipt};
use crate::model::{self, Block, Kind, Model, Polling};
use crate::runtime::message::{Event, Message, Outcome};
use crate::runtime::observation::{EventKey, Stage};
use crate::runtime::runner::{Client, Task};
use crate::runtime::timers::Timer;

/// About how many deliveries a heartbeat lists on average, at most.
const LISTED: usize = 256;

#[derive(Clone, Debug, Default, Hash)]
pub struct Consumer {
    /// The deliveries that it has, by their serial numbers.
    batches: BTreeMap<u32, Batch>,
    /// Those that it has not begun.
    buffered: VecDeque<u32>,
    /// When it subscribed.
    since: Option<Time>,
    /// Whether a queue has its poll.
    is_polling: bool,
    /// The lag of its group at the last delivery.
    pub lag: u32,
    /// How many partitions it owned then.
    partitions: Unhashed<Option<u16>>,
}

#[derive(Clone, Debug, Hash)]
struct Batch {
    broker: NodeId,
    receipt: Receipt,
    left: VecDeque<Event>,
    done: u32,
}

impl Consumer {
    pub fn size(&self) -> u64 {
        self.batches.values().map(|it| 100 + 80 * it.left.len() as u64).sum()
    }
}

impl Service {
    /// The events that it has got and not finished.
    pub fn events<'a>(
        &'a self,
        model: &'a Model,
        block: &'a Block,
    ) -> impl Iterator<Item = EventKey> {
        let begun = self.runner.tasks.iter().filter_map(|(_, task)| event_of(task, model, block));
        let consumers = block.operations.iter().zip(&self.consumers);
        let consumers =
            consumers.filter_map(|(operation, state)| Some((operation.consumer?, state)));
        begun.chain(consumers.flat_map(move |(declared, state)| {
            let broker = model.edge(declared.edge).from;
            let events = state.batches.values().flat_map(|batch| &batch.left);
            events.map(move |event| EventKey::of(broker, declared.subscription, event))
        }))
    }
}

/// The event that a task processes, if it is that of a consumer.
fn event_of(task: &Task, model: &Model, block: &Block) -> Option<EventKey> {
    let consumer = block.operations[usize::from(task.operation)].consumer?;
    Some(EventKey::of_task(model.edge(consumer.edge).from, task.origin))
}

/// Where an operation gets its events.
#[derive(Clone, Copy)]
struct Source<'a> {
    consumer: model::Consumer,
    block: &'a Block,
    broker: &'a model::Broker,
}

impl<'b> Handler<'_, 'b, '_> {
    /// `None` unless the operation polls.
    fn source(&self, operation: u8) -> Option<Source<'b>> {
        let consumer = self.cx.block.operations[usize::from(operation)].consumer;
        let consumer = consumer.filter(|consumer| consumer.poller == operation)?;
        let block = self.cx.model.block(self.cx.model.edge(consumer.edge).from);
        let Kind::Broker(broker) = &block.kind else { return None };
        Some(Source { consumer, block, broker })
    }

    /// A service that only consumes has no use for more workers than it gets events at a time, so its utilisation leaves
    /// the others out.
    pub(super) fn count_usable_workers(&mut self) {
        let (model, callers) = (self.cx.model, &self.cx.block.callers);
        let is_delivery = |edge| matches!(model.block(model.edge(edge).from).kind, Kind::Broker(_));
        if callers.is_empty()
            || !callers.iter().copied().all(is_delivery)
            || !self.it.process.is_ready()
        {
            return;
        }

        let operations = 0..self.cx.block.operations.len() as u8;
        let events: u32 = operations.filter_map(|operation| self.parallelism(operation)).sum();
        let usage = &mut self.cx.meters.own.usage;
        // Probes take workers too, and so do the batches of partitions that it has lost.
        let usable = events.max(usage.busy.value()).min(self.declared.workers().workers.into());
        usage.available.set(usable, self.cx.now);
    }

    /// How many events an operation can process at a time, given enough workers.
    fn parallelism(&self, operation: u8) -> Option<u32> {
        let Source { consumer, broker, .. } = self.source(operation)?;
        let Some(all) = broker.partitions else { return Some(consumer.prefetch.into()) };

        // Until its first delivery, it counts on the share that it has with all replicas up.
        let share = all.saturating_sub(self.cx.index()).div_ceil(self.declared.replicas.max(1));
        let owned = self.it.consumers[usize::from(operation)].partitions.0.unwrap_or(share);
        Some(u32::from(match broker.polling {
            Polling::Serial => owned.min(1),
            Polling::Parallel => owned.min(consumer.prefetch),
            Polling::PerPartition => owned,
        }))
    }

    pub(super) fn subscribe(&mut self) {
        (0..self.cx.block.operations.len() as u8).for_each(|operation| self.poll_again(operation));
    }

    /// Polls regularly, because a broker forgets a poll after a while, or in a crash. Any of its nodes may lead by now.
    pub(super) fn poll_again(&mut self, operation: u8) {
        if let Some(source) = self.source(operation) {
            source.block.ids().for_each(|node| self.poll(operation, node));
            self.cx.add_timer(Timer::Poll(operation), POLL);
        }
    }

    fn poll(&mut self, operation: u8, broker: NodeId) {
        let Some(source) = self.source(operation) else { return };
        let model::Consumer { edge, subscription, prefetch, .. } = source.consumer;
        let has_session = source.broker.has_sessions();
        let is_active = self.it.process.is_ready() && self.other_leader().is_none();
        let consumer = &mut self.it.consumers[usize::from(operation)];
        let omits_held = source.broker.pushes && !is_list_due(consumer.batches.len(), self.cx.now);
        let (room, held) = match has_session {
            true if omits_held => (prefetch, Vec::new()),
            true => (prefetch, consumer.batches.keys().copied().collect()),
            false => (prefetch.saturating_sub(consumer.batches.len() as u16), Vec::new()),
        };

        // A consumer with a session says that it stops, and leaves its group.
        let room = if is_active { room } else { 0 };
        consumer.is_polling = has_session || room > 0;
        if consumer.is_polling {
            let process = *consumer.since.get_or_insert(self.cx.now);
            let poll = Poll {
                subscription,
                edge,
                room,
                held,
                omits_held: Unhashed(omits_held),
                process: Unhashed(process),
            };
            self.cx.send(broker, Message::Poll(poll));
        }
    }

    pub(super) fn on_delivery(
        &mut self,
        from: NodeId,
        &Delivery { subscription, lag, ref batches, ends_poll, partitions }: &Delivery,
    ) {
        let is_its = |operation: &u8| {
            self.source(*operation).is_some_and(|Source { consumer, block, .. }| {
                consumer.subscription == subscription && block.nodes.contains(&from.0)
            })
        };
        let Some(operation) = (0..self.cx.block.operations.len() as u8).find(is_its) else {
            return;
        };

        let consumer = &mut self.it.consumers[usize::from(operation)];
        consumer.lag = lag;
        consumer.partitions = partitions;
        for &(receipt, ref events) in batches {
            // The network may have duplicated the delivery.
            if let Entry::Vacant(entry) = consumer.batches.entry(receipt.serial) {
                entry.insert(Batch { broker: from, receipt, left: events.clone().into(), done: 0 });
                consumer.buffered.push_back(receipt.serial);
            }
        }
        self.begin_buffered(operation);
        if ends_poll {
            self.poll(operation, from);
        }
    }

    /// Begins as many deliveries as it works on at a time. Pushed ones wait here for a worker, not in the node's queue.
    fn begin_buffered(&mut self, operation: u8) {
        let Some(Source { broker, .. }) = self.source(operation) else { return };
        let most = match self.declared.threads.workers {
            _ if broker.polling == Polling::Serial => 1,
            workers @ 1.. if broker.pushes => workers.into(),
            _ => usize::MAX,
        };
        loop {
            let Consumer { batches, buffered, .. } = &mut self.it.consumers[usize::from(operation)];
            let has_room = batches.len() - buffered.len() < most;
            let Some(serial) = buffered.pop_front_if(|_| has_room) else { return };
            self.consume(operation, serial);
        }
    }

    /// Begins with the next event of a delivery. Returns whether there is one.
    fn consume(&mut self, operation: u8, serial: u32) -> bool {
        let batch = self.it.consumers[usize::from(operation)].batches.get_mut(&serial);
        let Some((event, Source { consumer, .. })) =
            batch.and_then(|it| it.left.pop_front()).zip(self.source(operation))
        else {
            return false;
        };
        let origin = event.origin.then(consumer.subscription.into());
        let is_handler =
            |other: model::Consumer| (other.poller, other.event) == (operation, event.topic);
        let mut operations = self.cx.block.operations.iter();
        let handler = operations.position(|other| other.consumer.is_some_and(is_handler));
        let handler = handler.map_or(operation, |index| index as u8);
        let mut task = Task::new(handler, origin, Client::Consumer(serial), self.cx);
        task.value = event.value;
        self.admit(task, consumer.edge);
        true
    }

    /// Tells the checks if a task has processed an event. A saga can do that after a restart, when nobody waits for it.
    pub(super) fn note_processed(&mut self, task: &Task, result: &Outcome) {
        let is_processed = result.err().is_none_or(|failure| failure.reason.is_final());
        if let Some(key) = event_of(task, self.cx.model, self.cx.block).filter(|_| is_processed) {
            self.cx.advance_event(key, Stage::Done);
        }
    }

    /// An event was processed, or has failed. One that is rejected counts as processed.
    pub(super) fn on_consumed(&mut self, handler: u8, serial: u32, result: Outcome) {
        let Some(consumer) = self.cx.block.operations[usize::from(handler)].consumer else {
            return;
        };
        let operation = consumer.poller;
        let failure = result.err().map(|it| it.reason).filter(|it| !it.is_final());
        let Some(batch) = self.it.consumers[usize::from(operation)].batches.get_mut(&serial) else {
            return;
        };
        batch.done += u32::from(failure.is_none());
        if failure.is_none() && self.consume(operation, serial) {
            return;
        }
        let state = &mut self.it.consumers[usize::from(operation)];
        let Some(Batch { broker, receipt, done, .. }) = state.batches.remove(&serial) else {
            return;
        };
        let acknowledgement =
            Acknowledgement { subscription: consumer.subscription, receipt, done, failure };
        self.cx.send(broker, Message::Acknowledge(acknowledgement));
        if !state.is_polling {
            self.poll(operation, broker);
        }
        self.begin_buffered(operation);
    }
}

/// Whether the heartbeat of a consumer with this many deliveries lists them. Longer lists are sent less often, or the
/// cost of a run would grow with the square of its backlog.
fn is_list_due(held: usize, now: Time) -> bool {
    let period = (held / LISTED).next_power_of_two() as u64;
    (now.0 / POLL.0).is_multiple_of(period)
}
