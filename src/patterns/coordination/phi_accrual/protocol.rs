//! The φ accrual failure detector: a monitor learns how regular the heartbeats of each node are, and suspects a node
//! when its silence has become unlikely. For comparison, a fixed timeout judges the same heartbeats.
//!
//! After N. Hayashibara, X. Défago, R. Yared and T. Katayama, *The φ Accrual Failure Detector* (SRDS 2004).
//!
//! # How it works
//!
//! Nodes send heartbeats. The monitor keeps the latest intervals between those of each node, and fits a distribution to
//! them. From that, [`detector`] computes **φ** = −log₁₀(the probability that a running node is silent for this long):
//! at φ = 3, one silence in a thousand is longer. The monitor suspects a node from when φ reaches `threshold` until its
//! next heartbeat.
//!
//! # What it rests on
//!
//! The past has to say something about the future. Two safeguards keep the detector from learning the wrong thing: the
//! standard deviation has a minimum, and an outage does not count as an interval. Either detector can still suspect a
//! running node. `doc.md` says where this differs from its sources.

use super::{Context, Distribution, MONITOR, Metric, NODE, PhiAccrual, THE_MONITOR};
use crate::shared::detector::{self, Intervals, Phi};
use common::unhashed::Unhashed;
use pattern::prelude::*;

/// A [`Phi`] is in thousandths.
pub(super) const PHI_ONE: Phi = 1_000;
/// The highest φ that the chart shows: that of a failed node grows without end.
const MAX_PLOTTED: Phi = 20 * PHI_ONE;
/// The paper computes φ on demand; this monitor polls.
const EVALUATIONS_PER_INTERVAL: u64 = 10;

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
    pub(super) enum Monitoring {
        /// For each node, both detectors say the same.
        Agree = "Agreeing": Quiet at (20, 50);
        Differ = "Disagreeing": Trying at (80, 50);
    }
    moves {
        Agree -> Differ: "only one suspects a node";
        Differ -> Agree: "both or none";
    }
}

states! { pub(super) enum NodeState { Running: Quiet at (50, 50); } moves {} }

/// What a running node keeps in memory. None keeps anything on its disk.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The monitor.
    Monitor(Monitor),
    /// A node, and how many heartbeats it has sent since it started.
    Node(u32),
}

/// The monitor, which runs both detectors.
#[derive(Clone, Debug, Hash)]
pub struct Monitor {
    /// What it knows of each node, in their order.
    pub(super) list: Vec<Watch>,
    /// The last value of the chart of the highest φ.
    plotted: u32,
    /// For display: how often each detector has begun to suspect a node.
    pub(super) timeout_alarms: Unhashed<u32>,
    pub(super) phi_alarms: Unhashed<u32>,
}

#[derive(Clone, Debug, Hash)]
pub(super) struct Watch {
    /// When the node's last heartbeat arrived.
    heard: Time,
    pub(super) intervals: Intervals,
    pub(super) phi: Phi,
    pub(super) suspected: Suspected,
}

/// Which detectors suspect a node.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Suspected {
    pub(super) by_timeout: bool,
    pub(super) by_phi: bool,
}

impl Suspected {
    const NOT: Suspected = Suspected { by_timeout: false, by_phi: false };

    pub(super) fn by_either(self) -> bool {
        self.by_timeout || self.by_phi
    }
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        if cx.role() == MONITOR {
            return Node::Monitor(Monitor::boot(cx));
        }
        cx.set_staggered(Timer::Beat, cx.params().interval);
        Node::Node(0)
    }

    pub(super) fn on_message(&mut self, from: NodeId, _: Message, cx: &mut Context) {
        if let Node::Monitor(monitor) = self {
            monitor.on_heartbeat(from, cx);
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Monitor(monitor), Timer::Look) => monitor.evaluate(cx),
            (Node::Node(sent), Timer::Beat) => {
                cx.set_timer(Timer::Beat, cx.params().interval);
                *sent += 1;
                cx.send(THE_MONITOR, Message::Heartbeat);
            }
            _ => cx.bug("a timer of another role expired"),
        }
    }
}

