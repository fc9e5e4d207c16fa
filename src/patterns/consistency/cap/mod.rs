//! The CAP theorem: in a partition, a register is either consistent or available.
//!
//! After S. Gilbert and N. Lynch, *Brewer's Conjecture and the Feasibility of Consistent, Available,
//! Partition-Tolerant Web Services* (SIGACT News, 2002). The register is that of H. Attiya, A. Bar-Noy and D.
//! Dolev, *Sharing Memory Robustly in Message-Passing Systems* (Journal of the ACM, 1995), for several writers.
//!
//! # How it works
//!
//! Each node has a copy of the register, with a **stamp**: a number and the node that has written it. Each client
//! asks one node, which asks all others. When a **majority** has answered, it knows the newest copy. Before it
//! answers the client, it stores that copy, or the client's new value with a higher stamp, at a majority. Any two
//! majorities have a common node, so the next one finds it.
//!
//! A **compare-and-set** writes only if the register has an expected value. That takes consensus: the nodes run
//! Paxos to decide which request may replace that value.
//!
//! A node that reaches no majority refuses. With `mode=ap` it answers with its own copy instead: it is
//! always available, and does not know what the other side has written.
//!
//! Nodes send their copies to each other regularly, so that all have the newest one in the end.
//!
//! `doc.md` says where this differs from its sources.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod client;
mod figure;
mod options;
mod properties;
mod replica;
mod testimony;

pub use replica::{Proposal, Replica};

use std::hash::{Hash, Hasher};

use client::Client;
use common::ballot::Ballot;
use common::client::{Workload, parse_call};
use common::context::Context;
use kernel::history::{Call, Key};
use kernel::vec_map::VecMap;
use pattern::clients::{Evidence, Testimony};
use pattern::prelude::*;
use properties::PROPERTIES;
use replica::Acceptor;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<Cap>;

params! {
    /// The parameters.
    pub struct Cap {
        /// How many nodes hold a copy.
        nodes: u16 = 3, "Nodes", in 3..=7;
        /// How many clients there are; they are spread evenly over the nodes.
        clients: u16 = 2, "Clients", in 1..=4;
        /// How long a node waits for a majority before it rejects a request.
        timeout: Duration = ms(300), "Majority timeout", in ms(5)..=secs(60);
        /// How often a node sends its copy to the others.
        gossip_every: Duration = ms(500), "Gossip interval", in ms(10)..=secs(60);
        /// How often each client writes or reads by itself; 0ms turns this off.
        every: Duration = ms(500), "Request interval", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// Nodes that respond alone contradict each other, which breaks the promise of mode=cp.
        majority = "majority", "Wait for a majority (CP)", breaks "linearizable";
        /// A node that has missed a write stays stale until the next write.
        gossip = "gossip", "Gossip", breaks "converges";
    }
}

/// The only register.
const REGISTER: Key = Key(b'x');

/// A value with its stamp. Of two, the one with the higher stamp is newer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Version {
    /// The number of the write.
    number: u32,
    /// The node that has written it, because two can choose the same number.
    by: NodeId,
    /// How many compare-and-sets have followed that write.
    swaps: u32,
    value: u32,
}

impl Version {
    /// The result of a compare-and-set on this version. No other stamp lies between theirs.
    fn successor(self, value: u32) -> Version {
        Version { swaps: self.swaps + 1, value, ..self }
    }
}

/// Published links rely on the hash of a plain write, which has no `swaps`.
impl Hash for Version {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.number, self.by, self.value).hash(state);
        if self.swaps > 0 {
            self.swaps.hash(state);
        }
    }
}

/// The number of a request among those of its client.
type Serial = u32;
/// The number of a question among those of its node.
type Question = u32;

messages! {
    /// A message between a client and its node, or between nodes.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// A client asks its node for the value, or writes a new one.
        Request(Serial, Option<u32>), Square, Trying;
        /// The node has executed the request.
        Response(Serial, Option<u32>), HollowSquare, Good;
        /// The node could not reach a majority, and rejects the request.
        Unavailable(Serial), BarredRing, Bad;
        /// A node asks the others for their copies.
        Query(Question), Wedge, Trying;
        /// The copy that a node has.
        State(Question, Option<Version>), Ring, Quiet;
        /// A node sends a copy to the others. They keep it if it is newer than theirs.
        Store(Question, Option<Version>), Dart, Leading;
        /// The node has a copy that is at least as new, or has accepted the proposal.
        Stored(Question), Ring, Good;
        /// A client asks its node to write a value only if the register has the expected one.
        CompareAndSet(Serial, u32, u32), Square, Leading;
        /// The register does not have the expected value, so nothing was written.
        Mismatch(Serial, Option<u32>), HollowSquare, Bad;
        /// Paxos, phase 1: a node asks the others to accept no lower ballot for the successor of a version.
        Prepare(Question, Version, Ballot), Wedge, Leading;
        /// The node promises that, and reports the proposal that it has accepted.
        Promise(Question, Option<Proposal>), Ring, Trying;
        /// Paxos, phase 2: a node proposes a compare-and-set as the successor of a version.
        Accept(Question, Version, Proposal), Diamond, Leading;
        /// The node has promised a higher ballot.
        Outbid(Question, Ballot), BarredRing, Trying;
    }
}

