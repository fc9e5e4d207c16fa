//! Sharded key/value store on Raft: each shard belongs to one of several Raft groups, and moves between them.
//!
//! After the sharded key/value service of MIT's course on distributed systems (6.5840, Lab 5).
//!
//! # How it works
//!
//! Each **group** is a replicated state machine: its servers agree on a log of requests, and execute them in that
//! order (`group`). A numbered **configuration** says which group owns which **shard**. Clients ask the owner
//! that they know (`client`), and ask for a newer configuration if it is not the owner any more.
//!
//! The **controller** makes a new configuration in three steps for each shard that moves (`controller`). The old
//! owner *freezes* the shard: it stops to serve it, and returns its contents. The new owner *installs* them, and
//! serves the shard from then on. The old owner *deletes* its copy. Then the configuration is in force. Each step is
//! an entry of the group's log, and has the number of the configuration, so that a repeated or late one changes
//! nothing.
//!
//! The contents of a shard include its **sessions**: which request of each client was executed last. So a request
//! that a client repeats is executed once, even if its shard has moved in between.
//!
//! `doc.md` says where this differs from its source.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod client;
mod controller;
mod figure;
mod group;
mod properties;
mod testimony;

use client::Client;
use common::client::{Workload, parse_call};
use common::replicated::{self, Role as ServerRole, Timeout};
use controller::Controller;
use group::{Command, Reply, Server};
use kernel::history::{Call, Key};
use pattern::clients::{Evidence, Testimony};
use pattern::prelude::*;

params! {
    /// The parameters.
    pub struct RaftKvShards {
        /// How many groups there are: x, y and z. The third one has no shards at first.
        groups: u16 = 2, "Groups", in 2..=3;
        /// How many servers each group has. It works as long as a majority of them is connected.
        servers: u16 = 3, "Servers per group", in 1..=5;
        /// How many shards there are: a, b, c and so on. Each has one key, with its name.
        shards: u16 = 4, "Shards", in 1..=8;
        /// How many clients there are.
        clients: u16 = 2, "Clients", in 1..=4;
        /// How often the leader of a group sends a heartbeat.
        heartbeat: Duration = ms(100), "Heartbeat", in ms(10)..=secs(2);
        /// How long clients and the controller wait for a response before they try the next server.
        request_timeout: Duration = ms(250), "Request timeout", in ms(5)..=secs(60);
        /// How often each client appends or reads; with 0ms, only on request.
        every: Duration = ms(500), "Request interval", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// The new owner does not know what the old one has executed, and executes a retry again.
        sessions_move = "sessions-move", "Sessions move with their shard", breaks "linearizable";
        /// The old owner still accepts requests after it has sent its copy, and deletes them with the shard.
        freezes = "freeze", "Freeze before copying", breaks "one-owner";
        /// A delayed duplicate of an earlier step overwrites newer data.
        numbers = "config-number", "Configuration numbers", breaks "linearizable";
    }
}

/// The number of a shard.
pub type Shard = u16;
/// The number of a group.
pub type Group = u16;

/// The key of the first shard.
const FIRST_KEY: u8 = b'a';

/// The key of a shard.
fn key(shard: Shard) -> Key {
    Key(FIRST_KEY + shard as u8)
}

/// Which group owns each shard.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Config {
    number: u32,
    owners: Vec<Group>,
}

/// A request to a group, and who gets the answer. The log consists of them.
type Entry = (NodeId, Command);

/// A message.
#[derive(Clone, Debug, Hash)]
pub enum Message {
    /// Between the servers of a group.
    Server(replicated::Message<Entry>),
    /// To a group.
    Request(Entry),
    /// From the leader of a group, or from the server that has forwarded the request.
    Reply(Reply),
    /// To the controller.
    Query,
    /// From the controller.
    Config(Config),
}

impl From<replicated::Message<Entry>> for Message {
    fn from(message: replicated::Message<Entry>) -> Message {
        Message::Server(message)
    }
}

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
        /// A server has not heard from its leader.
        Election = "election timeout", ring;
        /// The leader has to be heard.
        Heartbeat = "heartbeat";
        /// A client or the controller lacks an answer.
        Request = "request timeout", ring;
        /// The client's next request is due.
        Workload = "next request";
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

metrics! {
    /// What is measured. Those of the other groups follow on that of the first one.
    enum Metric {
        AtX = "requests at x";
        AtY = "requests at y";
        AtZ = "requests at z";
    }
}

/// The role of a group's servers.
const GROUP: Role = Role { tier: 1, diagram: ServerRole::DIAGRAM, ..Role::NODE };

roles! {
    CONTROLLER = Role {
        name: "controller",
        prefix: "k",
        outline: Outline::Hexagon,
        diagram: controller::State::DIAGRAM,
        ..Role::NODE
    };
    X = Role { name: "group x", prefix: "x", ..GROUP };
    Y = Role { name: "group y", prefix: "y", tier: 2, ..GROUP };
    Z = Role { name: "group z", prefix: "z", tier: 3, ..GROUP };
    CLIENT = Role { diagram: client::State::DIAGRAM, ..Role::CLIENT };
}

