//! The client library: it finds the leaders, numbers records, and retries writes and polls until they succeed.

use super::*;
use kernel::order::remove;

/// A connection to the brokers.
#[derive(Clone, Debug, Hash)]
pub struct Client {
    metadata: Metadata,
    producer_epoch: u32,
    /// The last sequence number in that epoch.
    sequence: u32,
    /// The oldest first.
    unacknowledged: Vec<Outgoing>,
    /// The topic and the offset of the poll that waits for records.
    poll: Option<(Topic, u32)>,
    /// The epoch of the leader from whose log its offset stems, if it knows that.
    pub(super) leader_epoch: Option<u32>,
    has_timer: bool,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Outgoing {
    record: Record,
    is_in_flight: bool,
}

/// What a client reports to its application.
pub(super) enum Response {
    Acknowledged(Record),
    /// A newer producer epoch has replaced that of this record.
    Fenced(Record),
    /// The records of the poll, and the offset after them.
    Records(Vec<Value>, u32),
}

impl Client {
    pub(super) fn new(params: &Kafka, producer_epoch: u32) -> Client {
        Client {
            metadata: Metadata::initial(params),
            producer_epoch,
            sequence: 0,
            unacknowledged: Vec::new(),
            poll: None,
            leader_epoch: None,
            has_timer: false,
        }
    }

    pub(crate) fn unacknowledged(&self) -> impl ExactSizeIterator<Item = Value> {
        self.unacknowledged.iter().map(|outgoing| outgoing.record.value)
    }

    pub(super) fn start_epoch(&mut self, epoch: u32) {
        self.producer_epoch = epoch;
        self.sequence = 0;
    }

    pub(super) fn write(&mut self, value: Value, cx: &mut Context) {
        self.sequence += 1;
        let Client { producer_epoch: epoch, sequence, .. } = *self;
        self.write_record(Record { producer: cx.me(), epoch, sequence, value }, cx);
    }

    pub(super) fn write_record(&mut self, record: Record, cx: &mut Context) {
        self.unacknowledged.push(Outgoing { record, is_in_flight: false });
        self.flush(cx);
        // The timer is for the oldest request, so new records must not postpone it.
        if !self.has_timer {
            self.restart_timer(cx);
        }
        if cx.params().acks_of(record.value.topic()) == Acks::Nobody {
            self.unacknowledged.clear();
        }
    }

    pub(super) fn poll(&mut self, topic: Topic, offset: u32, cx: &mut Context) {
        self.poll = Some((topic, offset));
        self.resend(cx);
    }

    /// Gives up all writes and the poll.
    pub(super) fn abandon(&mut self, cx: &mut Context) {
        self.unacknowledged.clear();
        self.poll = None;
        self.restart_timer(cx);
    }

    pub(super) fn on_message(&mut self, message: Message, cx: &mut Context) -> Option<Response> {
        match message {
            Message::Produced(record, _) => {
                return self.settle(record, cx).map(Response::Acknowledged);
            }
            Message::ProduceError(record, Error::ProducerFenced) => {
                return self.settle(record, cx).map(Response::Fenced);
            }
            // The record is sent again when an earlier one is acknowledged, which may have happened already.
            Message::ProduceError(record, Error::OutOfOrderSequence) => {
                let index = self.index(record)?;
                self.unacknowledged[index].is_in_flight = false;
                if index == 0 {
                    self.flush(cx);
                }
            }
            // Records from an earlier epoch come from a deposed leader.
            Message::Records(offset, next, values, Unhashed(epoch))
                if epoch >= self.leader_epoch =>
            {
                self.poll.take_if(|(_, polled)| *polled == offset)?;
                self.leader_epoch = epoch;
                self.restart_timer(cx);
                return Some(Response::Records(values, next));
            }
            // New records have the offsets of truncated ones, and would be skipped without going back.
            Message::DivergingEpoch(asked @ Position { topic, offset, .. }, _, end)
                if self.poll == Some((topic, offset)) && asked.last_epoch == self.leader_epoch =>
            {
                cx.note(format_args!(
                    "finds {topic} truncated: rewinds from offset {offset} to {end}"
                ));
                self.leader_epoch = Some(asked.leader_epoch);
                self.poll(topic, end, cx);
            }
            Message::Metadata(new) if new.version > self.metadata.version => {
                let old = std::mem::replace(&mut self.metadata, new);
                let has_moved = |topic| old.of(topic).leadership() != new.of(topic).leadership();
                if cx.params().topics().any(has_moved) {
                    self.resend(cx);
                }
            }
            // The timer retries after any other error.
            _ => {}
        }
        None
    }

    /// After a timeout: a message was lost, or the leader has changed, which the other brokers would know.
    pub(super) fn retry(&mut self, cx: &mut Context) {
        let written = self.unacknowledged().next().map(Value::topic);
        let topic = written.or(self.poll.map(|(topic, _)| topic)).unwrap_or(Topic::Input);
        let leader = self.metadata.of(topic).leader;
        for id in cx.params().broker_ids().filter(|id| Some(*id) != leader) {
            cx.send(id, Message::MetadataRequest(self.metadata.version));
        }
        self.resend(cx);
    }

    fn index(&self, record: Record) -> Option<usize> {
        self.unacknowledged.iter().position(|outgoing| outgoing.record == record)
    }

    /// Stops waiting for a record, and returns it unless that has happened before.
    fn settle(&mut self, record: Record, cx: &mut Context) -> Option<Record> {
        let index = self.index(record)?;
        remove(&mut self.unacknowledged, index);
        self.flush(cx);
        if index == 0 {
            self.restart_timer(cx);
        }
        Some(record)
    }

    fn resend(&mut self, cx: &mut Context) {
        self.unacknowledged.iter_mut().for_each(|outgoing| outgoing.is_in_flight = false);
        self.flush(cx);
        if let Some((topic, offset)) = self.poll {
            self.send(topic, Message::Poll(topic, offset, Unhashed(self.leader_epoch)), cx);
        }
        self.restart_timer(cx);
    }

    /// Sends those of the oldest `in_flight` records that are not in flight yet.
    fn flush(&mut self, cx: &mut Context) {
        for index in 0..self.unacknowledged.len().min(cx.params().in_flight.into()) {
            let Outgoing { record, is_in_flight } = self.unacknowledged[index];
            self.unacknowledged[index].is_in_flight = true;
            let message = match record.value {
                _ if is_in_flight => continue,
                Value::Commit | Value::Abort => Message::WriteTxnMarker(record),
                Value::Event(_) | Value::Result(..) => Message::Produce(record, index > 0),
            };
            self.send(record.value.topic(), message, cx);
        }
    }

    fn send(&self, topic: Topic, message: Message, cx: &mut Context) {
        if let Some(leader) = self.metadata.of(topic).leader {
            cx.send(leader, message);
        }
    }

    fn restart_timer(&mut self, cx: &mut Context) {
        self.has_timer = self.poll.is_some() || !self.unacknowledged.is_empty();
        if self.has_timer {
            cx.set_timer(Timer::Request, cx.params().timeout);
        } else {
            cx.cancel_timer(Timer::Request);
        }
    }
}
