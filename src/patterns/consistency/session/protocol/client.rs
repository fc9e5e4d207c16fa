//! A client with its session. It sends one request at a time, and retries it until a server responds. Each read
//! carries the session's token, and each response updates the session's [`memory`].

use super::*;
use common::client::Requests;
use common::spans::Spans;
use common::unhashed::Unhashed;
use kernel::history::{Call, Outcome};
use kernel::ids::OpId;

states! {
    pub enum State {
        Idle: Quiet at (15, 60);
        Asking = "Waiting": Trying at (55, 25);
        /// A replica was too old, and the client looks for a newer one.
        HeldBack = "Held back": Bad at (85, 70);
    }
    moves {
        Idle -> Asking: "request";
        Asking -> Idle: "response";
        Asking -> HeldBack: "stale replica";
        HeldBack -> Idle: "response or deadline";
        HeldBack -> Asking: "next request";
    }
}

/// The volatile state of a client; its session is on its [`Disk`]. The fields after `next` are for checks and views.
#[derive(Clone, Debug, Default, Hash)]
pub struct Client {
    pub(crate) requests: Requests<Request, Waiting>,
    /// The replica for its next read: reads go to the replicas in turn.
    next: u16,
    /// The list that it has read last.
    pub(crate) shown: Option<(Key, Vec<u32>)>,
    /// How many of its reads it has given up.
    pub(crate) turned_away: u32,
    /// What the server has sent for the read in `shown`.
    pub(crate) received: Vec<u32>,
    /// The number of its first read since one succeeded.
    pub(crate) unread_since: Option<u32>,
    /// Its last request that succeeded, with its number.
    pub(crate) succeeded: Unhashed<Option<(u32, Request)>>,
}

/// A request without a response yet.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Waiting {
    pub(crate) request: Request,
    /// Its number within the session.
    serial: u32,
    op: OpId,
    /// The server that was asked first.
    first: NodeId,
    /// How many servers were asked after that.
    pub(crate) retries: u16,
    /// The server that is asked at the moment.
    pub(crate) target: NodeId,
    /// Whether a replica has responded that it is behind the token.
    pub(crate) held_back: bool,
    /// When the first server was asked, by the client's clock.
    since: Time,
    spans: Spans,
}

impl Client {
    pub(super) fn boot(cx: &mut Context) -> Client {
        cx.set_staggered(Timer::Workload, cx.params().request_every);
        let next = cx.index() % cx.params().replicas;
        Client { next, ..Client::default() }
    }

    /// The request that waits for its response.
    pub(crate) fn request(&self) -> Option<Request> {
        self.requests.waiting().map(|waiting| waiting.request)
    }

    pub(crate) fn state(&self) -> State {
        match self.requests.waiting() {
            None => State::Idle,
            Some(waiting) if waiting.held_back => State::HeldBack,
            Some(_) => State::Asking,
        }
    }

    /// The next automatic request is due. A client that is waiting does not start another one.
    pub(super) fn on_workload(&mut self, cx: &mut Context) {
        cx.set_timer(Timer::Workload, cx.params().request_every);
        if self.requests.is_idle() {
            let request = automatic_request(cx);
            cx.workload(request.call().to_string());
            self.enqueue(request, cx);
        }
    }

    pub(super) fn enqueue(&mut self, request: Request, cx: &mut Context) {
        ledger::enqueue(cx, ledger::Class::from(&request.call()));
        self.requests.push(request);
        self.start_next(cx);
    }

    fn start_next(&mut self, cx: &mut Context) {
        let Some(request) = self.requests.start_next() else { return };
        cx.disk.serial += 1;
        let serial = cx.disk.serial;
        let (verb, key) = match request {
            Request::Append(key, _) => ("append to", key),
            Request::Get(key) => ("read", key),
        };
        let op = cx.invoke(request.call());
        let spans = Spans::begin(cx, Some(op.0), format_args!("{verb} {key}"));

        // A write is retried until it succeeds, while a read has a deadline.
        let first = self.first_server(request, cx);
        if matches!(request, Request::Get(_)) {
            cx.set_timer(Timer::Patience(serial), cx.params().patience);
            self.unread_since.get_or_insert(serial);
        }
        let waiting = Waiting {
            request,
            serial,
            op,
            first,
            retries: 0,
            target: first,
            held_back: false,
            since: cx.now(),
            spans,
        };
        self.requests.wait(waiting).send(cx);
    }