/// There is one controller, and it comes first. The groups follow.
const THE_CONTROLLER: NodeId = NodeId(0);

inputs! {
    pub enum Input {
        /// Appends a number to the list of a key.
        Append(Shard, u32) = "append 1 to a", for CLIENT;
        /// Reads the list of a key.
        Get(Shard) = "get a", for CLIENT;
        /// Moves a shard to another group.
        Move(Shard, Group) = "move a to y", for CONTROLLER;
    }
}

const INFO: Info = Info {
    id: "raft-kv-shards",
    name: "Sharded store on Raft",
    family: "Scalability and discovery",
    summary: "Several Raft groups share the keys of a store, and shards move between them while clients continue.",
    question: "How does data leave a Raft group?",
    terms: "multi-raft, TiKV, CockroachDB, Spanner, MIT 6.5840, 6.824, shardkv, region, range, rebalancing, \
            exactly once, shard migration, resharding, duplicate write, lost write",
    doc: pattern::doc!("doc.md"),
    trial: "\
pattern raft-kv-shards shards=2 heartbeat=50ms request_timeout=100ms every=100ms
at 1s input k0 move a to y
at 2s input k0 move a to x
at 3s input k0 move a to y
at 4s input k0 move a to x",
    workload: "every=0ms",
    miniature: "\
pattern raft-kv-shards servers=1 shards=1 clients=1 every=0ms
at 1s input c0 append 1 to a
at 1s input k0 move a to y",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// How is the load shared? When a shard moves, its requests move too.
        "Requests at each group per second": Lines, every secs(1) => {
            "x", Leading, count Metric::AtX;
            "y", Trying, count Metric::AtY;
            "z", Good, count Metric::AtZ;
        }
    },
    arrangement: Arrangement::Tiers,
    // Clients and the controller talk to all servers; lines for that would only hide the groups.
    links: &[(X, X), (Y, Y), (Z, Z)],
    ..Info::EMPTY
};

/// What a running node keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The controller.
    Controller(Controller),
    /// A server of a group.
    Server(Box<Server>),
    /// A client.
    Client(Client),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// Server: its log.
    log: replicated::Disk<Entry>,
    /// Controller: the configuration in force.
    config: Config,
    /// Controller: the owners in the next configuration, while shards move.
    next: Vec<Group>,
    /// Controller: the owners that it was told to make.
    wanted: Vec<Group>,
    /// Client: the number of its last request.
    serial: u32,
}

type Context<'a, 'w> = common::context::Context<'a, 'w, RaftKvShards>;

common::entry!(RaftKvShards);

