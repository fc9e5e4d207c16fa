//! The Bully election, as the page and the command line know it. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

pub use properties::Audit;
pub use protocol::{Disk, Kind, Message, Node, Timer};

use pattern::prelude::*;
use protocol::State;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Bully>;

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

common::entry!(Bully);

impl Pattern for Bully {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::Elections,
        state: view::state,
        view: view::node,
        observe: Audit::observe,
    }

    const CHECKS_MESSAGES: bool = true;

    fn topology(&self) -> Vec<u16> {
        vec![self.nodes]
    }
}
