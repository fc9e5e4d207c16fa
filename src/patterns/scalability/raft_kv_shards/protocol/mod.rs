//! A sharded key/value store on Raft: each shard belongs to one of several Raft groups, and can move to another.
//!
//! After MIT's course on distributed systems (6.5840, Lab 5). `doc.md` says where this differs from it.
//!
//! # How it works
//!
//! Each [`group`] is a replicated state machine: its servers agree on a log of commands by Raft, and execute them in
//! order. A **shard** has one key, whose value is a list. A numbered **configuration** says which group owns each
//! shard. A [`client`] sends its request to the owner that it knows, and retries it with the same serial number. After
//! WrongGroup or a timeout, it asks the controller for the current configuration.
//!
//! The [`controller`] moves a shard in three steps, each of which is a command in a group's log. The old owner
//! **freezes** the shard: it stops serving it, and returns its contents. The new owner **installs** them, and serves
//! the shard. The old owner **deletes** its copy. When all shards have moved, the next configuration is in force.
//!
//! # What it rests on
//!
//! Each group needs a connected majority, and the Raft logs and the configurations are on [`Disk`]. The controller is
//! not replicated: while it is down, a frozen shard stays unavailable. Three safeguards can be switched off:
//!
//! * `freezes`: the old owner stops serving before it copies the shard, or its later writes would be lost.
//! * `sessions_move`: the contents include each client's last serial number, its **session**, or the new owner would
//!   execute a retry again.
//! * `numbers`: each step carries its configuration number, or a delayed duplicate could overwrite newer data.

pub mod client;
pub mod controller;
pub mod group;

use super::{CLIENT, CONTROLLER, Context, Input, Metric, RaftKvShards, THE_CONTROLLER};
use client::{Client, Operation};
use common::replicated::{self, Timeout};
use kernel::history::Key;
use kernel::vec_map::VecMap;
use pattern::prelude::*;
use {controller::Controller, group::Server};

pub type Shard = u16;
pub type Group = u16;

/// The only key of a shard, which is also its name: a, b, c and so on.
pub(super) fn key(shard: Shard) -> Key {
    Key(b'a' + shard as u8)
}

/// Which group owns each shard.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Config {
    pub(super) number: u32,
    pub(super) owners: Vec<Group>,
}

impl Config {
    /// All nodes know the first configuration. It deals the shards out to the first two groups.
    fn first(params: &RaftKvShards) -> Config {
        Config { number: 1, owners: (0..params.shards).map(|shard| shard % 2).collect() }
    }

    pub(super) fn owner(&self, shard: Shard) -> Group {
        self.owners[usize::from(shard)]
    }
}

/// What moves with a shard.
#[derive(Clone, Debug, Default, PartialEq, Hash)]
pub struct Contents {
    pub(super) list: Vec<u32>,
    /// The serial number of each client's last executed request.
    sessions: VecMap<NodeId, u32>,
}

/// A request to a group. A step of a move begins with the number of the configuration that it leads to.
#[derive(Clone, Debug, PartialEq, Hash)]
pub enum Command {
    /// Appends a value, or reads the list if there is none.
    Client {
        serial: u32,
        shard: Shard,
        append: Option<u32>,
    },
    Freeze(u32, Shard),
    Install(u32, Shard, Contents),
    Delete(u32, Shard),
}

/// A group's response. It begins with the serial number or the configuration number of its command.
#[derive(Clone, Debug, Hash)]
pub enum Reply {
    Done(u32, Vec<u32>),
    WrongGroup(u32),
    Frozen(u32, Shard, Contents),
    Installed(u32, Shard),
    Deleted(u32, Shard),
}

/// An entry of a group's log: the node that gets the reply, and its command.
pub(super) type Entry = (NodeId, Command);

#[derive(Clone, Debug, Hash)]
pub enum Message {
    /// Raft, between the servers of a group.
    Server(replicated::Message<Entry>),
    Request(Entry),
    Reply(Reply),
    /// A client asks the controller for its configuration.
    Query,
    Config(Config),
}

impl From<replicated::Message<Entry>> for Message {
    fn from(message: replicated::Message<Entry>) -> Message {
        Message::Server(message)
    }
}

