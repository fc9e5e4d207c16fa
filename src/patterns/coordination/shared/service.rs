//! A service that gives its clients sessions, like ZooKeeper and etcd: a few servers with a
//! [replicated log](common::replicated), and clients that stay connected to one of them. A server that does not
//! lead forwards requests to the leading one, and its responses back. So a client only has to reach some server
//! that reaches the leading one.
//!
//! A session, which etcd calls a lease, ends if its client is not heard from for some time. Keep-alives
//! are no entries of the log: only the leading server knows when a session expires, and a new one gives
//! each session its whole time again. The end of a session is an entry, so that all servers agree on
//! it.
//!
//! Before the leading server answers a question or a keep-alive, a majority has to confirm that it still
//! leads. A question that has no answer yet waits until a change gives it one. This is a watch, which
//! fires once.
//!
//! The file declares the messages, then the [`Store`] that each pattern supplies, and last the [`Server`]. In the
//! generic types, `C` is a change of the store, `Q` a question (a read) and `R` a reply.

use std::fmt::Debug;
use std::hash::Hash;
use std::mem::{discriminant, take};

use common::lease::Lease;
use common::quorum::first;
use common::replicated::{self, Replica, Timeout};
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use kernel::vec_map::VecMap;
use pattern::declare::Cluster;
use pattern::macros::timers;
use pattern::scope::Network;
use pattern::{Cx, Pattern};

/// A session. The client chooses the number, so that a repeated request does not open a second one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Session {
    /// Whose session it is.
    pub client: NodeId,
    /// Its number among those of the client.
    pub number: u32,
}

/// The settings that clients and servers share.
#[derive(Clone, Copy, Debug, Hash)]
pub struct SessionConfig {
    /// How many servers there are. They are the first nodes of the pattern.
    pub servers: u16,
    /// How often the leading server is heard by the others.
    pub heartbeat: Duration,
    /// How long a session lasts that is not kept alive.
    pub length: Duration,
}

impl SessionConfig {
    /// Checks that the settings allow progress on this network. `heartbeat` and `length` are the names of the pattern's
    /// parameters, for the error message.
    pub(crate) fn suit(
        self,
        [heartbeat, length]: [&str; 2],
        network: Network,
    ) -> Result<(), String> {
        replicated::can_elect(self.servers, heartbeat, self.heartbeat, network)?;

        // Two requests have to fit into the third of a session that is left to renew it. A request takes one round
        // trip with a single server, and three if it is forwarded.
        let round_trips = if self.servers == 1 { 1 } else { 3 };
        network.outlasts(length, self.length, 3 * 2 * round_trips)?;

        // At most one in four sessions may see the leading server change. `step_downs` is per million heartbeats.
        let heartbeats = self.length.0 / self.heartbeat.0;
        if replicated::step_downs(self.servers, network) * heartbeats <= 250_000 {
            return Ok(());
        }
        Err(format!(
            "a loss of {} may depose the leading server again and again within {length}={}, and each new \
             one restarts that time",
            network.settings().loss,
            self.length
        ))
    }

    /// Whether some client is connected with a majority of the servers, whatever is down or cut off.
    pub(crate) fn is_available<P: Pattern>(self, cluster: &Cluster<P>) -> bool {
        let servers: Vec<NodeId> = (0..self.servers).map(NodeId).collect();
        let mut clients = cluster.ids().skip(servers.len());
        !cluster.has_gray_failure() && clients.any(|id| cluster.majority_reaches(&servers, &[id]))
    }

    /// The known limitation, if some client reaches a server that could lead although the service is not available.
    pub(crate) fn limitation<P: Pattern>(self, cluster: &Cluster<P>) -> Option<&'static str> {
        let mut clients = cluster.ids().skip(self.servers.into());
        clients.find_map(|client| replicated::limitation(cluster, first(self.servers), &[client]))
    }
}

/// What a client asks for.
#[derive(Clone, Debug, Hash)]
pub enum Request<C, Q> {
    /// An entry of the log.
    Command(Command<C>),
    /// Renews its session. It carries the time of sending, by the client's clock.
    KeepAlive(Time),
    /// An answer, now or after a change.
    Question(Q),
}

/// An entry of the log, about the session of a client.
#[derive(Clone, Debug, Hash)]
pub enum Command<C> {
    /// The session begins.
    Open,
    /// The client changes what the service stores.
    Change(C),
    /// The session ends, because the client or the service wants that.
    Close,
}

