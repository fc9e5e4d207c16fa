//! Leader election with etcd: the candidate that creates the key leads, as long as its lease lasts.
//!
//! After the documentation of etcd's API: transactions, leases and watches.
//!
//! # How it works
//!
//! A candidate asks for a **lease**, and keeps it alive. Then it tries to create a **key** in a transaction: if the
//! key's create revision is 0, which means that there is no such key, put it with the lease. One candidate succeeds,
//! and leads. The others **watch** the key from the revision that they were told, so they miss nothing that happens
//! meanwhile. When the leader revokes its lease, or the lease expires, etcd deletes the key, and they try again.
//!
//! # What it rests on
//!
//! This file has the key and the candidates. The rest is shared with ZooKeeper, so it calls a lease a *session*:
//!
//! - A [`Server`] replicates each change with Raft, and applies it to its [`Key`] once a majority has it on disk. The
//!   leading server ends a lease after `ttl` without a keep-alive. A watch is a *question*, which waits for its answer.
//! - A candidate's [`Connection`] sends the keep-alives, repeats lost requests, and moves on from a silent server. It
//!   relies on a lease for two thirds of `ttl`, from when it sent the last keep-alive that succeeded. So a running
//!   leader steps down before etcd deletes its key, unless clocks drift by more than 20%.
//!
//! A paused leader still believes it leads until it resumes. `doc.md` says where this differs from etcd.

use super::{Context, EtcdElection, Input, Metric, SERVER};
use crate::shared::connection::{Connection, SessionEvent};
use crate::shared::service::{Answer, Command, DiskOf, MessageOf, Request, Server};
use crate::shared::service::{Session, SessionConfig, Store, Timer};
use common::replicated::Message as Replication;
use pattern::prelude::*;

/// The revision of the store: it grows with each change.
pub(super) type Revision = u32;

pub(super) type Message = MessageOf<Key>;

// Each kind of message follows the pattern that recognises it.
kinds! {
    /// The kinds of message.
    pub enum Kind of Message {
        /// A candidate asks for a lease.
        Message::Request(_, Request::Command(Command::Open)) => LeaseGrant, Wedge, Quiet;
        /// The lease begins, and expires if it is not kept alive.
        Message::Answer(_, Answer::Opened) => Granted = "lease granted", Ring, Good;
        /// A candidate wants to put the key with its lease, if there is no such key.
        Message::Request(_, Request::Command(Command::Change(_))) => Txn, Wedge, Trying;
        /// The key was put: its candidate leads.
        Message::Answer(_, Answer::Reply(Reply::Succeeded(_))) => Succeeded = "put", Diamond, Good;
        /// The key exists already. The response names the candidate that has it.
        Message::Answer(_, Answer::Reply(Reply::Exists(..))) => Exists = "key exists", BarredRing, Bad;
        /// A candidate wants to know when the key is deleted, from a revision on.
        Message::Request(_, Request::Question(_)) => Watch, Wedge, Quiet;
        /// The key was deleted, because its lease has ended.
        Message::Answer(_, Answer::Reply(Reply::Deleted(_))) => Deleted = "DELETE event", Dart, Bad;
        /// A candidate keeps its lease alive.
        Message::Request(_, Request::KeepAlive(_)) => KeepAlive = "LeaseKeepAlive", Dot, Quiet;
        /// The lease has its full TTL again.
        Message::Answer(_, Answer::Alive(..)) => Alive = "lease renewed", Dot, Quiet;
        /// A leader that resigns ends its lease, and with it the key.
        Message::Request(_, Request::Command(Command::Close)) => Revoke = "LeaseRevoke", Wedge, Quiet;
        /// The lease has expired or was revoked.
        Message::Answer(_, Answer::Expired) => Expired = "lease not found", BarredRing, Bad;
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

/// The key of the election.
#[derive(Clone, Debug, Default, PartialEq, Hash)]
pub struct Key {
    /// `None` while the key does not exist.
    pub(super) owner: Option<Owner>,
    /// When it was last deleted.
    pub(super) deleted: Revision,
}

/// The lease that the key is attached to, and the key's create revision.
#[derive(Clone, Copy, Debug, PartialEq, Hash)]
pub(super) struct Owner {
    pub(super) lease: Session,
    pub(super) created: Revision,
}

/// A transaction that puts the key with the candidate's lease.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Put {
    /// Whether it requires that the key does not exist. Without this safeguard, it overwrites the leader's key.
    pub(super) compares: bool,
}

/// A watch, which fires once: when the key has been deleted at this revision or later.
#[derive(Clone, Copy, Debug, Hash)]
pub struct DeletedFrom(pub(super) Revision);

/// What a candidate is told.
#[derive(Clone, Copy, Debug, Hash)]
pub enum Reply {
    /// The transaction has put the key.
    Succeeded(Revision),
    /// The key exists already, with this lease and create revision.
    Exists(Session, Revision),
    /// The key was deleted.
    Deleted(Revision),
}

impl Store for Key {
    type Change = Put;
    type Question = DeletedFrom;
    type Reply = Reply;

    fn change(&mut self, revision: Revision, session: Session, put: Put) -> Reply {
        match self.owner {
            Some(owner) if put.compares => Reply::Exists(owner.lease, owner.created),
            _ => {
                self.owner = Some(Owner { lease: session, created: revision });
                Reply::Succeeded(revision)
            }
        }
    }

    fn answer(&self, from: &DeletedFrom) -> Option<Reply> {
        (self.deleted >= from.0).then_some(Reply::Deleted(self.deleted))
    }

    /// The key ends with its lease.
    fn close(&mut self, revision: Revision, session: Session) {
        if self.owner.take_if(|owner| owner.lease == session).is_some() {
            self.deleted = revision;
        }
    }
}

states! {
    /// What a candidate is doing.
    pub enum Electing {
        /// Has no lease yet.
        Joining: Trying at (12, 60);
        /// Tries to create the key.
        Campaigning: Trying at (50, 14);
        /// Waits until the key is deleted.
        Waiting: Quiet at (50, 86);
        /// Has created the key.
        Leader: Leading at (88, 50);
    }
    moves {
        Joining -> Campaigning: "lease";
        Campaigning -> Leader: "put"; Campaigning -> Waiting: "key exists";
        Campaigning -> Joining: "lease lost";
        Waiting -> Campaigning: "retries"; Waiting -> Joining: "lease lost";
        Leader -> Joining: "lease lost"; Leader -> Waiting: "key exists";
        Leader -> Campaigning: "not renewed";
    }
}

/// What a running node keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// A server of etcd.
    Server(Box<Server<Key>>),
    /// A candidate.
    Candidate(Candidate),
}

