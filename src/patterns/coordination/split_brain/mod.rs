//! Split brain: a cluster that is cut in two, and what a quorum is for.
//!
//! After D. K. Gifford, *Weighted Voting for Replicated Data* (SOSP 1979), and S. B. Davidson, H.
//! Garcia-Molina and D. Skeen, *Consistency in Partitioned Networks* (ACM Computing Surveys 1985).
//!
//! Every node tells every other that it runs, once a beat. The first of those that a node hears from
//! is the **primary**, and a node that hears from no node before it becomes the primary. The primary
//! writes one register under ever higher version numbers: it asks all others to store a version,
//! and a node stores each version once, whoever was first with it. A write is committed when a
//! **quorum** has stored it. Any two majorities share a node, so that no version is committed with
//! two values, however wrong nodes are about who is primary.
//!
//! Without the quorum a primary is content with those that it can hear from. Then both parts of a
//! cluster that is cut in two have a primary, and both commit.
//!
//! This pattern is small on purpose: it has one lesson. Raft shows how a real system avoids the problem.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;

use common::quorum::{NodeSet, first, majority, testify_majority};
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::ledger::{self, Class, Outcome};
use pattern::prelude::*;
pub use properties::Audit;
use properties::PROPERTIES;

params! {
    /// The parameters.
    pub struct SplitBrain {
        /// How many nodes hold the register.
        nodes: u16 = 5, "Nodes", in 2..=9;
        /// How often each node sends a heartbeat to all others.
        beat: Duration = ms(100), "Heartbeat", in ms(10)..=secs(10);
        /// How long a silent node still counts as reachable.
        timeout: Duration = ms(350), "Timeout", in ms(20)..=secs(60);
        /// How often a primary writes something of its own; with 0ms, only when it is asked.
        every: Duration = ms(400), "Write interval", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// Both sides of a partition keep committing, even one that lacks a majority.
        quorum = "quorum", "Quorum", breaks "one-side";
        /// A primary that ignores which version a vote is for counts stale votes, and wrongly believes it
        /// has a majority.
        own_votes = "votes-by-version", "Votes counted by version", breaks "one-side";
    }
}

messages! {
    /// What goes from node to node.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// A node's heartbeat, with the latest write that it knows is committed.
        Beat(Write) = "Beat", Dot, Quiet;
        /// A primary asks another node to store a version of the register.
        Store(Write) = "Store", Dart, Leading;
        /// The node has stored the version, and will store no other value under it.
        Stored(Write) = "Stored", Ring, Good;
        /// The node has stored this version, or a later one, from another primary.
        Refused(Write) = "Refused", BarredRing, Bad;
    }
}

timers! {
    pub enum Timer {
        /// The others have to hear that it runs.
        Beat = "beat";
        /// A primary has something to write.
        Write = "next write", ring;
    }
}

states! {
    /// The role that a node believes to have.
    enum State {
        /// Another node writes.
        Standby: Quiet at (20, 70);
        /// It writes.
        Primary: Leading at (80, 70);
        /// It reaches too few nodes for a write.
        Stalled: Bad at (50, 15);
    }
    moves {
        Standby -> Primary: "lowest reachable";
        Primary -> Standby: "hears a lower node";
        Standby -> Stalled: "no quorum";
        Stalled -> Standby: "quorum";
        Primary -> Stalled: "no quorum";
        Stalled -> Primary: "quorum, and lowest";
    }
}

metrics! {
    enum Metric {
        Primaries = "primary";
        Committed = "committed version";
    }
}

roles! { NODE = Role { diagram: State::DIAGRAM, ..Role::NODE }; }

inputs! {
    pub enum Input {
        /// Makes the node write now, if it believes it is the primary.
        Write = "write", for NODE;
    }
}

const INFO: Info = Info {
    id: "split-brain",
    name: "Split brain",
    family: "Leader election and coordination",
    summary: "The network is cut in two: with a quorum, one side continues; without it, both do, and their data diverges.",
    question: "Can both halves accept writes?",
    terms: "quorum, network partition, CAP theorem, two primaries, failover, diverging data, stale read, \
            lost writes, two masters, postgres failover, Patroni, MySQL failover, Elasticsearch, witness",
    doc: pattern::doc!("doc.md"),
    trial: "pattern split-brain every=150ms",
    // One late vote is a majority of three.
    trials: &[("votes-by-version", "pattern split-brain nodes=3 every=150ms")],
    workload: "every=0ms",
    miniature: "pattern split-brain nodes=3 every=0ms\nat 1s input n0 write\nat 1s input n1 write",
    roles: ROLES,
    leading: &[(NODE, State::Primary as u8)],
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// Is there exactly one primary? Two are a split brain, harmful or not.
        "Nodes that believe they are the primary": Lines, every ms(100) => {
            "primaries", Leading, level Metric::Primaries;
        }
    },
    ..Info::EMPTY
};

