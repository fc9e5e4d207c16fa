//! A client of the shop. It sends commands to the write model and queries to a read model, one request at a time, and
//! retries until it gets a response.

use super::*;
use common::client::Requests;
use kernel::history::{Call, Outcome};
use pattern::clients::{Sighting, witness};
use pattern::ledger::{self, Class};

states! {
    pub enum State {
        Idle: Quiet at (20, 50);
        Waiting: Trying at (80, 50);
    }
    moves {
        Idle -> Waiting: "request"; Waiting -> Idle: "response";
    }
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Client {
    pub(crate) requests: Requests<Queued, InFlight>,
    /// The product and the log position of the last command that was accepted.
    pub(crate) own_write: Option<(Key, u32)>,
    /// The result of the last query, unless a command was accepted since.
    pub(crate) shown: Option<QueryResult>,
    /// For the checks: the command that the latest response has ended, and its position if it was accepted.
    pub(crate) decided: Unhashed<Option<(Request, Option<u32>)>>,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct QueryResult {
    pub(crate) product: Key,
    pub(crate) left: i64,
    /// The last event that the server had applied.
    pub(crate) position: u32,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Queued {
    product: Key,
    event: Option<Event>,
    queued_at: Unhashed<Time>,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct InFlight {
    request: Request,
    queued_at: Unhashed<Time>,
    attempts: u32,
}

impl Client {
    pub(super) fn boot(cx: &mut Context) -> Client {
        cx.set_staggered(Timer::Workload, cx.params().every);
        Client::default()
    }

    /// Makes a random request about one of three products. One command in five is a delivery, the others are sales.
    pub(super) fn on_workload(&mut self, cx: &mut Context) {
        let params = cx.params();
        cx.set_timer(Timer::Workload, params.every);

        let product = Key(b'a' + cx.rng().below(3) as u8);
        let command = if cx.rng().below(5) == 0 { Event::Delivered(5) } else { Event::Sold(1) };
        let event = if cx.rng().chance(params.queries) { None } else { Some(command) };
        cx.workload(match event {
            Some(event) => format!("{event} of {product}"),
            None => format!("show {product}"),
        });
        self.enqueue(product, event, cx);
    }

    /// Queues a command, or a query if there is no event.
    pub(super) fn enqueue(&mut self, product: Key, event: Option<Event>, cx: &mut Context) {
        ledger::enqueue(cx, if event.is_none() { Class::Read } else { Class::Write });
        self.requests.push(Queued { product, event, queued_at: Unhashed(cx.monotonic()) });
        self.start_next(cx);
    }

    fn start_next(&mut self, cx: &mut Context) {
        let Some(Queued { product, event, queued_at }) = self.requests.start_next() else { return };
        let op = Unhashed(cx.invoke(match event {
            None => Call::Read(product),
            Some(Event::Delivered(count) | Event::Sold(count)) => Call::Add(product, count),
        }));
        if let Some(Event::Sold(_)) = event {
            witness(cx, Sighting::Subtracts(op.0));
        }
        let request = Request { id: cx.disk.sent + 1, product, event, op };
        self.requests.wait(InFlight { request, queued_at, attempts: 0 });
        self.send_request(cx);
    }

    /// Sends the current request. The timer calls this again until there is a response.
    pub(super) fn send_request(&mut self, cx: &mut Context) {
        let params = cx.params();
        let Some(InFlight { request, attempts, .. }) = self.requests.waiting_mut() else {
            return cx.bug("no request is in flight");
        };
        let server = if request.event.is_some() || params.read_models == 0 {
            params.writer()
        } else {
            // Clients spread their queries over the read models, and fail over to the next one with each retry.
            let index = (u32::from(cx.index()) + *attempts) % u32::from(params.read_models);
            NodeId(params.writer().0 + 1 + index as u16)
        };
        *attempts += 1;
        cx.disk.sent += 1;
        cx.send(server, Message::Request(*request));
        cx.set_timer(Timer::Request, params.timeout);
    }

    pub(super) fn on_message(&mut self, message: Message, cx: &mut Context) {
        let (Message::Accepted(id, _) | Message::Refused(id) | Message::Row(id, ..)) = message
        else {
            return;
        };
        self.decided.0 = None;

        // A response that does not match is a duplicate, or belongs to a request from before a crash. The kind must
        // match too, because a client that has lost its disk reuses ids.
        let is_row = matches!(message, Message::Row(..));
        let ended = self.requests.end_if(|InFlight { request, .. }| {
            request.id == id && request.event.is_none() == is_row
        });
        let Some(InFlight { request, queued_at, .. }) = ended else { return };

        let product = request.product;
        let (metric, outcome) = match message {
            Message::Row(_, position, row) => {
                self.shown = Some(QueryResult { product, left: row.left, position });
                (Metric::Query, Outcome::Done(u32::try_from(row.left).ok()))
            }
            Message::Accepted(_, position) => {
                self.shown = None;
                self.own_write = Some((product, position));
                self.decided.0 = Some((request, Some(position)));
                (Metric::Command, Outcome::Done(None))
            }
            _ => {
                self.decided.0 = Some((request, None));
                (Metric::Command, Outcome::Refused)
            }
        };
        let millis = cx.monotonic().since(queued_at.0).0 / 1_000;
        cx.measure(metric, millis as u32);
        cx.complete(request.op.0, outcome);
        cx.cancel_timer(Timer::Request);
        self.start_next(cx);
    }

    pub(crate) fn in_flight(&self) -> Option<Request> {
        self.requests.waiting().map(|in_flight| in_flight.request)
    }

    /// Whether the last query came after the last accepted command, and was for the same product.
    pub(crate) fn has_queried_own(&self) -> bool {
        self.shown.zip(self.own_write).is_some_and(|(shown, (product, _))| shown.product == product)
    }

    /// The position of the client's last write, if a query should have shown it and did not.
    pub(crate) fn unseen_write(&self) -> Option<u32> {
        let (_, written) = self.own_write?;
        (self.has_queried_own() && self.shown?.position < written).then_some(written)
    }
}
