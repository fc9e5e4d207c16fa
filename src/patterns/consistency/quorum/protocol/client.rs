//! A client: it makes one request at a time, and repeats it at one node after the other until it is
//! answered. It remembers which writes it has seen, so that its own replace them.

use std::fmt::{self, Display, Formatter};

use super::*;
use crate::quorum::Mix;
use common::client::Requests;
use kernel::history::{Call, Outcome};
use kernel::ids::OpId;
use pattern::ledger::{self, Class};

states! {
    pub enum State {
        Idle: Quiet at (12, 60);
        Asking = "Waiting": Trying at (50, 20);
        /// No coordinator has responded in time.
        NoQuorum = "No quorum": Bad at (88, 60);
    }
    moves {
        Idle -> Asking: "request"; Asking -> Idle: "response";
        Asking -> NoQuorum: "timeout"; NoQuorum -> Idle: "response";
        NoQuorum -> Asking: "next request";
    }
}

/// The volatile state of a client.
#[derive(Clone, Debug, Hash)]
pub struct Client {
    pub(crate) requests: Requests<Input, Waiting>,
    pub(crate) coordinator: NodeId,
    /// For the checks and the view: the last request that was answered.
    pub(crate) last: Option<Answered>,
}

/// A request without a response yet.
#[derive(Clone, Debug, Hash)]
pub struct Waiting {
    serial: u32,
    pub(crate) op: Op,
    /// Its entry in the history of operations.
    pub(crate) id: OpId,
    since: Time,
    pub(crate) has_timed_out: bool,
}

/// A request with its response.
#[derive(Clone, Debug, Hash)]
pub struct Answered {
    pub(crate) id: OpId,
    pub(crate) op: Op,
    /// What a read has returned.
    pub(crate) found: Siblings,
}

impl Client {
    pub(super) fn boot(cx: &mut Context) -> Client {
        cx.set_staggered(Timer::Workload, cx.params().request_every);
        let coordinator = NodeId(cx.index() % cx.params().nodes);
        Client { requests: Requests::default(), coordinator, last: None }
    }

    pub(crate) fn enqueue(&mut self, input: Input, cx: &mut Context) {
        let is_read = matches!(input, Input::Get(_));
        ledger::enqueue(cx, if is_read { Class::Read } else { Class::Write });
        self.requests.push(input);
        self.start_next(cx);
    }

    /// Starts the oldest queued input, unless a request is in flight.
    fn start_next(&mut self, cx: &mut Context) {
        let Some(input) = self.requests.start_next() else { return };
        cx.disk.serial += 1;
        let op = match input {
            Input::Get(key) => Op::Get(key),
            Input::Put(key, value) => Op::Put(key, new_version(key, Some(value), cx)),
            Input::Delete(key) => Op::Put(key, new_version(key, None, cx)),
        };
        let serial = cx.disk.serial;
        let id = cx.invoke(op.call());
        self.requests.wait(Waiting { serial, op, id, since: cx.now(), has_timed_out: false });
        self.send(cx);
    }

    fn send(&self, cx: &mut Context) {
        let Some(Waiting { serial, op, .. }) = self.requests.waiting() else {
            return cx.bug("no request is in flight");
        };
        cx.send(self.coordinator, Message::Request(*serial, op.clone()));
        cx.set_timer(Timer::Request, cx.params().request_timeout);
    }

    pub(super) fn on_message(&mut self, message: Message, cx: &mut Context) {
        let Message::Response(serial, found) = message else { return };
        // After a retry, several coordinators may respond. Only the first counts.
        let answered = self.requests.end_if(|waiting| waiting.serial == serial);
        let Some(Waiting { op, id, since, .. }) = answered else { return };
        cx.cancel_timer(Timer::Request);
        cx.measure_since(Metric::Latency, since);
        let outcome = match (&op, found.live().0.as_slice()) {
            (Op::Put(..), _) | (_, []) => Outcome::Done(None),
            (_, [only]) => Outcome::Done(Some(only.value)),
            (_, siblings) => {
                Outcome::Listed(siblings.iter().map(|version| version.value).collect())
            }
        };
        cx.complete(id, outcome);

        // The next write to this key replaces all siblings that the read has found.
        if let Op::Get(key) = op {
            let seen = cx.disk.seen.get_or_insert_with(key, VersionVector::default);
            seen.merge(&found.vector());
        }
        self.last = Some(Answered { id, op, found });
        self.start_next(cx);
    }

    /// Retries at the next node. A retried write is the same version, so a replica can store it twice without harm.
    pub(super) fn on_timeout(&mut self, cx: &mut Context) {
        self.coordinator = NodeId((self.coordinator.0 + 1) % cx.params().nodes);
        if let Some(waiting) = self.requests.waiting_mut() {
            waiting.has_timed_out = true;
        }
        self.send(cx);
    }

    /// Makes the next automatic request, unless one is in flight. The mixed workload reads `x`, writes it, and does the
    /// same with `y`. In the probe workload, the first client only writes `x`, and the others only read it.
    pub(super) fn on_workload(&mut self, cx: &mut Context) {
        let mix = cx.params().workload;
        let is_first = cx.index() == 0;
        let mut every = cx.params().request_every;
        // Probing readers come at random times, on average ten times as often as the writer.
        if mix == Mix::Probe && !is_first {
            let shortest = Duration(every.0.div_ceil(20));
            every = cx.rng().between(shortest, shortest * 3);
        }
        cx.set_timer(Timer::Workload, every);
        if !self.requests.is_idle() {
            return;
        }

        let serial = cx.disk.serial;
        let key = Key(if serial % 4 < 2 { b'x' } else { b'y' });
        let unique_value = serial * u32::from(cx.params().clients) + u32::from(cx.index()) + 1;
        let request = match mix {
            Mix::Mixed if serial.is_multiple_of(2) => Input::Get(key),
            Mix::Mixed => Input::Put(key, unique_value),
            Mix::Probe if is_first => Input::Put(Key(b'x'), serial + 1),
            Mix::Probe => Input::Get(Key(b'x')),
        };
        cx.workload(request.to_string());
        self.enqueue(request, cx);
    }
}

/// A version whose vector covers all that this client has seen of the key. Without a value, it is a tombstone.
fn new_version(key: Key, value: Option<u32>, cx: &mut Context) -> Version {
    let me = cx.me();
    let seen = cx.disk.seen.get_or_insert_with(key, VersionVector::default);
    seen.increment(me);
    let vector = seen.clone();
    Version { vector, at: cx.now(), value: value.unwrap_or(0), is_tombstone: value.is_none() }
}

impl Op {
    /// How the history records the operation. A delete is a write of 0 there.
    pub(crate) fn call(&self) -> Call {
        match self {
            Op::Get(key) => Call::Read(*key),
            Op::Put(key, version) => Call::Write(*key, version.value),
        }
    }
}

/// The input as a user would type it.
impl Display for Input {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match *self {
            Input::Get(key) => Call::Read(key).fmt(f),
            Input::Put(key, value) => Call::Write(key, value).fmt(f),
            Input::Delete(key) => write!(f, "delete {key}"),
        }
    }
}