/// A version of the register and its value. All values differ, and each shows which node wrote it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Write {
    /// The version, from 1; 0 is before all writes.
    version: u32,
    value: u32,
}

/// `v3=21`.
impl std::fmt::Display for Write {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.version {
            0 => f.write_str("nothing"),
            version => write!(f, "v{version}={}", self.value),
        }
    }
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The latest version that the node has stored.
    stored: Write,
    /// The latest version that it knows to be committed.
    committed: Write,
    /// How many values it has written itself.
    written: u32,
}

/// A running node.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    state: State,
    /// How many nodes it can reach, itself among them.
    reachable: u16,
    /// When it has heard from each node last, by its own clock.
    last_heard: Vec<Option<Time>>,
    /// The write that it wants to commit, and who has stored it.
    pending: Option<(Write, NodeSet)>,
}

common::entry!(SplitBrain);

impl Pattern for SplitBrain {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<SplitBrain>] = SplitBrain::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<SplitBrain>] = SplitBrain::SAFEGUARDS;
    const PROPERTIES: &'static [Property<SplitBrain>] = PROPERTIES;
    const SCOPES: &'static [Scope<SplitBrain>] = SplitBrain::SCOPES;
    const INPUTS: &'static [InputSpec] = Input::ALL;
    const FIGURE: Option<Illustration<SplitBrain>> = Illustration::by::<figure::Versions>();

    type Node = Node;
    type Disk = Disk;
    type Msg = Message;
    type Timer = Timer;
    type Input = Input;
    type Audit = Audit;

    fn topology(&self) -> Vec<u16> {
        vec![self.nodes]
    }

    /// A node that starts assumes that the others are running, so that not all are primary at
    /// first.
    fn boot(&self, _: &mut Disk, cx: &mut Cx<SplitBrain>) -> Node {
        let last_heard = vec![Some(cx.monotonic()); self.nodes.into()];
        cx.set_staggered(Timer::Beat, self.beat);
        cx.set_every(Timer::Write, self.every);
        Node { state: State::Standby, reachable: self.nodes, last_heard, pending: None }
    }

    fn on_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Message,
        cx: &mut Cx<SplitBrain>,
    ) {
        node.last_heard[from.index()] = Some(cx.monotonic());
        match message {
            Message::Beat(committed) => {
                if committed > disk.committed {
                    disk.committed = committed;
                    cx.measure(Metric::Committed, committed.version);
                }
                disk.stored = disk.stored.max(disk.committed);
            }
            Message::Store(write) => {
                let free = write.version > disk.stored.version || write == disk.stored;
                if free {
                    disk.stored = write;
                }
                let stored = disk.stored;
                cx.send(from, if free { Message::Stored(write) } else { Message::Refused(stored) });
            }
            Message::Stored(write) => {
                // Otherwise the answer is for an earlier write.
                if let Some((pending, stored)) = &mut node.pending
                    && (*pending == write || !self.own_votes)
                {
                    stored.insert(from);
                    self.commit(node, disk, cx);
                }
            }
            Message::Refused(other) => {
                let beaten = |(pending, _): &mut (Write, _)| pending.version <= other.version;
                if let Some((write, _)) = node.pending.take_if(beaten) {
                    ledger::close(cx, write.value, Outcome::Failed);
                    cx.note(format_args!("gives up: another primary has written {other}"));
                }
                disk.stored.version = disk.stored.version.max(other.version);
            }
        }
    }

    fn on_timer(&self, node: &mut Node, disk: &mut Disk, timer: Timer, cx: &mut Cx<SplitBrain>) {
        match timer {
            Timer::Beat => self.send_heartbeat(node, disk, cx),
            Timer::Write => {
                cx.set_every(Timer::Write, self.every);
                if self.write(node, disk, cx) {
                    cx.workload("write");
                }
            }
        }
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        Input::parse(text)
    }

    fn on_input(&self, node: &mut Node, disk: &mut Disk, input: &Input, cx: &mut Cx<SplitBrain>) {
        match input {
            Input::Write => {
                self.write(node, disk, cx);
            }
        }
    }

    fn state(&self, node: &Node) -> u8 {
        node.state as u8
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; NODE in State {
            Stalled: self.quorum;
        })
    }

    fn observe(&self, audit: &mut Audit, cluster: &Cluster<SplitBrain>, id: NodeId) {
        audit.observe(cluster, id);
    }

    fn testify(&self, evidence: &Evidence<SplitBrain>, testimony: &mut Testimony) {
        let cluster = evidence.cluster;
        if !self.quorum || !self.own_votes {
            return;
        }
        testify_majority(cluster, first(self.nodes), testimony);

        // Each committed write has its own version. That can prove a loss, but cannot rule one out.
        let latest = cluster.ids().map(|id| cluster.disk(id).stored.version).max().unwrap_or(0);
        if ledger::of(testimony).outcomes().succeeded > latest.into() {
            testimony.count("write", Rule::LostIncrements(latest), &[]);
        }
    }

    fn view(&self, node: &Node, disk: &Disk) -> NodeView {
        let mut view = self.view_disk(disk);
        let reachable = node.reachable;
        common::fact!(view, "sees {reachable}/{}", self.nodes);
        view.field("reaches", format_args!("{reachable} of {}, including itself", self.nodes));
        if let Some((write, stored)) = node.pending {
            view.field("writes", format_args!("{write}, stored by {}", stored.len()));
        }
        view
    }

    fn view_disk(&self, disk: &Disk) -> NodeView {
        let Disk { committed, stored, .. } = *disk;
        let mut view = NodeView::default();
        if committed.version > 0 {
            let meaning = format_args!("knows {committed} to be committed");
            view.badge(format_args!("value {}", committed.value), meaning);
        }
        view.field("committed", committed);
        view.field("stored", stored);
        view
    }

    fn describe(&self, message: &Message) -> MessageView {
        let (Message::Beat(write)
        | Message::Store(write)
        | Message::Stored(write)
        | Message::Refused(write)) = message;
        MessageView::labelled(write)
    }
}

