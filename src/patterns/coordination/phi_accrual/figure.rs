//! The figure: a timeline of one node's heartbeats, its φ, and the verdicts of both detectors. It stays with a node for
//! as long as that is suspected or silent. In a label, `|` separates longer and shorter forms.

use super::properties::watch;
use super::protocol::PHI_ONE;
use super::{Cluster, PhiAccrual, THE_MONITOR};
use common::tenure::silence;
use pattern::figure::chart::{Chart, Curve};
use pattern::figure::timeline::{Lane, LaneId, Timeline};
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The lanes below that of the node's heartbeats.
const CURVE_LANE: u32 = 1;
const PHI_LANE: u32 = 2;
const TIMEOUT_LANE: u32 = 3;

#[derive(Clone, Default)]
pub(super) struct Suspicion {
    nodes: Vec<History>,
    /// The index of the node that is shown.
    shown: usize,
}

/// What the monitor has thought of a node.
#[derive(Clone, Default)]
struct History {
    timeline: Timeline,
    /// φ in percent of its threshold.
    phi: Curve,
    by_phi: Judgement,
    by_timeout: Judgement,
    /// Whether φ has taken a silence that it suspected for an ordinary interval.
    has_learned_outage: bool,
}

#[derive(Clone, Copy, Default, PartialEq)]
enum Judgement {
    #[default]
    Trusts,
    /// The node has been running all the time that it was suspected.
    FalsePositive,
    /// The node has been down at some time during the suspicion.
    Suspects,
}

impl Illustrator<PhiAccrual> for Suspicion {
    fn observe(&mut self, params: &PhiAccrual, cluster: &Cluster, step: &Step<PhiAccrual>) {
        if step.node != THE_MONITOR {
            return;
        }
        self.nodes.resize(params.nodes.into(), History::default());
        for (node, history) in cluster.ids().skip(1).zip(&mut self.nodes) {
            history.observe(params, cluster, node);
            history.draw_verdicts(cluster, node);
            if step.received().is_some_and(|(from, _)| from == node) {
                let heartbeat = Chip::new("", Hue::Good, Fill::Solid);
                history.timeline.mark(node.into(), cluster.now, heartbeat);
            }
        }

        let is_in_trouble = |index: &usize| {
            let is_suspected =
                watch(cluster, node_at(*index)).is_some_and(|watch| watch.suspected.by_either());
            is_suspected || silence(cluster, node_at(*index), THE_MONITOR).is_some()
        };
        if !is_in_trouble(&self.shown) {
            self.shown = (0..self.nodes.len()).find(is_in_trouble).unwrap_or(self.shown);
        }
    }

    fn figure(&self, params: &PhiAccrual, cluster: &Cluster) -> Figure {
        let node = node_at(self.shown);
        let name = cluster.name(node);
        let history = self.nodes.get(self.shown).cloned().unwrap_or_default();
        let curve = (Chip::new("", Hue::Leading, Fill::Light), history.phi);
        let threshold = format!("threshold {}", params.threshold);
        let chart = Chart::curves(vec![curve]).threshold(100, threshold).up_to(150, "");
        let lanes = vec![
            Lane::new(node, name),
            Lane::new(LaneId(node, CURVE_LANE), "φ, in % of the threshold|φ").with(chart),
            Lane::new(LaneId(node, PHI_LANE), "φ detector|by φ"),
            Lane::new(LaneId(node, TIMEOUT_LANE), "timeout"),
        ];
        let title = format!("Heartbeats and suspicion of {name}|Suspicion of {name}");
        Figure::new(&title, history.timeline.show(lanes, span(params)), caption(cluster, node))
    }
}

impl History {
    fn observe(&mut self, params: &PhiAccrual, cluster: &Cluster, node: NodeId) {
        let Some(watch) = watch(cluster, node) else {
            // The monitor has crashed, and forgotten all that it had learned.
            self.phi.line_to(cluster.now, 0, span(params));
            (self.by_phi, self.by_timeout, self.has_learned_outage) = Default::default();
            return;
        };
        let percent = watch.phi / (PHI_ONE / 100) / u32::from(params.threshold);
        self.phi.line_to(cluster.now, percent, span(params));

        let has_returned = self.by_phi != Judgement::Trusts && !watch.suspected.by_phi;
        self.has_learned_outage |= has_returned && !params.skips_failures;
        // A suspicion that was right once does not turn into a false positive when the node restarts.
        let judge = |before, suspects| match suspects {
            false => Judgement::Trusts,
            true if cluster.node(node).is_some() && before != Judgement::Suspects => {
                Judgement::FalsePositive
            }
            true => Judgement::Suspects,
        };
        self.by_phi = judge(self.by_phi, watch.suspected.by_phi);
        self.by_timeout = judge(self.by_timeout, watch.suspected.by_timeout);
    }

    /// A detector's lane also shows if it overlooks a crash that the other one has found.
    fn draw_verdicts(&mut self, cluster: &Cluster, node: NodeId) {
        for (lane, own, other) in
            [(PHI_LANE, self.by_phi, self.by_timeout), (TIMEOUT_LANE, self.by_timeout, self.by_phi)]
        {
            let overlooks = cluster.node(node).is_none() && other != Judgement::Trusts;
            let (text, hue, fill) = match own {
                Judgement::FalsePositive => {
                    ("false positive|false alarm|wrong", Hue::Violation, Fill::Solid)
                }
                Judgement::Suspects => ("suspects", Hue::Bad, Fill::Solid),
                Judgement::Trusts if overlooks && lane == PHI_LANE && self.has_learned_outage => {
                    ("not detected: has learned to wait|not detected", Hue::Violation, Fill::Dashed)
                }
                Judgement::Trusts if overlooks => ("not detected", Hue::Trying, Fill::Dashed),
                Judgement::Trusts => ("trusts", Hue::Good, Fill::Light),
            };
            let chip = cluster.node(THE_MONITOR).map(|_| Chip::new(text, hue, fill));
            self.timeline.hold(LaneId(node, lane), cluster.now, chip, None);
        }
    }
}

fn caption(cluster: &Cluster, node: NodeId) -> String {
    let (Some(watch), false) = (watch(cluster, node), cluster.is_paused(THE_MONITOR)) else {
        return "The monitor is not running, so nobody would notice a failure".into();
    };
    let verdict = match (watch.suspected.by_phi, watch.suspected.by_timeout) {
        (true, true) => "both detectors suspect it",
        (true, false) => "only φ suspects it",
        (false, true) => "only the fixed timeout suspects it",
        (false, false) => "neither detector suspects it yet",
    };
    let name = cluster.name(node);
    match silence(cluster, node, THE_MONITOR) {
        Some(fault) => format!("{name} {fault}, and {verdict}"),
        None if watch.suspected.by_either() => {
            format!("{name} is running, but its heartbeat is late: {verdict}")
        }
        None => "Both detectors trust every node".into(),
    }
}

/// The nodes come after the monitor.
fn node_at(index: usize) -> NodeId {
    NodeId(index as u16 + 1)
}

fn span(params: &PhiAccrual) -> Duration {
    params.interval * 12
}
