//! Decides which links are drawn, and how: whole, separated by a partition, or cut in one or both
//! directions.

use std::fmt::Write;

use super::flight::faults_between;
use crate::geometry::Point;
use crate::layout::Layout;
use kernel::action::{Link, LinkSettings};
use kernel::ids::NodeId;
use kernel::time::Time;
use run::frame::Frame;

/// A link that is drawn.
#[derive(Clone, Debug, PartialEq)]
pub struct LinkShape {
    /// The end with the smaller id.
    pub a: NodeId,
    /// The other end.
    pub b: NodeId,
    /// SVG path data, with gaps where messages cannot pass.
    pub path: String,
    /// Its ends without gaps, for the area that can be clicked.
    pub ends: (Point, Point),
    /// Whether messages can pass.
    pub state: LinkState,
    /// Whether it has its own settings.
    pub shaped: bool,
    /// Whether one end is a client next to a ring, which is drawn more faintly.
    pub client: bool,
}

/// Whether messages can pass a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkState {
    /// In both directions.
    Whole,
    /// In none, because of a partition.
    Separated,
    /// In none, because both directions are cut.
    Cut,
    /// Only the direction from the first node to the second is cut.
    CutOneWay(NodeId, NodeId),
}

impl LinkShape {
    /// The centre, for the sign of a cut or of special settings.
    pub fn middle(&self) -> Point {
        self.ends.0.towards(self.ends.1, 0.5)
    }

    /// The position of the sign if one direction is cut: on the side where messages of that
    /// direction travel.
    pub fn barrier(&self) -> Point {
        let along = (self.ends.1 - self.ends.0).unit();
        let lane = along.turned() * 5.0;
        match self.state {
            LinkState::CutOneWay(from, _) if from == self.b => self.middle() - lane,
            LinkState::CutOneWay(..) => self.middle() + lane,
            LinkState::Whole | LinkState::Separated | LinkState::Cut => self.middle(),
        }
    }

    /// The angle in degrees, clockwise from the right, of the direction that is cut; if not exactly
    /// one is, of the direction from `a` to `b`.
    pub fn angle(&self) -> f64 {
        let along = self.ends.1 - self.ends.0;
        let is_reversed = matches!(self.state, LinkState::CutOneWay(from, _) if from == self.b);
        let turn = if is_reversed { along * -1.0 } else { along };
        turn.y.atan2(turn.x).to_degrees()
    }
}

/// How links are drawn while nothing is wrong with them and they carry no message. The more there
/// are, the less each of them says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Idle {
    /// As thin lines: they show who talks to whom.
    Thin,
    /// As faint lines.
    Faint,
    /// Not at all, because they would be a web. They can still be pressed and cut.
    Absent,
}

impl Idle {
    /// How the idle links of a layout are drawn.
    pub fn of(layout: &Layout) -> Idle {
        match layout.adjacency.among(&layout.drawn).len() {
            links if links <= layout.drawn.len() + 1 => Idle::Thin,
            0..=20 => Idle::Faint,
            _ => Idle::Absent,
        }
    }
}

/// SVG path data of the links that carry these messages, which are given by their ends. Empty if so many
/// carry one that they would be a web again.
pub fn busy(layout: &Layout, ends: impl Iterator<Item = (NodeId, NodeId)>) -> String {
    let is_drawn = |id: NodeId| layout.hidden_in.get(id.index()) == Some(&None);
    let mut links: Vec<(NodeId, NodeId)> = Vec::new();
    for (a, b) in ends.filter(|(a, b)| a != b && is_drawn(*a) && is_drawn(*b)) {
        if !layout.separated(a, b) && !links.contains(&(a.min(b), a.max(b))) {
            links.push((a.min(b), a.max(b)));
        }
        if links.len() > 12 {
            return String::new();
        }
    }
    links.iter().map(|(a, b)| shape(layout, *a, *b, LinkState::Whole, false, false).path).collect()
}

/// How far the gap in a link extends to each side of a cut or a crack.
const GAP: f64 = 12.0;

/// If there are more links than this, only unusual ones are drawn.
pub const LINKS_MAX: usize = 150;

