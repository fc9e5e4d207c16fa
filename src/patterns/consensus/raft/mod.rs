//! Raft, as the page and the command line know it. The algorithm is in `protocol/`: start with its `mod.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
pub mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::extensions::{reads, snapshot, tuning};
pub use protocol::{Disk, Node, Timer};
pub use protocol::{client, leader, log, machine, message, proposal, quorum, server};

use common::client::{numbered, parse_call};
use common::disk::parse_stall;
use common::quorum::NodeSet;
use kernel::action::Action;
use kernel::digest::Digest;
use kernel::history::{Call, Key};
use message::{Kind, Message};
use pattern::HasKind;
use pattern::fault_model::drift_above;
use pattern::macros::unknown_input;
use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Raft>;
type Cluster<'a> = pattern::declare::Cluster<'a, Raft>;

/// The most servers there can be.
pub const MAX_SERVERS: usize = 9;

params! {
    /// Raft's parameters. What is added to the paper's Raft is off unless asked for.
    pub struct Raft {
        /// How many servers share the log; a majority of them has to be up.
        nodes: u16 = 5, "Servers", in 3..=MAX_SERVERS as u64;
        /// How many clients send commands.
        clients: u16 = 1, "Clients", in 0..=4;
        /// How long a server waits to hear from a leader before it starts an election; picked at random
        /// from this range each time.
        election_timeout: (Duration, Duration) = (ms(150), ms(300)), "Election timeout",
            in ms(5)..=secs(60);
        /// How often the leader sends heartbeats, and resends entries that followers lack.
        heartbeat: Duration = ms(50), "Heartbeat", in ms(1)..=secs(60);
        /// How often each client issues a command of its own; with 0ms, only those that it is given.
        request_every: Duration = ms(400), "Command interval", in Duration::ZERO..=secs(60);
        /// How long a client waits for a response before it tries another server.
        request_timeout: Duration = ms(250), "Request timeout", in ms(5)..=secs(60);
        /// Whether a server checks that it could win before it starts an election. One that was cut off
        /// then rejoins without a higher term.
        pre_vote: Switch = Switch::Off, "PreVote";
        /// Whether a leader steps down when it has not heard from a majority for an election timeout, and
        /// servers that hear from a leader ignore candidates.
        check_quorum: Switch = Switch::Off, "CheckQuorum";
        /// After how many entries a server takes a snapshot of its state and drops them; with 0,
        /// never.
        snapshot_every: u16 = 0, "Entries per snapshot", in 0..=50_000;
        /// Whether followers tune their election timeouts to the round trips and the losses that they
        /// measure (Dynatune).
        dynatune: Switch = Switch::Off, "Tuned timeouts";
        /// How many failures weighted quorums must tolerate, at most a minority; faster servers then weigh
        /// more (Cabinet). With 0, majorities decide.
        cabinet: u16 = 0, "Weighted quorums", in 0..=4;
        /// How many of the servers are members at the start; the others can be added later. With
        /// 0, all are.
        voters: u16 = 0, "Initial voters", in 0..=MAX_SERVERS as u64;
        /// How reads are served: through the log, by ReadIndex (a majority confirms the leader first), or
        /// under a leader lease (a majority has promised to elect nobody else).
        reads: Reads = Reads::Log, "Reads";
        /// By how much clocks may run fast or slow with reads=lease. A clock that drifts by more can
        /// cause stale reads.
        max_drift: Ppm = percent(20), "Maximum clock drift";
        /// How long an fsync of the log takes. Until it returns, a crash loses the new entries; with 0ms,
        /// the disk is infinitely fast and has no faults.
        fsync: Duration = Duration::ZERO, "Duration of an fsync", in Duration::ZERO..=secs(10);
        /// How often the log is synced in the background, if acknowledgements do not wait for an fsync.
        sync_every: Duration = secs(120), "Background sync interval", in ms(10)..=secs(600);
    }
    // Switches that are on by default: the field, its key, its label, and the property that breaks without it.
    safeguards {
        /// With half of the servers as a quorum, both halves elect a leader: two quorums need not have
        /// a server in common.
        majority = "majority", "Majority quorums", breaks "election-safety";
        /// A server that forgets its term and its vote in a crash votes again in the same term, and two
        /// candidates win.
        durable_vote = "durable-vote", "Term and vote on disk", breaks "election-safety";
        /// A candidate that lacks committed entries wins, and overwrites them.
        up_to_date_check = "up-to-date-check", "Election restriction",
            breaks "leader-completeness";
        /// A follower that does not check the preceding entry keeps conflicting entries, and the logs never
        /// agree again.
        log_matching = "log-matching", "AppendEntries consistency check", breaks "log-matching";
        /// An entry of an earlier term counts as committed once a majority stores it, and is
        /// still overwritten (Figure 8).
        current_term_commit = "current-term-commit", "Commit only entries of the current term",
            breaks "leader-completeness";
        /// A server that was cut off rejoins with a higher term, and forces a healthy leader to step down.
        asks_first = "pre-vote", "PreVote before each election, with pre_vote=on",
            breaks "undisturbed";
        /// A deposed leader serves reads from its own state, and returns stale values.
        confirms_reads = "read-index", "Leadership check before reads",
            breaks "linearizable";
        /// On a slow clock the leader's lease outlasts the followers' promises, and a new leader is elected
        /// before it expires.
        drift_margin = "drift-margin", "Leases that allow for drift, with reads=lease",
            breaks "linearizable";
        /// Servers switch to the new configuration at different moments and elect two leaders, because
        /// majorities of the old and the new members need not overlap.
        joint_consensus = "joint-consensus", "Joint consensus",
            breaks "election-safety";
        /// Servers acknowledge entries that are only in their page caches, and a power failure loses
        /// committed entries.
        syncs_first = "fsync-before-ack", "fsync before the acknowledgement",
            breaks "leader-completeness";
    }
}

