//! Heartbeats and health checks, as the page and the command line know them. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

pub use protocol::{Kind, Message, Node, Timer};

use pattern::prelude::*;
use properties::Audit;
use protocol::{RegistryState, WorkerState};

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Heartbeat>;
type Cluster<'a> = pattern::declare::Cluster<'a, Heartbeat>;
type Disk = ();

params! {
    /// The parameters.
    pub struct Heartbeat {
        /// How many workers the registry watches.
        workers: u16 = 8, "Workers", in 1..=10_000;
        /// Whether workers push heartbeats, or the registry pulls their health.
        mode: Mode = Mode::Push, "Mode";
        /// How often a worker sends a heartbeat or is probed, and how often the registry reviews its list.
        interval: Duration = ms(500), "Interval", in ms(10)..=secs(60);
        /// How many misses in a row it takes to declare a worker dead.
        misses: u16 = 3, "Misses (k)", in 2..=20;
        /// How many heartbeats in a row it takes to declare a dead worker alive again.
        signs: u16 = 2, "Successes (m)", in 2..=20;
        /// How long the registry takes to process a message; others queue up meanwhile.
        service: Duration = Duration::micros(50), "Processing time", in Duration::ZERO..=secs(1);
        /// How many messages can wait at the registry; it drops any more.
        line: u16 = 1_000, "Queue capacity", in 1..=20_000;
        /// How long the registry takes to send a probe. If that takes time, it sends one after the other, and
        /// a chart shows how busy it is.
        sending: Duration = Duration::ZERO, "Time to send", in Duration::ZERO..=secs(1);
        /// Workers join one after the other within this time, so charts show what each number of them costs.
        growth: Duration = Duration::ZERO, "Workers join within", in Duration::ZERO..=secs(600);
    }
    safeguards {
        /// One late heartbeat gets a worker declared dead, and the next one revives it.
        hysteresis = "hysteresis", "Hysteresis", breaks "no-rash-verdict";
    }
}

choices! {
    /// Who speaks first.
    pub enum Mode {
        Push = "push";
        Pull = "pull";
    }
}

metrics! {
    enum Metric {
        Alive = "believed alive";
        Line = "messages in line";
        Deaths = "declared dead";
        Dropped = "dropped";
        Busy = "busy";
    }
}

roles! {
    REGISTRY = Role {
        name: "registry",
        prefix: "r",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: RegistryState::DIAGRAM,
        ..Role::NODE
    };
    WORKER = Role { name: "worker", prefix: "w", diagram: WorkerState::DIAGRAM, ..Role::NODE };
}

inputs! {
    pub enum Input {
        /// Lets the worker send a heartbeat immediately.
        Beat = "beat", for WORKER;
    }
}

const INFO: Info = Info {
    id: "heartbeat",
    name: "Heartbeats and health checks",
    family: "Leader election and coordination",
    summary: "A registry learns from heartbeats or probes which workers are running, and declares one dead only after several misses.",
    question: "Is a silent worker dead?",
    terms: "failure detector, health check, liveness probe, keepalive, Kubernetes, Consul, false positive, flapping, hysteresis, GC pause, node marked dead",
    doc: pattern::doc!("doc.md"),
    trial: "pattern heartbeat workers=4 interval=200ms",
    miniature: "pattern heartbeat workers=1 service=0ms",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// Does the registry know who runs? Each dip is a worker declared dead, rightly or not.
        "Workers believed to be alive": Lines, every ms(250) => {
            "alive", Good, level Metric::Alive;
            "declared dead", Bad, count Metric::Deaths;
        }
        /// What does it cost? Pulling takes two messages where pushing takes one.
        "Messages per 250 ms": Bars, every ms(250) => {
            "heartbeats", Quiet, delivered Kind::Heartbeat;
            "probes", Trying, delivered Kind::Probe;
            "responses", Good, delivered Kind::Healthy;
        }
        /// Can the registry keep up? When its queue is full, it drops messages.
        "Queue length at the registry": Lines, every ms(250) => {
            "queued", Trying, level Metric::Line;
            "dropped", Bad, count Metric::Dropped;
        }
        /// How much work is it for the registry, if sending takes time too? At 100 % it falls behind.
        "Registry utilisation, in %": Lines, every ms(250) => {
            "busy", Trying, level Metric::Busy;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(WORKER, REGISTRY)],
    ..Info::EMPTY
};

/// There is one registry, and it comes first.
const THE_REGISTRY: NodeId = NodeId(0);

common::entry!(Heartbeat);

impl Pattern for Heartbeat {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::Verdicts,
        view: view::node,
        observe: Audit::observe,
        testify: properties::testify,
    }

    const CHECKS_MESSAGES: bool = true;

    fn topology(&self) -> Vec<u16> {
        vec![1, self.workers]
    }

    fn state(&self, node: &Node) -> u8 {
        view::state(self, node)
    }
}
