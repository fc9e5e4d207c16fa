//! A user: asks the caller for orders and pages, and waits for each response until a timeout. It sends requests at a
//! fixed rate, whatever has happened to earlier ones.

use super::*;
use pattern::ledger::{Class, Outcome};

/// The number of users whose orders are traced.
const TRACED_USERS: u16 = 3;

states! {
    pub enum State {
        Idle: Quiet at (25, 50);
        Asking = "Waiting": Leading at (75, 50);
    }
    moves {
        Idle -> Asking: "request";
        Asking -> Idle: "response or timeout";
    }
}

#[derive(Clone, Debug, Default, Hash)]
pub struct User {
    pub(crate) open: Vec<OpenRequest>,
    /// How many responses there were of each kind of [`Answer`].
    pub(crate) answers: [u32; 4],
    pub(crate) timed_out: u32,
    /// For the checks.
    pub(crate) orders_served: Unhashed<u32>,
}

/// A request that waits for its response.
#[derive(Clone, Debug, Hash)]
pub(crate) struct OpenRequest {
    number: u32,
    context: SpanContext,
    is_order: bool,
}

impl User {
    pub(super) fn boot(cx: &mut Context) -> User {
        cx.set_staggered(Timer::Workload, cx.params().every);
        User::default()
    }

    pub(super) fn on_workload(&mut self, cx: &mut Context) {
        let params = cx.params();
        cx.set_timer(Timer::Workload, params.every);
        let is_order = cx.rng().chance(params.orders);
        cx.workload(if is_order { "order" } else { "page" });
        self.request(is_order, cx);
    }

    /// Asks for an order, or for a page.
    pub(super) fn request(&mut self, is_order: bool, cx: &mut Context) {
        cx.disk.counter += 1;
        let number = cx.disk.counter;
        let mut context = SpanContext::default();
        if is_order && cx.index() < TRACED_USERS {
            let trace = number.saturating_mul(TRACED_USERS.into()) + u32::from(cx.index());
            context = SpanContext::begin(cx, trace, format_args!("order {number}"));
        }
        ledger::open(cx, number, Class::Request);

        self.open.push(OpenRequest { number, context, is_order });
        cx.set_timer(Timer::Patience(number), cx.params().patience);
        cx.send(THE_CALLER, Message::Request { number, order: is_order, context });
    }

    pub(super) fn on_response(&mut self, number: u32, answer: Answer, cx: &mut Context) {
        let (metric, outcome) = match answer {
            Answer::Served => (Metric::Served, Outcome::Succeeded),
            Answer::Fallback => (Metric::Fallback, Outcome::Degraded),
            Answer::Failed => (Metric::Failed, Outcome::Failed),
            Answer::TurnedAway => (Metric::TurnedAway, Outcome::Rejected),
        };
        if let Some(request) = self.close(number, outcome, cx) {
            self.orders_served.0 += u32::from(request.is_order && answer == Answer::Served);
            self.answers[answer as usize] += 1;
            cx.measure(metric, 1);
        }
    }

    pub(super) fn on_timeout(&mut self, number: u32, cx: &mut Context) {
        if self.close(number, Outcome::Failed, cx).is_some() {
            self.timed_out += 1;
            cx.measure(Metric::Lost, 1);
        }
    }

    /// Ends a request. Returns `None` if it has ended before, so that late and duplicate responses are ignored.
    fn close(&mut self, number: u32, outcome: Outcome, cx: &mut Context) -> Option<OpenRequest> {
        let index = self.open.iter().position(|request| request.number == number)?;
        let request = self.open.remove(index);
        cx.cancel_timer(Timer::Patience(number));
        let tone = if outcome == Outcome::Succeeded { Tone::Good } else { Tone::Bad };
        request.context.close(cx, tone);
        ledger::close(cx, number, outcome);
        Some(request)
    }
}
