//! Leader election with ZooKeeper: the candidate with the lowest znode leads, and each other watches its predecessor.
//!
//! After P. Hunt, M. Konar, F. P. Junqueira, B. Reed, *ZooKeeper: Wait-free coordination for Internet-scale systems*
//! (USENIX ATC 2010), section 2.4, and the recipe *Leader Election* of ZooKeeper's documentation.
//!
//! # How it works
//!
//! Each **candidate** opens a **session** and creates a **znode** under `/election`. The znode is *sequential*: it gets
//! a number that only grows. It is also *ephemeral*: it is deleted when the session ends. The candidate then lists all
//! znodes, and leads if its own is the lowest. Otherwise it sets a **watch** on the next lower one. The watch fires
//! once, when that znode is deleted, and the candidate lists the znodes again.
//!
//! The **servers** ([`Server`]) keep sessions and znodes in a log on disk, which they replicate with Raft. They forward
//! requests to their own leader, which needs a majority to respond. Only that server knows the watches, and when each
//! session expires: one session timeout after its last ping. A new leading server restarts all those timeouts.
//!
//! A candidate's [`Connection`] sends the pings, tries the next server if one is silent, and repeats a lost request or
//! watch. It relies on the session for only two thirds of the timeout after sending a ping that was answered. Then the
//! candidate steps down, before the servers can delete its znode, and rejoins at the back with a new session.
//!
//! # What it rests on
//!
//! The last third of the timeout covers a clock drift of 20%. Nothing covers a pause: a paused leader still believes it
//! leads after it has been replaced. `doc.md` says where this differs from its sources.

use super::{Context, Input, Metric, SERVER};
use crate::shared::connection::{Connection, SessionEvent};
use crate::shared::service::{Answer, Command, DiskOf, MessageOf, Request};
use crate::shared::service::{Server, Session, Store, Timer};
use common::replicated::Message as Replication;
use pattern::prelude::*;

pub(super) type Message = MessageOf<Znodes>;

// Each message has its name, and its glyph and tone in the picture.
kinds! {
    /// The kinds of message.
    pub enum Kind of Message {
        /// A candidate asks for a session. Its znode exists as long as that.
        Message::Request(_, Request::Command(Command::Open)) => Connect = "connect", Wedge, Quiet;
        /// The session is open, and pings keep it alive.
        Message::Answer(_, Answer::Opened) => Connected = "connected", Ring, Good;
        /// A candidate asks for a znode that is ephemeral and sequential.
        Message::Request(_, Request::Command(Command::Change(_))) => Create = "create", Wedge, Trying;
        /// The znode exists, with a number that no other one had before.
        Message::Answer(_, Answer::Reply(Reply::Created(_))) => Created = "created", Diamond, Good;
        /// A candidate asks for all znodes, to see whether its own is the lowest.
        Message::Request(_, Request::Question(Question::GetChildren)) =>
            GetChildren = "getChildren", Wedge, Trying;
        /// The numbers of all znodes that exist now.
        Message::Answer(_, Answer::Reply(Reply::Children(_))) => Children = "children", Ring, Good;
        /// A candidate sets a watch: it wants to know when this znode is deleted.
        Message::Request(_, Request::Question(Question::Exists(_))) =>
            Exists = "exists, watch", Wedge, Quiet;
        /// The watch fires, once, because the znode was deleted.
        Message::Answer(_, Answer::Reply(Reply::Deleted(_))) => Deleted = "NodeDeleted", Dart, Bad;
        /// A candidate keeps its session alive.
        Message::Request(_, Request::KeepAlive(_)) => Ping = "ping", Dot, Quiet;
        /// The session lasts for another timeout.
        Message::Answer(_, Answer::Alive(..)) => Pong = "ping answered", Dot, Quiet;
        /// A candidate ends its session, and gives up its znode.
        Message::Request(_, Request::Command(Command::Close)) => Close = "close", Wedge, Quiet;
        /// The session is over, and its znode is deleted.
        Message::Answer(_, Answer::Expired) => Expired = "session expired", BarredRing, Bad;
        /// A request was forwarded to a server that has been replaced. It names its successor.
        Message::Answer(_, Answer::Redirect(_)) => Redirect = "other leader", BarredRing, Quiet;
        /// A server that has won the pre-vote starts an election.
        Message::Server(Replication::RequestVote { .. }) => RequestVote, Wedge, Trying;
        /// A server votes for another one, and for no second one in this term.
        Message::Server(Replication::Vote { .. }) => Vote, Ring, Good;
        /// The leading server has no changes to send, and tells the others that it is alive.
        Message::Server(Replication::Append { log, .. }) if log.is_empty() =>
            Heartbeat, Dot, Quiet;
        /// The leading server sends changes to the others. They count once a majority has them.
        Message::Server(Replication::Append { .. }) => Append, Dart, Leading;
        /// A server has stored all that the leading one has sent.
        Message::Server(Replication::Appended { .. }) => Appended, Dot, Quiet;
        /// A server that misses the heartbeats of the leading one asks whether it could win an election.
        Message::Server(Replication::PreVote { .. }) => PreVote, Wedge, Quiet;
        /// A server hears no leader either, and would vote for the one that asks.
        Message::Server(Replication::PreVoteGranted { .. }) => PreVoteGranted, Ring, Quiet;
    }
}

