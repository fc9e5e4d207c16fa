//! Sharding: every key lives on one of many shards, and shards come and go while clients go on.
//!
//! # How it works
//!
//! A **map** says which shard owns which key ([`map`]). Five strategies compute it
//! ([`placement`](common::placement)): a hash ring with virtual nodes, hash modulo N, jump hash,
//! ranges of the key order, a directory.
//! **Routers** hold copies of the map and send each request to its key's shard ([`router`]); a query
//! of all keys is scattered to all shards and gathered again.
//!
//! Every change of the map is a new **epoch**. The [`controller`] announces it, and each [`shard`]
//! that takes it over stops at once to serve what it does not own any more, hands those keys to
//! their new owners, and deletes them when those have acknowledged. The new owner serves a key from
//! when it has it; requests that come earlier wait there. The controller begins the next change when
//! all shards have settled. So a key is served by one shard at most, and is on a disk at every moment.
//!
//! A router whose map is out of date asks the wrong shard. That one sends the request back, with
//! its epoch, and the router fetches the map: old copies cost a detour and do no harm.
//!
//! # Where it comes from
//!
//! The ring is that of D. Karger et al., *Consistent Hashing and Random Trees* (1997); jump hash that
//! of J. Lamping and E. Veach, *A Fast, Minimal Memory, Consistent Hash Algorithm* (2014). Ranges,
//! routers with copies of the map and an authority that changes it are those of Bigtable (Chang et
//! al. 2006) and of MongoDB's sharded clusters. That a shard moves through the epochs one by one, and that
//! the record of which puts were carried out moves with the keys, is how the shard controller of
//! MIT's course on distributed systems (6.5840, Lab 5) has it.
//!
//! `doc.md` says where this differs from its sources.

#[cfg(feature = "planted-bugs")]
mod bugs;
pub mod client;
pub mod controller;
mod figure;
pub mod map;
pub mod message;
mod options;
pub mod properties;
pub mod router;
pub mod shard;
mod testimony;

use client::Client;
use controller::Controller;
use map::{Change, KeyId, KeySet, Map, ShardId, Strategy, letter, name};
use message::{Kind, Message, Op};
use router::Router;
use shard::{Item, Shard};

use common::client::{Workload, numbered, parse_call};
use common::queue::Queue;
use kernel::history::Call;
use kernel::vec_map::VecMap;
use pattern::clients::{Evidence, Testimony};
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<Sharding>;

params! {
    /// The parameters.
    pub struct Sharding {
        /// How a key's shard is found: on a hash ring, by hash modulo N, by jump hash, in ranges of the
        /// key order, or in a directory.
        strategy: Strategy = Strategy::Ring, "Strategy";
        /// How many shards own keys at the start.
        shards: u16 = 4, "Shards", in 1..=6;
        /// How many more shards are on standby, ready to be added.
        spares: u16 = 1, "Spare shards", in 0..=2;
        /// How many routers there are, each with its own copy of the map.
        routers: u16 = 2, "Routers", in 1..=3;
        /// How many clients send requests.
        clients: u16 = 2, "Clients", in 1..=4;
        /// How many keys there are: a, b, c and so on.
        keys: u16 = 26, "Keys", in 1..=26;
        /// How many positions each shard has on the ring. More positions spread the keys more evenly.
        virtual_nodes: u16 = 8, "Virtual nodes", in 1..=256;
        /// The share of a client's own requests that goes to the first three keys.
        skew: Ppm = percent(0), "Skew";
        /// How often each client sends a request by itself; 0ms turns this off.
        request_every: Duration = ms(200), "Request interval", in Duration::ZERO..=secs(60);
        /// How long a client waits for a response before it tries another router.
        request_timeout: Duration = ms(250), "Request timeout", in ms(5)..=secs(60);
        /// How long transfers, announcements and map requests wait for a response before
        /// they are sent again.
        resend: Duration = ms(200), "Retransmission timeout", in ms(5)..=secs(60);
    }
    safeguards {
        /// A shard that serves whatever is on its disk keeps serving keys that it has handed
        /// over, and writes to them are lost.
        ownership_check = "ownership-check", "Ownership check", breaks "one-owner";
        /// A shard that deletes keys as it sends them loses them if the message is lost.
        handover_ack = "handover-ack", "Delete only after acknowledgement", breaks "no-key-lost";
        /// The new owner does not know which puts were executed, so it executes a retry again
        /// and overwrites a newer value.
        puts_move = "puts-move", "Deduplication record moves with keys", breaks "linearizable";
        /// If each process has its own hash function, routers and shards disagree about who owns a key.
        same_hash = "same-hash", "Same hash in every process", breaks "one-owner";
    }
}