impl Monitor {
    /// A monitor that starts trusts all nodes.
    fn boot(cx: &mut Context) -> Monitor {
        let params = cx.params();
        schedule_evaluation(cx);

        // Until it has learned more, it expects the declared interval, with a deviation of a quarter of that.
        let mut intervals = Intervals::default();
        for quarters in [3, 5] {
            intervals.record(Duration(params.interval.0 * quarters / 4), params.window);
        }
        let watch = Watch { heard: cx.monotonic(), intervals, phi: 0, suspected: Suspected::NOT };
        let list = vec![watch; params.nodes.into()];
        let monitor =
            Monitor { list, plotted: 0, timeout_alarms: Unhashed(0), phi_alarms: Unhashed(0) };
        monitor.measure_trusted(cx);
        monitor
    }

    /// Learns the interval since the last heartbeat, and ends any suspicion.
    fn on_heartbeat(&mut self, from: NodeId, cx: &mut Context) {
        let params = cx.params();
        // The nodes come after the monitor.
        let Some(watch) = self.list.get_mut(from.index() - 1) else {
            return cx.bug("the sender is not monitored");
        };

        // Without the safeguard, an outage inflates the mean and the deviation, and the next is detected late. A short
        // silence is always learned: if φ suspected the node then, it was too impatient.
        let silence = cx.monotonic().since(watch.heard);
        let was_outage = watch.suspected.by_phi && silence > params.interval * 2;
        if !was_outage || !params.skips_failures {
            watch.intervals.record(silence, params.window);
        }

        watch.heard = cx.monotonic();
        watch.phi = 0;
        if std::mem::replace(&mut watch.suspected, Suspected::NOT).by_either() {
            cx.note(format_args!("trusts {} again", cx.name(from)));
            self.measure_trusted(cx);
        }
    }

    /// Both detectors judge the silence of each node.
    fn evaluate(&mut self, cx: &mut Context) {
        let params = cx.params();
        schedule_evaluation(cx);

        let alarms_before = (self.timeout_alarms, self.phi_alarms);
        for (watch, node) in self.list.iter_mut().zip(cx.nodes(NODE)) {
            let silence = cx.monotonic().since(watch.heard);
            watch.phi = phi(params, silence, &watch.intervals);
            if !watch.suspected.by_timeout && silence >= params.timeout {
                watch.suspected.by_timeout = true;
                self.timeout_alarms.0 += 1;
                cx.note(format_args!("suspects {} by the fixed timeout", cx.name(node)));
            }
            if !watch.suspected.by_phi && watch.phi >= Phi::from(params.threshold) * PHI_ONE {
                watch.suspected.by_phi = true;
                self.phi_alarms.0 += 1;
                cx.note(format_args!("suspects {} by φ", cx.name(node)));
            }
        }

        if (self.timeout_alarms, self.phi_alarms) != alarms_before {
            self.measure_trusted(cx);
        }
        let highest = self.list.iter().map(|watch| watch.phi).max().unwrap_or(0);
        let plotted = highest.min(MAX_PLOTTED) / PHI_ONE;
        if std::mem::replace(&mut self.plotted, plotted) != plotted {
            cx.measure(Metric::Phi, plotted);
        }
    }

    fn measure_trusted(&self, cx: &mut Context) {
        let by_timeout = self.list.iter().filter(|watch| !watch.suspected.by_timeout).count();
        let by_phi = self.list.iter().filter(|watch| !watch.suspected.by_phi).count();
        cx.measure(Metric::ByTimeout, by_timeout as u32);
        cx.measure(Metric::ByPhi, by_phi as u32);
    }
}

/// φ after a silence of this length.
fn phi(params: &PhiAccrual, silence: Duration, intervals: &Intervals) -> Phi {
    // Without the safeguard, regular heartbeats bring the deviation close to zero, and any delay looks like a failure.
    let minimum = if params.has_minimum { params.min_deviation } else { Duration::ZERO };
    let deviation = intervals.deviation().max(minimum);
    match params.distribution {
        Distribution::Normal => detector::normal(silence, intervals.mean(), deviation),
        Distribution::Exponential => detector::exponential(silence, intervals.mean()),
    }
}

fn schedule_evaluation(cx: &mut Context) {
    cx.set_timer(Timer::Look, Duration(cx.params().interval.0 / EVALUATIONS_PER_INTERVAL));
}
