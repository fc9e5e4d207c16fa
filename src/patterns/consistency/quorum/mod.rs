//! Quorum replication, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Copy, Disk, Kind, Message, Node, Op, Timer, client, replica, versions};

use common::client::parse_call;
use kernel::action::{Action, LinkChange, LinkSettings};
use kernel::history::{Call, Key};
use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Quorum>;
type Cluster<'a> = pattern::declare::Cluster<'a, Quorum>;

params! {
    /// The parameters.
    pub struct Quorum {
        /// How many nodes the ring has.
        nodes: u16 = 5, "Nodes", in 1..=9;
        /// How many nodes store each key: `N`.
        replicas: u16 = 3, "Replicas per key", in 1..=5;
        /// How many replicas must respond to a read: `R`. Reads see all acknowledged writes only if
        /// `R` + `W` > `N`.
        read_quorum: u16 = 2, "Read quorum", in 1..=5;
        /// How many replicas must store a write before it is acknowledged: `W`.
        write_quorum: u16 = 2, "Write quorum", in 1..=5;
        /// Whether only replicas of the key count for a quorum, or other nodes can stand in for them.
        quorums: Quorums = Quorums::Strict, "Quorums";
        /// How many clients read and write.
        clients: u16 = 2, "Clients", in 1..=4;
        /// How long a coordinator waits for replicas before it asks other nodes, or gives up.
        answer_timeout: Duration = ms(100), "Replica timeout", in ms(1)..=secs(60);
        /// How often a node tries to hand off its hints.
        hand_off_every: Duration = ms(500), "Handoff interval", in ms(10)..=secs(60);
        /// How often each client reads or writes by itself; 0ms turns this off.
        request_every: Duration = ms(400), "Request interval", in Duration::ZERO..=secs(60);
        /// How long a client waits for its coordinator before it asks another node.
        request_timeout: Duration = ms(300), "Request timeout", in ms(5)..=secs(60);
        /// Whether a read repairs stale replicas in the background, or blocks until `W` replicas have its result.
        read_repair: ReadRepair = ReadRepair::Background, "Read repair";
        /// How often each node compares its Merkle tree with that of another replica; 0ms turns this off.
        repair_every: Duration = Duration::ZERO, "Anti-entropy interval", in Duration::ZERO..=secs(864_000);
        /// How long a replica keeps the tombstone of a deleted value; 0ms keeps it forever.
        gc_grace: Duration = Duration::ZERO, "Tombstone grace period", in Duration::ZERO..=secs(864_000);
        /// With mixed, each client reads and writes in turn. With probe, the first one only writes, and the others
        /// read at random times, ten times as often, to measure staleness.
        workload: Mix = Mix::Mixed, "Workload";
    }
    safeguards {
        /// The quorums shrink until `R` + `W` is not more than `N`. A read may then hear only from replicas
        /// that lack the last write.
        overlap = "overlap", "Overlapping quorums", breaks "reads-see-writes";
        /// With last write wins, one of two concurrent writes is lost, although it was
        /// acknowledged.
        vectors = "version-vectors", "Version vectors", breaks "keeps-siblings";
        /// A replica that missed a write stays stale until someone reads the key.
        hands_off = "hinted-handoff", "Hinted handoff", breaks "reaches-replicas";
        /// Tombstones are dropped on schedule, even during an outage. A replica that has missed a delete then
        /// brings the value back.
        outlasts_outages = "grace-period", "Grace period outlasts every outage", breaks "stays-deleted";
    }
}

choices! {
    /// Which nodes count for a quorum.
    pub enum Quorums {
        /// Only replicas of the key.
        Strict = "strict";
        /// The next nodes of the ring, too, if replicas do not respond.
        Sloppy = "sloppy";
    }
}

choices! {
    /// When a coordinator repairs the stale replicas that a read has found.
    pub enum ReadRepair {
        /// After it has responded.
        Background = "background";
        /// Before it responds.
        Blocking = "blocking";
    }
}

choices! {
    /// What clients do by themselves.
    pub enum Mix {
        /// Each reads and writes in turn.
        Mixed = "mixed";
        /// The first writes, and the others read at random times.
        Probe = "probe";
    }
}

metrics! {
    enum Metric {
        /// Reads that returned all versions that any replica had.
        Newest = "newest reads";
        /// Reads after which another replica sent a newer version.
        Old = "old reads";
        Latency = "time of a request", "ms";
    }
}

roles! {
    NODE = Role { diagram: replica::State::DIAGRAM, ..Role::NODE };
    CLIENT = Role { diagram: client::State::DIAGRAM, ..Role::CLIENT };
}

inputs! {
    pub enum Input {
        /// Writes a value, which replaces what this client has read or written before.
        Put(Key, u32) = "put x=1", for CLIENT;
        /// Reads the current values of a key.
        Get(Key) = "get x", for CLIENT;
        /// Deletes the values of a key that this client has read or written before.
        Delete(Key) = "delete x", for CLIENT;
    }
}

