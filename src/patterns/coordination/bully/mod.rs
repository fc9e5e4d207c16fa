//! Bully: the running node with the highest number leads.
//!
//! After H. Garcia-Molina, *Elections in a Distributed Computing System* (IEEE Transactions on
//! Computers, 1982), sections 3 and 4.
//!
//! # How it works
//!
//! A node that hears nothing from its leader for a while starts an **election**: it sends ELECTION to every node with a
//! higher number. Each of them answers, which tells the lower node to wait, and starts its own election. A node without
//! an answer has no running node above it: it leads, and informs all lower nodes with COORDINATOR. A node that waits for
//! a new leader, but hears of none, starts another election.
//!
//! A node that comes back starts an election immediately. If its number is the highest it takes over from a leader
//! that did nothing wrong, which gave the algorithm its name.
//!
//! # What it rests on
//!
//! The paper assumes that messages are not lost and arrive within a known time, and that a node
//! that does not answer within it has failed (section 2). A majority is not needed:
//! where the network is cut, each part finds its own highest node, and they all lead.
//!
//! `doc.md` says where this differs from its sources.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;

use crate::shared::lock::Holders;
use pattern::prelude::*;

params! {
    /// Bully's parameters.
    pub struct Bully {
        /// How many nodes there are; the one with the highest number leads.
        nodes: u16 = 5, "Nodes", in 2..=12;
        /// How often the leader sends a heartbeat to all lower nodes.
        heartbeat: Duration = ms(500), "Heartbeat", in ms(10)..=secs(60);
        /// How long a node waits for a heartbeat before it assumes that the leader has failed.
        leader_timeout: Duration = ms(1_200), "Leader timeout", in ms(20)..=secs(60);
        /// How long a candidate waits for an ANSWER from a higher node before it becomes the leader; it must
        /// be longer than a round trip.
        answer_timeout: Duration = ms(200), "Answer timeout", in ms(1)..=secs(60);
        /// How long a node that was answered waits for a new leader before it starts another election.
        coordinator_timeout: Duration = ms(500), "Coordinator timeout", in ms(1)..=secs(60);
    }
    // Switches that are on by default: the field, its key, its label, and the property that breaks without it.
    safeguards {
        /// Both leaders remain forever after a partition heals.
        yields = "yield", "Stepping down", breaks "gives-way";
    }
}

// Each message has its name, and its glyph and tone in the picture.
messages! {
    /// A message between nodes. It has no content except its kind.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
    pub enum Message as Kind {
        /// A candidate asks every higher-numbered node whether it is alive.
        Election = "ELECTION", Wedge, Trying;
        /// A higher node tells the candidate to wait, and takes over the election.
        Answer = "ANSWER", BarredRing, Bad;
        /// A node that got no answer leads from now on, and informs every lower node.
        Coordinator = "COORDINATOR", Diamond, Leading;
        /// A leader tells every lower node that it is still there.
        Heartbeat = "Heartbeat", Dot, Quiet;
    }
}

// `ring` shows a timer as a dial at its node.
timers! {
    pub enum Timer {
        Leader = "leader timeout", ring;
        Answer = "answer timeout", ring;
        Coordinator = "coordinator timeout", ring;
        Heartbeat = "heartbeat";
    }
}

// Each state has its tone, and its place in the state diagram in hundredths.
states! {
    enum State {
        /// Follows a leader, or waits to hear from one.
        Follower: Quiet at (12, 60);
        /// Has asked all higher nodes whether they run.
        Standing = "Candidate": Trying at (50, 14);
        /// Was answered, and waits for a new leader.
        Waiting: Quiet at (50, 62);
        Leader: Leading at (88, 60);
    }
    moves {
        Follower -> Standing: "no heartbeat";
        Standing -> Waiting: "answer"; Standing -> Leader: "no answer"; Standing -> Follower: "higher leader";
        Waiting -> Follower: "COORDINATOR"; Waiting -> Standing: "timeout";
        Leader -> Follower: "steps down"; Leader -> Standing: "ELECTION";
    }
}

roles! { NODE = Role { diagram: State::DIAGRAM, ..Role::NODE }; }

metrics! { enum Metric { Leaders = "leaders"; } }

