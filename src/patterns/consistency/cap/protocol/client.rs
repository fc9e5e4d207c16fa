//! A client of the register: it sends one request at a time to its node, and never retries.

use super::*;
use common::unhashed::Unhashed;
use kernel::history::{Call, Outcome};
use kernel::ids::OpId;
use pattern::ledger::{self, Class};

/// Why a node rejects a request.
pub(crate) const NO_MAJORITY: &str = "cannot reach a majority";

/// The protocol needs only `requests`. The other fields are for views and checks.
#[derive(Clone, Debug, Default, Hash)]
pub struct Client {
    pub(crate) requests: Requests<Input, Pending>,
    /// The value in the latest response.
    pub(crate) last: Option<u32>,
    /// Why the latest request has failed, if it has.
    pub(crate) failure: Option<&'static str>,
    /// The first request since one succeeded.
    pub(crate) unserved_since: Option<Serial>,
    pub(crate) has_succeeded: Unhashed<bool>,
    /// Whether the result of a request has depended on the register's value.
    pub(crate) has_observed: Unhashed<bool>,
}

#[derive(Clone, Debug, Hash)]
pub(crate) struct Pending {
    request: Input,
    serial: Serial,
    op: OpId,
}

impl Client {
    pub(crate) fn is_waiting(&self) -> bool {
        !self.requests.is_idle()
    }

    /// The next automatic request is due. A client writes and reads in turn, and no two writes have the same value.
    pub(super) fn on_workload(&mut self, cx: &mut Context) {
        cx.set_timer(Timer::Workload, cx.params().every);
        if self.requests.is_idle() {
            let serial = cx.disk.serial;
            let value = serial * u32::from(cx.params().clients) + u32::from(cx.index()) + 1;
            let request = if serial.is_multiple_of(2) { Input::Put(value) } else { Input::Get };
            cx.workload(call(request).to_string());
            self.enqueue(request, cx);
        }
    }

    pub(super) fn enqueue(&mut self, request: Input, cx: &mut Context) {
        ledger::enqueue(cx, Class::from(&call(request)));
        self.requests.push(request);
        self.start_next(cx);
    }

    fn start_next(&mut self, cx: &mut Context) {
        let Some(request) = self.requests.start_next() else { return };
        cx.disk.serial += 1;
        let serial = cx.disk.serial;
        self.requests.wait(Pending { request, serial, op: cx.invoke(call(request)) });
        self.unserved_since.get_or_insert(serial);

        let message = match request {
            Input::Get => Message::Request(serial, None),
            Input::Put(value) => Message::Request(serial, Some(value)),
            Input::CompareAndSet(expected, value) => {
                Message::CompareAndSet(serial, expected, value)
            }
        };
        cx.send(cx.params().node_of(cx.me()), message);
        // This is longer than the node's own timeout, so that a rejection normally arrives first.
        cx.set_timer(Timer::Request, cx.params().timeout * 3);
    }

    pub(super) fn on_message(&mut self, message: Message, cx: &mut Context) {
        use Message::{Mismatch, Response, Unavailable};

        // A response may come twice, or too late.
        let (Response(serial, _) | Mismatch(serial, _) | Unavailable(serial)) = message else {
            return;
        };
        let Some(pending) = self.requests.end_if(|pending| pending.serial == serial) else {
            return;
        };
        let (outcome, value) = match message {
            Response(_, value) if pending.request == Input::Get => (Outcome::Done(value), value),
            Response(_, value) => (Outcome::Done(None), value),
            Mismatch(_, value) => (Outcome::Refused, value),
            _ => return self.fail(pending, NO_MAJORITY, cx),
        };
        cx.complete(pending.op, outcome);
        cx.measure(Metric::Answered, 1);
        self.has_succeeded.0 = true;
        self.has_observed.0 |= !matches!(pending.request, Input::Put(_));
        self.last = value;
        self.failure = None;
        self.unserved_since = None;

        cx.cancel_timer(Timer::Request);
        self.start_next(cx);
    }

    pub(super) fn on_timeout(&mut self, cx: &mut Context) {
        if let Some(pending) = self.requests.end() {
            self.fail(pending, "does not respond", cx);
        }
    }

    /// The outcome of a failed write is unknown: it may have reached some nodes, and take effect later.
    fn fail(&mut self, pending: Pending, reason: &'static str, cx: &mut Context) {
        let outcome =
            if pending.request == Input::Get { Outcome::Failed } else { Outcome::Unknown };
        cx.complete(pending.op, outcome);
        cx.measure(Metric::Refused, 1);
        cx.cancel_timer(Timer::Request);
        self.failure = Some(reason);
        self.start_next(cx);
    }
}

/// A request as the history of operations has it.
pub(crate) fn call(request: Input) -> Call {
    match request {
        Input::Get => Call::Read(REGISTER),
        Input::Put(value) => Call::Write(REGISTER, value),
        Input::CompareAndSet(expected, value) => Call::CompareAndSet(REGISTER, expected, value),
    }
}
