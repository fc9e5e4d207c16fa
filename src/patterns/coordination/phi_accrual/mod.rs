//! The φ accrual failure detector, beside a fixed timeout: a monitor learns how regular the heartbeats
//! of each node are, and suspects a node when its silence is no longer likely.
//!
//! After N. Hayashibara, X. Défago, R. Yared and T. Katayama, *The φ Accrual Failure Detector* (SRDS
//! 2004).
//!
//! # How it works
//!
//! Nodes send heartbeats. The monitor keeps the latest intervals between those of each node, and
//! computes φ from them: how unlikely it is that a node that runs is silent for so long. It suspects the
//! node when φ reaches a threshold. A fixed timeout judges the same heartbeats, to compare.
//!
//! # What it rests on
//!
//! The detector learns from heartbeats, so the past has to say something about the future. Two rules
//! keep it from learning too much. Very regular heartbeats do not make it impatient, because their
//! standard deviation has a minimum. And the silence of a node that it suspected is no interval between
//! heartbeats, unless it was short: then the detector has been too impatient, and has to learn that.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;

use crate::shared::detector::{self, Intervals, Phi};
use common::unhashed::Unhashed;
use pattern::clients::{Evidence, Testimony};
use pattern::prelude::*;
use properties::{Audit, PROPERTIES};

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

messages! {
    /// A message of a node.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// A node tells the monitor that it is running.
        Heartbeat, Dot, Quiet;
    }
}

timers! {
    pub enum Timer {
        /// The monitor has to look at all nodes.
        Look = "evaluation";
        /// A node's heartbeat is due.
        Beat = "heartbeat";
    }
}

states! {
    enum Monitoring {
        /// For each node, both detectors say the same.
        Agree = "Agreeing": Quiet at (20, 50);
        Differ = "Disagreeing": Trying at (80, 50);
    }
    moves {
        Agree -> Differ: "only one suspects a node";
        Differ -> Agree: "both or none";
    }
}

states! { enum NodeState { Running: Quiet at (50, 50); } moves {} }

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

/// The highest φ that the chart shows: that of a failed node grows without end.
const PLOTTED: Phi = 20_000;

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

/// What a running node keeps in memory. None keeps anything on its disk.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The monitor.
    Monitor(Monitor),
    /// A node, and how many heartbeats it has sent since it started.
    Node(u32),
}

/// The running monitor.
#[derive(Clone, Debug, Hash)]
pub struct Monitor {
    /// What it knows of each node, in their order.
    list: Vec<Watch>,
    /// The highest φ that it has reported, as a whole number.
    highest: Phi,
    /// How often the fixed timeout and the accrual detector have suspected a node.
    alarms: Unhashed<[u32; 2]>,
}

/// What the monitor knows of a node.
#[derive(Clone, Debug, Hash)]
struct Watch {
    /// When its last heartbeat came.
    heard: Time,
    /// The intervals that the accrual detector has learned.
    intervals: Intervals,
    phi: Phi,
    /// Whether the fixed timeout suspects it.
    late: bool,
    /// Whether the accrual detector suspects it.
    unlikely: bool,
}

common::entry!(PhiAccrual);