inputs! {
    pub enum Input {
        /// Makes the node start an election immediately, as if its leader had timed out.
        Stand = "stand", for NODE;
    }
}

const INFO: Info = Info {
    id: "bully",
    name: "Bully election",
    family: "Leader election and coordination",
    summary: "The running node with the highest number leads, and takes over again after a restart.",
    question: "Who leads after a crash?",
    terms: "leader election, failover, coordinator, highest id, primary, split brain, two leaders, leader \
            flapping, Garcia-Molina",
    doc: pattern::doc!("doc.md"),
    trial: "pattern bully",
    miniature: "pattern bully nodes=3",
    tolerates: Fault::ALL,
    roles: ROLES,
    leading: &[(NODE, State::Leader as u8)],
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// What does an election cost? It grows with the square of the number of nodes.
        "Election messages per 100 ms": Bars, every ms(100) => {
            "ELECTION", Trying, sent Kind::Election;
            "ANSWER", Bad, sent Kind::Answer;
            "COORDINATOR", Leading, sent Kind::Coordinator;
        }
        /// Is there one leader? None is an outage, and two are a split brain.
        "Nodes that believe they are the leader": Lines, every ms(100) => {
            "leaders", Leading, level Metric::Leaders;
        }
    },
    ..Info::EMPTY
};

/// A running node. It knows the numbers of all nodes, but only hears about their state from
/// messages.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    state: State,
    /// The leader that it follows, if it knows one.
    leader: Option<NodeId>,
    /// The number of its messages about elections since it started.
    sent: u32,
}

/// What survives a crash: whether the node has run before.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    returning: bool,
}

common::entry!(Bully);

impl Pattern for Bully {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<Bully>] = Bully::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Bully>] = Bully::SAFEGUARDS;
    const PROPERTIES: &'static [Property<Bully>] = PROPERTIES;
    const SCOPES: &'static [Scope<Bully>] = Bully::SCOPES;
    const CHECKS_MESSAGES: bool = true;
    const INPUTS: &'static [InputSpec] = Input::ALL;
    const FIGURE: Option<Illustration<Bully>> = Illustration::by::<figure::Elections>();

    type Node = Node;
    type Disk = Disk;
    type Msg = Message;
    type Timer = Timer;
    type Input = Input;
    type Audit = Audit;

    fn topology(&self) -> Vec<u16> {
        vec![self.nodes]
    }

    /// At the first start, all nodes wait for the highest one to announce itself. A restarted node starts an
    /// election immediately.
    fn boot(&self, disk: &mut Disk, cx: &mut Cx<Bully>) -> Node {
        let mut node = Node { state: State::Follower, leader: None, sent: 0 };
        cx.set_timer(Timer::Leader, self.leader_timeout);
        let returning = std::mem::replace(&mut disk.returning, true);
        if returning || cx.me() == self.highest() {
            self.start_election(&mut node, cx);
        }
        node
    }

    fn on_message(
        &self,
        node: &mut Node,
        _: &mut Disk,
        from: NodeId,
        message: Message,
        cx: &mut Cx<Bully>,
    ) {
        match message {
            Message::Election => {
                send_counted(node, from, Message::Answer, cx);
                // A node that is standing or waiting has asked the higher nodes already.
                if matches!(node.state, State::Follower | State::Leader) {
                    self.start_election(node, cx);
                }
            }
            Message::Answer => match node.state {
                State::Standing => {
                    node.state = State::Waiting;
                    cx.cancel_timer(Timer::Answer);
                    cx.set_timer(Timer::Coordinator, self.coordinator_timeout);
                }
                // The answer came too late: a higher node is running after all.
                State::Leader if self.yields => self.start_election(node, cx),
                // A second answer, or one to an earlier election.
                State::Follower | State::Waiting | State::Leader => {}
            },
            // Only higher nodes send these.
            Message::Coordinator | Message::Heartbeat => {
                let ignores = match node.state {
                    State::Leader => !self.yields,
                    // The sender is below the leader that this node follows, whose heartbeats will make it step down.
                    State::Follower => message == Message::Heartbeat && Some(from) < node.leader,
                    State::Standing | State::Waiting => false,
                };
                if !ignores {
                    self.follow(node, from, cx);
                }
            }
        }
    }

    fn on_timer(&self, node: &mut Node, _: &mut Disk, timer: Timer, cx: &mut Cx<Bully>) {
        match timer {
            Timer::Leader => {
                cx.note("suspects that its leader has failed");
                self.start_election(node, cx);
            }
            Timer::Coordinator => self.start_election(node, cx),
            Timer::Answer => self.become_leader(node, cx),
            Timer::Heartbeat => self.send_heartbeat(cx),
        }
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        Input::parse(text)
    }

    fn on_input(&self, node: &mut Node, _: &mut Disk, input: &Input, cx: &mut Cx<Bully>) {
        match input {
            Input::Stand => self.start_election(node, cx),
        }
    }

    fn state(&self, node: &Node) -> u8 {
        node.state as u8
    }

    fn observe(&self, audit: &mut Audit, cluster: &Cluster<Bully>, id: NodeId) {
        audit.was_challenged |= audit.leaders.contains(id) && higher_sender(cluster, id).is_some();
        audit.leaders.update(cluster, id, leads(cluster, id));
    }

    fn view(&self, node: &Node, _: &Disk) -> NodeView {
        let mut view = NodeView::default();
        match node.leader.map(|leader| self.name(leader)) {
            Some(leader) => {
                common::fact!(view, "follows {leader}");
                view.field("follows", leader);
            }
            None if node.state == State::Follower => view.field("follows", "nobody"),
            None => {}
        }
        view.field("election messages sent", node.sent);
        common::facts::or(view, "follows nobody")
    }
}

