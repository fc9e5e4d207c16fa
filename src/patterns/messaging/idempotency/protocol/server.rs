//! An app server. It handles one request at a time, and remembers earlier ones only through the store.
//!
//! A request has up to three stages: the server *checks* with the store whether it is a duplicate, *works* on it, and
//! *records* the charge. The strategy decides what is checked, and on which condition the store makes the charge.

use super::*;
use common::client::Requests;
use common::spans::SpanContext;

states! {
    pub enum State {
        Free: Quiet at (15, 50);
        Checking: Trying at (50, 15);
        Working: Leading at (85, 50);
        Recording: Good at (50, 85);
    }
    moves {
        Free -> Checking: "request";
        Free -> Working: "no check";
        Checking -> Working: "new request";
        Checking -> Free: "duplicate";
        Working -> Recording: "done";
        Working -> Free: "failed";
        Recording -> Free: "recorded";
    }
}

/// The volatile state of a server.
#[derive(Clone, Debug, Default, Hash)]
pub struct Server {
    /// The queued requests with their clients, and the current one.
    pub(crate) requests: Requests<(NodeId, Request), Work>,
    /// Whether the input `fail` has made the next request fail.
    pub(crate) failing: bool,
}

/// A request that is being handled.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Work {
    pub(crate) client: NodeId,
    pub(crate) request: Request,
    pub(crate) stage: Stage,
    /// Is sent with each query, so that the store knows the owner of a claim, and the server its answers.
    pub(crate) token: Token,
    span: SpanContext,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Stage {
    Checking,
    Working,
    Recording,
}

impl Server {
    pub(super) fn enqueue(&mut self, client: NodeId, request: Request, cx: &mut Context) {
        self.requests.push((client, request));
        self.start_next(cx);
    }

    pub(super) fn start_next(&mut self, cx: &mut Context) {
        let params = cx.params();
        let Some((client, request)) = self.requests.start_next() else { return };

        // A token is unique across servers and, since the counter is on disk, across restarts.
        cx.disk.serial += 1;
        let token = cx.disk.serial * u32::from(params.servers) + u32::from(cx.index());
        let span = request.span.open(cx, &format!("handle {}", request.in_words()));
        self.requests.wait(Work { client, request, stage: Stage::Checking, token, span });

        match params.strategy() {
            _ if request.method == Method::Get => self.await_store(Ask::Lookup, cx),
            Strategy::None => self.begin_work(cx),
            // Without the safeguard this is check-then-act: two servers can both find nothing, and both charge.
            _ if !params.atomic => self.await_store(Ask::Lookup, cx),
            Strategy::IdempotencyKey => self.await_store(Ask::Claim, cx),
            // The store checks these as it makes the charge.
            Strategy::NaturalKey | Strategy::Version | Strategy::MessageDedup => {
                self.begin_work(cx)
            }
        }
    }

    pub(super) fn on_answer(&mut self, Answer(token, reply): Answer, cx: &mut Context) {
        // An answer with another token is for a request that has ended.
        let Some(work) = self.requests.waiting().filter(|work| work.token == token) else { return };
        match work.stage {
            Stage::Checking => self.on_checked(work.request, reply, cx),
            // A duplicate of the answer to the check.
            Stage::Working => {}
            Stage::Recording => self.on_recorded(work.request, reply, cx),
        }
    }

    fn on_checked(&mut self, request: Request, reply: Reply, cx: &mut Context) {
        let status = match reply {
            Reply::Found { version, charge, .. } if request.method == Method::Get => {
                Status::Account(version, charge)
            }
            Reply::Found { version, .. }
                if request.if_match.is_some_and(|seen| seen != version) =>
            {
                Status::Stale
            }
            // The request is new.
            Reply::Found { record: None, .. } | Reply::Claimed => return self.begin_work(cx),
            Reply::Found { record, .. } | Reply::Refused(record) => replay(&request, record, cx),
            Reply::Charged(_) => return,
        };
        self.respond(status, cx);
    }

    fn begin_work(&mut self, cx: &mut Context) {
        let Some(work) = self.requests.waiting_mut() else {
            return cx.bug("no request is being handled");
        };
        work.stage = Stage::Working;
        cx.cancel_timer(Timer::Store);
        cx.set_timer(Timer::Processing, cx.params().processing);

        // Without `response_with_charge` the success is stored first. After a crash, a retry is told that it has paid.
        if cx.params().responds_early() {
            self.ask(Ask::Save(Settled::Paid(UNNUMBERED)), cx);
        }
    }

