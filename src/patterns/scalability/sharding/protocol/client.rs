//! A client: it gets, puts and scans, one request at a time. It knows only the routers, and retries at each in turn,
//! with the same serial number, until it gets a response.

use super::*;
use common::client::Requests;
use common::spans::SpanContext;
use kernel::history::{Call, Outcome};
use kernel::ids::OpId;
use pattern::ledger::{self, Class};

/// How many keys are hot: the first ones. The parameter `skew` is the share of requests that choose only among them.
const HOT_KEYS: u64 = 3;

states! {
    pub enum State {
        Idle: Quiet at (25, 50);
        Waiting: Trying at (75, 50);
    }
    moves {
        Idle -> Waiting: "request";
        Waiting -> Idle: "response";
    }
}

#[derive(Clone, Debug, Hash)]
pub struct Client {
    pub(crate) requests: Requests<Op, Waiting>,
    /// The index of the router that it uses.
    pub(crate) router: u16,
    /// The serial number and the result of its last completed scan.
    pub(crate) last_scan: Option<(u32, Vec<KeyId>)>,
}

/// The request in flight.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Waiting {
    pub(crate) request: Request,
    /// Its operation in the history. A scan has none, because it has a check of its own.
    op: Option<OpId>,
    since: Time,
    pub(crate) attempts: u32,
    span: SpanContext,
}

impl Client {
    pub(super) fn boot(cx: &mut Context) -> Client {
        cx.set_staggered(Timer::Workload, cx.params().request_every);
        let router = cx.index() % cx.params().routers;
        Client { requests: Requests::default(), router, last_scan: None }
    }

    /// A client that is still waiting skips its turn.
    pub(super) fn on_workload(&mut self, cx: &mut Context) {
        cx.set_timer(Timer::Workload, cx.params().request_every);
        let op = random_op(cx);
        if self.requests.is_idle() {
            cx.workload(op.to_string());
            self.enqueue(op, cx);
        }
    }

    pub(super) fn enqueue(&mut self, op: Op, cx: &mut Context) {
        ledger::enqueue(cx, if matches!(op, Op::Put(..)) { Class::Write } else { Class::Read });
        self.requests.push(op);
        self.start_next(cx);
    }

    fn start_next(&mut self, cx: &mut Context) {
        let Some(op) = self.requests.start_next() else { return };
        cx.disk.serial += 1;
        let request = Request { client: cx.me(), serial: cx.disk.serial, op, epoch: 0 };

        // Bookkeeping for the checks, the latency chart and the trace.
        let recorded = match op {
            Op::Get(key) => Some(cx.invoke(Call::Read(letter(key)))),
            Op::Put(key, value) => Some(cx.invoke(Call::Write(letter(key), value))),
            Op::Scan => {
                ledger::open(cx, request.serial, Class::Read);
                None
            }
        };
        let since = cx.now();
        let trace_id = u32::from(request.client.0) << 16 | request.serial;
        let span = SpanContext::begin(cx, trace_id, op);

        self.requests.wait(Waiting { request, op: recorded, since, attempts: 0, span });
        self.send(cx);
    }

    fn send(&mut self, cx: &mut Context) {
        let Some(waiting) = self.requests.waiting_mut() else {
            return cx.bug("no request is in flight");
        };
        waiting.attempts += 1;
        cx.send(cx.params().router_node(self.router), Message::Request(waiting.request));
        cx.set_timer(Timer::Request(waiting.request.serial), cx.params().request_timeout);
    }

    pub(super) fn on_timeout(&mut self, cx: &mut Context) {
        self.router = (self.router + 1) % cx.params().routers;
        self.send(cx);
    }

    pub(super) fn on_message(&mut self, message: Message, cx: &mut Context) {
        let (serial, value, scanned) = match message {
            Message::Response(_, serial, value) => (serial, value, None),
            Message::ScanResponse(serial, keys) => (serial, None, Some(keys)),
            _ => return,
        };
        // A response with another number is a duplicate.
        let ended = self.requests.end_if(|waiting| waiting.request.serial == serial);
        let Some(Waiting { op, since, span, .. }) = ended else { return };
        cx.cancel_timer(Timer::Request(serial));

        if let Some(keys) = scanned {
            self.last_scan = Some((serial, keys));
            cx.measure_since(Metric::ScanLatency, since);
        } else {
            cx.measure_since(Metric::Latency, since);
        }
        match op {
            Some(op) => cx.complete(op, Outcome::Done(value)),
            None => ledger::close(cx, serial, ledger::Outcome::Succeeded),
        }
        span.close(cx, Tone::Good);
        self.start_next(cx);
    }
}

/// Alternates between puts and gets of random keys, and scans every eighth time. Each put has a unique value.
fn random_op(cx: &mut Context) -> Op {
    let params = cx.params();
    let keys = u64::from(params.keys);
    let among = if cx.rng().chance(params.skew) { keys.min(HOT_KEYS) } else { keys };
    let key = cx.rng().below(among) as KeyId;
    let serial = cx.disk.serial;
    match serial % 8 {
        0 | 2 | 4 | 6 => {
            Op::Put(key, serial * u32::from(params.clients) + u32::from(cx.index()) + 1)
        }
        1 | 3 | 5 => Op::Get(key),
        _ => Op::Scan,
    }
}
