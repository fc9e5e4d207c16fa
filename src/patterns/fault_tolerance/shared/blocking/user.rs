//! A user: asks the first service at intervals, and waits for each response until a timeout.

use super::*;
use kernel::history::{self, Key};
use kernel::vec_map::VecMap;
use pattern::ledger::{self, Class};

/// The number of users whose requests are traced.
const TRACED_USERS: u16 = 3;

#[derive(Clone, Debug, Default, Hash)]
pub struct User {
    /// The requests that wait for a response, by their numbers.
    pub(crate) open: VecMap<u32, OpenRequest>,
    pub(super) served: u32,
    pub(super) failed: u32,
    /// Whether the last request to end has failed.
    pub(super) is_failing: bool,
}

#[derive(Clone, Debug, Hash)]
pub(crate) struct OpenRequest {
    began: Unhashed<Time>,
    op: Unhashed<OpId>,
    trace: SpanContext,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Ending {
    Served,
    Error,
    GaveUp,
}

impl User {
    pub(super) fn boot<P: Blocking>(cx: &mut Context<P>) -> User {
        let (interval, _) = cx.params().users();
        cx.set_staggered(Timer::Workload, interval);
        User::default()
    }

    pub(super) fn on_workload<P: Blocking>(&mut self, cx: &mut Context<P>) {
        let (interval, _) = cx.params().users();
        cx.set_timer(Timer::Workload, interval);
        cx.workload("request");
        self.request(cx);
    }

    pub(super) fn request<P: Blocking>(&mut self, cx: &mut Context<P>) {
        cx.disk.counter += 1;
        let id = cx.disk.counter;
        let kind = own_kind(cx);

        // The history has every request as a read, so the ledger is told what it really is.
        ledger::enqueue(cx, Class::Request);
        let op = cx.invoke(history::Call::Read(Key(b'a' + kind)));
        let mut trace = SpanContext::default();
        if cx.index() < TRACED_USERS {
            let trace_id = id * u32::from(TRACED_USERS) + u32::from(cx.index());
            trace = SpanContext::begin(cx, trace_id, P::WANTED[usize::from(kind)]);
        }

        // The user's timeout is the deadline for the whole chain of services.
        let (_, timeout) = cx.params().users();
        let now = cx.monotonic();
        self.open.insert(id, OpenRequest { began: Unhashed(now), op: Unhashed(op), trace });
        cx.set_timer(Timer::Timeout(id), timeout);
        let origin =
            Unhashed(Origin { op, user: cx.me(), due: now + timeout, spent: Duration::ZERO });
        let request = Request { id, kind, remaining: Unhashed(timeout), origin, trace };
        cx.send(FIRST, Message::Request(request));
    }

    /// Gives up all open requests.
    pub(crate) fn leave<P: Blocking>(&mut self, cx: &mut Context<P>) {
        for id in collect(self.open.iter().map(|(id, _)| *id)) {
            self.end(id, Ending::GaveUp, cx);
        }
    }

    pub(super) fn end<P: Blocking>(&mut self, id: u32, ending: Ending, cx: &mut Context<P>) {
        // A response may come twice, or after the user has given up.
        let Some(OpenRequest { began, op, trace }) = self.open.remove(&id) else { return };
        self.is_failing = ending != Ending::Served;
        self.served += u32::from(!self.is_failing);
        self.failed += u32::from(self.is_failing);

        let (metric, outcome) = match ending {
            Ending::Served => (Metric::Served0 as u8 + own_kind(cx), history::Outcome::Done(None)),
            Ending::Error => (Metric::Failed as u8, history::Outcome::Failed),
            Ending::GaveUp => (Metric::Lost as u8, history::Outcome::Unknown),
        };
        let latency_ms = cx.monotonic().since(began.0).0 / 1_000;
        cx.measure(Metric::Took, latency_ms as u32);
        cx.measure(metric, 1);
        cx.cancel_timer(Timer::Timeout(id));
        cx.complete(op.0, outcome);
        trace.close(cx, if self.is_failing { Tone::Bad } else { Tone::Good });

        if ending == Ending::GaveUp && cx.params().sends_cancellations() {
            cx.send(FIRST, Message::Cancel(id));
        }
    }
}

/// The kinds of request are dealt out to the users in turn.
fn own_kind<P: Blocking>(cx: &Context<P>) -> u8 {
    (usize::from(cx.index()) % P::WANTED.len()) as u8
}