impl Bully {
    fn highest(&self) -> NodeId {
        NodeId(self.nodes - 1)
    }

    /// Asks all higher nodes whether they are running. If there are none, it leads immediately.
    fn start_election(&self, node: &mut Node, cx: &mut Cx<Bully>) {
        enter(node, State::Standing, cx);
        let me = cx.me();
        for higher in cx.nodes(NODE).filter(|other| *other > me) {
            send_counted(node, higher, Message::Election, cx);
        }
        if me == self.highest() {
            self.become_leader(node, cx);
        } else {
            cx.set_timer(Timer::Answer, self.answer_timeout);
        }
    }

    fn become_leader(&self, node: &mut Node, cx: &mut Cx<Bully>) {
        enter(node, State::Leader, cx);
        let me = cx.me();
        for lower in cx.nodes(NODE).filter(|other| *other < me) {
            send_counted(node, lower, Message::Coordinator, cx);
        }
        self.send_heartbeat(cx);
    }

    fn send_heartbeat(&self, cx: &mut Cx<Bully>) {
        let me = cx.me();
        for lower in cx.nodes(NODE).filter(|other| *other < me) {
            cx.send(lower, Message::Heartbeat);
        }
        cx.set_timer(Timer::Heartbeat, self.heartbeat);
    }

    fn follow(&self, node: &mut Node, leader: NodeId, cx: &mut Cx<Bully>) {
        enter(node, State::Follower, cx);
        node.leader = Some(leader);
        cx.set_timer(Timer::Leader, self.leader_timeout);
    }
}

/// Enters a state: cancels all timers, forgets the leader, and updates the metric of leaders.
fn enter(node: &mut Node, state: State, cx: &mut Cx<Bully>) {
    for timer in [Timer::Leader, Timer::Answer, Timer::Coordinator, Timer::Heartbeat] {
        cx.cancel_timer(timer);
    }
    match (node.state, state) {
        (_, State::Leader) => cx.measure(Metric::Leaders, 1),
        (State::Leader, _) => cx.measure(Metric::Leaders, 0),
        _ => {}
    }
    (node.state, node.leader) = (state, None);
}

/// Sends a message about an election, and counts it.
fn send_counted(node: &mut Node, to: NodeId, message: Message, cx: &mut Cx<Bully>) {
    node.sent += 1;
    cx.send(to, message);
}

/// What the checks remember of the run. Handlers never see it.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    leaders: Holders,
    /// Whether a leader has heard from a higher node.
    was_challenged: bool,
}

