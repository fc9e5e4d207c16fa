//! A member of the consumer group. It polls a batch, processes it, and commits the offset after it. In a pipeline it
//! is a producer too, and writes a result for each record; with transactions, it opens one for each batch.

use super::*;
use pattern::clients::{Sighting, witness};

states! {
    /// What a consumer is doing.
    pub enum State {
        /// It waits for the group's next generation.
        Joining: Trying at (15, 50);
        /// Another member owns the partition.
        Standby: Quiet at (15, 5);
        /// It owns the partition, and waits for records.
        Polling: Leading at (70, 5);
        /// It works on a batch.
        Processing: Leading at (90, 50);
        /// It waits for the coordinator to store its offset.
        Committing: Trying at (70, 95);
    }
    moves {
        Joining -> Standby: "no partition"; Standby -> Joining: "rebalance";
        Joining -> Polling: "assigned"; Polling -> Joining: "rebalance";
        Polling -> Processing: "records";
        Processing -> Committing: "batch done"; Processing -> Joining: "fenced";
        Committing -> Polling: "committed"; Committing -> Joining: "rejected, or rebalance";
    }
}

/// A consumer.
#[derive(Clone, Debug, Hash)]
pub struct Consumer {
    pub(crate) state: State,
    client: Client,
    /// The current or the last batch.
    batch: Batch,
    /// The records of the batch that are not processed yet.
    pub(crate) records: Vec<Value>,
    /// Whether it waits for the coordinator to open a transaction.
    is_opening: bool,
    /// Whether it has to join again after this batch.
    must_rejoin: bool,
    /// Whether it has exceeded the poll interval, and sends no heartbeats.
    has_left: bool,
}

impl Consumer {
    pub(super) fn boot(cx: &mut Context) -> Consumer {
        cx.disk.boots += 1;
        let mut consumer = Consumer {
            state: State::Joining,
            client: Client::new(cx.params(), cx.disk.boots),
            batch: Batch::default(),
            records: Vec::new(),
            is_opening: false,
            must_rejoin: false,
            has_left: false,
        };
        consumer.join(cx);
        consumer
    }

    /// The offset and the record that it is processing.
    pub(crate) fn current(&self) -> Option<(u32, Value)> {
        Some((self.batch.end - self.records.len() as u32, *self.records.first()?))
    }