impl Pattern for PhiAccrual {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<PhiAccrual>] = PhiAccrual::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<PhiAccrual>] = PhiAccrual::SAFEGUARDS;
    const UNUSED: &'static [Unused] =
        &[Unused::with("distribution", &["exponential"]).safeguards(&["minimum-deviation"])];
    const PROPERTIES: &'static [Property<PhiAccrual>] = PROPERTIES;
    const SCOPES: &'static [Scope<PhiAccrual>] = PhiAccrual::SCOPES;
    const CHECKS_MESSAGES: bool = true;
    const INPUTS: &'static [InputSpec] = &[];
    const FIGURE: Option<Illustration<PhiAccrual>> = Illustration::by::<figure::Suspicion>();

    type Node = Node;
    type Disk = ();
    type Msg = Message;
    type Timer = Timer;
    type Input = ();
    type Audit = Audit;

    fn topology(&self) -> Vec<u16> {
        vec![1, self.nodes]
    }

    fn boot(&self, (): &mut (), cx: &mut Cx<PhiAccrual>) -> Node {
        if cx.role() == MONITOR {
            cx.set_timer(Timer::Look, self.pause());
            let monitor = Monitor::new(self, cx.monotonic());
            monitor.measure(cx);
            return Node::Monitor(monitor);
        }
        cx.set_staggered(Timer::Beat, self.interval);
        Node::Node(0)
    }

    fn on_message(
        &self,
        node: &mut Node,
        (): &mut (),
        from: NodeId,
        Message::Heartbeat: Message,
        cx: &mut Cx<PhiAccrual>,
    ) {
        if let Node::Monitor(monitor) = node {
            monitor.on_heartbeat(self, from, cx);
        }
    }

    fn on_timer(&self, node: &mut Node, (): &mut (), timer: Timer, cx: &mut Cx<PhiAccrual>) {
        match (node, timer) {
            (Node::Monitor(monitor), Timer::Look) => {
                cx.set_timer(Timer::Look, self.pause());
                monitor.evaluate(self, cx);
            }
            (Node::Node(sent), Timer::Beat) => {
                cx.set_timer(Timer::Beat, self.interval);
                *sent += 1;
                cx.send(THE_MONITOR, Message::Heartbeat);
            }
            (Node::Monitor(_), Timer::Beat) | (Node::Node(_), Timer::Look) => {
                cx.bug("a timer of another role expired")
            }
        }
    }

    fn testify(&self, evidence: &Evidence<PhiAccrual>, testimony: &mut Testimony) {
        testimony.detection = properties::detection(evidence.audit, evidence.cluster);
    }

    fn state(&self, node: &Node) -> u8 {
        match node {
            Node::Monitor(monitor) if monitor.list.iter().any(|it| it.late != it.unlikely) => {
                Monitoring::Differ as u8
            }
            Node::Monitor(_) => Monitoring::Agree as u8,
            Node::Node(_) => NodeState::Running as u8,
        }
    }

    fn observe(&self, audit: &mut Audit, cluster: &Cluster<PhiAccrual>, id: NodeId) {
        audit.observe(cluster, id);
    }

    fn view(&self, node: &Node, (): &()) -> NodeView {
        let mut view = NodeView::default();
        match node {
            Node::Monitor(monitor) => monitor.show(self, &mut view),
            Node::Node(sent) => {
                common::fact!(view, *sent => "heartbeat");
                view.field("heartbeats sent", sent);
            }
        }
        common::facts::or(view, "no suspects")
    }
}

impl PhiAccrual {
    /// The time between two looks of the monitor.
    fn pause(&self) -> Duration {
        Duration(self.interval.0 / 10)
    }

    /// φ after a silence of this length.
    fn phi(&self, silence: Duration, intervals: &Intervals) -> Phi {
        let (mean, deviation) = (intervals.mean(), intervals.deviation());
        let least = if self.has_minimum { self.min_deviation } else { Duration::ZERO };
        match self.distribution {
            Distribution::Normal => detector::normal(silence, mean, deviation.max(least)),
            Distribution::Exponential => detector::exponential(silence, mean),
        }
    }
}

impl Monitor {
    /// A monitor that starts trusts all nodes. Until it has learned more, it expects the declared
    /// interval, with a deviation of a quarter.
    fn new(it: &PhiAccrual, now: Time) -> Monitor {
        let mut intervals = Intervals::default();
        for quarters in [3, 5] {
            intervals.record(Duration(it.interval.0 * quarters / 4), it.window);
        }
        let watch = Watch { heard: now, intervals, phi: 0, late: false, unlikely: false };
        Monitor { list: vec![watch; it.nodes.into()], highest: 0, alarms: Unhashed::default() }
    }