// Each state has its tone, and its place in the state diagram in hundredths.
states! {
    /// What a candidate is doing.
    pub enum Electing {
        /// Has no session and no znode yet.
        Joining: Trying at (12, 60);
        /// Looks at all znodes.
        Looking: Trying at (50, 14);
        /// Waits until the znode that it watches is deleted.
        Watching: Quiet at (50, 86);
        /// Had the lowest znode when it looked.
        Leader: Leading at (88, 50);
    }
    moves {
        Joining -> Looking: "created";
        Looking -> Watching: "not lowest"; Looking -> Leader: "lowest"; Looking -> Joining: "expired";
        Watching -> Looking: "deleted"; Watching -> Joining: "expired"; Watching -> Leader: "no recheck";
        Leader -> Joining: "expired";
    }
}

/// A candidate's only write: it creates an ephemeral sequential znode.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Create;

/// A candidate's read.
#[derive(Clone, Copy, Debug, Hash)]
pub enum Question {
    GetChildren,
    /// A watch: the reply comes when the znode with this number no longer exists.
    Exists(u32),
}

/// ZooKeeper's reply to a write or a read. It names znodes by their numbers.
#[derive(Clone, Debug, Hash)]
pub enum Reply {
    Created(u32),
    Children(Vec<u32>),
    Deleted(u32),
}

/// The znodes under `/election`: the state machine that each server computes from the log.
#[derive(Clone, Debug, Default, Hash)]
pub struct Znodes {
    /// The lowest comes first.
    pub(super) list: Vec<Znode>,
    /// The number of the latest znode. Numbers start at 1 and are never reused.
    pub(super) created: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Hash)]
pub(super) struct Znode {
    pub(super) number: u32,
    pub(super) session: Session,
}

impl Store for Znodes {
    type Change = Create;
    type Question = Question;
    type Reply = Reply;

    fn change(&mut self, _: u32, session: Session, _: Create) -> Reply {
        // A repeated request gets the same znode. With a second one, the candidate would queue behind itself.
        if let Some(existing) = self.list.iter().find(|znode| znode.session == session) {
            return Reply::Created(existing.number);
        }
        self.created += 1;
        self.list.push(Znode { number: self.created, session });
        Reply::Created(self.created)
    }

    /// `None` leaves the question pending, and the server tries it again after each change.
    fn answer(&self, question: &Question) -> Option<Reply> {
        let numbers = collect(self.list.iter().map(|znode| znode.number));
        match *question {
            Question::GetChildren => Some(Reply::Children(numbers)),
            Question::Exists(watched) if numbers.contains(&watched) => None,
            Question::Exists(watched) => Some(Reply::Deleted(watched)),
        }
    }

