//! What the cards and the inspector show. Facts are the lines on a node's card; fields and lists are in the inspector.

use super::protocol::{PHI_ONE, Watch};
use super::{Monitor, Monitoring, Node, NodeState, PhiAccrual};
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    let Node::Monitor(monitor) = node else { return NodeState::Running as u8 };
    let differ =
        monitor.list.iter().any(|watch| watch.suspected.by_timeout != watch.suspected.by_phi);
    if differ { Monitoring::Differ as u8 } else { Monitoring::Agree as u8 }
}

pub(super) fn node(params: &PhiAccrual, node: &Node, (): &()) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Monitor(monitor) => show_monitor(params, monitor, &mut view),
        Node::Node(sent) => {
            common::fact!(view, *sent => "heartbeat");
            view.field("heartbeats sent", sent);
        }
    }
    common::facts::or(view, "no suspects")
}

fn show_monitor(params: &PhiAccrual, monitor: &Monitor, view: &mut NodeView) {
    let watches = || (1..).map(|id| params.name(NodeId(id))).zip(&monitor.list);
    let names = |test: fn(&Watch) -> bool| {
        collect(watches().filter(|(_, watch)| test(watch)).map(|(name, _)| name))
    };
    let by_phi = names(|watch| watch.suspected.by_phi);
    let by_timeout = names(|watch| watch.suspected.by_timeout);
    common::facts::nodes(view, "φ suspects", &by_phi);
    common::facts::nodes(view, "timed out", &by_timeout);
    view.list("suspected by the fixed timeout", by_timeout);
    view.list("suspected by φ", by_phi);

    view.list("mean interval", watches().map(|(name, watch)| format!("{name} {}", learned(watch))));
    let one_decimal = |phi| format!("{}.{}", phi / PHI_ONE, phi % PHI_ONE * 10 / PHI_ONE);
    view.list("φ", watches().map(|(name, watch)| format!("{name} {}", one_decimal(watch.phi))));
    view.field("alarms of the fixed timeout", monitor.timeout_alarms.0);
    view.field("alarms of φ", monitor.phi_alarms.0);
}

fn learned(Watch { intervals, .. }: &Watch) -> String {
    format!("{} ± {} ms", intervals.mean().0 / 1_000, intervals.deviation().0 / 1_000)
}