choices! {
    /// Whether something is added to the paper's Raft.
    pub enum Switch {
        Off = "off";
        On = "on";
    }
}

choices! {
    /// How reads are answered.
    pub enum Reads {
        /// Through the log, like writes.
        Log = "log";
        /// The leader asks a majority whether it still leads (dissertation 6.4).
        ReadIndex = "read-index";
        /// The leader relies on a majority's promise to elect nobody else (dissertation 6.4.1).
        Lease = "lease";
    }
}

roles! {
    SERVER = Role {
        name: "server",
        room: Room::row(4),
        diagram: server::State::DIAGRAM,
        ..Role::NODE
    };
    CLIENT = Role { diagram: client::State::DIAGRAM, ..Role::CLIENT };
}

inputs! {
    pub enum Input {
        /// Sets a key. A client retries until it gets a response; a server does not.
        Put(Key, u32) = "put x=1", for CLIENT, SERVER;
        /// Reads the value of a key.
        Get(Key) = "get x", for CLIENT, SERVER;
        /// Expires the election timeout now, so that the server starts an election.
        Timeout = "timeout", for SERVER;
        /// Transfers the leadership: the leader brings n2 up to date and tells it to start an election.
        Transfer(NodeId) = "transfer n2", for SERVER;
        /// Makes these the members: the leader brings the new ones up to date, then old and new decide
        /// together, then the new alone.
        Reconfigure(NodeSet) = "reconfigure n0 n1 n2", for SERVER;
        /// Stalls the disk: no fsync returns for this long. Needs fsync above 0ms.
        Stall(Duration) = "stall 500ms", for SERVER;
        /// Flips a bit in the oldest entry on disk, so that the next restart truncates the log there. Needs
        /// fsync above 0ms.
        Flip = "flip", for SERVER;
    }
}

const INFO: Info = Info {
    id: "raft",
    name: "Raft",
    family: "Consensus",
    summary: "Servers elect one leader per term and replicate its log. An entry is committed once \
              the leader that created it has stored it on a majority.",
    question: "Can a committed write get lost?",
    terms: "consensus, Paxos, etcd, Consul, Kafka, KRaft, replicated log, quorum, leader election, stale \
            read, linearizable, split brain, failover, PreVote, CheckQuorum, ReadIndex, leader lease, joint \
            consensus, membership change, snapshot, log compaction, leader flapping, lost write",
    doc: pattern::doc!("doc.md"),
    trial: "pattern raft clients=2 request_every=100ms",
    // These safeguards only have an effect with another parameter or an input, so searches need other scenarios.
    trials: &[
        ("pre-vote", "pattern raft clients=2 request_every=100ms pre_vote=on"),
        ("read-index", "pattern raft nodes=3 clients=2 request_every=100ms"),
        (
            "joint-consensus",
            "\
pattern raft clients=0 voters=3
at 50ms input n2 timeout
at 190ms cut n2>n0 n2>n1
at 200ms input n2 reconfigure n0 n1 n2 n3 n4
at 250ms crash n2
at 400ms restart n2
at 2s heal",
        ),
        // The workload is off: a client that writes to the deposed leader waits forever, and never reads.
        (
            "drift-margin",
            "\
pattern raft nodes=3 election_timeout=2..60s request_every=0ms reads=lease
at 50ms input n0 timeout
at 100ms clock n0 drift=-200000ppm
at 300ms input c0 put x=1
at 1s partition n0 c0 | n1 n2
at 3.05s input n1 timeout
at 3.2s input n1 put x=2
at 3.3s input c0 get x",
        ),
        ("fsync-before-ack", "pattern raft nodes=3 clients=2 request_every=100ms fsync=20ms"),
    ],
    workload: "request_every=0ms",
    miniature: "\
pattern raft nodes=3 clients=0
at 1s input n0 put x=1
at 1s input n1 put x=2
at 1s input n1 put x=3",
    roles: ROLES,
    leading: &[(SERVER, server::State::Leader as u8)],
    messages: Kind::ALL,
    timers: Timer::ALL,
    ..Info::EMPTY
};