/// The most shards there can be, spare ones included.
const MAX_SHARDS: usize = 8;

timers! {
    pub enum Timer {
        /// Not all shards have settled: the controller announces the map again.
        Announcement = "announcement timeout", ring;
        /// The controller has not responded: the router asks for the map again.
        Refresh = "map timeout", ring;
        /// Keys were not acknowledged: the shard sends them again.
        Handover = "handover timeout", ring;
        /// A client's request with this number has timed out.
        Request(u32) = "request timeout", ring;
        /// A client's next request of its own is due.
        Workload = "next request";
    }
}

metrics! {
    /// What is measured. Metrics that every shard has follow on that of `s0`, in the order of the shards.
    enum Metric {
        KeysOnS0 = "keys on s0"; KeysOnS1 = "keys on s1";
        KeysOnS2 = "keys on s2"; KeysOnS3 = "keys on s3";
        KeysOnS4 = "keys on s4"; KeysOnS5 = "keys on s5";
        KeysOnS6 = "keys on s6"; KeysOnS7 = "keys on s7";
        RequestsAtS0 = "requests at s0"; RequestsAtS1 = "requests at s1";
        RequestsAtS2 = "requests at s2"; RequestsAtS3 = "requests at s3";
        RequestsAtS4 = "requests at s4"; RequestsAtS5 = "requests at s5";
        RequestsAtS6 = "requests at s6"; RequestsAtS7 = "requests at s7";
        Latency = "latency of a key", "ms";
        ScanLatency = "latency of a scan", "ms";
        KeysMoved = "keys taken over";
    }
}

roles! {
    CONTROLLER = Role {
        name: "controller",
        prefix: "k",
        outline: Outline::Hexagon,
        tier: 3,
        diagram: controller::State::DIAGRAM,
        ..Role::NODE
    };
    ROUTER = Role {
        name: "router",
        prefix: "r",
        tier: 1,
        diagram: router::State::DIAGRAM,
        ..Role::NODE
    };
    SHARD = Role {
        name: "shard",
        prefix: "s",
        tier: 2,
        diagram: shard::State::DIAGRAM,
        ..Role::NODE
    };
    CLIENT = Role { diagram: client::State::DIAGRAM, ..Role::CLIENT };
}

/// There is one controller, and it comes first.
const THE_CONTROLLER: NodeId = NodeId(0);

inputs! {
    pub enum Input {
        /// Puts a value under a key, on whichever shard that lives.
        Put(KeyId, u32) = "put a=1", for CLIENT;
        /// Gets a key's value.
        Get(KeyId) = "get a", for CLIENT;
        /// Asks all shards for their keys, and waits for the slowest.
        Scan = "scan", for CLIENT;
        /// Gives keys to a shard that has none yet.
        Add(ShardId) = "add s4", for CONTROLLER;
        /// Takes all keys from a shard, and gives them to the others.
        Remove(ShardId) = "remove s1", for CONTROLLER;
        /// Gives one key to another shard; only a directory can do that.
        Move(KeyId, ShardId) = "move a to s2", for CONTROLLER;
    }
}