    pub(super) fn on_message(&mut self, message: Message, cx: &mut Context) {
        let is_busy = matches!(self.state, State::Processing | State::Committing);
        match message {
            Message::Assignment(generation, offset, Unhashed(leader_epoch))
                if self.state == State::Joining && generation > cx.disk.generation =>
            {
                cx.disk.generation = generation;
                self.client.leader_epoch = leader_epoch;
                match offset {
                    Some(offset) => self.poll(offset, cx),
                    None => self.state = State::Standby,
                }
            }
            Message::Rejoin(generation) if generation == cx.disk.generation => match self.state {
                State::Joining => {}
                State::Standby | State::Polling => self.join(cx),
                // A rebalance waits for this member, so it can still commit its batch.
                State::Processing | State::Committing => self.must_rejoin = true,
            },
            Message::ProducerEpoch(batch, epoch) if self.is_opening && batch == self.batch => {
                self.is_opening = false;
                cx.cancel_timer(Timer::Coordinator);
                self.client.start_epoch(epoch);
                self.work(cx);
            }
            Message::Committed(batch) if self.state == State::Committing && batch == self.batch => {
                if self.must_rejoin {
                    self.join(cx)
                } else {
                    self.poll(batch.end, cx)
                }
            }
            Message::CommitFailed(batch, _) if is_busy && batch == self.batch => self.join(cx),
            _ => match self.client.on_message(message, cx) {
                Some(Response::Records(records, end)) => self.start_batch(records, end, cx),
                Some(Response::Acknowledged(_)) if self.records.is_empty() => self.work(cx),
                Some(Response::Fenced(_)) => {
                    cx.note("is fenced, and abandons its batch");
                    self.join(cx);
                }
                Some(Response::Acknowledged(_)) | None => {}
            },
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match timer {
            Timer::Heartbeat => self.send_heartbeat(cx),
            Timer::Coordinator => self.ask_coordinator(cx),
            Timer::Processing => self.finish_record(cx),
            // The consumer may be stuck, so it gives up the partition (KIP-62). Its work on the batch goes on.
            Timer::MaxPoll => {
                cx.note("has exceeded the poll interval, and leaves the group");
                cx.send(cx.params().coordinator(), Message::LeaveGroup(cx.disk.generation));
                self.has_left = true;
                self.must_rejoin = true;
            }
            _ => self.client.retry(cx),
        }
    }

    /// Forgets its position. The next assignment has the committed offset.
    fn join(&mut self, cx: &mut Context) {
        (self.is_opening, self.must_rejoin, self.has_left) = (false, false, false);
        self.state = State::Joining;
        self.records.clear();
        self.client.abandon(cx);
        cancel_batch_timers(cx);
        self.send_heartbeat(cx);
    }

    /// Heartbeats come from a thread of their own, so they continue while the consumer processes.
    fn send_heartbeat(&self, cx: &mut Context) {
        if self.state == State::Joining {
            cx.send(cx.params().coordinator(), Message::JoinGroup(cx.disk.generation));
        } else if !self.has_left {
            cx.send(cx.params().coordinator(), Message::Heartbeat(cx.disk.generation));
        }
        cx.set_timer(Timer::Heartbeat, cx.params().heartbeat);
    }

    fn poll(&mut self, offset: u32, cx: &mut Context) {
        self.state = State::Polling;
        cancel_batch_timers(cx);
        self.client.poll(Topic::Input, offset, cx);
    }

    fn start_batch(&mut self, records: Vec<Value>, end: u32, cx: &mut Context) {
        self.state = State::Processing;
        self.records = records;
        self.batch =
            Batch { generation: cx.disk.generation, leader_epoch: self.client.leader_epoch, end };
        cx.set_timer(Timer::MaxPoll, cx.params().max_poll);
        self.is_opening = cx.params().has_transactions();
        if self.is_opening { self.ask_coordinator(cx) } else { self.work(cx) }
    }

    /// Starts on the next record. The offset is committed only when all results are acknowledged, or one could be lost.
    fn work(&mut self, cx: &mut Context) {
        if !self.records.is_empty() {
            cx.set_timer(Timer::Processing, cx.params().processing);
        } else if self.client.unacknowledged().next().is_none() {
            self.state = State::Committing;
            self.ask_coordinator(cx);
        }
    }

    fn finish_record(&mut self, cx: &mut Context) {
        let Some((offset, record)) = self.current() else {
            return cx.bug("no record is being processed");
        };
        kernel::order::remove(&mut self.records, 0);
        cx.note(format_args!("has processed {record}"));
        witness(cx, Sighting::Effect(RECORDS, record.number()));
        witness(cx, Sighting::Effect(OFFSETS, offset));
        cx.measure(Metric::Processed, 1);
        if cx.params().pipeline != Pipeline::Off {
            self.client.write(Value::Result(record.number(), offset), cx);
        }
        self.work(cx);
    }

    /// Asks the coordinator to open a transaction or to commit, and again after each timeout.
    fn ask_coordinator(&self, cx: &mut Context) {
        let request = match (self.is_opening, cx.params().has_transactions()) {
            (true, _) => Message::InitProducerId(self.batch),
            (false, true) => Message::EndTxn(self.batch),
            (false, false) => Message::OffsetCommit(self.batch),
        };
        cx.send(cx.params().coordinator(), request);
        cx.set_timer(Timer::Coordinator, cx.params().timeout);
    }
}

fn cancel_batch_timers(cx: &mut Context) {
    for timer in [Timer::Processing, Timer::Coordinator, Timer::MaxPoll] {
        cx.cancel_timer(timer);
    }
}