    fn close(&mut self, _: u32, session: Session) {
        self.list.retain(|znode| znode.session != session);
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    Server(Box<Server<Znodes>>),
    Candidate(Candidate),
}

/// A process that wants to lead, during one session.
#[derive(Clone, Debug, Hash)]
pub struct Candidate {
    pub(super) state: Electing,
    pub(super) connection: Connection<Create, Question>,
    /// The number of its own znode, or 0 while it has none.
    pub(super) znode: u32,
    /// The number of the znode that it watches.
    pub(super) watched: u32,
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// At a server: its Raft term, vote and log.
    pub(super) log: DiskOf<Znodes>,
    /// At a candidate: how many sessions it has opened, so that it does not reuse one after a restart.
    pub(super) sessions: u32,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        let params = cx.params();
        if cx.role() == SERVER {
            let Context { disk, cx, .. } = cx;
            return Node::Server(Box::new(Server::boot(params.sessions(), &mut disk.log, cx)));
        }
        // The candidates start half a server heartbeat apart, so that the first one gets the lowest znode.
        let delay = Duration(params.tick.0 / 2) * u64::from(cx.index() + 1);
        Node::Candidate(Candidate::join(NodeId(0), delay, cx))
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match (self, message) {
            (Node::Server(server), message) => {
                let Context { disk, cx, .. } = cx;
                server.on_message(&mut disk.log, from, message, cx);
            }
            (Node::Candidate(candidate), Message::Answer(session, answer)) => {
                candidate.on_answer(from, session, answer, cx);
            }
            // These messages are for servers.
            (Node::Candidate(_), Message::Server(_) | Message::Request(..)) => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match self {
            Node::Server(server) => {
                let Context { disk, cx, .. } = cx;
                server.on_timer(&mut disk.log, cx);
            }
            Node::Candidate(candidate) => candidate.on_timer(timer, cx),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        // Closing the session deletes the znode, so the successor need not wait for a timeout.
        if let (Node::Candidate(candidate), Input::Leave) = (self, input) {
            candidate.connection.close(cx);
            candidate.rejoin(cx.params().session_timeout, cx);
        }
    }
}

impl Candidate {
    /// Opens a new session after a delay.
    fn join(server: NodeId, delay: Duration, cx: &mut Context) -> Candidate {
        cx.disk.sessions += 1;
        let config = cx.params().sessions();
        let connection = Connection::open(cx.disk.sessions, server, delay, config, cx);
        Candidate { state: Electing::Joining, connection, znode: 0, watched: 0 }
    }

    fn on_answer(&mut self, from: NodeId, to: Session, answer: Answer<Reply>, cx: &mut Context) {
        // After a pause, an answer may be stale. The candidate checks its clock first, and the new connection then
        // ignores all answers to the old session.
        if self.connection.is_over(cx) {
            self.rejoin(Duration::ZERO, cx);
        }
        let interval = Duration(cx.params().session_timeout.0 / 3);
        match self.connection.on_answer(interval, from, to, answer, cx) {
            Some(SessionEvent::Opened) => {
                self.connection.request(Request::Command(Command::Change(Create)), cx);
            }
            Some(SessionEvent::Reply(reply)) => self.on_reply(reply, cx),
            Some(SessionEvent::Expired) => self.rejoin(Duration::ZERO, cx),
            None => {}
        }
    }

    fn on_reply(&mut self, reply: Reply, cx: &mut Context) {
        match (self.state, reply) {
            (Electing::Joining, Reply::Created(znode)) => {
                self.znode = znode;
                self.list_znodes(cx);
            }
            (Electing::Looking, Reply::Children(znodes)) => self.lead_or_watch(&znodes, cx),
            // The deleted znode need not have been the leader's. A candidate that takes over without the safeguard
            // `looks_again` can become a second leader.
            (Electing::Watching, Reply::Deleted(znode)) if znode == self.watched => {
                if cx.params().looks_again { self.list_znodes(cx) } else { self.lead(cx) }
            }
            // A late or duplicate reply.
            (_, Reply::Created(_) | Reply::Children(_) | Reply::Deleted(_)) => {}
        }
    }

    fn list_znodes(&mut self, cx: &mut Context) {
        self.state = Electing::Looking;
        self.connection.request(Request::Question(Question::GetChildren), cx);
    }

    fn lead_or_watch(&mut self, znodes: &[u32], cx: &mut Context) {
        // Without the safeguard, all candidates watch the leader's znode, and its deletion wakes them all although
        // only one can take over: the herd effect.
        let lower = znodes.iter().copied().filter(|znode| *znode < self.znode);
        let to_watch = if cx.params().watches_predecessor { lower.max() } else { lower.min() };
        let Some(watched) = to_watch else { return self.lead(cx) };

        self.state = Electing::Watching;
        self.watched = watched;
        self.connection.request(Request::Question(Question::Exists(watched)), cx);
    }

    /// From here on the candidate only pings: it has no request left to repeat.
    fn lead(&mut self, cx: &mut Context) {
        self.state = Electing::Leader;
        self.connection.settle();
        cx.measure(Metric::Leaders, 1);
    }

    /// The connection sets two timers: one for the end of the session, and one for the next ping or attempt to connect.
    fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        if self.connection.is_over(cx) {
            self.rejoin(Duration::ZERO, cx);
        } else if timer == Timer::Request {
            self.connection.on_request_due(cx);
        }
    }

    /// Abandons the session, and with it the znode and any leadership.
    fn rejoin(&mut self, delay: Duration, cx: &mut Context) {
        if self.state == Electing::Leader {
            cx.measure(Metric::Leaders, 0);
        }
        *self = Candidate::join(self.connection.server, delay, cx);
    }
}
