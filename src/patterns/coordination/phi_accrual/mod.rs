//! The φ accrual failure detector, as the page and the command line know it. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

pub use protocol::{Kind, Message, Monitor, Node, Timer};

use pattern::prelude::*;
use properties::Audit;
use protocol::{Monitoring, NodeState};

type Context<'a, 'w> = pattern::context::Context<'a, 'w, PhiAccrual>;
type Cluster<'a> = pattern::declare::Cluster<'a, PhiAccrual>;
type Disk = ();

params! {
    /// The parameters.
    pub struct PhiAccrual {
        /// How many nodes the monitor watches.
        nodes: u16 = 4, "Nodes", in 1..=6;
        /// How often a node sends a heartbeat.
        interval: Duration = ms(500), "Interval", in ms(10)..=secs(60);
        /// How long a node must be silent before the fixed timeout suspects it.
        timeout: Duration = secs(1), "Fixed timeout", in ms(10)..=secs(600);
        /// The φ at which the accrual detector suspects a node.
        threshold: u16 = 8, "φ threshold", in 1..=16;
        /// How many of the latest intervals the accrual detector remembers for each node.
        window: u16 = 20, "Window", in 2..=1_000;
        /// The smallest standard deviation that the accrual detector assumes.
        min_deviation: Duration = ms(100), "Minimum deviation", in ms(1)..=secs(60);
        /// Which distribution of the intervals it assumes: normal as in the paper, or exponential as in Cassandra.
        distribution: Distribution = Distribution::Normal, "Distribution";
    }
    safeguards {
        /// After very regular heartbeats, one that is slightly late gets its node suspected.
        has_minimum = "minimum-deviation", "Minimum deviation", breaks "patient";
        /// A detector that learns from the silence of a failed node detects the next failure late.
        skips_failures = "failures-skipped", "Outages are not learned", breaks "as-fast-as-before";
    }
}

choices! {
    /// The assumed distribution of the intervals.
    pub enum Distribution {
        Normal = "normal";
        Exponential = "exponential";
    }
}

metrics! {
    enum Metric {
        ByTimeout = "trusted by the fixed timeout";
        ByPhi = "trusted by φ";
        Phi = "highest φ";
    }
}

roles! {
    MONITOR = Role {
        name: "monitor",
        prefix: "m",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: Monitoring::DIAGRAM,
        ..Role::NODE
    };
    NODE = Role { diagram: NodeState::DIAGRAM, ..Role::NODE };
}

/// There is one monitor, and it comes first.
const THE_MONITOR: NodeId = NodeId(0);

const INFO: Info = Info {
    id: "phi-accrual",
    name: "φ accrual failure detector",
    family: "Leader election and coordination",
    summary: "A monitor learns how regular heartbeats are, and suspects a node whose silence is unlikely.",
    question: "How long a silence is too long?",
    terms: "failure detector, phi, adaptive timeout, heartbeat, Akka, Cassandra, false positive, GC pause, jitter, phi_convict_threshold",
    doc: pattern::doc!("doc.md"),
    trial: "pattern phi-accrual nodes=2 interval=100ms timeout=300ms window=5 min_deviation=20ms",
    miniature: "pattern phi-accrual nodes=1",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// Do the detectors know who runs? Each dip is a suspicion, right or wrong.
        "Nodes that each detector trusts": Lines, every ms(100) => {
            "fixed timeout", Trying, level Metric::ByTimeout;
            "φ accrual", Good, level Metric::ByPhi;
        }
        /// How unlikely is the longest silence? The detector suspects a node at the threshold.
        "Highest φ, up to 20": Lines, every ms(100) => {
            "φ", Leading, level Metric::Phi;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(NODE, MONITOR)],
    ..Info::EMPTY
};

common::entry!(PhiAccrual);

impl Pattern for PhiAccrual {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        figure: figure::Suspicion,
        state: view::state,
        view: view::node,
        observe: Audit::observe,
        testify: properties::testify,
    }

    const UNUSED: &'static [Unused] =
        &[Unused::with("distribution", &["exponential"]).safeguards(&["minimum-deviation"])];
    const CHECKS_MESSAGES: bool = true;

    fn topology(&self) -> Vec<u16> {
        vec![1, self.nodes]
    }
}
