//! A client of two-phase commit: it asks its coordinator for one transaction at a time, and waits for the outcome.
//!
//! It never retries. After a timeout it gives up without knowing whether the transaction has committed.

use super::message::Message;
use super::sets::Rows;
use super::{Decision, Timer};
use crate::two_phase_commit::Context;
use crate::two_phase_commit::properties::Step;
use common::client::Requests;
use common::unhashed::Unhashed;
use kernel::history::{Call, Outcome};
use kernel::ids::OpId;
use pattern::ledger::{self, Class};
use pattern::prelude::*;

// The state diagram: each state has its tone, and its place in hundredths.
states! {
    pub enum State {
        Idle: Quiet at (25, 50);
        Waiting: Trying at (75, 50);
    }
    moves {
        Idle -> Waiting: "begin";
        Waiting -> Idle: "outcome";
    }
}

/// The state of a running client.
#[derive(Clone, Debug, Default, Hash)]
pub struct Client {
    /// The rows of the queued transactions, and the request in flight.
    pub(crate) requests: Requests<Rows, InFlight>,
    /// The request that ended last, for the checks and the view.
    pub(crate) ended: Unhashed<Option<Ended>>,
    /// What the latest event did, for the checks.
    pub(super) steps: Unhashed<Vec<Step>>,
}

/// A request that waits for its outcome.
#[derive(Clone, Debug, Hash)]
pub(crate) struct InFlight {
    request: u32,
    pub(crate) rows: Rows,
    pub(crate) value: u32,
    /// Its operations in the run's history: one write for each row.
    ops: Vec<OpId>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Ended {
    pub(crate) request: u32,
    /// `None` if the client gave up.
    pub(crate) decision: Option<Decision>,
}

impl Client {
    pub(super) fn boot(cx: &mut Context) -> Client {
        cx.set_staggered(Timer::Workload, cx.params().request_every);
        Client::default()
    }

    pub(super) fn on_message(&mut self, message: Message, cx: &mut Context) {
        if let Message::Outcome(request, decision) = message {
            self.end(request, Some(decision), cx);
        }
    }

    /// An automatic transaction is due. It writes one random row at every participant.
    pub(super) fn on_workload(&mut self, cx: &mut Context) {
        let params = cx.params();
        cx.set_timer(Timer::Workload, cx.params().request_every);
        let mut rows = Rows::default();
        for index in 0..params.participants as u8 {
            let slot = cx.rng().below(params.rows.into()) as u16;
            rows = rows.with(Rows::one(params, index, slot));
        }

        // A busy client skips its turn, so that no backlog builds up during an outage.
        if self.requests.is_idle() {
            cx.workload(format!("begin {rows}"));
            self.enqueue(rows, cx);
        }
    }

    pub(super) fn enqueue(&mut self, rows: Rows, cx: &mut Context) {
        ledger::enqueue(cx, Class::Write);
        self.requests.push(rows);
        self.begin_next(cx);
    }

    /// Sends the oldest queued request, unless one is in flight.
    fn begin_next(&mut self, cx: &mut Context) {
        let Some(rows) = self.requests.start_next() else { return };
        let params = cx.params();

        // The counter is on disk. If a crash reset it, the coordinator would take new requests for duplicates.
        cx.disk.serial += 1;
        let request = cx.disk.serial;
        // No two transactions write the same value, so the checks can tell whose write a row holds.
        let value = (request - 1) * u32::from(params.clients) + u32::from(cx.index()) + 1;

        // The ledger of requests counts the transaction once, while the history has a write for each row.
        ledger::open(cx, request, Class::Write);
        let ops = collect(rows.keys().map(|key| ledger::internal(cx, Call::Write(key, value))));
        let Some(&op) = ops.first() else { return };

        let coordinator = params.coordinator_of_client(cx.index());
        cx.send(coordinator, Message::Begin { request, op, rows, value });
        // The coordinator decides within one vote timeout. The second one leaves time for the messages.
        cx.set_timer(Timer::Request(request), params.vote_timeout * 2);
        self.requests.wait(InFlight { request, rows, value, ops });
    }

    pub(super) fn on_timeout(&mut self, request: u32, cx: &mut Context) {
        cx.note("gives up: the transaction may be committed or not");
        self.end(request, None, cx);
    }

    /// Ends a request, without a decision if it has timed out, and begins the next.
    fn end(&mut self, request: u32, decision: Option<Decision>, cx: &mut Context) {
        // An outcome can be a duplicate, or arrive after the client has given up.
        let Some(sent) = self.requests.end_if(|sent| sent.request == request) else { return };
        cx.cancel_timer(Timer::Request(request));
        self.ended = Unhashed(Some(Ended { request, decision }));

        let outcome = match decision {
            Some(Decision::Commit) => Outcome::Done(None),
            Some(Decision::Abort) => Outcome::Failed,
            None => Outcome::Unknown,
        };
        ledger::close(cx, request, (&outcome).into());
        for op in sent.ops {
            cx.complete(op, outcome.clone());
        }
        self.begin_next(cx);
    }
}
