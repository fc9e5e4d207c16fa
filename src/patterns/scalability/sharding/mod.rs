//! Sharding, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
pub mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Node, Timer, client, controller, map, message, router, shard};

use common::client::{numbered, parse_call};
use kernel::history::Call;
use map::{KeyId, ShardId, letter, name};
use message::{Kind, Message};
use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Sharding>;
type Cluster<'a> = pattern::declare::Cluster<'a, Sharding>;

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
        /// The key whose hash happens to be the minimum signed integer, if there is one.
        min_hash_key: MinHashKey = MinHashKey::None, "Key with the minimum hash";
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
        /// With hash mod N: the absolute value of the minimum integer is still negative, so a key with that hash gets
        /// a negative shard index.
        unsigned_hash = "unsigned-hash", "Hashes are unsigned", breaks "requests-answered";
    }
}

choices! {
    /// The key whose hash is the minimum signed integer.
    pub enum MinHashKey {
        None = "none";
        A = "a";
    }
}

choices! {
    /// How keys are placed.
    pub enum Strategy {
        /// On the hash ring, at the next virtual node.
        Ring = "ring";
        /// By the hash modulo the number of shards.
        Modulo = "modulo";
        /// By jump consistent hash.
        Jump = "jump";
        /// In ranges of the keys' order.
        Range = "range";
        /// By a directory with an entry for every key.
        Directory = "directory";
    }
}

metrics! {
    /// A shard finds its own metrics by adding its index to those of `s0`.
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
    ROUTER = Role { name: "router", prefix: "r", tier: 1, diagram: router::State::DIAGRAM, ..Role::NODE };
    SHARD = Role { name: "shard", prefix: "s", tier: 2, diagram: shard::State::DIAGRAM, ..Role::NODE };
    CLIENT = Role { diagram: client::State::DIAGRAM, ..Role::CLIENT };
}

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
    // Retries must come after the key has moved, and several clients must put the same key.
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

common::entry!(Sharding);

impl Pattern for Sharding {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
        input: Input,
        figure: figure::Placement,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        testify: testimony::give,
    }

    const UNUSED: &'static [Unused] = &[
        Unused::unless("strategy", &["ring"]).params(&["virtual_nodes"]),
        Unused::with("strategy", &["range", "directory"])
            .params(&["min_hash_key"])
            .safeguards(&["same-hash"]),
        Unused::unless("strategy", &["modulo"]).safeguards(&["unsigned-hash"]),
        Unused::with_zero("request_every").params(&["skew"]),
    ];

    fn topology(&self) -> Vec<u16> {
        vec![1, self.routers, self.all_shards(), self.clients]
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        let spelled = |key| letter(key as KeyId).to_string();
        let key = |word: &str| numbered("key", word, self.keys, &spelled).map(|key| key as KeyId);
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

    fn state(&self, node: &Node) -> u8 {
        view::state(self, node)
    }
}

/// Nodes are numbered in the order of the topology, so the controller is the first.
const THE_CONTROLLER: NodeId = NodeId(0);

impl Sharding {
    /// How many shards there are, spare ones included.
    fn all_shards(&self) -> u16 {
        self.shards + self.spares
    }

    fn shard_node(&self, shard: ShardId) -> NodeId {
        NodeId(1 + self.routers + shard)
    }

    fn shard_id(&self, node: NodeId) -> ShardId {
        node.0 - 1 - self.routers
    }

    fn router_node(&self, index: u16) -> NodeId {
        NodeId(1 + index)
    }
}