const INFO: Info = Info {
    id: "sharding",
    name: "Sharding",
    family: "Scalability and discovery",
    summary: "Keys are spread over shards, for example by consistent hashing, and migrate live as shards join and leave.",
    question: "Can a key get lost while it moves?",
    terms: "consistent hashing, partitioning, rebalancing, hot key, Cassandra, DynamoDB, MongoDB, virtual nodes, hash ring, hash mod N, resharding, shard key, hot shard, hot partition, scatter-gather, Vitess, Redis Cluster",
    doc: pattern::doc!("doc.md"),
    trial: "\
pattern sharding request_every=50ms
at 1s input k0 add s4
at 2s input k0 remove s1
at 3s input k0 add s1
at 4s input k0 remove s4",
    // Retries must come after the key has moved, and several clients must put the same.
    trials: &[
        (
            "puts-move",
            "\
pattern sharding strategy=range keys=2 clients=4 request_every=50ms request_timeout=300ms
at 1s input k0 add s4
at 2s input k0 remove s1
at 3s input k0 add s1
at 4s input k0 remove s4",
        ),
        (
            "unsigned-hash",
            "pattern sharding strategy=modulo shards=3 request_every=50ms min_hash_key=a",
        ),
    ],
    workload: "request_every=0ms",
    miniature: "\
pattern sharding strategy=modulo shards=1 spares=1 routers=1 clients=1 keys=2 request_every=0ms
at 1s input k0 add s1
at 1s input c0 put a=1
at 1s input c0 get a",
    tolerates: Fault::SPARING_DISKS,
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// Whether the keys are spread evenly, and how many of them move when a shard joins or leaves;
        /// while they move they are on two disks.
        "Keys per shard": Lines, every ms(100) => {
            "s0", Leading, level Metric::KeysOnS0; "s1", Trying, level Metric::KeysOnS1;
            "s2", Good, level Metric::KeysOnS2; "s3", Quiet, level Metric::KeysOnS3;
            "s4", Bad, level Metric::KeysOnS4; "s5", Leading, level Metric::KeysOnS5;
            "s6", Trying, level Metric::KeysOnS6; "s7", Good, level Metric::KeysOnS7;
        }
        /// Whether the load is spread as evenly as the keys: hot keys make hot shards.
        "Requests at each shard per 500 ms": Bars, every ms(500) => {
            "s0", Leading, count Metric::RequestsAtS0; "s1", Trying, count Metric::RequestsAtS1;
            "s2", Good, count Metric::RequestsAtS2; "s3", Quiet, count Metric::RequestsAtS3;
            "s4", Bad, count Metric::RequestsAtS4; "s5", Leading, count Metric::RequestsAtS5;
            "s6", Trying, count Metric::RequestsAtS6; "s7", Good, count Metric::RequestsAtS7;
        }
        /// What a scan costs compared with a single key: it takes as long as the slowest shard.
        "Median latency of completed requests, in ms": Lines, every ms(500) => {
            "single key", Good, quantile Metric::Latency, 500;
            "scan", Bad, quantile Metric::ScanLatency, 500;
        }
        /// How much is moved by a change of the map: the fewer keys, the better the strategy.
        "Keys moved per 100 ms": Bars, every ms(100) => {
            "keys", Trying, count Metric::KeysMoved;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[
        (CLIENT, ROUTER),
        (ROUTER, SHARD),
        (SHARD, SHARD),
        (SHARD, CONTROLLER),
        (ROUTER, CONTROLLER),
    ],
    ..Info::EMPTY
};

/// The volatile state of a running node.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The controller.
    Controller(Controller),
    /// A router.
    Router(Router),
    /// A shard.
    Shard(Shard),
    /// A client.
    Client(Client),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The map: of the controller the one in force, of a shard the one it has taken over.
    map: Map,
    /// The changes that the controller has yet to begin.
    changes: Queue<Change>,
    /// A shard's keys, with what is kept of them.
    items: VecMap<KeyId, Item>,
    /// The number of a client's last request.
    serial: u32,
}

impl Disk {
    /// The keys that a shard has.
    fn keys(&self) -> KeySet {
        map::set(self.items.iter().map(|(key, _)| *key))
    }
}

type Context<'a, 'w> = common::context::Context<'a, 'w, Sharding>;

