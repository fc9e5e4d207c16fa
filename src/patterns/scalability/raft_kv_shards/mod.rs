//! The sharded store on Raft, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Config, Disk, Group, Kind, Message, Node, Shard, Timer};

use common::client::{numbered, parse_call};
use common::quorum::NodeSet;
use common::replicated::Role as ServerRole;
use kernel::history::Call;
use pattern::prelude::*;
use properties::Audit;
use protocol::{client, controller, key};

type Context<'a, 'w> = pattern::context::Context<'a, 'w, RaftKvShards>;
type Cluster<'a> = pattern::declare::Cluster<'a, RaftKvShards>;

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

metrics! {
    /// The executed client requests, in the order of the groups.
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

common::entry!(RaftKvShards);

impl Pattern for RaftKvShards {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        figure: figure::Shards,
        state: view::state,
        view: view::node,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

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

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        let spelled = |shard| key(shard).to_string();
        let shard = |name: &str| numbered("shard", name, self.shards, &spelled);
        match (parse_call(text), text.split(' ').collect::<Vec<_>>().as_slice()) {
            (Some(Call::Append(name, value)), _) => {
                Ok(Input::Append(shard(&name.to_string())?, value))
            }
            (Some(Call::Read(name)), _) => Ok(Input::Get(shard(&name.to_string())?)),
            (None, ["move", name, "to", target]) if name.len() == 1 => {
                let group = (0..self.groups).find(|group| group_name(*group) == *target);
                let group = group.ok_or_else(|| Input::unknown(text))?;
                Ok(Input::Move(shard(name)?, group))
            }
            _ => Err(Input::unknown(text)),
        }
    }
}

/// What pictures call the servers of each group.
const NAMES: [[&str; 5]; 3] = [
    ["x0", "x1", "x2", "x3", "x4"],
    ["y0", "y1", "y2", "y3", "y4"],
    ["z0", "z1", "z2", "z3", "z4"],
];

fn group_name(group: Group) -> &'static str {
    ROLES[usize::from(group) + 1].prefix
}

/// The controller is the first node. The servers follow, group by group.
const THE_CONTROLLER: NodeId = NodeId(0);

impl RaftKvShards {
    fn group_of(&self, server: NodeId) -> Group {
        (server.0 - 1) / self.servers
    }

    fn server(&self, group: Group, index: u16) -> NodeId {
        NodeId(1 + group * self.servers + index)
    }

    fn members(&self, group: Group) -> NodeSet {
        (0..self.servers).map(|index| self.server(group, index)).collect()
    }
}