    /// The work is done. The charge is conditional, because another attempt may have overtaken this one meanwhile.
    pub(super) fn on_processed(&mut self, cx: &mut Context) {
        let params = cx.params();
        if std::mem::take(&mut self.failing) {
            return self.fail(cx);
        }
        let Some(work) = self.requests.waiting_mut() else {
            return cx.bug("no request is being handled");
        };
        work.stage = Stage::Recording;
        let condition = match params.strategy() {
            Strategy::None if work.request.method.idempotent() => Condition::New,
            Strategy::None => Condition::Always,
            // If `atomic` or `response_with_charge` is off, the server relies on its earlier check.
            _ if !params.atomic || params.responds_early() => Condition::Always,
            Strategy::IdempotencyKey => Condition::Claimed,
            Strategy::NaturalKey | Strategy::MessageDedup => Condition::Absent,
            Strategy::Version => {
                work.request.if_match.map_or(Condition::Always, Condition::Version)
            }
        };
        self.await_store(Ask::Charge(condition), cx);
    }

    fn on_recorded(&mut self, request: Request, reply: Reply, cx: &mut Context) {
        let params = cx.params();
        let status = match (reply, params.strategy()) {
            (Reply::Charged(charge), strategy) => {
                // Without the safeguard the key is stored in a second step. If that is lost, a retry charges again.
                if !params.atomic && !matches!(strategy, Strategy::None | Strategy::Version) {
                    self.ask(Ask::Save(Settled::Paid(charge)), cx);
                }
                Status::Paid(charge)
            }
            (Reply::Refused(_), Strategy::Version) => Status::Stale,
            // Another server has taken over the claim, and the client's retry will get that one's result.
            (Reply::Refused(_), Strategy::IdempotencyKey) => Status::InProgress,
            (Reply::Refused(record), _) => replay(&request, record, cx),
            // A duplicate of the answer to the check.
            (Reply::Found { .. } | Reply::Claimed, _) => return,
        };
        self.respond(status, cx);
    }

    /// A transient error. The server releases the key; without the safeguard, every retry would get the stored 503.
    fn fail(&mut self, cx: &mut Context) {
        cx.note("fails");
        if cx.params().strategy() == Strategy::IdempotencyKey {
            let releases = cx.params().errors_not_stored;
            self.ask(if releases { Ask::Release } else { Ask::Save(Settled::Failed) }, cx);
        }
        self.respond(Status::Failed, cx);
    }

    fn await_store(&mut self, ask: Ask, cx: &mut Context) {
        self.ask(ask, cx);
        cx.set_timer(Timer::Store, cx.params().store_timeout);
    }

    fn ask(&self, ask: Ask, cx: &mut Context) {
        let Some(Work { request, token, .. }) = self.requests.waiting() else {
            return cx.bug("no request is being handled");
        };
        // A DELETE is recorded as a charge of $0.
        let amount = if request.method == Method::Delete { 0 } else { request.amount };
        let query = Query { token: *token, payment: request.payment, amount, ask };
        cx.send(cx.params().store(), Message::Query(query));
    }

    /// Responds to the client, which frees the server for the next request.
    pub(super) fn respond(&mut self, status: Status, cx: &mut Context) {
        let Some(Work { client, request, span, .. }) = self.requests.end() else {
            return cx.bug("no request is being handled");
        };
        cx.cancel_timer(Timer::Store);
        cx.cancel_timer(Timer::Processing);

        let status = match (cx.params().strategy(), status) {
            // Only the id of a message is stored, not the response.
            (Strategy::MessageDedup, Status::Paid(_)) => Status::Paid(UNNUMBERED),
            (_, status) => status,
        };
        let is_good = matches!(status, Status::Paid(_) | Status::Account(..));
        span.close(cx, if is_good { Tone::Good } else { Tone::Bad });
        let Request { serial, attempt, .. } = request;
        cx.send(client, Message::Response(Response { serial, attempt, status }));

        if !self.requests.queue().is_empty() {
            cx.set_timer(Timer::Next, Duration::ZERO);
        }
    }
}

/// The response to a request whose key exists already.
fn replay(request: &Request, record: Option<Record>, cx: &Context) -> Status {
    // The key has been released meanwhile, so the client has to retry.
    let Some(record) = record else { return Status::InProgress };

    // Without the safeguard, a client that reuses a key is told that its new request has succeeded.
    if cx.params().fingerprint && record.amount != request.amount {
        return Status::Mismatch;
    }
    match record.progress {
        Progress::Settled(Settled::Paid(charge)) => Status::Paid(charge),
        Progress::Settled(Settled::Failed) => Status::Failed,
        Progress::InProgress | Progress::Released => Status::InProgress,
    }
}
