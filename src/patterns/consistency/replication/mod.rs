//! Single-leader replication, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Kind, Managing, Message, Node, Serving, Timer, Writing};

use common::client::parse_call;
use kernel::history::{Call, Key};
use pattern::prelude::*;
use properties::Audit;
use protocol::log::Write;

type Context<'a, 'w, D = Disk> = pattern::context::Context<'a, 'w, Replication, D>;
type Cluster<'a> = pattern::declare::Cluster<'a, Replication>;

choices! {
    /// When a write is acknowledged.
    pub enum Mode {
        /// When all replicas have stored it.
        Sync = "sync";
        /// When some replicas have stored it.
        SemiSync = "semi-sync";
        /// When the primary has stored it.
        Async = "async";
        /// When it has passed through all databases, one after the other.
        Chain = "chain";
    }
}

choices! {
    /// Which database serves reads.
    pub enum ReadFrom {
        Primary = "primary";
        Replica = "replica";
    }
}

params! {
    /// The parameters.
    pub struct Replication {
        /// Which replicas must store a write before it is acknowledged: all, some, none, or each in turn.
        mode: Mode = Mode::SemiSync, "Mode";
        /// How many databases copy the log of the primary.
        replicas: u16 = 2, "Replicas", in 1..=6;
        /// How many replicas a semi-synchronous primary waits for.
        acks: u16 = 1, "Replicas to wait for", in 1..=6;
        /// How long a semi-synchronous primary waits before it falls back to asynchronous replication; with 0ms,
        /// it waits forever.
        fallback: Duration = Duration::ZERO, "Fallback timeout", in Duration::ZERO..=secs(60);
        /// How often the manager probes the databases, and how often unacknowledged entries are sent again.
        heartbeat: Duration = ms(200), "Heartbeat interval", in ms(10)..=secs(10);
        /// After how many probes without a response the manager considers a database failed.
        misses: u16 = 3, "Missed heartbeats", in 1..=30;
        /// How many clients write.
        clients: u16 = 2, "Clients", in 1..=4;
        /// How long a client waits before it retries and asks the manager for the primary.
        request_timeout: Duration = ms(300), "Request timeout", in ms(10)..=secs(60);
        /// How often each client writes; with 0ms, only on request.
        every: Duration = secs(1), "Write interval", in Duration::ZERO..=secs(60);
        /// The share of a client's automatic requests that are reads.
        reads: Ppm = percent(0), "Reads";
        /// Where a client sends a read first. It retries at the primary.
        read_from: ReadFrom = ReadFrom::Primary, "Read from";
    }
    safeguards {
        /// A primary that acknowledges a write before a replica has it takes the only copy with it when it fails.
        wait_for_replica = "wait-for-replica", "Wait for a replica", breaks "acknowledged-stay";
        /// A manager that promotes the first replica on its list may choose one that lacks acknowledged writes.
        most_recent = "promote-most-recent", "Promote the most recent replica", breaks "acknowledged-stay";
        /// Replicas that accept the log of a deposed primary let it acknowledge writes that its successor lacks.
        fencing = "fence-old-primary", "Fence the old primary", breaks "acknowledged-stay";
    }
}

metrics! {
    enum Metric {
        /// From a client's first attempt to the acknowledgement.
        Latency = "write latency", "ms";
    }
}

roles! {
    MANAGER = Role {
        name: "manager",
        prefix: "m",
        outline: Outline::Hexagon,
        diagram: Managing::DIAGRAM,
        ..Role::NODE
    };
    SERVER = Role { name: "database", prefix: "n", room: Room::row(4), diagram: Serving::DIAGRAM, ..Role::NODE };
    CLIENT = Role {
        name: "client",
        prefix: "c",
        outline: Outline::Square,
        fails: false,
        diagram: Writing::DIAGRAM,
        ..Role::NODE
    };
}

/// There is one manager, and it comes first.
const THE_MANAGER: NodeId = NodeId(0);
/// The primary of the first epoch.
const FIRST_PRIMARY: NodeId = NodeId(1);

inputs! {
    pub enum Input {
        /// Makes the client's next write, once its earlier ones are acknowledged.
        Write = "write", for CLIENT;
        /// Reads the writes of a client: a stands for the first, b for the second.
        Get(Key) = "get a", for CLIENT;
    }
}

