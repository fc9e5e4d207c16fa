//! A gateway: one of several that share a limit. The count is in a common store, because no gateway sees the requests
//! at the others.

use super::limiter::State;
use super::*;

#[derive(Clone, Debug, Hash)]
pub struct Gateway {
    /// The requests that wait for the store's response.
    pub(crate) pending: Vec<Pending>,
    pub(crate) state: State,
    /// For the checks: how the current event has admitted a request, and how many were admitted since the start.
    pub(crate) admission: Option<Admission>,
    pub(crate) admitted: Unhashed<u32>,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Pending {
    query: u32,
    client: NodeId,
    number: u32,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(crate) enum Admission {
    /// The gateway has failed open.
    Uncounted,
    /// The store has counted the request in this window.
    CountedIn(u64),
}

impl Gateway {
    pub(super) fn boot() -> Gateway {
        let state = State::Admitting;
        Gateway { pending: Vec::new(), state, admission: None, admitted: Unhashed(0) }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        self.admission = None;
        match message {
            Message::Request { number, .. } => self.on_request(from, number, cx),
            Message::Count { question, window, count } => {
                self.on_count(question, window, count, cx)
            }
            _ => {}
        }
    }

    /// Asks the store. Queries are numbered on disk, so that a response from before a crash matches no later one.
    fn on_request(&mut self, client: NodeId, number: u32, cx: &mut Context) {
        cx.disk.counter += 1;
        let query = cx.disk.counter;
        self.pending.push(Pending { query, client, number });
        cx.set_timer(Timer::Store(query), cx.params().store_timeout);
        let message = if cx.params().atomic { Message::Increment } else { Message::Get };
        cx.send(cx.params().store(), message(query));
    }

    fn on_count(&mut self, query: u32, window: u64, count: u32, cx: &mut Context) {
        let params = cx.params();
        let Some(request) = self.take_pending(query, cx) else { return };

        // An incremented count includes this request. A count that was only read has to be written back, and another
        // gateway may have read the same count meanwhile.
        let count = if params.atomic { count } else { count + 1 };
        let is_within_limit = count <= params.limit.into();
        if is_within_limit && !params.atomic {
            cx.send(params.store(), Message::Set { window, count });
        }
        self.respond(request, is_within_limit.then_some(Admission::CountedIn(window)), cx);
    }

    /// The store has not responded in time. A gateway that fails open stays available, but enforces no limit.
    pub(super) fn on_timeout(&mut self, query: u32, cx: &mut Context) {
        self.admission = None;
        if let Some(request) = self.take_pending(query, cx) {
            let fails_open = !cx.params().fail_closed;
            self.respond(request, fails_open.then_some(Admission::Uncounted), cx);
        }
    }

    /// Finds nothing for a duplicate response, or for one that comes after the timeout.
    fn take_pending(&mut self, query: u32, cx: &mut Context) -> Option<Pending> {
        let index = self.pending.iter().position(|request| request.query == query)?;
        cx.cancel_timer(Timer::Store(query));
        Some(self.pending.remove(index))
    }

    fn respond(&mut self, request: Pending, admission: Option<Admission>, cx: &mut Context) {
        self.admission = admission;
        if admission.is_some() {
            self.state = State::Admitting;
            self.admitted.0 += 1;
            cx.measure(Metric::Gateways, 1);
            cx.send(request.client, Message::Admitted(request.number));
        } else {
            self.state = State::Limiting;
            cx.send(request.client, Message::Rejected(request.number));
        }
    }
}