/// What the service answers.
#[derive(Clone, Debug, Hash)]
pub enum Answer<R> {
    /// The session is open.
    Opened,
    /// The keep-alive sent at this time has renewed the session. The flag says whether the leader has a question
    /// of the session waiting.
    Alive(Time, bool),
    /// The result of a change, or the answer to a question.
    Reply(R),
    /// The session is over.
    Expired,
    /// The request was forwarded to a server that has been replaced by this one.
    Redirect(NodeId),
}

/// A message.
#[derive(Clone, Debug, Hash)]
pub enum Message<C, Q, R> {
    /// Between servers.
    Server(replicated::Message<(Session, Command<C>)>),
    /// From a client.
    Request(Session, Request<C, Q>),
    /// To a client.
    Answer(Session, Answer<R>),
}

impl<C, Q, R> From<replicated::Message<(Session, Command<C>)>> for Message<C, Q, R> {
    fn from(message: replicated::Message<(Session, Command<C>)>) -> Message<C, Q, R> {
        Message::Server(message)
    }
}

timers! {
    /// What servers and clients wait for.
    pub enum Timer {
        /// A server has not heard from the leading one.
        Election = "election timeout", ring;
        /// The leading server has to be heard.
        Heartbeat = "heartbeat";
        /// A client cannot count on its session any more.
        Session = "session", ring;
        /// A client has to be heard.
        Request = "next request";
    }
}

impl From<Timeout> for Timer {
    fn from(due: Timeout) -> Timer {
        match due {
            Timeout::Election => Timer::Election,
            Timeout::Heartbeat => Timer::Heartbeat,
        }
    }
}

/// What a service stores. All servers compute the same from their logs.
pub trait Store: Clone + Debug + Default + Hash {
    /// A change. A client may repeat it if no answer comes.
    type Change: Clone + Debug + Hash;
    /// A question.
    type Question: Clone + Debug + Hash;
    /// The result of a change, or the answer to a question.
    type Reply: Clone + Debug + Hash;

    /// Executes a change, which is the entry of the log with this index.
    fn change(&mut self, index: u32, session: Session, change: Self::Change) -> Self::Reply;
    /// The answer to a question, if there is one yet.
    fn answer(&self, question: &Self::Question) -> Option<Self::Reply>;
    /// Deletes what belongs to a session.
    fn close(&mut self, index: u32, session: Session);
}

/// What clients ask of a service with this store.
pub type RequestOf<S> = Request<<S as Store>::Change, <S as Store>::Question>;

/// The messages of a service with this store.
pub type MessageOf<S> = Message<<S as Store>::Change, <S as Store>::Question, <S as Store>::Reply>;

/// The log of a server with this store.
pub type DiskOf<S> = replicated::Disk<(Session, Command<<S as Store>::Change>)>;

/// A pattern that runs a service with this store.
pub trait Host<S: Store>: Pattern<Msg = MessageOf<S>, Timer = Timer> {}
impl<S: Store, P: Pattern<Msg = MessageOf<S>, Timer = Timer>> Host<S> for P {}

/// The round of a question that needs no more confirmation. Real rounds count from 1.
const CONFIRMED: u32 = 0;

/// A running server.
#[derive(Clone, Debug, Hash)]
pub struct Server<S: Store> {
    terms: SessionConfig,
    /// Its part in the replication of the log.
    pub replica: Replica,
    /// What it stores.
    pub store: S,
    /// The open sessions. Only the leader knows when they expire.
    pub sessions: Vec<Lease<Session>>,
    /// Leader: keep-alives and questions without an answer. Each has the round in which the others have
    /// to confirm the leader first; [`CONFIRMED`] if that is done, and only a change can give the answer.
    waiting: Vec<(u32, Session, RequestOf<S>)>,
    /// Leader: the node from which it got the last request of each client. Responses take the same way back.
    routes: VecMap<NodeId, NodeId>,
}

impl<S: Store> Server<S> {
    /// A server boots.
    pub fn boot(terms: SessionConfig, disk: &mut DiskOf<S>, cx: &mut Cx<impl Host<S>>) -> Self {
        let replica = Replica::boot(cx.me(), terms.servers, terms.heartbeat, disk, cx);
        let (store, sessions, waiting) = (S::default(), Vec::new(), Vec::new());
        let routes = VecMap::default();
        let mut server = Server { terms, replica, store, sessions, waiting, routes };
        server.apply(disk, cx);
        server
    }

