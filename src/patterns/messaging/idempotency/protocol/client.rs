//! A client, which makes one payment at a time. After a timeout, a 409 or a 503 it cannot know whether the account was
//! charged, so it sends the same request with the same key to the next server, until it gets a final response.

use super::*;
use common::client::Requests;
use common::spans::Spans;
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;
use pattern::ledger;

states! {
    pub enum State {
        Idle: Quiet at (15, 50);
        Waiting: Leading at (70, 20);
        /// Waits before it retries.
        Resting = "Backing off": Trying at (70, 80);
    }
    moves {
        Idle -> Waiting: "pay";
        Waiting -> Idle: "response";
        Waiting -> Resting: "timeout, 409 or 503";
        Resting -> Waiting: "retry";
        Resting -> Idle: "late response";
    }
}

/// The volatile state of a client.
#[derive(Clone, Debug, Default, Hash)]
pub struct Client {
    /// The queued payments, and the one that waits for its response.
    pub(crate) requests: Requests<(Payment, Amount), Waiting>,
    /// The number of payments that were confirmed.
    pub(crate) receipts: u32,
    /// Their total in dollars.
    pub(crate) paid: u32,
    /// The last of them.
    pub(crate) last: Option<Receipt>,
    /// The last payment that was rejected.
    pub(crate) rejected: Option<Payment>,
}

/// A payment that waits for its response.
#[derive(Clone, Debug, Hash)]
pub struct Waiting {
    pub(crate) payment: Payment,
    pub(crate) amount: Amount,
    pub(crate) op: OpId,
    /// How many requests were sent for it.
    pub(crate) attempt: u32,
    /// The version of the account to be charged, once it was read.
    pub(crate) version: Option<u32>,
    /// Whether it waits before the next attempt, instead of for a response.
    pub(crate) backing_off: bool,
    began: Time,
    spans: Spans,
}

/// The confirmation of a payment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Receipt {
    pub(crate) payment: Payment,
    /// The amount that the client asked for.
    pub(crate) amount: Amount,
    /// `UNNUMBERED` if the response did not name the charge.
    pub(crate) charge: ChargeNumber,
}

impl Client {
    pub(super) fn boot(cx: &mut Context) -> Client {
        cx.set_staggered(Timer::Workload, cx.params().request_every);
        Client::default()
    }

    /// Makes the next automatic payment, unless another one is still open.
    pub(super) fn on_workload(&mut self, cx: &mut Context) {
        let Some(payment) = own_payment(cx.params(), cx.index(), cx.disk.automatic) else {
            return cx.note("stops paying: it has used all its payment numbers");
        };
        cx.set_timer(Timer::Workload, cx.params().request_every);
        if self.requests.is_idle() {
            cx.disk.automatic += 1;
            cx.workload(format!("pay {payment}"));
            self.pay(payment, USUAL, cx);
        }
    }

    pub(super) fn pay(&mut self, payment: Payment, amount: Amount, cx: &mut Context) {
        let is_read = cx.params().method() == Method::Get;
        ledger::enqueue(cx, if is_read { ledger::Class::Read } else { ledger::Class::Write });
        self.requests.push((payment, amount));
        self.start_next(cx);
    }

    fn start_next(&mut self, cx: &mut Context) {
        let Some((payment, amount)) = self.requests.start_next() else { return };
        cx.disk.serial += 1;
        self.requests.wait(Waiting {
            payment,
            amount,
            op: cx.invoke(Call::Add(Key(b'p'), payment.into())),
            attempt: 0,
            version: None,
            backing_off: false,
            began: cx.now(),
            spans: Spans::begin(cx, Some(payment.into()), format_args!("pay {payment}")),
        });
        self.send_attempt(cx);
    }

