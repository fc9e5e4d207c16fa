//! The producer of the input topic. It calls its records m1, m2 and so on, and leaves retries to its client library.

use super::*;
use kernel::history::{Call, Outcome};
use kernel::ids::OpId;

states! {
    /// Whether the producer waits for an acknowledgement.
    pub enum State {
        Idle: Quiet at (20, 50);
        Sending: Trying at (80, 50);
    }
    moves {
        Idle -> Sending: "record";
        Sending -> Idle: "all acknowledged";
    }
}

/// The producer.
#[derive(Clone, Debug, Hash)]
pub struct Producer {
    pub(crate) client: Client,
    /// The operation of each unacknowledged record, by its number.
    operations: Unhashed<VecMap<u32, OpId>>,
}

impl Producer {
    pub(super) fn boot(cx: &mut Context) -> Producer {
        cx.set_staggered(Timer::Workload, cx.params().every);
        // Sequence numbers start again, so they need a new producer epoch.
        cx.disk.boots += 1;
        Producer {
            client: Client::new(cx.params(), cx.disk.boots),
            operations: Unhashed::default(),
        }
    }

    pub(crate) fn state(&self) -> State {
        if self.client.unacknowledged().next().is_none() { State::Idle } else { State::Sending }
    }

    pub(super) fn send(&mut self, cx: &mut Context) {
        cx.disk.sent += 1;
        let number = cx.disk.sent;
        let operation = cx.invoke(Call::Enqueue(RECORDS, number));
        self.client.write(Value::Event(number), cx);
        if cx.params().acks == Acks::Nobody {
            // The application is told of success, although nobody knows whether the record arrives.
            ledger::close_operation(cx, operation, ledger::Outcome::Succeeded);
            cx.complete(operation, Outcome::Unknown);
        } else {
            self.operations.0.insert(number, operation);
        }
    }

    pub(super) fn on_message(&mut self, message: Message, cx: &mut Context) {
        let (record, outcome) = match self.client.on_message(message, cx) {
            Some(Response::Acknowledged(record)) => {
                cx.measure(Metric::Acknowledged, 1);
                (record, Outcome::Done(None))
            }
            Some(Response::Fenced(record)) => (record, Outcome::Unknown),
            Some(Response::Records(..)) | None => return,
        };
        if let Some(operation) = self.operations.0.remove(&record.value.number()) {
            cx.complete(operation, outcome);
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        if timer != Timer::Workload {
            return self.client.retry(cx);
        }
        cx.set_timer(Timer::Workload, cx.params().every);
        if self.client.unacknowledged().len() < cx.params().in_flight.into() {
            cx.workload("send");
            self.send(cx);
        }
    }
}
