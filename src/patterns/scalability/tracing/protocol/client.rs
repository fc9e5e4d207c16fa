//! A client: it asks the gateway for a profile at intervals, one request at a time. Like a browser, it sends no trace
//! context.

use super::*;
use pattern::ledger::{self, Class, Outcome};

pub(crate) const REQUEST_TIMEOUT: Duration = secs(5);

states! {
    pub enum State {
        Idle: Quiet at (20, 50);
        Waiting: Trying at (80, 50);
    }
    moves {
        Idle -> Waiting: "request";
        Waiting -> Idle: "response";
    }
}

#[derive(Clone, Debug, Hash)]
pub struct Client {
    /// The number of the request in flight, and when it was sent.
    pub(crate) waiting: Option<(u32, Time)>,
    /// The latency of the last request that got a response.
    pub(crate) latency: Option<Duration>,
    /// How many requests have succeeded, for the checks.
    pub(crate) successes: Unhashed<u32>,
}

impl Client {
    pub(super) fn boot(cx: &mut Context) -> Client {
        // The first request comes at a random time, so that clients do not all send at once.
        let every = cx.params().every;
        if every > Duration::ZERO {
            let first = cx.rng().between(ms(1), every);
            cx.set_timer(Timer::Next, first);
        }
        Client { waiting: None, latency: None, successes: Unhashed(0) }
    }

    pub(super) fn on_workload(&mut self, cx: &mut Context) {
        cx.set_timer(Timer::Next, cx.params().every);
        if self.waiting.is_none() {
            cx.workload("get");
            self.send_request(cx);
        }
    }

    pub(super) fn send_request(&mut self, cx: &mut Context) {
        if self.waiting.is_some() {
            return;
        }
        cx.disk.requests += 1;
        let number = cx.disk.requests;
        ledger::open(cx, number, Class::Request);
        self.waiting = Some((number, cx.monotonic()));

        let request = Request { client: cx.index(), number };
        let message = Message::Call { job: number, work: Work::Get, request, context: None };
        cx.send(Tracing::service(GATEWAY), message);
        cx.set_timer(Timer::Request, REQUEST_TIMEOUT);
    }

    pub(super) fn on_message(&mut self, message: Message, cx: &mut Context) {
        let (Message::Response { job, .. } | Message::Failure { job }) = message else { return };
        // A response with another number is a duplicate, or has come after the timeout.
        if self.waiting.is_some_and(|(number, _)| number == job) {
            self.latency = self.end_request(matches!(message, Message::Response { .. }), cx);
        }
    }

    /// Ends the request in flight, and returns its latency.
    pub(super) fn end_request(
        &mut self,
        has_succeeded: bool,
        cx: &mut Context,
    ) -> Option<Duration> {
        let (number, sent) = self.waiting.take()?;
        let latency = cx.monotonic().since(sent);
        cx.cancel_timer(Timer::Request);

        self.successes.0 += u32::from(has_succeeded);
        ledger::close(cx, number, if has_succeeded { Outcome::Succeeded } else { Outcome::Failed });
        cx.measure(if has_succeeded { Metric::Answered } else { Metric::Failed }, 1);
        cx.measure(Metric::ResponseTime, (latency.0 / 1_000) as u32);
        Some(latency)
    }
}