common::entry!(Raft);

impl Pattern for Raft {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
        input: Input,
        figure: figure::AlignedLogs,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    const UNUSED: &'static [Unused] = &[
        Unused::unless("reads", &["lease"]).params(&["max_drift"]).safeguards(&["drift-margin"]),
        Unused::with("pre_vote", &["off"]).safeguards(&["pre-vote"]),
        Unused::ALWAYS.while_on("fsync-before-ack").params(&["sync_every"]),
        Unused::with_zero("clients").params(&["request_every"]),
    ];

    fn adjust(&mut self) -> Vec<String> {
        let Raft { nodes, voters, cabinet, .. } = *self;
        self.voters = voters.min(nodes);
        self.cabinet = self.failure_threshold(nodes);

        let mut remarks = Vec::new();
        if voters > nodes {
            remarks.push(format!(
                "voters={voters} runs as voters={nodes}, because there are only {nodes} servers"
            ));
        }
        let members = self.first_config().members.len();
        let tolerated = self.failure_threshold(members);
        if cabinet > tolerated {
            remarks.push(format!(
                "cabinet={cabinet} runs as cabinet={tolerated} while the number of members is {members}, \
                 because only a minority may fail"
            ));
        }
        remarks
    }

    fn validate(&self) -> Result<(), String> {
        if self.reads == Reads::Lease && self.tunes() {
            let reason = "A lease needs fixed election timeouts, so reads=lease cannot be combined with dynatune=on";
            return Err(reason.into());
        }
        Ok(())
    }

    fn excludes(&self, fault: &Action) -> Option<String> {
        let promise = Timer::ALL[usize::from(Timer::Silence.kind())].name;
        match fault {
            Action::Input(_, text) if text == "flip" => Some(
                "Raft assumes that a disk keeps what it has synced, and a bit has flipped".into(),
            ),
            // Only leases depend on clocks, so only they put a fault of a clock or timer outside the fault model.
            _ if self.reads != Reads::Lease => None,
            Action::Fire(_, timer) if *timer == promise => {
                Some(format!("a lease relies on the {promise}, which has expired early"))
            }
            _ => drift_above("max_drift", self.max_drift, fault),
        }
    }

    fn undo(&self, _: NodeId, input: &Input) -> Option<String> {
        let first = self.first_config().members;
        let changes = matches!(input, Input::Reconfigure(members) if *members != first);
        changes.then(|| format!("reconfigure {}", self.names(first.iter())))
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.nodes, self.clients]
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        let disk_fault = match text {
            "flip" => Some(Ok(Input::Flip)),
            _ => parse_stall(text).map(|length| length.map(Input::Stall)),
        };
        if let Some(fault) = disk_fault {
            if self.fsync == Duration::ZERO {
                return Err(format!("“{text}” needs a simulated disk: set fsync above 0ms"));
            }
            return fault;
        }

        let name = |server| self.name(NodeId(server));
        let server = |word: &str| numbered("server", word, self.nodes, &name).map(NodeId);
        match (parse_call(text), text.split_once(' ')) {
            (Some(Call::Write(key, value)), _) => Ok(Input::Put(key, value)),
            (Some(Call::Read(key)), _) => Ok(Input::Get(key)),
            (_, None) if text == "timeout" => Ok(Input::Timeout),
            (_, Some(("transfer", to))) => server(to).map(Input::Transfer),
            (_, Some(("reconfigure", names))) => {
                names.split(' ').map(server).collect::<Result<_, _>>().map(Input::Reconfigure)
            }
            // The two faults of disks, which come last, are not suggested: the default parameters refuse them.
            _ => Err(unknown_input(text, &Input::ALL[..Input::ALL.len() - 2])),
        }
    }

    fn input_kind(&self, _: NodeId, input: &Input) -> InputKind {
        match input {
            Input::Stall(length) => InputKind::lasting_fault("stalled").ending_after(*length),
            Input::Flip => InputKind::MOMENTARY_FAULT,
            _ => InputKind::REQUEST,
        }
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; SERVER in server::State {
            PreCandidate: self.uses_pre_vote();
            Follower -> Leader: self.nodes == 1 || self.voters == 1;
        })
    }

    fn fingerprint(&self, node: &Node, disk: &Disk) -> Option<Digest> {
        Some(properties::fingerprint(node, disk))
    }
}
