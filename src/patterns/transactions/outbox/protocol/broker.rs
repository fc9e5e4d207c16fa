//! The broker of the outbox pattern. It appends each published event to a topic on disk, and delivers the topic to each
//! consumer in order, one batch at a time, again and again until the batch is acknowledged.
//!
//! With transactional messages it first stores an event as a hidden **half message**. It appends or discards that when
//! the service reports the end of the transaction, and **checks back** with the service while it has no report.

use super::*;

states! {
    pub enum State {
        CaughtUp = "Caught up": Quiet at (25, 50);
        Delivering: Leading at (75, 50);
    }
    moves {
        CaughtUp -> Delivering: "event";
        Delivering -> CaughtUp: "last acknowledged";
    }
}

/// What the broker has on its disk.
#[derive(Clone, Debug, Default, Hash)]
pub struct Topic {
    pub(crate) events: Vec<Event>,
    /// One entry for each consumer.
    pub(crate) progress: Vec<Progress>,
    pub(crate) half_messages: VecMap<TransactionId, Event>,
}

#[derive(Clone, Copy, Debug, Default, Hash)]
pub(crate) struct Progress {
    /// The committed offset: that of the first event which the consumer has not acknowledged.
    pub(crate) offset: u32,
    /// How many events from there on are delivered, and wait for the acknowledgement.
    pub(crate) in_flight: u32,
}

impl Topic {
    /// How many events the slowest consumer has not acknowledged.
    pub fn lag(&self) -> usize {
        let slowest = self.progress.iter().map(|progress| progress.offset).min();
        self.events.len() - slowest.unwrap_or_default() as usize
    }
}

/// The volatile state of the broker, which only the state diagram needs.
#[derive(Clone, Debug, Hash)]
pub struct Broker {
    pub(crate) state: State,
}

impl Broker {
    /// A crash erases the timers, so the broker redelivers all that was in flight, and resumes its check-backs.
    pub(super) fn boot(cx: &mut Context) -> Broker {
        let consumers = cx.params().consumers.into();
        cx.disk.topic.progress.resize(consumers, Progress::default());
        for progress in &mut cx.disk.topic.progress {
            progress.in_flight = 0;
        }

        let mut broker = Broker { state: State::CaughtUp };
        report_half_messages(cx);
        broker.deliver(cx);
        schedule_check_back(cx);
        broker
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            // The broker does not deduplicate: an event that is published again is appended again.
            Message::Publish(event) => {
                self.append(event, cx);
                cx.send(from, Message::PublishResponse(event));
            }
            Message::Half { id, event } => {
                // Only the first one sets the timer, or a stream of half messages would postpone it forever.
                let is_first = cx.disk.topic.half_messages.is_empty();
                cx.disk.topic.half_messages.insert(id, event);
                report_half_messages(cx);
                if is_first {
                    schedule_check_back(cx);
                }
                cx.send(from, Message::HalfResponse(id));
            }
            Message::EndTransaction { id, commit } => {
                // A duplicate finds no half message.
                let Some(event) = cx.disk.topic.half_messages.remove(&id) else { return };
                report_half_messages(cx);
                if commit {
                    self.append(event, cx);
                }
            }
            Message::Ack(offset) => self.on_ack(from.0 - cx.params().consumer(0).0, offset, cx),
            // The other messages are for other roles.
            _ => {}
        }
    }

    fn append(&mut self, event: Event, cx: &mut Context) {
        cx.disk.topic.events.push(event);
        cx.measure(Metric::Published, 1);
        self.deliver(cx);
    }

    /// Sends the next batch to each consumer that has none in flight.
    fn deliver(&mut self, cx: &mut Context) {
        let params = cx.params();
        let Context { disk: Disk { topic, .. }, cx, .. } = cx;
        for (consumer, progress) in (0..).zip(&mut topic.progress) {
            let Progress { offset, in_flight } = *progress;
            if in_flight == 0 && (offset as usize) < topic.events.len() {
                let events = collect(topic.events[offset as usize..].iter().take(BATCH).copied());
                progress.in_flight = events.len() as u32;
                cx.send(params.consumer(consumer), Message::Deliver { offset, events });
                cx.set_timer(Timer::Redelivery(consumer), params.redelivery);
            }
        }

        let is_delivering = topic.progress.iter().any(|progress| progress.in_flight > 0);
        self.state = if is_delivering { State::Delivering } else { State::CaughtUp };
        cx.measure(Metric::Lag, topic.lag() as u32);
        ledger::backlog(cx, "unconsumed event", 0, topic.lag() as u64);
    }

    fn on_ack(&mut self, consumer: u16, offset: u32, cx: &mut Context) {
        let Topic { events, progress, .. } = &mut cx.disk.topic;
        let progress = &mut progress[usize::from(consumer)];
        // An old offset is a duplicate. One beyond the end is for events that were lost with the disk.
        if offset > progress.offset && offset as usize <= events.len() {
            *progress = Progress { offset, in_flight: 0 };
            cx.cancel_timer(Timer::Redelivery(consumer));
            self.deliver(cx);
        }
    }

    /// The batch or its acknowledgement may be lost. In the second case the consumer gets duplicates.
    pub(super) fn redeliver(&mut self, consumer: u16, cx: &mut Context) {
        cx.disk.topic.progress[usize::from(consumer)].in_flight = 0;
        self.deliver(cx);
    }
}

/// Asks for the outcome of every half message, because the service may have crashed before it could report that.
pub fn check_back(cx: &mut Context) {
    for id in collect(cx.disk.topic.half_messages.iter().map(|(id, _)| *id)) {
        cx.send(cx.params().service(), Message::CheckTransaction(id));
    }
    schedule_check_back(cx);
}

fn schedule_check_back(cx: &mut Context) {
    if !cx.disk.topic.half_messages.is_empty() {
        cx.set_timer(Timer::CheckBack, cx.params().check_back);
    }
}

fn report_half_messages(cx: &mut Context) {
    let count = cx.disk.topic.half_messages.len() as u64;
    ledger::backlog(cx, "half message", 0, count);
}