    pub(super) fn send_attempt(&mut self, cx: &mut Context) {
        let params = cx.params();
        let Some(waiting) = self.requests.waiting_mut() else {
            return cx.bug("no request is in flight");
        };
        waiting.attempt += 1;
        waiting.backing_off = false;
        let Waiting { payment, amount, attempt, version: if_match, .. } = *waiting;
        waiting.spans.end_step(cx, Tone::Quiet);
        waiting.spans.step(cx, format_args!("attempt {attempt}"));

        // A conditional PUT needs the account's version, so the client reads that first.
        let needs_version = params.strategy == Strategy::Version && if_match.is_none();
        let method = if needs_version { Method::Get } else { params.method() };
        let serial = cx.disk.serial;
        let keyed = params.keyed();
        let span = waiting.spans.context();
        let request = Request { serial, attempt, method, payment, keyed, amount, if_match, span };

        // Each attempt goes to the next server, in case the previous one is down.
        cx.send(params.server(u32::from(cx.index()) + attempt - 1), Message::Request(request));
        cx.cancel_timer(Timer::Retry);
        cx.set_timer(Timer::Request, params.request_timeout);
    }

    pub(super) fn on_response(&mut self, response: Response, cx: &mut Context) {
        let Some(waiting) = self.requests.waiting_mut() else { return };
        // A late response to an earlier payment.
        if response.serial != cx.disk.serial {
            return;
        }
        let is_current = response.attempt == waiting.attempt && !waiting.backing_off;
        match response.status {
            // A final response counts even if it belongs to an earlier attempt.
            Status::Paid(charge) => self.finish(Some(charge), cx),
            Status::Mismatch => self.finish(None, cx),
            // With `method=get`, reading the account is all that the client wanted.
            Status::Account(..) if cx.params().strategy() != Strategy::Version => {
                self.finish(Some(UNNUMBERED), cx);
            }
            // The client has already retried this attempt, or is about to.
            _ if !is_current => {}
            // An earlier attempt or another client has made the payment. With another amount, it counts as rejected.
            Status::Account(_, Some((charge, amount))) => {
                let is_same = amount == waiting.amount;
                self.finish(is_same.then_some(charge), cx);
            }
            Status::Account(version, None) => {
                waiting.version = Some(version);
                self.send_attempt(cx);
            }
            // The account has changed, perhaps through this very payment. The client reads it again to find out.
            Status::Stale => {
                waiting.version = None;
                self.send_attempt(cx);
            }
            Status::InProgress | Status::Failed => self.back_off(cx),
        }
    }

    /// Waits before the next attempt, so that a server that is still at work can finish.
    pub(super) fn back_off(&mut self, cx: &mut Context) {
        let Some(waiting) = self.requests.waiting_mut() else {
            return cx.bug("no request is in flight");
        };
        waiting.backing_off = true;
        waiting.spans.end_step(cx, Tone::Bad);
        cx.cancel_timer(Timer::Request);
        cx.set_timer(Timer::Retry, cx.params().retry_after);
    }

    /// Ends the payment with its charge, or with `None` if it was rejected.
    fn finish(&mut self, charge: Option<ChargeNumber>, cx: &mut Context) {
        let Some(waiting) = self.requests.end() else {
            return cx.bug("no request is in flight");
        };
        let Waiting { payment, amount, op, began, mut spans, .. } = waiting;
        cx.cancel_timer(Timer::Request);
        cx.cancel_timer(Timer::Retry);

        let (outcome, tone) = match charge {
            Some(_) => (Outcome::Done(None), Tone::Good),
            None => (Outcome::Refused, Tone::Bad),
        };
        spans.end(cx, tone);
        cx.complete(op, outcome);
        let millis = cx.now().since(began).0 / 1_000;
        cx.measure(Metric::Delay, millis as u32);

        if let Some(charge) = charge {
            self.receipts += 1;
            self.last = Some(Receipt { payment, amount, charge });
            self.paid += u32::from(amount);
            cx.measure(Metric::Receipts, self.paid);
        } else {
            self.rejected = Some(payment);
        }
        self.start_next(cx);
    }
}

/// The key of a client's automatic payment. No two clients share one, and keys below 100 are left to inputs.
fn own_payment(params: &Idempotency, index: u16, serial: u32) -> Option<Payment> {
    let nth = serial * u32::from(params.clients) + u32::from(index);
    Payment::try_from(nth + 100).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clients_make_payments_of_their_own() {
        let params = Idempotency { clients: 2, ..Idempotency::default() };
        let own = |index| [0, 1, 2].map(|serial| own_payment(&params, index, serial));
        assert_eq!(own(0), [100, 102, 104].map(Some));
        assert_eq!(own(1), [101, 103, 105].map(Some));
        assert_eq!(own_payment(&params, 0, 40_000), None, "no number is used twice");
    }
}
