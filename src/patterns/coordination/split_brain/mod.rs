//! Split brain, as the page and the command line know it. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

pub use properties::Audit;
pub use protocol::{Disk, Kind, Message, Node, Timer, Write};

use pattern::prelude::*;
use protocol::State;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, SplitBrain>;
type Cluster<'a> = pattern::declare::Cluster<'a, SplitBrain>;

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

common::entry!(SplitBrain);

impl Pattern for SplitBrain {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::Versions,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: properties::testify,
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.nodes]
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; NODE in State {
            Stalled: self.quorum;
        })
    }
}