impl SplitBrain {
    /// The number of nodes that must store a write, if so many are reachable.
    fn write_quorum(&self, reachable: u16) -> u16 {
        if self.quorum { majority(self.nodes) } else { reachable }
    }

    /// Sends a heartbeat to the others, and finds out which of them are running.
    fn send_heartbeat(&self, node: &mut Node, disk: &mut Disk, cx: &mut Cx<SplitBrain>) {
        cx.set_timer(Timer::Beat, self.beat);
        // The node retries a write forever, but its user does not wait that long.
        ledger::time_out(cx, self.timeout + ledger::PATIENCE);
        let (me, now) = (cx.me(), cx.monotonic());
        let fresh = |at: &Option<Time>| at.is_some_and(|at| now.since(at) < self.timeout);
        for (id, last_heard) in cx.nodes(NODE).zip(&mut node.last_heard) {
            if id == me || !fresh(last_heard) {
                *last_heard = (id == me).then_some(now);
            }
        }
        node.reachable = node.last_heard.iter().flatten().count() as u16;
        let first = node.last_heard.iter().position(Option::is_some) == Some(me.index());
        let state = match (node.reachable < self.write_quorum(node.reachable), first) {
            (true, _) => State::Stalled,
            (false, true) => State::Primary,
            (false, false) => State::Standby,
        };
        if state != node.state {
            cx.measure(Metric::Primaries, u32::from(state == State::Primary));
            node.state = state;
        }
        broadcast(Message::Beat(disk.committed), cx);
        self.push(node, disk, cx);
    }

    /// Writes a value if the node is primary and has no write in progress; false otherwise.
    fn write(&self, node: &mut Node, disk: &mut Disk, cx: &mut Cx<SplitBrain>) -> bool {
        if node.state != State::Primary || node.pending.is_some() {
            return false;
        }
        disk.written += 1;
        let version = disk.stored.version.max(disk.committed.version) + 1;
        let value = 10 * disk.written + u32::from(cx.index());
        ledger::open(cx, value, Class::Write);
        disk.stored = Write { version, value };
        node.pending = Some((disk.stored, NodeSet::of(cx.me())));
        self.push(node, disk, cx);
        true
    }

    /// Sends what it writes to all that have not stored it, unless enough have.
    fn push(&self, node: &mut Node, disk: &mut Disk, cx: &mut Cx<SplitBrain>) {
        self.commit(node, disk, cx);
        if let Some((write, stored)) = node.pending {
            for id in cx.nodes(NODE).filter(|id| !stored.contains(*id)) {
                cx.send(id, Message::Store(write));
            }
        }
    }

    /// Commits if enough have stored the write; otherwise waits for the next answer.
    fn commit(&self, node: &mut Node, disk: &mut Disk, cx: &mut Cx<SplitBrain>) {
        let needed = self.write_quorum(node.reachable);
        if let Some((write, stored)) = node.pending.take_if(|(_, stored)| stored.len() >= needed) {
            cx.note(format_args!("commits {write} with {} nodes", stored.len()));
            disk.committed = write;
            ledger::close(cx, write.value, Outcome::Succeeded);
            cx.measure(Metric::Committed, write.version);
            broadcast(Message::Beat(disk.committed), cx);
        }
    }
}

/// Sends a message to all other nodes.
fn broadcast(message: Message, cx: &mut Cx<SplitBrain>) {
    for other in cx.peers() {
        cx.send(other, message);
    }
}
