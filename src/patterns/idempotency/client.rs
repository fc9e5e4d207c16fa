//! A client: makes one payment after another. If there is no answer, or a 409 or 503, it sends the
//! request again with the same key to the next server, until it is answered.

use super::message::{Amount, ChargeNumber, Message, Payment, Request, Response, Status};
use super::{Disk, Idempotency, Method, Metric, Strategy, Timer, Turn, USUAL, dollars};
use crate::common::client::Requests;
use crate::common::spans::Spans;
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;
use pattern::prelude::*;

states! {
    pub enum State {
        Idle: Quiet at (15, 50);
        Waiting: Leading at (70, 20);
        /// Waits to ask again.
        Resting = "Backing off": Trying at (70, 80);
    }
    moves {
        Idle -> Waiting: "pay";
        Waiting -> Idle: "answer";
        Waiting -> Resting: "timeout, 409 or 503";
        Resting -> Waiting: "retry";
        Resting -> Idle: "late answer";
    }
}

/// What a client knows.
#[derive(Clone, Debug, Default, Hash)]
pub struct Client {
    /// The queued payments, and the one that waits for its answer.
    pub(super) requests: Requests<(Payment, Amount), Waiting>,
    /// The number of payments that were confirmed.
    pub(super) receipts: u32,
    /// Their total in dollars.
    paid: u32,
    /// The last of them.
    pub(super) last: Option<Receipt>,
    /// The last payment that was rejected.
    pub(super) rejected: Option<Payment>,
}

/// A payment that waits for its answer.
#[derive(Clone, Debug, Hash)]
pub struct Waiting {
    pub(super) payment: Payment,
    pub(super) amount: Amount,
    pub(super) op: OpId,
    /// How often it was asked for.
    pub(super) attempt: u32,
    /// The version of the account to be charged, once it was read.
    version: Option<u32>,
    /// Whether it waits before the next attempt, instead of for an answer.
    resting: bool,
    began: Time,
    spans: Spans,
}

/// The confirmation of a payment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Receipt {
    pub(super) payment: Payment,
    /// How much it asked for.
    pub(super) amount: Amount,
    /// The number of the charge; 0 if unknown.
    pub(super) charge: ChargeNumber,
}

impl Client {
    pub(super) fn boot(turn: &mut Turn) -> Client {
        turn.rules.workload().start(turn.cx);
        Client::default()
    }

    pub(super) fn state(&self) -> State {
        match self.requests.waiting() {
            None => State::Idle,
            Some(waiting) if waiting.resting => State::Resting,
            Some(_) => State::Waiting,
        }
    }

    /// Its next payment is due. A client that is waiting does not start another one.
    pub(super) fn on_workload(&mut self, turn: &mut Turn) {
        let Some(payment) = own_payment(turn.rules, turn.cx.index(), turn.disk.own) else {
            return turn.cx.note("stops paying: it has used all its payment numbers");
        };
        turn.rules.workload().due(turn.cx);
        if self.requests.is_idle() {
            turn.disk.own += 1;
            turn.cx.workload(format!("pay {payment}"));
            self.pay(turn, payment, USUAL);
        }
    }

    /// Makes a payment, when those before it are made.
    pub(super) fn pay(&mut self, turn: &mut Turn, payment: Payment, amount: Amount) {
        self.requests.push((payment, amount));
        self.start_next(turn);
    }

    fn start_next(&mut self, turn: &mut Turn) {
        let Some((payment, amount)) = self.requests.start_next() else { return };
        turn.disk.serial += 1;
        self.requests.wait(Waiting {
            payment,
            amount,
            op: turn.cx.invoke(Call::Add(Key(b'p'), payment.into())),
            attempt: 0,
            version: None,
            resting: false,
            began: turn.cx.now(),
            spans: Spans::begin(turn.cx, Some(payment.into()), format_args!("pay {payment}")),
        });
        self.send(turn);
    }

    /// Sends the request, each time to another server.
    pub(super) fn send(&mut self, turn: &mut Turn) {
        let Some(waiting) = self.requests.waiting_mut() else {
            return turn.cx.bug("no request is in flight");
        };
        waiting.attempt += 1;
        waiting.resting = false;
        let Waiting { payment, amount, attempt, version: if_match, .. } = *waiting;
        let (serial, keyed) = (turn.disk.serial, turn.rules.keyed());
        let method = match turn.rules.method() {
            // It reads the account first.
            Method::Put if keyed && if_match.is_none() => Method::Get,
            method => method,
        };
        waiting.spans.end_step(turn.cx, Tone::Quiet);
        waiting.spans.step(turn.cx, format_args!("attempt {attempt}"));
        let span = waiting.spans.context();
        let request = Request { serial, attempt, method, payment, keyed, amount, if_match, span };
        let server = turn.rules.server(u32::from(turn.cx.index()) + attempt - 1);
        turn.cx.send(server, Message::Request(request));
        turn.cx.cancel_timer(Timer::Retry);
        turn.cx.set_timer(Timer::Request, turn.rules.request_timeout);
    }