const INFO: Info = Info {
    id: "replication",
    name: "Primary and replicas",
    family: "Consistency and replication",
    summary: "A primary ships its log to replicas, and a manager promotes one when it fails. What the primary \
              waits for decides which writes survive.",
    question: "Does a failover lose acknowledged writes?",
    terms: "single-leader replication, primary-backup, leader and followers, master, standby, synchronous, semi-synchronous, asynchronous, chain replication, failover, promotion, split brain, data loss, RPO, MySQL, PostgreSQL, Patroni, Redis Sentinel",
    doc: pattern::doc!("doc.md"),
    trial: "pattern replication heartbeat=100ms every=300ms",
    workload: "every=0ms",
    miniature: "pattern replication replicas=1 misses=1 clients=1 every=0ms\nat 1s input c0 write",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// When are writes unavailable? A failover leaves a gap, and so does a failed synchronous replica.
        "Writes per 500 ms": Bars, every ms(500) => {
            "acknowledged", Good, delivered Kind::Written;
            "rejected", Bad, delivered Kind::ReadOnly;
        }
        /// What does waiting for replicas cost? A round trip, or one hop for each database of a chain.
        "Latency of completed writes, in ms": Lines, every ms(500) => {
            "median", Quiet, quantile Metric::Latency, 500;
            "p99", Trying, quantile Metric::Latency, 990;
        }
    },
    links: &[(CLIENT, SERVER), (SERVER, SERVER), (MANAGER, SERVER), (CLIENT, MANAGER)],
    ..Info::EMPTY
};

common::entry!(Replication);

impl Pattern for Replication {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        figure: figure::Logs,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    /// The parameters and safeguards that have no effect with certain settings.
    const UNUSED: &'static [Unused] = &[
        Unused::unless("mode", &["semi-sync"]).params(&["acks", "fallback"]),
        Unused::with("mode", &["async"]).safeguards(&["wait-for-replica"]),
        Unused::with_zero("every").params(&["reads"]),
    ];

    fn adjust(&mut self) -> Vec<String> {
        let Replication { mode, acks, replicas, .. } = *self;
        if mode != Mode::SemiSync {
            self.acks = 1;
            self.fallback = Duration::ZERO;
        } else if acks > replicas {
            self.acks = replicas;
            return vec![format!(
                "acks={acks} runs as acks={replicas}, because there are no more replicas"
            )];
        }
        Vec::new()
    }

    fn topology(&self) -> Vec<u16> {
        vec![1, self.replicas + 1, self.clients]
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        match parse_call(text) {
            Some(Call::Read(key)) if u16::from(key.0 - b'a') < self.clients => Ok(Input::Get(key)),
            Some(Call::Read(key)) => Err(format!(
                "No client writes “{key}” with clients={}: the first writes a, the second b",
                self.clients
            )),
            _ if text == "write" => Ok(Input::Write),
            _ => Err(Input::unknown(text)),
        }
    }

    /// State diagrams show each state or transition listed here only if its condition holds.
    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; SERVER in Serving {
            Degraded: self.fallback > Duration::ZERO && self.wait_for_replica;
        })
    }

    fn memory(&self, audit: &Audit, cluster: &Cluster) -> u64 {
        audit.memory(self, cluster)
    }
}

/// Nodes are numbered in the order of the topology: the manager, the servers, the clients.
impl Replication {
    fn servers(&self) -> impl Iterator<Item = NodeId> + use<> {
        (1..=self.replicas + 1).map(NodeId)
    }

    fn is_server(&self, id: NodeId) -> bool {
        self.servers().any(|server| server == id)
    }

    /// Whether each write needs every member, so that failed databases have to be left out of a configuration.
    fn needs_all(&self) -> bool {
        matches!(self.mode, Mode::Sync | Mode::Chain)
    }

    /// A client's write with a number.
    fn write(&self, client: NodeId, number: u32) -> Write {
        Write { client: (client.0 - self.replicas - 2) as u8, number }
    }

    /// The client that has made a write.
    fn writer(&self, write: Write) -> NodeId {
        NodeId(self.replicas + 2 + u16::from(write.client))
    }
}