// `always` takes a check. `eventually` takes what is missing, its sentence, and how long it may be missing. `until` says when
// a limitation is over. `.subject` gives the reason why a property is not exercised, until its test is true once. `Scope`
// explains the other clauses with a dot.
properties! {
    const PROPERTIES: [Property<Bully>];

    /// A leader steps down when it hears from a higher node
    "gives-way" from "Garcia-Molina 1982, section 4": always(gives_way)
        .subject("no leader has heard from a higher node", |_, audit, _, _| audit.was_challenged);

    /// The highest running node leads, and the others follow it
    "highest-leads" from "Garcia-Molina 1982, section 3: Assertions 1 and 2":
        eventually(stray, awaited, within)
        .subject("no election has ended", is_elected)
        .assumes(is_synchronous)
        .despite(|_, _, cluster| cluster.has_only_crashes());

    /// At most one node believes it is the leader
    "one-leader" from "Garcia-Molina 1982, section 2: what the network must not do":
        always(one_leader)
        .subject("no election has ended", is_elected),
        limitation "a node takes over without the votes of a majority, and without waiting for another \
                    leader to step down",
        until one_leader;
}

/// Looks at the message and at the state after it, not at anything that the handler says about them.
fn gives_way(_: &Bully, _: &mut Audit, cluster: &Cluster<Bully>, id: NodeId) -> Verdict {
    cluster.violation_if(higher_sender(cluster, id).filter(|_| leads(cluster, id)), |higher| {
        let (name, higher) = (cluster.name(id), cluster.name(higher));
        format!("{name} is still leader, although it has heard from {higher}")
    })
}

fn one_leader(_: &Bully, audit: &mut Audit, cluster: &Cluster<Bully>, id: NodeId) -> Verdict {
    audit.leaders.at_most_one(cluster, id, "lead")
}

fn is_elected(_: &Bully, _: &Audit, cluster: &Cluster<Bully>, _: NodeId) -> bool {
    cluster.received(Kind::Coordinator)
}

/// The sender of the message that a node has just handled, if that has a higher number.
fn higher_sender(cluster: &Cluster<Bully>, id: NodeId) -> Option<NodeId> {
    cluster.message().map(|(from, _)| from).filter(|from| *from > id)
}

fn leads(cluster: &Cluster<Bully>, id: NodeId) -> bool {
    cluster.node(id).is_some_and(|node| node.state == State::Leader)
}

/// A node that is not yet in its final state, and the highest running node: that node itself if it
/// does not lead, or another one that does not follow it.
fn stray(_: &Bully, _: &Audit, cluster: &Cluster<Bully>) -> Option<(NodeId, NodeId)> {
    let highest = cluster.ids().rev().find(|id| cluster.node(*id).is_some())?;
    if !leads(cluster, highest) {
        return Some((highest, highest));
    }
    let astray = |id: &NodeId| cluster.node(*id).is_some_and(|it| it.leader != Some(highest));
    let stray = cluster.ids().filter(|id| *id != highest).find(astray)?;
    Some((stray, highest))
}

fn awaited(_: &Bully, cluster: &Cluster<Bully>, (stray, highest): (NodeId, NodeId)) -> String {
    let (name, highest_name) = (cluster.name(stray), cluster.name(highest));
    if stray == highest {
        format!("{name} is the highest running node and does not lead")
    } else {
        format!("{name} does not follow {highest_name} yet")
    }
}

/// The highest running node may wait for its leader or for a new one first. Then it holds an election, and
/// another if a lower node asks it late, and its next heartbeat reaches all.
fn within(it: &Bully) -> Duration {
    it.leader_timeout + it.coordinator_timeout + it.answer_timeout * 2 + it.heartbeat + secs(1)
}

/// The paper's assumption: no timeout expires while the node that is waited for runs.
fn is_synchronous(it: &Bully, network: Network) -> Result<(), String> {
    let heartbeat = it.heartbeat + network.delay();
    longer("leader_timeout", it.leader_timeout, "heartbeat plus a message delay", heartbeat)?;
    network.outlasts("answer_timeout", it.answer_timeout, 1)?;
    let (what, election) =
        ("answer_timeout plus a round trip", it.answer_timeout + network.round_trip());
    longer("coordinator_timeout", it.coordinator_timeout, what, election)
}
