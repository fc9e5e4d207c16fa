//! Session guarantees, as the page and the command line know them. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
pub mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Node, Request, Timer, client, log, memory, message, primary, replica};

use common::client::{numbered, parse_call};
use kernel::history::Call;
use message::{Kind, Message};
use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, SessionGuarantees>;
type Cluster<'a> = pattern::declare::Cluster<'a, SessionGuarantees>;

choices! {
    /// How a session gets its guarantees.
    pub enum Mechanism {
        /// The session sends a token: the log position that a server must have reached to serve a read.
        Token = "token";
        /// The client stores what it has written and read, and adds it to the servers' responses.
        Cache = "cache";
        /// The session uses the same replica for all reads and writes.
        Sticky = "sticky";
    }
}

params! {
    /// The parameters.
    pub struct SessionGuarantees {
        /// What a session remembers: a token with the log position that servers must have reached,
        /// a cache of what it has written and read, or the one replica that it always uses.
        mechanism: Mechanism = Mechanism::Token, "Mechanism";
        /// How many replicas serve reads.
        replicas: u16 = 2, "Replicas", in 1..=5;
        /// How many clients there are, each with one session.
        clients: u16 = 2, "Clients", in 1..=4;
        /// How long a replica takes to replay what it has received; a new random value each time.
        lag: (Duration, Duration) = (ms(50), ms(200)), "Replication lag", in Duration::ZERO..=secs(60);
        /// How often each client reads or writes by itself; with 0ms, only on request.
        request_every: Duration = ms(300), "Request interval", in Duration::ZERO..=secs(60);
        /// How long a client waits for a server before it asks the next one.
        request_timeout: Duration = ms(150), "Request timeout", in ms(5)..=secs(60);
        /// How long a client looks for a server that has caught up before it gives up a read.
        patience: Duration = secs(1), "Read deadline", in ms(5)..=secs(60);
        /// How long the primary waits for acknowledgements before it sends entries again.
        resend: Duration = ms(200), "Retransmission timeout", in ms(5)..=secs(60);
        /// How long a cached list replaces the servers' responses, if it is not merged with them; 0ms means forever.
        cache_ttl: Duration = Duration::ZERO, "Cache TTL", in Duration::ZERO..=secs(3_600);
    }
    safeguards {
        /// Reads go to any replica, whatever the session has written or seen: users do not see their own edits after a
        /// refresh.
        sessions = "mechanism", "Sessions", breaks "read-your-writes";
        /// A session that only remembers its writes finds those again, but the writes of others
        /// appear and disappear.
        read_set = "read-set", "Sessions remember reads", breaks "monotonic-reads";
        /// A replica that replays entries in the order of arrival shows a reply without its question, and reports a higher log position than it has reached.
        ordered_replay = "ordered-replay", "Replay in log order",
            breaks "consistent-prefix";
        /// What a session has in its cache replaces the servers' responses, and hides what others have
        /// written since.
        merged_cache = "merged-cache", "Cache merged with responses", breaks "nothing-hidden";
        /// The replica of a sticky session keeps its writes in memory, and loses them when it crashes.
        stored_writes = "stored-writes", "Writes of sticky sessions are stored",
            breaks "read-your-writes";
    }
}

metrics! {
    enum Metric {
        /// How many entries the replicas lack in total.
        Behind = "entries behind";
        ReadLatency = "read latency", "ms";
        ByReplica = "reads answered by replicas";
        ByPrimary = "reads answered by the primary";
        TurnedAway = "reads not answered";
    }
}

roles! {
    PRIMARY = Role {
        name: "primary",
        prefix: "p",
        outline: Outline::Hexagon,
        tier: 2,
        room: Room::row(4),
        diagram: primary::State::DIAGRAM,
        ..Role::NODE
    };
    REPLICA = Role {
        name: "replica",
        prefix: "r",
        tier: 1,
        room: Room::row(4),
        diagram: replica::State::DIAGRAM,
        ..Role::NODE
    };
    CLIENT = Role { diagram: client::State::DIAGRAM, ..Role::CLIENT };
}

/// There is one primary, the first node.
const THE_PRIMARY: NodeId = NodeId(0);