timers! {
    pub enum Timer {
        /// A majority has not responded in time.
        Majority = "majority timeout", ring;
        /// A node sends its copy to the others.
        Gossip = "next gossip";
        /// The node has not responded to its client.
        Request = "request timeout", ring;
        /// The client's next request is due.
        Workload = "next request";
        /// A node that was outbid tries again.
        BackOff = "back-off";
    }
}

states! {
    /// What a node does for its clients.
    pub enum Serving {
        Ready: Quiet at (12, 50);
        /// Waits for a majority.
        Asking = "Querying": Trying at (50, 20);
        /// Has rejected its last request.
        NoMajority = "No majority": Bad at (88, 50);
    }
    moves {
        Ready -> Asking: "request"; Asking -> Ready: "majority";
        Asking -> NoMajority: "timeout"; NoMajority -> Asking: "request";
    }
}

roles! {
    NODE = Role { room: Room::NONE, diagram: Serving::DIAGRAM, ..Role::NODE };
    CLIENT = Role { diagram: client::State::DIAGRAM, ..Role::CLIENT };
}

inputs! {
    pub enum Input {
        /// Reads the register.
        Get = "get x", for CLIENT;
        /// Writes the register.
        Put(u32) = "put x=1", for CLIENT;
        /// Compare-and-set: writes the register only if it has the value after `if`.
        CompareAndSet(u32, u32) = "put x=2 if 1", for CLIENT;
    }
}

metrics! {
    enum Metric {
        Answered = "answered";
        Refused = "refused";
    }
}

const INFO: Info = Info {
    id: "cap",
    name: "CAP theorem",
    family: "Consistency and replication",
    summary: "During a partition, a replicated register must either reject requests (CP) or serve stale data (AP).",
    question: "Reject the request, or serve stale data?",
    terms: "CP, AP, Brewer, consistency, availability, partition tolerance, ABD, linearizable register, PACELC, compare-and-set, CAS, stale read, network partition, double booking, sold twice",
    doc: pattern::doc!("doc.md"),
    trial: "pattern cap timeout=100ms gossip_every=200ms every=100ms",
    // Otherwise the next write would reach the node too.
    trials: &[(
        "gossip",
        "\
pattern cap every=0ms
at 1s input c0 put x=1
at 2s input c0 put x=2 if 1
at 2s input c1 put x=3 if 1",
    )],
    workload: "every=0ms",
    miniature: "\
pattern cap gossip_every=60s every=0ms
at 1s input c0 put x=1
at 1s input c1 get x",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::History,
    charts: charts! {
        /// How many requests are rejected? This is the price of consistency during a partition.
        "Requests per 500 ms": Bars, every ms(500) => {
            "succeeded", Good, count Metric::Answered;
            "rejected", Bad, count Metric::Refused;
        }
    },
    ..Info::EMPTY
};

/// What a running machine keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// A node with a copy.
    Replica(Replica),
    /// A client.
    Client(Client),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// Node: its copy; none before the first write.
    copy: Option<Version>,
    /// Node: the number of its last question.
    questions: Question,
    /// Node: the last request of each client, so that a second copy of it is known.
    served: VecMap<NodeId, Serial>,
    /// Node: its votes on the successors of versions.
    successors: VecMap<Version, Acceptor>,
    /// Client: the number of its last request.
    serial: Serial,
}

common::entry!(WithOptions);

impl Pattern for Cap {
    const INFO: &'static Info = common::without_options!(INFO);
    const PARAMS: &'static [ParamSpec<Cap>] = Cap::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Cap>] = Cap::SAFEGUARDS;
    const UNUSED: &'static [Unused] = &[Unused::with("mode", &["ap"]).safeguards(&["majority"])];
    const PROPERTIES: &'static [Property<Cap>] = PROPERTIES;
    const SCOPES: &'static [Scope<Cap>] = Cap::SCOPES;
    const INPUTS: &'static [InputSpec] = Input::ALL;
    const FIGURE: Option<Illustration<Cap>> = Illustration::by::<figure::Sides>();

    type Node = Node;
    type Disk = Disk;
    type Msg = Message;
    type Timer = Timer;
    type Input = Input;
    type Audit = properties::Audit;

    fn topology(&self) -> Vec<u16> {
        vec![self.nodes, self.clients]
    }

    fn boot(&self, disk: &mut Disk, cx: &mut Cx<Cap>) -> Node {
        if cx.role() == CLIENT {
            return Node::Client(Client::boot(&mut Context::new(self, disk, cx)));
        }
        cx.set_staggered(Timer::Gossip, self.gossip_every);
        Node::Replica(Replica::default())
    }

