//! A client of a [service](super::service) with sessions. It keeps its session alive, moves to the next server
//! when its own does not respond, and repeats what got no response.
//!
//! In the generic types, `C` is a change of the service's store, `Q` a question (a read) and `R` a reply.

use super::service::{Answer, Command, Message, Request, Session, SessionConfig, Timer};
use kernel::action::Action;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::fault_model::drift_above;
use pattern::macros::percent;
use pattern::{Cx, Pattern};

/// What a client knows of its session.
#[derive(Clone, Debug, Hash)]
pub struct Connection<C, Q> {
    /// Its session.
    pub session: Session,
    terms: SessionConfig,
    /// The server that it asks.
    pub server: NodeId,
    /// Whether a response has arrived since the last keep-alive, or the last request to open the session.
    answered: bool,
    is_open: bool,
    /// The pending request, and when it was sent.
    request: Option<(Time, Request<C, Q>)>,
    /// When the session ends by the client's clock, unless it is renewed.
    pub until: Time,
}

/// What a response means for the client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SessionEvent<R> {
    /// The session is open.
    Opened,
    /// A reply to its request, or to an earlier one.
    Reply(R),
    /// The session is over.
    Expired,
}

impl<C: Clone, Q: Clone> Connection<C, Q> {
    /// Begins a session `after` some time, with this server.
    pub fn open<P: Pattern<Timer = Timer>>(
        number: u32,
        server: NodeId,
        after: Duration,
        terms: SessionConfig,
        cx: &mut Cx<P>,
    ) -> Connection<C, Q> {
        let session = Session { client: cx.me(), number };
        let left = after + usable(terms.length);
        cx.set_timer(Timer::Request, after);
        cx.set_timer(Timer::Session, left);
        let until = cx.monotonic() + left;
        // `answered` starts as true, so that the first request goes to `server` and not to the next one.
        Connection { session, terms, server, answered: true, is_open: false, request: None, until }
    }

    /// Whether the session is over by the client's clock. A client that was paused finds this out
    /// before it does anything else.
    pub fn is_over<P: Pattern>(&self, cx: &Cx<P>) -> bool {
        self.until <= cx.monotonic()
    }

    /// Sends a request. It is repeated after the next keep-alive, if the service does not know it then,
    /// until [`Connection::settle`] or the next request.
    pub fn request<R, P: Pattern<Msg = Message<C, Q, R>>>(
        &mut self,
        request: Request<C, Q>,
        cx: &mut Cx<P>,
    ) {
        self.request = Some((cx.monotonic(), request.clone()));
        cx.send(self.server, Message::Request(self.session, request));
    }

    /// Stops repeating the pending request. Call it when the reply has arrived.
    pub fn settle(&mut self) {
        self.request = None;
    }

    /// Ends the session. If this is lost, it expires.
    pub fn close<R, P: Pattern<Msg = Message<C, Q, R>>>(&self, cx: &mut Cx<P>) {
        let close = Request::Command(Command::Close);
        cx.send(self.server, Message::Request(self.session, close));
    }

    /// Sends a keep-alive, or asks to open the session. If the previous one got no response, the client moves to the
    /// next server first.
    pub fn on_request_due<R, P: Pattern<Msg = Message<C, Q, R>, Timer = Timer>>(
        &mut self,
        cx: &mut Cx<P>,
    ) {
        let open = Request::Command(Command::Open);
        let request = if self.is_open { Request::KeepAlive(cx.monotonic()) } else { open };
        if !std::mem::replace(&mut self.answered, false) {
            self.server = NodeId((self.server.0 + 1) % self.terms.servers);
        }
        cx.send(self.server, Message::Request(self.session, request));
        // Retry soon. A successful response replaces this timer with the longer keep-alive interval.
        cx.set_timer(Timer::Request, Duration(self.terms.length.0 / 12));
    }

    /// A response arrives. The client stays with the server that has delivered it.
    /// If the session is open or renewed, the next keep-alive is sent `after` this time.
    pub fn on_answer<R, P: Pattern<Msg = Message<C, Q, R>, Timer = Timer>>(
        &mut self,
        after: Duration,
        from: NodeId,
        session: Session,
        answer: Answer<R>,
        cx: &mut Cx<P>,
    ) -> Option<SessionEvent<R>> {
        if session != self.session {
            return None;
        }
        (self.server, self.answered) = (from, true);
        if matches!(answer, Answer::Opened | Answer::Alive(..)) {
            cx.set_timer(Timer::Request, after);
        }
        match answer {
            Answer::Opened => {
                let first = !std::mem::replace(&mut self.is_open, true);
                first.then_some(SessionEvent::Opened)
            }
            Answer::Alive(asked, is_waiting) => {
                // The renewal counts from when the keep-alive was sent, because the response may have been delayed.
                self.until = self.until.max(asked + usable(self.terms.length));
                cx.set_timer(Timer::Session, self.until.since(cx.monotonic()));
                // Repeat a request that is older than the keep-alive and is not waiting at the leader. It was
                // lost, or the server that knew of it no longer leads.
                if let Some((sent, request)) = self.request.clone()
                    && sent < asked
                    && !is_waiting
                {
                    self.request(request, cx);
                }
                None
            }
            // A reply before `Opened` is for an earlier session: a client that has lost its disk reuses numbers.
            Answer::Reply(reply) => self.is_open.then_some(SessionEvent::Reply(reply)),
            Answer::Expired => Some(SessionEvent::Expired),
            Answer::Redirect(leader) => {
                self.server = leader;
                self.on_request_due(cx);
                None
            }
        }
    }
}

/// Why a fault is a drift that the clients' margin does not cover, if it is.
pub(crate) fn excessive_drift(fault: &Action) -> Option<String> {
    let reason = "a clock drifts by more than the 20% that the clients' margin covers";
    drift_above("", percent(20), fault).map(|_| reason.into())
}

/// How long a client relies on its session: two thirds of its length, like the clients of ZooKeeper. So it
/// stops before the service expires the session, even if one clock is a fifth too slow and the other a fifth
/// too fast.
pub(crate) fn usable(length: Duration) -> Duration {
    Duration(length.0 * 2 / 3)
}
