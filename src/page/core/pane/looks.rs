//! Compares two frames to decide whether the stage has to be rendered again.

use kernel::ids::NodeId;
use run::frame::{Frame, NodeFrame};
use view::layout::Layout;
use view::stage::impairments::impairments;

/// Whether two frames look the same apart from nodes and messages, in the same layout.
pub fn ground_looks_same(a: &Frame, b: &Frame) -> bool {
    let drawn = |it: &Frame| (it.partition.is_empty(), it.partitioned_at, it.nodes.len());
    drawn(a) == drawn(b)
        && a.labels == b.labels
        && a.cuts == b.cuts
        && a.healed == b.healed
        && a.links == b.links
}

/// Whether two frames look the same apart from what moves. Most events only set timers and send
/// messages, which change nothing else.
pub fn looks_same(a: &Frame, b: &Frame, layout: &Layout) -> bool {
    let pair = |id: &NodeId| Some((a.nodes.get(id.index())?, b.nodes.get(id.index())?));
    let appearance = |it: &NodeFrame| (it.status, it.state, it.is_unanswered);
    let node_groups = layout.node_groups.iter().flat_map(|node_group| &node_group.members);
    ground_looks_same(a, b)
        && verdict_is_same(a, b)
        && layout.drawn.iter().filter_map(pair).all(|(x, y)| node_looks_same((a, x), (b, y)))
        && node_groups.filter_map(pair).all(|(x, y)| appearance(x) == appearance(y))
}

/// Whether the same properties do not hold, for the same reasons.
fn verdict_is_same(a: &Frame, b: &Frame) -> bool {
    let [a, b] = [a, b].map(|it| it.properties.iter().map(|it| (it.reason(), it.over)));
    a.eq(b)
}

/// Whether a node looks the same in two frames.
fn node_looks_same(a: (&Frame, &NodeFrame), b: (&Frame, &NodeFrame)) -> bool {
    let drawn = |it: &NodeFrame| (it.id, it.role, it.status, it.state, it.is_unanswered);
    drawn(a.1) == drawn(b.1)
        && a.1.name == b.1.name
        && a.0.labels == b.0.labels
        && a.1.view.badges == b.1.view.badges
        && a.1.view.widgets == b.1.view.widgets
        && impairments(a.0, a.1) == impairments(b.0, b.1)
}