    /// A heartbeat arrives: both detectors trust the node.
    fn on_heartbeat(&mut self, it: &PhiAccrual, from: NodeId, cx: &mut Cx<PhiAccrual>) {
        // Nodes come after the monitor.
        let Some(watch) = self.list.get_mut(from.index() - 1) else {
            return cx.bug("the sender is not monitored");
        };
        let silence = cx.monotonic().since(watch.heard);
        let is_failure = watch.unlikely && silence > it.interval * 2;
        if !is_failure || !it.skips_failures {
            watch.intervals.record(silence, it.window);
        }
        let suspected = watch.late || watch.unlikely;
        (watch.heard, watch.phi, watch.late, watch.unlikely) = (cx.monotonic(), 0, false, false);
        if suspected {
            cx.note(format_args!("trusts {} again", cx.name(from)));
            self.measure(cx);
        }
    }

    /// Both detectors judge the silence of all nodes.
    fn evaluate(&mut self, it: &PhiAccrual, cx: &mut Cx<PhiAccrual>) {
        let alarms = self.alarms;
        for (watch, node) in self.list.iter_mut().zip(cx.nodes(NODE)) {
            let silence = cx.monotonic().since(watch.heard);
            watch.phi = it.phi(silence, &watch.intervals);
            if !watch.late && silence >= it.timeout {
                watch.late = true;
                self.alarms.0[0] += 1;
                cx.note(format_args!("suspects {} by the fixed timeout", cx.name(node)));
            }
            if !watch.unlikely && watch.phi >= Phi::from(it.threshold) * 1_000 {
                watch.unlikely = true;
                self.alarms.0[1] += 1;
                cx.note(format_args!("suspects {} by φ", cx.name(node)));
            }
        }
        if self.alarms != alarms {
            self.measure(cx);
        }
        let highest = self.list.iter().map(|it| it.phi.min(PLOTTED) / 1_000).max().unwrap_or(0);
        if std::mem::replace(&mut self.highest, highest) != highest {
            cx.measure(Metric::Phi, highest);
        }
    }

    /// Reports how many nodes each detector trusts.
    fn measure(&self, cx: &mut Cx<PhiAccrual>) {
        let trusted = |is: fn(&Watch) -> bool| self.list.iter().filter(|it| !is(it)).count() as u32;
        cx.measure(Metric::ByTimeout, trusted(|it| it.late));
        cx.measure(Metric::ByPhi, trusted(|it| it.unlikely));
    }

    fn show(&self, it: &PhiAccrual, view: &mut NodeView) {
        let list = || (1..).map(NodeId).zip(&self.list);
        let suspected = |is: fn(&Watch) -> bool| {
            list().filter(move |(_, watch)| is(watch)).map(|(id, _)| it.name(id))
        };
        common::facts::nodes(view, "φ suspects", &collect(suspected(|watch| watch.unlikely)));
        common::facts::nodes(view, "timed out", &collect(suspected(|watch| watch.late)));
        view.list("suspected by the fixed timeout", suspected(|it| it.late));
        view.list("suspected by φ", suspected(|it| it.unlikely));
        let means = list().map(|(id, watch)| format!("{} {}", it.name(id), millis(watch)));
        view.list("mean interval", means);
        let level = |phi: Phi| format!("{}.{}", phi / 1_000, phi % 1_000 / 100);
        view.list("φ", list().map(|(id, watch)| format!("{} {}", it.name(id), level(watch.phi))));
        let [late, unlikely] = self.alarms.0;
        view.field("alarms of the fixed timeout", late);
        view.field("alarms of φ", unlikely);
    }
}

/// The mean interval and the deviation that were learned.
fn millis(watch: &Watch) -> String {
    let [mean, deviation] =
        [watch.intervals.mean(), watch.intervals.deviation()].map(|it| it.0 / 1_000);
    format!("{mean} ± {deviation} ms")
}
