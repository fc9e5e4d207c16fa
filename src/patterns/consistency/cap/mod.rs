//! The CAP theorem, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::replica::{Proposal, Replica};
pub use protocol::{Disk, Kind, Message, Node, Timer, Version};
pub use view::Serving;

use common::client::parse_call;
use kernel::history::{Call, Key};
use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Cap>;
type Cluster<'a> = pattern::declare::Cluster<'a, Cap>;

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
        /// With cp, a node waits for a majority and promises linearizability. With ap, it responds from its own
        /// copy and promises availability.
        mode: Mode = Mode::Cp, "Mode";
    }
    safeguards {
        /// Nodes that respond alone contradict each other, which breaks the promise of mode=cp.
        majority = "majority", "Wait for a majority (CP)", breaks "linearizable";
        /// A node that has missed a write stays stale until the next write.
        gossip = "gossip", "Gossip", breaks "converges";
    }
}

choices! {
    /// What the register promises during a partition.
    pub enum Mode {
        /// Consistency.
        Cp = "cp";
        /// Availability.
        Ap = "ap";
    }
}

/// The only register.
const REGISTER: Key = Key(b'x');

roles! {
    NODE = Role { room: Room::NONE, diagram: Serving::DIAGRAM, ..Role::NODE };
    CLIENT = Role { diagram: view::ClientState::DIAGRAM, ..Role::CLIENT };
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

common::entry!(Cap);

impl Pattern for Cap {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        figure: figure::Sides,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    /// The parameters and safeguards that have no effect with certain settings.
    const UNUSED: &'static [Unused] = &[Unused::with("mode", &["ap"]).safeguards(&["majority"])];

    /// The protocol runs as AP when the safeguard `majority` is off. The mode also selects the properties.
    fn adjust(&mut self) -> Vec<String> {
        self.majority &= self.mode == Mode::Cp;
        Vec::new()
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.nodes, self.clients]
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        let (call, condition) = text.split_once(" if ").unzip();
        match (parse_call(call.unwrap_or(text)), condition.map(str::parse)) {
            (Some(Call::Read(REGISTER)), None) => Ok(Input::Get),
            (Some(Call::Write(REGISTER, value)), None) => Ok(Input::Put(value)),
            (Some(Call::Write(REGISTER, value)), Some(Ok(expected))) => {
                Ok(Input::CompareAndSet(expected, value))
            }
            _ => Err(Input::unknown(text)),
        }
    }

    /// State diagrams show each state or transition listed here only if its condition holds.
    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; NODE in Serving {
            Asking: self.majority;
        })
    }
}

impl Cap {
    /// The nodes that hold a copy. The clients are numbered after them.
    fn replicas(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.nodes).map(NodeId)
    }

    /// The node that a client asks. Clients are spread over the nodes, from the first to the last.
    fn node_of(&self, client: NodeId) -> NodeId {
        let index = client.0.saturating_sub(self.nodes);
        NodeId(index * (self.nodes - 1) / (self.clients - 1).max(1))
    }
}
