//! The transaction coordinator: it opens a transaction for each batch, decides it, and has the decision written
//! into the output topic as a marker.
//!
//! A transaction commits if the group accepts its offset, and both are stored in one step (KIP-447). The marker has a
//! new producer epoch, so the leader rejects later writes of a consumer whose transaction was aborted.

use super::*;

#[derive(Clone, Copy, Debug, Default, Hash)]
pub(crate) struct Transaction {
    /// The producer epoch. Each decision increases it.
    pub(crate) epoch: u32,
    batch: Batch,
    pub(crate) phase: Phase,
    /// How it was decided.
    outcome: Option<Result<(), Error>>,
    /// The batch whose transaction opens when this one is complete.
    next: Option<Batch>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) enum Phase {
    Open,
    /// It is decided, and the marker is not acknowledged yet.
    Ending,
    #[default]
    Complete,
}

impl Transaction {
    fn marker(&self, producer: NodeId) -> Record {
        let value = if self.outcome == Some(Ok(())) { Value::Commit } else { Value::Abort };
        Record { producer, epoch: self.epoch, sequence: 0, value }
    }

    /// What its consumer has to know of it.
    fn response(&self) -> Message {
        match self.outcome {
            None => Message::ProducerEpoch(self.batch, self.epoch),
            Some(Ok(())) => Message::Committed(self.batch),
            Some(Err(error)) => Message::CommitFailed(self.batch, error),
        }
    }
}

fn latest(disk: &mut Disk, consumer: NodeId) -> &mut Transaction {
    disk.transactions.get_or_insert_with(consumer, Transaction::default)
}

/// A decision is on disk before its marker is written, so a crash only delays the marker.
pub(super) fn boot(cx: &mut Context) -> Client {
    let mut client = Client::new(cx.params(), 0);
    for (id, transaction) in cx.disk.transactions.clone() {
        match transaction.phase {
            Phase::Open => cx.set_timer(Timer::Transaction(id), cx.params().transaction_timeout),
            Phase::Ending => client.write_record(transaction.marker(id), cx),
            Phase::Complete => {}
        }
    }
    client
}

pub(super) fn on_message(client: &mut Client, from: NodeId, message: Message, cx: &mut Context) {
    match message {
        Message::InitProducerId(batch) => {
            let transaction = latest(cx.disk, from);
            if batch == transaction.batch {
                let response = transaction.response();
                cx.send(from, response);
            } else if batch > transaction.batch {
                // A new transaction waits for the last marker, or that would end it too.
                transaction.next = transaction.next.max(Some(batch));
                match transaction.phase {
                    Phase::Open => abort(client, from, cx),
                    Phase::Ending => {}
                    Phase::Complete => open_next(from, cx),
                }
            }
        }
        Message::EndTxn(batch) if batch == latest(cx.disk, from).batch => {
            if latest(cx.disk, from).phase == Phase::Open {
                let outcome = group::commit(from, batch, cx);
                decide(client, from, outcome, cx);
            }
            let response = latest(cx.disk, from).response();
            cx.send(from, response);
        }
        _ => {
            let response = client.on_message(message, cx);
            if let Some(Response::Acknowledged(marker) | Response::Fenced(marker)) = response {
                latest(cx.disk, marker.producer).phase = Phase::Complete;
                open_next(marker.producer, cx);
            }
        }
    }
}

fn open_next(consumer: NodeId, cx: &mut Context) {
    let transaction = latest(cx.disk, consumer);
    let Some(batch) = transaction.next.take() else { return };
    *transaction = Transaction { batch, phase: Phase::Open, outcome: None, ..*transaction };
    let response = transaction.response();
    cx.send(consumer, response);
    cx.set_timer(Timer::Transaction(consumer), cx.params().transaction_timeout);
}

/// Ends a transaction that has timed out, or that its consumer has abandoned. While it is open, it blocks the reader.
pub(super) fn abort(client: &mut Client, consumer: NodeId, cx: &mut Context) {
    decide(client, consumer, Err(Error::ProducerFenced), cx);
}

fn decide(client: &mut Client, consumer: NodeId, outcome: Result<(), Error>, cx: &mut Context) {
    let transaction = latest(cx.disk, consumer);
    transaction.phase = Phase::Ending;
    transaction.outcome = Some(outcome);
    transaction.epoch += 1;
    let marker = transaction.marker(consumer);
    cx.note(format_args!("{}s the transaction of {}", marker.value, cx.name(consumer)));
    cx.cancel_timer(Timer::Transaction(consumer));
    client.write_record(marker, cx);
}