/// A process that wants to lead.
#[derive(Clone, Debug, Hash)]
pub struct Candidate {
    pub(super) state: Electing,
    pub(super) connection: Connection<Put, DeletedFrom>,
    /// When the key was last deleted, as far as it knows.
    deleted: Revision,
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// A server's Raft log.
    pub(super) log: DiskOf<Key>,
    /// How many leases a candidate has asked for, so that each has a new id.
    pub(super) leases: u32,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        let params = cx.params();
        if cx.role() == SERVER {
            let Context { disk, cx, .. } = cx;
            return Node::Server(Box::new(Server::boot(params.sessions(), &mut disk.log, cx)));
        }
        // The candidates begin one after the other, so that the first one creates the key.
        let delay = Duration(params.heartbeat.0 / 2) * u64::from(cx.index() + 1);
        Node::Candidate(Candidate::join(NodeId(0), delay, cx))
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match (self, message) {
            (Node::Server(server), message) => {
                let Context { disk, cx, .. } = cx;
                server.on_message(&mut disk.log, from, message, cx);
            }
            (Node::Candidate(candidate), Message::Answer(lease, answer)) => {
                candidate.on_answer(from, lease, answer, cx);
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
        if let (Node::Candidate(candidate), Input::Resign) = (self, input) {
            // It stays out for one TTL, so that another candidate takes over.
            candidate.connection.close(cx);
            candidate.lose_lease(cx.params().ttl, cx);
        }
    }
}

impl Candidate {
    /// Asks a server for a new lease, after a delay.
    fn join(server: NodeId, delay: Duration, cx: &mut Context) -> Candidate {
        cx.disk.leases += 1;
        let config = cx.params().sessions();
        let connection = Connection::open(cx.disk.leases, server, delay, config, cx);
        Candidate { state: Electing::Joining, connection, deleted: 0 }
    }