    fn on_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Message,
        cx: &mut Cx<Cap>,
    ) {
        let ctx = &mut Context::new(self, disk, cx);
        match node {
            Node::Replica(replica) => replica.on_message(ctx, from, message),
            Node::Client(client) => client.on_message(ctx, message),
        }
    }

    fn on_timer(&self, node: &mut Node, disk: &mut Disk, timer: Timer, cx: &mut Cx<Cap>) {
        let ctx = &mut Context::new(self, disk, cx);
        match (node, timer) {
            (Node::Replica(_), Timer::Gossip) => {
                ctx.cx.set_timer(Timer::Gossip, self.gossip_every);
                if self.gossip {
                    replica::broadcast(ctx, Message::Store(0, ctx.disk.copy));
                }
            }
            (Node::Replica(replica), Timer::Majority) => replica.refuse(ctx),
            (Node::Replica(replica), Timer::BackOff) => replica.retry(ctx),
            (Node::Client(client), Timer::Request) => client.give_up(ctx),
            (Node::Client(client), Timer::Workload) => client.on_workload(ctx),
            (Node::Replica(_) | Node::Client(_), _) => {
                ctx.cx.bug("a timer of another role expired")
            }
        }
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        let (call, condition) =
            text.split_once(" if ").map_or((text, None), |(call, it)| (call, Some(it)));
        match (parse_call(call), condition.map(str::parse)) {
            (Some(Call::Read(REGISTER)), None) => Ok(Input::Get),
            (Some(Call::Write(REGISTER, value)), None) => Ok(Input::Put(value)),
            (Some(Call::Write(REGISTER, value)), Some(Ok(expected))) => {
                Ok(Input::CompareAndSet(expected, value))
            }
            _ => Err(Input::unknown(text)),
        }
    }

    fn on_input(&self, node: &mut Node, disk: &mut Disk, input: &Input, cx: &mut Cx<Cap>) {
        match node {
            Node::Client(client) => client.ask(&mut Context::new(self, disk, cx), *input),
            Node::Replica(_) => cx.note("ignores the input: only clients make requests"),
        }
    }

    fn observe(&self, audit: &mut Self::Audit, cluster: &Cluster<Cap>, id: NodeId) {
        audit.observe(self, cluster, id);
    }

    fn state(&self, node: &Node) -> u8 {
        match node {
            Node::Replica(replica) if !replica.requests.is_idle() => Serving::Asking as u8,
            Node::Replica(replica) if replica.refused => Serving::NoMajority as u8,
            Node::Replica(_) => Serving::Ready as u8,
            Node::Client(client) => client.state() as u8,
        }
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; NODE in Serving {
            Asking: self.majority;
        })
    }

    fn testify(&self, evidence: &Evidence<Self>, testimony: &mut Testimony) {
        testimony::give(self, evidence, testimony);
    }

    fn view(&self, node: &Node, disk: &Disk) -> NodeView {
        match node {
            Node::Client(client) => client.view(),
            Node::Replica(_) => common::facts::or(self.view_disk(disk), "no value"),
        }
    }

    fn view_disk(&self, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        if let Some(Version { value, number, by, swaps }) = disk.copy {
            view.badge(format_args!("x = {value}"), format_args!("its copy of x is {value}"));
            view.field("x", value);
            view.field("written by", format_args!("{}, number {number}", self.name(by)));
            view.list("compare-and-sets since", Some(swaps).filter(|it| *it > 0));
        }
        view
    }

    fn describe(&self, message: &Message) -> MessageView {
        match message {
            Message::Request(_, None) => MessageView::labelled("get x"),
            Message::Request(_, Some(value))
            | Message::Response(_, Some(value))
            | Message::Mismatch(_, Some(value))
            | Message::Promise(_, Some(Proposal { value, .. }))
            | Message::State(_, Some(Version { value, .. }))
            | Message::Store(_, Some(Version { value, .. })) => {
                MessageView::labelled(format_args!("x={value}"))
            }
            Message::CompareAndSet(_, expected, value) => {
                MessageView::labelled(format_args!("x={value} if {expected}"))
            }
            Message::Accept(_, _, Proposal { ballot, value, .. }) => {
                MessageView::labelled(format_args!("ballot {ballot}: x={value}"))
            }
            Message::Prepare(_, _, ballot) | Message::Outbid(_, ballot) => {
                MessageView::labelled(format_args!("ballot {ballot}"))
            }
            _ => MessageView::default(),
        }
    }
}

impl Cap {
    fn workload(&self) -> Workload<Timer> {
        Workload { timer: Timer::Workload, every: self.every }
    }

    /// The node that a client asks. Clients are spread over the nodes, from the first to the last.
    fn node_of(&self, client: NodeId) -> NodeId {
        let index = client.0.saturating_sub(self.nodes);
        NodeId(index * (self.nodes - 1) / (self.clients - 1).max(1))
    }
}