const INFO: Info = Info {
    id: "quorum",
    name: "Quorum replication",
    family: "Consistency and replication",
    summary: "Leaderless replication: read and write quorums overlap, so a read finds the last acknowledged write.",
    question: "Why can a read miss the last write?",
    terms: "Dynamo, Cassandra, Riak, leaderless, stale read, siblings, read repair, hinted handoff, sloppy quorum, eventual consistency, R + W > N, version vector, last write wins, tunable consistency, ScyllaDB, read returns old data, tombstone, gc_grace_seconds, deleted data comes back, data resurrection, zombie, Merkle tree, anti-entropy, PBS, probabilistically bounded staleness, monotonic reads",
    doc: pattern::doc!("doc.md"),
    trial: "pattern quorum clients=3 request_every=60ms",
    trials: &[
        // The next read would repair the replica.
        ("hinted-handoff", "pattern quorum request_every=0ms\nat 1s input c0 put x=1"),
        (
            "grace-period",
            "\
pattern quorum request_every=0ms repair_every=300ms gc_grace=800ms
at 0.2s input c0 put x=1
at 1s input c0 delete x
at 1.5s input c1 put y=2
at 2s input c1 delete y
at 3s input c1 get x",
        ),
    ],
    workload: "request_every=0ms",
    miniature: "\
pattern quorum nodes=2 replicas=2 clients=1 request_every=0ms
at 1s input c0 put x=1
at 1s input c0 get x",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::History,
    charts: charts! {
        /// How many reads miss a write? The coordinator learns it when the slower replicas respond.
        "Reads per 500 ms": Bars, every ms(500) => {
            "fresh", Good, count Metric::Newest;
            "stale", Bad, count Metric::Old;
        }
        /// How long do clients wait? As long as the slowest member of the quorum takes.
        "Latency of completed requests, in ms": Lines, every ms(500) => {
            "median", Quiet, quantile Metric::Latency, 500;
            "p99", Trying, quantile Metric::Latency, 990;
        }
    },
    ..Info::EMPTY
};

common::entry!(Quorum);

impl Pattern for Quorum {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
        input: Input,
        figure: figure::Overlap,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    /// The parameters and safeguards that have no effect with certain settings.
    const UNUSED: &'static [Unused] =
        &[Unused::with_zero("gc_grace").safeguards(&["grace-period"])];

    /// Without the safeguard `overlap`, shrinks the quorums until `R + W = N`, and reports each change.
    fn adjust(&mut self) -> Vec<String> {
        let Quorum { replicas, read_quorum, write_quorum, .. } = *self;
        if self.overlap || read_quorum + write_quorum <= replicas || self.validate().is_err() {
            return Vec::new();
        }
        if replicas == 1 {
            return vec!["without overlap has no effect, because there is only one replica".into()];
        }
        self.write_quorum = write_quorum.min(replicas - 1);
        self.read_quorum = replicas - self.write_quorum;

        let reads = ("read_quorum", read_quorum, self.read_quorum);
        let writes = ("write_quorum", write_quorum, self.write_quorum);
        let changed = [reads, writes].into_iter().filter(|(_, written, run)| written != run);
        collect(changed.map(|(key, written, run)| {
            format!("{key}={written} runs as {key}={run}, so that the quorums need not overlap")
        }))
    }

    fn validate(&self) -> Result<(), String> {
        if self.read_repair == ReadRepair::Blocking && self.quorums == Quorums::Sloppy {
            return Err("read_repair=blocking needs quorums=strict".into());
        }
        let Quorum { nodes, replicas, read_quorum, write_quorum, .. } = self;
        if replicas > nodes {
            return Err(format!("replicas={replicas} is more than nodes={nodes}"));
        }
        for (name, quorum) in [("read_quorum", read_quorum), ("write_quorum", write_quorum)] {
            if quorum > replicas {
                return Err(format!("{name}={quorum} is more than replicas={replicas}"));
            }
        }
        Ok(())
    }

    /// A write that is still in flight when its tombstone is dropped cannot be told from a new one.
    fn excludes(&self, fault: &Action) -> Option<String> {
        let gc_grace = self.gc_grace;
        let delay = match *fault {
            _ if gc_grace == Duration::ZERO => return None,
            Action::Fire(_, "next compaction") => {
                return Some("an early compaction shortens the grace period".into());
            }
            Action::Delay(_, delay) | Action::Swizzle(_, delay) => delay,
            Action::Shape(_, LinkChange { latency: Some(latency), .. }) => {
                Network::from(LinkSettings { latency, ..LinkSettings::default() }).delay()
            }
            _ => return None,
        };
        (delay * 2 > gc_grace)
            .then(|| format!("a message may be delayed for more than half of gc_grace={gc_grace}"))
    }

    /// State diagrams show each state or transition listed here only if its condition holds.
    fn allows(&self, role: u8, edge: &Edge) -> bool {
        let purges = self.gc_grace > Duration::ZERO;
        // The writes of a single client are never concurrent.
        only_if!(role, edge; NODE in replica::State {
            Siblings: self.vectors && self.clients > 1;
            Agreed -> Empty: purges;
            Siblings -> Empty: purges;
        })
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.nodes, self.clients]
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        if let Some(&[letter @ b'a'..=b'z']) = text.strip_prefix("delete ").map(str::as_bytes) {
            return Ok(Input::Delete(Key(letter)));
        }
        match parse_call(text) {
            Some(Call::Write(key, value)) => Ok(Input::Put(key, value)),
            Some(Call::Read(key)) => Ok(Input::Get(key)),
            _ => Err(Input::unknown(text)),
        }
    }
}