    /// A message arrives.
    pub fn on_message(
        &mut self,
        disk: &mut DiskOf<S>,
        from: NodeId,
        message: MessageOf<S>,
        cx: &mut Cx<impl Host<S>>,
    ) {
        match message {
            Message::Server(message) => self.replica.on_message(disk, from, message, cx),
            Message::Request(session, request) if self.replica.leads() => {
                self.routes.insert(session.client, from);
                if let Request::Command(command) = request {
                    self.replica.propose(disk, (session, command), cx);
                } else {
                    // A session has at most one keep-alive and one question waiting: the newer replaces the older.
                    let kind = discriminant(&request);
                    self.waiting.retain(|(_, owner, older)| {
                        *owner != session || discriminant(older) != kind
                    });
                    let round = self.replica.ask_all(disk, cx);
                    self.waiting.push((round, session, request));
                }
            }
            // A follower forwards a client's request, but only once: a forwarded one gets a redirect.
            Message::Request(session, _) => match self.replica.leader {
                Some(leader) if from == session.client => cx.send(leader, message),
                Some(leader) => cx.send(from, Message::Answer(session, Answer::Redirect(leader))),
                // The client tries the next server.
                None => {}
            },
            Message::Answer(session, _) => cx.send(session.client, message),
        }
        self.apply(disk, cx);
    }

    /// A heartbeat is due, or an election. The leader ends the sessions that have expired.
    pub fn on_timer(&mut self, disk: &mut DiskOf<S>, cx: &mut Cx<impl Host<S>>) {
        let now = cx.monotonic();
        for lease in self.sessions.iter_mut().filter(|lease| lease.is_over(now)) {
            // It ends once, and cannot be renewed any more.
            lease.until = Time::NEVER;
            self.replica.propose(disk, (lease.holder, Command::Close), cx);
        }
        self.replica.on_due(disk, cx);
        self.apply(disk, cx);
    }

    /// Executes what is committed, and answers what can be answered.
    fn apply(&mut self, disk: &DiskOf<S>, cx: &mut Cx<impl Host<S>>) {
        if !self.replica.leads() {
            self.waiting.clear();
            self.routes = VecMap::default();
            self.sessions.iter_mut().for_each(|lease| lease.until = Time::NEVER);
        }
        while let Some((index, command, is_own)) = self.replica.next(disk) {
            // An entry is its own if this server has appended it as the present leader.
            let length = is_own.then_some(self.terms.length);
            let begin = |session| Lease::new(session, cx.monotonic(), length);
            let Some((session, command)) = command else {
                // An entry without a command begins a term, whose leader gives each session its whole time.
                self.sessions.iter_mut().for_each(|lease| *lease = begin(lease.holder));
                continue;
            };
            let answer = match command {
                Command::Open => {
                    self.sessions.retain(|lease| lease.holder != session);
                    self.sessions.push(begin(session));
                    Answer::Opened
                }
                Command::Change(change)
                    if self.sessions.iter().any(|lease| lease.holder == session) =>
                {
                    Answer::Reply(self.store.change(index, session, change))
                }
                Command::Change(_) => Answer::Expired,
                Command::Close => {
                    self.sessions.retain(|lease| lease.holder != session);
                    self.waiting.retain(|(_, owner, _)| *owner != session);
                    self.store.close(index, session);
                    Answer::Expired
                }
            };
            if is_own {
                cx.send(self.route(session), Message::Answer(session, answer));
            }
            self.answer_waiting(CONFIRMED, cx);
        }
        self.answer_waiting(self.replica.answered(), cx);
    }

    /// Leader: answers the requests whose round is at most `confirmed`.
    fn answer_waiting(&mut self, confirmed: u32, cx: &mut Cx<impl Host<S>>) {
        let now = cx.monotonic();
        for (round, session, request) in take(&mut self.waiting) {
            if round > confirmed {
                self.waiting.push((round, session, request));
                continue;
            }
            let lease = self.sessions.iter_mut().find(|lease| lease.holder == session);
            let answer = match (&request, lease) {
                (Request::KeepAlive(asked), Some(lease)) if lease.left(now).is_some() => {
                    *lease = Lease::new(session, now, Some(self.terms.length));
                    let has_question = self.waiting.iter().any(|(_, owner, _)| *owner == session);
                    Answer::Alive(*asked, has_question)
                }
                (Request::Question(question), Some(_)) => match self.store.answer(question) {
                    Some(reply) => Answer::Reply(reply),
                    None => {
                        self.waiting.push((CONFIRMED, session, request));
                        continue;
                    }
                },
                _ => Answer::Expired,
            };
            cx.send(self.route(session), Message::Answer(session, answer));
        }
    }

    /// Leader: the next hop of a response, which is the client or the server that has forwarded its request.
    fn route(&self, session: Session) -> NodeId {
        self.routes.get(&session.client).copied().unwrap_or(session.client)
    }
}