common::entry!(WithOptions);

impl Pattern for Sharding {
    const INFO: &'static Info = common::without_options!(INFO);
    const PARAMS: &'static [ParamSpec<Sharding>] = Sharding::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Sharding>] = Sharding::SAFEGUARDS;
    const UNUSED: &'static [Unused] = &[
        Unused::unless("strategy", &["ring"]).params(&["virtual_nodes"]),
        Unused::with("strategy", &["range", "directory"])
            .params(&["min_hash_key"])
            .safeguards(&["same-hash"]),
        Unused::unless("strategy", &["modulo"]).safeguards(&["unsigned-hash"]),
        Unused::with_zero("request_every").params(&["skew"]),
    ];
    const PROPERTIES: &'static [Property<Sharding>] = properties::ALL;
    const SCOPES: &'static [Scope<Sharding>] = Sharding::SCOPES;
    const INPUTS: &'static [InputSpec] = Input::ALL;
    const FIGURE: Option<Illustration<Sharding>> = Illustration::by::<figure::Placement>();

    type Node = Node;
    type Disk = Disk;
    type Msg = Message;
    type Timer = Timer;
    type Input = Input;
    type Audit = properties::Audit;

    fn topology(&self) -> Vec<u16> {
        vec![1, self.routers, self.all_shards(), self.clients]
    }

    fn boot(&self, disk: &mut Disk, cx: &mut Cx<Sharding>) -> Node {
        let ctx = &mut Context::new(self, disk, cx);
        match ctx.cx.role() {
            CONTROLLER => Node::Controller(Controller::boot(ctx)),
            ROUTER => Node::Router(Router::boot(ctx)),
            SHARD => Node::Shard(Shard::boot(ctx)),
            _ => Node::Client(Client::boot(ctx)),
        }
    }

    fn on_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Message,
        cx: &mut Cx<Sharding>,
    ) {
        let ctx = &mut Context::new(self, disk, cx);
        match (node, message) {
            (Node::Controller(_), Message::MapRequest) => {
                ctx.cx.send(from, Message::NewMap(ctx.disk.map.clone()));
            }
            (Node::Controller(it), Message::Settled(epoch)) => it.on_settled(ctx, from, epoch),

            (Node::Router(it), Message::Request(request)) => it.route(ctx, request),
            (Node::Router(_), answer @ Message::Response(client, ..)) => {
                ctx.cx.send(client, answer);
            }
            (Node::Router(it), Message::WrongShard(request, epoch)) => {
                it.on_wrong_shard(ctx, from, request, epoch);
            }
            (Node::Router(it), Message::Gathered(request, keys)) => {
                it.on_gathered(ctx, from, request, &keys);
            }
            (Node::Router(it), Message::NewMap(map)) => it.on_map(ctx, map),

            (Node::Shard(it), Message::Request(request) | Message::Gather(request)) => {
                it.ask(ctx, from, request);
            }
            (Node::Shard(it), Message::NewMap(map)) => it.adopt(ctx, map),
            (Node::Shard(it), Message::Transfer(epoch, items)) => {
                it.take_over(ctx, from, epoch, items);
            }
            (Node::Shard(it), Message::TransferResponse(epoch, keys)) => {
                it.release_keys(ctx, epoch, &keys);
            }

            (Node::Client(it), Message::Response(_, serial, value)) => {
                it.end(ctx, serial, Metric::Latency, value);
            }
            (Node::Client(it), Message::ScanResponse(serial, keys)) => {
                it.on_scan(ctx, serial, keys);
            }
            // All other messages are for other roles.
            (Node::Controller(_) | Node::Router(_) | Node::Shard(_) | Node::Client(_), _) => {}
        }
    }

    fn on_timer(&self, node: &mut Node, disk: &mut Disk, timer: Timer, cx: &mut Cx<Sharding>) {
        let ctx = &mut Context::new(self, disk, cx);
        match (node, timer) {
            (Node::Controller(it), Timer::Announcement) => it.announce(ctx),
            (Node::Router(_), Timer::Refresh) => router::refresh(ctx),
            (Node::Shard(it), Timer::Handover) => it.hand_over(ctx),
            (Node::Client(it), Timer::Request(_)) => it.on_timeout(ctx),
            (Node::Client(it), Timer::Workload) => it.on_workload(ctx),
            (Node::Controller(_) | Node::Router(_) | Node::Shard(_) | Node::Client(_), _) => {
                ctx.cx.bug("a timer of another role expired")
            }
        }
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        let spelled = |key| letter(key as KeyId).to_string();
        let key = |word: &str| numbered("key", word, self.keys, &spelled).map(|it| it as KeyId);
        let shard = |word: &str| numbered("shard", word, self.all_shards(), &name);
        if let Some(Call::Write(name, value)) = parse_call(text) {
            return Ok(Input::Put(key(&name.to_string())?, value));
        }
        let words: Vec<&str> = text.split(' ').collect();
        Ok(match words[..] {
            ["get", name] => Input::Get(key(name)?),
            ["scan"] => Input::Scan,
            ["add", name] => Input::Add(shard(name)?),
            ["remove", name] => Input::Remove(shard(name)?),
            ["move", name, "to", to] => Input::Move(key(name)?, shard(to)?),
            _ => return Err(Input::unknown(text)),
        })
    }

    fn on_input(&self, node: &mut Node, disk: &mut Disk, input: &Input, cx: &mut Cx<Sharding>) {
        let ctx = &mut Context::new(self, disk, cx);
        match (node, *input) {
            (Node::Client(it), Input::Put(key, value)) => it.submit(ctx, Op::Put(key, value)),
            (Node::Client(it), Input::Get(key)) => it.submit(ctx, Op::Get(key)),
            (Node::Client(it), Input::Scan) => it.submit(ctx, Op::Scan),
            (Node::Controller(it), Input::Add(shard)) => it.change(ctx, Change::Add(shard)),
            (Node::Controller(it), Input::Remove(shard)) => it.change(ctx, Change::Remove(shard)),
            (Node::Controller(it), Input::Move(key, to)) => it.change(ctx, Change::Move(key, to)),
            // Other roles do not accept these inputs.
            (Node::Controller(_) | Node::Router(_) | Node::Shard(_) | Node::Client(_), _) => {}
        }
    }

    fn state(&self, node: &Node) -> u8 {
        match node {
            Node::Controller(it) => it.state(self) as u8,
            Node::Router(it) => it.state() as u8,
            Node::Shard(it) => it.state as u8,
            Node::Client(it) => it.state() as u8,
        }
    }

    fn testify(&self, evidence: &Evidence<Self>, testimony: &mut Testimony) {
        testimony::give(self, evidence, testimony);
    }

    fn view(&self, node: &Node, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        match node {
            Node::Controller(it) => it.show(disk, &mut view),
            Node::Router(it) => it.show(&mut view),
            Node::Shard(it) => it.show(disk, &mut view),
            Node::Client(it) => it.show(disk, &mut view),
        }
        view
    }

    /// Routers have no disk, and nothing is shown of a client's.
    fn view_disk(&self, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        if !disk.items.is_empty() {
            shard::show_items(disk, &mut view);
        } else if disk.map.epoch > 0 {
            disk.map.show(&mut view);
        }
        view
    }

    fn describe(&self, message: &Message) -> MessageView {
        message.describe(self)
    }
}

impl Sharding {
    /// How many shards there are, spare ones included.
    fn all_shards(&self) -> u16 {
        self.shards + self.spares
    }

    /// The node of a shard.
    fn shard_node(&self, shard: ShardId) -> NodeId {
        NodeId(1 + self.routers + shard)
    }

    /// The shard of a node.
    fn shard_id(&self, node: NodeId) -> ShardId {
        node.0 - 1 - self.routers
    }

    fn workload(&self) -> Workload<Timer> {
        Workload { timer: Timer::Workload, every: self.request_every }
    }
}