// Each kind of message has its name, and its glyph and tone in the picture.
kinds! {
    /// The kinds of message.
    pub enum Kind of Message {
        /// A client appends to the list of a key, or reads it. A server that does not lead passes this on.
        Message::Request((_, Command::Client { .. })) => Request, Square, Trying;
        /// The group has executed the request.
        Message::Reply(Reply::Done(..)) => Response, HollowSquare, Good;
        /// The group does not serve the shard, so the client needs a newer configuration.
        Message::Reply(Reply::WrongGroup(_)) => WrongGroup, BarredRing, Bad;
        /// A client asks the controller which group owns which shard.
        Message::Query => Query, Wedge, Quiet;
        /// The controller sends the configuration in force.
        Message::Config(_) => Config, Diamond, Leading;
        /// The controller tells the old owner of a shard to stop serving it.
        Message::Request((_, Command::Freeze(..))) => Freeze = "FreezeShard", Wedge, Leading;
        /// The old owner has stopped, and sends the contents of the shard.
        Message::Reply(Reply::Frozen(..)) => Frozen = "shard", Dart, Trying;
        /// The controller passes the contents of a shard to its new owner.
        Message::Request((_, Command::Install(..))) => Install = "InstallShard", Dart, Leading;
        /// The new owner serves the shard.
        Message::Reply(Reply::Installed(..)) => Installed, Ring, Good;
        /// The controller tells the old owner to delete its copy of a shard.
        Message::Request((_, Command::Delete(..))) => Delete = "DeleteShard", Wedge, Leading;
        /// The old owner has no copy of the shard any more.
        Message::Reply(Reply::Deleted(..)) => Deleted, Ring, Good;
        /// A server that has won the pre-vote starts an election.
        Message::Server(replicated::Message::RequestVote { .. }) => RequestVote, Wedge, Trying;
        /// A server votes for another one, and for no second one in this term.
        Message::Server(replicated::Message::Vote { .. }) => Vote, Ring, Good;
        /// The leader has no new entries for a server, and sends a heartbeat.
        Message::Server(replicated::Message::Append { log, .. }) if log.is_empty() =>
            Heartbeat, Dot, Quiet;
        /// The leader sends its log to the others. Entries count once a majority has them.
        Message::Server(replicated::Message::Append { .. }) => Append = "AppendEntries", Dart, Quiet;
        /// A server has stored all that the leader has sent.
        Message::Server(replicated::Message::Appended { .. }) => Appended, Dot, Quiet;
        /// A server that misses the heartbeats of its leader asks whether it could win an election.
        Message::Server(replicated::Message::PreVote { .. }) => PreVote, Wedge, Quiet;
        /// A server hears no leader either, and would vote for the one that asks.
        Message::Server(replicated::Message::PreVoteGranted { .. }) => PreVoteGranted, Ring, Quiet;
    }
}

timers! {
    pub enum Timer {
        Election = "election timeout", ring;
        Heartbeat = "heartbeat";
        /// A client or the controller has had no reply.
        Request = "request timeout", ring;
        /// A client's next automatic request is due.
        Workload = "next request";
    }
}

impl From<Timeout> for Timer {
    fn from(timeout: Timeout) -> Timer {
        match timeout {
            Timeout::Election => Timer::Election,
            Timeout::Heartbeat => Timer::Heartbeat,
        }
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    Controller(Controller),
    Server(Box<Server>),
    Client(Client),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// At a server: Raft's term, vote and log. The shards are rebuilt from the log.
    pub(super) log: replicated::Disk<Entry>,
    /// At the controller: the configuration in force.
    pub(super) config: Config,
    /// At the controller: the owners in the next configuration. Shards are moving while these differ from `config`.
    pub(super) next: Vec<Group>,
    /// At the controller: the owners that the operator has asked for. They become `next` when no shard is moving.
    pub(super) wanted: Vec<Group>,
    /// At a client: the serial number of its last request, so that none is used twice.
    serial: u32,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            CONTROLLER => Node::Controller(Controller::boot(cx)),
            CLIENT => Node::Client(Client::boot(cx)),
            _ => Node::Server(Box::new(Server::boot(cx))),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match (self, message) {
            (Node::Server(server), message) => server.on_message(from, message, cx),
            (Node::Controller(_), Message::Query) => {
                cx.send(from, Message::Config(cx.disk.config.clone()))
            }
            (Node::Controller(controller), Message::Reply(reply)) => {
                controller.on_reply(from, reply, cx)
            }
            (Node::Client(client), Message::Reply(reply)) => client.on_reply(from, reply, cx),
            (Node::Client(client), Message::Config(config)) => client.on_config(config, cx),
            // These messages are for other roles.
            _ => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match self {
            Node::Controller(controller) => controller.on_timeout(cx),
            Node::Server(server) => server.on_timer(cx),
            Node::Client(client) if timer == Timer::Workload => client.on_workload(cx),
            Node::Client(client) => client.on_timeout(cx),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match (self, *input) {
            (Node::Client(client), Input::Append(shard, value)) => {
                client.enqueue(Operation { shard, append: Some(value) }, cx);
            }
            (Node::Client(client), Input::Get(shard)) => {
                client.enqueue(Operation { shard, append: None }, cx);
            }
            (Node::Controller(controller), Input::Move(shard, group)) => {
                cx.disk.wanted[usize::from(shard)] = group;
                controller.start_next_config(cx);
            }
            // These inputs are for other roles.
            _ => {}
        }
    }
}

/// For each group, the index of the server to which a client or the controller sends its commands.
#[derive(Clone, Debug, Default, Hash)]
struct Contacts([u16; 3]);

impl Contacts {
    fn send(&self, group: Group, command: Command, cx: &mut Context) {
        let server = cx.params().server(group, self.0[usize::from(group)]);
        cx.send(server, Message::Request((cx.me(), command)));
    }

    /// After a timeout, the next server is tried.
    fn rotate(&mut self, params: &RaftKvShards, group: Group) {
        let index = &mut self.0[usize::from(group)];
        *index = (*index + 1) % params.servers;
    }

    /// The first server to reply is the leader, unless the leader's reply was lost.
    fn keep(&mut self, params: &RaftKvShards, server: NodeId) {
        self.0[usize::from(params.group_of(server))] = (server.0 - 1) % params.servers;
    }
}