    fn on_answer(&mut self, from: NodeId, lease: Session, answer: Answer<Reply>, cx: &mut Context) {
        self.check_lease(cx);
        let interval = cx.params().renewal_interval();
        match self.connection.on_answer(interval, from, lease, answer, cx) {
            Some(SessionEvent::Opened) => self.campaign(cx),
            // A reply says nothing about the present once the lease may have expired.
            Some(SessionEvent::Reply(reply)) if !self.connection.is_over(cx) => {
                self.on_reply(reply, cx)
            }
            Some(SessionEvent::Expired) => self.lose_lease(Duration::ZERO, cx),
            Some(SessionEvent::Reply(_)) | None => {}
        }
    }

    /// Tries to create the key.
    fn campaign(&mut self, cx: &mut Context) {
        if self.state != Electing::Leader {
            self.state = Electing::Campaigning;
        }
        let put = Put { compares: cx.params().compares };
        self.connection.request(Request::Command(Command::Change(put)), cx);
    }

    fn on_reply(&mut self, reply: Reply, cx: &mut Context) {
        let is_own = |lease| lease == self.connection.session;
        match reply {
            // The candidate has already had a reply to this transaction, which was repeated.
            Reply::Succeeded(_) | Reply::Exists(..) if self.state == Electing::Waiting => {}
            Reply::Succeeded(_) => self.lead(cx),
            // An earlier try has put the key, but its reply was lost. Without the safeguard, the candidate waits for
            // the deletion of a key that it keeps alive itself.
            Reply::Exists(lease, _) if is_own(lease) && cx.params().knows_own_key => self.lead(cx),
            Reply::Exists(_, created) if created > self.deleted => self.watch(created, cx),
            Reply::Deleted(revision) if revision > self.deleted => {
                self.deleted = revision;
                self.campaign(cx);
            }
            // These are about a key whose deletion the candidate has seen.
            Reply::Exists(..) | Reply::Deleted(_) => {}
        }
    }

    fn lead(&mut self, cx: &mut Context) {
        // The connection need not repeat the transaction.
        self.connection.settle();
        if self.state != Electing::Leader {
            self.state = Electing::Leader;
            cx.measure(Metric::Leaders, 1);
        }
    }

    fn watch(&mut self, created: Revision, cx: &mut Context) {
        if self.state == Electing::Leader {
            cx.measure(Metric::Leaders, 0);
        }
        self.state = Electing::Waiting;
        self.connection.request(Request::Question(DeletedFrom(created)), cx);
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        let params = cx.params();
        self.check_lease(cx);
        match timer {
            // Without the safeguard, the candidate repeats its transaction in place of each keep-alive.
            Timer::Request if !params.keeps_alive && self.state != Electing::Joining => {
                self.campaign(cx);
                cx.set_timer(Timer::Request, params.renewal_interval());
            }
            // A keep-alive is due, or another request for the lease.
            Timer::Request => self.connection.on_request_due(cx),
            // The session timer only triggers the check above. The other timers belong to servers.
            Timer::Session | Timer::Election | Timer::Heartbeat => {}
        }
    }

    /// Runs before a response or a timer is handled, because the candidate may have been paused. Without the
    /// safeguard, a leader carries on until etcd tells it that the lease is gone.
    fn check_lease(&mut self, cx: &mut Context) {
        let checks = cx.params().checks_lease || self.state != Electing::Leader;
        if checks && self.connection.is_over(cx) {
            self.lose_lease(Duration::ZERO, cx);
        }
    }

    /// Steps down, and asks for another lease after a delay. Only a candidate that resigns has a delay.
    fn lose_lease(&mut self, delay: Duration, cx: &mut Context) {
        if self.state == Electing::Leader {
            cx.measure(Metric::Leaders, 0);
        }
        if cx.params().keeps_alive || delay > Duration::ZERO || self.state == Electing::Joining {
            *self = Candidate::join(self.connection.server, delay, cx);
        } else {
            // Without the safeguard, the candidate campaigns forever with the lease that it got at the start.
            self.state = Electing::Campaigning;
        }
    }
}

impl EtcdElection {
    pub(super) fn sessions(&self) -> SessionConfig {
        SessionConfig { servers: self.servers, heartbeat: self.heartbeat, length: self.ttl }
    }

    /// How long a candidate waits after a renewal before it asks for the next.
    pub(super) fn renewal_interval(&self) -> Duration {
        match self.keep_alive {
            Duration::ZERO => Duration(self.ttl.0 / 3),
            interval => interval,
        }
    }
}