/// The links to draw at a moment, sorted by their ends.
pub fn links(layout: &Layout, frame: &Frame) -> Vec<LinkShape> {
    shapes(layout, &frame.cuts, &frame.healed, &frame.links)
}

fn shapes(
    layout: &Layout,
    cuts: &[(NodeId, NodeId, Time)],
    healed: &[(NodeId, NodeId)],
    settings: &[(Link, LinkSettings)],
) -> Vec<LinkShape> {
    let is_cut = |from, to| cuts.iter().any(|(a, b, _)| (*a, *b) == (from, to));
    let is_shaped =
        |from, to| settings.iter().any(|(link, _)| link.directions().any(|way| way == (from, to)));
    let aside = |id| layout.adjacency.is_bystander(id);
    let grouped_roles = layout.adjacency.count() > LINKS_MAX;
    let mut list = Vec::new();
    for (nth, a) in layout.drawn.iter().copied().enumerate() {
        for b in layout.drawn.iter().copied().skip(nth + 1) {
            let separated = layout.separated(a, b);
            let blocked =
                |way: (NodeId, NodeId)| is_cut(way.0, way.1) || separated && !healed.contains(&way);
            let state = match (blocked((a, b)), blocked((b, a))) {
                (true, true) if is_cut(a, b) && is_cut(b, a) => LinkState::Cut,
                (true, true) => LinkState::Separated,
                (true, false) => LinkState::CutOneWay(a, b),
                (false, true) => LinkState::CutOneWay(b, a),
                (false, false) => LinkState::Whole,
            };
            let shaped = is_shaped(a, b) || is_shaped(b, a);
            let silent = !layout.adjacency.adjacent(a, b);
            let dull = matches!(state, LinkState::Whole | LinkState::Separated) && !shaped;
            if !dull || !(silent || grouped_roles) {
                list.push(shape(layout, a, b, state, shaped, aside(a) || aside(b)));
            }
        }
    }
    list
}

/// All links between a node group and something else, drawn as one band.
#[derive(Clone, Debug, PartialEq)]
pub struct Band {
    /// SVG path data, with gaps where messages cannot pass.
    pub path: String,
    /// Whether a partition line crosses it.
    pub separated: bool,
}

/// The bands of all node groups.
pub fn bands(layout: &Layout) -> Vec<Band> {
    let representatives: Vec<NodeId> = layout.representatives().collect();
    let node_groups = layout
        .node_groups
        .iter()
        .filter_map(|node_group| Some((node_group, node_group.representative()?)));
    let mut list = Vec::new();
    for (nth, (node_group, representative)) in node_groups.enumerate() {
        // Each pair of node groups has one band. There is none between a group and its own
        // examples.
        let others = representatives.iter().filter(|other| {
            let later = layout
                .node_groups
                .iter()
                .skip(nth + 1)
                .any(|it| it.representative() == Some(**other));
            let drawn =
                layout.node_group_of(**other).is_none() && !node_group.members.contains(other);
            (later || drawn) && layout.adjacency.adjacent(representative, **other)
        });
        list.extend(others.map(|other| band(layout, representative, *other)));
    }
    list
}

fn band(layout: &Layout, representative: NodeId, other: NodeId) -> Band {
    let (a, b) = (layout.middle(representative), layout.middle(other));
    let ends = (layout.edge(representative, a, b), layout.edge(other, b, a));
    let separated = layout.separated(representative, other);
    let gaps = if separated { faults_between(layout, ends.0, ends.1) } else { Vec::new() };
    Band { path: broken(ends, &gaps), separated }
}

fn shape(
    layout: &Layout,
    a: NodeId,
    b: NodeId,
    state: LinkState,
    shaped: bool,
    client: bool,
) -> LinkShape {
    let (from, to) = (layout.at(a), layout.at(b));
    let ends = (layout.edge(a, from, to), layout.edge(b, to, from));
    let gaps = match state {
        LinkState::Whole | LinkState::CutOneWay(..) => Vec::new(),
        LinkState::Separated => faults_between(layout, ends.0, ends.1),
        LinkState::Cut => vec![0.5],
    };
    LinkShape { a, b, path: broken(ends, &gaps), ends, state, shaped, client }
}