    pub(super) fn on_response(&mut self, turn: &mut Turn, response: Response) {
        let Some(waiting) = self.requests.waiting_mut() else { return };
        if response.serial != turn.disk.serial {
            // A late answer to an earlier payment.
            return;
        }
        let current = response.attempt == waiting.attempt && !waiting.resting;
        match response.status {
            // The answer to any attempt counts.
            Status::Paid(charge) => self.finish(turn, Some(charge)),
            Status::Mismatch => self.finish(turn, None),
            // The client only wanted to read the account.
            Status::Account(..) if turn.rules.strategy() != Strategy::Version => {
                self.finish(turn, Some(0));
            }
            // Other answers to earlier attempts are ignored.
            _ if !current => {}
            // An earlier attempt was successful, or another client's.
            Status::Account(_, Some((charge, amount))) => {
                let same = amount == waiting.amount;
                self.finish(turn, same.then_some(charge));
            }
            Status::Account(version, None) => {
                waiting.version = Some(version);
                self.send(turn);
            }
            Status::Stale => {
                waiting.version = None;
                self.send(turn);
            }
            Status::InProgress | Status::Failed => self.rest(turn),
        }
    }

    /// Waits a little before it asks again.
    pub(super) fn rest(&mut self, turn: &mut Turn) {
        let Some(waiting) = self.requests.waiting_mut() else {
            return turn.cx.bug("no request is in flight");
        };
        waiting.resting = true;
        waiting.spans.end_step(turn.cx, Tone::Bad);
        turn.cx.cancel_timer(Timer::Request);
        turn.cx.set_timer(Timer::Retry, turn.rules.retry_after);
    }

    /// Ends the payment: it was charged, or refused.
    fn finish(&mut self, turn: &mut Turn, charge: Option<ChargeNumber>) {
        let Some(waiting) = self.requests.end() else {
            return turn.cx.bug("no request is in flight");
        };
        let Waiting { payment, amount, op, began, mut spans, .. } = waiting;
        turn.cx.cancel_timer(Timer::Request);
        turn.cx.cancel_timer(Timer::Retry);
        let (outcome, tone) = match charge {
            Some(_) => (Outcome::Done(None), Tone::Good),
            None => (Outcome::Refused, Tone::Bad),
        };
        spans.end(turn.cx, tone);
        turn.cx.complete(op, outcome);
        let took = turn.cx.now().since(began).0 / 1_000;
        turn.cx.measure(Metric::Delay, took as u32);
        if let Some(charge) = charge {
            self.receipts += 1;
            self.last = Some(Receipt { payment, amount, charge });
            self.paid += u32::from(amount);
            turn.cx.measure(Metric::Receipts, self.paid);
        } else {
            self.rejected = Some(payment);
        }
        self.start_next(turn);
    }

    pub(super) fn show(&self, disk: &Disk, view: &mut NodeView) {
        if let Some(waiting) = self.requests.waiting() {
            let Waiting { payment, amount, attempt, version, .. } = waiting;
            let meaning = format_args!("payment {payment}, attempt {attempt}");
            view.badge(format_args!("{payment}·{attempt}"), meaning);
            view.field("payment", payment);
            view.field("amount", dollars((*amount).into()));
            view.field("attempt", attempt);
            if let Some(version) = version {
                view.field("If-Match", version);
            }
        }
        if let Some(Receipt { payment, charge, .. }) = self.last {
            if self.requests.waiting().is_none() {
                let meaning = format_args!("it knows that payment {payment} is made");
                view.badge("paid", meaning);
            }
            view.field("last receipt", format_args!("payment {payment}, charge {charge}"));
        }
        view.field("receipts", self.receipts);
        view.field("paid, as it knows", dollars(self.paid));
        view.field("last number", disk.serial);
    }
}

/// The payments that a client makes by itself, with different numbers for each client. Numbers
/// below 100 are reserved for inputs.
fn own_payment(rules: &Idempotency, index: u16, number: u32) -> Option<Payment> {
    let nth = number * u32::from(rules.clients) + u32::from(index);
    Payment::try_from(nth + 100).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clients_make_payments_of_their_own() {
        let rules = Idempotency { clients: 2, ..Idempotency::default() };
        let own = |index| [0, 1, 2].map(|number| own_payment(&rules, index, number));
        assert_eq!(own(0), [100, 102, 104].map(Some));
        assert_eq!(own(1), [101, 103, 105].map(Some));
        assert_eq!(own_payment(&rules, 0, 40_000), None, "no number is used twice");
    }
}