    /// A sticky session stays with its first replica. Without the safeguard `read_set`, only a write binds it to one.
    fn first_server(&mut self, request: Request, cx: &mut Context) -> NodeId {
        let sticky = cx.params().mechanism() == Some(Mechanism::Sticky);
        let writes = matches!(request, Request::Append(..));
        if writes && !sticky {
            return THE_PRIMARY;
        }
        if sticky && let Some(replica) = cx.disk.memory.replica {
            return replica;
        }
        let replica = cx.params().replica(self.next);
        self.next = (self.next + 1) % cx.params().replicas;
        if sticky && (writes || cx.params().read_set) {
            cx.disk.memory.replica = Some(replica);
        }
        replica
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        let Some(waiting) = self.requests.waiting_mut() else { return };
        let params = cx.params();
        match (waiting.request, message) {
            (Request::Append(key, value), Message::WriteResponse(Written { serial, lsn, .. }))
                if serial == waiting.serial =>
            {
                memory::expire(key, cx);
                cx.disk.memory.has_written(params, key, Post { lsn, value });
                self.finish(Outcome::Done(None), cx);
            }
            (Request::Get(key), Message::ReadResponse { serial, lsn, posts })
                if serial == waiting.serial =>
            {
                let by = if from == THE_PRIMARY { Metric::ByPrimary } else { Metric::ByReplica };
                cx.measure(by, 1);
                cx.measure_since(Metric::ReadLatency, waiting.since);
                self.received = posts.iter().map(|post| post.value).collect();
                memory::expire(key, cx);
                let posts = cx.disk.memory.has_read(params, key, lsn, posts);
                self.finish_read(key, &posts, cx);
            }
            (Request::Get(_), Message::TooOld { serial, .. }) if serial == waiting.serial => {
                waiting.held_back = true;
                // The client has already moved on from servers that it asked earlier.
                if from == waiting.target {
                    self.retry(cx);
                }
            }
            // A duplicate, a response to an abandoned request, or a message for another role.
            _ => {}
        }
    }

    /// The server has not responded in time, or is behind the token.
    pub(super) fn retry(&mut self, cx: &mut Context) {
        let Some(waiting) = self.requests.waiting_mut() else {
            return cx.bug("no request is in flight");
        };
        waiting.spans.end_step(cx, Tone::Bad);
        waiting.retries += 1;
        waiting.target = next_server(waiting, cx);
        waiting.send(cx);
    }

    /// No usable server has responded within `patience`. The read fails, unless the session has a cache to show.
    pub(super) fn on_read_deadline(&mut self, cx: &mut Context) {
        let Some(&Waiting { request: Request::Get(key), op, since, .. }) = self.requests.waiting()
        else {
            return cx.bug("no read is in flight");
        };
        cx.measure(Metric::TurnedAway, 1);
        cx.measure_since(Metric::ReadLatency, since);
        if cx.params().mechanism() == Some(Mechanism::Cache) {
            cx.note(format_args!("reaches no server, and reads {key} from its cache"));
            let posts = cx.disk.memory.cached(key).to_vec();
            self.received.clear();
            ledger::close_operation(cx, op, ledger::Outcome::Degraded);
            return self.finish_read(key, &posts, cx);
        }
        self.turned_away += 1;
        cx.note(format_args!("gives up reading {key}"));
        self.finish(Outcome::Failed, cx);
    }

    fn finish_read(&mut self, key: Key, posts: &[Post], cx: &mut Context) {
        let values: Vec<u32> = posts.iter().map(|post| post.value).collect();
        self.shown = Some((key, values.clone()));
        self.unread_since = None;
        self.finish(Outcome::Listed(values), cx);
    }

    fn finish(&mut self, outcome: Outcome, cx: &mut Context) {
        let Some(mut waiting) = self.requests.end() else {
            return cx.bug("no request is in flight");
        };
        let tone = if outcome == Outcome::Failed { Tone::Bad } else { Tone::Good };
        if outcome != Outcome::Failed {
            self.succeeded.0 = Some((waiting.serial, waiting.request));
        }
        cx.cancel_timer(Timer::Request(waiting.serial));
        cx.cancel_timer(Timer::Patience(waiting.serial));
        cx.complete(waiting.op, outcome);
        waiting.spans.end(cx, tone);
        self.start_next(cx);
    }
}

impl Waiting {
    fn send(&mut self, cx: &mut Context) {
        let client = cx.me();
        let serial = self.serial;
        let message = match self.request {
            Request::Append(key, value) => Message::Write(Entry { client, serial, key, value }),
            Request::Get(key) => Message::Read { serial, key, token: cx.disk.memory.token },
        };
        let name = cx.name(self.target);
        self.spans.step(cx, name);
        cx.send(self.target, message);
        cx.set_timer(Timer::Request(serial), cx.params().request_timeout);
    }
}

/// The server for a retry. Writes and sticky sessions stay with their server. Other reads go to each replica in turn,
/// then to the primary, and then round again.
fn next_server(waiting: &Waiting, cx: &Context) -> NodeId {
    let Waiting { request, first, retries, .. } = *waiting;
    let is_bound = cx.disk.memory.replica == Some(first);
    if is_bound || matches!(request, Request::Append(..)) {
        return first;
    }
    let replicas = cx.params().replicas;
    match retries % (replicas + 1) {
        round if round == replicas => THE_PRIMARY,
        round => cx.params().replica((first.0 - 1 + round) % replicas),
    }
}

/// The automatic workload: of four requests, the second is a write, and then the client changes to the other list.
/// Values are unique, and larger than what users type.
fn automatic_request(cx: &Context) -> Request {
    let serial = cx.disk.serial;
    let key = Key(b'x' + (serial / 4 % 2) as u8);
    if serial % 4 == 1 {
        Request::Append(key, 100 + serial * u32::from(cx.params().clients) + u32::from(cx.index()))
    } else {
        Request::Get(key)
    }
}

impl Request {
    pub(crate) fn call(self) -> Call {
        match self {
            Request::Append(key, value) => Call::Append(key, value),
            Request::Get(key) => Call::Read(key),
        }
    }
}