impl Pattern for RaftKvShards {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<RaftKvShards>] = RaftKvShards::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<RaftKvShards>] = RaftKvShards::SAFEGUARDS;
    const PROPERTIES: &'static [Property<RaftKvShards>] = properties::PROPERTIES;
    const SCOPES: &'static [Scope<RaftKvShards>] = RaftKvShards::SCOPES;
    const INPUTS: &'static [InputSpec] = Input::ALL;
    const FIGURE: Option<Illustration<RaftKvShards>> = Illustration::by::<figure::Shards>();

    type Node = Node;
    type Disk = Disk;
    type Msg = Message;
    type Timer = Timer;
    type Input = Input;
    type Audit = properties::Audit;

    fn topology(&self) -> Vec<u16> {
        let third = if self.groups > 2 { self.servers } else { 0 };
        vec![1, self.servers, self.servers, third, self.clients]
    }

    fn label(&self, node: NodeId) -> Option<&'static str> {
        let index = node.0.checked_sub(1)?;
        let group = NAMES.get(usize::from(index / self.servers))?;
        let exists = index < self.groups * self.servers;
        exists.then_some(group[usize::from(index % self.servers)])
    }

    fn boot(&self, disk: &mut Disk, cx: &mut Cx<RaftKvShards>) -> Node {
        let ctx = &mut Context::new(self, disk, cx);
        match ctx.cx.role() {
            CONTROLLER => Node::Controller(Controller::boot(ctx)),
            CLIENT => Node::Client(Client::boot(ctx)),
            _ => Node::Server(Box::new(Server::boot(ctx))),
        }
    }

    fn on_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Message,
        cx: &mut Cx<RaftKvShards>,
    ) {
        let ctx = &mut Context::new(self, disk, cx);
        match (node, message) {
            (Node::Controller(_), Message::Query) => {
                ctx.cx.send(from, Message::Config(ctx.disk.config.clone()));
            }
            (Node::Controller(it), Message::Reply(reply)) => it.on_reply(ctx, from, reply),
            (Node::Server(it), message) => it.on_message(ctx, from, message),
            (Node::Client(it), Message::Reply(reply)) => it.on_reply(ctx, from, reply),
            (Node::Client(it), Message::Config(config)) => it.on_config(ctx, config),
            // These messages are for other roles.
            (Node::Controller(_) | Node::Client(_), _) => {}
        }
    }

    fn on_timer(&self, node: &mut Node, disk: &mut Disk, timer: Timer, cx: &mut Cx<RaftKvShards>) {
        let ctx = &mut Context::new(self, disk, cx);
        match (node, timer) {
            (Node::Controller(it), _) => it.on_timeout(ctx),
            (Node::Server(it), _) => it.on_due(ctx),
            (Node::Client(it), Timer::Workload) => it.on_workload(ctx),
            (Node::Client(it), _) => it.on_timeout(ctx),
        }
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        let unknown = || Input::unknown(text);
        let shard = |name: Key| {
            let shard = name.0.checked_sub(FIRST_KEY).map(Shard::from);
            let last = key(self.shards - 1);
            shard.filter(|shard| *shard < self.shards).ok_or_else(|| {
                format!("There is no shard “{name}”; there are {} to {last}", key(0))
            })
        };
        match (parse_call(text), text.split(' ').collect::<Vec<_>>().as_slice()) {
            (Some(Call::Append(name, value)), _) => Ok(Input::Append(shard(name)?, value)),
            (Some(Call::Read(name)), _) => Ok(Input::Get(shard(name)?)),
            (None, ["move", name, "to", group]) if name.len() == 1 => {
                let named = |it: &Group| ROLES[usize::from(it + 1)].prefix == *group;
                let group = (0..self.groups).find(named).ok_or_else(unknown)?;
                Ok(Input::Move(shard(Key(name.as_bytes()[0]))?, group))
            }
            _ => Err(unknown()),
        }
    }

    fn on_input(&self, node: &mut Node, disk: &mut Disk, input: &Input, cx: &mut Cx<RaftKvShards>) {
        let ctx = &mut Context::new(self, disk, cx);
        match (node, *input) {
            (Node::Client(it), Input::Append(shard, value)) => it.ask(ctx, (shard, Some(value))),
            (Node::Client(it), Input::Get(shard)) => it.ask(ctx, (shard, None)),
            (Node::Controller(it), Input::Move(shard, group)) => {
                ctx.disk.wanted[usize::from(shard)] = group;
                it.advance(ctx);
            }
            // These inputs are for other roles.
            (Node::Controller(_) | Node::Server(_) | Node::Client(_), _) => {}
        }
    }

    fn state(&self, node: &Node) -> u8 {
        match node {
            Node::Controller(it) => it.state() as u8,
            Node::Server(it) => it.replica.role as u8,
            Node::Client(it) => it.state() as u8,
        }
    }

    fn observe(&self, audit: &mut Self::Audit, cluster: &Cluster<RaftKvShards>, id: NodeId) {
        audit.observe(self, cluster, id);
    }

    fn testify(&self, evidence: &Evidence<Self>, testimony: &mut Testimony) {
        testimony::give(self, evidence, testimony);
    }

    fn view(&self, node: &Node, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        match node {
            Node::Controller(it) => it.show(disk, &mut view),
            Node::Server(it) => it.show(disk, &mut view),
            Node::Client(it) => it.show(&mut view),
        }
        view
    }

    fn describe(&self, message: &Message) -> MessageView {
        match message {
            Message::Request((_, command)) => MessageView::labelled(command),
            Message::Reply(reply) => MessageView::labelled(reply),
            Message::Config(config) => MessageView::labelled(config.number),
            Message::Server(message) => {
                MessageView::labelled(format_args!("term {}", message.term()))
            }
            Message::Query => MessageView::default(),
        }
    }
}

/// What pictures call the servers of each group.
const NAMES: [[&str; 5]; 3] = [
    ["x0", "x1", "x2", "x3", "x4"],
    ["y0", "y1", "y2", "y3", "y4"],
    ["z0", "z1", "z2", "z3", "z4"],
];

impl RaftKvShards {
    fn workload(&self) -> Workload<Timer> {
        Workload { timer: Timer::Workload, every: self.every }
    }

    /// The first configuration deals the shards out to the first two groups.
    fn first_config(&self) -> Config {
        Config { number: 1, owners: (0..self.shards).map(|shard| shard % 2).collect() }
    }

    /// The group of a server.
    fn group_of(&self, server: NodeId) -> Group {
        (server.0 - 1) / self.servers
    }

    /// A server of a group.
    fn server(&self, group: Group, index: u16) -> NodeId {
        NodeId(1 + group * self.servers + index)
    }
}

/// The index of the server that a client or the controller asks in each group.
#[derive(Clone, Debug, Default, Hash)]
struct Contacts([u16; 3]);

impl Contacts {
    fn of(&self, rules: &RaftKvShards, group: Group) -> NodeId {
        rules.server(group, self.0[usize::from(group)])
    }

    /// A request has timed out: the next server is asked.
    fn rotate(&mut self, rules: &RaftKvShards, group: Group) {
        let index = &mut self.0[usize::from(group)];
        *index = (*index + 1) % rules.servers;
    }

    /// This server was the first to respond. That is the leader, unless its response was lost.
    fn keep(&mut self, rules: &RaftKvShards, server: NodeId) {
        self.0[usize::from(rules.group_of(server))] = (server.0 - 1) % rules.servers;
    }
}