inputs! {
    pub enum Input {
        /// Appends a value to a list: a comment to a thread, or a new revision to a profile.
        Append(Request) = "append 1 to t", for CLIENT;
        /// Reads a list from any server that the session may use.
        Get(Request) = "get t", for CLIENT;
        /// Lets a primary that has lost its disk take over the log of a replica.
        TakeOver(NodeId) = "take over from r0", for PRIMARY;
    }
}

const INFO: Info = Info {
    id: "session",
    name: "Session guarantees",
    family: "Consistency and replication",
    summary: "Replicas lag behind their primary, yet users never see their own edits or the latest messages disappear.",
    question: "Can users miss their own edits?",
    terms: "read your writes, monotonic reads, stale read, replication lag, eventual consistency, sticky \
            session, read replica, read-after-write, edit disappears after refresh, single-leader \
            replication, primary replica, postgres replica, MySQL, MongoDB, LSN",
    doc: pattern::doc!("doc.md"),
    trial: "pattern session clients=3 request_every=60ms",
    trials: &[
        ("merged-cache", "pattern session mechanism=cache clients=3 request_every=60ms"),
        ("stored-writes", "pattern session mechanism=sticky clients=3 request_every=60ms"),
    ],
    workload: "request_every=0ms",
    miniature: "\
pattern session replicas=1 clients=1 request_every=0ms
at 1s input c0 append 1 to t
at 1s input c0 append 2 to t",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::History,
    charts: charts! {
        /// How many entries the replicas lack in total, as far as the primary knows.
        "Entries that replicas have yet to replay": Lines, every ms(100) => {
            "behind", Trying, level Metric::Behind;
        }
        /// Whether replicas serve the reads, or they fall back to the primary or fail.
        "Reads per 500 ms, by server": Bars, every ms(500) => {
            "replica", Good, count Metric::ByReplica;
            "primary", Leading, count Metric::ByPrimary;
            "nobody", Bad, count Metric::TurnedAway;
        }
        /// How long clients wait for a server that has caught up, including the reads that they give up.
        "Latency of completed reads, in ms": Lines, every ms(500) => {
            "median", Quiet, quantile Metric::ReadLatency, 500;
            "p99", Trying, quantile Metric::ReadLatency, 990;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(CLIENT, REPLICA), (CLIENT, PRIMARY), (REPLICA, PRIMARY)],
    ..Info::EMPTY
};

common::entry!(SessionGuarantees);

impl Pattern for SessionGuarantees {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
        input: Input,
        figure: figure::Sessions,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    /// The parameters and safeguards that have no effect with certain settings.
    const UNUSED: &'static [Unused] = &[
        Unused::unless("mechanism", &["cache"])
            .params(&["cache_ttl"])
            .safeguards(&["merged-cache"]),
        Unused::ALWAYS.while_on("merged-cache").params(&["cache_ttl"]),
        Unused::unless("mechanism", &["sticky"]).safeguards(&["stored-writes"]),
    ];

    fn topology(&self) -> Vec<u16> {
        vec![1, self.replicas, self.clients]
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        if let Some(word) = text.strip_prefix("take over from ") {
            let name = |index| self.name(self.replica(index));
            let index = numbered("replica", word, self.replicas, &name)?;
            return Ok(Input::TakeOver(self.replica(index)));
        }
        match parse_call(text) {
            Some(Call::Append(key, value)) => Ok(Input::Append(Request::Append(key, value))),
            Some(Call::Read(key)) => Ok(Input::Get(Request::Get(key))),
            _ => Err(Input::unknown(text)),
        }
    }

    /// State diagrams show each state or transition listed here only if its condition holds.
    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; CLIENT in client::State {
            HeldBack: self.mechanism() == Some(Mechanism::Token);
        })
    }
}

impl SessionGuarantees {
    /// The mechanism of the sessions; `None` if they have no guarantees.
    fn mechanism(&self) -> Option<Mechanism> {
        self.sessions.then_some(self.mechanism)
    }

    /// The replica with this index.
    fn replica(&self, index: u16) -> NodeId {
        NodeId(1 + index)
    }

    fn replica_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (1..=self.replicas).map(NodeId)
    }
}