/// SVG path data of a line with gaps around some points.
fn broken(ends: (Point, Point), gaps: &[f64]) -> String {
    let reach = GAP / ends.0.distance(ends.1).max(1.0);
    let mut path = String::new();
    let mut from = 0.0;
    let stops = gaps.iter().copied().chain(std::iter::once(1.0 + reach));
    for gap in stops {
        let to = gap - reach;
        if to - from > 1e-3 {
            let (a, b) = (ends.0.towards(ends.1, from), ends.0.towards(ends.1, to));
            let _ = write!(path, "M{a}L{b}");
        }
        from = from.max(gap + reach);
    }
    path
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{groups, stage};
    use kernel::action::LinkSettings;

    const N: [NodeId; 5] = [NodeId(0), NodeId(1), NodeId(2), NodeId(3), NodeId(4)];

    fn find(list: &[LinkShape], a: NodeId, b: NodeId) -> &LinkShape {
        list.iter().find(|link| (link.a, link.b) == (a, b)).expect("drawn")
    }

    #[test]
    fn every_pair_with_a_server_is_drawn_once() {
        let list = shapes(&stage(5, 2, &[]), &[], &[], &[]);
        assert_eq!(list.len(), 10 + 2 * 5);
        assert!(list.iter().all(|link| link.state == LinkState::Whole && link.a < link.b));
        assert_eq!(list.iter().filter(|link| link.client).count(), 10);
    }

    #[test]
    fn a_separated_link_has_a_gap_at_every_partition_line() {
        let layout = stage(5, 0, &groups(&[1, 1, 3]));
        let list = shapes(&layout, &[], &[], &[]);
        let pieces = |a, b| find(&list, a, b).path.matches('M').count();
        assert_eq!(find(&list, N[0], N[1]).state, LinkState::Separated);
        assert_eq!((pieces(N[0], N[1]), pieces(N[0], N[3]), pieces(N[3], N[4])), (2, 2, 1));
    }

    #[test]
    fn a_link_that_healed_alone_crosses_the_partition_line() {
        let layout = stage(5, 0, &groups(&[2, 3]));
        let healed = [(N[0], N[2]), (N[2], N[0]), (N[0], N[3])];
        let list = shapes(&layout, &[], &healed, &[]);
        assert_eq!(find(&list, N[0], N[2]).state, LinkState::Whole);
        assert_eq!(find(&list, N[0], N[3]).state, LinkState::CutOneWay(N[3], N[0]));
        assert_eq!(find(&list, N[1], N[2]).state, LinkState::Separated);
    }

    #[test]
    fn a_web_shows_only_the_links_that_carry_a_message() {
        let idle = [(3, 0), (5, 1), (9, 0)]
            .map(|(servers, clients)| Idle::of(&stage(servers, clients, &[])));
        assert_eq!(idle, [Idle::Thin, Idle::Faint, Idle::Absent]);
        let messages = [(N[0], N[1]), (N[1], N[0]), (N[0], N[2]), (N[3], N[4])];
        let path = busy(&stage(9, 0, &groups(&[2, 7])), messages.into_iter());
        assert_eq!(
            path.matches('M').count(),
            2,
            "one for both directions, and none through the partition"
        );
    }

    #[test]
    fn cuts_of_one_and_both_directions_differ() {
        let at = Time::ZERO;
        let cuts = [(N[0], N[1], at), (N[1], N[0], at), (N[3], N[2], at)];
        let list = shapes(&stage(5, 0, &[]), &cuts, &[], &[]);
        assert_eq!(find(&list, N[0], N[1]).state, LinkState::Cut);
        let half = find(&list, N[2], N[3]);
        assert_eq!(half.state, LinkState::CutOneWay(N[3], N[2]));
        // n2 is at the lower right of the ring, and n3 at the lower left, so the cut points to the
        // right.
        assert!(half.angle().abs() < 1.0);
    }

    #[test]
    fn where_there_are_many_only_links_with_something_to_say_are_drawn() {
        let link = Link { from: N[0], to: N[4], both: false };
        let settings = [(link, LinkSettings::default())];
        let list = shapes(&stage(12, 8, &[]), &[(N[1], N[2], Time::ZERO)], &[], &settings);
        assert_eq!(list.len(), 2);
        assert!(find(&list, N[0], N[4]).shaped);
    }
}
